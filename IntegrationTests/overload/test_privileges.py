"""A server with little memory, whose restricted users search texts of which a part is hidden."""

from concurrent.futures import ThreadPoolExecutor

from harness import PROGRAM, Instance, basic
from limits import PeakWatch, launcher, promised_peak

LIMIT = 500
PASSWORD = "planted first"
BATCH_COUNT = 10
# No two texts share a word but the first.
FILL = """UNWIND range(1, 500) AS k CREATE (:Doc {tenant: k % 2,
    text: 'common ' + apoc.text.join([word IN range(1, 300) | 'w' + $batch + 'x' + k + 'x' + word], ' ')})"""
SEARCH = "CALL db.index.fulltext.queryNodes('texts', 'common') YIELD node RETURN count(node)"


def test_the_indexes_that_searches_build_stay_within_the_limit(tmp_path):
    server = Instance(PROGRAM, str(tmp_path), password=PASSWORD)
    server.launcher = launcher(LIMIT)
    with server:
        admin = server.connect()
        for batch in range(BATCH_COUNT):
            admin.rows(FILL, batch=batch)
        admin.rows("CREATE FULLTEXT INDEX texts FOR (n:Doc) ON EACH [n.text]")
        admin.rows("CALL db.awaitIndexes()")
        admin.rows("CREATE ROLE tenant")
        admin.rows("GRANT MATCH {*} ON HOME GRAPH FOR (n:Doc {tenant: 1}) TO tenant")
        admin.rows("CREATE USER ada SET PASSWORD $password CHANGE NOT REQUIRED", password=PASSWORD)
        admin.rows("GRANT ROLE tenant TO ada")
        ada = lambda: server.connect(basic("ada", PASSWORD))
        visible_count = BATCH_COUNT * 250
        with PeakWatch([server]) as watch, ThreadPoolExecutor(12) as pool:
            answers = list(pool.map(lambda _: ada().cypher(SEARCH), range(12)))
        print(f"peak {watch.peak} MiB, {sum(status != 200 for status, _ in answers)} refused")
        assert watch.peak < promised_peak(LIMIT)
        for status, answer in answers:
            assert str(visible_count) in answer if status == 200 else "memory" in answer, answer
        assert ada().rows(SEARCH) == [[visible_count]]
