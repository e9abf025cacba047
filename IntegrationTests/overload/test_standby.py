"""A standby with little memory, a full disk, or one that hangs. Its primary goes on whatever happens to it."""

import json
import os

import pytest
from harness import PROGRAM, Instance, until
from harness.standbys import Standby
from limits import MEBIBYTE, PeakWatch, launcher, promised_peak
from test_overflow_disks import frozen, mounted

LIMIT = 300
TEXT_BYTE_COUNT = 10_000
TEXTS_IN_A_COMMIT = 100


@pytest.fixture
def primary(tmp_path):
    with Instance(PROGRAM, str(tmp_path / "primary")) as server:
        yield server


def write(primary, commit_count):
    """A megabyte in each. Returns the last transaction."""
    connection = primary.connect()
    for _ in range(commit_count):
        text = os.urandom(TEXT_BYTE_COUNT // 2).hex()
        connection.rows(f"UNWIND range(1, {TEXTS_IN_A_COMMIT}) AS k CREATE (:Text {{text: $start + k}})", start=text)
    return json.loads(connection.ask("/hastatus")[1])["applied"]["tx"]


def until_it_has(standby, transaction):
    until(
        "it has caught up",
        lambda: standby.process.poll() is not None or standby.status()["applied"]["tx"] == transaction,
    )
    assert standby.process.poll() is None, standby.log()


def test_a_backlog_of_more_than_its_memory(primary, tmp_path):
    standby = Standby(primary, str(tmp_path / "standby"))
    standby.launcher = launcher(LIMIT)
    with standby, PeakWatch([standby]) as watch:
        standby.cut()
        last = write(primary, 400)
        standby.heal()
        until_it_has(standby, last)
        assert standby.connect().rows("MATCH (n:Text) RETURN count(n)") == [[400 * TEXTS_IN_A_COMMIT]]
    assert standby.log().count("copies its store") == 1
    assert watch.peak < promised_peak(LIMIT)


def test_a_disk_that_is_full_and_then_hangs(primary, tmp_path):
    settings = {"martlet.memory.overflow": "0", "ha.read_timeout": "200ms"}
    with mounted(tmp_path, 400) as disk:
        with Standby(
            primary, str(tmp_path / "standby"), settings | {"org.neo4j.server.database.location": disk / "graph.db"}
        ) as standby:
            with open(disk / "ballast", "wb") as ballast:
                space = os.statvfs(disk)
                os.posix_fallocate(ballast.fileno(), 0, space.f_bavail * space.f_frsize - 70 * MEBIBYTE)
            standby.cut()
            last = write(primary, 100)
            standby.heal()
            until("it names the disk", lambda: "disk" in (standby.status()["problem"] or ""))
            # It has stopped in time to make a checkpoint.
            standby.connect().rows("CALL db.checkpoint()")
            assert standby.status()["applied"]["tx"] < last
            assert standby.connect().rows("RETURN 1") == [[1]]
            (disk / "ballast").unlink()
            until_it_has(standby, last)

            with frozen(disk):
                last = write(primary, 1)
                reader = standby.connect()
                reader.fields["X-HA-Tx"] = str(last)
                assert "BookmarkTimeout" in reader.cypher("RETURN 1")[1]
                until("its lag grows", lambda: standby.status()["standby"]["lag_ms"] > 1000)
            until_it_has(standby, last)
