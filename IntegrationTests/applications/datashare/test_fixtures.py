"""What the application's own tests ask for before each test."""


def test_all_constraints_and_indexes_are_dropped(session):
    session.run("CREATE CONSTRAINT file_id FOR (f:File) REQUIRE (f.id) IS UNIQUE").consume()
    session.run("CREATE INDEX file_path FOR (f:File) ON (f.path)").consume()
    session.run("CALL apoc.schema.assert({}, {})").consume()
    for what in ("CONSTRAINTS", "INDEXES"):
        assert [record["name"] for record in session.run(f"SHOW {what}") if record.get("type") != "LOOKUP"] == []


def test_nodes_are_made_with_labels_of_a_list(session):
    query = (
        "UNWIND $names AS name CALL apoc.create.node(name.labels, name.properties) YIELD node AS n "
        "MERGE (f:File {id: 'f'}) MERGE (n)-[r:NAMED_IN {count: name.count}]->(f)"
    )
    names = [{"labels": ["Name", kind], "properties": {"norm": "x"}, "count": 2} for kind in ("PERSON", "PLACE")]
    session.run(query, names=names).consume()
    query = "MATCH (n:Name)-[r]->(:File) RETURN n.norm, apoc.coll.sort(labels(n)) AS labels, r.count ORDER BY labels"
    assert [list(record) for record in session.run(query)] == [
        ["x", ["Name", "PERSON"], 2],
        ["x", ["Name", "PLACE"], 2],
    ]
