"""The commands in a cluster: they are in force at every member when they return."""

import concurrent.futures
import json
import os

import neo4j
import pytest
from clients import COUNT, NOT_FOUND, UNAVAILABLE, at_rest, code_of, driver_of, in_order, martlet, masters, run
from harness import PROGRAM, Members, basic, until


@pytest.fixture(scope="module")
def members(tmp_path_factory):
    directory = tmp_path_factory.mktemp("cluster")
    settings = {"server.directories.import": directory}
    with Members(PROGRAM, str(directory), settings, password="first-secret") as members:
        members.directory = directory
        yield members
        assert all("FAULT" not in member.log() for member in members)


@pytest.fixture(scope="module")
def direct(members):
    """A driver for each member, which asks no other."""
    drivers = [driver_of(member, scheme="bolt") for member in members]
    yield drivers
    for driver in drivers:
        driver.close()


def test_the_first_commands_race_with_each_other_and_with_logins(members, direct):
    run(direct[0], "CREATE USER ada SET PASSWORD 'adas-secret' CHANGE NOT REQUIRED")
    run(direct[0], "GRANT ROLE reader TO ada")
    ada = basic("ada", "adas-secret")
    until("all know her", lambda: all(member.connect(ada).cypher(COUNT)[0] == 200 for member in members))
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        commands = [pool.submit(run, driver, f"CREATE DATABASE first{index}") for index, driver in enumerate(direct)]
        while not all(command.done() for command in commands):
            assert [member.connect(ada).cypher(COUNT)[0] for member in members] == [200] * 3
        for command in commands:
            command.result()
    assert [member.connect(ada).cypher("USE first1 " + COUNT)[0] for member in members] == [200] * 3


def test_a_new_database_is_written_through_every_member_at_once(direct):
    for index, driver in enumerate(direct):
        run(driver, "CREATE DATABASE $name", name=f"fresh{index}")
        for other in direct:
            run(other, "CREATE ()", f"fresh{index}")
        assert run(direct[-1], COUNT, f"fresh{index}") == [3]


def test_masters_are_spread_and_drivers_are_sent_to_them(members, direct):
    names = [f"spread{index}" for index in range(3)]
    for name in names:
        run(direct[0], "CREATE DATABASE $name", name=name)
    until("each has one", lambda: sorted(masters(members[0]).get(name, 0) for name in names) == [1, 2, 3])
    at_rest(members)
    for name in names:
        master = members[masters(members[0])[name] - 1]
        for member, driver in zip(members, direct):
            (servers,) = run(driver, "CALL dbms.routing.getRoutingTable({}, $name) YIELD servers", name=name)
            roles = {entry["role"]: entry["addresses"] for entry in servers}
            assert [address.split(":")[1] for address in roles["WRITE"]] == [str(master.bolt)]
            assert len(roles["READ"]) == 2
            assert (member.connect().ask(f"/db/{name}/cluster/writable")[0] == 200) == (member is master)
            assert run(driver, f"SHOW DATABASE {name} YIELD currentStatus") == ["online"] * 3


def test_a_database_at_rest_takes_every_kind_of_request(members, direct):
    run(direct[0], "CREATE DATABASE sleepy")
    run(direct[0], "CREATE (:Counter {value: 0})", "sleepy")
    master = masters(members[0])["sleepy"] - 1
    for driver in (direct[master], direct[master - 1]):
        at_rest(members)
        with driver.session(database="sleepy") as session, session.begin_transaction() as transaction:
            transaction.run("MATCH (c:Counter) SET c.value = c.value + 1").consume()
    at_rest(members)
    # Each rest of another database takes a quarter of a lease at least. After four, the lease of this one is over.
    run(direct[0], "CREATE DATABASE timer")
    for _ in range(4):
        run(direct[0], "CREATE ()", "timer")
        at_rest(members)
    connection = members[master].connect()
    assert connection.ask("/db/sleepy/cluster/writable")[0] == 200
    connection.fields["X-HA-Read"] = "linearizable"
    status, answer = connection.ask("/db/sleepy/query/v2", {"statement": "MATCH (c:Counter) RETURN c.value"})
    assert (status, json.loads(answer)["data"]["values"]) == (202, [[2]])


def test_a_bookmark_is_awaited_in_the_database_that_use_names(direct):
    run(direct[0], "CREATE DATABASE causal")
    for number in range(1, 31):
        with direct[number % 3].session(database="causal") as session:
            session.run("CREATE ()").consume()
            bookmarks = session.last_bookmarks()
        with (
            direct[(number + 1) % 3].session(bookmarks=bookmarks) as session,
            session.begin_transaction() as transaction,
        ):
            assert transaction.run("USE causal " + COUNT).value() == [number]


def test_stop_alter_and_drop_hold_everywhere(members, direct):
    run(direct[0], "CREATE DATABASE shop")
    run(direct[1], "CREATE ()", "shop")
    run(direct[2], "STOP DATABASE shop")
    assert [code_of(driver, COUNT, "shop") for driver in direct] == [UNAVAILABLE] * 3
    run(direct[0], "START DATABASE shop")
    run(direct[1], "CREATE ()", "shop")
    run(direct[1], "ALTER DATABASE shop SET ACCESS READ ONLY")
    assert [member.connect().cypher("USE shop CREATE ()")[0] for member in members] == [403] * 3
    # A driver would try again for 30 s, in vain, with the code of a member that is not the master.
    refusal = "Neo.ClientError.General.WriteOnReadOnlyAccessDatabase"
    assert [code_of(driver, "CREATE ()", "shop") for driver in direct] == [refusal] * 3
    run(direct[2], "CREATE OR REPLACE DATABASE shop")
    assert [run(driver, COUNT, "shop") for driver in direct] == [[0]] * 3
    run(direct[0], "UNDROP DATABASE shop AS former")
    assert [run(driver, COUNT, "former") for driver in direct] == [[2]] * 3

    (number,) = run(direct[0], "CALL martlet.listDatabases() YIELD id, name WHERE name = 'former' RETURN id")
    run(direct[0], "DROP DATABASE former DESTROY DATA")
    assert [code_of(driver, COUNT, "former") for driver in direct] == [NOT_FOUND] * 3
    names = lambda: [name for member in members for name in os.listdir(member.store + ".databases")]
    until("its files are gone", lambda: not any(name.split(".")[0] == str(number) for name in names()))
    until("it is forgotten", lambda: number not in run(direct[0], "CALL martlet.listDatabases() YIELD id"))


def test_a_topology_is_taken_only_if_it_can_be_met(direct):
    run(direct[0], "CREATE DATABASE three TOPOLOGY 3 PRIMARIES 0 SECONDARIES")
    with pytest.raises(
        neo4j.exceptions.ClientError, match="needs 3 primaries and 1 secondaries, and there are members"
    ):
        run(direct[0], "CREATE DATABASE four TOPOLOGY 3 PRIMARIES 1 SECONDARY")
    with pytest.raises(neo4j.exceptions.ClientError, match="every member holds the default database: say TOPOLOGY 3"):
        run(direct[0], "ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY")


def test_a_backup_of_one_database_seeds_another(members, direct):
    run(direct[0], "CREATE DATABASE source")
    run(direct[0], "UNWIND range(1, 100) AS id CREATE ({id: id})", "source")
    words = ["--from", f"ha://127.0.0.1:{members[0].backup}", "--secret-file", members.secret]
    backup = martlet("backup", "--full", "--database", "source", *words, "--to", members.directory / "seed")
    assert backup.returncode == 0, backup.stderr
    run(direct[1], "CREATE DATABASE seeded OPTIONS {seedURI: 'file:///seed', txLogEnrichment: 'DIFF'}")
    assert [run(driver, COUNT, "seeded") for driver in direct] == [[100]] * 3
    run(direct[2], "CREATE ()", "seeded")
    assert (
        len(run(direct[2], "CALL db.cdc.earliest() YIELD id CALL db.cdc.query(id) YIELD event RETURN event", "seeded"))
        == 1
    )
    assert run(direct[0], COUNT, "source") == [100]


def test_a_backup_of_all_databases_begins_a_new_cluster(members, direct, tmp_path):
    run(direct[0], "CREATE DATABASE saved")
    run(direct[0], "CREATE ()", "saved")
    words = ["--from", f"single://127.0.0.1:{members[0].backup}", "--secret-file", members.secret]
    backup = martlet("backup", "--full", "--all-databases", *words, "--to", tmp_path / "all")
    assert backup.returncode == 0, backup.stderr
    restored = Members(PROGRAM, str(tmp_path), password="first-secret")
    restore = martlet("restore", "--all-databases", "--from", tmp_path / "all", "--to", restored[1].store)
    assert restore.returncode == 0, restore.stderr
    with restored:
        in_order(restored, ["saved"])
        assert [member.connect().rows("USE saved " + COUNT) for member in restored] == [[[1]]] * 3


def test_read_only_mode_and_drains_are_for_all_databases(members, direct):
    names = [f"mode{index}" for index in range(3)]
    for name in names:
        run(direct[0], "CREATE DATABASE $name", name=name)
    at_rest(members)
    operator = members.master().connect()
    assert operator.ask("/db/manage/server/ha/read-only", {"read_only": True})[0] == 204
    assert {member.connect().cypher(f"USE {name} CREATE ()")[0] for member in members for name in names} == {403}
    assert operator.ask("/db/manage/server/ha/read-only", {"read_only": False})[0] == 204
    for driver, name in zip(direct, names):
        run(driver, "CREATE ()", name)

    at_rest(members)
    drained = members.index(members.slave()) + 1
    assert operator.ask("/db/manage/server/ha/hold-drain", {"id": drained, "held": True})[0] == 204
    until("it is master of none", lambda: drained not in masters(members[drained - 1]).values())
    in_order(members, names)
    assert operator.ask("/db/manage/server/ha/hold-drain", {"id": drained, "held": False})[0] == 204
