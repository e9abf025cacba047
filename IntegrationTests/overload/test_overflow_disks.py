"""The overflow file on a disk that is full, and on one that hangs. The disk is a file system in a file, which needs root."""

import contextlib
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from clients import Bolt, once, rows
from groups import group
from harness import PROGRAM, Instance, Members, until
from limits import MEBIBYTE, metric
from test_real_limits import GREEDY, LARGE_TEXT, LIMIT, UNMETERED


@contextlib.contextmanager
def mounted(parent, mebibytes):
    image, directory = parent / "image", parent / "disk"
    directory.mkdir()
    with open(image, "wb") as file:
        file.truncate(mebibytes * MEBIBYTE)
    try:
        subprocess.run(["mkfs.ext4", "-q", "-m", "0", image], check=True)
        subprocess.run(["mount", "-o", "loop", image, directory], check=True)
    except (OSError, subprocess.CalledProcessError) as error:
        pytest.skip(f"this machine lets no test mount a file system: {error}")
    try:
        yield directory
    finally:
        # A file system within this one gives up its file a moment after it is unmounted.
        until("it is unmounted", lambda: subprocess.run(["umount", "-q", directory]).returncode == 0)
        image.unlink()


@contextlib.contextmanager
def frozen(directory):
    subprocess.run(["fsfreeze", "--freeze", directory], check=True)
    try:
        yield
    finally:
        subprocess.run(["fsfreeze", "--unfreeze", directory], check=True)


@pytest.fixture
def disk(tmp_path):
    with mounted(tmp_path, 1500) as directory:
        yield directory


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
        with frozen(disk):
            greedy = pool.submit(once, Bolt, server, *GREEDY[0])
            until("it has overflowed", lambda: metric(server, "martlet_memory_overflows_total") > 0)
            until("the guard has acted", lambda: "of which the budget knows" in server.log())
            assert server.connect().ask("/hastatus")[0] == 200
            assert [rows(server, f"RETURN {number}") for number in range(20)] == [[[number]] for number in range(20)]
            assert not greedy.done()
        assert greedy.result().is_refusal
    rows(server, "CREATE (:After)")


def test_a_cluster_goes_on_when_the_device_below_its_overflowing_master_hangs(tmp_path):
    """The outer file system is the device. Unlike a frozen inner one, it lets dirty pages fill the control group.

    Then any thread of the master may wait for a page, so the test asks nothing of it until the device works again.
    """
    members = Members(PROGRAM, str(tmp_path), UNMETERED)
    sick, *others = members
    with contextlib.ExitStack() as stack:
        device = stack.enter_context(mounted(tmp_path, 2000))
        disk = stack.enter_context(mounted(device, 1500))
        sick.configure({"org.neo4j.server.database.location": disk / "graph.db", "martlet.memory.overflow": "1G"})
        sick.configure({"ha.priority": 10})
        sick.launcher = stack.enter_context(group(LIMIT)).launcher
        stack.enter_context(members)
        pool = stack.enter_context(ThreadPoolExecutor(1))
        until("it is master", lambda: members.master() is sick)
        with frozen(device):
            # One copy of 450 MB, which no check interrupts.
            doubling = "WITH replace($text, 'x', left($text, 250)) AS text RETURN size(text + text)"
            pool.submit(once, Bolt, sick, doubling, LARGE_TEXT)
            began = time.monotonic()
            until("another member writes", lambda: not once(Bolt, others[0], "MERGE (:Meanwhile)").error)
            assert time.monotonic() - began < 10
        until("it has caught up", lambda: once(Bolt, sick, "RETURN COUNT { (:Meanwhile) }").rows == [[1]])
        assert metric(sick, "martlet_memory_overflows_total") > 0
