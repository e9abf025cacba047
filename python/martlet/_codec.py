"""Translates between Python's objects and the records of martlet.h. The extension does scalars, lists and dicts itself."""

from __future__ import annotations

import datetime as dt
import sys
from collections.abc import Callable, Mapping
from typing import Any
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from .values import CoordinateType, Date, DateTime, Duration, Node, Path, Point, Relationship, Time, Vector

Fields = tuple[Any, ...]

# The types of martlet.h. With PLAIN the content is an object that the extension takes.
PLAIN: int = 0
TABLE: int = 8
DATE, LOCAL_TIME, TIME, LOCAL_DATE_TIME, DATE_TIME, DURATION, POINT, VECTOR, NODE, RELATIONSHIP, PATH = range(16, 27)

_EPOCH: dt.datetime = dt.datetime(1970, 1, 1)
_SECOND: dt.timedelta = dt.timedelta(seconds=1)
_MICROSECOND: dt.timedelta = dt.timedelta(microseconds=1)
_NANOSECONDS_PER_SECOND: int = 10**9
_NANOSECONDS_PER_DAY: int = 86400 * _NANOSECONDS_PER_SECOND
_CYPHER_TYPES: dict[CoordinateType, str] = {
    "int8": "INTEGER8",
    "int16": "INTEGER16",
    "int32": "INTEGER32",
    "int64": "INTEGER",
    "float32": "FLOAT32",
    "float64": "FLOAT",
}
_COORDINATE_TYPES: dict[str, CoordinateType] = {cypher: own for own, cypher in _CYPHER_TYPES.items()}


# From Python


def flatten(value: Any) -> tuple[int, Any]:
    """The type and the content of any object that can be a value. Raises TypeError for others."""
    if _is_missing(value):
        return PLAIN, None
    match value:
        case dt.datetime():
            return flatten(_exact_datetime(value))
        case dt.date():
            return DATE, ((value - _EPOCH.date()).days,)
        case dt.time():
            return flatten(_exact_time(value))
        case dt.timedelta():
            return flatten(_exact_duration(value))
        case Date(days):
            return DATE, (days,)
        case Time(nanoseconds, offset):
            return (LOCAL_TIME, (nanoseconds,)) if offset is None else (TIME, (nanoseconds, offset))
        case DateTime(seconds, nanoseconds, None, None):
            return LOCAL_DATE_TIME, (seconds, nanoseconds)
        case DateTime(seconds, nanoseconds, offset, zone):
            return DATE_TIME, (seconds, nanoseconds, offset, zone)
        case Duration(months, days, seconds, nanoseconds):
            return DURATION, (months, days, seconds, nanoseconds)
        case Point(srid, x, y, z):
            return POINT, (srid, float(x), float(y), None if z is None else float(z))
        case Vector(coordinates, kind):
            if kind not in _CYPHER_TYPES:
                raise ValueError(f"a vector has the type {kind!r}: choose one of {', '.join(_CYPHER_TYPES)}")
            return VECTOR, (_CYPHER_TYPES[kind], coordinates)
        case Node():
            return NODE, (value.id, sorted(value.labels), value.properties)
        case Relationship():
            return RELATIONSHIP, (value.id, value.type, value.start, value.end, value.properties)
        case Path(nodes, relationships):
            return PATH, (nodes, relationships)
    return _flatten_foreign(value)


def _flatten_foreign(value: Any) -> tuple[int, Any]:
    """For containers, and for the types of other packages."""
    package = type(value).__module__.partition(".")[0]
    if package == "neo4j":
        from ._driver_values import from_driver

        if (own := from_driver(value)) is not value:
            return PLAIN, own
    if isinstance(value, Mapping):
        return PLAIN, dict(value)
    if isinstance(value, (list, tuple, set, frozenset, range)):
        return PLAIN, list(value)
    if isinstance(value, (bytearray, memoryview)):
        return PLAIN, bytes(value)
    if package == "numpy" and hasattr(value, "dtype"):
        return PLAIN, _from_numpy(value)
    for method in ("to_list", "tolist"):
        # A series of pandas or polars, or an array of pyarrow.
        if hasattr(type(value), method):
            return PLAIN, getattr(value, method)()
    if hasattr(type(value), "__arrow_c_stream__"):
        from .tables import without_index

        return TABLE, without_index(value).__arrow_c_stream__()
    raise TypeError(f"Cypher has no value for a {type(value).__name__}: pass a str, a number, a list or a dict instead")


def _is_missing(value: Any) -> bool:
    pandas = sys.modules.get("pandas")
    return pandas is not None and (value is pandas.NA or value is pandas.NaT)


def _from_numpy(value: Any) -> Any:
    plain = value.tolist()
    # In units below a microsecond, numpy gives dates and durations as bare integers.
    if value.dtype.kind not in "mM" or not value.dtype.name.endswith("[ns]"):
        return plain
    if isinstance(plain, list):
        return list(value)
    if plain is None:
        return None
    return DateTime(*divmod(plain, _NANOSECONDS_PER_SECOND)) if value.dtype.kind == "M" else _duration(plain)


def _offset(value: dt.datetime | dt.time) -> int | None:
    offset = value.utcoffset()
    if offset is None and value.tzinfo is not None:
        raise ValueError(f"{value!r} has a zone without a fixed offset: give it a datetime.timezone")
    if offset is not None and offset % _SECOND:
        raise ValueError(f"{value!r} has an offset with a fraction of a second")
    return None if offset is None else offset // _SECOND


def _exact_time(value: dt.time) -> Time:
    seconds = 3600 * value.hour + 60 * value.minute + value.second
    return Time(seconds * _NANOSECONDS_PER_SECOND + 1000 * value.microsecond, _offset(value))


def _exact_datetime(value: dt.datetime) -> DateTime:
    offset = _offset(value)
    days = value.toordinal() - _EPOCH.toordinal()
    seconds = 86400 * days + 3600 * value.hour + 60 * value.minute + value.second
    # pandas has nanoseconds. zoneinfo calls the name of a zone `key`, and pytz `zone`.
    nanoseconds = 1000 * value.microsecond + getattr(value, "nanosecond", 0)
    zone = getattr(value.tzinfo, "key", None) or getattr(value.tzinfo, "zone", None)
    return DateTime(seconds - (offset or 0), nanoseconds, offset, zone)


def _exact_duration(value: dt.timedelta) -> Duration:
    microseconds = (86400 * value.days + value.seconds) * 10**6 + value.microseconds
    return _duration(1000 * microseconds + getattr(value, "nanoseconds", 0))


def _duration(nanoseconds: int) -> Duration:
    """Days and the rest have the same sign, as in Arrow's durations: minus an hour is not minus a day and 23 hours."""
    days = abs(nanoseconds) // _NANOSECONDS_PER_DAY * (-1 if nanoseconds < 0 else 1)
    return Duration(0, days, *divmod(nanoseconds - days * _NANOSECONDS_PER_DAY, _NANOSECONDS_PER_SECOND))


# To Python


def build(kind: int, fields: Fields) -> Any:
    """The object for a record."""
    return _BUILDERS[kind](*fields)


def _date(days: int) -> dt.date | Date:
    try:
        return _EPOCH.date() + dt.timedelta(days)
    except OverflowError:
        return Date(days)


def _time(nanoseconds: int, offset: int | None = None) -> dt.time | Time:
    if nanoseconds % 1000:
        return Time(nanoseconds, offset)
    local = (_EPOCH + nanoseconds // 1000 * _MICROSECOND).time()
    return local if offset is None else local.replace(tzinfo=dt.timezone(offset * _SECOND))


def _datetime(
    seconds: int, nanoseconds: int, offset: int | None = None, zone: str | None = None
) -> dt.datetime | DateTime:
    if nanoseconds % 1000 == 0:
        try:
            local = _EPOCH + dt.timedelta(0, seconds + (offset or 0), nanoseconds // 1000)
            if offset is None:
                return local
            rules = dt.timezone(offset * _SECOND) if zone is None else ZoneInfo(zone)
            # A clock shows the same time twice when it is put back.
            for fold in (0, 1):
                if _offset(candidate := local.replace(tzinfo=rules, fold=fold)) == offset:
                    return candidate
        except (OverflowError, ValueError, OSError, ZoneInfoNotFoundError):
            pass
    return DateTime(seconds, nanoseconds, offset, zone)


def _timedelta(months: int, days: int, seconds: int, nanoseconds: int) -> dt.timedelta | Duration:
    exact = Duration(months, days, seconds, nanoseconds)
    try:
        plain = dt.timedelta(days, seconds, nanoseconds // 1000)
    except OverflowError:
        return exact
    return plain if _exact_duration(plain) == exact else exact


_BUILDERS: dict[int, Callable[..., Any]] = {
    DATE: _date,
    LOCAL_TIME: _time,
    TIME: _time,
    LOCAL_DATE_TIME: _datetime,
    DATE_TIME: _datetime,
    DURATION: _timedelta,
    POINT: Point,
    VECTOR: lambda kind, coordinates: Vector(coordinates, _COORDINATE_TYPES[kind]),
    NODE: lambda number, labels, properties: Node(number, frozenset(labels), properties),
    RELATIONSHIP: Relationship,
    PATH: lambda nodes, relationships: Path(tuple(nodes), tuple(relationships)),
}
