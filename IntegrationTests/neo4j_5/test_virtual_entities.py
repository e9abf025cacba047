"""Nodes and relationships that exist only in a result, as clients get them and as later clauses treat them."""

import json

import pytest
from conftest import PASSWORD
from neo4j import GraphDatabase
from neo4j.exceptions import ClientError

PAIR = """MATCH (a:Seen) WITH a, apoc.create.vNode(['Never', 'Never'], {never: 1, m: {k: [1, 'a']}, none: null}) AS v
    WITH a, v, apoc.create.vRelationship(a, 'NEVER', {w: 2}, v) AS r """


@pytest.fixture
def seen(session):
    session.run("CREATE (:Seen {k: 1, secret: 2})").consume()
    yield session
    session.run("MATCH (n:Seen) DETACH DELETE n").consume()


def test_a_driver_gets_them_beside_stored_ones(seen):
    stored, node, link, path = seen.run(PAIR + "RETURN a, v, r, apoc.path.create(a, [r])").single()
    assert (node.labels, dict(node)) == ({"Never"}, {"never": 1, "m": {"k": [1, "a"]}})
    assert link.nodes == (stored, node) == path.nodes and dict(link) == {"w": 2}
    assert "Never" not in seen.run("CALL db.labels()").value()


def test_http_gets_them(seen, server):
    status, text = server.connect().ask("/db/neo4j/query/v2", {"statement": PAIR + "RETURN v, r"})
    ((node, link),) = json.loads(text)["data"]["values"]
    assert (
        status == 202 and node["properties"]["m"] == {"k": [1, "a"]} and link["endNodeElementId"] == node["elementId"]
    )


def test_cypher_reads_them(seen):
    text = "RETURN v.never, v.m.k[1], v:Never, labels(v), keys(r), type(r), startNode(r).k, endNode(r) = v AND r:NEVER"
    assert seen.run(PAIR + text).values() == [[1, "a", True, ["Never"], ["w"], "NEVER", 1, True]]
    many = "UNWIND range(1, 5000) AS k WITH apoc.create.vNode(['Seen'], {k: k}) AS v WHERE v.k % 2 = 0 AND v:Seen"
    for label in ["Seen", "Never"]:
        text = many.replace("Seen", label) + " RETURN count(DISTINCT v), sum(v.k)"
        assert seen.run(text).values() == [[2500, 2500 * 2501]]
    yielded = (
        "CALL apoc.create.vNodes(['Never'], [k IN range(1, 5000) | {k: k}]) YIELD node WHERE node:Never AND node.k > 10"
    )
    assert seen.run(yielded + " RETURN count(*)").value() == [4990]


@pytest.mark.parametrize(
    "clause",
    [
        "SET v.k = 1",
        "SET r.k = 1",
        "SET v:Seen",
        "CREATE (a)-[:R]->(v)",
        "MERGE (v)-[:R]->(a)",
        "MATCH (v)--(o) RETURN o",
        "MATCH (x)-[r]->(y) RETURN y",
        "MATCH p = shortestPath((a)-[*]-(v)) RETURN p",
        "DELETE r",
        "DETACH DELETE v",
        "CALL apoc.refactor.mergeNodes([a, v]) YIELD node RETURN 1",
        "CALL apoc.refactor.invert(r) YIELD output RETURN 1",
        "CALL apoc.path.expandConfig(v, {}) YIELD path RETURN path",
        "CALL apoc.algo.dijkstra(a, v, '', 'w') YIELD path RETURN path",
        "CALL apoc.export.json.data([v], [r], null, {stream: true}) YIELD data RETURN data",
    ],
)
def test_none_enters_the_graph(seen, clause):
    counts = "RETURN COUNT { () }, COUNT { ()-->() }"
    before = seen.run(counts).values()
    try:
        seen.run(PAIR + clause).consume()
    except ClientError as error:
        assert "irtual" in error.message or "not found" in error.message, error
    assert seen.run(counts).values() == before


def test_they_are_not_nested_and_count_against_the_memory(seen):
    with pytest.raises(ClientError, match="give its id"):
        seen.run(PAIR + "RETURN apoc.create.vNode([], {inner: [{node: v}]})").consume()
    with pytest.raises(Exception, match="memory"):
        seen.run(
            "UNWIND range(1, 1000000) AS k RETURN count(apoc.create.vNode([], {s: $s}))", s="x" * 100_000
        ).consume()


def test_a_copy_has_only_what_its_user_may_read(seen, server):
    for text in [
        "CREATE ROLE glancing",
        "GRANT MATCH {k} ON HOME GRAPH NODES Seen TO glancing",
        f"CREATE USER glancer SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED",
        "GRANT ROLE glancing TO glancer",
    ]:
        seen.run(text).consume()
    with GraphDatabase.driver("bolt://" + server.bolt_address, auth=("glancer", PASSWORD)) as driver:
        text = "MATCH (a) WITH apoc.create.virtual.fromNode(a, ['k', 'secret']) AS v RETURN properties(v), v.k"
        assert [record.values() for record in driver.execute_query(text).records] == [[{"k": 1}, 1]]
    seen.run("DROP USER glancer").consume()
    seen.run("DROP ROLE glancing").consume()
