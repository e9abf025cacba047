"""Several databases while members die, return and join, and clusters that begin from other installations."""

import json
import os
import shutil
import signal
import subprocess

import pytest
from clients import (
    COUNT,
    UNAVAILABLE,
    UNSUPPORTED,
    at_rest,
    code_of,
    driver_of,
    in_order,
    martlet,
    masters,
    run,
    voters,
)
from etcd import with_etcd
from harness import PROGRAM, Members, temporary, until

NAMES = ["alpha", "beta", "gamma"]


def fill(members):
    connection = members[0].connect()
    for name in NAMES:
        connection.rows(f"CREATE DATABASE {name}")
        connection.rows(f"USE {name} CREATE (:Kept {{name: '{name}'}})")


def kept(member):
    return [member.connect().rows(f"USE {name} MATCH (n:Kept) RETURN n.name")[0][0] for name in NAMES]


def lose_a_member_at_rest(members):
    fill(members)
    at_rest(members)
    members[0].end(signal.SIGKILL)
    # No client asks for these databases meanwhile.
    until("all go on without it", lambda: all(voters(members[1]).get(name) == 2 for name in NAMES))
    in_order(members[1:], NAMES)
    connection = members[1].connect()
    for name in NAMES:
        connection.rows(f"USE {name} CREATE ()")
    connection.rows("CREATE DATABASE meanwhile")
    connection.rows("CREATE DATABASE brief")
    connection.rows("DROP DATABASE gamma DESTROY DATA")
    listed = lambda: connection.rows("CALL martlet.listDatabases() YIELD name")
    until("the catalog has forgotten it", lambda: ["gamma"] not in listed())

    members[0].start().ready()
    in_order(members, ["alpha", "beta", "meanwhile"])
    assert members[0].connect().rows("USE alpha " + COUNT) == [[2]]
    files = lambda: os.listdir(members[0].store + ".databases")
    until("it has removed what was dropped", lambda: not any(name.split(".")[0] == "4" for name in files()))


def test_a_member_dies_while_its_databases_rest():
    with temporary(Members) as members:
        lose_a_member_at_rest(members)


def test_the_same_with_etcd(tmp_path):
    with with_etcd(tmp_path) as (members, _):
        lose_a_member_at_rest(members)


def test_a_member_that_has_heard_no_coordinator_knows_that_it_is_one_of_several(tmp_path):
    identity = "CALL db.info() YIELD id RETURN id"
    with with_etcd(tmp_path) as (members, etcd):
        fill(members)
        slave = members.slave()
        own_id = str(slave.settings["ha.server_id"])
        stores = {name: slave.connect().rows(f"USE {name} {identity}") for name in ("neo4j", "alpha")}
        slave.end()
        etcd.kill()
        etcd.wait()
        slave.start().ready()

        connection = slave.connect()
        for name, store in stores.items():
            assert connection.rows(f"USE {name} {identity}") == store
            assert [own_id] in connection.rows(f"SHOW DATABASE {name} YIELD serverID")
        assert [own_id] in connection.rows("SHOW SERVERS YIELD name")
        with driver_of(slave, scheme="bolt") as driver:
            assert code_of(driver, "CREATE DATABASE placed TOPOLOGY 3 PRIMARIES") == UNAVAILABLE


def test_restarts_and_a_new_disk_keep_all_databases():
    with temporary(Members, password="first-secret") as members:
        fill(members)
        for member in members:
            member.end()
            assert member.process.returncode == 0, member.log()
            other = next(one for one in members if one is not member)
            # It has handed over, so nobody waits for an election.
            for name in NAMES:
                other.connect().rows(f"USE {name} CREATE ()")
            member.start().ready()
            in_order(members, [*NAMES, "neo4j", "system"])

        members[2].end(signal.SIGKILL)
        for name in os.listdir(members[2].directory):
            if name.startswith("graph.db") and name != "graph.db.coordinator":
                subprocess.run(["rm", "-r", f"{members[2].directory}/{name}"], check=True)
        members[2].start().ready()
        in_order(members, NAMES)
        assert kept(members[2]) == NAMES

        for member in members:
            member.end(signal.SIGKILL)
        for member in members:
            member.start()
        members.whole()
        in_order(members, NAMES)
        assert [kept(member) for member in members] == [NAMES] * 3


def test_a_member_joins_before_its_start_has_returned(tmp_path):
    library = tmp_path / "slowwake.so"
    source = os.path.join(os.path.dirname(__file__), "slowwake.c")
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, source], check=True)
    with Members(PROGRAM, str(tmp_path)) as members:
        fill(members)
        slave = members.slave()
        slave.end()
        slave.environment = os.environ | {"LD_PRELOAD": str(library)}
        slave.start().ready()
        assert kept(slave) == NAMES


def test_a_database_that_fails_at_one_member_stops_no_other():
    with temporary(Members) as members:
        fill(members)
        members[0].end()
        state = members[0].store + ".databases/2.member"
        with open(state, "r+b") as file:
            file.write(b"torn")
        members[0].start().ready()
        in_order(members, NAMES[1:])
        connection = members[0].connect()
        connection.rows("USE beta CREATE ()")
        members[1].connect().rows("USE alpha CREATE ()")
        problem = lambda: json.loads(connection.ask("/hastatus")[1]).get("problem")
        until("the status tells", lambda: problem() == "the database alpha is not open here")
        assert martlet("cluster", "status", "--check", "--from", f"127.0.0.1:{members[1].http}").returncode == 1
        assert "not a member's state" in members[0].log()
        os.remove(state)
        in_order(members, NAMES)


def test_operators_remove_a_member_and_go_on_without_another():
    with temporary(Members) as members:
        fill(members)
        at_rest(members)
        master = members.master()
        removed = members.slave()
        body = {"id": removed.settings["ha.server_id"]}
        assert master.connect().ask("/db/manage/server/ha/remove-member", body)[0] == 204
        removed.process.wait(60)
        shown = lambda: master.connect().rows("SHOW DATABASES YIELD name RETURN count(*)")
        until("it has left all databases", lambda: shown() == [[2 * (len(NAMES) + 2)]])

        # Without the coordinators' state, the member that is left founds all databases anew.
        for member in members:
            member.end(signal.SIGKILL)
        os.remove(master.store + ".coordinator")
        master.configure({"ha.coordinators": master.settings["ha.coordinator"]})
        master.start().ready()
        in_order([master], NAMES)
        assert kept(master) == NAMES
        master.connect().rows("USE alpha CREATE ()")


def test_a_take_over_is_for_all_databases(tmp_path):
    members = Members(PROGRAM, str(tmp_path))
    # The only coordinator is in the member that will be left.
    for member in members[1:]:
        del member.settings["ha.coordinator"]
    for member in members:
        member.configure({"ha.coordinators": members[0].settings["ha.coordinator"]})
    with members:
        fill(members)
        for member in members[1:]:
            member.end(signal.SIGKILL)
        connection = members[0].connect()
        take_over = lambda: connection.ask("/db/manage/server/ha/take-over", {"accept_loss": True})
        until("all have a master", lambda: take_over() and masters(members[0]).keys() >= {*NAMES, "neo4j", "system"})
        in_order(members[:1], NAMES)
        assert kept(members[0]) == NAMES
        for name in NAMES:
            connection.rows(f"USE {name} CREATE ()")


def test_a_server_with_several_databases_becomes_a_cluster(server, tmp_path):
    fill([server])
    server.end()
    members = Members(PROGRAM, str(tmp_path))
    for suffix in ("", ".databases"):
        shutil.copytree(server.store + suffix, members[0].store + suffix)
    with members:
        in_order(members, NAMES)
        assert kept(members[2]) == NAMES
        members[1].connect().rows("CREATE DATABASE more")


def test_a_default_database_that_is_restored_alone_goes_on_alone(server, tmp_path):
    fill([server])
    server.end()
    members = Members(PROGRAM, str(tmp_path), {"ha.protocol_version": 6})
    shutil.copytree(server.store, members[0].store)
    with members:
        assert any("It goes on alone" in member.log() for member in members)
        assert set(masters(members[0])) == {"neo4j", "system"}
        with driver_of(members[0]) as driver:
            assert code_of(driver, "CREATE DATABASE shop") == UNSUPPORTED


@pytest.mark.parametrize("version", [5, 6])
def test_an_existing_cluster_needs_its_operators_word_and_the_newest_protocol(version):
    settings = {"ha.protocol_version": version, "martlet.databases.allow_commands": "true"}
    with temporary(Members, settings) as members, driver_of(members[0]) as driver:
        if version == 6:
            run(driver, "CREATE DATABASE shop")
        else:
            assert code_of(driver, "CREATE DATABASE shop") == UNSUPPORTED
            assert "ha.protocol_version=6" in members[0].connect().cypher("CREATE DATABASE shop")[1]
