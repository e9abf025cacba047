"""Each isolation level has the anomalies that the manual lists, and no others."""

import json

import neo4j
import pytest
from conftest import Deployment
from harness import PROGRAM, Instance

LEVELS = ["read_committed", "snapshot", "serializable"]


def commits(transaction, *queries):
    try:
        for query in queries:
            transaction.run(query).consume()
        transaction.commit()
    except neo4j.exceptions.TransientError as error:
        assert error.code == "Neo.TransientError.Transaction.Outdated"
        return False
    return True


@pytest.mark.parametrize("mode", ["READ", "WRITE"])
@pytest.mark.parametrize("level", LEVELS)
def test_non_repeatable_read(db, level, mode):
    with db.begin(1, level, default_access_mode=mode) as transaction:
        assert transaction.run("MATCH (a:A) RETURN a.v").value() == [0]
        db.run("MATCH (n) SET n.v = 1", 1)
        assert transaction.run("MATCH (n) RETURN n.v").value() == [int(level == "read_committed")] * 2


@pytest.mark.parametrize("level", LEVELS)
def test_lost_update(db, level):
    transaction = db.begin(1, level)
    transaction.run("MATCH (a:A) RETURN a.v").consume()
    db.run("MATCH (a:A) SET a.v = a.v + 1", 2)
    assert commits(transaction, "MATCH (a:A) SET a.v = 1") == (level == "read_committed")


@pytest.mark.parametrize(
    "read, first_write, second_write",
    [
        ("MATCH (n) RETURN sum(n.v)", "MATCH (a:A) SET a.v = 1", "MATCH (b:B) SET b.v = 1"),
        ("MATCH (n:Booking) RETURN count(n)", "CREATE (:Booking)", "CREATE (:Booking)"),
        ("MATCH (u:U) WHERE 0 < u.k < 9 RETURN u.k", "CREATE (:U {k: 1})", "CREATE (:U {k: 2})"),
        ("MATCH (:A)-[:R]->(n) RETURN n", "MATCH (a:A) CREATE (a)-[:R]->()", "MATCH (a:A) CREATE (a)-[:R]->()"),
    ],
)
@pytest.mark.parametrize("level", LEVELS[::-1])
def test_write_skew(db, level, read, first_write, second_write):
    first, second = db.begin(1, level), db.begin(2, level)
    for transaction in (first, second):
        transaction.run(read).consume()
    assert commits(first, first_write)
    assert commits(second, second_write) == (level != "serializable")


def test_serializable_transactions_on_different_keys_all_commit(db):
    db.run("UNWIND range(100, 999) AS k CREATE (:U {k: k})")
    transactions = [db.begin(at, "serializable") for at in range(3)]
    for k, transaction in enumerate(transactions):
        transaction.run("MATCH (u:U {k: $k}) RETURN u", k=k).consume()
    assert all(commits(one, f"CREATE (:U {{k: {k}}})") for k, one in enumerate(transactions))


def test_serializable_auto_commit_statements_over_bolt_and_http(db):
    query = "MATCH (t:Ticket) WITH count(t) AS count CREATE (:Ticket {number: count})"

    def client(number):
        http = db.servers[number % len(db.servers)].connect()
        http.fields["X-Isolation-Level"] = "serializable"
        for _ in range(15):
            http.rows(query)
            db.run(neo4j.Query(query, metadata={"martlet.isolation": "serializable"}), number)

    list(db.pool.map(client, range(6)))
    assert db.run("MATCH (t:Ticket) RETURN count(*), count(DISTINCT t.number)") == [[180, 180]]


def test_an_unknown_level_is_refused(db):
    with pytest.raises(neo4j.exceptions.ClientError, match="read_committed, snapshot or serializable"):
        db.begin(0, "strict")
    http = db.servers[0].connect()
    http.fields["X-Isolation-Level"] = "strict"
    status, body = http.cypher("CREATE ()")
    assert status == 400 and "X-Isolation-Level" in json.loads(body)["message"]


def test_the_setting_is_the_default(tmp_path):
    settings = {"martlet.transaction.isolation": "serializable"}
    with Instance(PROGRAM, str(tmp_path), settings) as server, Deployment([server]) as db:
        default, own = db.begin(), db.begin(0, "snapshot")
        for transaction in (default, own):
            transaction.run("MATCH (n) RETURN count(n)").consume()
        db.run("CREATE ()")
        assert (commits(default, "CREATE ()"), commits(own, "CREATE ()")) == (False, True)
