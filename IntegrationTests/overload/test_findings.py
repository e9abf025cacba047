"""Single requests that once ended a server. Each gets its rows or a refusal, with default settings.

MARTLET_LIMIT is the limit in MiB; `make soak` also runs them under 1,000.
"""

import os
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from clients import Bolt, CompressedQueryAPI, QueryAPI, Repeated, Transactional, once, rows
from harness import PROGRAM, Instance, until
from limits import PeakWatch, data_segment, launcher, promised_peak

LIMIT = int(os.environ.get("MARTLET_LIMIT", "500"))
DOUBLED = "reduce(s = 'x', i IN range(1, {}) | s + s)"


@pytest.fixture
def server(tmp_path):
    instance = Instance(PROGRAM, str(tmp_path))
    instance.launcher = launcher(LIMIT)
    with instance, PeakWatch([instance]) as watch:
        yield instance
        assert rows(instance, "RETURN 1") == [[1]]
    assert watch.peak < promised_peak(LIMIT)
    # The second line of defence is for estimates that are wrong.
    assert "of which the budget knows" not in instance.log()


def together(count, *request):
    with ThreadPoolExecutor(count) as pool:
        return list(pool.map(lambda _: once(*request), range(count)))


def assert_answered(*answers):
    assert [answer.error for answer in answers if answer.error and not answer.is_refusal] == []


def test_large_values_in_many_rows_stream(server):
    made = f"WITH {DOUBLED.format(21)} AS s UNWIND range(1, 1000) AS i WITH s + toString(i) AS t"
    assert rows(server, made + " WHERE t ENDS WITH '7' RETURN count(t)") == [[100]]
    assert rows(server, made + " UNWIND [1, 2] AS j RETURN max(size(t) + j)") == [[2**21 + 6]]

    for first in range(1000, 2500, 20):
        create = "UNWIND range($first, $first + 19) AS k CREATE (:Doc {k: k, text: toString(k) + $body})"
        rows(server, create, first=first, body="x" * 400_000)
    assert not once(Bolt, server, "MATCH (n:Doc) RETURN n.text").error
    assert rows(server, "MATCH (n:Doc) WITH properties(n) AS p RETURN sum(size(p.text))") == [[1500 * 400_004]]
    last = "MATCH (n:Doc) WITH n.text AS text ORDER BY text DESC LIMIT 3 RETURN left(text, 4)"
    assert rows(server, last) == [["2499"], ["2498"], ["2497"]]

    # These keep all texts, so they spill or are refused.
    rows(server, "CALL db.checkpoint()")
    # A quarter more than one query may hold.
    count = LIMIT * 6 // 10
    assert rows(server, "MATCH (n:Doc) WHERE n.k < 1000 + $count RETURN count(DISTINCT n.text)", count=count) == [
        [count]
    ]
    assert rows(server, "MATCH (n:Doc) UNWIND [n.text, 'x'] AS text RETURN sum(size(text))") == [[1500 * 400_005]]
    for rest in [
        "WITH n.k AS k, max(n.text) AS text RETURN sum(size(text))",
        "RETURN collect([n.text, n.k])[1000][1]",
        "MATCH (m:Doc) WHERE m.text = n.text RETURN count(*)",
    ]:
        assert_answered(once(Bolt, server, "MATCH (n:Doc) " + rest, {}, 1000))


def test_values_that_grow_while_they_are_built_or_encoded_are_refused(server):
    rows(server, "CREATE (:Large {text: $body})", body="x" * 1_000_000)
    many = "MATCH (n:Large) WITH [i IN range(1, 5000) | n] AS list RETURN "
    results = ["list", "apoc.convert.toJson(list)", "apoc.coll.sortNodes(list, 'text')", "apoc.map.mergeList(list)"]
    for result in results:
        for interface in (Bolt, QueryAPI, Transactional):
            assert once(interface, server, many + result).is_refusal, (result, interface)
    assert "MemoryPoolOutOfMemoryError" in server.connect().cypher(many + "list")[1]

    inner = {f"k{number}": 1 for number in range(5000)}
    flatten = "RETURN apoc.map.flatten({outer: $inner}, $delimiter)"
    assert once(Bolt, server, flatten, {"inner": inner, "delimiter": "x" * 1_000_000}).is_refusal
    parse = "RETURN size(apoc.convert.fromJsonList($json))"
    assert once(Bolt, server, parse, {"json": "[" + "[]," * 10_000_000 + "[]]"}).is_refusal
    assert_answered(*together(2, Bolt, server, "WITH range(1, 15000000) AS r RETURN [x IN r | [x, x]][7]"))
    assert_answered(once(Bolt, server, "RETURN size([" + "[1]," * 3_000_000 + "1])"))


def test_a_row_is_not_written_on_after_its_refusal(server):
    """The entities are small, and each is written with much more than its properties."""
    rows(server, "CREATE (:Small)-[:LINK]->()")
    for element in ("n", "r", "p"):
        text = f"MATCH p = (n:Small)-[r]->() RETURN [i IN range(1, 2000000) | {element}]"
        for content in ("row", "rest"):
            body = {"statements": [{"statement": text, "resultDataContents": [content]}]}
            assert "OutOfMemoryError" in server.connect().ask("/db/neo4j/tx/commit", body)[1][:1000], (element, content)
        assert "OutOfMemoryError" in server.connect().cypher(text)[1][:1000], element


@pytest.mark.parametrize(
    "call",
    ["apoc.coll.pairs(range(1, 4000000))", "apoc.text.slug($s)", "apoc.text.split($s, $s)", "apoc.date.parse($s, $s)"]
    + ["apoc.cypher.runFirstColumnSingle($s, {})", "date.realtime($s)"],
)
def test_a_function_of_large_arguments_ends_with_a_short_error(server, call):
    error = once(Bolt, server, f"RETURN {call} IS NULL", {"s": "ab, Cé " * 3000 * LIMIT}).error
    assert error.startswith("Neo.") and len(error) < 2000


def test_parameters_are_counted_while_they_are_read(server):
    size = "RETURN size($rows)"
    assert all(one.is_refusal for one in together(2, Bolt, server, size, {"rows": Repeated(1, 40_000_000)}))
    assert_answered(*together(2, QueryAPI, server, size, {"rows": Repeated({"a": 1}, 3_000_000)}))
    assert once(CompressedQueryAPI, server, size, {"rows": Repeated([], 10_000_000)}).is_refusal

    create = "UNWIND $rows AS e CREATE (:Chunk {e: e})"
    answers = together(16, Bolt, server, create, {"rows": Repeated(Repeated(0.5, 1536), 2000)})
    assert_answered(*answers)
    committed = 2000 * sum(not answer.error for answer in answers)
    assert rows(server, "RETURN COUNT { (:Chunk) }") == [[committed]]


def test_a_connection_goes_on_after_a_refused_message(server):
    client = Bolt(server)
    error = client.run("RETURN size($rows)", {"rows": Repeated(1, 40_000_000)}).error
    assert "MemoryPoolOutOfMemoryError" in error and "martlet.memory.budget" in error
    assert client.run("RETURN size($rows)", {"rows": Repeated(1, 1_000_000)}).rows == [[1_000_000]]


def test_no_size_of_a_transaction_is_fatal(server):
    committed = 0
    for count in (100_000, 200_000, 300_000, 450_000, 700_000, 1_000_000, 1_500_000):
        answer = once(Bolt, server, "UNWIND range(1, $count) AS i CREATE (:N {i: i})", {"count": count})
        assert_answered(answer)
        committed += 0 if answer.error else count
        rows(server, "CALL db.checkpoint()")
    assert committed >= 300_000
    assert rows(server, "RETURN COUNT { (:N) }") == [[committed]]

    rows(server, "CREATE CONSTRAINT FOR (n:U) REQUIRE n.k IS UNIQUE")
    assert_answered(*together(2, Bolt, server, "UNWIND range(1, 10000000) AS i MERGE (:U {k: i})"))


def test_keys_that_a_label_brings_into_an_index_count_for_the_commit(server):
    rows(server, "CREATE INDEX FOR (n:Published) ON (n.text)")
    for first in range(0, 16_000, 200):
        create = "UNWIND range($first, $first + 199) AS k CREATE (:Doc {k: k, text: toString(k) + $body})"
        rows(server, create, first=first, body="x" * 40_000)
    assert once(Bolt, server, "MATCH (n:Doc) SET n:Published").is_refusal
    rows(server, "MATCH (n:Doc) WHERE n.k < 200 SET n:Published")
    assert rows(server, "MATCH (n:Published) WHERE n.text STARTS WITH '199x' RETURN n.k") == [[199]]


def test_the_oldest_snapshots_end(server):
    rows(server, "UNWIND range(1, 20000) AS k CREATE (:N {k: k})")
    rewrite = "MATCH (n:N) CALL (n) { SET n.text = $body + n.k } IN TRANSACTIONS OF 1000 ROWS"
    readers = []
    for number in range(12):
        rows(server, rewrite, body=f"{number:02}" + "x" * 2400)
        readers.append(Bolt(server))
        readers[-1].begin("rw"[number % 2])
        assert readers[-1].run("MATCH (n:N) RETURN count(*)").rows == [[20_000]]
    answers = [reader.run("MATCH (n:N) RETURN DISTINCT left(n.text, 2)") for reader in readers]
    assert answers[-1].rows == [["11"]]
    for number, answer in enumerate(answers):
        assert answer.rows == [[f"{number:02}"]] or "MemoryPoolOutOfMemoryError: the snapshot" in answer.error
    assert any(answer.error for answer in answers[0::2]) and any(answer.error for answer in answers[1::2])


def test_busy_databases_share_the_budget(server):
    """Each stays below the threshold of its own checkpoints. Together they write more than the limit."""
    names = [f"tenant{number}" for number in range(24)]
    round_count, node_count = LIMIT // 40, 200
    for name in names:
        rows(server, f"CREATE DATABASE {name}")

    def fill(name):
        create = f"USE {name} UNWIND range(1, $count) AS k CREATE (:Doc {{text: toString(k) + $body}})"
        rows(server, create, count=node_count, body="x" * 10_000)

    with ThreadPoolExecutor(6) as pool:
        list(pool.map(fill, names * round_count))
    for name in names:
        assert rows(server, f"USE {name} MATCH (n:Doc) RETURN count(n)") == [[round_count * node_count]]


def test_an_administrator_gets_through_more_long_queries_than_there_are_places(server):
    endless = "UNWIND range(1, 1000000) AS a UNWIND range(1, 1000000) AS b RETURN count(a + b)"
    answers = []
    clients = [threading.Thread(target=lambda: answers.append(once(Bolt, server, endless))) for _ in range(140)]
    for client in clients:
        client.start()
    # 64 run and 64 wait.
    until("the others are refused", lambda: len(answers) == 12)
    assert all("NoThreadsAvailable" in answer.error for answer in answers)
    assert rows(server, "UNWIND [1, 2] AS i RETURN sum(i)") == [[3]]

    show = "SHOW TRANSACTIONS YIELD transactionId AS id, currentQuery WHERE currentQuery STARTS WITH 'UNWIND' RETURN id"
    names = [name for [name] in once(QueryAPI, server, show).rows]
    assert len(names) == 128
    assert not once(Bolt, server, "TERMINATE TRANSACTIONS $names", {"names": names}).error
    for client in clients:
        client.join()
    assert sum("cancelled" in answer.error for answer in answers) == 128


def test_a_time_limit_ends_a_result_within_one_batch(server):
    """Its thousand rows take 6 GB, and the statement has no batch after them."""
    rows(server, "UNWIND range(1, 60) AS k CREATE (:Large {text: $body})", body="x" * 100_000)
    many = "MATCH (n:Large) WITH collect(n) AS all UNWIND range(1, 1000) AS i RETURN all"
    assert "time limit" in once(Bolt, server, many, {}, 300).error


def test_plans_that_have_run_long_do_not_all_keep_their_buffers(server):
    rows(
        server,
        "UNWIND range(0, 50000) AS k CREATE (n:Step {k: k}) WITH collect(n) AS steps CALL apoc.nodes.link(steps, 'NEXT')",
    )
    path = "MATCH p = shortestPath((:Step {k: 0})-[*]->(:Step {k: 50000}))"
    before = data_segment(server.process)
    for number in range(60):
        assert rows(server, f"{path} RETURN length(p) AS length{number}") == [[50_000]]
    assert data_segment(server.process) - before < 50
