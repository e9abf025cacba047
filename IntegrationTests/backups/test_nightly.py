"""The command of martlet-backup.service, as the package installs it."""

import re
import subprocess
from pathlib import Path

import pytest
from conftest import ask
from harness import PROGRAM, ROOT, Instance, Members

UNIT = Path(ROOT, "deploy/packaging/systemd/martlet-backup.service").read_text().replace("\\\n", "")
CHEAP_LOGINS = {"martlet.security.password_cost": 10}


def night(server, directory):
    """Runs it with this server's files in place of the system's. Returns the process and the metrics."""
    unit = UNIT.replace("/etc/martlet/martlet.properties", server.file).replace("/usr/bin/martlet", PROGRAM)
    unit = unit.replace("/var/lib/martlet-backup", str(directory))
    variables = dict(
        word.split("=", 1) for line in re.findall(r"^Environment=(.*)", unit, re.M) for word in line.split()
    )
    command = re.search(r"^ExecStart=(.*)", unit, re.M)[1]
    done = subprocess.run(command, shell=True, env=variables, capture_output=True, text=True)
    lines = (directory / "martlet-backup.prom").read_text().splitlines()
    return done, dict(line.removeprefix("martlet_backup_last_").split() for line in lines if line[0] != "#")


def count_in_newest(directory):
    return ask(max((directory / "daily/default").glob("0*")), "MATCH (n:N) RETURN count(n)", "--readonly")


@pytest.mark.parametrize("password", [None, "correct horse"])
@pytest.mark.parametrize("kind", [Instance, Members])
def test_it_works_as_installed(tmp_path, kind, password):
    (tmp_path / "daily/lost+found").mkdir(parents=True)
    # A member does not listen where a single server does.
    own = {"ha.cluster_name": "other", "online_backup_address": "127.0.0.2"} if kind is Members else {}
    with kind(PROGRAM, str(tmp_path), CHEAP_LOGINS | own, password) as running:
        server = running.slave() if kind is Members else running
        for _ in range(2):
            server.connect().rows("CREATE (:N)")
            done, metrics = night(server, tmp_path)
            assert done.returncode == 0, done.stderr
    assert metrics["run_exit_code"] == "0" and count_in_newest(tmp_path) == [2]


def test_every_run_leaves_its_result(tmp_path):
    server = Instance(PROGRAM, str(tmp_path))
    _, metrics = night(server, tmp_path)
    assert metrics["run_exit_code"] == "1" and "success_timestamp_seconds" not in metrics
    with server:
        _, good = night(server, tmp_path)
    _, metrics = night(server, tmp_path)
    assert (metrics["run_exit_code"], metrics["success_timestamp_seconds"]) == ("1", good["success_timestamp_seconds"])
    assert "martlet_backup_last_run_exit_code" in Path(ROOT, "deploy/monitoring/alerts.yml").read_text()


def test_it_recovers_from_a_damaged_generation(tmp_path):
    def empty(generation):
        max(generation.glob("*.seg"), key=lambda file: file.stat().st_size).write_bytes(b"")

    damages = [
        empty,
        lambda generation: next(generation.glob("*.seg")).unlink(),
        lambda generation: (generation / "backup.manifest").write_text("nonsense"),
        lambda generation: (empty(generation), (generation / "backup.manifest").unlink()),
    ]
    with Instance(PROGRAM, str(tmp_path)) as server:
        server.connect().rows("UNWIND range(1, 100) AS i CREATE (:N {i: i})")
        server.connect().rows("CALL db.checkpoint()")
        night(server, tmp_path)
        for damage in damages:
            damage(max((tmp_path / "daily/default").glob("0*")))
            done, _ = night(server, tmp_path)
            assert done.returncode == 0 and "warning" in done.stderr, done.stderr
            assert count_in_newest(tmp_path) == [100]


def test_a_bucket_recovers_too(tmp_path, bucket, store):
    with Instance(PROGRAM, str(tmp_path)) as server:
        bucket.source = f"single://127.0.0.1:{server.backup}"
        bucket.make()
        next(one for one in store.bucket.objects.all() if "/files/" in one.key).put(Body=b"nonsense")
        # Another machine has no copy to go on from.
        summary = bucket.run("--incremental", "--fallback-full", "--keep", "2", "--work-dir", tmp_path / "other")
        assert isinstance(summary, dict) and "warning" in summary["notes"], summary
    assert isinstance(bucket.restore(), dict)


def test_the_address_of_a_coordinator_is_explained(tmp_path, backups):
    with Members(PROGRAM, str(tmp_path)) as members:
        for addresses in (members[0].settings["ha.coordinator"], members[0].settings["ha.coordinators"]):
            backups.source = "ha://" + addresses
            assert "names the members' backup ports" in backups.run("--full")
