"""An alias switches the clients of a cluster to another database in one step."""

import signal

from clients import UNSUPPORTED, code_of, driver_of, holders, run
from harness import PROGRAM, Members, until

COLOUR = "MATCH (n) RETURN n.colour"


def succeeds(member, text):
    return "errors" not in member.connect().ask("/db/system/query/v2", {"statement": text})[1]


def test_clients_of_every_member_follow_an_alias(tmp_path):
    with Members(PROGRAM, str(tmp_path), {"martlet.security.password_cost": 10}, "correct horse") as members:
        with driver_of(members[0]) as admin, driver_of(members[0], "ada", "adas secret") as ada:
            for name in ("blue", "green"):
                run(admin, f"CREATE DATABASE {name} TOPOLOGY 1 PRIMARY")
                run(admin, "CREATE ({colour: $name})", name, name=name)
            run(admin, "CREATE ALIAS shop FOR DATABASE blue")
            run(admin, "CREATE USER ada SET PASSWORD 'adas secret' CHANGE NOT REQUIRED SET HOME DATABASE shop")
            for command in (
                "CREATE ROLE tenant",
                "GRANT MATCH {*} ON HOME GRAPH TO tenant",
                "GRANT ROLE tenant TO ada",
            ):
                run(admin, command)
            assert run(ada, COLOUR) == run(admin, COLOUR, "shop") == ["blue"]
            assert code_of(ada, "ALTER ALIAS shop SET DATABASE TARGET green") == "Neo.ClientError.Security.Forbidden"
            (lost,) = holders(admin, "blue")

        # The alias also leaves a database that has no master any more.
        members[lost - 1].end(signal.SIGKILL)
        others = [member for member in members if member is not members[lost - 1]]
        with driver_of(others[0]) as admin:
            admin.execute_query("ALTER ALIAS shop SET DATABASE TARGET green")
        for member in others:
            with driver_of(member, "ada", "adas secret", scheme="bolt") as ada:
                assert run(ada, COLOUR) == run(ada, COLOUR, "shop") == ["green"]
            assert '"green"' in member.connect().ask("/db/shop/query/v2", {"statement": COLOUR})[1]


def test_a_cluster_at_version_6_has_none(tmp_path):
    with Members(PROGRAM, str(tmp_path), {"ha.protocol_version": 6}) as members:
        with driver_of(members[0]) as driver:
            run(driver, "CREATE DATABASE blue")
            assert code_of(driver, "CREATE ALIAS shop FOR DATABASE blue") == UNSUPPORTED
        for member in members:
            member.end()
            member.configure({"ha.protocol_version": 7})
            member.start()
            members.whole()
        create = "CREATE ALIAS shop IF NOT EXISTS FOR DATABASE blue"
        until("the master of system has read the last member's version", lambda: succeeds(members[0], create))
        with driver_of(members[0]) as driver:
            assert run(driver, COLOUR, "shop") == []
