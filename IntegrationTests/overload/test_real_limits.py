"""The server knows its real limit, and stays up when no estimate holds its clients back."""

import contextlib
import os
import re
import subprocess
import tempfile

import pytest
from clients import Bolt, QueryAPI, once, rows
from groups import group
from harness import PROGRAM, Instance, Members, until
from limits import MEBIBYTE, assert_no_overflow, launcher, metric
from workload import WORDS

LIMIT = 500
# No estimate reaches these.
UNMETERED = {"martlet.memory.budget": "1000G", "martlet.query.memory": "1000G", "martlet.spill.limit": "0"}
SORT = "UNWIND range(1, 700) AS i WITH toString(i) + $text AS s ORDER BY s RETURN count(s)"
LARGE_TEXT = {"text": "x" * 900_000}
# One block beyond the limit, many large blocks, and very many small ones.
GREEDY = [
    ("RETURN size(replace($text, 'x', left($text, 600)))", LARGE_TEXT),
    (SORT, LARGE_TEXT),
    ("UNWIND range(1, 5000000) AS i RETURN size(collect({text: 'more than fifteen bytes ' + i}))", {}),
]


@pytest.mark.parametrize("limit", ["ulimit", "cgroup"])
def test_the_overflow_file_alone_keeps_a_master_up(tmp_path, limit):
    members = Members(PROGRAM, str(tmp_path), UNMETERED)
    with contextlib.ExitStack() as stack:
        for member in members:
            member.launcher = stack.enter_context(group(LIMIT)).launcher if limit == "cgroup" else launcher(LIMIT)
        stack.enter_context(members)
        master = members.master()
        for interface, request in zip([Bolt, QueryAPI, Bolt], GREEDY):
            answer = once(interface, master, *request)
            assert not answer.error or answer.is_refusal, (answer.error, master.log()[-2000:])
            until("it is given back", lambda: metric(master, "martlet_memory_overflow_bytes") < 8 * MEBIBYTE)
            rows(master, "CREATE (:After)")
        assert members.master() is master
        assert metric(master, "martlet_memory_overflows_total") > 0
        assert re.search(r"memory overflows to the disk, .*: the largest request is query-\d+", master.log())
        assert [name for name in os.listdir(master.store) if "overflow" in name] == []


def test_without_the_file_the_same_request_ends_a_server(tmp_path):
    server = Instance(PROGRAM, str(tmp_path), UNMETERED | {"martlet.memory.overflow": "0"})
    server.launcher = launcher(LIMIT)
    with server:
        assert "no answer" in once(Bolt, server, *GREEDY[0]).error
        assert "has no overflow file" not in server.log()


def test_a_server_starts_without_room_for_the_file(tmp_path):
    with Instance(PROGRAM, str(tmp_path), {"martlet.memory.overflow": "16000G"}) as server:
        assert re.search(r"has no overflow file, because the disk of the store has only \d+ MiB", server.log())
        assert metric(server, "martlet_memory_overflow_limit_bytes") == 0


def test_the_budget_follows_a_limit_that_changes(tmp_path):
    server = Instance(PROGRAM, str(tmp_path))
    with group(2000) as limits:
        server.launcher = limits.launcher
        with server:
            assert "memory: limit 2000 MiB, budget 1000 MiB" in server.log()
            limits.limit(300)
            until("it has noticed", lambda: metric(server, "martlet_memory_budget_bytes") == 150 * MEBIBYTE)
            assert "the memory limit has changed from 2000 to 300 MiB" in server.log()
            assert rows(server, SORT, **LARGE_TEXT) == [[700]]
            until("the metric shows it", lambda: metric(server, "martlet_memory_limit_bytes") == 300 * MEBIBYTE)
            assert_no_overflow([server])


def test_rows_that_spill_to_a_tmpfs_count(tmp_path):
    with group(LIMIT) as limits, tempfile.TemporaryDirectory(dir="/dev/shm") as spilled:
        server = Instance(PROGRAM, str(tmp_path), {"martlet.spill.directory": spilled})
        server.launcher = limits.launcher
        with server:
            assert "lies on a tmpfs" in server.log()
            # A small tmpfs is full first.
            assert re.search("MemoryPoolOutOfMemoryError|space", once(Bolt, server, SORT, LARGE_TEXT).error)
            assert rows(server, "RETURN 1") == [[1]]


def test_an_import_says_that_its_ids_do_not_fit(tmp_path):
    nodes = tmp_path / "nodes.csv"
    nodes.write_text(":ID\n" + "".join(f"u{number}\n" for number in range(4_000_000)))
    with group(200) as limits:
        words = [*limits.launcher, PROGRAM, "import", "--into", tmp_path / "graph.db", "--nodes", nodes]
        done = subprocess.run(words, capture_output=True, text=True)
    assert done.returncode > 0
    assert "with a memory limit of 150 MiB they do not fit" in done.stderr


def disk_reads(process):
    with open(f"/proc/{process.pid}/io") as file:
        return int(re.search(r"read_bytes: (\d+)", file.read())[1])


def test_scattered_reads_of_a_store_beyond_the_memory_go_by_the_page(tmp_path):
    count = 1_200_000
    with open(tmp_path / "nodes.csv", "w") as file:
        file.write("k:ID,text,:LABEL\n")
        file.writelines(f"{number},{number:0480},Person\n" for number in range(count))
    with open(tmp_path / "relationships.csv", "w") as file:
        file.write(":START_ID,:END_ID,:TYPE\n")
        file.writelines(f"{number // 3},{number * 741_457 % count},KNOWS\n" for number in range(15_000))
    server = Instance(PROGRAM, str(tmp_path))
    with group(250) as limits:
        files = ["--nodes", tmp_path / "nodes.csv", "--relationships", tmp_path / "relationships.csv"]
        words = [*limits.launcher, PROGRAM, "import", "--into", server.store, *files]
        subprocess.run(words, check=True, capture_output=True)
        server.launcher = limits.launcher
        with server:
            assert rows(server, "MATCH (n:Person) WHERE n.text ENDS WITH '77777' RETURN count(n)") == [[12]]
            before = disk_reads(server.process)
            scattered = "MATCH (n:Person) WITH n LIMIT 5000 MATCH (n)-[:KNOWS]->(m) RETURN sum(size(m.text))"
            assert rows(server, scattered) == [[15_000 * 480]]
            read = disk_reads(server.process) - before
    print(f"{read // MEBIBYTE} MiB from the disk")
    assert 0 < read < 100_000_000


def test_an_index_is_built_beside_clients_that_have_nearly_all_memory(tmp_path):
    """Its buffers double, and the last step is larger than what lies between the first refusal and the overflow file."""
    server = Instance(PROGRAM, str(tmp_path), {"martlet.memory.budget": f"{2 * LIMIT}M"})
    server.launcher = launcher(LIMIT)
    with server, contextlib.ExitStack() as stack:
        for _ in range(6):
            rows(server, "UNWIND range(1, 100) AS i CREATE (:Doc {text: toString(i) + $text})", text=WORDS[:40_000])
        rows(server, "CALL db.checkpoint()")
        holders = []
        while True:
            holders.append(stack.enter_context(contextlib.closing(Bolt(server))))
            holders[-1].begin("w")
            answer = holders[-1].run("UNWIND range(1, 100) AS i CREATE ({text: i + $text})", {"text": WORDS[:40_000]})
            if answer.error:
                break
        assert answer.is_refusal, answer.error
        for holder in holders[-4:]:
            holder.close()
        creation = "CREATE FULLTEXT INDEX words FOR (n:Doc) ON EACH [n.text]"
        until("it is taken", lambda: not once(Bolt, server, creation).error)
        until("it is built", lambda: once(Bolt, server, "SHOW INDEXES YIELD state").rows == [["ONLINE"]])
        assert_no_overflow([server])
