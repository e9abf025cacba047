"""Tables of nodes and relationships, for `Database.load` and `martlet.create`.

Their data is a data frame of pandas or polars, anything else that gives an Arrow stream, or the path of Parquet files.
"""

from __future__ import annotations

import contextlib
import os
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from ._library import optional
from .errors import CypherTypeError

if TYPE_CHECKING:
    import pyarrow

# Rows are read and written in parts of about this size.
BATCH_BYTE_COUNT: int = 8 << 20


class End(NamedTuple):
    """An end of relationships: the node with this `label` whose property `key` has the value in `column`."""

    label: str
    key: str
    column: str


class Nodes:
    """Each row is a node, and each column a property. A null is no property.

    With a `key` column, a row changes the node with the first label and that key, if there is one.
    """

    def __init__(self, data: Any, labels: str | Sequence[str], *, key: str | None = None) -> None:
        self.data = data
        self.labels = (labels,) if isinstance(labels, str) else tuple(labels)
        self.key = key
        if key is not None and not self.labels:
            raise ValueError(f"nodes with the key {key!r} need a label")

    @property
    def key_columns(self) -> tuple[str, ...]:
        return () if self.key is None else (self.key,)

    def __repr__(self) -> str:
        return f"nodes {':'.join(self.labels)}".rstrip()


class Relationships:
    """Each row is a relationship. The columns other than those of its ends are its properties.

    With a `key`, a row changes the relationship that has the same ends and the same values in these columns, if there is
    one. With `key=()` the ends alone tell it.
    """

    def __init__(
        self,
        data: Any,
        type: str,
        *,
        start: End | tuple[str, str, str],
        end: End | tuple[str, str, str],
        key: str | Sequence[str] | None = None,
    ) -> None:
        self.data = data
        self.type = type
        self.start = End(*start)
        self.end = End(*end)
        self.key = None if key is None else (key,) if isinstance(key, str) else tuple(key)

    @property
    def key_columns(self) -> tuple[str, ...]:
        return (self.start.column, self.end.column, *(self.key or ()))

    def __repr__(self) -> str:
        return f"relationships {self.type}"


# Is told a table, and how many of its rows are done.
Progress = Callable[[Nodes | Relationships, int], None]


def without_index(data: Any) -> Any:
    """A frame of pandas as a table of pyarrow, in which only an index with a name is a column. Other data stays."""
    pandas = sys.modules.get("pandas")
    if pandas is None or not isinstance(data, pandas.DataFrame):
        return data
    arrow = optional("pyarrow", "pandas")
    try:
        return arrow.Table.from_pandas(data, preserve_index=any(name is not None for name in data.index.names))
    except (arrow.ArrowInvalid, arrow.ArrowTypeError) as error:
        # The last argument names the column.
        raise CypherTypeError("Neo.ClientError.Statement.TypeError", ": ".join(map(str, error.args[::-1]))) from None


def read(data: Any) -> pyarrow.RecordBatchReader:
    arrow = optional("pyarrow", "arrow")
    if isinstance(data, (str, os.PathLike)):
        return _read_parquet(os.fspath(data))
    data = without_index(data)
    if isinstance(data, arrow.RecordBatchReader):
        return data
    if hasattr(data, "to_arrow_reader"):
        return data.to_arrow_reader()
    if not hasattr(data, "__arrow_c_stream__"):
        raise TypeError(f"a {type(data).__name__} is no table: pass a data frame, an Arrow table or a Parquet file")
    return arrow.RecordBatchReader.from_stream(data)


def _read_parquet(path: str) -> pyarrow.RecordBatchReader:
    arrow = optional("pyarrow", "arrow")
    if os.path.isdir(path):
        dataset = optional("pyarrow.dataset", "arrow").dataset(path, format="parquet", partitioning="hive")
        return dataset.scanner(batch_size=4096, batch_readahead=1, fragment_readahead=1, use_threads=False).to_reader()
    parquet = optional("pyarrow.parquet", "arrow")

    def batches() -> Iterator[pyarrow.RecordBatch]:
        """The file is open only while it is read, so that an import may have thousands."""
        with parquet.ParquetFile(path, pre_buffer=False, buffer_size=1 << 20) as file:
            for number in range(file.num_row_groups):
                group = file.metadata.row_group(number)
                fitting_count = BATCH_BYTE_COUNT * group.num_rows // max(1, group.total_byte_size)
                # Repeated values are larger than their file tells.
                yield from file.iter_batches(max(1, min(fitting_count, 8192)), row_groups=[number])

    return arrow.RecordBatchReader.from_batches(parquet.read_schema(path), batches())


@contextlib.contextmanager
def repeatable(data: Any) -> Iterator[Callable[[], pyarrow.RecordBatchReader]]:
    """Gives a function that reads the data anew. What can be read only once goes to a temporary file."""
    arrow = optional("pyarrow", "arrow")
    data = without_index(data)
    is_frame = type(data).__name__ == "DataFrame" and type(data).__module__.startswith("polars")
    if is_frame or isinstance(data, (str, os.PathLike, arrow.Table, arrow.RecordBatch)):
        yield lambda: read(data)
        return
    reader = read(data)
    with tempfile.TemporaryFile() as file:
        with arrow.ipc.new_stream(file, reader.schema) as writer:
            for batch in reader:
                writer.write_batch(batch)

        def reread() -> pyarrow.RecordBatchReader:
            file.seek(0)
            return arrow.ipc.open_stream(file)

        yield reread


def parts(batches: Iterable[pyarrow.RecordBatch], row_count: int) -> Iterator[pyarrow.Table]:
    """The same rows in tables of at most so many rows, and about `BATCH_BYTE_COUNT` bytes."""
    arrow = optional("pyarrow", "arrow")
    held: list[pyarrow.RecordBatch] = []
    held_row_count = held_byte_count = 0
    for batch in batches:
        for start in range(0, batch.num_rows, row_count):
            for piece in _halved(batch.slice(start, row_count)):
                is_full = (
                    held_row_count + piece.num_rows > row_count or held_byte_count + piece.nbytes > BATCH_BYTE_COUNT
                )
                if held and is_full:
                    yield arrow.Table.from_batches(held)
                    held, held_row_count, held_byte_count = [], 0, 0
                held.append(piece)
                held_row_count += piece.num_rows
                held_byte_count += piece.nbytes
    if held:
        yield arrow.Table.from_batches(held)


def _halved(batch: pyarrow.RecordBatch) -> Iterator[pyarrow.RecordBatch]:
    halves = batch.slice(0, batch.num_rows // 2), batch.slice(batch.num_rows // 2)
    # Each slice counts the whole of a dictionary, so halving does not always help.
    if (
        batch.nbytes <= BATCH_BYTE_COUNT
        or batch.num_rows == 1
        or min(half.nbytes for half in halves) > 0.9 * batch.nbytes
    ):
        yield batch
        return
    for half in halves:
        yield from _halved(half)
