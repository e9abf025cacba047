"""A restored cluster is founded on the restored store, however late that member is."""

import fcntl
import json
import shutil
import signal
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from clients import COUNT, driver_of, martlet, run
from harness import PROGRAM, Instance, Members, until

PASSWORD = "correct horse"
CHEAP_LOGINS = {"martlet.security.password_cost": 10}


@pytest.fixture(scope="module")
def backup(tmp_path_factory):
    """Of a new server with one node."""
    directory = tmp_path_factory.mktemp("founding")
    with Instance(PROGRAM, str(directory / "server")) as server:
        server.connect().rows("CREATE (:Kept)")
        done = martlet(
            "backup", "--full", "--from", f"single://127.0.0.1:{server.backup}", "--to", directory / "backup"
        )
        assert done.returncode == 0, done.stderr
    return directory / "backup"


def start_and_lose_the_last(members):
    """Its coordinator runs, and its store never opens, because this process has a lease on the manifest."""
    *others, last = members
    with open(f"{last.store}/manifest") as manifest:
        # The kernel tells the holder of a lease when somebody waits. Processes ignore this signal.
        fcntl.fcntl(manifest, fcntl.F_SETSIG, signal.SIGURG)
        fcntl.fcntl(manifest, fcntl.F_SETLEASE, fcntl.F_WRLCK)
        for member in members:
            member.start()
        for member in others:
            until(
                "it waits, or has not",
                lambda member=member: "waits for member 3" in member.log() or "ready http" in member.log(),
            )
        last.end(signal.SIGKILL)


def test_the_empty_members_wait_for_the_restored_one(backup, tmp_path):
    members = Members(PROGRAM, str(tmp_path))
    assert martlet("restore", "--from", backup, "--to", members[2].store).returncode == 0
    try:
        start_and_lose_the_last(members)
        status = martlet("cluster", "status", "--check", "--from", f"127.0.0.1:{members[0].http}")
        assert status.returncode != 0
        assert "the founding waits for member 3" in status.stdout and "martlet cluster take-over" in status.stdout
        members[2].start()
        with driver_of(members.whole()[0]) as driver:
            assert run(driver, "MATCH (n:Kept) RETURN count(n)") == [1]
            # As the server did of which the backup is.
            run(driver, "CREATE DATABASE shop")
    finally:
        members.__exit__()


@pytest.mark.parametrize("password", [None, PASSWORD])
def test_an_operator_goes_on_without_it(backup, tmp_path, password):
    members = Members(PROGRAM, str(tmp_path), CHEAP_LOGINS, password)
    assert martlet("restore", "--from", backup, "--to", members[2].store, "--force").returncode == 0
    try:
        start_and_lose_the_last(members)
        done = martlet("cluster", "take-over", "--yes", "--from", f"127.0.0.1:{members[1].http}")
        assert (done.returncode == 0) == (password is None), done.stderr
        if password:
            # Without a store, nobody can log in.
            assert "ha.wait_for_founders=false" in members[1].log()
            members[1].end()
            members[1].configure({"ha.wait_for_founders": "false"})
            members[1].start()
        with driver_of(members[0].ready()) as driver:
            assert run(driver, COUNT) == [0]
        assert json.loads(members[0].connect().ask("/hastatus")[1])["obstacle"] is None
        assert members[2].start().process.wait(60) != 0
        assert "and ends at tx 2" in members[2].log() and "was at tx 0 when member 1 became master" in members[2].log()
    finally:
        members.__exit__()


def test_system_begins_anew_when_its_founder_is_lost_before_any_copy(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members, ThreadPoolExecutor(1) as pool:
        members[0].connect().rows("CREATE USER ada SET PASSWORD 'adas secret'")
        founder = members[1]
        # No copy can be made where a link to nowhere is in the way. A file would be discarded as the rest of an earlier copy.
        obstacles = [Path(f"{member.store}.databases/system.copy") for member in members if member is not founder]
        for obstacle in obstacles:
            obstacle.parent.mkdir()
            obstacle.symlink_to("nowhere/at/all")
        pool.submit(founder.connect().cypher, "CREATE DATABASE shop")
        until("it has founded system", lambda: "system: master of" in founder.log())
        for member in [members[0], members[2]]:
            until("it gets no copy", lambda member=member: "system: store copy failed" in member.log())
        founder.end(signal.SIGKILL)
        for path in Path(founder.directory).glob("graph.db*"):
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        for obstacle in obstacles:
            obstacle.unlink()
        founder.start()

        take_over = ["cluster", "take-over", "--yes", "--from", f"127.0.0.1:{members[0].http}"]
        until(
            "the take-over is due",
            lambda: martlet(*take_over).returncode == 0 and "system: master of" in members[0].log(),
        )
        with driver_of(members.whole()[1]) as driver:
            driver.execute_query("CREATE DATABASE shop IF NOT EXISTS")
            assert run(driver, "SHOW USERS") == ["ada"]
            assert run(driver, COUNT, "shop") == [0]
