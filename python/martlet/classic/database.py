"""The database of the manual's API, and the results of its queries."""

from __future__ import annotations

import os
from collections.abc import Sequence
from typing import Any, Generic, NoReturn, TypeVar

from .._library import CLASSIC
from ..embedded import open
from .entities import Entity, Node, Relationship, as_parameter, attached
from .indexes import Indexes
from .session import Found, Items, Session

_Entity = TypeVar("_Entity", bound=Entity)


class _Entities(Items[_Entity], Generic[_Entity]):
    """All nodes, or all relationships, by their ids."""

    def __init__(self, session: Session, kind: type[_Entity]) -> None:
        self._session = session
        self._kind = kind
        self.indexes = Indexes(session, kind)

    def __getitem__(self, id: int) -> _Entity:
        if not isinstance(id, int):
            raise TypeError(f"an id is an int, not {id!r}")
        entity = self._kind(self._session, id)
        entity._read("true")
        return entity

    def __delitem__(self, id: int) -> None:
        self[id].delete()

    def __len__(self) -> int:
        return self._session.read(f"MATCH {self._kind._pattern} RETURN count(x)").value()

    def _find(self) -> list[_Entity]:
        return [
            self._kind(self._session, id) for (id,) in self._session.read(f"MATCH {self._kind._pattern} RETURN id(x)")
        ]


class _Nodes(_Entities[Node]):
    def __call__(self, /, **properties: Any) -> Node:
        created = self._session.write("CREATE (x) SET x = $properties RETURN id(x)", properties=properties)
        return Node(self._session, created.value())


class QueryResult(Found[dict[str, Any]]):
    """Its items are its rows, and `result[name]` is a column."""

    def __init__(self, columns: Sequence[str], rows: list[dict[str, Any]]) -> None:
        super().__init__(rows)
        self._columns = list(columns)

    def keys(self) -> list[str]:
        return self._columns

    def __getitem__(self, column: str) -> Items[Any]:
        if column not in self._columns:
            raise KeyError(f"there is no column {column!r}: the result has {', '.join(self._columns)}")
        return Found([row[column] for row in self])


class GraphDatabase:
    """Opens or creates the store in a directory. Keywords are settings. `database` has the calls of `martlet.open`."""

    def __init__(self, path: str | os.PathLike[str], /, **settings: object) -> None:
        self.database = open(path, settings={"martlet.reference_node": True, **settings})
        self.transaction = Session(self.database)
        self.node = self.nodes = _Nodes(self.transaction, Node)
        self.relationship = self.relationships = _Entities(self.transaction, Relationship)

    @property
    def reference_node(self) -> Node:
        return self.node[0]

    def query(self, text: str, /, **parameters: Any) -> QueryResult:
        """Takes Cypher 1.8 as well as today's."""
        values = {name: as_parameter(value) for name, value in parameters.items()}
        result = self.transaction.run(text, values, CLASSIC)
        return QueryResult(result.columns, attached(self.transaction, result.to_dicts()))

    def traversal(self) -> NoReturn:
        raise NotImplementedError("the traversal API, which the manual deprecates, is left out: use db.query")

    def shutdown(self) -> None:
        self.database.close()
