"""Neo4j's driver behind the HAProxy of `cluster-configs/small`, while members restart and lose their connections.

The clients use managed transactions, and retry nothing themselves. No transaction may fail, be lost or be doubled.
"""

import concurrent.futures
import itertools
import logging
import os
import random
import re
import shutil
import signal
import subprocess
import tempfile
import threading
import time

import neo4j
from harness import ROOT, free_ports

from .cluster import HTTP_PORT, Cluster, NotInTime, wait_until
from .degraded import reset_connections

BOLT_PORT = 7687
SETTINGS = {
    "dbms.routing.default_router": "SERVER",
    "martlet.shutdown.drain": "1s",
    "ha.agent_check_port": 7491,
}
WRITER_COUNT = 6


def start_proxy(cluster, program):
    """The file as it is shipped, but for its addresses. Returns the process and its port for Bolt."""
    with open(os.path.join(ROOT, "cluster-configs", "small", "haproxy.cfg")) as file:
        text = file.read()
    ports = dict(zip(re.findall(r"bind 127.0.0.1:(\d+)", text), free_ports(4), strict=True))
    text = re.sub(r"(bind 127.0.0.1:)(\d+)", lambda found: f"{found[1]}{ports[found[2]]}", text)
    for index, member in enumerate(cluster.members):
        text = text.replace(
            f"127.0.0.1:{BOLT_PORT + index} port {HTTP_PORT + index}", f"{member.address}:{BOLT_PORT} port {HTTP_PORT}"
        )
        text = text.replace(f"127.0.0.1:{HTTP_PORT + index}", f"{member.address}:{HTTP_PORT}")
        text = text.replace(f"agent-port {7491 + index}", "agent-port 7491")
    with open(os.path.join(cluster.directory, "haproxy.cfg"), "w") as file:
        file.write(text)
    return subprocess.Popen([program, "-q", "-db", "-f", file.name], stderr=subprocess.DEVNULL), ports["7680"]


class Writers:
    """The first one's statements take two seconds, so that it is in the middle of one whenever a member stops."""

    def __init__(self, port):
        self.written, self.unknown, self.failures, self.keys = [], [], [], itertools.count()
        self.counts, self.is_over = [0] * WRITER_COUNT, threading.Event()
        self.pool = concurrent.futures.ThreadPoolExecutor(WRITER_COUNT)
        self.jobs = [self.pool.submit(self.write, number, port) for number in range(WRITER_COUNT)]

    def write(self, number, port):
        def work(transaction, key):
            if number == 0:
                # Once this has its answer, the transaction is open at a member.
                transaction.run("RETURN 1").consume()
                try:
                    # The load, not a wait: it outlasts the drain, so a proxy that cuts connections at a stop cuts it.
                    transaction.run("CALL apoc.util.sleep(2000)").consume()
                except neo4j.exceptions.DriverError as error:
                    self.failures.append(f"a running statement was cut: {error!r}")
                    raise
            transaction.run("CREATE (:W {key: $key})", key=key).consume()

        options = {"database": "neo4j", "initial_retry_delay": 0.05, "telemetry_disabled": True}
        with neo4j.GraphDatabase.driver(f"neo4j://127.0.0.1:{port}", **options) as driver:
            while not self.is_over.wait(0.005):
                key = next(self.keys)
                try:
                    with driver.session() as session:
                        session.execute_write(work, key)
                    self.written.append(key)
                    self.counts[number] += 1
                except (neo4j.exceptions.Neo4jError, neo4j.exceptions.DriverError) as error:
                    if getattr(error, "code", None) == "Neo.DatabaseError.Transaction.OutcomeUnknown":
                        self.unknown.append(key)
                    else:
                        self.failures.append(f"{type(error).__name__}: {error}")

    def go_on(self, seconds=30):
        """Returns once each of the quick writers has committed two more transactions."""
        before = list(self.counts)
        wait_until(
            "all clients write", lambda: all(now >= then + 2 for now, then in zip(self.counts[1:], before[1:])), seconds
        )

    def stop(self):
        self.is_over.set()
        for job in self.jobs:
            job.result()
        self.pool.shutdown()


def restart_in_turn(cluster, writers, rounds):
    for member in cluster.members * rounds:
        member.signal(signal.SIGTERM)
        member.process.wait(60)
        cluster.wait_until_whole()
        writers.go_on()
    return f"{rounds} rolling restarts"


def reset_often(cluster, writers, count):
    master, chance, done = cluster.wait_for_master(), random.Random(1), 0
    deadline = time.monotonic() + 10 + count * 2
    while done < count:
        slave = chance.choice([member for member in cluster.members if member is not master])
        done += reset_connections(cluster, *chance.sample([master, slave], 2)) > 0
        if time.monotonic() > deadline:
            raise NotInTime(f"only {done} connections could be reset")
        writers.go_on()
    return f"{count} resets"


def cut_off_each(cluster, writers, _):
    """A slave loses the other members, but not the proxy. Its clients must find their way to another one."""
    master = cluster.wait_for_master()
    for slave in [member for member in cluster.members if member is not master]:
        cluster.network.isolate([slave.number])
        wait_until("it says so", lambda slave=slave: not slave.status()["connected"])
        writers.go_on(20)
        cluster.network.heal()
        cluster.wait_until_whole()
    return "each slave cut off"


SHORT = [(restart_in_turn, 1), (reset_often, 10)]
CASES = [(restart_in_turn, 20), (reset_often, 200), (cut_off_each, None)]


def run_one(cluster, haproxy, fault, amount):
    cluster.start()
    proxy, port = start_proxy(cluster, haproxy)
    writers = Writers(port)
    try:
        writers.go_on()
        line = fault(cluster, writers, amount)
    finally:
        writers.stop()
        proxy.kill()
        proxy.wait()
    rows = cluster.wait_for_master().client().cypher("MATCH (n:W) RETURN n.key").json["data"]
    if sorted(row[0] for row in rows if row[0] not in writers.unknown) != sorted(writers.written):
        writers.failures.append("the stored writes are not those that were acknowledged")
    # A member that is cut off cannot learn what became of the commits that it has just passed on: one for each client and cut.
    if len(writers.unknown) > (2 * WRITER_COUNT if fault is cut_off_each else 0):
        writers.failures.append("outcomes are unknown")
    summary = f"{line} behind HAProxy: {len(writers.written)} transactions, {len(writers.unknown)} unknown, {len(writers.failures)} failures"
    return not writers.failures, "\n    ".join([summary, *writers.failures[:5]])


def run(net, program, cases):
    """For each case whether it holds; None where it cannot run."""
    haproxy = shutil.which("haproxy", path=os.environ["PATH"] + ":/usr/sbin")
    if not haproxy or not net.can_cut:
        print("skipped: drivers behind HAProxy need that program, and network namespaces")
        return [None] * len(cases)
    logging.getLogger("neo4j").setLevel(logging.CRITICAL)
    results = []
    for fault, amount in cases:
        net.reset()
        cluster, holds = Cluster(tempfile.mkdtemp(prefix="martlet-faults."), program, net, settings=SETTINGS), False
        try:
            holds, line = run_one(cluster, haproxy, fault, amount)
        except NotInTime as error:
            line = f"{fault.__name__}: {error}"
        finally:
            cluster.close(keep=not holds)
        print(f"{'ok' if holds else f'VIOLATED, see {cluster.directory}'}: {line}", flush=True)
        results.append(holds)
    return results
