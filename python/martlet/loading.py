"""Writes tables into a database that is open, in transactions."""

from __future__ import annotations

import contextlib
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from ._cypher import label_pattern, quoted
from ._library import native
from .database import Database, Transaction, retrying
from .errors import ClientError, Error, OutcomeUnknownError, TransientError
from .tables import End, Nodes, Progress, Relationships, parts, repeatable

if TYPE_CHECKING:
    import pyarrow

Table = Nodes | Relationships

_INDEX_EXISTS: str = "Neo.ClientError.Schema.IndexAlreadyExists"


@contextlib.contextmanager
def naming(table: Table) -> Iterator[None]:
    """Puts the table into the message of an error."""
    try:
        yield
    except Error as error:
        raise type(error)(error.code, f"{table}: {error.message}") from error.__cause__


def nodes_first(tables: Sequence[Table]) -> list[Table]:
    for table in tables:
        if not isinstance(table, (Nodes, Relationships)):
            raise TypeError(
                f"a {type(table).__name__} does not say what its rows are: wrap it in Nodes or Relationships"
            )
    return sorted(tables, key=lambda table: isinstance(table, Relationships))


def load(database: Database, tables: Sequence[Table], batch_size: int, progress: Progress | None) -> dict[str, int]:
    if batch_size < 1:
        raise ValueError(f"batch_size is {batch_size}: give 1 or more")
    counters: Counter[str] = Counter()
    with contextlib.ExitStack() as files:
        sources = [(table, files.enter_context(repeatable(table.data))) for table in nodes_first(tables)]
        for table, read in sources:
            check(table, read())
        for table, read in sources:
            if isinstance(table, Nodes):
                constrain(database, table)
            done_count = 0
            for rows in parts(read(), batch_size):
                counters.update(write(database, table, rows))
                done_count += rows.num_rows
                if progress:
                    progress(table, done_count)
    return dict(counters)


def check(table: Table, rows: pyarrow.RecordBatchReader | pyarrow.Table) -> None:
    """Raises for a column that cannot be stored, and for a name that cannot stand in Cypher."""
    columns = rows.schema.names
    with naming(table):
        native.check_table(rows.__arrow_c_stream__(), table.key_columns)
    _statement(table, columns)


def constrain(database: Database, nodes: Nodes) -> None:
    """Makes the key unique, which also lets each row find its node at once. An index on it that exists stays."""
    if nodes.key is None:
        return
    text = f"CREATE CONSTRAINT IF NOT EXISTS FOR (n:{quoted(nodes.labels[0])}) REQUIRE n.{quoted(nodes.key)} IS UNIQUE"
    try:
        retrying(lambda: database.query(text), (OutcomeUnknownError,))
    except ClientError as error:
        if error.code != _INDEX_EXISTS:
            raise


def write(database: Database, table: Table, rows: pyarrow.Table) -> dict[str, int]:
    """One transaction. With a key it changes nothing twice, so it also runs again when its outcome is unknown."""
    text = _statement(table, rows.schema.names)

    def attempt() -> dict[str, int]:
        with database.transaction() as transaction:
            result = transaction.query(text, rows=rows)
            if isinstance(table, Relationships) and result.value() != rows.num_rows:
                _require_ends(transaction, table, rows)
            return result.summary.counters

    with naming(table):
        return retrying(attempt, (TransientError,) if table.key is None else (TransientError, OutcomeUnknownError))


def _statement(table: Table, columns: list[str]) -> str:
    if isinstance(table, Nodes):
        if table.key is None:
            return f"UNWIND $rows AS row CREATE (x{label_pattern(table.labels)} {_properties(columns)})"
        found = f"MERGE (x{label_pattern(table.labels[:1])} {_properties([table.key])})"
        labels = f" SET x{label_pattern(table.labels[1:])}" if table.labels[1:] else ""
        return f"UNWIND $rows AS row {found}{labels}{_assignments(columns, table.key_columns)}"
    ends = f"MATCH {_end('a', table.start)} MATCH {_end('b', table.end)}"
    if table.key is None:
        own = [column for column in columns if column not in table.key_columns]
        change = f"CREATE (a)-[:{quoted(table.type)} {_properties(own)}]->(b)"
    else:
        found = f"MERGE (a)-[x:{quoted(table.type)} {_properties(table.key)}]->(b)"
        change = found + _assignments(columns, table.key_columns)
    return f"UNWIND $rows AS row {ends} {change} RETURN count(*)"


def _properties(columns: Sequence[str]) -> str:
    return "{" + ", ".join(f"{quoted(column)}: row.{quoted(column)}" for column in columns) + "}"


def _assignments(columns: Sequence[str], key_columns: Sequence[str]) -> str:
    names = [quoted(column) for column in columns if column not in key_columns]
    return " SET " + ", ".join(f"x.{name} = row.{name}" for name in names) if names else ""


def _end(variable: str, end: End) -> str:
    return f"({variable}:{quoted(end.label)} {{{quoted(end.key)}: row.{quoted(end.column)}}})"


def _require_ends(transaction: Transaction, table: Relationships, rows: pyarrow.Table) -> None:
    """Raises unless each key names one node. Then the count has differed because parallel relationships were found."""
    for end in (table.start, table.end):
        counted = f"UNWIND $rows AS row WITH row, COUNT {{ {_end('', end)} }} AS count WHERE count <> 1"
        for key, count in transaction.query(f"{counted} RETURN row.{quoted(end.column)}, count LIMIT 1", rows=rows):
            nodes = f"{count} nodes have" if count else "no node has"
            message = f'column "{end.column}": {nodes} the label {end.label} and {end.key} = {key!r}'
            raise ClientError("Neo.ClientError.Statement.EntityNotFound", message)
