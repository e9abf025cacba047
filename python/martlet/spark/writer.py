"""Writes a data frame in batches by key. A batch that runs twice changes nothing twice, so Spark may retry any task."""

from __future__ import annotations

from collections.abc import Iterator

import pyarrow
from pyspark.sql import datasource, types

from .. import loading
from ..tables import Nodes, Relationships, parts
from .options import Options


class Writer(datasource.DataSourceArrowWriter):
    def __init__(self, options: Options, schema: types.StructType) -> None:
        """It refuses what cannot be written, and makes the key of nodes unique."""
        if options.condition or options.pushes_filters or options.partition_count:
            raise ValueError("the options 'where', 'push.filters' and 'partitions' are for reading")
        self._options = options
        self._table = _table(options)
        self._columns = [name for name in options.columns or schema.names if name not in options.id_columns]
        for name in (*self._columns, *self._table.key_columns):
            if name not in schema.names or name not in self._columns:
                raise ValueError(f"there is no column {name!r} to write: there are {', '.join(schema.names)}")
            if not _is_storable(schema[name].dataType):
                kind = schema[name].dataType.simpleString()
                raise TypeError(f"column {name!r}: no property can hold a {kind}. Cast it, or drop it")
        if isinstance(self._table, Nodes):
            with options.connect() as database:
                loading.constrain(database, self._table)

    def write(self, iterator: Iterator[pyarrow.RecordBatch]) -> datasource.WriterCommitMessage:
        with self._options.connect() as database:
            for rows in parts((batch.select(self._columns) for batch in iterator), self._options.batch_size):
                loading.check(self._table, rows)
                loading.write(database, self._table, rows)
        return datasource.WriterCommitMessage()


def _table(options: Options) -> Nodes | Relationships:
    if not options.type:
        if options.key is None or len(options.key) != 1:
            raise ValueError("to write nodes, martlet needs the option 'key' with the name of one column")
        return Nodes(None, options.labels, key=options.key[0])
    if options.start is None or options.end is None:
        raise ValueError("to write relationships, martlet needs 'start.label', 'start.key', 'end.label' and 'end.key'")
    return Relationships(None, options.type, start=options.start, end=options.end, key=options.key or ())


def _is_storable(kind: types.DataType) -> bool:
    element = kind.elementType if isinstance(kind, types.ArrayType) else kind
    is_scalar = isinstance(element, (types.AtomicType, types.NullType))
    return is_scalar and not isinstance(element, (types.DecimalType, types.VariantType))
