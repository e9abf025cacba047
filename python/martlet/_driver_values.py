"""Translates between the values of this package and those of Neo4j's driver."""

from __future__ import annotations

import datetime as dt
from typing import Any

import neo4j.graph
import neo4j.spatial
import neo4j.time
import neo4j.vector
import pytz

from . import _codec as codec
from ._library import native
from .values import Node, Path, Point, Relationship, Vector

_SCALARS: frozenset[type] = frozenset({type(None), bool, int, float, str, bytes})
_EPOCH_ORDINAL: int = dt.date(1970, 1, 1).toordinal()
_EPOCH: dt.datetime = dt.datetime(1970, 1, 1)
_SECOND: dt.timedelta = dt.timedelta(seconds=1)
_NANOSECONDS_PER_SECOND: int = 10**9
_GEOGRAPHIC_SRIDS: tuple[int, int] = (4326, 4979)
_INTEGERS: range = range(-(2**63), 2**63)


def to_driver(value: Any) -> Any:
    """Takes all that an embedded database takes, but the driver has no years beyond 1 to 9999."""
    if value is None or isinstance(value, (float, str, bytes)):
        return value
    if isinstance(value, int):
        if int(value) not in _INTEGERS:
            raise OverflowError("an integer has more than 64 bits: pass it as a float or a str")
        return value
    if type(value) in (list, tuple):
        return [to_driver(element) for element in value]
    if type(value) is dict:
        return {key: to_driver(entry) for key, entry in value.items()}
    match codec.flatten(value):
        case codec.PLAIN, plain:
            return to_driver(plain)
        case codec.TABLE, _:
            return to_driver(native.next_rows(native.add_rows(None, ("rows",), [[value]], 0), tuple)[0][0])
        case codec.DATE, (days,):
            return _EPOCH.date() + dt.timedelta(days)
        case codec.LOCAL_TIME, (nanoseconds,):
            return neo4j.time.Time.from_ticks(nanoseconds)
        case codec.TIME, (nanoseconds, offset):
            return neo4j.time.Time.from_ticks(nanoseconds, _fixed_zone(offset))
        case codec.LOCAL_DATE_TIME, (seconds, nanoseconds):
            return _with_nanoseconds(_EPOCH + seconds * _SECOND, nanoseconds)
        case codec.DATE_TIME, (seconds, nanoseconds, offset, zone):
            rules = _fixed_zone(offset) if zone is None else pytz.timezone(zone)
            instant = (_EPOCH + seconds * _SECOND).replace(tzinfo=dt.timezone.utc)
            return _with_nanoseconds(instant.astimezone(rules), nanoseconds)
        case codec.DURATION, (months, days, seconds, nanoseconds):
            return neo4j.time.Duration(months=months, days=days, seconds=seconds, nanoseconds=nanoseconds)
        case codec.POINT, (srid, *coordinates):
            return _point(srid, [coordinate for coordinate in coordinates if coordinate is not None])
        case codec.VECTOR, _:
            is_float = value.type.startswith("float")
            numbers = [float(number) if is_float else int(number) for number in value]
            return neo4j.vector.Vector(numbers, value.type.replace("float", "f").replace("int", "i"))
    raise TypeError(f"a {type(value).__name__} cannot be passed in: pass its id")


def _fixed_zone(offset: int) -> dt.tzinfo:
    """The driver's classes work only with the zones of pytz."""
    if offset % 60:
        raise ValueError(f"Neo4j's driver cannot send an offset of {offset} seconds: give whole minutes")
    return pytz.FixedOffset(offset // 60)


def _with_nanoseconds(whole: dt.datetime, nanoseconds: int) -> neo4j.time.DateTime:
    return neo4j.time.DateTime(*whole.timetuple()[:6], nanoseconds, whole.tzinfo)


def _point(srid: int, coordinates: list[float]) -> neo4j.spatial.Point:
    point = (neo4j.spatial.WGS84Point if srid in _GEOGRAPHIC_SRIDS else neo4j.spatial.CartesianPoint)(coordinates)
    if point.srid != srid:
        raise ValueError(f"a point with {len(coordinates)} coordinates cannot have the SRID {srid}")
    return point


def from_driver(value: Any) -> Any:
    """What an embedded database would have given. Any other object comes back as it is."""
    if type(value) in _SCALARS:
        return value
    match value:
        case neo4j.time.Date():
            return value.to_native()
        case neo4j.time.Time():
            return codec.build(codec.TIME, (value.ticks, _seconds(value.utcoffset())))
        case neo4j.time.DateTime():
            return _datetime(value)
        case neo4j.time.Duration():
            whole, nanoseconds = divmod(value.nanoseconds, _NANOSECONDS_PER_SECOND)
            return codec.build(codec.DURATION, (value.months, value.days, value.seconds + whole, nanoseconds))
        case neo4j.spatial.Point():
            return Point(value.srid, *value)  # type: ignore[arg-type]
        case neo4j.vector.Vector():
            kind: Any = value.dtype.value.replace("i", "int").replace("f", "float")
            return Vector(value.to_native(), kind)  # type: ignore[arg-type]
        case neo4j.graph.Node():
            return Node(_id(value), value.labels, from_driver(dict(value)))
        case neo4j.graph.Relationship():
            start, end = map(_id, value.nodes)
            return Relationship(_id(value), value.type, start, end, from_driver(dict(value)))
        case neo4j.graph.Path():
            return Path(tuple(map(from_driver, value.nodes)), tuple(map(from_driver, value.relationships)))
        case list():
            return [from_driver(element) for element in value]
        case dict():
            return {key: from_driver(entry) for key, entry in value.items()}
    return value


def _id(entity: Any) -> int:
    """Both forms of an element id end with the number."""
    return int(entity.element_id.rpartition(":")[2])


def _seconds(offset: dt.timedelta | None) -> int | None:
    return None if offset is None else offset // _SECOND


def _datetime(value: neo4j.time.DateTime) -> Any:
    offset = _seconds(value.utcoffset())
    seconds_of_day, nanoseconds = divmod(value.time().ticks, _NANOSECONDS_PER_SECOND)
    seconds = 86400 * (value.date().to_ordinal() - _EPOCH_ORDINAL) + seconds_of_day - (offset or 0)
    # The driver gives the offset 0 and the zone UTC in the same way.
    zone = None if value.tzinfo is pytz.utc else getattr(value.tzinfo, "zone", None)
    return codec.build(codec.DATE_TIME, (seconds, nanoseconds, offset, zone))
