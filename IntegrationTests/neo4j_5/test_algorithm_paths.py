"""The relationships in the path of an algorithm exist only in its statement, which reads them everywhere."""

import neo4j
import pytest
from harness import Instance, temporary

HOP_COUNT = 300
PATHS = """
    MATCH (s:Stop {k: 0}) CALL gds.allShortestPaths.dijkstra.stream('line', {sourceNode: s}) YIELD path
"""
ALL_HOPS = HOP_COUNT * (HOP_COUNT + 1) // 2


@pytest.fixture(scope="module")
def run():
    with (
        temporary(Instance, {"martlet.query.parallelism": 2}) as server,
        neo4j.GraphDatabase.driver("bolt://" + server.bolt_address) as driver,
        driver.session() as session,
    ):

        def run(text):
            return session.run(text).values()

        run(f"UNWIND range(0, {HOP_COUNT}) AS k CREATE (:Stop {{k: k}})")
        run("MATCH (a:Stop), (b:Stop {k: a.k + 1}) CREATE (a)-[:NEXT]->(b)")
        run("CALL gds.graph.project('line', 'Stop', 'NEXT')")
        yield run


@pytest.mark.parametrize("preparation", ["RETURN 1", "CREATE (:Priced {cost: 1})"], ids=["unknown key", "known key"])
def test_batches_and_threads_read_every_cost(run, preparation):
    run(preparation)
    assert run(PATHS + "UNWIND relationships(path) AS r RETURN count(r.cost)") == [[ALL_HOPS]]
    assert run(PATHS + "RETURN sum(size([r IN relationships(path) WHERE r.cost > 0]))") == [[ALL_HOPS]]


def test_other_transactions_of_the_statement_read_them(run):
    batches = "CALL (path) { UNWIND relationships(path) AS r CREATE (:Leg {at: r.cost}) } IN TRANSACTIONS OF 3 ROWS"
    returned = run(PATHS + f"WITH path WHERE length(path) <= 10 {batches} RETURN count(relationships(path)[0].cost)")
    assert returned == [[10]]
    assert run("MATCH (n:Leg) RETURN count(*), count(n.at)") == [[55, 55]]
