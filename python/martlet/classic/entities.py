"""Nodes and relationships that read and write through to the graph."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, ClassVar

from .. import values
from .._cypher import quoted
from .session import Items, Session


class Entity:
    """Its items are its properties."""

    # Binds all entities of the kind to `x`.
    _pattern: ClassVar[str]
    _kind: ClassVar[str]

    def __init__(self, session: Session, id: int) -> None:
        self._session = session
        self.id = id

    @classmethod
    def _match(cls) -> str:
        return f"MATCH {cls._pattern} WHERE id(x) = $id"

    def _read(self, expression: str, **parameters: Any) -> Any:
        return self._found(self._session.read(f"{self._match()} RETURN {expression}", id=self.id, **parameters).rows)

    def _write(self, clause: str, **parameters: Any) -> None:
        self._found(self._session.write(f"{self._match()} {clause} RETURN true", id=self.id, **parameters).rows)

    def _found(self, rows: Sequence[Sequence[Any]]) -> Any:
        if not rows:
            raise KeyError(f"there is no {self._kind} {self.id}")
        return rows[0][0]

    def __getitem__(self, key: str) -> Any:
        value = self.get(key)
        if value is None:
            raise KeyError(key)
        return value

    def __setitem__(self, key: str, value: Any) -> None:
        self._write("SET x += $change", change={key: value})

    def __delitem__(self, key: str) -> None:
        self[key] = None

    def __contains__(self, key: str) -> bool:
        return self.get(key) is not None

    def __iter__(self) -> Iterator[str]:
        return iter(self.keys())

    def get(self, key: str, default: Any = None) -> Any:
        value = self._read("x[$key]", key=key)
        return default if value is None else value

    def has_key(self, key: str) -> bool:
        return key in self

    def items(self) -> list[tuple[str, Any]]:
        return list(self._read("properties(x)").items())

    def keys(self) -> list[str]:
        return self._read("keys(x)")

    def values(self) -> list[Any]:
        return [value for _, value in self.items()]

    def delete(self) -> None:
        self._write("DELETE x")

    def __eq__(self, other: object) -> bool:
        return isinstance(other, type(self)) and other.id == self.id

    def __hash__(self) -> int:
        return hash(self.id)

    def __repr__(self) -> str:
        return f"{type(self).__name__}[{self.id}]"


class Node(Entity):
    """Any other attribute is a type of relationships: `a.knows(b)` creates one, and `a.knows` finds them."""

    _pattern = "(x)"
    _kind = "node"

    @property
    def relationships(self) -> NodeRelationships:
        return NodeRelationships(self, None)

    def __getattr__(self, name: str) -> NodeRelationships:
        if name.startswith("_"):
            raise AttributeError(name)
        return NodeRelationships(self, name)


class RelationshipType(str):
    """The manual also calls `name()` on it."""

    def name(self) -> str:
        return str(self)


class Relationship(Entity):
    _pattern = "()-[x]->()"
    _kind = "relationship"

    @property
    def type(self) -> RelationshipType:
        return RelationshipType(self._read("type(x)"))

    @property
    def start(self) -> Node:
        return Node(self._session, self._read("id(startNode(x))"))

    @property
    def end(self) -> Node:
        return Node(self._session, self._read("id(endNode(x))"))


class NodeRelationships(Items[Relationship]):
    """The relationships of a node, of one type or of all. `arrow` has `{}` in the place of the relationship."""

    def __init__(self, node: Node, type: str | None, arrow: str = "-{}-") -> None:
        self._node = node
        self._type = type
        self._arrow = arrow

    @property
    def incoming(self) -> NodeRelationships:
        return NodeRelationships(self._node, self._type, "<-{}-")

    @property
    def outgoing(self) -> NodeRelationships:
        return NodeRelationships(self._node, self._type, "-{}->")

    def __call__(self, end: Node, /, **properties: Any) -> Relationship:
        if self._type is None:
            raise TypeError("a relationship needs a type: use relationships.create(type, node)")
        return self.create(self._type, end, **properties)

    def create(self, type: str, end: Node, /, **properties: Any) -> Relationship:
        session = self._node._session
        ends = "MATCH (a) WHERE id(a) = $start MATCH (b) WHERE id(b) = $end"
        text = f"{ends} CREATE (a)-[x:{quoted(type)}]->(b) SET x = $properties RETURN id(x)"
        rows = session.write(text, start=self._node.id, end=end.id, properties=properties).rows
        if not rows:
            raise KeyError(f"node {self._node.id} or node {end.id} is not there")
        return Relationship(session, rows[0][0])

    def _find(self) -> list[Relationship]:
        session = self._node._session
        step = self._arrow.format("[x]" if self._type is None else f"[x:{quoted(self._type)}]")
        rows = session.read(f"MATCH (n){step}() WHERE id(n) = $id RETURN DISTINCT id(x)", id=self._node.id)
        return [Relationship(session, id) for (id,) in rows]


class Path:
    """Its items are its nodes and relationships in turn."""

    def __init__(self, nodes: list[Node], relationships: list[Relationship]) -> None:
        self.nodes = nodes
        self.relationships = relationships
        self.start = nodes[0]
        self.end = nodes[-1]
        self.last_relationship = relationships[-1] if relationships else None

    def __iter__(self) -> Iterator[Entity]:
        yield self.start
        for step in zip(self.relationships, self.nodes[1:]):
            yield from step

    def __len__(self) -> int:
        return len(self.relationships)


def attached(session: Session, value: Any) -> Any:
    """A value of a result, with entities that can be changed."""
    match value:
        case values.Node():
            return Node(session, value.id)
        case values.Relationship():
            return Relationship(session, value.id)
        case values.Path(nodes, relationships):
            return Path(attached(session, list(nodes)), attached(session, list(relationships)))
        case list():
            return [attached(session, element) for element in value]
        case dict():
            return {key: attached(session, entry) for key, entry in value.items()}
    return value


def as_parameter(value: Any) -> Any:
    """START takes an entity as its id."""
    if isinstance(value, Entity):
        return value.id
    return [as_parameter(element) for element in value] if isinstance(value, list) else value
