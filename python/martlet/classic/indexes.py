"""Named indexes: `index[key][value] = entity`."""

from __future__ import annotations

from typing import Any

from .._cypher import quoted
from .entities import Entity
from .session import Found, Items, Session


class Indexes:
    """The indexes of nodes, or those of relationships."""

    def __init__(self, session: Session, kind: type[Entity]) -> None:
        self._session = session
        self._kind = kind

    def create(self, name: str, **configuration: object) -> Index:
        """Gives the one that exists, if that has the same configuration."""
        text = "CALL martlet.index.create($kind, $name, $configuration)"
        self._session.write(text, kind=self._kind._kind, name=name, configuration=configuration)
        return Index(self._session, self._kind, name)

    def get(self, name: str) -> Index:
        if not self.exists(name):
            raise ValueError(f"there is no {self._kind._kind} index {name!r}: create it first")
        return Index(self._session, self._kind, name)

    def exists(self, name: str) -> bool:
        text = "CALL martlet.index.list() YIELD kind, name WHERE kind = $kind AND name = $name RETURN count(*) > 0"
        return self._session.read(text, kind=self._kind._kind, name=name).value()


class Index:
    def __init__(self, session: Session, kind: type[Entity], name: str) -> None:
        self._session = session
        self._kind = kind
        self.name = name

    def __getitem__(self, key: str) -> _Key:
        return _Key(self, key)

    def __delitem__(self, entity: Entity) -> None:
        self._change("remove", entity, None, None)

    def query(self, text: str) -> Items[Entity]:
        """`text` is in Lucene's syntax."""
        return Found(self._search("{query}", query=text))

    def delete(self) -> None:
        self._session.write("CALL martlet.index.drop($kind, $name)", kind=self._kind._kind, name=self.name)

    def _change(self, verb: str, entity: Entity, key: str | None, value: Any) -> None:
        if not isinstance(entity, self._kind):
            raise TypeError(f"the index {self.name!r} holds {self._kind._kind}s, not {entity!r}")
        entity._write(f"CALL martlet.index.{verb}(x, $name, $key, $value)", name=self.name, key=key, value=value)

    def _search(self, condition: str, **parameters: Any) -> list[Entity]:
        text = f"START x = {self._kind._kind}:{quoted(self.name)}({condition}) RETURN id(x)"
        return [self._kind(self._session, id) for (id,) in self._session.run(text, parameters)]


class _Key:
    def __init__(self, index: Index, key: str) -> None:
        self._index = index
        self._key = key

    def __getitem__(self, value: Any) -> _Hits:
        return _Hits(self._index, self._key, value)

    def __setitem__(self, value: Any, entity: Entity) -> None:
        self._index._change("add", entity, self._key, value)

    def __delitem__(self, entity: Entity) -> None:
        self._index._change("remove", entity, self._key, None)


class _Hits(Items[Entity]):
    def __init__(self, index: Index, key: str, value: Any) -> None:
        self._index = index
        self._key = key
        self._value = value

    def __delitem__(self, entity: Entity) -> None:
        self._index._change("remove", entity, self._key, self._value)

    def _find(self) -> list[Entity]:
        return self._index._search(f"{quoted(self._key)} = {{value}}", value=self._value)
