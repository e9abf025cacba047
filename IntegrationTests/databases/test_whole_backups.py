"""Backups of all databases through a pipe, in a place that has backups of one, and what their restore allows."""

import datetime
import io
import os
import subprocess
import tarfile

import pytest
from clients import COUNT, UNSUPPORTED, code_of, driver_of, martlet, run
from harness import PROGRAM, Instance, until

LONG_NAME = "a" * 63


def source(server):
    return ["--from", f"single://127.0.0.1:{server.backup}"]


def succeed(*words):
    done = martlet(*words)
    assert done.returncode == 0, done.stderr
    return done


def piped(*words, data=None):
    return subprocess.run([PROGRAM, *map(str, words)], input=data, capture_output=True, timeout=120)


def add_database(driver, name):
    run(driver, "CREATE USER ada IF NOT EXISTS SET PASSWORD 'adas secret'")
    run(driver, "CREATE DATABASE $name", name=name)
    run(driver, "CREATE (), ()", name)


def contents(server):
    with server, driver_of(server) as driver:
        names = run(driver, "SHOW DATABASES YIELD name, type WHERE type = 'standard' RETURN name")
        return {name: run(driver, COUNT, name)[0] for name in names}, run(driver, "SHOW USERS")


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_a_pipe_carries_all_databases(server, driver, tmp_path, is_encrypted):
    add_database(driver, LONG_NAME)
    run(driver, "CALL db.checkpoint()", LONG_NAME)
    (tmp_path / "key").write_text("5" * 64)
    key = ["--encryption-key", tmp_path / "key"] if is_encrypted else []
    archive = piped("backup", "--full", "--all-databases", *source(server), "--to", "-", *key).stdout
    restored = Instance(PROGRAM, str(tmp_path / "restored"))
    restore = ["restore", "--from", "-", "--to", restored.store, *key]

    assert b"say --all-databases" in piped(*restore, data=archive).stderr
    for end in (len(archive) // 2, len(archive) - 1024):
        assert piped(*restore, "--all-databases", data=archive[:end]).returncode != 0
    assert os.listdir(restored.directory) == ["martlet.properties"]

    done = piped(*restore, "--all-databases", data=archive)
    assert done.returncode == 0, done.stderr
    assert contents(restored) == ({"neo4j": 0, LONG_NAME: 2}, ["ada"])
    if not is_encrypted:
        names = tarfile.open(fileobj=io.BytesIO(archive)).getnames()
        assert {name.split("/")[0] for name in names} == {"system", "default", f"2-{LONG_NAME}"}


@pytest.mark.parametrize("flags", [[], ["--all-databases"]])
def test_a_restore_allows_what_its_server_allowed(server, tmp_path, flags):
    """With one database, a backup of all is restored with the option or without it."""
    archive = piped("backup", "--full", "--all-databases", *source(server), "--to", "-").stdout
    succeed("backup", "--full", "--all-databases", *source(server), "--to", tmp_path / "place")
    for name, origin in (("piped", "-"), ("copied", tmp_path / "place")):
        restored = Instance(PROGRAM, str(tmp_path / name))
        assert piped("restore", *flags, "--from", origin, "--to", restored.store, data=archive).returncode == 0
        with restored, driver_of(restored) as driver:
            run(driver, "CREATE DATABASE shop")


def test_neither_an_import_nor_its_restore_allows_databases(tmp_path):
    (tmp_path / "nodes.csv").write_text(":ID\n1\n")
    imported, restored = (Instance(PROGRAM, str(tmp_path / name)) for name in ("imported", "restored"))
    done = succeed("import", "--into", imported.store, "--nodes", tmp_path / "nodes.csv")
    assert "martlet.databases.allow_commands=true" in done.stderr
    with imported:
        succeed("backup", "--full", *source(imported), "--to", tmp_path / "backup")
    succeed("restore", "--from", tmp_path / "backup", "--to", restored.store)
    with restored, driver_of(restored) as driver:
        assert code_of(driver, "CREATE DATABASE shop") == UNSUPPORTED


@pytest.mark.parametrize("generations", [[], ["--keep", 3]])
def test_all_databases_go_on_where_one_was_backed_up(server, driver, tmp_path, generations):
    place = tmp_path / "daily"
    nightly = ["backup", "--incremental", "--fallback-full", *generations, *source(server), "--to", place]
    succeed(*nightly)
    add_database(driver, "shop")
    run(driver, "CREATE ()")
    begun = [line for line in succeed(*nightly, "--all-databases").stderr.splitlines() if "taking a full one" in line]
    assert len(begun) == 2 and "daily/system" in begun[0] + begun[1] and "daily/2-shop" in begun[0] + begun[1]
    # The full backup that replaces a damaged one leaves the others where they are.
    (max(place.glob("0*"), default=place) / "backup.manifest").write_text("nonsense")
    assert "warning" in succeed(*nightly, "--all-databases").stderr
    assert not (place / "default").exists() and not (tmp_path / "daily.replaced").exists()

    whole, alone = (Instance(PROGRAM, str(tmp_path / name)) for name in ("whole", "alone"))
    succeed("restore", "--all-databases", "--from", place, "--to", whole.store)
    assert contents(whole) == ({"neo4j": 1, "shop": 2}, ["ada"])
    assert "without the users" in succeed("restore", "--from", place, "--to", alone.store).stderr


def test_a_moment_before_the_second_database_is_restored(server, driver, tmp_path):
    place = tmp_path / "backups"
    nightly = ["backup", "--all-databases", "--incremental", "--keep", 3, *source(server), "--to", place]
    run(driver, "CREATE ()")
    succeed(*nightly)
    moment = datetime.datetime.now(datetime.UTC)
    until("the moment is over", lambda: run(driver, "RETURN datetime() > $then + duration('PT0.002S')", then=moment)[0])
    add_database(driver, "shop")
    succeed(*nightly)
    restored = Instance(PROGRAM, str(tmp_path / "restored"))
    succeed("restore", "--all-databases", "--from", place, "--to", restored.store, "--to-time", moment.isoformat())
    assert contents(restored) == ({"neo4j": 1}, [])
    assert "say --all-databases" in martlet("restore", "--from", place, "--to", tmp_path / "one").stderr
