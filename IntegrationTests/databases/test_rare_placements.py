"""Databases with a topology under other settings, and when their members are lost. These run in `make soak`."""

import contextlib
import signal

import neo4j
import pytest
from clients import COUNT, NOT_FOUND, code_of, copies, driver_of, holders, martlet, masters, run
from etcd import with_etcd
from harness import PROGRAM, Members, until
from test_placement import operate, writing

FILL = "UNWIND range(1, 100) AS id CREATE ({id: id})"


def move_while_writing(members):
    with driver_of(members[0], scheme="bolt") as driver:
        run(driver, "CREATE DATABASE sales")
        with writing(members, ["sales"]):
            for primary_count, secondary_count in ((1, 0), (2, 1), (1, 1), (3, 0)):
                topology = f"{primary_count} PRIMARIES {secondary_count} SECONDARIES"
                run(driver, f"ALTER DATABASE sales SET TOPOLOGY {topology}")
                assert len(holders(driver, "sales")) == primary_count + secondary_count
    assert all("FAULT" not in member.log() for member in members)


def test_moves_with_etcd(tmp_path):
    with with_etcd(tmp_path) as (members, _):
        move_while_writing(members)


def test_moves_with_optimistic_commits(tmp_path):
    with Members(PROGRAM, str(tmp_path), {"ha.commit_mode": "optimistic"}) as members:
        move_while_writing(members)


def test_a_topology_below_the_least_sync_set_is_refused(tmp_path):
    with Members(PROGRAM, str(tmp_path), {"ha.sync_set_min": 2}) as members, driver_of(members[0]) as driver:
        with pytest.raises(neo4j.exceptions.ClientError, match="cannot have 1 primaries: ha.sync_set_min"):
            run(driver, "CREATE DATABASE sales TOPOLOGY 1 PRIMARY")
        run(driver, "CREATE DATABASE sales TOPOLOGY 2 PRIMARIES")
        run(driver, FILL, "sales")


def test_the_last_primary_takes_over_and_the_lost_copies_are_replaced(tmp_path):
    with Members(PROGRAM, str(tmp_path), count=5) as members, driver_of(members[0], scheme="bolt") as driver:
        for name in ("other", "sales"):
            run(driver, f"CREATE DATABASE {name} TOPOLOGY 3 PRIMARIES")
        assert holders(driver, "sales") == [1, 4, 5]
        run(driver, FILL, "sales")
        until("the first member has it all", lambda: run(driver, COUNT, "sales") == [100])
        for lost in members[3:]:
            lost.end(signal.SIGKILL)
            members.remove(lost)
        members.master()

        status = lambda: members[0].connect().ask("/hastatus")[1]
        until("it misses the master", lambda: "sales takes no writes here" in status())

        def takes_over():
            done = martlet("cluster", "take-over", "--yes", "--from", f"127.0.0.1:{members[0].http}")
            assert done.returncode == 0 or "still electing a master: repeat" in done.stderr, done.stderr
            return done.returncode == 0

        until("the election is given up", takes_over)
        run(driver, "CREATE ()", "sales")
        for number in ("4", "5"):
            operate(members, "remove-member", number)
        until("its copies are replaced", lambda: holders(driver, "sales") == [1, 2, 3])
        assert run(driver, COUNT, "sales") == [101]


def test_a_secondary_gives_the_seed_when_the_only_primary_is_lost(tmp_path):
    settings = {"server.directories.import": tmp_path}
    with Members(PROGRAM, str(tmp_path), settings) as members, driver_of(members[1], scheme="bolt") as driver:
        run(driver, "CREATE DATABASE sales TOPOLOGY 1 PRIMARY 1 SECONDARY")
        assert copies(driver, "sales") == {1: ("primary", "online"), 2: ("secondary", "online")}
        run(driver, FILL, "sales")
        until("the secondary has it all", lambda: run(driver, COUNT, "sales") == [100])
        members.pop(0).end(signal.SIGKILL)
        members.master()

        words = ["--full", "--database", "sales", "--from", f"single://127.0.0.1:{members[0].backup}"]
        backup = martlet("backup", *words, "--to", tmp_path / "seed")
        assert backup.returncode == 0, backup.stderr
        run(driver, "CREATE OR REPLACE DATABASE sales TOPOLOGY 2 PRIMARIES OPTIONS {seedURI: 'file:///seed'}")
        assert run(driver, COUNT, "sales") == [100]


@contextlib.contextmanager
def just_after_a_death(directory):
    """Members with a seed and a database at the first one, and the member that has died."""
    with Members(PROGRAM, str(directory), {"server.directories.import": directory}) as members:
        words = ["--full", "--from", f"single://127.0.0.1:{members[0].backup}", "--to", directory / "seed"]
        assert martlet("backup", *words).returncode == 0
        members[0].connect().rows("CREATE DATABASE first TOPOLOGY 1 PRIMARY")
        # It has no mastership, so the next command comes before anybody misses it.
        lost = next(one for one in members[1:] if one.settings["ha.server_id"] not in masters(members[0]).values())
        lost.end(signal.SIGKILL)
        yield members, lost


@pytest.mark.parametrize("options", ["", "OPTIONS {seedURI: 'file:///seed'}"])
def test_a_creation_waits_for_no_member_that_has_just_died(tmp_path, options):
    with just_after_a_death(tmp_path) as (members, lost), driver_of(members[0], scheme="bolt") as driver:
        run(driver, f"CREATE DATABASE sales TOPOLOGY 2 PRIMARIES {options}")
        assert lost.settings["ha.server_id"] not in holders(driver, "sales")
        run(driver, FILL, "sales")


def test_a_creation_without_members_ends_and_names_them(tmp_path):
    with just_after_a_death(tmp_path) as (members, lost), driver_of(members[0], scheme="bolt") as driver:
        creation = "CREATE DATABASE sales TOPOLOGY 2 PRIMARIES 1 SECONDARY OPTIONS {seedURI: 'file:///seed'}"
        # The first member has a database, so the other two become the primaries. The seed goes to the one that is left.
        (left,) = (one for one in members[1:] if one is not lost)
        assert "are not heard, and no others are free" in left.connect().cypher(creation)[1]
        lost.start().ready()
        assert holders(driver, "sales") == [1, 2, 3]


def test_a_drop_holds_at_a_master_that_was_silent_meanwhile(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members, driver_of(members[1], scheme="bolt") as driver:
        run(driver, "CREATE DATABASE sales TOPOLOGY 1 PRIMARY")
        assert holders(driver, "sales") == [1]
        with driver_of(members[0], scheme="bolt") as at_holder:
            run(at_holder, FILL, "sales")
            members[0].freeze()
            until("it is dropped", lambda: members[1].connect().cypher("DROP DATABASE sales IF EXISTS")[0] == 200)
            members[0].process.send_signal(signal.SIGCONT)
            with pytest.raises(neo4j.exceptions.Neo4jError):
                run(at_holder, "CREATE ()", "sales")
            until("it knows", lambda: code_of(at_holder, "CREATE ()", "sales") == NOT_FOUND)
