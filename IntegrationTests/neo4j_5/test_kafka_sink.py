"""Batches of the shape that Neo4j's Kafka sink sends: one branch for each kind of event, and a stored offset."""

import pytest

NODE = "WITH e.data AS d MERGE (n:Sunk {id: d.id}) SET n += d.set SET n:$(d.add) REMOVE n:$(d.remove)"
LINK = "WITH e.data AS d MATCH (start:Sunk {id: d.a}) MATCH (end:Sunk {id: d.b}) CREATE (start)-[:$(d.type)]->(end)"
FORMS = {
    5: f"WITH * WHERE e.kind = 0 {LINK} RETURN 0 AS x UNION ALL WITH * WHERE e.kind = 1 {NODE} RETURN 1 AS x",
    25: f"WHEN e.kind = 0 THEN {{ {LINK} }} WHEN e.kind = 1 THEN {{ {NODE} }}",
}


@pytest.mark.parametrize("version", FORMS)
def test_a_batch_applies_in_order_and_once(session, version):
    query = f"""CYPHER {version} UNWIND $events AS e MERGE (t:Topic) ON CREATE SET t.offset = -1
        WITH t, e WHERE e.offset > t.offset WITH t, e ORDER BY e.offset CALL (e) {{ {FORMS[version]} }}
        WITH t, max(e.offset) AS last SET t.offset = last FINISH"""
    data = [{"id": i % 2, "set": {"v": i}, "add": ["New"], "remove": []} for i in range(3)] + [
        {"a": 0, "b": 1, "type": "TO"}
    ]
    events = [{"offset": i, "kind": int("id" in one), "data": one} for i, one in enumerate(data)]
    session.run("MATCH (n:Sunk|Topic) DETACH DELETE n")
    for _ in range(2):
        assert session.run(query, events=events[::-1]).values() == []
    assert session.run("MATCH (a:New)-[:TO]->(b), (t:Topic) RETURN a.v, b.v, t.offset").values() == [[2, 1, 3]]
