"""The values of Cypher for which Python has no type.

A date, time or duration arrives as the type of `datetime` if that holds it exactly. The classes here are for the rest:
nanoseconds, months, and years beyond 1 to 9999. All but the entities may be parameters too.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Literal

CoordinateType = Literal["int8", "int16", "int32", "int64", "float32", "float64"]


@dataclass(frozen=True)
class Date:
    """Days since 1970-01-01."""

    days: int


@dataclass(frozen=True)
class Time:
    """Nanoseconds since midnight. `offset` is the seconds ahead of UTC, or None for a local time."""

    nanoseconds: int
    offset: int | None = None


@dataclass(frozen=True)
class DateTime:
    """Seconds since 1970-01-01T00:00: in UTC if it has an `offset`, and else on the local clock."""

    seconds: int
    nanoseconds: int = 0
    offset: int | None = None
    zone: str | None = None


@dataclass(frozen=True)
class Duration:
    """The parts are separate, because months and days differ in length. `nanoseconds` is 0 to 999,999,999."""

    months: int = 0
    days: int = 0
    seconds: int = 0
    nanoseconds: int = 0


@dataclass(frozen=True)
class Point:
    """`srid` is 7203 or 9157 for Cartesian coordinates, and 4326 or 4979 for longitude, latitude and height."""

    srid: int
    x: float
    y: float
    z: float | None = None


@dataclass(frozen=True)
class Vector(Sequence[float]):
    """Cypher's VECTOR: 1 to 4,096 finite numbers of one type."""

    coordinates: Sequence[float]
    type: CoordinateType = "float32"

    def __post_init__(self) -> None:
        numbers = getattr(self.coordinates, "tolist", lambda: self.coordinates)()
        object.__setattr__(self, "coordinates", tuple(numbers))

    def __len__(self) -> int:
        return len(self.coordinates)

    def __getitem__(self, index: Any) -> Any:
        return self.coordinates[index]


class _Entity:
    """Its items are its properties, as they were when the statement ran."""

    id: int
    properties: dict[str, Any]

    def __getitem__(self, key: str) -> Any:
        return self.properties[key]

    def __contains__(self, key: object) -> bool:
        return key in self.properties

    def __iter__(self) -> Iterator[str]:
        return iter(self.properties)

    def keys(self) -> list[str]:
        return list(self.properties)

    def get(self, key: str, default: Any = None) -> Any:
        return self.properties.get(key, default)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, type(self)) and other.id == self.id

    def __hash__(self) -> int:
        return hash(self.id)


@dataclass(frozen=True, eq=False)
class Node(_Entity):
    id: int
    labels: frozenset[str]
    properties: dict[str, Any]


@dataclass(frozen=True, eq=False)
class Relationship(_Entity):
    """`start` and `end` are the ids of nodes."""

    id: int
    type: str
    start: int
    end: int
    properties: dict[str, Any]


@dataclass(frozen=True)
class Path:
    nodes: tuple[Node, ...]
    relationships: tuple[Relationship, ...]
