"""Backups, restores, seeds, exports, imports and the shell, with several databases."""

import datetime
import json
import os
import shutil
import subprocess

import pytest
from clients import COUNT, UNAVAILABLE, code_of, driver_of, martlet, run
from harness import PROGRAM, Instance, until


@pytest.fixture
def filled(server, driver):
    """One node in the default database, two in shop, three in staff, and a user."""
    run(driver, "CREATE USER ada SET PASSWORD 'adas secret'")
    for count, name in enumerate(["neo4j", "shop", "staff"], 1):
        run(driver, f"CREATE DATABASE {name} IF NOT EXISTS")
        run(driver, "UNWIND range(1, $count) AS id CREATE (:Item {id: id})", name, count=count)
    return server


def backup_words(server, place, *more):
    return ["backup", "--from", f"single://127.0.0.1:{server.backup}", "--to", place, *more]


def succeed(*words):
    done = martlet(*words)
    assert done.returncode == 0, done.stderr
    return done


def counts(server):
    with driver_of(server) as driver:
        names = run(driver, "SHOW DATABASES YIELD name, type WHERE type = 'standard' RETURN name")
        return {name: run(driver, COUNT, name)[0] for name in names}, run(driver, "SHOW USERS")


def test_all_databases_are_backed_up_and_restored(filled, driver, tmp_path):
    nightly = backup_words(filled, tmp_path / "backups", "--all-databases", "--incremental", "--keep", 2, "--json")
    succeed(*nightly)
    run(driver, "CREATE OR REPLACE DATABASE staff")
    run(driver, "CREATE ()", "shop")
    kinds = {summary["database"]: summary["kind"] for summary in map(json.loads, split_json(succeed(*nightly).stdout))}
    assert kinds == {"system": "incremental", "neo4j": "incremental", "shop": "incremental", "staff": "full"}
    assert sorted(os.listdir(tmp_path / "backups")) == ["2-shop", "3-staff", "4-staff", "default", "system"]

    run(driver, "DROP DATABASE shop DESTROY DATA")
    restore = ["restore", "--all-databases", "--from", tmp_path / "backups", "--to", filled.store]
    assert "in use by a server" in martlet(*restore, "--force").stderr
    filled.end()
    assert "--force" in martlet(*restore).stderr
    # As an interrupted restore leaves it.
    os.makedirs(filled.store + ".databases.restoring/system")
    assert "was interrupted" in martlet("server", "console", "--config", filled.file).stderr
    succeed(*restore, "--force")
    assert counts(filled.start().ready()) == ({"neo4j": 1, "shop": 3, "staff": 0}, ["ada"])


def split_json(text):
    decoder, text = json.JSONDecoder(), text.strip()
    while text:
        _, end = decoder.raw_decode(text)
        yield text[:end]
        text = text[end:].strip()


def test_a_backup_says_what_it_lacks(filled, driver, tmp_path):
    plain = succeed(*backup_words(filled, tmp_path / "one", "--full", "--metrics-file", tmp_path / "backup.prom"))
    assert "one of 4 databases, without the users" in plain.stderr
    assert "martlet_backup_omitted_databases 3" in (tmp_path / "backup.prom").read_text()
    assert "no database" in martlet(*backup_words(filled, tmp_path / "none", "--full", "--database", "shoe")).stderr
    mixed = martlet(*backup_words(filled, tmp_path / "one", "--full", "--all-databases"))
    assert "holds backups of one database" in mixed.stderr
    run(driver, "STOP DATABASE shop")
    partial = martlet(*backup_words(filled, tmp_path / "all", "--full", "--all-databases"))
    assert partial.returncode == 1 and "1 of 4 databases have no new backup: shop: " in partial.stderr
    lacking = Instance(PROGRAM, str(tmp_path / "lacking"))
    restored = martlet("restore", "--all-databases", "--from", tmp_path / "all", "--to", lacking.store)
    assert restored.returncode != 0 and "these databases will be offline: shop: " in restored.stderr
    with lacking, driver_of(lacking) as other:
        assert code_of(other, "START DATABASE shop") == "Neo.DatabaseError.Database.UnableToStartDatabase"
        assert run(other, COUNT, "staff") == [3]

    alone = Instance(PROGRAM, str(tmp_path / "alone"))
    succeed("restore", "--from", tmp_path / "one", "--to", alone.store)
    with alone:
        assert counts(alone) == ({"neo4j": 1}, [])


def test_all_databases_are_restored_to_a_moment(filled, driver, tmp_path):
    place = tmp_path / "backups"
    succeed(*backup_words(filled, place, "--all-databases", "--full", "--keep", 2))
    run(driver, "CREATE DATABASE late")
    follower = subprocess.Popen([PROGRAM, *map(str, backup_words(filled, place, "--all-databases", "--follow"))])
    try:
        until("the new one is followed", (place / "4-late" / "log" / "follow.prom").exists)
        for name in ("shop", "late"):
            run(driver, "CREATE ()", name)
        moment = datetime.datetime.now(datetime.UTC) + datetime.timedelta(milliseconds=1)
        until(
            "the moment is over",
            lambda: run(driver, "RETURN datetime() > $then + duration('PT0.002S')", then=moment)[0],
        )
        for name in ("neo4j", "shop"):
            run(driver, "MATCH (n) DELETE n", name)
        run(driver, "DROP DATABASE staff")
        for name, directory in (("neo4j", "default"), ("shop", "2-shop"), ("late", "4-late"), ("system", "system")):
            (last,) = run(driver, "SHOW DATABASE $name YIELD lastCommittedTxn", name=name)
            metrics = place / directory / "log" / "follow.prom"
            until(
                "the log is whole",
                lambda file=metrics, last=last: file.exists() and f"transaction {last}\n" in file.read_text(),
            )
        assert follower.poll() is None
    finally:
        follower.kill()
        follower.wait()
    restored = Instance(PROGRAM, str(tmp_path / "restored"))
    succeed("restore", "--all-databases", "--from", place, "--to", restored.store, "--to-time", moment.isoformat())
    early = (moment - datetime.timedelta(hours=1)).isoformat()
    refused = martlet("restore", "--all-databases", "--from", place, "--to", tmp_path / "early", "--to-time", early)
    assert "no earlier state is known" in refused.stderr and not list(tmp_path.glob("early*"))
    with restored:
        assert counts(restored) == ({"neo4j": 1, "late": 1, "shop": 3, "staff": 3}, ["ada"])


def test_one_database_is_restored_while_the_others_serve(filled, driver, tmp_path):
    succeed(*backup_words(filled, tmp_path / "shop", "--full", "--database", "shop"))
    run(driver, "MATCH (n) DELETE n", "shop")
    run(driver, "CREATE DATABASE copy OPTIONS {existingData: 'use', seedURI: 'file:///shop'}")
    assert run(driver, COUNT, "copy") == [2]

    (directory,) = run(
        driver, "CALL martlet.listDatabases() YIELD name, directory WHERE name = 'shop' RETURN directory"
    )
    run(driver, "STOP DATABASE shop")
    succeed("restore", "--from", tmp_path / "shop", "--to", directory, "--force")
    run(driver, "START DATABASE shop")
    assert run(driver, COUNT, "shop") == [2]


def test_a_seed_is_a_whole_store_within_the_import_directory(server, driver, tmp_path, tmp_path_factory):
    outside = tmp_path_factory.mktemp("outside") / "store"
    (tmp_path / "nodes.csv").write_text("id:ID,:LABEL\n1,Item\n2,Item\n")
    for store in (outside, tmp_path / "good", tmp_path / "damaged"):
        succeed("import", "--into", store, "--nodes", tmp_path / "nodes.csv")
    (tmp_path / "link").symlink_to(outside)
    segment = next((tmp_path / "damaged").glob("*.seg"))
    segment.write_bytes(segment.read_bytes()[:-9])

    create = "CREATE DATABASE shop OPTIONS {{seedURI: '{}'}}".format
    for address in ("file:///link", "file:///" + os.path.relpath(outside, tmp_path), "file:///missing", "s3://good"):
        assert code_of(driver, create(address)) == "Neo.ClientError.Statement.ArgumentError"
    assert code_of(driver, create("file:///damaged")) == "Neo.DatabaseError.Database.UnableToStartDatabase"
    assert run(driver, "SHOW DATABASES") == ["neo4j", "system"]
    run(driver, create("file:///good"))
    assert run(driver, COUNT, "shop") == [2]


def test_a_damaged_database_stops_no_other(filled):
    filled.end()
    with open(filled.store + ".databases/2/manifest", "r+b") as manifest:
        manifest.seek(20)
        manifest.write(b"damage")
    with driver_of(filled.start().ready(), scheme="bolt") as driver:
        assert code_of(driver, COUNT, "shop") == UNAVAILABLE
        assert "checksum" in run(driver, "SHOW DATABASE shop YIELD statusMessage")[0]
        assert run(driver, COUNT, "staff") == [3]
    assert 'martlet_database_online{database="shop"} 0' in filled.connect().ask("/metrics")[1]
    status, health = filled.connect().ask("/health")
    assert status == 200 and "degraded" in health and "the database shop is not open here" in health
    checked = martlet("cluster", "status", "--check", "--from", f"127.0.0.1:{filled.http}")
    assert checked.returncode == 1 and checked.stdout.startswith("writes: stopped in shop;")


def test_a_lost_store_is_restored_beside_its_identity(filled, tmp_path):
    source = f"single://127.0.0.1:{filled.backup}"
    assert (
        martlet("backup", "--full", "--database", "staff", "--from", source, "--to", tmp_path / "staff").returncode == 0
    )
    filled.end()
    shutil.rmtree(filled.store + ".databases/3")
    assert martlet("restore", "--from", tmp_path / "staff", "--to", filled.store + ".databases/3").returncode == 0
    assert filled.start().ready().connect().rows("USE staff " + COUNT) == [[3]]


def test_exports_upserts_and_the_shell_take_a_database(filled, driver, tmp_path):
    address, lines = f"127.0.0.1:{filled.http}", tmp_path / "staff.jsonl"
    succeed("export", address, "--database", "staff", "--to", lines)
    run(driver, "CREATE DATABASE copy")
    for way in ("--upsert", "--compare"):
        succeed("import", way, address, "--database", "copy", "--json-lines", lines, "--key", "Item.id")
    script = f":use copy\n{COUNT} AS n;\nSTOP DATABASE staff;\nSTART DATABASE staff;\n"
    shell = [PROGRAM, "shell", "-a", f"bolt://{filled.bolt_address}", "--format", "plain"]
    assert subprocess.run(shell, input=script, capture_output=True, text=True, check=True).stdout.split() == ["n", "3"]
    assert run(driver, COUNT) == [1]
