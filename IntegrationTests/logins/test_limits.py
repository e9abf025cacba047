"""What the users of a role may take."""

import json

import neo4j
import pytest
from conftest import COUNT, PASSWORD, code_of, driver_of, make_user, rows
from harness import until

ROLE = "martlet.security.role."
FULL = "MaximumTransactionLimitReached"


def test_the_lowest_time_and_memory_hold(start):
    limits = {"PUBLIC.query_timeout": "1h", "editor.query_timeout": "300ms", "reader.query_memory": "1M"}
    limits["PUBLIC.transaction_limit"] = "100k"
    server = start({ROLE + key: value for key, value in limits.items()})
    editor, reader = (server.connect(make_user(server, name, name)) for name in ("editor", "reader"))
    publisher = server.connect(make_user(server, "publisher", "publisher"))
    admin = server.connect()
    assert "time limit" in editor.cypher("UNWIND range(1, 1000000000000) AS k RETURN count(*)")[1]
    gathering = "UNWIND range(1, 200000) AS k WITH collect(toString(k)) AS all RETURN all[-1]"
    assert "memory" in reader.cypher(gathering)[1]
    assert publisher.rows(gathering) == [["200000"]]
    long_answer = {"statements": [{"statement": "UNWIND range(1, 50000) AS k RETURN k"}]}
    assert [
        bool(json.loads(one.ask("/db/neo4j/tx/commit", long_answer)[1])["errors"]) for one in (reader, publisher)
    ] == [True, False]

    large = "UNWIND range(1, 20000) AS k CREATE (:Part {k: k})"
    batches = "UNWIND range(1, 20000) AS k CALL (k) { CREATE (:Part {k: k}) } IN TRANSACTIONS OF %d ROWS"
    for text in (large, batches % 20000):
        assert "transaction_limit of a role" in publisher.cypher(text)[1]
    publisher.rows(batches % 500)
    admin.rows(large)
    assert admin.rows("MATCH (n:Part) RETURN count(n)") == [[40000]]


def test_the_users_of_a_role_share_its_transactions(start):
    server = start({ROLE + "publisher.max_transactions": 2})
    ada = server.connect(make_user(server, "ada", "publisher"))
    make_user(server, "bo", "publisher")
    with driver_of(server, ("bo", PASSWORD)) as bo, bo.session() as session:
        for _ in range(5):
            assert rows(bo, COUNT) == ada.rows(COUNT)
        over_bolt = session.begin_transaction()
        over_bolt.run("CREATE (:Own)").consume()
        over_http = json.loads(ada.ask("/db/neo4j/tx", {"statements": []})[1])["commit"].removeprefix(server.url)

        assert code_of(lambda: rows(bo, COUNT)) == FULL
        assert [FULL in answer for _, answer in (ada.cypher(COUNT), ada.ask("/db/data/node/0"))] == [True, True]
        assert json.loads(ada.ask("/db/neo4j/tx/commit", {"statements": []})[1])["errors"][0]["code"].endswith(FULL)
        assert [ada.ask("/hastatus")[0], server.connect().cypher(COUNT)[0]] == [200, 200]
        over_bolt.run("CREATE (:Own)").consume()
        assert json.loads(ada.ask(over_http, {"statements": [{"statement": "CREATE (:Own)"}]})[1])["errors"] == []
        assert code_of(lambda: rows(bo, "no statement")) == "SyntaxError"
        over_bolt.commit()

        transaction = session.begin_transaction()
        ada.ask("/db/neo4j/query/v2/tx", {})
        assert FULL in ada.cypher(COUNT)[1]
        server.connect().rows(
            "CALL dbms.listConnections() YIELD connectionId CALL dbms.killConnection(connectionId) YIELD message RETURN 1"
        )
        until("the closed connection has left its place", lambda: ada.cypher(COUNT)[0] == 200)
        with pytest.raises(neo4j.exceptions.DriverError):
            transaction.commit()
