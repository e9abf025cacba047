"""Writes tables into a new store, without transactions."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING

from ._library import native, optional
from .embedded import EmbeddedDatabase, Settings
from .embedded import open as open_database
from .errors import Error
from .loading import Table, constrain, naming, nodes_first
from .tables import Nodes, Progress, Relationships, read

if TYPE_CHECKING:
    import pyarrow

# Rows between two reports of progress.
_STEP_ROW_COUNT: int = 1 << 18


def create(
    path: str | os.PathLike[str], *tables: Table, progress: Progress | None = None, settings: Settings = None
) -> EmbeddedDatabase:
    """Writes a new store into a directory that is empty or missing, and opens it. It is far faster than `load`.

    After an error in a table the directory is empty. The key of nodes must be unique, and gets a constraint.
    Each row of relationships is a new one, so they can have no key.
    """
    for table in nodes_first(tables):
        if isinstance(table, Relationships) and table.key is not None:
            raise ValueError(f"{table}: a new store takes each row as it is. Leave the key out, or use load")
    write_store(path, tables, lambda label, key: f"{label}.{key}", progress)
    database = open_database(path, settings=settings)
    try:
        for table in tables:
            if isinstance(table, Nodes):
                constrain(database, table)
    except BaseException:
        database.close()
        raise
    return database


def write_store(
    path: str | os.PathLike[str],
    tables: Sequence[Table],
    key_space: Callable[[str, str], str],
    progress: Progress | None,
) -> None:
    """`key_space` names, for a label and a key, the nodes among which keys are unique."""
    feed = _Feed(progress)
    nodes = tuple(
        (feed.stream(table), table.labels, table.key, table.key and key_space("".join(table.labels[:1]), table.key))
        for table in tables
        if isinstance(table, Nodes)
    )
    relationships = tuple(
        (
            feed.stream(table),
            table.type,
            table.start.column,
            key_space(table.start.label, table.start.key),
            table.end.column,
            key_space(table.end.label, table.end.key),
        )
        for table in tables
        if isinstance(table, Relationships)
    )
    try:
        native.import_tables(os.path.abspath(path), nodes, relationships)
    except Error:
        if feed.failure is not None:
            raise feed.failure from None
        if feed.current is None:
            raise
        with naming(feed.current):
            raise


class _Feed:
    """Gives tables to the library. It knows which one is being read, and keeps an exception that C cannot carry."""

    def __init__(self, progress: Progress | None) -> None:
        self._progress = progress
        self.current: Table | None = None
        self.failure: BaseException | None = None

    def stream(self, table: Table) -> object:
        reader = read(table.data)
        pyarrow = optional("pyarrow", "arrow")
        with naming(table):
            native.check_table(
                pyarrow.RecordBatchReader.from_batches(reader.schema, []).__arrow_c_stream__(), table.key_columns
            )
        return pyarrow.RecordBatchReader.from_batches(reader.schema, self._batches(table, reader)).__arrow_c_stream__()

    def _batches(self, table: Table, reader: pyarrow.RecordBatchReader) -> Iterator[pyarrow.RecordBatch]:
        self.current = table
        done_count = 0
        try:
            for batch in reader:
                for start in range(0, batch.num_rows, _STEP_ROW_COUNT):
                    step = batch.slice(start, _STEP_ROW_COUNT)
                    yield step
                    done_count += step.num_rows
                    if self._progress:
                        self._progress(table, done_count)
        except (Exception, KeyboardInterrupt) as error:
            self.failure = error
            raise
        self.current = None
