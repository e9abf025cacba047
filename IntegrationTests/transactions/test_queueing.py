"""Concurrent writers wait for each other and commit."""

import contextlib
import json
import threading

import neo4j
import pytest
from harness import until

INCREMENT = "MATCH (a:A) SET a.v = a.v + 1 RETURN a.v"
PLACES = [(0, 1), (1, 0), (1, 2), (1, 1)]


@contextlib.contextmanager
def neighbour(db, query, at):
    """Another client, which writes all the time. Gives the list of its commits."""
    over, commits = threading.Event(), []

    def write():
        while not over.wait(0.02):
            commits.append(db.run(query, at))

    writing = db.pool.submit(write)
    try:
        until("it writes", lambda: commits)
        yield commits
    finally:
        over.set()
        writing.result()


@pytest.mark.parametrize("level, count", [(None, 200), ("read_committed", 25), ("serializable", 25)])
def test_sixteen_clients_increment_one_node_without_retries(db, level, count):
    def client(at):
        seen = []
        with db.session(at) as session:
            for _ in range(count):
                with session.begin_transaction(level and {"martlet.isolation": level}) as transaction:
                    seen += transaction.run(INCREMENT).value()
        return seen

    assert sorted(sum(db.pool.map(client, range(16)), [])) == list(range(1, 16 * count + 1))
    assert db.run("MATCH (a:A) RETURN a.v") == [[16 * count]]


def test_explicit_and_auto_commit_writers_share_nodes_keys_and_patterns(db):
    query = "MERGE (u:U {k: $k}) WITH u MATCH (a:A) MERGE (a)-[:R]->(u) SET u.n = coalesce(u.n, 0) + 1"

    def client(number):
        with db.session(number) as session:
            for k in range(60):
                with session.begin_transaction() if number % 2 else contextlib.nullcontext(session) as runner:
                    runner.run(query, k=k).consume()

    list(db.pool.map(client, range(6)))
    assert db.run("MATCH (:A)-[:R]->(u) RETURN count(*), sum(u.n)") == [[60, 360]]


def test_locks_are_granted_in_arrival_order(db):
    holder = db.begin()
    holder.run(INCREMENT).consume()
    queue = []
    for at in (2, 0, 1):
        transaction = db.begin(at)
        queue.append((transaction, db.start(transaction, INCREMENT)))
        db.blocked(at, len(queue) if len(db.servers) == 1 else 1)
    holder.commit()
    for value, (transaction, result) in enumerate(queue, 2):
        assert result.result() == [[value]]
        transaction.commit()


@pytest.mark.parametrize("places", PLACES)
@pytest.mark.parametrize(
    "query, made",
    [
        ("MERGE (:U {k: 1})", "(:U)"),
        ("MATCH (a:A), (b:B) MERGE (a)-[:R]->(b)", "()-[:R]->()"),
        ("MATCH (a:A) MERGE (a)-[:R]->(:Child {k: 1})", "(:Child)"),
        ("MATCH (a:A) CALL apoc.lock.nodes([a]) WITH a WHERE NOT (a)--() CREATE (a)-[:R]->(:Child)", "(:Child)"),
    ],
)
def test_the_second_writer_finds_what_the_first_has_made(db, places, query, made):
    first, second = (db.begin(at) for at in places)
    first.run(query).consume()
    second.run("CREATE (:Earlier {k: 1})-[:OWN]->(:Earlier {k: 2})").consume()
    result = db.start(second, query)
    db.blocked(places[1])
    first.commit()
    result.result()
    second.commit()
    assert db.run(f"RETURN COUNT {{ {made} }}, COUNT {{ (:Earlier {{k: 1}})-[:OWN]->() }}") == [[1, 1]]


def test_new_relationships_at_a_hub_do_not_wait(db):
    transactions = [db.begin(at) for at in range(3)]
    for k, transaction in enumerate(transactions):
        transaction.run("MATCH (a:A) CREATE (a)-[:R]->() MERGE (a)-[:S]->(:Child {k: $k})", k=k).consume()
    for transaction in transactions:
        transaction.commit()
    assert db.run("MATCH (:A)-->() RETURN count(*)") == [[6]]


@pytest.mark.parametrize("places", PLACES)
def test_a_slow_transaction_commits_beside_a_writer_of_another_property(db, places):
    with neighbour(db, "MATCH (a:A) SET a.seen = a.seen + 1", places[0]) as commits, db.begin(places[1]) as slow:
        assert slow.run("MATCH (a:A) RETURN a.name").value() == ["a"]
        before = len(commits)
        until("the node has changed", lambda: len(commits) > before + 2)
        slow.run("MATCH (a:A) SET a.name = 'x'").consume()
    assert db.run("MATCH (a:A) RETURN a.name, a.seen") == [["x", len(commits)]]


def test_an_update_of_100000_nodes_commits_beside_a_light_writer(db):
    db.run("UNWIND range(0, 99999) AS k CREATE (:U {k: k, n: 0})")
    update = "MATCH (u:U) SET u.n = u.n + 1"
    light = "WITH toInteger(rand() * 100000) AS k MATCH (u:U {k: k}) SET u.n = u.n + 1"
    with neighbour(db, light, 2) as commits:
        for at in (0, 1):
            db.run(update, at)
            with db.begin(at) as transaction:
                transaction.run(update).consume()
    assert db.run("MATCH (u:U) RETURN sum(u.n)") == [[400000 + len(commits)]]


@pytest.mark.parametrize("places", PLACES)
def test_a_deadlock_ends_the_transaction_that_closes_the_cycle(db, places):
    first, second = (db.begin(at) for at in places)
    first.run("MATCH (a:A) SET a.v = 1").consume()
    second.run("MATCH (b:B) SET b.v = 2").consume()
    result = db.start(first, "MATCH (b:B) SET b.v = 1")
    db.blocked(places[0])
    with pytest.raises(neo4j.exceptions.TransientError, match="Transaction.DeadlockDetected"):
        second.run("MATCH (a:A) SET a.v = 2").consume()
    result.result()
    first.commit()
    assert db.run("MATCH (n) RETURN n.v") == [[1], [1]]


def test_a_concurrent_duplicate_fails_its_statement(db):
    first, second = db.begin(0), db.begin(1)
    first.run("CREATE (:U {k: 1})").consume()
    result = db.start(second, "CREATE (:U {k: 1})")
    db.blocked(1)
    first.commit()
    with pytest.raises(neo4j.exceptions.ConstraintError):
        result.result()


def test_schema_commands_on_different_labels_do_not_conflict(db):
    transactions = [db.begin(at) for at in range(6)]
    for number, transaction in enumerate(transactions):
        kind, keys = ("FULLTEXT", "EACH [n.shared]") if number % 2 else ("RANGE", "(n.shared)")
        transaction.run(f"CREATE {kind} INDEX own{number} FOR (n:Own{number}) ON {keys}").consume()
    for transaction in transactions:
        transaction.commit()
    rows = db.run("SHOW INDEXES YIELD name, labelsOrTypes, properties WHERE name STARTS WITH 'own'")
    assert sorted(rows) == [[f"own{number}", [f"Own{number}"], ["shared"]] for number in range(6)]


def test_transactions_over_http_queue_and_report_duplicates(db):
    def post(path, *queries):
        body = {"statements": [{"statement": query} for query in queries]}
        return json.loads(db.servers[-1].connect().ask(path[path.index("/db/") :], body)[1])

    db.run("RETURN 1", -1)
    first = post("/db/neo4j/tx", INCREMENT)
    second = db.pool.submit(post, "/db/neo4j/tx", "CREATE (:U {k: 1})", INCREMENT)
    db.blocked(-1)
    assert post(first["commit"])["errors"] == []
    assert second.result()["results"][1]["data"][0]["row"] == [2]
    assert post(second.result()["commit"])["errors"] == []
    assert "ConstraintValidationFailed" in post("/db/neo4j/tx", "CREATE (:U {k: 1})")["errors"][0]["code"]
