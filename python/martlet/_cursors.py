"""Where the rows of a result come from."""

from __future__ import annotations

import functools
import threading
from abc import ABC, abstractmethod
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, ClassVar

from ._library import EXACT, native, optional
from .errors import make_error

if TYPE_CHECKING:
    import pyarrow


class Row(tuple[Any, ...]):
    """A tuple whose values also have the names of their columns: `row[0]`, `row["name"]`, `dict(row)`."""

    __slots__ = ()
    _places: ClassVar[dict[str, int]] = {}

    def __getitem__(self, key: Any) -> Any:
        if not isinstance(key, str):
            return tuple.__getitem__(self, key)
        if key not in self._places:
            raise KeyError(f"there is no column {key!r}: the result has {', '.join(self._places)}")
        return tuple.__getitem__(self, self._places[key])

    def keys(self) -> list[str]:
        return list(self._places)

    def __repr__(self) -> str:
        return f"Row({', '.join(f'{name}={self[name]!r}' for name in self._places)})"

    def __reduce__(self) -> tuple[Any, ...]:
        return _make_row, (tuple(self._places), tuple(self))


@functools.lru_cache(maxsize=1024)
def row_class(columns: tuple[str, ...]) -> type[Row]:
    """The class has the names, so that a row takes no more memory than a tuple."""
    return type("Row", (Row,), {"__slots__": (), "_places": {name: place for place, name in enumerate(columns)}})


def _make_row(columns: tuple[str, ...], values: tuple[Any, ...]) -> Row:
    return row_class(columns)(values)


class Cursor(ABC):
    columns: tuple[str, ...]

    @abstractmethod
    def next_rows(self) -> list[Row]:
        """Empty at the end."""

    @abstractmethod
    def summary(self) -> dict[str, Any] | None:
        """As `martlet_result_summary` gives it."""

    @abstractmethod
    def arrow_stream(self, schema: object | None, is_exact: bool) -> object:
        """As `martlet_result_to_arrow`, with capsules."""

    @abstractmethod
    def close(self) -> None:
        """Ends a statement that still streams."""

    def arrow_reader(self, schema: pyarrow.Schema | None, is_exact: bool) -> pyarrow.RecordBatchReader:
        """It raises the exceptions of this package."""
        pyarrow = optional("pyarrow", "arrow")
        wanted = None if schema is None else schema.__arrow_c_schema__()
        reader = pyarrow.RecordBatchReader.from_stream(_Capsule(self.arrow_stream(wanted, is_exact)))
        return pyarrow.RecordBatchReader.from_batches(reader.schema, self._with_own_errors(reader))

    def _with_own_errors(self, reader: pyarrow.RecordBatchReader) -> Iterator[pyarrow.RecordBatch]:
        """An Arrow stream reports an error as text, which begins with the code."""
        try:
            yield from reader
        except OSError as error:
            code, _, message = str(error).partition(": ")
            if not code.startswith("Neo."):
                raise
            raise make_error(code, message) from None


class _Capsule:
    def __init__(self, stream: object) -> None:
        self._stream = stream

    def __arrow_c_stream__(self, requested_schema: object | None = None) -> object:
        return self._stream


class NativeCursor(Cursor):
    """A result of the library. A stream keeps its `owner`, which would end it if nobody else had that."""

    def __init__(self, handle: object, owner: object = None) -> None:
        self._handle = handle
        self._owner = owner
        self._lock = threading.Lock()
        self.columns = native.columns(handle)

    def next_rows(self) -> list[Row]:
        with self._lock:
            return native.next_rows(self._handle, row_class(self.columns))

    def summary(self) -> dict[str, Any] | None:
        return native.summary(self._handle)

    def arrow_stream(self, schema: object | None, is_exact: bool) -> object:
        return native.to_arrow(self._handle, schema, EXACT if is_exact else 0)

    def close(self) -> None:
        native.cancel(self._handle)
