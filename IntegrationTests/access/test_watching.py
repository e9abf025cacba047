"""Users see their own connections and slow queries, and an admin those of everybody."""

import datetime

import neo4j
import pytest
from conftest import PASSWORD, make_user
from harness import until

CONNECTIONS = "CALL dbms.listConnections() YIELD username, connectionId RETURN username, connectionId"


def driver_of(server, user):
    password = PASSWORD if user == "neo4j" else f"planted {user}"
    return neo4j.GraphDatabase.driver(f"bolt://{server.bolt_address}", auth=(user, password), user_agent=f"{user}/1.0")


def test_a_connection_says_who_is_there(server):
    before = datetime.datetime.now(datetime.UTC) - datetime.timedelta(seconds=1)
    with driver_of(server, "neo4j") as driver, driver.session() as session:
        own = session.run("SHOW TRANSACTIONS YIELD connectionId, clientAddress").single().data()
        listed = session.run("CALL dbms.listConnections()").single().data()
    assert before <= datetime.datetime.fromisoformat(listed.pop("connectTime")) <= datetime.datetime.now(datetime.UTC)
    described = {"connector": "bolt", "username": "neo4j", "userAgent": "neo4j/1.0"}
    assert listed == own | described | {"serverAddress": server.bolt_address}
    admin = server.connect()
    until("the closed one is gone", lambda: admin.rows(CONNECTIONS) == [])


def test_only_its_user_and_an_admin_see_and_close_a_connection(server):
    admin, reader = server.connect(), server.connect(make_user(server, "reader"))
    publisher = server.connect(make_user(server, "publisher"))
    for closer in (admin, publisher):
        with driver_of(server, "publisher") as driver, driver.session() as session:
            transaction = session.begin_transaction()
            transaction.run("CREATE (:Pending)").consume()
            [[user, name]] = admin.rows(CONNECTIONS)
            assert publisher.rows(CONNECTIONS) == [["publisher", name]]
            assert reader.rows(CONNECTIONS) == []
            unknown = ["n/a", "No connection found with this id"]
            assert reader.rows("CALL dbms.killConnection($name)", name=name) == [[name, *unknown]]
            transaction.run("RETURN 1").consume()

            answer = closer.rows("CALL dbms.killConnections([$name, 'bolt-0'])", name=name)
            assert answer == [[name, user, "Connection found"], ["bolt-0", *unknown]]
            until("it is closed", lambda: admin.rows(CONNECTIONS) == [])
            until("it is rolled back", lambda: len(admin.rows("SHOW TRANSACTIONS")) == 1)
            with pytest.raises(neo4j.exceptions.DriverError):
                transaction.commit()
    assert admin.rows("MATCH (n:Pending) RETURN count(n)") == [[0]]


def test_a_query_of_a_second_is_slow_by_default(server):
    admin = server.connect()
    admin.rows("CALL apoc.util.sleep(1000)")
    [[query, milliseconds]] = admin.rows(
        "CALL martlet.slowQueries() YIELD query, elapsedTimeMillis WHERE query CONTAINS 'sleep' RETURN query, elapsedTimeMillis"
    )
    assert query.endswith("CALL apoc.util.sleep(1000)") and milliseconds >= 1000
    assert "slow query" not in server.log()


def test_slow_queries_are_those_of_the_user_and_bounded(server):
    admin, reader = server.connect(), server.connect(make_user(server, "reader"))
    admin.rows("CALL dbms.setConfigValue('martlet.query.log_threshold', '5ms')")
    sleeps = "CALL martlet.slowQueries() YIELD query, username WHERE query CONTAINS $word RETURN username, query"
    admin.rows(f"CALL apoc.util.sleep(6) RETURN '{'é' * 3000}' AS long")
    reader.rows("CALL apoc.util.sleep(7)")
    newer, older = admin.rows(sleeps, word="sleep")
    assert newer == ["reader", "CYPHER 9 CALL apoc.util.sleep(7)"]
    assert older[0] == "neo4j" and len(older[1]) == 2001 and older[1].endswith("é…")
    assert reader.rows(sleeps, word="sleep") == [newer]
    for _ in range(50):
        admin.rows("CALL apoc.util.sleep(6)")
    assert len(admin.rows("CALL martlet.slowQueries()")) == 50
    assert reader.rows(sleeps, word="sleep") == []
