"""Commands and statements through the official driver and over HTTP."""

import concurrent.futures
import json
import threading

import neo4j
import pytest
from clients import COUNT, NOT_FOUND, UNAVAILABLE, code_of, driver_of, query_api, run
from harness import Instance, basic, temporary

PASSWORD = "a long password"


def test_a_database_is_made_where_it_is_missed(server, driver):
    assert code_of(driver, "RETURN 1", "shop") == NOT_FOUND
    summary = driver.execute_query("CREATE DATABASE $name IF NOT EXISTS", name="shop").summary
    assert summary.counters.system_updates == 1
    # The driver takes the bookmark of each of these to the next.
    for database in ["shop", "neo4j", "shop"]:
        driver.execute_query("CREATE (:Order)", database_=database)
    driver.execute_query("CREATE DATABASE staff", database_="shop")
    counts = [driver.execute_query(COUNT, database_=name).records[0][0] for name in ("neo4j", "shop", "staff")]
    assert counts == [1, 2, 0]
    assert code_of(driver, "CREATE DATABASE shop", "system") == "Neo.ClientError.Database.ExistingDatabaseFound"
    assert run(driver, "STOP DATABASE shop WAIT") == [server.bolt_address]
    with driver_of(server, scheme="bolt") as direct:
        assert code_of(direct, COUNT, "shop") == UNAVAILABLE


def test_a_session_stays_in_its_database(driver):
    run(driver, "CREATE DATABASE shop")
    with driver.session() as session:
        assert session.run("USE shop CREATE (:Order)").consume().database == "shop"
        session.execute_write(lambda transaction: transaction.run("CREATE DATABASE staff").consume())
        session.execute_write(lambda transaction: transaction.run("USE shop CREATE (:Order)").consume())
        assert session.execute_read(lambda transaction: transaction.run("USE shop " + COUNT).value()) == [2]
        assert session.run(COUNT).value() == [0]


def test_a_transaction_stays_in_one_database(driver):
    run(driver, "CREATE DATABASE shop")
    for second in ("USE shop CREATE ()", "DROP DATABASE shop", "CREATE USER ada SET PASSWORD 'adas secret'"):
        with driver.session() as session, session.begin_transaction() as transaction:
            transaction.run("CREATE ()").consume()
            with pytest.raises(neo4j.exceptions.ClientError, match="first (one|statement) of its transaction"):
                transaction.run(second).consume()
            transaction.close()
    with driver.session() as session, session.begin_transaction() as transaction:
        for _ in range(2):
            transaction.run("USE shop CREATE ()").consume()
        with pytest.raises(neo4j.exceptions.ClientError, match="begin each of its statements with USE"):
            transaction.run("CREATE ()").consume()
        transaction.close()
    with driver.session() as session, session.begin_transaction() as transaction:
        transaction.run("DROP DATABASE shop").consume()
        transaction.rollback()
    assert run(driver, COUNT) + run(driver, COUNT, "shop") == [0, 0]


def test_a_drop_ends_what_is_open(driver):
    run(driver, "CREATE DATABASE shop")
    with driver.session(database="shop") as session:
        transaction = session.begin_transaction()
        transaction.run("CREATE (:Old)").consume()
        run(driver, "CREATE OR REPLACE DATABASE shop")
        with pytest.raises(neo4j.exceptions.TransientError, match="stopped or dropped"):
            transaction.commit()
    assert run(driver, COUNT, "shop") == [0]


@pytest.mark.parametrize("is_managed", [False, True])
def test_many_clients_create_the_second_database_at_once(server, is_managed):
    client_count = 8
    barrier = threading.Barrier(client_count)

    def start(number):
        with neo4j.GraphDatabase.driver(f"neo4j://{server.bolt_address}", initial_retry_delay=0.01) as driver:
            driver.verify_connectivity()
            barrier.wait()
            for name in (f"tenant{number}", "shared"):
                text = f"CREATE DATABASE {name} IF NOT EXISTS"
                driver.execute_query(text) if is_managed else run(driver, text)
                run(driver, "CREATE ()", name)

    with concurrent.futures.ThreadPoolExecutor(client_count) as pool:
        list(pool.map(start, range(client_count)))
    with driver_of(server) as driver:
        assert run(driver, COUNT, "shared") == [client_count]
        assert len(run(driver, "SHOW DATABASES")) == client_count + 3


def test_every_route_for_cypher_takes_the_commands(server):
    connection = server.connect()
    assert query_api(connection, "neo4j", "CREATE DATABASE one")[0] == 202
    for path, name in (("/db/one/tx/commit", "two"), ("/db/data/transaction/commit", "three")):
        answer = connection.ask(path, {"statements": [{"statement": f"CREATE DATABASE {name}"}]})[1]
        assert json.loads(answer)["errors"] == []
    for text in ("STOP DATABASE two", "START DATABASE two", "USE two CREATE ()"):
        assert connection.ask("/db/data/cypher", {"query": text})[0] == 200
    status, answer = query_api(connection, "one", "USE two " + COUNT)
    assert (status, answer["data"]["values"], answer["bookmarks"][0].split(":")[0]) == (202, [[1]], "3")
    assert query_api(connection, "system", COUNT)[1]["errors"][0]["code"].endswith("SemanticError")
    assert "SemanticError" in connection.ask("/db/system/upsert", {})[1]
    metrics = connection.ask("/metrics")[1]
    assert 'martlet_database_nodes{database="two"} 1' in metrics
    assert 'martlet_database_online{database="three"} 1' in metrics


def test_an_open_transaction_over_http_follows_its_first_statement(server):
    connection = server.connect()

    def send(path, *texts):
        answer = json.loads(connection.ask(path, {"statements": [{"statement": text} for text in texts]})[1])
        return answer.get("commit", "").removeprefix(server.url), [error["code"] for error in answer["errors"]]

    connection.rows("CREATE DATABASE one")
    commit, _ = send("/db/one/tx", "CREATE DATABASE two")
    assert send(commit, "CREATE DATABASE three") == ("", [])
    commit, _ = send("/db/one/tx")
    assert send(commit.removesuffix("/commit"), "USE two CREATE ()") == (commit, [])
    assert send(commit, "USE two CREATE ()") == ("", [])
    assert send("/db/one/tx/commit", "USE two CREATE ()", "CREATE ()") == ("", ["Neo.ClientError.Request.Invalid"])
    commit, _ = send("/db/one/tx", "CREATE ()")
    assert send(commit, "USE two CREATE ()") == ("", ["Neo.ClientError.Request.Invalid"])

    begun = json.loads(connection.ask("/db/one/query/v2/tx", {})[1])["transaction"]["id"]
    assert connection.ask(f"/db/one/query/v2/tx/{begun}/commit", {"statement": "USE three CREATE ()"})[0] == 202
    assert [connection.rows(f"USE {name} {COUNT}") for name in ("one", "two", "three")] == [[[0]], [[2]], [[1]]]


def test_users_are_those_of_the_server():
    with temporary(Instance, password=PASSWORD) as server, driver_of(server) as admin:
        run(admin, "CREATE USER ada SET PASSWORD $password CHANGE NOT REQUIRED", password=PASSWORD)
        run(admin, "GRANT ROLE publisher TO ada")
        (node,) = run(admin, "CREATE (n) RETURN id(n)")
        with driver_of(server, "ada") as ada:
            assert code_of(ada, "CREATE DATABASE shop") == "Neo.ClientError.Security.Forbidden"
            run(admin, "CREATE DATABASE shop")
            run(admin, "ALTER USER ada SET HOME DATABASE shop")
            run(ada, "CREATE (:Order), (:Order)")
            assert run(admin, COUNT, "shop") == [2]
            assert run(ada, "SHOW HOME DATABASE") + run(ada, "SHOW DEFAULT DATABASE") == ["shop", "neo4j"]
            run(ada, "ALTER CURRENT USER SET PASSWORD FROM $old TO 'another password'", old=PASSWORD)
        looker = server.connect(basic("ada", "another password"))
        assert looker.ask("/user/ada/token", {})[0] == 201
        # From the second one on, such look-ups take a shortcut.
        assert [looker.ask(f"/db/data/node/{node}")[0] for _ in range(3)] == [200] * 3
        run(admin, "REVOKE ROLE publisher FROM ada", "shop")
        assert looker.ask(f"/db/data/node/{node}")[0] == 403
        server.end()
        with open(server.store + ".audit.jsonl") as audit:
            assert [json.loads(line)["user"] for line in audit if "CREATE DATABASE shop" in line] == ["ada", "neo4j"]


def test_the_edition_is_a_setting():
    with temporary(Instance, {"martlet.edition": "enterprise"}) as server, driver_of(server) as driver:
        assert run(driver, "CALL dbms.components() YIELD edition", "system") == ["enterprise"]
        assert json.loads(server.connect().ask("/")[1])["neo4j_edition"] == "enterprise"
        for text, database in ((COUNT, "system"), ("USE system CREATE ()", None)):
            assert code_of(driver, text, database) == "Neo.ClientError.Statement.SemanticError"
        assert query_api(server.connect(), "system", COUNT)[0] == 400
        assert run(driver, "SHOW USER PRIVILEGES YIELD action WHERE action = 'write' RETURN count(*)") == [2]
        run(driver, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'", "system")
