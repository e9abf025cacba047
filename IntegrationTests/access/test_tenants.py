"""Roles of one's own with several databases, and in a cluster."""

import signal

import neo4j
import pytest
from conftest import CHEAP, PASSWORD
from harness import PROGRAM, Members, until
from roles import make_restricted, session_of

COUNT = "MATCH (n) RETURN count(n)"


def test_a_tenant_has_one_database_and_not_the_next_of_its_name(server):
    admin = server.connect()
    # This role is made in the default store, and moves to system with the users.
    ada = server.connect(make_restricted(server))
    for name in ("first", "second"):
        admin.rows(f"CREATE DATABASE {name}")
        admin.rows(f"USE {name} CREATE (:Own)")
    for privilege in ("ALL ON DATABASE first", "ALL ON GRAPH first", "STOP ON DATABASE first"):
        admin.rows(f"GRANT {privilege} TO ada")
    admin.rows("ALTER USER ada SET HOME DATABASE first")
    with session_of(server) as session:
        assert session.run("CREATE (:More) WITH 1 AS one " + COUNT).value() == [2]
    assert ada.rows("SHOW DATABASES YIELD name") == [["first"], ["system"]]
    statuses = lambda name: [ada.cypher(f"USE {name} {COUNT}")[0], ada.ask(f"/db/{name}/export")[0]]
    assert [statuses(name) for name in ("first", "second", "neo4j")] == [[200, 200], [403, 403], [403, 403]]
    assert ada.cypher("STOP DATABASE second")[0] == 403
    ada.rows("STOP DATABASE first")
    assert ada.cypher("START DATABASE first")[0] == 403

    admin.rows("ALTER USER ada REMOVE HOME DATABASE")
    admin.rows("CREATE OR REPLACE DATABASE first")
    assert statuses("first") == [403, 403] and admin.rows("SHOW ROLE ada PRIVILEGES") == []
    admin.rows("UNDROP DATABASE first AS former")
    admin.rows("RENAME ROLE ada TO tenant")
    server.end(signal.SIGKILL)
    server.start().ready()
    ada.close()
    assert ada.rows(f"USE former {COUNT}") == [[2]]


def test_a_renamed_user_keeps_her_denials(server):
    make_restricted(server, "DENY TRAVERSE ON GRAPH * NODES Vault")
    admin = server.connect()
    for text in ("GRANT ROLE reader TO ada", "CREATE (:Vault), ()", "RENAME USER ada TO bo"):
        admin.rows(text)
    with session_of(server, "bo") as session:
        assert session.run("MATCH (n:Vault) RETURN count(n)").value() == [0]


def test_privileges_hold_at_every_member_and_not_at_one_that_is_cut_off(tmp_path):
    settings = CHEAP | {"martlet.security.privileges_max_age": "3s"}
    with Members(PROGRAM, tmp_path, settings, PASSWORD) as members:
        admin = members[0].connect()
        admin.rows("CREATE DATABASE sales TOPOLOGY 1 PRIMARY")
        admin.rows("USE sales CREATE (:Open), (:Vault)")
        privileges = ["GRANT ACCESS ON DATABASE sales", "GRANT ALL ON GRAPH sales"]
        ada = make_restricted(members[0], *privileges)
        for member in members:
            until("it serves her", lambda member=member: member.connect(ada).cypher(f"USE sales {COUNT}")[0] == 200)
            assert "Vault" in member.connect(ada).ask("/db/sales/export")[1]
        admin.rows("DENY TRAVERSE ON GRAPH sales NODES Vault TO ada")
        for member in members:
            until("it is hidden", lambda member=member: member.connect(ada).rows(f"USE sales {COUNT}") == [[1]])
            with session_of(member, database="sales") as session:
                assert session.run(COUNT).value() == [1]

        left = members[0]
        with session_of(left, database="sales") as session:
            session.run(COUNT).consume()
            for member in members[1:]:
                member.freeze()
            until("it refuses her", lambda: "privileges_max_age" in left.connect(ada).cypher(f"USE sales {COUNT}")[1])
            with pytest.raises(neo4j.exceptions.TransientError):
                session.run(COUNT).consume()
        assert left.connect().cypher(COUNT)[0] == 200
        for member in members[1:]:
            member.process.send_signal(signal.SIGCONT)
        until("it serves her again", lambda: left.connect(ada).cypher(f"USE sales {COUNT}")[0] == 200)


def test_roles_wait_for_the_newest_protocol(tmp_path):
    with Members(PROGRAM, tmp_path, CHEAP | {"ha.protocol_version": 5}, PASSWORD) as members:
        for text in ("CREATE ROLE own", "DENY LOAD ON ALL DATA TO PUBLIC"):
            assert "Set ha.protocol_version=6" in members[0].connect().cypher(text)[1]
