"""`--from-bolt` with `--to`. A Martlet server stands in for Neo4j Enterprise."""

import json
import os
import subprocess

import pytest
from conftest import asking, refusal_of
from following import QUICK
from harness import PROGRAM, Instance
from test_over_bolt import GRAPH, PASSWORD, relay

ADMINISTRATION = [
    "CREATE DATABASE films",
    "CREATE ALIAS movies FOR DATABASE films",
    "CREATE DATABASE closed",
    "STOP DATABASE closed",
    "CREATE ROLE outsider",
    "GRANT ACCESS ON DATABASE films TO outsider",
    "GRANT MATCH {*} ON GRAPH films TO outsider",
    "DENY READ {budget} ON GRAPH films NODES Film TO outsider",
    "CREATE ROLE spy",
    "GRANT MATCH {*} ON GRAPH * TO spy",
    "DENY TRAVERSE ON GRAPH closed TO spy",
    "REVOKE LOAD ON ALL DATA FROM PUBLIC",
    "CREATE USER eve SET PASSWORD 'her own password' SET HOME DATABASE films",
    "GRANT ROLE outsider TO eve",
    "CREATE USER mallory SET PASSWORD 'his own password'",
    "GRANT ROLE reader, spy TO mallory",
]
WHOLE = "MATCH (n) OPTIONAL MATCH (n)-[r]->(m) RETURN id(n), labels(n), properties(n), id(r), properties(r), id(m)"


@pytest.fixture(scope="module")
def old(tmp_path_factory):
    with Instance(PROGRAM, str(tmp_path_factory.mktemp("old")), QUICK, PASSWORD) as server:
        films = ["CREATE (:Film {title: 'Up', budget: 175})"]
        for database, statements in [(None, GRAPH), ("system", ADMINISTRATION), ("films", films)]:
            with asking(server, database) as ask:
                for statement in statements:
                    ask(statement)
        yield server


@pytest.fixture
def new(tmp_path):
    with Instance(PROGRAM, str(tmp_path / "new"), QUICK, "of the new server") as server:
        yield server


def copy(port, new, *words):
    words = ["--json", "--from-bolt", f"bolt://127.0.0.1:{port}", "--to", f"bolt://{new.bolt_address}", *words]
    environment = os.environ | {"NEO4J_PASSWORD": PASSWORD, "MARTLET_PASSWORD": new.password}
    done = subprocess.run([PROGRAM, "import", *words], capture_output=True, text=True, env=environment, timeout=60)
    return json.loads(done.stdout) if done.stdout else done.stderr


def rows(server, statement, database=None):
    with asking(server, database) as ask:
        return sorted(ask(statement), key=repr)


def test_databases_roles_and_users_arrive(old, new):
    report = copy(old.bolt, new, "--all-databases", "--with-users")
    assert [entry["what"] for entry in report["left_out"]] == [
        "the database closed",
        "DENY TRAVERSE ON GRAPH `closed` NODE * TO `spy`",
        "DENY TRAVERSE ON GRAPH `closed` RELATIONSHIP * TO `spy`",
        "all roles of mallory",
        "passwords",
    ], report
    for database in ["neo4j", "movies"]:
        for statement in [WHOLE, "SHOW CONSTRAINTS YIELD createStatement", "SHOW INDEXES YIELD createStatement"]:
            assert rows(new, statement, database) == rows(old, statement, database)
    privileges = "SHOW ROLES outsider, PUBLIC PRIVILEGES AS COMMANDS"
    assert rows(new, privileges) == rows(old, privileges)
    users = {
        name: (set(roles) - {"PUBLIC"}, *rest)
        for name, roles, *rest in rows(new, "SHOW USERS YIELD user, roles, suspended, home")
    }
    assert users["eve"] == ({"outsider"}, True, "films") and users["mallory"] == (set(), True, None)
    rows(new, "ALTER USER eve SET PASSWORD 'a new password' CHANGE NOT REQUIRED SET STATUS ACTIVE")
    assert refusal_of(new, "eve", "a new password", "MATCH (f:Film) RETURN 1 / coalesce(f.budget - 175, 1)") is None
    assert len(copy(old.bolt, new, "--all-databases")["notes"]) == 2


def test_a_copy_beside_a_writer_stays_closed_and_can_be_repeated(old, new):
    change = lambda: rows(old, "MATCH (t:Thing {id: 1}) SET t.isChanged = true")
    with relay(old.bolt, byte_count=100_000, meanwhile=change) as port:
        assert "has committed during the copy" in copy(port, new)
    assert refusal_of(new, "neo4j", new.password) == "WriteOnReadOnlyAccessDatabase"
    report = copy(old.bolt, new)
    assert report["left_out"] == [] and rows(new, WHOLE) == rows(old, WHOLE)
    assert [entry["what"] for entry in report["left_beside"]] == [
        "the database closed",
        "the database films",
        "users and roles",
    ]
