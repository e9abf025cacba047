"""A standby cluster with etcd, and with a disk that hangs. `make soak` runs these."""

import os
import signal
import struct
import subprocess

from conftest import QUICK, command, status
from harness import ROOT, until
from harness.etcd import etcd_for
from harness.standbys import StandbyMembers

SYNCS_HANG = -1


def test_with_etcd_it_changes_its_leader_and_is_promoted(start, client, tmp_path):
    near = start()
    client.run(near, "CREATE DATABASE sales", "system")
    far = StandbyMembers(near, str(tmp_path / "far"), QUICK)
    with etcd_for(far, tmp_path), far:
        lost = far.leader()
        lost.end(signal.SIGKILL)
        rest = [member for member in far if member is not lost]
        client.add(near, 2, "sales")
        assert [client.count(member, "sales") for member in rest] == [2, 2]
        command("cluster", "promote", "--detach", server=rest[0])
        client.add(rest[1], 1, "sales")
        assert client.count(rest[0], "sales") == 3


def test_a_leader_whose_disk_hangs_is_replaced_and_catches_up(start, client, tmp_path):
    library = tmp_path / "slowsync.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, f"{ROOT}/IntegrationTests/faults/slowsync.c"], check=True)
    near = start()
    far = StandbyMembers(near, str(tmp_path / "far"), QUICK)

    def set_fault(member, fault):
        with open(f"{member.directory}/fault", "r+b") as file:
            file.write(struct.pack("q", fault))

    for member in far:
        with open(f"{member.directory}/fault", "wb") as file:
            file.write(struct.pack("q", 0))
        member.environment = os.environ | {"LD_PRELOAD": str(library), "SYNC_DELAY": file.name}
    with far:
        sick = far.leader()
        sound = next(member for member in far if member is not sick)
        set_fault(sick, SYNCS_HANG)
        client.add(near, 2)
        until("another member has it", lambda: status(sound)["applied"]["tx"] == status(near)["applied"]["tx"])
        assert "stands still" in status(sick)["problem"]
        assert sick.connect().ask("/hastatus/connected")[0] != 200
        set_fault(sick, 0)
        assert client.count(sick) == 2
        until("all is well", lambda: command("cluster", "status", "--check", server=sound, code=None))
