"""Stores that are large beside the memory limit. They take minutes, so only `make soak` runs them."""

import contextlib
import glob
import json
import os
import shutil
import subprocess

from clients import Bolt, once, rows
from harness import PROGRAM, Instance, Members, until
from limits import MEBIBYTE, PeakWatch, launcher, promised_peak
from workload import WORDS

LIMIT = int(os.environ.get("MARTLET_LIMIT", "500"))
BATCH = 200
# Each document has 2 KB of indexed text, 128 floats and 40 KB that are only stored.
CREATE = """
    UNWIND range($first, $first + $count - 1) AS k
    CREATE (:Doc {k: k, text: 'k' + k + ' ' + substring($words, k % 1000, 2000), body: toString(k) + $body,
                  embedding: [i IN range(1, 128) | sin(k * i)]})
"""
FIND = """
    CALL db.index.fulltext.queryNodes('words', 'k7001') YIELD node AS byText
    CALL db.index.vector.queryNodes('near', 1, byText.embedding) YIELD node AS byVector
    RETURN byText.k, byVector.k, size(byText.body), COUNT { (:Doc) }
"""


def stored_mebibytes(store):
    byte_count = 0
    for path in glob.glob(store + "/*.seg"):
        # The server removes obsolete files meanwhile.
        with contextlib.suppress(FileNotFoundError):
            byte_count += os.path.getsize(path)
    return byte_count // MEBIBYTE


def test_four_times_the_limit_are_written_compacted_backed_up_and_copied(tmp_path):
    members = Members(PROGRAM, str(tmp_path))
    for member in members:
        member.launcher = launcher(LIMIT)
    with members:
        master, newcomer = members.master(), members.slave()
        epoch = lambda: json.loads(master.connect().ask("/hastatus")[1])["epoch"]
        first_epoch = epoch()
        newcomer.end()
        shutil.rmtree(newcomer.store)
        rows(master, "CREATE FULLTEXT INDEX words FOR (n:Doc) ON EACH [n.text]")
        rows(master, "CREATE VECTOR INDEX near FOR (n:Doc) ON n.embedding")

        # So many that what is left after deleting two in five is still four times the limit.
        count = 7 * LIMIT * MEBIBYTE // 42_000 // BATCH * BATCH
        with PeakWatch([member for member in members if member is not newcomer]) as watch:
            for first in range(0, count, BATCH):
                rows(master, CREATE, first=first, count=BATCH, words=WORDS[:3000], body="x" * 40_000)
            rows(master, "CALL db.checkpoint()")
            before = stored_mebibytes(master.store)
            rows(master, "MATCH (n:Doc) WHERE n.k % 5 > 2 CALL (n) { DELETE n } IN TRANSACTIONS")
            rows(master, "CALL db.checkpoint()")
            until("the old files are gone", lambda: stored_mebibytes(master.store) < 0.7 * before)
            assert stored_mebibytes(master.store) >= 4 * LIMIT
            expected = [[7001, 7001, 40_004, count // 5 * 3]]
            assert rows(master, FIND) == expected

            source = f"single://127.0.0.1:{master.backup}"
            backup = [PROGRAM, "backup", "--full", "--from", source, "--to", tmp_path / "backups"]
            done = subprocess.run([*launcher(LIMIT), *backup], capture_output=True, text=True)
            assert done.returncode == 0, done.stderr

            newcomer.start()
            until("it has the copy", lambda: once(Bolt, newcomer, FIND).rows == expected, seconds=600)
        print(f"store {before} and {stored_mebibytes(master.store)} MiB, peak {watch.peak} MiB")
        assert watch.peak < promised_peak(LIMIT)
        assert epoch() == first_epoch
        assert all(member.process.poll() is None for member in members)


def test_a_vector_index_is_built_over_many_embeddings(tmp_path):
    create = """UNWIND range($first, $first + 999) AS k
                CREATE (:Doc {k: k, e: [i IN range(1, 768) | sin(k % 200 * i) + rand() / 2]})"""
    find = "MATCH (n:Doc {k: 7001}) CALL db.index.vector.queryNodes('near', 1, n.e) YIELD node RETURN node.k"
    server = Instance(PROGRAM, str(tmp_path))
    server.launcher = launcher(LIMIT)
    with server, PeakWatch([server]) as watch:
        for first in range(0, 40_000, 1000):
            rows(server, create, first=first)
        rows(server, "CREATE VECTOR INDEX near FOR (n:Doc) ON n.e")
        rows(server, "CALL db.awaitIndexes()")
        assert rows(server, find) == [[7001]]
    print(f"peak {watch.peak} MiB")
    assert watch.peak < promised_peak(LIMIT)


def test_one_range_has_more_relationships_than_fit_in_memory(tmp_path):
    count = 20_000 * LIMIT
    server = Instance(PROGRAM, str(tmp_path))
    server.launcher = launcher(LIMIT)
    with server, PeakWatch([server]) as watch:
        rows(server, "CREATE (:Hub)")
        for _ in range(count // 100_000):
            rows(server, "MATCH (hub:Hub) UNWIND range(1, 100000) AS i CREATE (hub)-[:LINK]->(hub)")
        rows(server, "CALL db.checkpoint()")
        assert rows(server, "MATCH (hub:Hub) RETURN COUNT { (hub)-->() }") == [[count]]
    assert watch.peak < promised_peak(LIMIT)
    subprocess.run([PROGRAM, "check", server.store], check=True, capture_output=True)
