"""Large transactions commit, at the master and at a slave, and cause no election."""

from __future__ import annotations

import tempfile
import time
from contextlib import closing
from typing import NamedTuple

from harness.bolt import BoltError

from .bolt import Connection
from .cluster import Cluster
from .network import Loopback, Router


class Case(NamedTuple):
    name: str
    node_count: int
    text_length: int
    bandwidth: str = ""


SLOW_LINK = Case("10 MB at 50 Mbit/s", 1000, 10_000, "50mbit")
CASES = [Case("two million nodes", 2_000_000, 1), Case("200 MB of text", 20_000, 10_000), SLOW_LINK]
CREATE = "UNWIND range(1, $count) AS i CREATE (:Big {k: i, name: $text + i})"


def _commits(cluster: Cluster, case: Case, at_master: bool) -> bool:
    master = cluster.wait_for_master()
    member = master if at_master else cluster.members[master.number % 3]
    epoch, began, failure = master.status()["epoch"], time.monotonic(), ""
    with closing(Connection(member.address)) as connection:
        try:
            connection.run(CREATE, count=case.node_count, text="n" * case.text_length)
        except BoltError as error:
            failure = f"; {error}"
    seconds = time.monotonic() - began
    cluster.wait_until_applied(300)
    counts = []
    for one in cluster.members:
        with closing(Connection(one.address)) as connection:
            counts.append(connection.run("MATCH (n:Big) RETURN count(n)")[0][0])
    elections = cluster.wait_for_master().status()["epoch"] - epoch
    holds = not failure and elections == 0 and counts == [case.node_count] * 3
    print(
        f"{case.name} at {'the master' if at_master else 'a slave'}: {'ok' if holds else 'VIOLATED'},",
        f"{seconds:.1f} s, {elections} new epochs, nodes {counts}{failure}",
        flush=True,
    )
    return holds


def _limit(net: Loopback | Router, bandwidth: str) -> bool:
    if not isinstance(net, Router):
        return False
    try:
        net.limit_bandwidth(bandwidth)
    except OSError:
        return False
    return True


def run(net: Loopback | Router, program: str, cases: list[Case]) -> list[bool]:
    results: list[bool] = []
    for case in cases:
        for at_master in (True, False):
            net.reset()
            cluster = Cluster(tempfile.mkdtemp(prefix="martlet-faults."), program, net)
            try:
                if case.bandwidth and not _limit(net, case.bandwidth):
                    print(f"{case.name}: left out, because bandwidth cannot be limited here")
                    break
                cluster.start()
                results.append(_commits(cluster, case, at_master))
            finally:
                cluster.close(keep=not all(results))
    return results
