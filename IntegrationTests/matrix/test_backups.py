"""Backup and restore."""

import subprocess

import martlet
from handle import WRITES, promise
from harness import PROGRAM


def command(*words):
    """All that the program has said."""
    done = subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


def back_up(handle, kind, directory, source=None):
    """By default from the asked member alone."""
    source = source or f"single://127.0.0.1:{handle.place.entry.backup}"
    secret = handle.deployment.secret_file
    options = ["--database", handle.database, *(["--secret-file", secret] if secret else [])]
    return command("backup", kind, "--from", source, "--to", directory, *options)


@promise(needs=WRITES)
def test_a_restored_backup_has_every_acknowledged_write_and_the_schema(handle, tmp_path):
    handle.operator.run("CREATE CONSTRAINT one FOR (n:Item) REQUIRE n.k IS UNIQUE")
    handle.run("CREATE (:Item {k: 1})")
    back_up(handle, "--full", tmp_path / "backup")
    handle.run("CREATE (:Item {k: 2})")
    uncommitted = handle.begin()
    uncommitted.run("CREATE (:Item {k: 3})")
    back_up(handle, "--incremental", tmp_path / "backup")
    command("restore", "--from", tmp_path / "backup", "--to", tmp_path / "restored.db")
    with martlet.open(tmp_path / "restored.db", settings={"martlet.log.level": "error"}) as restored:
        keys = [key for [key] in restored.query("MATCH (n:Item) RETURN n.k ORDER BY n.k")]
        assert keys == [*range(-handle.hidden_count, 0), 1, 2]
        assert [name for [name] in restored.query("SHOW CONSTRAINTS YIELD name")] == ["one"]


def last_transaction(handle, database):
    operator = handle.deployment.operator(handle.place.entry, database)
    return max(number or 0 for [number] in operator.run(f"SHOW DATABASE {database} YIELD lastCommittedTxn"))


NO_CLIENT = dict.fromkeys(["tx", "query", "embedded", "restricted"], "no client takes part")


@promise(without=NO_CLIENT | {"default": "is the other database here", "slave": "all members are asked"})
def test_a_backup_does_not_go_by_the_position_of_another_database(handle, tmp_path):
    default = handle.deployment.operator(handle.place.entry, "neo4j")
    for _ in range(last_transaction(handle, handle.database) + 2 - last_transaction(handle, "neo4j")):
        default.run("CREATE (n:Item) DELETE n")
    assert last_transaction(handle, "neo4j") > last_transaction(handle, handle.database) > 0
    members = ",".join(f"127.0.0.1:{address.backup}" for address in handle.deployment.addresses)
    source = None if handle.point.server == "alone" else f"ha://{members}"
    assert "no member has tx" not in back_up(handle, "--full", tmp_path / "backup", source)
