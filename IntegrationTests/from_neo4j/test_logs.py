"""Stores that Neo4j 5.26 and 2026.08 have left when they were stopped, killed or running, and what they returned then."""

import fcntl
import os
import shutil
import subprocess

import pytest
from conftest import Import, refusal_of
from harness import PROGRAM, until
from recordings import LOG, RELEASES, USERS, graph_of, in_order, play, recorded, served_graph, unpacked


def assert_has(done, graph):
    assert done.code == 0, done.error
    with done.served() as server:
        assert served_graph(server) == in_order(graph)


def files_of(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


@pytest.mark.parametrize("name", ["shape", "upgraded"])
def test_a_stopped_store_of_2026_needs_no_replay(name, tmp_path):
    done = Import(tmp_path, "--neo4j", unpacked("2026", name, tmp_path))
    assert_has(done, graph_of("2026", name))
    assert done.report["notes"] == []


@pytest.mark.parametrize(
    "release, name, graph", [("5.26", "killed", "volume"), ("2026", "killed", "volume"), ("5.26", "running", "running")]
)
def test_the_log_is_replayed_beside_neo4js_files(release, name, graph, tmp_path):
    data = unpacked(release, name, tmp_path)
    before = files_of(data)
    done = Import(tmp_path, "--neo4j", data)
    assert_has(done, graph_of(release, graph))
    assert any("transactions of its log were replayed" in note for note in done.report["notes"])
    assert files_of(data) == before


@pytest.mark.parametrize("release", RELEASES)
def test_a_running_neo4j_is_read_on_request(release, tmp_path):
    data = tmp_path / "data"
    graph_count = 0
    for graph in play(recorded(release, "tape.tar.xz"), data):
        done = Import(tmp_path, "--neo4j", data, "--while-running")
        assert done.code == 0, done.error
        if graph:
            assert_has(done, graph)
            graph_count += 1
    assert graph_count == 5
    with open(data / "databases/neo4j/database_lock", "wb") as held:
        fcntl.lockf(held, fcntl.LOCK_EX)
        assert "--while-running" in Import(tmp_path, "--neo4j", data).error
        notes = Import(tmp_path, "--neo4j", data, "--while-running").report["notes"]
    assert any("from now on is not here" in note for note in notes)


def test_a_log_that_lacks_transactions_is_refused(tmp_path):
    data = unpacked("5.26", "running", tmp_path)
    first, second = data / f"{LOG}1", data / f"{LOG}2"
    whole = first.read_bytes()
    first.write_bytes(whole[:128])
    assert "ends before transaction 464" in Import(tmp_path, "--neo4j", data).error
    first.write_bytes(whole[:-1])
    assert "is cut off" in Import(tmp_path, "--neo4j", data).error
    first.write_bytes(whole)
    second.unlink()
    assert "db.2 is missing" in Import(tmp_path, "--neo4j", data).error
    shutil.rmtree(data / "transactions")
    assert "copy data/transactions/neo4j" in Import(tmp_path, "--neo4j", data).error


def test_the_log_of_another_store_is_refused(tmp_path):
    data = unpacked("5.26", "killed", tmp_path)
    shutil.copy(unpacked("5.26", "shape", tmp_path) / f"{LOG}0", data / f"{LOG}0")
    assert "is not log 0 of this store" in Import(tmp_path, "--neo4j", data).error


@pytest.mark.parametrize("release, name", [("5.26", "killed"), ("2026", "volume")])
def test_users_and_other_databases_are_named(release, name, tmp_path):
    data = unpacked(release, name, tmp_path)
    shutil.copytree(data / "databases/neo4j", data / "databases/films")
    done = Import(tmp_path, "--neo4j", data)
    assert done.code == 0
    assert done.left_beside == ["the database films", "the users ada.l@example.org, app, neo4j"]
    (data / "databases/system/neostore").write_bytes(b"")
    words = [PROGRAM, "import", "--neo4j", data, "--into", tmp_path / "told.db"]
    summary = subprocess.run(words, check=True, capture_output=True, text=True).stdout
    assert "LEFT OUT        the users: " in summary and "nothing was left out" not in summary


def test_a_dump_is_read_from_its_directory_and_from_a_pipe(tmp_path):
    dump = recorded("2026", "zones.dump")
    counts = Import(tmp_path, "--neo4j", dump).counts
    assert Import(tmp_path, "--neo4j", dump.parent, "--database", "zones").counts == counts
    os.mkfifo(tmp_path / "pipe")
    with subprocess.Popen(["dd", f"if={dump}", f"of={tmp_path}/pipe", "status=none"]):
        assert Import(tmp_path, "--neo4j", tmp_path / "pipe").counts == counts


@pytest.mark.parametrize("release", RELEASES)
def test_users_move_with_their_passwords(release, tmp_path):
    done = Import(tmp_path, "--neo4j", unpacked(release, "volume", tmp_path), "--with-users")
    assert done.report["users"] == sorted(USERS) and done.left_beside == []
    # The log has each hash, and the last one counts.
    has_own_hashes = lambda: b"".join(file.read_bytes() for file in done.store.glob("log.*")).count(b"$scrypt$")
    with done.served(settings={"dbms.security.auth_enabled": "true"}) as server:
        for name, password in USERS.items():
            assert refusal_of(server, name, password + "!") == "Unauthorized"
            assert refusal_of(server, name, password) == ("CredentialsExpired" if "@" in name else None)
        until("each has Martlet's hash", lambda: has_own_hashes() == len(USERS))
    with done.served(settings={"dbms.security.auth_enabled": "true"}) as server:
        assert refusal_of(server, "app", USERS["app"]) is None


def test_users_are_not_found_in_a_dump(tmp_path):
    assert "no users lie beside" in Import(tmp_path, "--neo4j", recorded("2026", "zones.dump"), "--with-users").error
