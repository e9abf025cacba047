"""The tables, and the graph that is made of them.

A row is a node, and a foreign key a relationship. A row of `offer`, which joins a supplier and a part, is a relationship too.
Money is a float in both engines.
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

import duckdb
from snb.graph import columns, ensure_filled, open_tables

# The generator's file for each table, and our names for its columns in their order.
TABLES: dict[str, tuple[str, str]] = {
    "region": ("region", "id name comment"),
    "nation": ("nation", "id name region comment"),
    "supplier": ("supplier", "id name address nation phone balance comment"),
    "customer": ("customer", "id name address nation phone balance segment comment"),
    "part": ("part", "id name manufacturer brand type size container price comment"),
    "offer": ("partsupp", "part supplier quantity cost comment"),
    "orders": ("orders", "id customer status total date priority clerk shipPriority comment"),
    "lineitem": (
        "lineitem",
        "orders part supplier number quantity price discount tax returnFlag status shipDate commitDate receiptDate"
        " instruction shipMode comment",
    ),
}
LABELS: dict[str, str] = {
    "region": "Region",
    "nation": "Nation",
    "supplier": "Supplier",
    "customer": "Customer",
    "part": "Part",
    "orders": "Order",
    "lineitem": "LineItem",
}
LABELS_WITH_KEY: list[str] = [label for label in LABELS.values() if label != "LineItem"]
FIELD_TYPES: dict[str, str] = {
    "BIGINT": "long",
    "INTEGER": "long",
    "DOUBLE": "double",
    "DATE": "date",
    "VARCHAR": "string",
}


class Relationships(NamedTuple):
    """One for each row of a table. An end that is not that table is a foreign key, which has the name of its table."""

    start: str
    type: str
    end: str
    table: str


RELATIONSHIPS: list[Relationships] = [
    Relationships("nation", "IN_REGION", "region", table="nation"),
    Relationships("supplier", "IN_NATION", "nation", table="supplier"),
    Relationships("customer", "IN_NATION", "nation", table="customer"),
    Relationships("supplier", "SUPPLIES", "part", table="offer"),
    Relationships("customer", "PLACED", "orders", table="orders"),
    Relationships("orders", "HAS_ITEM", "lineitem", table="lineitem"),
    Relationships("lineitem", "OF_PART", "part", table="lineitem"),
    Relationships("lineitem", "FROM_SUPPLIER", "supplier", table="lineitem"),
]


def load(tables: duckdb.DuckDBPyConnection, table: str, directory: str) -> None:
    file, names = TABLES[table]
    source = f"FROM '{directory}/{file}.parquet'"
    fields = []
    for (original, kind), name in zip(columns(tables, source).items(), names.split(), strict=True):
        cast = "::DOUBLE" if kind.startswith("DECIMAL") else ""
        fields.append(f'{original}{cast} AS "{name}"')
    tables.execute(f"CREATE TABLE {table} AS SELECT {', '.join(fields)} {source}")


def generate(path: str, scale: float) -> None:
    generator = Path(sys.executable).with_name("tpchgen-cli")
    with tempfile.TemporaryDirectory(dir=os.path.dirname(path)) as files:
        subprocess.run([generator, "parquet", "-s", str(scale), "--output-dir", files], check=True)
        with duckdb.connect(path, config={"autoinstall_known_extensions": False}) as tables:
            tables.execute("SET enable_progress_bar = false")
            for table in TABLES:
                load(tables, table, files)


def ensure_tables(work: str, scale: float) -> None:
    ensure_filled(work, lambda path: generate(path, scale))


def scale_of(work: str) -> float:
    """Of the tables that are there, which may be from an earlier run."""
    suppliers_at_scale_1 = 10_000
    with open_tables(work) as tables:
        [(supplier_count,)] = tables.execute("SELECT count(*) FROM supplier").fetchall()
    return float(supplier_count / suppliers_at_scale_1)


def node_id(target: str, table: str) -> str:
    """SQL for the importer's id of a node: that of the table's own row, or the one that it refers to."""
    if target != table:
        key = target
    elif table == "lineitem":
        key = "orders || '.' || number"
    else:
        key = "id"
    return f"'{target}' || {key}"


def property_fields(tables: duckdb.DuckDBPyConnection, table: str) -> list[str]:
    """SQL for all columns but the foreign keys, as `martlet import` wants them."""
    kinds = columns(tables, f"FROM {table}")
    return [f'"{name}" AS "{name}:{FIELD_TYPES[kind]}"' for name, kind in kinds.items() if name not in TABLES]


def export(work: str, directory: str) -> list[str]:
    """Writes the CSV files, and returns the importer's options for them."""
    options: list[str] = []
    with open_tables(work) as tables:
        tables.execute("SET enable_progress_bar = false")

        def write(option: str, name: str, table: str, fields: list[str]) -> None:
            path = f"{directory}/{name}-{table}.csv"
            tables.execute(f"COPY (SELECT {', '.join(fields)} FROM {table}) TO '{path}'")
            options.extend([option, f"{name}={path}"])

        for table, label in LABELS.items():
            write("--nodes", label, table, [f'{node_id(table, table)} AS ":ID"', *property_fields(tables, table)])
        for start, kind, end, table in RELATIONSHIPS:
            ends = [f'{node_id(start, table)} AS ":START_ID"', f'{node_id(end, table)} AS ":END_ID"']
            properties = [] if table in LABELS else property_fields(tables, table)
            write("--relationships", kind, table, ends + properties)
    return options
