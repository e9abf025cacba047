"""Work that cannot be refused stays within a limit on the process's memory, with default settings."""

import glob
import json
import os
import random
import re
import subprocess

from harness import PROGRAM, Instance, until

# The threads of a server, and what each keeps, grow with its processors.
TWO_PROCESSORS = ",".join(map(str, sorted(os.sched_getaffinity(0))[:2]))
LIMIT = ("taskset", "--cpu-list", TWO_PROCESSORS, "prlimit", f"--data={600 << 20}", "--core=0")
LARGE_TEXT = "x" * 40_000


def limited(tmp_path):
    server = Instance(PROGRAM, str(tmp_path))
    server.launcher = LIMIT
    return server


def test_a_label_brings_much_text_into_an_index(tmp_path):
    chance = random.Random(1)
    text = " ".join(f"w{int(30000 * chance.random() ** 3)}" for _ in range(400))
    search = "CALL db.index.fulltext.queryNodes('words', $word, {limit: 50000}) YIELD node RETURN count(node)"
    server = limited(tmp_path)
    with server:
        client = server.connect()
        client.rows("CREATE FULLTEXT INDEX words FOR (n:Published) ON EACH [n.text]")
        client.rows("CALL db.awaitIndexes()")
        for _ in range(40):
            client.rows("UNWIND range(1, 1000) AS k CREATE (:Doc {text: $body + ' k' + k})", body=text)
        client.rows("CALL db.checkpoint()")
        client.rows("MATCH (n:Doc) SET n:Published")
        # Before the checkpoint, a search has to index the texts itself.
        status, answer = client.cypher(search, word="k7")
        if status == 200:
            assert json.loads(answer)["data"] == [[40]]
        else:
            assert "MemoryPoolOutOfMemoryError" in answer
        client.rows("CALL db.checkpoint()")
        assert client.rows(search, word="k7") == [[40]]
    with server:
        assert server.connect().rows(search, word=text.split()[0]) == [[40_000]]


def test_one_long_text_is_indexed(tmp_path):
    with limited(tmp_path) as server:
        client = server.connect()
        client.rows("CREATE FULLTEXT INDEX words FOR (n:Doc) ON EACH [n.text]")
        client.rows("CALL db.awaitIndexes()")
        client.rows("CREATE (:Doc {text: apoc.text.repeat('x y z ', 4000000) + 'last'})")
        client.rows("CALL db.checkpoint()")
        assert client.rows("CALL db.index.fulltext.queryNodes('words', 'last') YIELD node RETURN count(node)") == [[1]]


def test_a_range_that_is_larger_than_the_limit_is_compacted(tmp_path):
    server = limited(tmp_path)
    with server:
        client = server.connect()
        create = "UNWIND range($first, $first + 199) AS k CREATE (:Doc {k: k, text: toString(k) + $body})"
        for first in range(10_000, 26_000, 200):
            client.rows(create, first=first, body=LARGE_TEXT)
        client.rows("CALL db.checkpoint()")
        client.rows("MATCH (n:Doc) WHERE n.k % 5 < 2 DELETE n")
        client.rows("CALL db.checkpoint()")
        assert client.rows("MATCH (n:Doc {k: 23999}) RETURN n.text") == [["23999" + LARGE_TEXT]]
    stored = sum(map(os.path.getsize, glob.glob(server.store + "/*.seg")))
    assert stored // len(LARGE_TEXT) in range(9600, 9610)
    subprocess.run([PROGRAM, "check", server.store], check=True, capture_output=True)


def test_an_import_of_large_values_keeps_to_its_memory(tmp_path):
    with open(tmp_path / "nodes.csv", "w") as nodes, open(tmp_path / "links.csv", "w") as links:
        nodes.write("id:ID,text\n")
        links.write(":START_ID,:END_ID,:TYPE,text\n")
        for row in range(6000):
            nodes.write(f"{row},{row}{LARGE_TEXT}\n")
            links.write(f"{row},0,LINK,{row}{LARGE_TEXT}\n")
    words = ["--into", "store", "--nodes", "nodes.csv", "--relationships", "links.csv", "--max-memory", "128M"]
    done = subprocess.run([*LIMIT, PROGRAM, "import", *words], cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    peak = re.search(r"peak memory +([\d ]+) bytes", done.stdout + done.stderr)
    assert int(peak[1].replace(" ", "")) < 1.25 * (128 << 20)
    subprocess.run([PROGRAM, "check", "store"], cwd=tmp_path, check=True, capture_output=True)


def test_a_checkpoint_that_fails_is_reported_and_tried_again(tmp_path):
    with Instance(PROGRAM, str(tmp_path), {"martlet.checkpoint.interval": "1s"}) as server:
        client = server.connect()
        problem = lambda: json.loads(client.ask("/hastatus")[1])["problem"]
        os.mkdir(server.store + "/manifest.new")
        client.rows("CREATE (:Doc)")
        assert "checkpoints fail" in until("it is a problem", problem)
        assert client.rows("MATCH (n:Doc) RETURN count(n)") == [[1]]
        os.rmdir(server.store + "/manifest.new")
        until("it is mended", lambda: "checkpoints work again" in server.log())
        assert problem() is None
        assert server.log().count("checkpoints fail") == 1
