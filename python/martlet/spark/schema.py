"""Finds Spark's types for the properties of a label or a type."""

from __future__ import annotations

import pyarrow
from pyspark.sql import types

from .options import Options

# In the metadata of a column that is read as text, because Spark has no type for its values.
AS_TEXT: str = "martlet.as_text"

_SCALARS: dict[frozenset[str], types.DataType] = {
    frozenset({"BOOLEAN"}): types.BooleanType(),
    frozenset({"INTEGER"}): types.LongType(),
    frozenset({"FLOAT"}): types.DoubleType(),
    frozenset({"INTEGER", "FLOAT"}): types.DoubleType(),
    frozenset({"STRING"}): types.StringType(),
    frozenset({"BYTEARRAY"}): types.BinaryType(),
    frozenset({"DATE"}): types.DateType(),
    frozenset({"LOCAL DATETIME"}): types.TimestampNTZType(),
    frozenset({"ZONED DATETIME"}): types.TimestampType(),
}
_ARROW_TYPES: dict[types.DataType, pyarrow.DataType] = {
    types.BooleanType(): pyarrow.bool_(),
    types.ByteType(): pyarrow.int8(),
    types.ShortType(): pyarrow.int16(),
    types.IntegerType(): pyarrow.int32(),
    types.LongType(): pyarrow.int64(),
    types.FloatType(): pyarrow.float32(),
    types.DoubleType(): pyarrow.float64(),
    types.StringType(): pyarrow.string(),
    types.BinaryType(): pyarrow.binary(),
    types.DateType(): pyarrow.date32(),
    types.TimestampNTZType(): pyarrow.timestamp("us"),
    types.TimestampType(): pyarrow.timestamp("us", "UTC"),
}


def arrow_schema(schema: types.StructType) -> pyarrow.Schema:
    """As Spark expects the batches of this schema."""
    fields = []
    for field in schema:
        element = field.dataType.elementType if isinstance(field.dataType, types.ArrayType) else field.dataType
        if element not in _ARROW_TYPES:
            raise TypeError(f"column {field.name!r}: no property is read as a {field.dataType.simpleString()}")
        kind = _ARROW_TYPES[element] if element is field.dataType else pyarrow.list_(_ARROW_TYPES[element])
        fields.append(pyarrow.field(field.name, kind, field.nullable))
    return pyarrow.schema(fields)


def infer_schema(options: Options) -> types.StructType:
    """Looks at all entities, on the server."""
    ends = options.end_columns
    if options.columns is None:
        text = f"{options.match()} UNWIND keys(x) AS key RETURN key, collect(DISTINCT valueType(x[key])) ORDER BY key"
        named = list(ends)
    else:
        named = [column for column in options.columns if column not in options.id_columns]
    with options.connect() as database:
        # The master's bookmark makes the readers show all that was committed before.
        database.query("RETURN 1")
        kinds = {
            column: database.query(
                f"{options.match()} RETURN collect(DISTINCT valueType({options.expression(column)}))", read_only_=True
            ).value()
            for column in named
        }
        if options.columns is None:
            for key, found in database.query(text, read_only_=True):
                if key in ends or key in options.id_columns:
                    raise ValueError(f"the property {key!r} has the name of another column: choose with 'columns'")
                kinds[key] = found
    fields = {name: types.StructField(name, types.LongType(), False) for name in options.id_columns}
    fields |= {name: _field(name, {_plain(kind) for kind in found} - {"NULL"}) for name, found in kinds.items()}
    return types.StructType([fields[name] for name in options.columns or fields])


def _plain(kind: str) -> str:
    """`LIST<FLOAT>` for `LIST<FLOAT NOT NULL> NOT NULL`, and for a vector of floats."""
    if kind.startswith("VECTOR"):
        return "LIST<FLOAT>" if "FLOAT" in kind else "LIST<INTEGER>"
    return kind.replace(" NOT NULL", "")


def _field(name: str, kinds: set[str]) -> types.StructField:
    lists = {kind for kind in kinds if kind.startswith("LIST<")}
    if lists and lists != kinds:
        raise ValueError(f"the property {name!r} has both lists and other values: leave it out with 'columns'")
    elements = frozenset(kind.removeprefix("LIST<").removesuffix(">") for kind in kinds) - {"NOTHING"}
    scalar = _SCALARS.get(elements, types.StringType())
    metadata = {} if elements in _SCALARS else {AS_TEXT: True}
    return types.StructField(name, types.ArrayType(scalar) if lists else scalar, True, metadata)
