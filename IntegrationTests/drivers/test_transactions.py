"""Transactions, bookmarks, errors."""

import threading

import neo4j
import pytest
from neo4j import exceptions


def count(session, label):
    return session.run(f"MATCH (n:{label}) RETURN count(*)").single()[0]


def test_commit_and_roll_back(session, label):
    with session.begin_transaction() as transaction:
        transaction.run(f"CREATE (:{label})")
        assert count(transaction, label) == 1
        transaction.rollback()
    assert count(session, label) == 0
    with session.begin_transaction() as transaction:
        transaction.run(f"CREATE (:{label})")
        transaction.commit()
    assert count(session, label) == 1


def test_closing_without_a_word_rolls_back(session, label):
    transaction = session.begin_transaction()
    transaction.run(f"CREATE (:{label})")
    transaction.close()
    assert count(session, label) == 0


def test_others_see_it_after_the_commit(driver, session, label):
    with driver.session() as other, session.begin_transaction() as transaction:
        transaction.run(f"CREATE (:{label})").consume()
        assert count(other, label) == 0
        transaction.commit()
        assert count(other, label) == 1


def test_several_results_in_one_transaction(driver, label):
    with driver.session(fetch_size=10) as session, session.begin_transaction() as transaction:
        first = transaction.run("UNWIND range(1, 5000) AS i RETURN i")
        total = 0
        for record in first:
            total += record[0]
            if record[0] % 500 == 0:
                transaction.run(f"CREATE (:{label} {{i: $i}})", i=record[0])
        second = transaction.run(f"MATCH (n:{label}) RETURN n.i ORDER BY n.i")
        third = transaction.run("UNWIND range(1, 30) AS i RETURN i")
        assert total == 12_502_500
        assert [record[0] for record in third] == list(range(1, 31))
        assert [record[0] for record in second] == list(range(500, 5001, 500))
        transaction.commit()


def test_a_failure_ends_the_transaction(session, label):
    transaction = session.begin_transaction()
    transaction.run(f"CREATE (:{label})").consume()
    with pytest.raises(exceptions.CypherSyntaxError):
        transaction.run("CREAT")
    with pytest.raises(exceptions.TransactionError):
        transaction.run("RETURN 1")
    transaction.close()
    assert count(session, label) == 0


def test_managed_transactions(session, label):
    def work(transaction, number):
        transaction.run(f"CREATE (:{label} {{number: $number}})", number=number)
        return number

    assert session.execute_write(work, 5) == 5
    assert session.execute_read(lambda transaction: count(transaction, label)) == 1


def test_managed_transactions_run_again_after_a_conflict(driver, label):
    with driver.session() as session:
        session.run(f"CREATE (:{label} {{total: 0}})").consume()

    def add(transaction):
        total = transaction.run(f"MATCH (n:{label}) RETURN n.total").single()[0]
        transaction.run(f"MATCH (n:{label}) SET n.total = $total", total=total + 1).consume()

    def work():
        with driver.session() as session:
            for _ in range(10):
                session.execute_write(add)

    threads = [threading.Thread(target=work) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    with driver.session() as session:
        assert session.run(f"MATCH (n:{label}) RETURN n.total").single()[0] == 40


def test_a_deadlock_is_transient(driver, label):
    with driver.session() as session:
        session.run(f"CREATE (:{label} {{i: 1}}), (:{label} {{i: 2}})").consume()
    barrier = threading.Barrier(2)
    outcomes = []

    def work(first, second):
        with driver.session() as session:
            transaction = session.begin_transaction()
            try:
                transaction.run(f"MATCH (n:{label} {{i: $i}}) SET n.x = 1", i=first).consume()
                barrier.wait()
                transaction.run(f"MATCH (n:{label} {{i: $i}}) SET n.x = 1", i=second).consume()
                transaction.commit()
                outcomes.append("committed")
            except exceptions.TransientError as error:
                outcomes.append(error.code)
            transaction.close()

    threads = [threading.Thread(target=work, args=pair) for pair in ((1, 2), (2, 1))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert sorted(outcomes) == ["Neo.TransientError.Transaction.DeadlockDetected", "committed"]


def test_reading_only(driver, label):
    with driver.session(default_access_mode=neo4j.READ_ACCESS) as session:
        assert session.run("RETURN 1").single()[0] == 1
        with pytest.raises(exceptions.ClientError) as caught:
            session.run(f"CREATE (:{label})").consume()
        assert caught.value.code == "Neo.ClientError.Statement.AccessMode"
        with pytest.raises(exceptions.ClientError) as caught:
            session.execute_read(lambda transaction: transaction.run(f"CREATE (:{label})").consume())
        assert caught.value.code == "Neo.ClientError.Statement.AccessMode"
        assert count(session, label) == 0


def test_a_reading_transaction_sees_one_moment(driver, session, label):
    with driver.session(default_access_mode=neo4j.READ_ACCESS) as reader, reader.begin_transaction() as transaction:
        assert count(transaction, label) == 0
        session.run(f"CREATE (:{label})").consume()
        assert count(transaction, label) == 0


def test_bookmarks(driver, label):
    with driver.session() as writer:
        writer.run(f"CREATE (:{label})").consume()
        bookmarks = writer.last_bookmarks()
    assert len(bookmarks.raw_values) == 1
    with driver.session(bookmarks=bookmarks) as reader:
        assert count(reader, label) == 1
        assert max(map(int, reader.last_bookmarks().raw_values)) >= max(map(int, bookmarks.raw_values))
    with driver.session(bookmarks=neo4j.Bookmarks.from_raw_values(["not a bookmark"])) as reader:
        with pytest.raises(exceptions.ClientError) as caught:
            reader.run("RETURN 1").consume()
        assert caught.value.code == "Neo.ClientError.Transaction.InvalidBookmark"


def test_time_limits(session):
    long = "UNWIND range(1, 3000000000) AS i WITH i WHERE i < 0 RETURN i"
    with pytest.raises(exceptions.ClientError) as caught:
        session.run(neo4j.Query(long, timeout=0.3)).consume()
    assert "TransactionTimedOut" in caught.value.code
    transaction = session.begin_transaction(timeout=0.3)
    with pytest.raises(exceptions.ClientError) as caught:
        transaction.run(long).consume()
    transaction.close()
    assert "TransactionTimedOut" in caught.value.code


def test_metadata(session):
    assert session.run(neo4j.Query("RETURN 1", metadata={"who": "test"})).single()[0] == 1
    with session.begin_transaction(metadata={"who": "test", "n": 1}) as transaction:
        assert transaction.run("RETURN 1").single()[0] == 1


@pytest.mark.parametrize(
    "text, kind, code",
    [
        ("RETURN", exceptions.CypherSyntaxError, "Neo.ClientError.Statement.SyntaxError"),
        ("UNWIND [1, 'a'] AS x RETURN x - 1", exceptions.CypherTypeError, "Neo.ClientError.Statement.TypeError"),
        ("RETURN $missing", exceptions.ClientError, "Neo.ClientError.Statement.ParameterMissing"),
        ("CALL no.such.procedure()", exceptions.ClientError, "Neo.ClientError.Procedure.ProcedureNotFound"),
        ("RETURN 1 / 0", exceptions.ClientError, "Neo.ClientError.Statement.ArithmeticError"),
    ],
)
def test_errors_by_class(session, text, kind, code):
    with pytest.raises(kind) as caught:
        session.run(text).consume()
    assert caught.value.code == code
    assert caught.value.message
    assert session.run("RETURN 1").single()[0] == 1


def test_constraints(session, label):
    session.run(f"CREATE CONSTRAINT c_{label} FOR (n:{label}) REQUIRE n.id IS UNIQUE").consume()
    session.run(f"CREATE (:{label} {{id: 1}})").consume()
    with pytest.raises(exceptions.ConstraintError) as caught:
        session.run(f"CREATE (:{label} {{id: 1}})").consume()
    assert caught.value.code == "Neo.ClientError.Schema.ConstraintValidationFailed"


def test_databases(driver):
    with driver.session(database="system") as session:
        assert session.run("RETURN 1").single()[0] == 1
    with driver.session(database="neo4j") as session:
        assert session.run("RETURN 1").single()[0] == 1
    with driver.session(database="other") as session:
        with pytest.raises(exceptions.ClientError) as caught:
            session.run("RETURN 1").consume()
        assert caught.value.code == "Neo.ClientError.Database.DatabaseNotFound"
    with driver.session() as session:
        assert session.run("RETURN 1").single()[0] == 1


def test_logging_on(driver):
    address = f"bolt://{driver.get_server_info().address[0]}:{driver.get_server_info().address[1]}"
    for auth in (None, ("any", "thing"), neo4j.basic_auth("neo4j", "")):
        with neo4j.GraphDatabase.driver(address, auth=auth) as other:
            other.verify_connectivity()
            assert other.verify_authentication(auth=("x", "y"))
    with neo4j.GraphDatabase.driver(address, auth=neo4j.bearer_auth("token")) as other:
        with pytest.raises(exceptions.AuthError):
            other.verify_connectivity()
    assert driver.supports_session_auth()


def test_execute_query(driver, label):
    records, summary, keys = driver.execute_query(f"CREATE (n:{label} {{x: $x}}) RETURN n.x AS x", x=3)
    assert records[0]["x"] == 3 and keys == ["x"] and summary.counters.nodes_created == 1
    assert driver.execute_query(f"MATCH (n:{label}) RETURN n.x", routing_="r").records[0][0] == 3
