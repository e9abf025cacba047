"""APOC's summaries of a graph and graphs of documents, beyond what the recorded answers show."""

import pytest
from neo4j.exceptions import ClientError


@pytest.fixture
def town(session):
    session.run(
        """CREATE (a:Local {age: 30, side: 'north'}), (b:Local {age: 50, side: 'north'}), (c:Local {age: 20, side: 'south'}),
            (:Local {age: 1, side: 'east'}),
            (a)-[:PAYS {sum: 1}]->(c), (b)-[:PAYS {sum: 2.5}]->(c), (a)-[:GREETS]->(b)"""
    ).consume()
    yield session
    session.run("MATCH (n:Local|Band|Record) DETACH DELETE n").consume()


def groups(session, **config):
    text = """CALL apoc.nodes.group(['Local'], ['side'], [{`*`: 'count', age: ['avg', 'max']}, {sum: 'sum'}], $config)
        YIELD node, relationship AS r RETURN node.side, node.`count_*`, node.avg_age, node.max_age, type(r), r.sum_sum"""
    return sorted(session.run(text, config=config).values(), key=str)


def test_groups_have_the_aggregates_of_their_members(town):
    north, south, east = ["north", 2, 40.0, 50], ["south", 1, 20.0, 20, None, None], ["east", 1, 1.0, 1, None, None]
    greets, pays = [*north, "GREETS", None], [*north, "PAYS", 3.5]
    assert groups(town) == [east, greets, pays, south]
    assert groups(town, selfRels=False, orphans=False) == [pays, south]
    assert groups(town, filter={"Local.count_*.min": 2}) == [greets]
    assert groups(town, relsPerNode=0, limitNodes=1) == [[*north, None, None]]
    with pytest.raises(ClientError, match="there are count, sum"):
        town.run("CALL apoc.nodes.group(['Local'], [], [{age: 'median'}])").consume()


@pytest.mark.parametrize(("merges", "sums"), [(True, [["1", "2.5"]]), (False, [1, 2.5])])
def test_collapsed_nodes_merge_their_relationships_unless_told_otherwise(town, merges, sums):
    text = """MATCH (n:Local {side: 'north'}) WITH n ORDER BY n.age WITH collect(n) AS all
        CALL apoc.nodes.collapse(all, {mergeVirtualRels: $merges}) YIELD from, rel WHERE from.count = 2 RETURN rel.sum"""
    assert town.run(text, merges=merges).value() == sums


def test_a_document_that_is_written_twice_is_stored_once(town):
    band = {"name": "A", "seat": {"city": "Oslo"}, "secret": 1, "records": [{"id": 1, "type": "record"}] * 2}
    config = {"write": True, "mappings": {"$": "Band{!name,@seat,records}"}, "relMapping": {"records": "MADE"}}
    for _ in range(2):
        town.run("CALL apoc.graph.fromDocument($band, $config)", band=band, config=config).consume()
    assert town.run("MATCH (b:Band)-[r]->(x:Record) RETURN properties(b), type(r), x.id").values() == [
        [{"name": "A", "seat.city": "Oslo"}, "MADE", 1]
    ]
    with pytest.raises(ClientError, match="must have `type` as label-field name"):
        town.run("CALL apoc.graph.fromDocument({id: 1})").consume()
