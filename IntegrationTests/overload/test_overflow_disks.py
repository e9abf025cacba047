"""The overflow file on a disk that is full, and on one that hangs. The disk is a file system in a file, which needs root."""

import contextlib
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from clients import Bolt, once, rows
from groups import group
from harness import PROGRAM, Instance, until
from limits import MEBIBYTE, metric
from test_real_limits import GREEDY, LIMIT, UNMETERED


@pytest.fixture
def disk(tmp_path):
    image, directory = tmp_path / "image", tmp_path / "disk"
    directory.mkdir()
    with open(image, "wb") as file:
        file.truncate(1500 * MEBIBYTE)
    try:
        subprocess.run(["mkfs.ext4", "-q", "-m", "0", image], check=True)
        subprocess.run(["mount", "-o", "loop", image, directory], check=True)
    except (OSError, subprocess.CalledProcessError) as error:
        pytest.skip(f"this machine lets no test mount a file system: {error}")
    yield directory
    subprocess.run(["umount", directory], check=True)
    image.unlink()


@pytest.fixture
def server(tmp_path, disk):
    settings = {"org.neo4j.server.database.location": disk / "graph.db", "martlet.memory.overflow": "1G"}
    instance = Instance(PROGRAM, str(tmp_path), UNMETERED | settings)
    with group(LIMIT) as limits:
        instance.launcher = limits.launcher
        with instance:
            yield instance


def test_its_space_is_there_when_another_program_has_filled_the_disk(server, disk):
    with open(disk / "filler", "wb", buffering=0) as file, contextlib.suppress(OSError):
        while True:
            file.write(bytes(MEBIBYTE))
    answer = once(Bolt, server, *GREEDY[0])
    assert not answer.error or answer.is_refusal, (answer.error, server.log()[-2000:])
    assert metric(server, "martlet_memory_overflows_total") > 0
    assert rows(server, "RETURN 1") == [[1]]


def test_only_the_large_request_waits_for_a_disk_that_hangs(server, disk):
    with ThreadPoolExecutor(1) as pool:
        subprocess.run(["fsfreeze", "--freeze", disk], check=True)
        try:
            greedy = pool.submit(once, Bolt, server, *GREEDY[0])
            until("it has overflowed", lambda: metric(server, "martlet_memory_overflows_total") > 0)
            until("the guard has acted", lambda: "of which the budget knows" in server.log())
            assert server.connect().ask("/hastatus")[0] == 200
            assert [rows(server, f"RETURN {number}") for number in range(20)] == [[[number]] for number in range(20)]
            assert not greedy.done()
        finally:
            subprocess.run(["fsfreeze", "--unfreeze", disk], check=True)
        assert greedy.result().is_refusal
    rows(server, "CREATE (:After)")
