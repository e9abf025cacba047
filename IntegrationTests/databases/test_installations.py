"""Who may create databases, and what stays after kills."""

import concurrent.futures
import random
import shutil
import signal
import threading

import neo4j
from clients import COUNT, UNSUPPORTED, code_of, driver_of, run
from harness import PROGRAM, Instance, temporary, until


def test_an_existing_store_refuses_until_its_operator_allows_it(server, tmp_path):
    server.end()
    moved = Instance(PROGRAM, str(tmp_path / "moved"))
    shutil.copytree(server.store, moved.store)
    with moved, driver_of(moved) as driver:
        assert code_of(driver, "CREATE DATABASE shop") == UNSUPPORTED
        assert run(driver, COUNT, "system") == [0]
        assert "martlet.databases.allow_commands=true" in moved.connect().cypher("DROP DATABASE shop")[1]
    moved.configure({"martlet.databases.allow_commands": "true"})
    with moved, driver_of(moved) as driver:
        run(driver, "CREATE DATABASE shop")
    moved.configure({"martlet.databases.allow_commands": "false"})
    with moved, driver_of(moved) as driver:
        assert code_of(driver, "DROP DATABASE shop") == UNSUPPORTED
        assert run(driver, COUNT, "shop") == [0]


def test_neo4js_keys_close_databases_to_writes():
    keys = {"default_to_read_only": "true", "writable": "neo4j,open,both", "read_only": "both"}
    with temporary(Instance, {f"server.databases.{key}": value for key, value in keys.items()}) as server:
        connection = server.connect()
        for name in ("open", "both", "other"):
            connection.rows(f"CREATE DATABASE {name}")
        connection.rows("ALTER DATABASE both SET ACCESS READ WRITE")
        statuses = [connection.cypher(f"USE {name} CREATE ()")[0] for name in ("neo4j", "open", "both", "other")]
        assert statuses == [200, 200, 403, 403]


def test_no_write_is_lost_or_misplaced_between_kills(server):
    """One name is dropped and used again all the time. Each of its databases has its own id, which its nodes carry."""
    seed = random.randrange(1 << 30)
    print("seed", seed)
    chance, is_over, acknowledged = random.Random(seed), threading.Event(), []
    write = "CALL db.info() YIELD id CREATE (:W {store: id, number: $number}) RETURN id"

    def keep_trying(action):
        with driver_of(server, scheme="bolt") as driver:
            number = 0
            while not is_over.wait(0.001):
                number += 1
                try:
                    action(driver, number)
                except (neo4j.exceptions.DriverError, neo4j.exceptions.TransientError, OSError):
                    pass
                except neo4j.exceptions.ClientError as error:
                    assert error.code.endswith("DatabaseNotFound"), error

    def writer(name):
        return lambda driver, number: acknowledged.append((run(driver, write, name, number=number)[0], number))

    def replace(driver, _):
        count = len(acknowledged)
        run(driver, "CREATE OR REPLACE DATABASE churn")
        until("some more is written", lambda: is_over.is_set() or len(acknowledged) > count + 20)

    with driver_of(server) as driver:
        run(driver, "CREATE DATABASE steady")
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        clients = [pool.submit(keep_trying, action) for action in (writer("steady"), writer("churn"), replace)]
        try:
            for _ in range(6):
                goal = len(acknowledged) + chance.randrange(20, 120)
                until("enough is written", lambda goal=goal: len(acknowledged) >= goal)
                server.end(signal.SIGKILL)
                server.start().ready()
        finally:
            is_over.set()
        for client in clients:
            client.result()

    found = set()
    with driver_of(server) as driver:
        dropped_count = len(
            run(driver, "CALL martlet.listDatabases() YIELD state WHERE state = 'dropped' RETURN state")
        )
        names = [f"former{number}" for number in range(dropped_count)]
        for name in names:
            run(driver, f"UNDROP DATABASE churn AS {name}")
        run(driver, "CREATE DATABASE churn IF NOT EXISTS")
        for name in ["steady", "churn", *names]:
            (store,) = run(driver, "CALL db.info() YIELD id", name)
            written = set(map(tuple, run(driver, "MATCH (n:W) RETURN [n.store, n.number]", name)))
            assert {own for own, _ in written} <= {store}
            found |= written
    assert dropped_count > 1 and set(acknowledged) <= found
