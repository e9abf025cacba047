"""Every kind of value goes through parameters, Arrow and Parquet, and comes back as it was."""

import dataclasses
import datetime
import os
import zoneinfo

import martlet
import pyarrow.parquet
import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as some

examples = settings(
    max_examples=int(os.environ.get("MARTLET_ROUNDS", 120)),
    derandomize=True,
    database=None,
    deadline=None,
    suppress_health_check=list(HealthCheck),
)

ZONES = some.sampled_from(
    [zoneinfo.ZoneInfo(name) for name in ("Europe/Berlin", "America/St_Johns", "Asia/Tokyo", "UTC")]
)
# The driver has whole minutes only.
MINUTES = some.integers(-18 * 60, 18 * 60).map(lambda minutes: 60 * minutes)
OFFSETS = MINUTES | some.integers(-18 * 3600, 18 * 3600)
# With a multiple of 1000 the value would come back as Python's own type.
NANOSECONDS = some.integers(1, 999_999_999).filter(lambda count: count % 1000)
INTEGERS = some.integers(-(2**63), 2**63 - 1)
FINITE = some.floats(allow_nan=False, allow_infinity=False)
FAR = some.integers(10**7, 10**11) | some.integers(-(10**11), -(10**7))


def fixed(offsets):
    return offsets.map(lambda seconds: datetime.timezone(datetime.timedelta(seconds=seconds)))


def in_zone(instants, zones):
    """From an instant, because some local times do not exist."""
    return some.builds(lambda at, zone: at.replace(tzinfo=datetime.timezone.utc).astimezone(zone), instants, zones)


def vectors(kind):
    bits = int(kind.lstrip("intfloa"))
    whole = some.integers(-(2 ** (bits - 1)), 2 ** (bits - 1) - 1)
    numbers = whole if kind.startswith("int") else some.floats(allow_nan=False, allow_infinity=False, width=bits)
    return some.builds(martlet.Vector, some.lists(numbers, min_size=1, max_size=3), some.just(kind))


INSTANTS = some.datetimes(datetime.datetime(2, 1, 1), datetime.datetime(9998, 1, 1))
RECENT = some.datetimes(datetime.datetime(1970, 1, 1), datetime.datetime(2037, 1, 1))
TIMES_OF_DAY = some.builds(lambda seconds, rest: seconds * 10**9 + rest, some.integers(0, 86399), NANOSECONDS)
SECONDS = some.integers(-(10**10), 10**10)
# Each is one kind, as a list in a property needs. Neo4j's driver holds those of the first group.
COMMON = [
    some.booleans(),
    INTEGERS,
    some.floats(),
    some.text(),
    some.binary(),
    some.dates(),
    some.times() | some.builds(martlet.Time, TIMES_OF_DAY),
    some.times(timezones=fixed(MINUTES)) | some.builds(martlet.Time, TIMES_OF_DAY, MINUTES),
    some.datetimes() | some.builds(martlet.DateTime, SECONDS, NANOSECONDS),
    in_zone(RECENT, fixed(MINUTES) | ZONES.filter(lambda zone: zone.key != "UTC")),
    some.timedeltas(datetime.timedelta(-(10**5)), datetime.timedelta(10**5)),
    some.builds(martlet.Duration, some.integers(1, 10**6), SECONDS, SECONDS, some.integers(0, 999_999_999)),
    some.builds(martlet.Point, some.just(7203), FINITE, FINITE),
    some.builds(martlet.Point, some.just(4979), some.floats(-180, 180), some.floats(-90, 90), FINITE),
]
RARE = [
    some.builds(martlet.Date, FAR),
    some.times(timezones=fixed(OFFSETS)),
    some.builds(martlet.DateTime, FAR.map(lambda days: 86400 * days), some.integers(0, 999_999_999)),
    in_zone(INSTANTS, ZONES | fixed(OFFSETS)) | some.builds(martlet.DateTime, SECONDS, NANOSECONDS, OFFSETS),
    ZONES.flatmap(lambda zone: in_zone(RECENT, some.just(zone))),
    some.timedeltas() | some.builds(martlet.Duration, some.just(0), some.just(0), SECONDS, NANOSECONDS),
    some.builds(martlet.Duration, some.just(0), some.just(0), some.integers(86401, 10**6)),
]
VECTORS = [vectors(kind) for kind in ("int8", "int16", "int32", "int64", "float32", "float64")]


def nested(scalars):
    keys = some.sampled_from("abc") | some.text(max_size=3)
    containers = lambda inner: some.lists(inner, max_size=3) | some.dictionaries(keys, inner, max_size=3)
    return some.recursive(some.none() | scalars, containers, max_leaves=6)


def columns(kinds):
    """Of one kind, which mostly has a type of Arrow, or of all kinds at once."""
    values = some.sampled_from([some.none() | kind for kind in kinds] + [nested(some.one_of(kinds))] * 8)
    return values.flatmap(lambda value: some.lists(value, min_size=1, max_size=5))


def described(value):
    """Tells 1 from 1.0 and True, -0.0 from 0.0, and the same instant in two zones. NaN equals itself."""
    match value:
        case list() | tuple():
            return [described(element) for element in value]
        case dict():
            return {key: described(entry) for key, entry in value.items()}
        case datetime.datetime() | datetime.time():
            return value.isoformat(), getattr(value.tzinfo, "key", None)
        case _ if dataclasses.is_dataclass(value):
            return type(value).__name__, described(vars(value))
    return repr(value)


@pytest.fixture(scope="module")
def graph():
    with martlet.open(settings={"martlet.log.level": "error"}) as database:
        yield database


@pytest.fixture(scope="module")
def connected(graph):
    with martlet.connect(graph.serve(bolt_port=0, http_port=0).bolt) as database:
        yield database


def check_round_trips(db, column, file):
    expected = described(column)
    text = "UNWIND $column AS x RETURN x"
    result = db.query(text, column=column)
    assert described([x for (x,) in result]) == expected

    result.to_arrow().validate(full=True)
    table = result.to_arrow(exact=True)
    table.validate(full=True)
    assert martlet.parquet.write(db, file, text, {"column": column}) == len(column)
    for source, skipped in ((table, 0), (table.slice(1), 1), (pyarrow.parquet.read_table(file), 0)):
        assert described(db.query("RETURN [row IN $rows | row.x]", rows=source).value()) == expected[skipped:]


@settings(examples, max_examples=4 * examples.max_examples)
@given(column=columns(COMMON + RARE + VECTORS))
def test_values_come_back(graph, tmp_path, column):
    check_round_trips(graph, column, tmp_path / "values.parquet")


@examples
@given(column=columns(COMMON + VECTORS))
def test_values_come_back_over_bolt(connected, tmp_path, column):
    check_round_trips(connected, column, tmp_path / "values.parquet")


PROPERTIES = some.one_of(*COMMON, *RARE, *VECTORS, *(some.lists(kind, max_size=3) for kind in COMMON + RARE))
ENTITIES = some.dictionaries(some.sampled_from(["a", "b", "c`", "é\\u0060 d"]), PROPERTIES)
LABELS = some.lists(some.sampled_from(["A", "B", "C` d"]), unique=True)


@settings(examples, max_examples=examples.max_examples // 5)
@given(nodes=some.lists(some.tuples(LABELS, ENTITIES), max_size=8), links=some.lists(ENTITIES, max_size=4))
def test_a_graph_comes_back_from_its_export(tmp_path_factory, nodes, links):
    def content(db):
        found = db.query("MATCH (n) RETURN n.number, labels(n), properties(n) ORDER BY n.number")
        linked = db.query(
            "MATCH (a)-[r]->(b) RETURN r.number, a.number, b.number, type(r), properties(r) ORDER BY r.number"
        )
        return described([(number, sorted(labels), own) for number, labels, own in found] + list(linked))

    directory = tmp_path_factory.mktemp("export")
    with martlet.open() as db:
        for number, (labels, own) in enumerate(nodes):
            db.query("CREATE (n:$($labels)) SET n = $own", labels=labels, own=own | {"number": number})
        for number, own in enumerate(links if nodes else []):
            text = "MATCH (a {number: $a}), (b {number: 0}) CREATE (a)-[r:$($type)]->(b) SET r = $own"
            db.query(text, a=number % len(nodes), type="RS"[number % 2], own=own | {"number": number})
        martlet.parquet.export_graph(db, directory / "files")
        with martlet.parquet.import_graph(directory / "files", directory / "store") as copy:
            assert content(copy) == content(db)


@pytest.mark.parametrize(
    ("expression", "lenient", "exact"),
    [
        ("[1, 2.5]", "double", "struct<integer: int64, float: double>"),
        ("[9007199254740993, 2.5]", "struct<integer: int64, float: double>", None),
        ("[localdatetime('2020-01-01T00:00')]", "timestamp[us]", None),
        ("[localtime('00:00:00.000000001')]", "time64[ns]", None),
        ("[datetime('2020-01-01T00:00[Europe/Berlin]')]", "timestamp[us, tz=Europe/Berlin]", None),
        ("[datetime('2020-01-01T00:00+01:00'), datetime('2020-01-01T00:00Z')]", "timestamp[us, tz=UTC]", "struct"),
        ("[duration('PT36H')]", "duration[us]", "struct"),
        ("[vector([1, 2], 2, FLOAT32), null]", "fixed_size_list<item: float>[2]", "list<item: float>"),
        ("[{a: 1}, {b: 2}]", "struct<a: int64, b: int64>", "map<string, int64>"),
    ],
)
def test_the_arrow_types_are_those_of_the_manual(graph, expression, lenient, exact):
    result = graph.query(f"UNWIND {expression} AS x RETURN x")
    assert str(result.to_arrow()["x"].type) == lenient
    assert str(result.to_arrow(exact=True)["x"].type).startswith(exact or lenient)


@pytest.mark.parametrize(
    ("kind", "value", "expected"),
    [
        (pyarrow.uint8(), 255, 255),
        (pyarrow.int16(), -2, -2),
        (pyarrow.float16(), 0.5, 0.5),
        (pyarrow.string_view(), "longer than twelve bytes", None),
        (pyarrow.binary_view(), b"short", None),
        (pyarrow.binary(2), b"ab", None),
        (pyarrow.large_list(pyarrow.large_string()), ["a", ""], None),
        (pyarrow.dictionary(pyarrow.int8(), pyarrow.string()), "a", None),
        (pyarrow.date64(), datetime.date(1969, 12, 31), None),
        (pyarrow.time32("ms"), datetime.time(1, 2, 3, 4000), None),
        (pyarrow.timestamp("s", "+05:30"), datetime.datetime.fromisoformat("1960-01-01T00:00+05:30"), None),
        (pyarrow.duration("ms"), datetime.timedelta(hours=-25), None),
        (pyarrow.month_day_nano_interval(), (1, 2, -1), martlet.Duration(1, 2, -1, 999_999_999)),
        (pyarrow.list_(pyarrow.float32(), 2), [1, 2], martlet.Vector([1.0, 2.0])),
        (pyarrow.list_(pyarrow.float32(), 1), [float("inf")], None),
    ],
    ids=str,
)
def test_other_arrow_types_are_read(graph, kind, value, expected):
    rows = pyarrow.table({"x": pyarrow.array([value, None, value], kind).slice(1)})
    found = graph.query("RETURN [row IN $rows | row.x]", rows=rows).value()
    assert described(found) == described([None, expected or value])
