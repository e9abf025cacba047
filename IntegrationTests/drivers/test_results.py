"""Rows, summaries, plans."""

import threading
import time

import neo4j
import pytest


def test_a_long_result_comes_in_portions(driver):
    with driver.session(fetch_size=1000) as session:
        result = session.run("UNWIND range(1, 200000) AS i RETURN i, i * 2 AS twice, 'text ' + i AS text")
        count = 0
        for count, record in enumerate(result, 1):
            assert record["i"] == count and record["twice"] == 2 * count
        assert count == 200_000


@pytest.mark.parametrize("size", [1, 2, 3, 999, 1000, 1001, -1])
def test_every_size_of_portion(driver, size):
    with driver.session(fetch_size=size) as session:
        assert [record[0] for record in session.run("UNWIND range(1, 1000) AS i RETURN i")] == list(range(1, 1001))


def test_the_rest_may_be_left(driver):
    with driver.session(fetch_size=10) as session:
        began = time.monotonic()
        result = session.run("UNWIND range(1, 1000000000) AS i RETURN i")
        assert next(iter(result))[0] == 1
        summary = result.consume()
        assert summary.query_type == "r"
        assert session.run("RETURN 2").single()[0] == 2
        assert time.monotonic() - began < 30


def test_keys_and_peek(session):
    result = session.run("RETURN 1 AS a, 2 AS b")
    assert result.keys() == ["a", "b"]
    assert result.peek()["a"] == 1
    assert result.single().data() == {"a": 1, "b": 2}


def test_no_rows(session, label):
    result = session.run(f"MATCH (n:{label}) RETURN n")
    assert result.keys() == ["n"] and list(result) == []


def test_counters_and_types(session, label):
    def summary(text):
        return session.run(text).consume()

    created = summary(f"CREATE (a:{label} {{x: 1, y: 2}})-[:R]->(:{label})")
    counters = created.counters
    assert created.query_type == "w" and counters.contains_updates
    assert (counters.nodes_created, counters.relationships_created, counters.properties_set) == (2, 1, 2)
    assert counters.labels_added == 2
    assert summary(f"MATCH (n:{label}) SET n.z = 1 RETURN n").query_type == "rw"
    read = summary(f"MATCH (n:{label}) RETURN n")
    assert read.query_type == "r" and not read.counters.contains_updates
    index = summary(f"CREATE INDEX index_{label} FOR (n:{label}) ON (n.x)")
    assert index.query_type == "s" and index.counters.indexes_added == 1
    deleted = summary(f"MATCH (n:{label}) DETACH DELETE n")
    assert deleted.counters.nodes_deleted == 2 and deleted.counters.relationships_deleted == 1
    assert summary(f"DROP INDEX index_{label}").counters.indexes_removed == 1


def test_summary_of_the_server(session):
    summary = session.run("RETURN 1 AS x").consume()
    assert summary.server.agent.startswith("Neo4j/5.26")
    assert summary.server.protocol_version >= (5, 8)
    assert summary.database == "neo4j"
    assert summary.result_available_after >= 0 and summary.result_consumed_after >= 0
    assert not summary.notifications
    assert [status.gql_status for status in summary.gql_status_objects] == ["00000"]


def test_status_without_rows(session, label):
    def status(text):
        result = session.run(text)
        list(result)
        return [status.gql_status for status in result.consume().gql_status_objects]

    assert status(f"MATCH (n:{label}) RETURN n") == ["02000", "01N50"]
    assert status(f"CREATE (n:{label})") == ["00001"]


def test_explain_says_what_would_happen(session, label):
    result = session.run(f"EXPLAIN MATCH (n:{label}) WHERE n.x > 1 RETURN n.x AS x")
    assert result.keys() == ["x"] and list(result) == []
    summary = result.consume()
    assert summary.query_type == "r" and summary.profile is None
    assert summary.plan["operatorType"] and isinstance(summary.plan["children"], list)
    assert session.run(f"EXPLAIN CREATE (n:{label})").consume().query_type == "w"
    assert session.run(f"MATCH (n:{label}) RETURN count(*)").single()[0] == 0


def test_profile_says_what_happened(session):
    result = session.run("PROFILE UNWIND range(1, 10) AS i RETURN i")
    assert len(list(result)) == 10
    profile = result.consume().profile
    assert profile["rows"] == 10 and "dbHits" in profile


def test_fifty_sessions_at_once(driver, label):
    failures = []

    def work(number):
        try:
            with driver.session() as session:
                for step in range(10):
                    session.run(
                        f"CREATE (:{label} {{number: $number, step: $step}})", number=number, step=step
                    ).consume()
                    rows = session.run(f"MATCH (n:{label} {{number: $number}}) RETURN n.step", number=number)
                    assert len(list(rows)) == step + 1
                with session.begin_transaction() as transaction:
                    transaction.run(f"CREATE (:{label} {{number: -1}})")
                    transaction.commit()
        except Exception as error:
            failures.append(error)

    threads = [threading.Thread(target=work, args=(number,)) for number in range(50)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert failures == []
    with driver.session() as session:
        assert session.run(f"MATCH (n:{label}) RETURN count(*)").single()[0] == 550


def test_slow_readers_hold_up_nobody(driver):
    """As many long results as there could be threads, all left half-read."""
    sessions = [driver.session(fetch_size=100) for _ in range(70)]
    results = [
        session.run("UNWIND range(1, 1000000) AS i RETURN i, 'some text to fill the queue' AS t")
        for session in sessions
    ]
    assert all(next(iter(result))[0] == 1 for result in results)
    began = time.monotonic()
    with driver.session() as session:
        for number in range(20):
            assert session.run("UNWIND range(1, 100) AS i RETURN sum(i) + $n", n=number).single()[0] == 5050 + number
    assert time.monotonic() - began < 20
    for session in sessions:
        session.close()


def test_a_closed_session_ends_its_query(driver):
    """The connection is cut while the query computes."""
    with neo4j.GraphDatabase.driver(
        f"bolt://{driver.get_server_info().address[0]}:{driver.get_server_info().address[1]}", auth=None
    ) as other:
        session = other.session()
        text = "UNWIND range(1, 3000000000) AS i WITH i WHERE i < 0 RETURN i AS marker_of_this_test"
        worker = threading.Thread(target=lambda: _swallow(lambda: session.run(text).consume()))
        worker.start()
        with driver.session() as watcher:
            running = "SHOW TRANSACTIONS YIELD currentQuery WHERE currentQuery CONTAINS 'marker_of_this_' + 'test' RETURN count(*)"
            while watcher.run(running).single()[0] == 0:
                time.sleep(0.05)
            session.cancel() if hasattr(session, "cancel") else session._connection.kill()
            while watcher.run(running).single()[0] > 0:
                time.sleep(0.05)
        worker.join()


def _swallow(body):
    try:
        body()
    except Exception:
        pass


def test_long_results_of_mixed_rows(session):
    values = [None, True, -17, 300, 2**40, 1.5, "", "é" * 300, "x" * 65_520, "y" * 70_000, [1]]
    rows = session.run("UNWIND range(0, 1999) AS i RETURN i, $values[i / 9 % size($values)]", values=values).values()
    assert rows == [[i, values[i // 9 % len(values)]] for i in range(2000)]
