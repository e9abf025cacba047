"""A member that forwards commits learns what became of them."""

import signal

import neo4j
import pytest
from harness import until


@pytest.mark.parametrize("fault", [signal.SIGKILL, signal.SIGSTOP])
def test_batches_with_retry_survive_the_master(cluster, fault):
    query = """UNWIND range(1, 6000) AS k
        CALL (k) { CREATE (:Row {k: k}) } IN TRANSACTIONS OF 2 ROWS ON ERROR RETRY FOR 60 SECONDS"""
    count = "MATCH (r:Row) RETURN count(r), count(DISTINCT r.k)"
    loads = [cluster.pool.submit(cluster.run, query, at) for at in (1, 2)]
    until("they have begun", lambda: cluster.run(count, 1)[0][0] > 200)
    cluster.servers[0].process.send_signal(fault)
    for load in loads:
        load.result(120)
    assert cluster.run(count, 1) == [[12000, 6000]]


def test_drivers_give_up_a_frozen_master_but_not_a_busy_one(cluster):
    cluster.run("CREATE (:A)")
    holder = cluster.begin()
    holder.run("MATCH (a:A) SET a.v = 1").consume()
    with pytest.raises(neo4j.exceptions.ClientError, match="TransactionTimedOut"):
        cluster.run(neo4j.Query("MATCH (a:A) SET a.v = 2", timeout=7))
    holder.rollback()
    with neo4j.GraphDatabase.driver(f"neo4j://127.0.0.1:{cluster.servers[1].bolt}", telemetry_disabled=True) as driver:
        driver.execute_query("CREATE (:B)")
        cluster.servers[0].freeze()
        cluster.pool.submit(driver.execute_query, "CREATE (:B)").result(28)
