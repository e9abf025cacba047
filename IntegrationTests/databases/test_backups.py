"""Backups from all members of a cluster go by the state of the database that they copy."""

import json
import re
import subprocess

import pytest
from clients import driver_of, holders, in_order, martlet, masters, run
from harness import PROGRAM, Members, until

PLACED = ["aaa", "bbb"]


@pytest.fixture(scope="module")
def members(tmp_path_factory):
    """`everywhere` is at each member, and each of PLACED at another single one."""
    with Members(PROGRAM, str(tmp_path_factory.mktemp("backups"))) as members, driver_of(members[0]) as driver:
        run(driver, "CREATE DATABASE everywhere")
        for name in PLACED:
            run(driver, f"CREATE DATABASE {name} TOPOLOGY 1 PRIMARY")
        assert holders(driver, "aaa") != holders(driver, "bbb")
        in_order(members, ["everywhere"])
        yield members


def source(members):
    return ["--from", "ha://" + ",".join(f"127.0.0.1:{member.backup}" for member in members)]


def back_up(members, place, *words):
    done = martlet("backup", "--full", *source(members), "--to", place, *words)
    assert done.returncode == 0, done.stderr
    return done


@pytest.mark.parametrize("name", ["everywhere", "aaa"])
def test_members_are_asked_for_their_position_in_that_database(members, tmp_path, name):
    with driver_of(members[0]) as driver:
        for _ in range(8):
            run(driver, "CREATE ()", name)
    done = back_up(members, tmp_path / "backup", "--database", name, "--json")
    summary = json.loads(done.stdout)
    answers = re.findall(r"^127\.0\.0\.1:(\d+): (\w+), tx (\d+)", done.stderr, re.M)
    assert summary["nodes"] == 8
    assert len(answers) == 3 and max(int(last) for _, _, last in answers) == summary["last_tx"]
    # A member without a copy passes the question on to the master.
    expected = members if name in PLACED else [members[masters(members[0])[name] - 1]]
    assert [int(port) for port, role, _ in answers if role == "master"] == [member.backup for member in expected]


def test_a_backup_of_one_database_says_what_it_leaves_out(members, tmp_path):
    plain = back_up(members, tmp_path / "plain", "--metrics-file", tmp_path / "backup.prom")
    assert plain.stdout.splitlines()[-1] == "consistent; left out: 3 other databases, and the users and roles"
    assert "this is one of 5 databases, without the users" in plain.stderr.splitlines()[-1]
    assert "martlet_backup_omitted_databases 4" in (tmp_path / "backup.prom").read_text()

    chosen = back_up(members, tmp_path / "chosen", "--database", "system", "--json")
    summary = json.loads(chosen.stdout)
    assert (summary["omitted_databases"], summary["omits_users"]) == (["neo4j", "aaa", "bbb", "everywhere"], False)
    assert "warning" not in chosen.stderr


def test_the_follower_finds_the_master_of_each_database(members, tmp_path):
    back_up(members, tmp_path, "--all-databases", "--keep", 2)

    def is_complete(directory):
        metrics = directory / "log" / "follow.prom"
        return metrics.exists() and "complete_timestamp_seconds 0\n" not in metrics.read_text()

    directories = list(tmp_path.iterdir())
    assert len(directories) == 5
    follower = subprocess.Popen([PROGRAM, "backup", "--follow", "--all-databases", *source(members), "--to", tmp_path])
    try:
        until("a master has said of each that there is no more", lambda: all(map(is_complete, directories)))
    finally:
        follower.kill()
        follower.wait()
