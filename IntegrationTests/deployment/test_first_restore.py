"""martlet.restore.from."""

import json
import os
import shutil
import signal

import pytest
from common import CHEAP, PASSWORD, check, martlet, status, succeeds
from harness import PROGRAM, Connection, Instance, Members, basic, until


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    directory = tmp_path_factory.mktemp("original")
    with Instance(PROGRAM, directory, CHEAP, PASSWORD) as server:
        for statement in ("CREATE DATABASE sales", "CREATE (:Kept)", "USE sales CREATE (:Kept), (:Kept)"):
            server.connect().rows(statement)
        server.connect().rows("CREATE USER ada SET PASSWORD 'analytical' CHANGE NOT REQUIRED")
        source = ["--from", f"single://127.0.0.1:{server.backup}", "--secret-file", server.store + ".secret"]
        succeeds(martlet("backup", "--all-databases", "--full", *source, "--to", directory / "backup"))
    return directory / "backup"


@pytest.fixture
def backup(original, tmp_path):
    return shutil.copytree(original, tmp_path / "backup")


def damage(backup):
    """One database of three."""
    directory = next(backup.glob("*-sales"))
    largest = max((path for path in directory.iterdir() if path.is_file()), key=lambda path: path.stat().st_size)
    whole = largest.read_bytes()
    largest.write_bytes(bytes(byte ^ 1 for byte in whole))
    return lambda: largest.write_bytes(whole)


def counts(server):
    rows = [server.connect().cypher(f"USE {name} MATCH (n:Kept) RETURN count(n)") for name in ("neo4j", "sales")]
    assert Connection(server.http, basic("ada", "analytical")).cypher("SHOW CURRENT USER")[0] == 200
    return [json.loads(text)["data"][0][0] if code == 200 else text for code, text in rows]


def stores(server):
    return [
        name for name in os.listdir(server.directory) if name == "graph.db" or "restor" in name or "databases" in name
    ]


def test_a_server_restores_once_and_wholly(tmp_path, backup):
    server = Instance(PROGRAM, tmp_path / "new", CHEAP | {"martlet.restore.from": backup}, PASSWORD)
    mend = damage(backup)
    assert server.start().process.wait(60) != 0
    assert "nothing is restored: sales" in server.log() and stores(server) == []
    mend()
    with server:
        assert counts(server) == [1, 2]
        server.connect().rows("CREATE (:Kept)")

    # As after a crash before the last rename.
    os.mkdir(server.store + ".first-restored")
    os.rename(server.store, server.store + ".first-restored/graph.db")
    shutil.rmtree(backup)
    for _ in range(2):
        with server:
            assert counts(server) == [2, 2]


def test_a_cluster_waits_for_all_and_founds_nothing_after_a_failure(tmp_path, backup):
    members = Members(PROGRAM, str(tmp_path), CHEAP | {"martlet.restore.from": backup}, PASSWORD)
    first, second, third = members
    mend = damage(backup)
    try:
        first.start(), second.start()
        until(
            "it says for whom it waits",
            lambda: f"waits for the coordinator at {members.coordinators[2]}" in first.log(),
        )
        assert "no data: restoring" not in first.log()
        third.start()
        assert first.process.wait(60) != 0 and "nothing is restored" in first.log()
        until("the others wait", lambda: any("it waits for member 1" in member.log() for member in (second, third)))
        assert [stores(member) for member in members] == [[]] * 3 and check(second, "/hastatus/connected") == 404

        mend()
        first.start()
        members.whole()
        until("all are ready", lambda: all(check(member, "/hastatus/ready") == 200 for member in members))
        assert [counts(member) for member in members] == [[1, 2]] * 3
        first.connect().rows("CREATE (:Kept)")

        # The member that restores loses its volume.
        first.end(signal.SIGKILL)
        for path in tmp_path.glob("member1/graph.db*"):
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        shutil.rmtree(backup)
        first.start().ready()
        until("it is ready", lambda: check(first, "/hastatus/ready") == 200)
        assert counts(first) == [2, 2] and first.log().count("no data: restoring") == 2
    finally:
        members.__exit__()


def test_the_data_of_another_member_goes_before_the_backup(tmp_path):
    members = Members(PROGRAM, str(tmp_path), {"martlet.restore.from": tmp_path / "nowhere"})
    with Instance(PROGRAM, tmp_path / "alone", {"org.neo4j.server.database.location": members[2].store}) as server:
        server.connect().rows("CREATE (:Kept)")
        store = status(server)["store_id"]
    with members:
        assert [status(member)["store_id"] for member in members] == [store] * 3
