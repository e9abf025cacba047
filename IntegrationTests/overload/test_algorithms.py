"""A cluster with little memory, whose clients project and compute more than fits."""

import threading
from concurrent.futures import ThreadPoolExecutor

from harness import PROGRAM, Members
from limits import PeakWatch, launcher, promised_peak

LIMIT = 500
PROJECT = """UNWIND range(0, $count - 1) AS a UNWIND range(1, 10) AS step
    RETURN gds.graph.project($name, a, (a * 31 + step * step * 7919) % $count).relationshipCount"""
GREEDY = [
    "CALL gds.fastRP.stats('g', {embeddingDimension: 4096})",
    "CALL gds.fastRP.mutate('g', {embeddingDimension: 128, iterationWeights: [1], mutateProperty: $name})",
    "CALL gds.leiden.stats('g')",
    "CALL gds.nodeSimilarity.stats('g', {topK: 100000})",
    "CALL gds.node2vec.stream('g', {embeddingDimension: 8192, walksPerNode: 1, walkLength: 2})",
    "CALL gds.sllpa.stats('g', {maxIterations: 100000})",
    "CALL gds.influenceMaximization.celf.stats('g', {seedSetSize: 1, monteCarloSimulations: 100000})",
    "CALL gds.graph.generate($name, 1000000, 1000)",
]


def test_graphs_stay_within_the_limit_and_writes_go_on(tmp_path):
    members = Members(PROGRAM, str(tmp_path))
    for member in members:
        member.launcher = launcher(LIMIT)
    with members:
        master = members.master()
        assert members.slave().connect().rows(PROJECT, name="g", count=40_000) == [[400_000]]
        is_over = threading.Event()

        def keep_writing():
            connection, count = master.connect(), 0
            while not is_over.wait(0.02):
                connection.rows("CREATE (:Done)")
                count += 1
            return count

        def ask(number):
            return members[number % 3].connect().cypher(GREEDY[number % len(GREEDY)], name=f"p{number}")

        with PeakWatch(members) as watch, ThreadPoolExecutor(7) as pool:
            writing = pool.submit(keep_writing)
            try:
                answers = list(pool.map(ask, range(24)))
            finally:
                is_over.set()
        print(f"peak {watch.peak} MiB, {sum(status != 200 for status, _ in answers)} refused")
        assert watch.peak < promised_peak(LIMIT)
        assert {status == 200 for status, _ in answers} == {True, False}
        assert [answer for status, answer in answers if status != 200 and "martlet.memory.budget" not in answer] == []
        assert members.master() is master and master.connect().rows("MATCH (n:Done) RETURN count(n)") == [
            [writing.result()]
        ]
        for member in members:
            assert member.connect().rows("CALL gds.graph.list('g') YIELD nodeCount") == [[40_000]]
