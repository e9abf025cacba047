"""What needs a server: batches that commit, loading, privileges and time limits."""

import gzip
import json

import pytest
from harness import Instance, temporary
from neo4j import GraphDatabase, Query
from neo4j.exceptions import Forbidden, Neo4jError

ITERATE = "CALL apoc.periodic.iterate('UNWIND range(0, 4) AS i RETURN i', $action, {batchSize: 2})"
LOAD = "CALL apoc.load.json($address, $path) YIELD value RETURN value.a"


def test_a_failed_batch_leaves_the_others(session):
    result = session.run(ITERATE, action="CREATE (:Batch {v: 6 / (i - 1)})").single()
    assert result.values("batches", "committedOperations", "errorMessages") == [3, 3, {"/ by zero": 1}]
    assert result["updateStatistics"]["nodesCreated"] == 3
    delete = "MATCH (n:Batch) WITH n LIMIT 2 DELETE n RETURN count(*)"
    assert session.run(
        "CALL apoc.periodic.commit($q) YIELD updates RETURN updates, COUNT { (:Batch) }", q=delete
    ).values() == [[3, 0]]


@pytest.mark.parametrize("ending", ["commit", "rollback"])
def test_batches_are_part_of_an_explicit_transaction(session, ending):
    transaction = session.begin_transaction()
    assert transaction.run(ITERATE, action=f"CREATE (:batch_{ending})").single()["total"] == 5
    getattr(transaction, ending)()
    assert session.run(f"RETURN COUNT {{ (:batch_{ending}) }}").value() == [5 if ending == "commit" else 0]


def test_a_setting_commits_batches_beside_an_explicit_transaction():
    with (
        temporary(Instance, {"martlet.apoc.separate_batches": "true"}) as server,
        GraphDatabase.driver("bolt://" + server.bolt_address) as driver,
        driver.session() as session,
    ):
        [result] = driver.execute_query(ITERATE, action="CREATE (:Batch {v: 6 / (i - 1)})").records
        assert result.values("committedOperations", "failedBatches") == [3, 1]
        assert driver.execute_query("RETURN COUNT { (:Batch) }").records[0][0] == 3

        session.execute_write(lambda transaction: transaction.run(ITERATE, action="CREATE (:Marked)").consume())
        after_batches = session.last_bookmarks().raw_values
        session.execute_read(lambda transaction: transaction.run("RETURN 1").consume())
        assert session.last_bookmarks().raw_values == after_batches

        # Once the transaction has changes, the batches join it.
        transaction = session.begin_transaction()
        transaction.run(ITERATE, action="CREATE (:Separate)").consume()
        transaction.run("CREATE (:Own)").consume()
        summary = transaction.run(ITERATE, action="CREATE (:Joined)").consume()
        assert any("not committed one by one" in status.status_description for status in summary.gql_status_objects)
        transaction.rollback()
        assert session.run("RETURN COUNT { (:Separate) }, COUNT { (:Own|Joined) }").values() == [[5, 0]]


@pytest.mark.parametrize(
    "query",
    ["CALL apoc.cypher.run('CREATE ()', {})", "CALL apoc.periodic.iterate('MERGE (n:A) RETURN n', 'RETURN 1', {})"],
)
def test_a_write_within_a_read_is_an_error_of_the_statement(session, query):
    with pytest.raises(Neo4jError) as error:
        session.run(query).consume()
    assert error.value.code == "Neo.ClientError.Statement.AccessMode"


def test_an_ignored_option_reaches_the_client(server, session):
    query = "CALL apoc.periodic.iterate('RETURN 1 AS i', 'RETURN i', {parallel: true})"
    wanted = "apoc.periodic.iterate ignores the option `parallel`."
    assert "warn: " + wanted in [
        status.status_description for status in session.run(query).consume().gql_status_objects
    ]
    response = json.loads(server.connect().ask("/db/neo4j/query/v2", {"statement": query})[1])
    assert [note["description"] for note in response["notifications"]] == [wanted]


def test_a_write_behind_batches(session):
    query = "UNWIND [1, 2] AS i CALL (i) { CREATE (n {v: i}) RETURN n } IN TRANSACTIONS OF 1 ROW SET n:Late"
    assert session.run(query + " MERGE (m:Later) RETURN count(DISTINCT m), sum(n.v)").values() == [[1, 3]]
    assert session.run("RETURN COUNT { (:Late) }").value() == [2]


def test_inner_statements_have_the_privileges_of_their_caller(server, session):
    session.run("CREATE USER old SET AUTH 'native' { SET PASSWORD 'long enough' SET PASSWORD CHANGE NOT REQUIRED }")
    session.run("GRANT ROLE editor TO old")
    session.run("RENAME USER old TO new")
    assert session.run("SHOW USERS WITH AUTH YIELD user, provider WHERE user <> 'neo4j'").values() == [
        ["new", "native"]
    ]
    with (
        GraphDatabase.driver("bolt://" + server.bolt_address, auth=("new", "long enough")) as driver,
        driver.session() as editor,
    ):
        for query in (ITERATE, "CALL apoc.cypher.doIt($action, {})", "CALL apoc.cypher.run('SHOW USERS', {})"):
            for run in (editor.run, driver.execute_query):
                with pytest.raises(Forbidden):
                    list(run(query, action="CREATE (:NoEditorMakesLabels)"))


@pytest.mark.parametrize("query", ["CALL apoc.periodic.commit('RETURN 1 LIMIT 1')", ITERATE])
def test_inner_statements_end_at_the_time_limit(session, query):
    with pytest.raises(Neo4jError) as error:
        session.run(Query(query, timeout=0.1), action="CALL apoc.util.sleep(3600000)").consume()
    assert "TimedOut" in error.value.code


@pytest.mark.parametrize(
    ("text", "path"),
    [
        ('{"a": 1}\r\n{"a": "}\\""}', ""),
        ('\ufeff[\n {"a": 1}, {"a": "}\\""}\n]\n', ""),
        ('{"b": [{"a": 1}, {"a": "}\\""}]}', "$.b"),
        ("// it's a list\n[{a: 1, b: NaN}, /* } */ {'a': '}\"'}]", ""),
    ],
)
def test_json_is_loaded(session, imports, text, path):
    (imports / "a.json").write_text(text)
    assert session.run(LOAD, address="file:///a.json", path=path).value() == [1, '}"']


@pytest.mark.parametrize("address", ["b 1%.json.gz", "/b 1%.json.gz", "file://b%201%25.json.gz"])
def test_json_is_found_by_its_path_and_decompressed(session, imports, address):
    (imports / "b 1%.json.gz").write_bytes(gzip.compress(b'{"a": 1}'))
    assert session.run(LOAD, address=address, path="").value() == [1]


def test_json_that_is_cut_off_or_not_allowed(server, session, imports):
    (imports / "cut.json").write_text('[{"a": 1},')
    (imports.parent / "outside.json").write_text("{}")
    for address in ("file:///cut.json", "file:///../outside.json", "../outside.json", server.url):
        with pytest.raises(Neo4jError) as error:
            session.run(LOAD, address=address, path="").value()
        assert error.value.code.endswith("ExternalResourceFailed")


def test_graph_counts_have_the_form_of_neo4j():
    with temporary(Instance, {"martlet.reference_node": "false"}) as server:
        http = server.connect()
        for text in [
            "CREATE (a:Person {name: 'a', age: 1})-[:OWNS {since: 1}]->(:Car:Red), (a)-[:OWNS]->(), (:Person {name: 'b', age: 1})",
            "CREATE INDEX FOR (n:Person) ON (n.age)",
            "CREATE CONSTRAINT FOR (n:Person) REQUIRE n.name IS NODE KEY",
            "CREATE FULLTEXT INDEX words FOR ()-[r:OWNS]-() ON EACH [r.note]",
            "CALL db.awaitIndexes()",
        ]:
            http.rows(text)
        [[section, data]] = http.rows("CALL db.stats.retrieve('graph counts')")
        status, refusal = http.cypher("CALL db.stats.retrieve('QUERIES')")
    assert section == "GRAPH COUNTS"
    assert data["nodes"][0] == {"count": 4}
    assert {entry["label"]: entry["count"] for entry in data["nodes"][1:]} == {"Person": 2, "Car": 1, "Red": 1}
    owns = {"relationshipType": "OWNS"}
    assert data["relationships"][:3] == [{"count": 2}, owns | {"count": 2}, owns | {"count": 2, "startLabel": "Person"}]
    assert {entry["endLabel"]: entry["count"] for entry in data["relationships"][3:]} == {"Car": 1, "Red": 1}
    sizes = [(index["properties"], index["totalSize"], index["estimatedUniqueSize"]) for index in data["indexes"]]
    assert sizes == [(["age"], 2, 1), (["name"], 2, 2), (["note"], None, None)]
    assert data["indexes"][0]["labels"] == ["Person"] and data["indexes"][2]["relationshipTypes"] == ["OWNS"]
    assert data["constraints"] == [{"label": "Person", "properties": ["name"], "type": "Node Key"}]
    assert status == 400 and "GRAPH COUNTS" in refusal
