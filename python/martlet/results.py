"""The rows of a statement: all of them, or as they come."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, NamedTuple

from ._cursors import Cursor, Row
from ._library import optional
from .errors import CLOSED, ClosedError

if TYPE_CHECKING:
    import pandas
    import polars
    import pyarrow


class Summary(NamedTuple):
    """`counters` has the changes that are not 0, such as `nodes_created`. `plan` is for EXPLAIN and PROFILE."""

    counters: dict[str, int]
    notifications: list[str]
    plan: str | None


def _summary(cursor: Cursor) -> Summary:
    summary = cursor.summary()
    if summary is None:
        raise ValueError("the statement has not ended: read its rows first")
    counters = {_snake_case(name): count for name, count in summary["counters"].items() if count}
    return Summary(
        counters, [notification["description"] for notification in summary["notifications"]], summary["plan"]
    )


def _snake_case(name: str) -> str:
    return "".join(f"_{letter.lower()}" if letter.isupper() else letter for letter in name)


class Result:
    """All rows of a statement that has ended. It is a sequence of `Row`, and a table for all that read Arrow.

    The rows become Python's objects only when they are asked for, so a data frame costs none.
    """

    def __init__(self, cursor: Cursor) -> None:
        self._cursor = cursor
        self._rows: list[Row] | None = None
        self._is_interrupted = False
        self._lock = threading.Lock()

    @property
    def columns(self) -> tuple[str, ...]:
        return self._cursor.columns

    @property
    def summary(self) -> Summary:
        return _summary(self._cursor)

    @property
    def rows(self) -> list[Row]:
        with self._lock:
            if self._rows is None:
                # The cursor gives each row once, so those of an earlier try would be missing.
                if self._is_interrupted:
                    raise ClosedError(CLOSED, "reading these rows was interrupted: run the statement again")
                self._is_interrupted = True
                rows = self._cursor.next_rows()
                while more := self._cursor.next_rows():
                    rows += more
                self._rows = rows
            return self._rows

    def __iter__(self) -> Iterator[Row]:
        return iter(self.rows)

    def __len__(self) -> int:
        return len(self.rows)

    def __getitem__(self, index: int) -> Row:
        return self.rows[index]

    def single(self) -> Row:
        """The only row. Raises ValueError if there are more, or none."""
        rows = self.rows
        if len(rows) != 1:
            raise ValueError(f"one row was expected, and the result has {len(rows)}")
        return rows[0]

    def value(self) -> Any:
        """The value of the only row and column."""
        if len(self.columns) != 1:
            raise ValueError(f"one column was expected, and the result has {len(self.columns)}")
        return self.single()[0]

    def to_dicts(self) -> list[dict[str, Any]]:
        return [dict(zip(self.columns, row)) for row in self.rows]

    def to_arrow(self, schema: pyarrow.Schema | None = None, *, exact: bool = False) -> pyarrow.Table:
        """With `exact`, types that lose nothing go before those that data frames know."""
        return self._cursor.arrow_reader(schema, exact).read_all()

    def to_pandas(self, **options: Any) -> pandas.DataFrame:
        """Takes the options of `pyarrow.Table.to_pandas`."""
        optional("pandas", "pandas")
        return self.to_arrow().to_pandas(**options)

    def to_polars(self) -> polars.DataFrame:
        return optional("polars", "polars").DataFrame(self)

    def __arrow_c_stream__(self, requested_schema: object | None = None) -> object:
        return self._cursor.arrow_stream(requested_schema, False)

    def __repr__(self) -> str:
        shown_count = 10
        lines = [f"  {row!r}" for row in self.rows[:shown_count]] + ["  …"] * (len(self) > shown_count)
        return "\n".join([f"Result with {len(self)} row{'s' * (len(self) != 1)}", *lines])


class Stream:
    """The rows of a statement while it runs, in bounded memory. Read them once: as rows, or as Arrow.

    Closing it, or leaving its `with`, ends a statement that has rows left.
    """

    def __init__(self, cursor: Cursor) -> None:
        self._cursor = cursor
        self._rows: Iterator[Row] = iter(())
        self._form: str | None = None
        self._is_closed = False

    @property
    def columns(self) -> tuple[str, ...]:
        return self._cursor.columns

    @property
    def summary(self) -> Summary:
        """After the last row."""
        return _summary(self._cursor)

    def __iter__(self) -> Stream:
        return self

    def __next__(self) -> Row:
        row = next(self._rows, None)
        if row is not None:
            return row
        self._read_as("rows")
        try:
            self._rows = iter(self._cursor.next_rows())
        except BaseException:
            # Some rows may be lost, so what is left must not pass for the rest.
            self.close()
            raise
        return next(self._rows)

    def to_arrow_reader(
        self, schema: pyarrow.Schema | None = None, *, exact: bool = False
    ) -> pyarrow.RecordBatchReader:
        """Without a schema the first rows decide the types, and a later row that does not fit is an error."""
        self._read_as("Arrow")
        return self._cursor.arrow_reader(schema, exact)

    def __arrow_c_stream__(self, requested_schema: object | None = None) -> object:
        self._read_as("Arrow")
        return self._cursor.arrow_stream(requested_schema, False)

    def _read_as(self, form: str) -> None:
        if self._is_closed:
            raise ClosedError(CLOSED, "the stream is closed: run the statement again")
        if self._form not in (None, form):
            raise ValueError(f"the stream is being read as {self._form}, and gives each row once")
        self._form = form

    def close(self) -> None:
        self._is_closed = True
        self._rows = iter(())
        self._cursor.close()

    def __enter__(self) -> Stream:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
