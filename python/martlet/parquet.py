"""Parquet files of a result or a whole graph, in bounded memory. Every value is kept exactly.

To read files of your own, pass their path as the data of `Nodes` or `Relationships`.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
from collections.abc import Iterator
from typing import IO, Any

from ._cypher import label_pattern, quoted
from ._library import optional
from .database import Database, Parameters, Transaction
from .embedded import EmbeddedDatabase, Settings
from .embedded import open as open_database
from .importing import write_store
from .tables import End, Nodes, Progress, Relationships

# The last file of an export, which names the others.
MANIFEST: str = "graph.json"
_FORMAT_VERSION: int = 1
_ID, _START_ID, _END_ID = ":ID", ":START_ID", ":END_ID"
_SCHEMA_STATEMENT: re.Pattern[str] = re.compile(r"CREATE (\w+ )?(INDEX|CONSTRAINT) ")


def write(database: Database, path: str | os.PathLike[str], text: str, parameters: Parameters = None) -> int:
    """Writes the rows of a statement that only reads into a file, and gives their number.

    The statement runs twice on one snapshot: first for the types, then for the rows.
    """
    with database.transaction(read_only=True) as transaction:
        return _write(transaction, os.fspath(path), text, parameters)


def _write(transaction: Transaction, path: str, text: str, parameters: Parameters) -> int:
    parquet = optional("pyarrow.parquet", "arrow")
    schema = transaction.arrow_schema(text, parameters)
    row_count = 0
    with transaction.stream(text, parameters) as stream, _replacing(path) as file:
        with parquet.ParquetWriter(file, schema, compression="zstd") as writer:
            for batch in stream.to_arrow_reader(schema):
                writer.write_batch(batch)
                row_count += batch.num_rows
    return row_count


@contextlib.contextmanager
def _replacing(path: str) -> Iterator[IO[bytes]]:
    """The file gets its name when it is whole and on disk."""
    partial = f"{path}.{os.getpid()}.partial"
    try:
        with open(partial, "wb") as file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        os.replace(partial, path)
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.remove(partial)
    directory = os.open(os.path.dirname(path) or ".", os.O_RDONLY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)


def export_graph(database: Database, directory: str | os.PathLike[str], *, progress: Progress | None = None) -> None:
    """Writes one snapshot into a directory that is empty or missing: a file for each set of labels, and for each type.

    The statements of indexes and constraints go with them. Users and named indexes do not.
    """
    os.makedirs(directory, exist_ok=True)
    if present := os.listdir(directory):
        raise FileExistsError(f"{os.fspath(directory)} is not empty ({present[0]}): name a new directory")
    with database.transaction(read_only=True) as transaction:
        label_sets = sorted({tuple(sorted(labels)) for (labels,) in transaction.query(_LABEL_SETS)})
        types = sorted(name for (name,) in transaction.query("MATCH ()-[x]->() RETURN DISTINCT type(x)"))
        manifest = {
            "format": _FORMAT_VERSION,
            "nodes": [{"file": f"nodes-{n}.parquet", "labels": labels} for n, labels in enumerate(label_sets, 1)],
            "relationships": [{"file": f"relationships-{n}.parquet", "type": name} for n, name in enumerate(types, 1)],
            "schema": [text for listing in _SCHEMA_LISTINGS for (text,) in transaction.query(listing)],
        }
        # All statements first: they refuse a property that no file can have.
        statements = [(table, _export_statement(transaction, table)) for table in _tables(directory, manifest)]
        for table, text in statements:
            row_count = _write(transaction, table.data, text, None)
            if progress:
                progress(table, row_count)
    with _replacing(os.path.join(directory, MANIFEST)) as file:
        file.write(json.dumps(manifest, indent=2).encode() + b"\n")


_LABEL_SETS: str = "MATCH (x) RETURN DISTINCT labels(x)"
_SCHEMA_LISTINGS: tuple[str, str] = (
    "SHOW CONSTRAINTS YIELD createStatement",
    "SHOW INDEXES YIELD createStatement, type, owningConstraint WHERE type <> 'LOOKUP' AND owningConstraint IS NULL"
    " RETURN createStatement",
)


def _export_statement(transaction: Transaction, table: Nodes | Relationships) -> str:
    if isinstance(table, Nodes):
        # The labels may be none.
        match = f"MATCH (x{label_pattern(table.labels)}) WHERE size(labels(x)) = {len(table.labels)}"
        ids = {_ID: "id(x)"}
    else:
        match = f"MATCH (a)-[x:{quoted(table.type)}]->(b)"
        ids = {_START_ID: "id(a)", _END_ID: "id(b)"}
    keys = sorted(key for (key,) in transaction.query(f"{match} UNWIND keys(x) AS key RETURN DISTINCT key"))
    for name in ids.keys() & keys:
        raise ValueError(f"{table}: the property {name!r} has the name of a column for ids: rename it")
    columns = ids | {key: f"x.{quoted(key)}" for key in keys}
    return f"{match} RETURN " + ", ".join(f"{expression} AS {quoted(name)}" for name, expression in columns.items())


class _ExportedNodes(Nodes):
    """Their key is their former id, which needs no label."""

    def __init__(self, path: str, labels: list[str]) -> None:
        super().__init__(path, labels)
        self.key = _ID


def _tables(directory: str | os.PathLike[str], manifest: dict[str, Any]) -> list[Nodes | Relationships]:
    def path(entry: dict[str, Any]) -> str:
        return os.path.join(directory, os.path.basename(entry["file"]))

    start, end = End("", _ID, _START_ID), End("", _ID, _END_ID)
    nodes = [_ExportedNodes(path(entry), entry["labels"]) for entry in manifest["nodes"]]
    return [*nodes, *(Relationships(path(e), e["type"], start=start, end=end) for e in manifest["relationships"])]


def import_graph(
    directory: str | os.PathLike[str],
    path: str | os.PathLike[str],
    *,
    progress: Progress | None = None,
    settings: Settings = None,
) -> EmbeddedDatabase:
    """Writes what `export_graph` has written into a new store, and opens that. Nodes and relationships get new ids."""
    tables, statements = _read_manifest(directory)
    write_store(path, tables, lambda label, key: _ID, progress)
    database = open_database(path, settings=settings)
    try:
        for text in statements:
            database.query(text)
    except BaseException:
        database.close()
        raise
    return database


def _read_manifest(directory: str | os.PathLike[str]) -> tuple[list[Nodes | Relationships], list[str]]:
    name = os.path.join(directory, MANIFEST)
    if not os.path.exists(name):
        raise FileNotFoundError(f"{name} is not there: the directory is no export, or its export did not end")
    try:
        with open(name, encoding="utf-8") as file:
            manifest = json.load(file)
        if manifest["format"] != _FORMAT_VERSION:
            raise ValueError(f"its format is {manifest['format']}, and this release reads {_FORMAT_VERSION}")
        for text in manifest["schema"]:
            if not _SCHEMA_STATEMENT.match(text):
                raise ValueError(f"{text!r} creates neither an index nor a constraint")
        return _tables(directory, manifest), manifest["schema"]
    except (KeyError, TypeError, ValueError) as error:
        raise ValueError(f"{name} cannot be read: {type(error).__name__}: {error}") from None
