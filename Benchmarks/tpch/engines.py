"""Martlet and DuckDB with these tables. Both have one thread, and no index but Martlet's unique ids."""

import datetime
from functools import partial
from typing import Any

from snb import engines, store
from snb.graph import open_tables
from snb.questions import Parameters
from support.timed_bolt import Rows

from . import graph

EPOCH: datetime.date = datetime.date(1970, 1, 1)


def as_in_the_tables(value: Any) -> Any:
    """The client gives a date as a list with its days since 1970, and no question returns another list."""
    return EPOCH + datetime.timedelta(days=value[0]) if isinstance(value, list) else value


class Martlet(engines.Martlet):
    def ensure_store(self, work: str, program: str) -> str:
        directory = f"{work}/martlet"
        store.ensure_imported(directory, program, partial(graph.export, work), store.unique_ids(graph.LABELS_WITH_KEY))
        return directory

    def ask(self, text: str, parameters: Parameters, limit: float) -> tuple[float, Rows]:
        seconds, rows = super().ask(text, parameters, limit)
        return seconds, [[as_in_the_tables(value) for value in row] for row in rows]


class DuckDB(engines.DuckDB):
    @classmethod
    def open(cls, work: str) -> engines.Ask:
        tables = open_tables(work)
        tables.execute("SET enable_progress_bar = false")
        return lambda text, parameters: tables.execute(text, parameters).fetchall()
