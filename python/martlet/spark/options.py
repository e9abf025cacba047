"""The options of the data source."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from .. import connect
from .._cypher import label_pattern, quoted
from ..database import retrying
from ..tables import End

if TYPE_CHECKING:
    from ..remote import RemoteDatabase

_KNOWN: tuple[str, ...] = (
    *("url", "user", "password", "database", "label", "type", "key"),
    *("start.label", "start.key", "start.column", "end.label", "end.key", "end.column"),
    *("columns", "partitions", "batch.size", "where", "push.filters"),
)

# The columns that hold ids.
ID: str = "_id"
_END_IDS: dict[str, str] = {"_start": "id(a)", "_end": "id(b)"}


class Options:
    """In its Cypher the entity is `x`, and the ends of a relationship are `a` and `b`."""

    def __init__(self, options: Mapping[str, str]) -> None:
        self._options = {name.lower(): value for name, value in options.items()}
        for name in self._options.keys() - _KNOWN:
            raise ValueError(f"martlet has no option {name!r}. It has {', '.join(_KNOWN)}")
        self._url = self._required("url")
        self.labels = self._names("label") or ()
        self.type = self._options.get("type")
        if bool(self.labels) == bool(self.type):
            raise ValueError("martlet needs either the option 'label' or the option 'type'")
        self.key = self._names("key")
        self.columns = self._names("columns")
        self.start = self._end("start")
        self.end = self._end("end")
        self.partition_count = self._count("partitions")
        self.batch_size = self._count("batch.size") or 5000
        self.condition = self._options.get("where")
        self.pushes_filters = self._flag("push.filters")

    def _required(self, name: str) -> str:
        if not self._options.get(name):
            raise ValueError(f"martlet needs the option {name!r}")
        return self._options[name]

    def _names(self, option: str) -> tuple[str, ...] | None:
        text = self._options.get(option)
        return None if text is None else tuple(name.strip() for name in text.split(",") if name.strip())

    def _count(self, name: str) -> int | None:
        text = self._options.get(name)
        if text is not None and not (text.isdecimal() and int(text) > 0):
            raise ValueError(f"the option {name!r} is {text!r}: give a positive number")
        return None if text is None else int(text)

    def _flag(self, name: str) -> bool:
        text = self._options.get(name, "false").lower()
        if text not in ("true", "false"):
            raise ValueError(f"the option {name!r} is {text!r}: give true or false")
        return text == "true"

    def _end(self, side: str) -> End | None:
        if not any(name.startswith(f"{side}.") for name in self._options):
            return None
        if not self.type:
            raise ValueError(f"the options '{side}.…' are for relationships: give 'type' instead of 'label'")
        column = self._options.get(f"{side}.column", side)
        return End(self._required(f"{side}.label"), self._required(f"{side}.key"), column)

    def connect(self, bookmarks: Iterable[str] = ()) -> RemoteDatabase:
        """Tries for up to a minute."""
        password = self._options.get("password")
        auth = None if password is None else (self._options.get("user", "neo4j"), password)
        name = self._options.get("database")
        return retrying(lambda: connect(self._url, auth=auth, database=name, bookmarks=bookmarks))

    def match(self, *more: str) -> str:
        """The clause that finds the entities, with the option `where` and these conditions."""
        conditions = [*more, f"({self.condition}\n)"] if self.condition else more
        return f"MATCH {self._pattern}" + (f" WHERE {' AND '.join(conditions)}" if conditions else "")

    @property
    def _pattern(self) -> str:
        if not self.type:
            return f"(x{label_pattern(self.labels)})"
        start, end = (label_pattern((end.label,) if end else ()) for end in (self.start, self.end))
        return f"(a{start})-[x:{quoted(self.type)}]->(b{end})"

    @property
    def id_columns(self) -> dict[str, str]:
        """Their expressions, by their names."""
        return {ID: "id(x)"} | (_END_IDS if self.type else {})

    @property
    def end_columns(self) -> dict[str, str]:
        ends = {"a": self.start, "b": self.end}
        return {end.column: f"{variable}.{quoted(end.key)}" for variable, end in ends.items() if end}

    def expression(self, column: str) -> str:
        return (self.id_columns | self.end_columns).get(column) or f"x.{quoted(column)}"
