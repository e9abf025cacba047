"""Databases move between members while they serve."""

import concurrent.futures
import contextlib
import signal
import threading

import neo4j
import pytest
from clients import COUNT, copies, driver_of, files_of, holders, in_order, martlet, run
from harness import PROGRAM, Members, until


@contextlib.contextmanager
def writing(members, names):
    """Writes to each database through each of these members, in statements that are not tried again. None may fail or be lost."""
    is_over = threading.Event()

    def write(driver, name):
        count = 0
        while not is_over.wait(0.01) or not count:
            run(driver, "CREATE (:Written)", name)
            count += 1
        return count

    with contextlib.ExitStack() as stack:
        drivers = [stack.enter_context(driver_of(member, scheme="bolt")) for member in members]
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(len(members) * len(names)))
        writers = {name: [pool.submit(write, driver, name) for driver in drivers] for name in names}
        try:
            yield
        finally:
            is_over.set()
        for name in names:
            count = sum(writer.result() for writer in writers[name])
            assert run(drivers[0], "MATCH (n:Written) WITH count(n) AS count CREATE () RETURN count", name) == [count]


def operate(members, *words):
    done = martlet("cluster", *words, "--from", f"127.0.0.1:{members[0].http}")
    assert done.returncode == 0, done.stdout + done.stderr


def test_a_change_of_topology_fails_no_write(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members, driver_of(members[0], scheme="bolt") as driver:
        run(driver, "CREATE DATABASE sales")
        run(driver, "UNWIND range(1, 1000) AS id CREATE ({id: id})", "sales")
        with writing(members, ["sales"]):
            for primary_count, secondary_count in ((1, 0), (2, 1), (1, 1)):
                topology = f"{primary_count} PRIMARIES {secondary_count} SECONDARIES"
                run(driver, f"ALTER DATABASE sales SET TOPOLOGY {topology}")
                held = holders(driver, "sales")
                roles = sorted(role for role, _ in copies(driver, "sales").values())
                assert roles == ["primary"] * primary_count + ["secondary"] * secondary_count
                having = lambda: [number for number in (1, 2, 3) if files_of(members[number - 1], driver, "sales")]
                until("only the holders have files", lambda held=held: having() == held)
        run(driver, "STOP DATABASE sales")
        with pytest.raises(neo4j.exceptions.ClientError, match="is stopped, and cannot move"):
            run(driver, "ALTER DATABASE sales SET TOPOLOGY 3 PRIMARIES")
        run(driver, "START DATABASE sales")
        assert run(driver, "MATCH (n) WHERE n.id > 0 RETURN count(n)", "sales") == [1000]
        assert all("FAULT" not in member.log() for member in members)


def test_databases_move_to_a_new_member_and_off_those_that_leave(tmp_path):
    names = ["one", "two", "three", "four"]
    members = Members(PROGRAM, str(tmp_path), {"initial.dbms.default_primaries_count": 2})
    for member, zone in zip(members, "aab"):
        member.configure({"ha.zone": zone})
    with members, driver_of(members[0], scheme="bolt") as driver:
        placed = lambda: [number for name in names for number in holders(driver, name)]
        for name in names:
            run(driver, f"CREATE DATABASE {name}")
        assert sorted(placed()) == [1, 1, 2, 2, 3, 3, 3, 3], "each has a copy in both zones"

        fourth = members.add()
        fourth.configure({"ha.zone": "b"})
        fourth.start().ready()
        with writing([members[0], fourth], names):
            planned = until("it can take copies", lambda: run(driver, "DRYRUN REALLOCATE DATABASES"))
            assert len(planned) == 2 and 4 not in placed()
            assert run(driver, "REALLOCATE DATABASES") == planned
            assert sorted(placed()) == [1, 1, 2, 2, 3, 3, 4, 4]

            with pytest.raises(neo4j.exceptions.ClientError, match="first run martlet cluster drain"):
                run(driver, "DEALLOCATE DATABASES FROM SERVER '3'")
            operate(members, "drain", "3", "--hold")
            until("it is known", lambda: "Cordoned" in run(driver, "SHOW SERVERS YIELD state"))
            assert len(run(driver, "DEALLOCATE DATABASES FROM SERVER '3'")) == 2
            assert sorted(placed()) == [1, 1, 2, 2, 4, 4, 4, 4]
        until("its files are gone", lambda: not any(files_of(members[2], driver, name) for name in names))

        counts = [run(driver, COUNT, name) for name in names]
        fourth.end(signal.SIGKILL)
        members.remove(fourth)
        until("the others have a master", members.master)
        operate(members, "remove-member", "4")
        until("its copies are replaced", lambda: sorted(placed()) == [1, 1, 1, 1, 2, 2, 2, 2])
        assert [run(driver, COUNT, name) for name in names] == counts
        assert all("FAULT" not in member.log() for member in members)


def test_a_rolling_restart_of_the_holders_fails_no_request_that_is_passed_on(tmp_path):
    with Members(PROGRAM, str(tmp_path), count=4) as members, driver_of(members[3], scheme="bolt") as driver:
        run(driver, "CREATE DATABASE sales TOPOLOGY 3 PRIMARIES")
        assert holders(driver, "sales") == [1, 2, 3]
        with writing([members[3]] * 4, ["sales"]):
            for member in members[:3]:
                member.end()
                member.start()
                members.whole()
                in_order(members[:3], ["sales"])
                # The manual's condition for stopping the next one.
                check = ["cluster", "status", "--check", "--from", f"127.0.0.1:{members[3].http}"]
                until("no member has a problem", lambda check=check: martlet(*check).returncode == 0)


def test_a_member_gives_up_its_copy_after_its_open_transactions(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members, driver_of(members[1], scheme="bolt") as driver:
        run(driver, "CREATE DATABASE sales TOPOLOGY 1 PRIMARY 1 SECONDARY")
        assert copies(driver, "sales") == {1: ("primary", "online"), 2: ("secondary", "online")}
        with driver.session(database="sales") as session, session.begin_transaction() as transaction:
            transaction.run("CREATE ()").consume()
            run(driver, "ALTER DATABASE sales SET TOPOLOGY 0 SECONDARIES")
            at_holder = lambda: run(driver, "CALL dbms.cluster.role('sales')", "sales") == ["LEADER"]
            until("new requests are passed on", at_holder)
            assert copies(driver, "sales")[2][1] == "deallocating"
            assert "sales is still moving to other members" in members[1].connect().ask("/hastatus")[1]
            transaction.run("CREATE ()").consume()
        assert holders(driver, "sales") == [1]
        assert run(driver, COUNT, "sales") == [2]


def test_a_seed_goes_from_the_member_that_has_it_to_the_holder(tmp_path):
    settings = {"server.directories.import": tmp_path}
    with Members(PROGRAM, str(tmp_path), settings) as members, driver_of(members[2], scheme="bolt") as driver:
        run(driver, "UNWIND range(1, 100) AS id CREATE ({id: id})")
        backup = martlet(
            "backup", "--full", "--from", f"single://127.0.0.1:{members[2].backup}", "--to", tmp_path / "seed"
        )
        assert backup.returncode == 0, backup.stderr
        run(driver, "CREATE DATABASE seeded TOPOLOGY 1 PRIMARY OPTIONS {seedURI: 'file:///seed'}")
        assert run(driver, COUNT, "seeded") == [100]
        assert holders(driver, "seeded") == [1]
        assert run(driver, COUNT, "seeded") == [100]


def test_a_restore_at_one_member_spreads_in_a_cluster_of_other_members(tmp_path):
    with Members(PROGRAM, str(tmp_path / "old")) as old, driver_of(old[0], scheme="bolt") as driver:
        for name in ("one", "two", "three"):
            run(driver, f"CREATE DATABASE {name} TOPOLOGY 1 PRIMARY")
            run(driver, "CREATE ({name: $name})", name, name=name)
        words = ["--full", "--all-databases", "--from", f"single://127.0.0.1:{old[0].backup}"]
        assert martlet("backup", *words, "--to", tmp_path / "all").returncode == 0
    new = Members(PROGRAM, str(tmp_path / "new"), {"ha.protocol_version": 6})
    new[2].configure({"ha.server_id": 7})
    restore = martlet("restore", "--all-databases", "--from", tmp_path / "all", "--to", new[0].store)
    assert restore.returncode == 0, restore.stderr
    with new, driver_of(new[1], scheme="bolt") as driver:
        placed = lambda: [holders(driver, name) for name in ("one", "two", "three")]
        until("they have spread", lambda: placed() == [[1], [2], [7]])
        for name in ("one", "two", "three"):
            assert run(driver, "MATCH (n) RETURN n.name", name) == [name]
