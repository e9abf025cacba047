"""The import of names found in files: persons, places and addresses of mail, which also say who wrote to whom."""

import pytest
from conftest import graph

IMPORT = """
UNWIND $rows AS row
CALL {
    WITH row
    CALL apoc.merge.node(["Name", row.category], {norm: row.norm}) YIELD node AS name
    WITH name, row, CASE WHEN row.category = 'MAIL' THEN split(row.norm, '@') ELSE null END AS parts
    SET name.user = CASE WHEN size(parts) = 2 THEN parts[0] ELSE name.user END,
        name.domain = CASE WHEN size(parts) = 2 THEN parts[1] ELSE name.domain END
    WITH name, row
    MATCH (file:File {id: row.file})
    MERGE (name)-[r:NAMED_IN]->(file)
    ON CREATE SET r.ids = [row.id], r.finders = [row.finder], r.places = row.places
    ON MATCH SET r.ids = apoc.coll.toSet(r.ids + row.id), r.finders = apoc.coll.toSet(r.finders + row.finder),
        r.places = apoc.coll.toSet(r.places + row.places)
    SET r.count = size(r.ids)
    WITH name, file, row
    CALL apoc.do.case([
        row.field IS NOT NULL AND row.field = 'from',
        'MERGE (name)-[r:SENT]->(file) ON CREATE SET r.fields = [row.field]
         ON MATCH SET r.fields = apoc.coll.toSet(r.fields + row.field) RETURN r',
        row.field IS NOT NULL AND row.field IN ['to', 'cc'],
        'MERGE (name)-[r:RECEIVED]->(file) ON CREATE SET r.fields = [row.field]
         ON MATCH SET r.fields = apoc.coll.toSet(r.fields + row.field) RETURN r'
    ], 'RETURN NULL AS r', {name: name, file: file, row: row}) YIELD value
    RETURN name
} IN TRANSACTIONS OF $batch ROWS
RETURN name
"""
ROWS = [
    {
        "id": f"n{number}",
        "file": file,
        "category": category,
        "norm": norm,
        "finder": finder,
        "places": places,
        "field": field,
    }
    for number, (file, category, norm, finder, places, field) in enumerate(
        [
            ("a", "PERSON", "ada", "first", [1, 9], None),
            ("a", "PERSON", "ada", "second", [9, 20], None),
            ("a", "PLACE", "ada", "first", [30], None),
            ("b", "PERSON", "ada", "first", [2], None),
            ("b", "MAIL", "ada@example.org", "first", [0], "from"),
            ("b", "MAIL", "bob@example.org", "first", [5], "to"),
            ("b", "MAIL", "bob@example.org", "first", [7], "cc"),
            ("c", "PERSON", "in a file that is not there", "first", [1], None),
        ]
    )
]


@pytest.fixture
def files(migrated):
    migrated.run("UNWIND ['a', 'b'] AS id CREATE (:File {id: id})").consume()
    return migrated


def counts(session):
    """As the application counts, before and after: what procedures create is in no summary of Neo4j's."""
    names = session.run("MATCH (n:Name) RETURN count(n)").single()[0]
    return names, session.run("MATCH (:Name)-[r]->(:File) RETURN count(r)").single()[0]


@pytest.mark.parametrize("batch", [1, 3, 100])
def test_names_are_joined_by_category_and_text(files, batch):
    result = files.run(IMPORT, rows=ROWS, batch=batch)
    # The last row finds no file.
    assert len(list(result)) == 7
    assert counts(files) == (5, 7)
    labels = files.run(
        "MATCH (n:Name {norm: 'ada'}) RETURN apoc.coll.sort(labels(n)) AS labels ORDER BY labels"
    ).value()
    assert labels == [["Name", "PERSON"], ["Name", "PLACE"]]


def test_a_relationship_gathers_what_was_found(files):
    files.run(IMPORT, rows=ROWS, batch=2).consume()
    query = "MATCH (:PERSON {norm: 'ada'})-[r:NAMED_IN]->(:File {id: 'a'}) RETURN r"
    found = files.run(query).single()["r"]
    assert dict(found) == {"ids": ["n0", "n1"], "finders": ["first", "second"], "places": [1, 9, 20], "count": 2}


def test_mail_says_who_wrote_to_whom(files):
    files.run(IMPORT, rows=ROWS, batch=2).consume()
    query = (
        "MATCH (n:MAIL)-[r:SENT|RECEIVED]->(f:File) RETURN n.user, n.domain, type(r), r.fields, f.id ORDER BY n.user"
    )
    assert [list(record) for record in files.run(query)] == [
        ["ada", "example.org", "SENT", ["from"], "b"],
        ["bob", "example.org", "RECEIVED", ["to", "cc"], "b"],
    ]


def test_a_second_import_adds_nothing(files):
    files.run(IMPORT, rows=ROWS, batch=3).consume()
    before = graph(files)
    counters = files.run(IMPORT, rows=ROWS, batch=4).consume().counters
    assert (counters.nodes_created, counters.relationships_created) == (0, 0)
    assert graph(files) == before


def test_a_result_that_nobody_reads_is_done_all_the_same(driver, files):
    many = [{**ROWS[0], "id": f"n{number}", "norm": f"name {number}"} for number in range(2500)]
    with driver.session(fetch_size=10) as importing:
        importing.run(IMPORT, rows=many, batch=500)
    assert counts(files) == (2500, 2500)


def test_counts_by_category(files):
    files.run(IMPORT, rows=ROWS, batch=3).consume()
    query = "MATCH (n:Name)-[r:NAMED_IN]->(:File) RETURN labels(n) AS labels, sum(r.count) AS count"
    found = {next(label for label in labels if label != "Name"): count for labels, count in files.run(query)}
    assert found == {"PERSON": 3, "PLACE": 1, "MAIL": 3}
    query = "MATCH (f:File) OPTIONAL MATCH (f)<-[:SENT]-(n) RETURN f.id AS id, count(n) AS senders ORDER BY id"
    assert [list(record) for record in files.run(query)] == [["a", 0], ["b", 1]]


def test_counts_are_kept(files):
    query = (
        "MERGE (s:_Statistics {id: $id}) SET s.files = $files, s.names = $names "
        "RETURN s.files AS files, s.names AS names"
    )
    for files_count, names in ((0, []), (2, ["PERSON:3", "PLACE:1"])):
        kept = files.run(query, id="reports", files=files_count, names=names).single()
        assert kept.data() == {"files": files_count, "names": names}
    assert files.run("MATCH (s:_Statistics) RETURN count(s)").single()[0] == 1
