"""martlet cluster rolling-restart and retire."""

import contextlib
import lzma
import os
import random
import shlex
import signal
import sys
import time
from pathlib import Path

import pytest
import service
from common import CHEAP, PASSWORD, Load, martlet, outcome, status, succeeds
from harness import PROGRAM, Members, free_ports, until
from harness.shared import SHARED, missing
from harness.standbys import StandbyMembers

RELEASED = SHARED / "released/65266ee5/martlet.xz"
DATABASES = {"neo4j": None, "sales": "", "placed": "TOPOLOGY 2 PRIMARIES 1 SECONDARY"}


class Managed:
    """A cluster whose members `service.py` restarts."""

    def __init__(self, members, directory):
        self.members, self.directory = members, directory

    def command(self, program=PROGRAM):
        return shlex.join([sys.executable, service.__file__, str(self.directory), program])

    def roll(self, *words, command=None, machine="own"):
        words = [
            "--from",
            f"127.0.0.1:{self.members[0].http}",
            "--run",
            command or self.command(),
            "--drain-time",
            0,
            *words,
        ]
        return martlet("cluster", "rolling-restart", *words, XDG_STATE_HOME=str(self.directory / machine))

    def calls(self):
        path = self.directory / "calls"
        return [int(line.removesuffix(" 127.0.0.1")) for line in path.read_text().splitlines()] if path.exists() else []

    def pids(self):
        return [Path(member.directory, "pid").read_text() for member in self.members]

    def drained(self):
        return [entry["id"] for entry in status(self.members.master())["members"] if entry["drain_held"]]


@contextlib.contextmanager
def serviced(members, directory):
    for member in members:
        Path(member.directory, "pid").write_text(str(member.process.pid))
    try:
        yield Managed(members, directory)
    finally:
        for member in members:
            service.end(Path(member.directory), signal.SIGKILL)


@contextlib.contextmanager
def managed(directory, program=PROGRAM):
    with Members(program, str(directory), CHEAP, PASSWORD) as members, serviced(members, directory) as running:
        for name, topology in DATABASES.items():
            if topology is not None:
                members.master().connect().rows(f"CREATE DATABASE {name} {topology} WAIT")
        yield running


@pytest.fixture
def cluster(tmp_path):
    with managed(tmp_path) as running:
        yield running


def read_until(process, words):
    lines = []
    for line in process.stdout:
        lines.append(line)
        if words in line:
            return
    pytest.fail("".join(lines))


def test_clients_do_not_fail_and_the_master_comes_last(cluster):
    master = cluster.members.master().settings["ha.server_id"]
    before = cluster.pids()
    with Load(cluster.members, DATABASES):
        assert "done: 3 member(s)" in succeeds(cluster.roll("--drain-time", 1))
    assert cluster.calls() == sorted({1, 2, 3} - {master}) + [master]
    assert set(before).isdisjoint(cluster.pids()) and cluster.drained() == []

    plan = succeeds(cluster.roll("--dry-run"))
    assert "member 2: would run the command with MEMBER_HOST=127.0.0.1 MEMBER_ID=2" in plan
    assert "done: 0 member(s)" in succeeds(cluster.roll("--expect-version", status(cluster.members[0])["version"]))
    assert len(cluster.calls()) == 3


def test_a_standby_is_restarted_with_its_leader_last(tmp_path):
    with Members(PROGRAM, str(tmp_path), CHEAP, PASSWORD) as near:
        near.master().connect().rows("CREATE DATABASE sales WAIT")
        with StandbyMembers(near, str(tmp_path / "far"), CHEAP) as far, serviced(far, tmp_path / "far") as standby:
            until("it is whole", lambda: outcome(standby.roll("--dry-run"))[0] == 0)
            leader = far.leader().settings["ha.server_id"]
            before = standby.pids()
            with Load(near, ["neo4j", "sales"]):
                assert "done: 3 member(s)" in succeeds(standby.roll())
            assert standby.calls() == sorted({1, 2, 3} - {leader}) + [leader]
            assert set(before).isdisjoint(standby.pids())
            assert all(status(member)["readable"] for member in far)

            far.cut()
            until("it misses its primary", lambda: status(far.leader())["problem"])
            code, output = outcome(standby.roll("--timeout", 1))
            assert code == 1 and "no member of the primary can be followed" in output
            assert len(standby.calls()) == 3


def test_it_stops_at_the_first_failure_and_touches_no_other(cluster):
    before = cluster.pids()
    code, output = outcome(cluster.roll(command="exit 7"))
    assert code == 1 and "has ended with 7" in output and "no member drained" in output
    code, output = outcome(cluster.roll("--timeout", 2, command="true"))
    assert code == 1 and "is still the same process" in output
    assert (cluster.pids(), cluster.drained()) == (before, [])

    for _ in range(2):
        code, output = outcome(cluster.roll("--timeout", 3, command=cluster.command("/bin/false")))
        assert code == 1 and "does not answer" in output and "stays drained" in output
    lost = cluster.calls()[0]
    code, output = outcome(cluster.roll("--timeout", 1, machine="other"))
    assert code == 1 and f"member {lost} is drained" in output
    assert (
        cluster.calls() == [lost, lost]
        and sum(old != new for old, new in zip(before, cluster.pids(), strict=True)) == 1
    )

    code, output = outcome(cluster.roll("--expect-version", "9.9.9"))
    assert code == 1 and f"member {lost} was left by an interrupted run" in output and "not 9.9.9" in output
    assert len(cluster.calls()) == 4 and cluster.drained() == []


def test_runs_exclude_each_other_and_downtime_must_be_accepted(cluster):
    gate = cluster.directory / "gate"
    os.mkfifo(gate)
    first = cluster.roll(command=f"read code < {gate}; exit $code")
    read_until(first, "running the command")
    assert "runs on this machine" in outcome(cluster.roll())[1]
    code, output = outcome(cluster.roll(machine="other"))
    assert code == 1 and "a rolling restart from" in output and "is under way" in output
    gate.write_text("1\n")
    assert outcome(first)[0] == 1
    assert [status(member)["claimed_by"] for member in cluster.members] == [None] * 3

    cluster.members.master().connect().rows("CREATE DATABASE lone TOPOLOGY 1 PRIMARY WAIT")
    code, output = outcome(cluster.roll(machine="other"))
    assert code == 1 and "is the only voter of lone" in output
    succeeds(cluster.roll("--dry-run", "--accept-downtime"))
    assert cluster.calls() == []


@pytest.mark.skipif(not RELEASED.exists(), reason=missing(RELEASED))
@pytest.mark.parametrize("round", range(int(os.environ.get("MARTLET_ROUNDS", "1"))))
def test_an_upgrade_from_the_last_release_outlasts_being_killed(tmp_path, round):
    old = tmp_path / "old"
    old.write_bytes(lzma.decompress(RELEASED.read_bytes()))
    old.chmod(0o755)
    version = succeeds(martlet("--version")).split()[0]
    moments = random.Random(f"{os.environ.get('MARTLET_SEED', '1')} {round}")
    with managed(tmp_path, str(old)) as cluster:
        with Load(cluster.members, DATABASES):
            words = ["--expect-version", version, "--drain-time", 1]
            words += ["--from", ",".join(f"127.0.0.1:{member.http}" for member in cluster.members)]
            first = cluster.roll(*words)
            read_until(first, "cannot keep other runs out")
            for kill in range(6):
                run = cluster.roll(*words) if kill else first
                time.sleep(moments.uniform(0, 3))
                run.kill()
                assert run.wait() in (0, -signal.SIGKILL), run.stdout.read()
            succeeds(cluster.roll(*words))
        assert [status(member)["version"] for member in cluster.members] == [version] * 3
        assert cluster.drained() == []


def test_members_are_reached_at_the_addresses_that_the_user_gives(tmp_path):
    """As on the host of containers, where the members' own addresses lead nowhere."""
    settings = CHEAP | {"server.http.advertised_address": f"127.0.0.1:{free_ports(1)[0]}"}
    with Members(PROGRAM, str(tmp_path), settings, PASSWORD) as members:
        words = ["--from", ",".join(f"127.0.0.1:{member.http}" for member in members), "--run", "true", "--dry-run"]
        plan = lambda: outcome(martlet("cluster", "rolling-restart", *words, XDG_STATE_HOME=str(tmp_path)))[1]
        until("all are found", lambda: plan().count("would run") == 3, 30)


def test_members_leave_after_their_databases(tmp_path):
    with Members(PROGRAM, str(tmp_path), CHEAP, PASSWORD, count=4) as members:
        admin, retire = members[0].connect(), ["cluster", "retire", "--from", f"127.0.0.1:{members[0].http}", 4]
        admin.rows("CREATE DATABASE wide TOPOLOGY 4 PRIMARIES WAIT")
        code, output = outcome(martlet(*retire))
        assert code == 1 and "wide" in output and status(members[3])["readable"]
        admin.rows("DROP DATABASE wide")

        names = [f"lone{number}" for number in range(4)]
        for name in names:
            admin.rows(f"CREATE DATABASE {name} TOPOLOGY 1 PRIMARY WAIT")
            admin.rows(f"USE {name} CREATE (:Kept)")
        held = "SHOW DATABASES YIELD name, serverID WHERE name STARTS WITH 'lone' AND serverID = '4'"
        assert admin.rows(held)
        succeeds(martlet(*retire))
        code, output = outcome(martlet(*retire, "--remove", "--timeout", 0))
        assert code == 1 and "member 4 still runs" in output
        members[3].end()
        for _ in range(2):
            succeeds(martlet(*retire, "--remove"))
        assert [entry["id"] for entry in status(members.master())["members"]] == [1, 2, 3]
        assert [admin.rows(f"USE {name} MATCH (n:Kept) RETURN count(n)") for name in names] == [[[1]]] * 4
