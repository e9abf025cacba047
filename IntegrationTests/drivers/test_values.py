"""Every kind of value, both ways."""

import datetime
import math

import pytest
import pytz
from neo4j import spatial, time

BERLIN = pytz.timezone("Europe/Berlin")

VALUES = [
    None,
    True,
    False,
    0,
    127,
    128,
    -17,
    -(2**31) - 1,
    2**63 - 1,
    -(2**63),
    0.0,
    -1.5,
    1e300,
    math.inf,
    "",
    "short",
    "ä" * 70_000,
    "\U0001f426",
    b"",
    bytes(range(256)) * 300,
    [],
    [1, "two", None, [3.0, [True]]],
    list(range(1000)),
    {},
    {"a": 1, "b": {"c": [None]}, "ü": "x"},
    {f"key {number}": number for number in range(300)},
    time.Date(2024, 2, 29),
    time.Date(1, 1, 1),
    time.Time(12, 30, 15, 123456789),
    time.Time(23, 59, 59, 1, tzinfo=pytz.FixedOffset(-330)),
    time.DateTime(1969, 12, 31, 23, 59, 59, 999999999),
    BERLIN.localize(time.DateTime(2024, 7, 1, 12, 0, 0, 5)),
    time.DateTime(2024, 1, 1, 0, 0, 0, 0, tzinfo=pytz.FixedOffset(90)),
    time.Duration(months=14, days=-3, seconds=5, nanoseconds=7),
    time.Duration(seconds=-1, nanoseconds=-500000000),
    spatial.CartesianPoint((1.5, -2.0)),
    spatial.CartesianPoint((1.0, 2.0, 3.0)),
    spatial.WGS84Point((12.5, 47.25)),
    spatial.WGS84Point((12.5, 47.25, 100.0)),
]


@pytest.mark.parametrize("value", VALUES, ids=lambda value: repr(value)[:40])
def test_comes_back_as_it_was(session, value):
    back = session.run("RETURN $value AS value", value=value).single()["value"]
    assert type(back) is type(value) or isinstance(value, (bytes, bytearray))
    assert back == value


def test_not_a_number(session):
    assert math.isnan(session.run("RETURN $value", value=math.nan).single()[0])


def test_python_s_own_dates(session):
    moment = datetime.datetime(2024, 3, 31, 1, 2, 3, 4, tzinfo=datetime.timezone.utc)
    plain = datetime.datetime(2024, 3, 31, 1, 2, 3, 4)
    back = session.run("RETURN $a, $b, $c", a=moment, b=plain, c=datetime.timedelta(days=1, seconds=2)).single()
    assert back[0].to_native() == moment
    assert back[1].to_native() == plain
    assert back[2] == time.Duration(days=1, seconds=2)


@pytest.mark.parametrize(
    "value", [v for v in VALUES if v is not None and not isinstance(v, dict)][:60], ids=lambda v: repr(v)[:40]
)
def test_is_kept_as_a_property(session, label, value):
    if isinstance(value, list) and any(isinstance(element, (list, type(None))) for element in value):
        pytest.skip("no property holds such a list")
    back = session.run(f"CREATE (n:{label} {{value: $value}}) RETURN n.value AS value, n", value=value).single()
    assert back["value"] == value
    assert back["n"]["value"] == value
    assert session.run(f"MATCH (n:{label}) RETURN n.value").single()[0] == value


def test_nodes_relationships_and_paths(session, label):
    record = session.run(
        f"CREATE p = (a:{label}:Second {{name: 'a'}})-[r:KNOWS {{since: 1999}}]->(b:{label})<-[s:SEES]-(a) RETURN p, a, r, b, s"
    ).single()
    a, r, b, s, p = (record[key] for key in ("a", "r", "b", "s", "p"))
    assert a.labels == frozenset({label, "Second"}) and dict(a) == {"name": "a"}
    assert r.type == "KNOWS" and r["since"] == 1999
    assert r.start_node == a and r.end_node == b and s.start_node == a
    assert a.element_id == str(a.id) and r.element_id == str(r.id)
    assert p.start_node == a and p.end_node == a and len(p) == 2
    assert [relationship.type for relationship in p.relationships] == ["KNOWS", "SEES"]
    assert [relationship.start_node for relationship in p.relationships] == [a, a]
    found = session.run("MATCH (n) WHERE elementId(n) = $id RETURN n", id=a.element_id).single()[0]
    assert found.element_id == a.element_id


def test_the_graph_of_a_result(session, label):
    session.run(f"UNWIND range(1, 5) AS i CREATE (:{label} {{i: i}})-[:NEXT]->(:{label})").consume()
    graph = session.run(f"MATCH (a:{label})-[r:NEXT]->(b) RETURN a, r, b").graph()
    assert len(graph.nodes) == 10 and len(graph.relationships) == 5


def test_what_was_deleted_can_be_returned(session, label):
    session.run(f"CREATE (:{label} {{x: 1}})-[:R]->(:{label})").consume()
    record = session.run(f"MATCH (a:{label})-[r:R]->(b) DELETE r, a, b RETURN a, r").single()
    assert record["r"].type == "R"
    assert session.run(f"MATCH (n:{label}) RETURN count(*)").single()[0] == 0


def test_a_value_that_is_none_is_refused(session):
    with pytest.raises(Exception) as caught:
        session.run("RETURN $value", value=time.DateTime(2024, 1, 1, tzinfo=pytz.FixedOffset(1200))).consume()
    assert "range" in str(caught.value)
    assert session.run("RETURN 1").single()[0] == 1
