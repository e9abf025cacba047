"""Runs list-append transactions over Bolt at each isolation level, under kills and partitions, and checks the history."""

from __future__ import annotations

import itertools
import random
import tempfile
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from harness.bolt import BoltError

from . import anomalies
from .bolt import Connection
from .cluster import Cluster, wait_until
from .network import Loopback, Router

CLIENT_COUNT = 9
KEY_COUNT = 3000
# Few keys are in use at a time, so that transactions meet. They move on, so that lists stay short.
ACTIVE_KEY_COUNT = 8
COMMITS_PER_KEY = 30
READ = "MATCH (l:List {key: $key}) RETURN l.values"
APPEND = "MATCH (l:List {key: $key}) SET l.values = l.values + $value"


class Workload:
    def __init__(self, level: str) -> None:
        self.level = level
        self.history: list[anomalies.Transaction] = []
        self.errors: Counter[str] = Counter()
        self.commit_count = 0
        self.values = itertools.count(1)
        self.over = threading.Event()

    def client(self, address: str, seed: int) -> None:
        generator = random.Random(seed)
        while not self.over.wait(0.02):
            try:
                with closing(Connection(address)) as connection:
                    while not self.over.is_set():
                        self._transact(connection, generator)
            except (BoltError, OSError) as error:
                if str(error).startswith("Neo."):
                    self.errors[str(error).split(":")[0].split(".")[-1]] += 1

    def _transact(self, connection: Connection, generator: random.Random) -> None:
        connection.begin(self.level)
        transaction = anomalies.Transaction(committed=False)
        self.history.append(transaction)
        for _ in range(generator.randint(2, 4)):
            key = (self.commit_count // COMMITS_PER_KEY + generator.randrange(ACTIVE_KEY_COUNT)) % KEY_COUNT
            if generator.random() < 0.6:
                transaction.reads.append((key, connection.run(READ, key=key)[0][0], len(transaction.appends)))
            else:
                transaction.appends.append((key, next(self.values)))
                connection.run(APPEND, key=key, value=transaction.appends[-1][1])
        transaction.committed = None
        try:
            connection.commit()
        except BoltError as error:
            transaction.committed = None if "OutcomeUnknown" in str(error) else False
            raise
        transaction.committed = True
        self.commit_count += bool(transaction.appends)

    def await_commits(self) -> None:
        goal = self.commit_count + 400
        wait_until("transactions commit", lambda: self.commit_count >= goal, 120)


def _disturb(cluster: Cluster, workload: Workload, round_number: int) -> None:
    """Even rounds hit the master, odd ones a slave."""
    for is_partition in (False, True) if cluster.network.can_cut else (False,):
        workload.await_commits()
        victim = cluster.members[(cluster.wait_for_master().number - 1 + round_number % 2) % 3]
        if is_partition:
            cluster.network.isolate([victim.number])
        else:
            victim.kill()
        time.sleep(2)
        cluster.network.heal()
        cluster.revive()
    workload.await_commits()


def _check(cluster: Cluster, level: str, rounds: int) -> bool:
    with closing(Connection(cluster.wait_for_master().address)) as connection:
        connection.run("CREATE CONSTRAINT IF NOT EXISTS FOR (l:List) REQUIRE l.key IS UNIQUE")
        connection.run(
            "UNWIND range(0, $count - 1) AS key MERGE (l:List {key: key}) SET l.values = []", count=KEY_COUNT
        )
    cluster.wait_until_applied()
    workload = Workload(level)
    with ThreadPoolExecutor(CLIENT_COUNT) as pool:
        clients = [
            pool.submit(workload.client, cluster.members[seed % 3].address, seed) for seed in range(CLIENT_COUNT)
        ]
        try:
            for round_number in range(rounds):
                _disturb(cluster, workload, round_number)
        finally:
            workload.over.set()
    for client in clients:
        client.result()
    cluster.wait_until_applied()
    with closing(Connection(cluster.wait_for_master().address)) as connection:
        final = {key: values for key, values in connection.run("MATCH (l:List) RETURN l.key, l.values")}
    found, allowed = anomalies.find(workload.history, final), anomalies.ALLOWED[level]
    # A workload that never shows an allowed anomaly would prove nothing about the stricter levels.
    holds = found <= allowed and bool(found) == bool(allowed)
    if level == "read_committed" and workload.errors["Outdated"]:
        holds = False
    print(
        f"{level}: {'ok' if holds else 'VIOLATED'}, {len(workload.history)} transactions, {workload.commit_count} wrote;",
        f"anomalies: {', '.join(sorted(found)) or 'none'}; errors: {dict(workload.errors)}",
        flush=True,
    )
    return holds


def run(net: Loopback | Router, program: str, rounds: int) -> list[bool]:
    """Whether the checker works, and whether each level holds."""
    net.reset()
    cluster = Cluster(tempfile.mkdtemp(prefix="martlet-faults."), program, net)
    results = [anomalies.recognises_known_histories()]
    print(f"the checker recognises known histories: {results[0]}")
    try:
        cluster.start()
        results += [_check(cluster, level, rounds) for level in anomalies.ALLOWED]
    finally:
        cluster.close(keep=not all(results))
    return results
