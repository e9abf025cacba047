"""A server with little memory, whose restricted users search texts of which a part is hidden, or have limits."""

import threading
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


def test_a_tenant_with_limits_leaves_room_for_the_others(tmp_path):
    limits = {"query_memory": "16M", "transaction_limit": "4M", "max_transactions": 3, "query_timeout": "10s"}
    settings = {f"martlet.security.role.publisher.{key}": value for key, value in limits.items()}
    server = Instance(PROGRAM, str(tmp_path), settings | {"martlet.security.audit_log.data": "all"}, PASSWORD)
    server.launcher = launcher(LIMIT)
    greedy = [
        "UNWIND range(1, 100000000) AS k WITH collect(toString(k)) AS all RETURN all[-1]",
        "UNWIND range(1, 100000000) AS k CREATE (:Part {k: k})",
        f"RETURN size('{'x' * 200_000}')",
    ]
    modest = "UNWIND range(1, 500000) AS k WITH collect(toString(k)) AS all CREATE (:Done {last: all[-1]})"
    with server:
        admin = server.connect()
        admin.rows("CREATE USER ada SET PASSWORD $password CHANGE NOT REQUIRED", password=PASSWORD)
        admin.rows("GRANT ROLE publisher TO ada")
        is_over = threading.Event()

        def keep_asking(number):
            ada, statuses = server.connect(basic("ada", PASSWORD)), set()
            while not is_over.wait(0.01):
                statuses.add(ada.cypher(greedy[number % len(greedy)])[0])
            return statuses

        with PeakWatch([server]) as watch, ThreadPoolExecutor(24) as pool:
            tenants = [pool.submit(keep_asking, number) for number in range(24)]
            try:
                for _ in range(30):
                    admin.rows(modest)
            finally:
                is_over.set()
        print(f"peak {watch.peak} MiB")
        assert watch.peak < promised_peak(LIMIT)
        assert 429 in set().union(*(tenant.result() for tenant in tenants))
        assert admin.rows("MATCH (n:Done|Part) RETURN count(n)") == [[30]]
