"""A take-over may cut the end off the catalog, while other members still have the databases that it named."""

import contextlib
import json
import os
import shutil
import signal
import subprocess

import pytest
from clients import COUNT, in_order, martlet, masters
from harness import PROGRAM, Members, until


@pytest.fixture
def members(tmp_path):
    """Member 1 has taken over, and has never heard of the database alice. The others have it, and are down."""
    members = Members(PROGRAM, str(tmp_path), {"server.directories.import": tmp_path / "import"})
    survivor, *lost = members
    # The only coordinator runs apart, and outlives them all.
    address = members.coordinators[0]
    for member in members:
        del member.settings["ha.coordinator"]
        member.configure({"ha.coordinators": address})
    with coordinator(tmp_path, address), members:
        survivor.connect().rows("CREATE DATABASE first")
        in_order(members, ["first", "system"])
        survivor.end()
        in_order(lost, ["neo4j", "system"])
        lost[0].connect().rows("CREATE DATABASE alice")
        lost[0].connect().rows("USE alice CREATE (:Secret)")
        for member in lost:
            member.end(signal.SIGKILL)
        survivor.start().ready()
        take_over = lambda: survivor.connect().ask("/db/manage/server/ha/take-over", {"accept_loss": True})
        until("all have a master", lambda: take_over() and masters(survivor).keys() >= {"neo4j", "system", "first"})
        in_order([survivor], ["neo4j", "system"])
        yield members


@contextlib.contextmanager
def coordinator(directory, address):
    (directory / "coordinator").mkdir()
    file = directory / "coordinator" / "martlet.properties"
    location = directory / "coordinator" / "graph.db"
    file.write_text(
        f"ha.coordinator={address}\nha.coordinators={address}\norg.neo4j.server.database.location={location}\n"
    )
    with subprocess.Popen([PROGRAM, "coordinator", "console", "--config", file], stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


def warning_of(member):
    return json.loads(member.connect().ask("/hastatus")[1]).get("warning") or ""


def test_a_new_database_neither_gets_nor_ends_one_that_the_catalog_has_lost(members, tmp_path):
    survivor, *lost = members
    # The next id of the catalog is that of alice.
    survivor.connect().rows("CREATE DATABASE bob")
    for member in lost:
        member.start()
    members.whole()
    in_order(members, ["bob", "system"])
    assert [member.connect().rows("USE bob " + COUNT) for member in members] == [[[0]]] * 3

    stores = [member.store + ".databases/3" for member in lost]
    until("the status names them", lambda: all(store in warning_of(member) for store, member in zip(stores, lost)))
    status = martlet("cluster", "status", "--from", f"127.0.0.1:{survivor.http}")
    assert all(store in status.stdout for store in stores), status.stdout
    assert "system.branched-" in martlet("cluster", "branches", "--config", lost[0].file).stdout

    # As the manual says: bring it back under its name, and then remove the files.
    shutil.copytree(stores[0], tmp_path / "import" / "alice")
    lost[0].connect().rows("CREATE DATABASE alice OPTIONS {seedURI: 'file:///alice'}")
    assert survivor.connect().rows("USE alice MATCH (n) RETURN labels(n)") == [[["Secret"]]]
    shutil.rmtree(stores[0])
    until("the warning ends", lambda: not warning_of(lost[0]))
    assert os.path.isdir(stores[1])
