"""The memory budget, maintenance and the log's own disk, on running servers."""

import glob
import json
import os
import signal
import subprocess

import pytest
from harness import PROGRAM, Instance, Members, temporary, until
from harness.bolt import BoltClient, BoltError

DOCUMENTS = "UNWIND range(1, 1000) AS i CREATE (:D {i: i, e: [x IN range(1, 768) | x * i / 7.0]})"
TOTAL = "MATCH (n:D) RETURN count(n), sum(size(n.e))"


def metric(server, name):
    lines = server.connect().ask("/metrics")[1].splitlines()
    return next((int(line.split()[1]) for line in lines if line.startswith(name + " ")), None)


def manifest_version(server):
    with open(server.store + "/manifest", "rb") as file:
        return file.read()[4]


def test_work_beyond_the_budget_spills_or_is_refused():
    with temporary(Instance, {"martlet.memory.budget": "16M"}) as server:
        client = server.connect()
        sort = "UNWIND range(1, 1000000) AS i WITH i, 'row ' + i AS s ORDER BY s SKIP 999999 RETURN s"
        assert client.rows(sort) == [["row 999999"]]
        assert metric(server, "martlet_spilled_bytes_total") > 0 == metric(server, "martlet_spill_bytes")

        # Clients have 12 MiB. That is room for one commit with its copies, but not for five open transactions.
        create = {"statements": [{"statement": "UNWIND range(1, 17000) AS i CREATE ({i: i})"}]}
        answers = [json.loads(client.ask("/db/neo4j/tx", create)[1]) for _ in range(5)]
        assert answers[0]["errors"] == []
        assert max(client.rows("SHOW TRANSACTIONS YIELD estimatedUsedHeapMemory"))[0] > 3 << 20
        assert "TransientError.General.MemoryPoolOutOfMemoryError" in answers[-1]["errors"][0]["code"]
        for answer in answers:
            if not answer["errors"]:
                client.ask(answer["commit"].removeprefix(server.url).removesuffix("/commit"), method="DELETE")
        until("all is returned", lambda: metric(server, 'martlet_memory_reserved_bytes{use="transactions"}') == 0)
        assert json.loads(client.ask("/db/neo4j/tx/commit", create)[1])["errors"] == []


def test_connections_beyond_the_limit_are_closed():
    def connect():
        try:
            return BoltClient("127.0.0.1", server.bolt)
        except (BoltError, OSError):
            return None

    with temporary(Instance, {"martlet.bolt.max_connections": 2}) as server:
        clients = [connect() for _ in range(3)]
        assert [client is not None for client in clients] == [True, True, False]
        clients[0].socket.close()
        until("there is room", connect)


def test_unmerged_changes_stay_bounded_and_an_idle_server_returns_space():
    with temporary(Instance, {"martlet.checkpoint.threshold": "1M", "martlet.checkpoint.interval": "1s"}) as server:
        client = server.connect()
        for _ in range(10):
            client.rows(DOCUMENTS)
            # The limit of 8 MiB, and one transaction.
            assert metric(server, "martlet_overlay_bytes") < 22 << 20
        client.rows("MATCH (n) DELETE n")
        until("no file is left", lambda: not glob.glob(server.store + "/*.seg"))


@pytest.mark.parametrize("pinned", [False, True])
def test_a_cluster_writes_deltas_once_all_read_them_and_repairs_what_the_scrub_finds(tmp_path, pinned):
    members = Members(PROGRAM, str(tmp_path), {"martlet.scrub.interval": "1s", "ha.protocol_version": 5})
    if pinned:
        members[2].configure({"ha.protocol_version": 4})
    with members:
        master = members.master().connect()
        master.rows(DOCUMENTS)
        if not pinned:
            until(
                "all agree",
                lambda: all('"cluster_version":5' in m.connect().ask("/hastatus")[1].replace(" ", "") for m in members),
            )

        def checkpointed():
            master.rows("MATCH (n:D {i: 1}) SET n.seen = rand()")
            for member in members:
                member.connect().rows("CALL martlet.pullUpdates()")
                assert member.connect().rows("CALL db.checkpoint()") == [[True, "Checkpoint completed."]]
            return all((manifest_version(member) == 7) != pinned for member in members)

        until("all have the format", checkpointed)
        assert checkpointed()
        slave = members.slave()
        with open(max(glob.glob(slave.store + "/*.seg"), key=os.path.getsize), "r+b") as file:
            file.seek(3_000_000)
            file.write(b"damage")
        until("it is found", lambda: "DAMAGED" in slave.log())
        until("it is repaired", lambda: slave.connect().cypher(TOTAL)[0] == 200)
        assert slave.connect().rows(TOTAL) == [[1000, 768_000]]


def test_the_log_on_another_disk(tmp_path):
    disk = tmp_path / "disk"
    disk.mkdir()
    settings = {"logical_log_rotation_threshold": "1M", "keep_logical_logs": "false"}
    with Instance(PROGRAM, str(tmp_path / "server"), settings | {"martlet.transaction_log.directory": disk}) as server:
        for _ in range(5):
            server.connect().rows("CALL db.checkpoint()")
            server.connect().rows(DOCUMENTS)
        server.connect().rows("CALL db.checkpoint()")
        server.connect().rows("CREATE (:D)")
        server.end(signal.SIGKILL)
        targets = sorted(os.readlink(path) for path in glob.glob(server.store + "/*.mlog"))
        assert targets == sorted(map(str, disk.iterdir())) and len(targets) < 5

        # An empty mount point is no empty log.
        disk.rename(tmp_path / "unmounted")
        disk.mkdir()
        assert server.start().process.wait(120) != 0 and "mount the disk" in server.log()
        (tmp_path / "unmounted").rename(disk)
        subprocess.run([PROGRAM, "check", server.store], check=True, capture_output=True)
        assert server.start().ready().connect().rows(TOTAL) == [[5001, 5 * 768_000]]
