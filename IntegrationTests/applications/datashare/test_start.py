"""The application's start: what server is this, which migrations has it seen, who runs the next one."""

import datetime
import threading

import pytest
from conftest import CONSTRAINTS, INDEXES
from neo4j import exceptions

TAKE = (
    "CREATE (s:_Step {workspace: $workspace, number: $number, title: 'a step', state: $state, began: $began}) RETURN s"
)


def test_the_server_tells_its_version(driver):
    with driver.session(database="system") as session:
        query = "CALL dbms.components() YIELD versions, edition RETURN versions, edition"
        [(versions, edition)] = session.run(query)
        assert [part.isdigit() for part in versions[0].split(".")] == [True] * 3
        assert edition == "community"
    assert driver.session().run("CALL db.ping()").single()["success"] is True


def test_a_workspace_is_made_once(session):
    query = "MERGE (w:_Workspace {name: $name}) RETURN w"
    made = [session.run(query, name="reports").consume().counters.nodes_created for _ in range(2)]
    assert made == [1, 0]
    assert [record["w"]["name"] for record in session.run("MATCH (w:_Workspace) RETURN w")] == ["reports"]


def test_constraints_and_indexes_are_made_once(session):
    def migrate(transaction, queries):
        counters = [transaction.run(query).consume().counters for query in queries]
        return sum(one.constraints_added for one in counters), sum(one.indexes_added for one in counters)

    for expected in ([(4, 0), (0, 4)], [(0, 0), (0, 0)]):
        assert [session.execute_write(migrate, queries) for queries in (CONSTRAINTS, INDEXES)] == expected
    names = {record["name"] for record in session.run("SHOW CONSTRAINTS")}
    assert names == {"workspace_name", "step_number", "file_id", "name_category_norm"}
    assert {"file_path", "file_modified", "name_norm", "_step_began"} <= {
        record["name"] for record in session.run("SHOW INDEXES")
    }


def test_one_worker_takes_a_step(driver, session):
    session.run(CONSTRAINTS[1]).consume()
    outcomes, barrier = [], threading.Barrier(6)

    def work():
        with driver.session() as session:
            barrier.wait()
            step = {"workspace": "reports", "number": "0.1.0", "state": "RUNNING", "began": datetime.datetime.now()}
            try:
                session.execute_write(lambda transaction: transaction.run(TAKE, step).single())
                outcomes.append("taken")
            except exceptions.ConstraintError as error:
                outcomes.append(error.code)

    workers = [threading.Thread(target=work) for _ in range(6)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    assert sorted(outcomes) == ["Neo.ClientError.Schema.ConstraintValidationFailed"] * 5 + ["taken"]


def test_a_step_ends(session):
    began = datetime.datetime(2024, 2, 29, 13, 48, 22, 386600)
    session.run(TAKE, workspace="reports", number="0.1.0", state="RUNNING", began=began).consume()
    query = "MATCH (s:_Step {workspace: $workspace, number: $number}) SET s += {state: $state, ended: $ended} RETURN s"
    ended = began + datetime.timedelta(seconds=3)
    step = session.run(query, workspace="reports", number="0.1.0", state="DONE", ended=ended).single()["s"]
    assert (step["state"], step["title"]) == ("DONE", "a step")
    assert (step["began"].to_native(), step["ended"].to_native()) == (began, ended)


def test_a_migration_changes_data_in_parts(driver, session):
    session.run(
        "UNWIND range(1, 250) AS i CREATE (:Name {norm: 'n' + i})-[:NAMED_IN {ids: range(1, i % 4)}]->(:File {id: 'f' + i})"
    ).consume()
    query = "MATCH (:Name)-[r:NAMED_IN]->(:File) CALL { WITH r SET r.count = size(r.ids) } IN TRANSACTIONS OF 100 ROWS"
    assert session.run(query).consume().counters.properties_set == 250
    assert session.run("MATCH ()-[r:NAMED_IN]->() RETURN sum(r.count)").single()[0] == 62 * 6 + 1 + 2
    with (
        driver.session() as other,
        pytest.raises(exceptions.DatabaseError, match="in an implicit transaction") as caught,
    ):
        other.execute_write(lambda transaction: transaction.run(query).consume())
    assert caught.value.code == "Neo.DatabaseError.Transaction.TransactionStartFailed"


def test_a_migration_deletes_loops(session):
    session.run("CREATE (a:File {id: 'a'})-[:PART_OF]->(a), (a)-[:PART_OF]->(:File {id: 'b'})").consume()
    deleted = session.run("MATCH (f:File)-[r:PART_OF]->(f) DELETE r").consume().counters.relationships_deleted
    assert deleted == 1
    assert session.run("MATCH (:File {id: 'a'})-[:PART_OF]->(b) RETURN b.id").value() == ["b"]
