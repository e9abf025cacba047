"""TEXT and POINT indexes and property type constraints, in a cluster and on disk."""

import signal
import subprocess

import neo4j
import pytest
from harness import PROGRAM, Instance, Members, until

RULES = [
    "CREATE TEXT INDEX `words` FOR (n:`A`) ON (n.`v`)",
    "CREATE POINT INDEX `places` FOR ()-[r:`R`]-() ON (r.`v`)",
    "CREATE CONSTRAINT `typed` FOR (n:`A`) REQUIRE (n.`v`) IS :: STRING | LIST<DATE NOT NULL>",
]


def rules(server):
    return {
        row[0]
        for kind in ("INDEXES", "CONSTRAINTS")
        for row in server.connect().rows(f"SHOW {kind} YIELD createStatement")
    }


def test_they_need_every_member_to_know_them(tmp_path):
    members = Members(PROGRAM, str(tmp_path), {"ha.protocol_version": 5})
    members[2].configure({"ha.protocol_version": 4})
    with members:
        assert "members 3 do not agree to version 5" in str(members.master().connect().cypher(RULES[0]))
        members[2].end()
        members[2].configure({"ha.protocol_version": 5})
        members[2].start()
        slave = members.whole().slave().connect()
        until("the master knows of the upgrade", lambda: slave.cypher(RULES[0])[0] == 200)
        for rule in RULES[1:]:
            slave.rows(rule)
        until("all have them", lambda: all(rules(member) == set(RULES) for member in members))
        assert "to be of type STRING" in str(slave.cypher("CREATE (:A {v: 1})"))


def test_they_are_recovered_and_exported(tmp_path):
    with Instance(PROGRAM, str(tmp_path)) as server:
        for rule in RULES:
            server.connect().rows(rule)
        for ending in (signal.SIGKILL, signal.SIGTERM):
            server.end(ending)
            assert rules(server.start().ready()) == set(RULES)
        script = subprocess.check_output([PROGRAM, "export", server.url, "--to", "-", "--format", "cypher"], text=True)
        assert all(words in script for words in ("TEXT INDEX", "POINT INDEX", "IS :: STRING | LIST<DATE NOT NULL>"))


def test_a_new_constraint_holds_at_once_on_a_slave(tmp_path):
    with (
        Members(PROGRAM, str(tmp_path)) as members,
        neo4j.GraphDatabase.driver("bolt://" + members.slave().bolt_address) as driver,
        driver.session() as session,
    ):
        for number in range(20):
            session.run(f"CREATE CONSTRAINT FOR (n:L{number}) REQUIRE n.k IS UNIQUE").consume()
            with session.begin_transaction() as transaction:
                transaction.run(f"CREATE (:L{number} {{k: 1}})").consume()
            with pytest.raises(neo4j.exceptions.ConstraintError), session.begin_transaction() as transaction:
                transaction.run(f"CREATE (:L{number} {{k: 2}}), (:L{number} {{k: 1}})").consume()
