"""Dumps of what a query finds, as GraphML for Gephi and as Cypher for its shell."""

import xml.etree.ElementTree as ElementTree

import pytest
from conftest import graph

CHOICE = (
    "MATCH (`f`:`File`) WITH `f` ORDER BY `f`.`path` ASC LIMIT 10 "
    "OPTIONAL MATCH (`f`)-[`r`:`NAMED_IN`|`SENT`|`RECEIVED`]-(`n`:`Name`) "
    "RETURN apoc.coll.toSet(collect(`f`) + collect(`n`) + collect(`r`)) AS values"
)
GRAPHML = (
    "CALL apoc.export.graphml.query($choice, null, {stream: true, format: 'gephi', writeNodeProperties: true}) "
    "YIELD data RETURN data;"
)
CYPHER = (
    "CALL apoc.export.cypher.query($choice, null, {stream: true, format: 'cypher-shell', cypherFormat: 'create', "
    "useOptimizations: {type: 'UNWIND_BATCH', unwindBatchSize: 1000}, writeNodeProperties: true}) "
    "YIELD cypherStatements RETURN cypherStatements;"
)
SPACE = "{http://graphml.graphdrawing.org/xmlns}"


@pytest.fixture
def names(session):
    session.run(
        "CREATE (f:File {id: 'f1', path: '/a'}), (n:Name:PERSON {name: 'Ada \"L.\" <&>', born: 1815}), "
        "(n)-[:NAMED_IN {places: [1, 2]}]->(f), (:Other {id: 'not asked for'})"
    ).consume()
    return session


@pytest.mark.parametrize("prefix", ["", "CYPHER runtime=parallel "], ids=["plain", "parallel"])
def test_graphml(names, prefix):
    text = "".join(names.run(GRAPHML, choice=prefix + CHOICE).value())
    root = ElementTree.fromstring(text)
    # The application compares them in this order, which is that of Java's HashMap.
    assert [(key.get("for"), key.get("id"), key.get("attr.name")) for key in root.iter(SPACE + "key")] == [
        (kind, name, name)
        for kind, names in (
            ("node", ["path", "born", "name", "id", "TYPE", "labels"]),
            ("edge", ["places", "label", "TYPE"]),
        )
        for name in names
    ]
    nodes = {node.get("labels"): {data.get("key"): data.text for data in node} for node in root.iter(SPACE + "node")}
    assert nodes.keys() == {":File", ":Name:PERSON"}
    assert nodes[":File"].items() >= {"TYPE": ":File", "id": "f1", "path": "/a"}.items()
    name = 'Ada "L." <&>'
    assert nodes[":Name:PERSON"] == {"TYPE": ":Name:PERSON", "label": name, "name": name, "born": "1815"}
    [edge] = root.iter(SPACE + "edge")
    ids = {node.get("labels"): node.get("id") for node in root.iter(SPACE + "node")}
    assert (edge.get("source"), edge.get("target")) == (ids[":Name:PERSON"], ids[":File"])
    assert {data.get("key"): data.text for data in edge} == {"label": "NAMED_IN", "TYPE": "NAMED_IN", "places": "[1,2]"}


def test_cypher_makes_the_graph_again(names):
    text = "".join(names.run(CYPHER, choice=CHOICE).value())
    assert 'properties:{path:"/a", id:"f1"}}' in text or 'properties:{id:"f1", path:"/a"}}' in text
    assert "SET n:File" in text and "Other" not in text
    names.run("MATCH (n:Other) DELETE n").consume()
    before = graph(names)
    names.run("MATCH (n) DETACH DELETE n").consume()
    for part in text.split(":begin\n")[1:]:
        with names.begin_transaction() as transaction:
            for query in part.split(":commit")[0].split(";\n"):
                if query.strip():
                    transaction.run(query).consume()
            transaction.commit()
    assert graph(names) == before
    assert names.run("SHOW CONSTRAINTS").value() == []


def test_a_query_may_ask_for_the_parallel_runtime(names):
    assert names.run("CYPHER runtime=parallel MATCH (f:File) RETURN f.id").value() == ["f1"]
