"""`--from-bolt`. A Martlet server stands in for Neo4j."""

import contextlib
import os
import socket
import threading

import pytest
from conftest import Import, asking, content
from harness import PROGRAM, Instance, free_ports

PASSWORD = "of the old server"
GRAPH = [
    "CREATE CONSTRAINT key FOR (p:Person) REQUIRE p.id IS NODE KEY",
    "CREATE CONSTRAINT since FOR ()-[k:KNOWS]-() REQUIRE k.since IS NOT NULL",
    "CREATE CONSTRAINT kind FOR (p:Person) REQUIRE p.name IS :: STRING | LIST<ZONED DATETIME NOT NULL>",
    "CREATE INDEX names FOR (p:Person) ON (p.name, p.id)",
    "UNWIND range(1, 5000) AS i CREATE (:Person {id: i, name: 'p' + i})-[:KNOWS {since: i}]->(:Thing:Other {id: i})",
    "MATCH (p:Person) WHERE p.id % 3 = 0 DETACH DELETE p",
    "CREATE ({at: datetime('2020-10-25T02:30+01:00[Europe/Berlin]'), days: [date('2020-01-01')], where: point({x: 1, y: 2})})",
    "CREATE USER ada SET PASSWORD 'her own password'",
    "GRANT ROLE admin TO ada",
]


@pytest.fixture(scope="module")
def old(tmp_path_factory):
    with (
        Instance(PROGRAM, str(tmp_path_factory.mktemp("old")), password=PASSWORD) as server,
        asking(server) as server.ask,
    ):
        for statement in GRAPH:
            server.ask(statement)
        server.ask("CALL db.awaitIndexes()")
        yield server


@contextlib.contextmanager
def relay(port, offer=None, byte_count=1 << 40, meanwhile=None):
    """The port of a relay for one client. It may change what versions that offers, cut the answers off, or do something
    amid them."""

    def copy(source, target, left=1 << 40, then=None):
        with contextlib.suppress(OSError):
            while left > 0 and (data := source.recv(min(left, 1 << 16))):
                target.sendall(data)
                left -= len(data)
            if then:
                then()
                return copy(source, target)
            target.shutdown(socket.SHUT_RDWR)

    def serve():
        with listener.accept()[0] as client, socket.create_connection(("127.0.0.1", port)) as server:
            greeting = client.recv(20, socket.MSG_WAITALL)
            server.sendall(greeting[:4] + offer.ljust(16, b"\0") if offer else greeting)
            threading.Thread(target=copy, args=(client, server), daemon=True).start()
            copy(server, client, byte_count, meanwhile)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        yield listener.getsockname()[1]


def imported(tmp_path, port, **environment):
    return Import(
        tmp_path,
        "--from-bolt",
        f"neo4j://127.0.0.1:{port}",
        env=os.environ | {"NEO4J_PASSWORD": PASSWORD} | environment,
    )


@pytest.mark.parametrize("version", [b"\0\0\0\5", b"\0\0\4\4"])
def test_graph_schema_and_users_arrive(old, version, tmp_path):
    with relay(old.bolt, version) as port:
        done = imported(tmp_path, port)
    assert done.left_out == ["passwords"] and done.report["users"] == ["ada"]
    with done.served(password="of the new server") as new:
        assert content(new) == content(old)
        for table in ["SHOW CONSTRAINTS", "SHOW INDEXES"]:
            question = table + " YIELD name, createStatement ORDER BY name"
            assert new.ask(question) == old.ask(question)
        users = new.ask("SHOW USERS YIELD user, roles, suspended ORDER BY user")
        assert [(name, "admin" in roles, suspended) for name, roles, suspended in users] == [
            ("ada", True, True),
            ("neo4j", True, False),
        ]


def test_what_the_account_may_not_see_is_named(old, tmp_path):
    old.ask("CREATE USER bob SET PASSWORD 'his own password' CHANGE NOT REQUIRED")
    old.ask("GRANT ROLE reader TO bob")
    done = imported(tmp_path, old.bolt, NEO4J_USERNAME="bob", NEO4J_PASSWORD="his own password")
    old.ask("DROP USER bob")
    assert done.left_out == ["users"] and done.counts[1] == 3334


def test_a_commit_during_the_import_is_noticed(old, tmp_path):
    change = lambda: old.ask("MATCH (t:Thing {id: 1}) SET t.isChanged = true")
    with relay(old.bolt, byte_count=100_000, meanwhile=change) as port:
        done = imported(tmp_path, port)
    assert "transactions that were committed during the import" in done.left_out


def test_a_user_whose_denials_stay_behind_gets_no_role(old, tmp_path):
    for statement in [
        "CREATE USER eve SET PASSWORD 'her own password'",
        "CREATE ROLE outsider",
        "DENY TRAVERSE ON GRAPH * NODES Person TO outsider",
        "GRANT ROLE reader, outsider TO eve",
        "CREATE ROLE unused AS COPY OF reader",
        "CREATE DATABASE films",
    ]:
        old.ask(statement)
    done = imported(tmp_path, old.bolt)
    for statement in ["DROP USER eve", "DROP ROLE outsider", "DROP ROLE unused", "DROP DATABASE films"]:
        old.ask(statement)
    assert done.left_out == ["the role outsider of eve", "all roles of eve", "passwords"]
    assert done.left_beside == ["the user neo4j", "the role unused", "the database films"]
    with done.served(password="of the new server") as new:
        roles = dict(new.ask("SHOW USERS YIELD user, roles"))
    assert roles["eve"] == [] and "admin" in roles["ada"]


def test_failures_leave_no_store(old, tmp_path):
    assert "NEO4J_PASSWORD" in imported(tmp_path, old.bolt, NEO4J_PASSWORD="a wrong one").error
    assert "no server answers" in imported(tmp_path, free_ports(1)[0]).error
    with relay(old.bolt, byte_count=100_000) as port:
        assert "connection" in imported(tmp_path, port).error


def test_wrong_addresses_are_named(tmp_path):
    assert "bolt://" in Import(tmp_path, "--from-bolt", "http://127.0.0.1:1").error
    assert "no.pem" in Import(tmp_path, "--from-bolt", "bolt://127.0.0.1:1", "--tls-ca", tmp_path / "no.pem").error


def test_a_self_signed_certificate_is_accepted_only_on_request(old, tmp_path):
    environment = os.environ | {"NEO4J_PASSWORD": PASSWORD}
    assert Import(tmp_path, "--from-bolt", f"neo4j+ssc://127.0.0.1:{old.bolt}", env=environment).counts[1] == 3334
    assert "certificate" in Import(tmp_path, "--from-bolt", f"neo4j+s://127.0.0.1:{old.bolt}", env=environment).error
