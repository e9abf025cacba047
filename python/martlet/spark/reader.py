"""Reads a label or a type in ranges of ids, from the readers of a cluster.

Planning takes a bookmark from the master, so every partition sees all that was committed before. Each partition is one
statement in the order of ids. If its member is lost, it goes on behind the last id on another one. So no entity comes twice,
but partitions do not share a snapshot.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import pyarrow
from pyspark.sql import datasource, types

from ..database import retrying
from ..results import Stream
from .options import Options
from .schema import AS_TEXT, arrow_schema

_ROWS_PER_PARTITION: int = 250_000


@dataclass
class IDRange(datasource.InputPartition):
    first: int
    end: int
    bookmarks: list[str]


class Reader(datasource.DataSourceReader):
    def __init__(self, options: Options, schema: types.StructType) -> None:
        self._options = options
        self._schema = schema
        self._arrow_schema = arrow_schema(schema)
        self._conditions: list[str] = []
        self._parameters: dict[str, Any] = {}

    def _expression(self, field: types.StructField) -> str:
        value = self._options.expression(field.name)
        if not field.metadata.get(AS_TEXT):
            return value
        return f"[e IN {value} | toString(e)]" if isinstance(field.dataType, types.ArrayType) else f"toString({value})"

    def _match(self, *more: str) -> str:
        return self._options.match(*more, *self._conditions)

    def partitions(self) -> list[IDRange]:
        with self._options.connect() as database:
            database.query("RETURN 1")
            text = f"{self._match()} RETURN min(id(x)), max(id(x)), count(x)"
            first, last, row_count = database.query(text, self._parameters, read_only_=True).single()
            bookmarks = database.bookmarks
        if row_count == 0:
            return [IDRange(0, 0, bookmarks)]
        partition_count = self._options.partition_count or math.ceil(row_count / _ROWS_PER_PARTITION)
        step = math.ceil((last + 1 - first) / partition_count)
        return [IDRange(start, min(start + step, last + 1), bookmarks) for start in range(first, last + 1, step)]

    def read(self, partition: Any) -> Iterator[pyarrow.RecordBatch]:
        schema = self._arrow_schema
        with_ids = schema.append(pyarrow.field("id of the row", pyarrow.int64()))
        columns = [f"{self._expression(field)} AS c{number}" for number, field in enumerate(self._schema)]
        text = f"{self._match('id(x) >= $first', 'id(x) < $end')} RETURN {', '.join(columns)}, id(x) AS id ORDER BY id"
        first = partition.first
        stream: Stream | None = None
        batches: Iterator[pyarrow.RecordBatch] | None = None

        def next_batch() -> pyarrow.RecordBatch | None:
            """After a failure the next call begins a statement for the rest."""
            nonlocal stream, batches
            source, batches = batches, None
            if source is None:
                stream = database.stream(text, self._parameters, first=first, end=partition.end, read_only_=True)
                source = iter(stream.to_arrow_reader(with_ids))
            batch = next(source, None)
            batches = source
            return batch

        with self._options.connect(partition.bookmarks) as database:
            try:
                while (batch := retrying(next_batch)) is not None:
                    first = batch.column(len(schema))[-1].as_py() + 1
                    yield batch.select(range(len(schema)))
            finally:
                if stream:
                    stream.close()
