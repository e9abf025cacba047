"""Five members create, move and drop databases under kills, partitions and slow disks.

Clients write through random members, so most requests are passed on. At the end every database that was dropped is brought back.
"""

import json
import random
import shutil
import tempfile
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from .client import Broken, Client, Unreachable
from .cluster import Cluster, Member, NotInTime, wait_until
from .network import Loopback, Router

MEMBER_COUNT = 5
STEADY = ["steady0", "steady1"]
# This name is dropped and used again.
CHURN = "churn"
TOPOLOGIES = ["1 PRIMARY 0 SECONDARIES", "2 PRIMARIES 1 SECONDARY", "3 PRIMARIES 0 SECONDARIES", "4 PRIMARIES"]
# Each database has an id of its own, which its nodes carry.
WRITE = "CALL db.info() YIELD id CREATE (:W {store: id, mark: $mark}) RETURN id"
SLOW_SYNC_MILLISECONDS = 100
PATIENCE_SECONDS = 120

Rows = list[list[object]]


class Refused(Exception):
    """Its argument is the code."""


@dataclass
class Write:
    name: str
    mark: str
    began: float
    # The id of the database that has acknowledged it; empty if none has.
    store: str = ""
    is_refused: bool = False


def ask(client: Client, name: str, text: str, **parameters: object) -> Rows:
    body = json.dumps({"statement": text, "parameters": parameters}).encode()
    answer = client.request("POST", f"/db/{name}/query/v2", body).json
    if "errors" in answer:
        raise Refused(answer["errors"][0]["code"])
    return list(answer["data"]["values"])


class Clients:
    """One writer for each name, and one that sends commands."""

    def __init__(self, cluster: Cluster, seed: int) -> None:
        self.cluster, self.is_over = cluster, threading.Event()
        self.writes: list[Write] = []
        # When each CREATE OR REPLACE that succeeded was sent, and when it returned.
        self.replacements: list[tuple[float, float]] = []
        self.move_count = 0
        self.codes: set[str] = set()
        actions = [*map(self.writer, [*STEADY, CHURN]), self.command]
        self.threads = [
            threading.Thread(target=self.keep_trying, args=(action, random.Random(seed * 10 + index)))
            for index, action in enumerate(actions)
        ]
        for thread in self.threads:
            thread.start()

    def keep_trying(self, action: Callable[[Client, random.Random], None], chance: random.Random) -> None:
        clients = [member.client(timeout=40.0) for member in self.cluster.members]
        while not self.is_over.wait(0.02):
            try:
                action(chance.choice(clients), chance)
            except Refused as refusal:
                self.codes.add(refusal.args[0].rpartition(".")[2])
            except (Unreachable, Broken):
                continue

    def writer(self, name: str) -> Callable[[Client, random.Random], None]:
        def write(client: Client, chance: random.Random) -> None:
            one = Write(name, f"{name}-{chance.getrandbits(64)}", time.monotonic())
            self.writes.append(one)
            try:
                one.store = str(ask(client, name, WRITE, mark=one.mark)[0][0])
            except Refused as refusal:
                one.is_refused = not refusal.args[0].endswith("OutcomeUnknown")
                raise

        return write

    def command(self, client: Client, chance: random.Random) -> None:
        began, topology = time.monotonic(), chance.choice(TOPOLOGIES)
        if chance.random() < 0.3:
            ask(client, "system", f"CREATE OR REPLACE DATABASE {CHURN} TOPOLOGY {topology}")
            self.replacements.append((began, time.monotonic()))
        else:
            ask(client, "system", f"ALTER DATABASE {chance.choice([*STEADY, CHURN])} SET TOPOLOGY {topology}")
            ask(client, "system", "REALLOCATE DATABASES")
            self.move_count += 1
        self.is_over.wait(chance.random())

    def until_written(self, names: Sequence[str]) -> None:
        start = len(self.writes)
        written = lambda: {one.name for one in self.writes[start:] if one.store} >= set(names)
        wait_until(f"{names} take writes", written, PATIENCE_SECONDS)

    def stop(self) -> None:
        self.is_over.set()
        for thread in self.threads:
            thread.join()


def harm(cluster: Cluster, kind: str, chance: random.Random) -> None:
    victims = chance.sample(cluster.members, chance.choice([1, 2]))
    seconds = chance.uniform(2, 5)
    if kind == "kill":
        for member in victims:
            member.kill()
    elif kind == "slow":
        for member in cluster.members:
            member.set_sync_delay(SLOW_SYNC_MILLISECONDS)
    elif cluster.network.can_cut:
        cluster.network.isolate([member.number for member in victims])
        # A member that is cut off goes by its catalog for ten leases.
        seconds += 12 if kind == "long-partition" else 0
    else:
        victims[0].freeze()
    # How long the fault lasts.
    time.sleep(seconds)
    cluster.network.heal()
    for member in cluster.members:
        member.thaw()
        member.set_sync_delay(0)
    cluster.wait_until_whole(PATIENCE_SECONDS)


def insist(member: Member, name: str, text: str) -> Rows:
    """For statements that may be repeated."""
    found: list[Rows] = []

    def succeeds() -> bool:
        try:
            found.append(ask(member.client(timeout=60.0), name, text))
        except Refused as refusal:
            if ".TransientError." not in refusal.args[0]:
                raise
        return bool(found)

    wait_until(f"{text} succeeds in {name}", succeeds, PATIENCE_SECONDS)
    return found[0]


def read_back(cluster: Cluster) -> tuple[dict[str, set[str]], list[str]]:
    """The marks of each database by its id, and what is wrong with them."""
    first = cluster.members[0]
    insist(first, "system", f"DROP DATABASE {CHURN} IF EXISTS")
    dropped = insist(first, "system", "CALL martlet.listDatabases() YIELD state WHERE state = 'dropped' RETURN state")
    formers = [f"former{number}" for number in range(len(dropped))]
    for name in formers:
        insist(first, "system", f"UNDROP DATABASE {CHURN} AS {name}")
    statuses = lambda: insist(first, "system", "SHOW DATABASES YIELD currentStatus RETURN DISTINCT currentStatus")
    wait_until("all copies are in place", lambda: statuses() == [["online"]], PATIENCE_SECONDS)
    marks, problems = {}, []
    for name in STEADY + formers:
        copies = []
        for member in cluster.members:
            # A member has applied all that was before its own write.
            store = str(insist(member, name, "CALL db.info() YIELD id CREATE () RETURN id")[0][0])
            copies.append(sorted(insist(member, name, "MATCH (n:W) RETURN n.store, n.mark"), key=str))
        marks[store] = {str(mark) for _, mark in copies[0]}
        if any(copy != copies[0] for copy in copies):
            problems.append(f"the members differ in {name}")
        if any(own != store for own, _ in copies[0]) or len(marks[store]) != len(copies[0]):
            problems.append(f"{name} has a write of another database, or one twice")
    return marks, problems


def check(clients: Clients, marks: dict[str, set[str]]) -> list[str]:
    problems = []
    everywhere = set().union(*marks.values())
    first_write: dict[str, float] = {}
    for one in clients.writes:
        if one.store and one.mark not in marks.get(one.store, ()):
            problems.append(f"LOST: {one}")
        if one.is_refused and one.mark in everywhere:
            problems.append(f"refused, and applied: {one}")
    churned = [one for one in clients.writes if one.name == CHURN and one.store]
    # One client sends them, so a write has ended when the next one begins.
    for one, following in zip(churned, churned[1:]):
        born = first_write.setdefault(one.store, following.began)
        if any(born < sent and returned < one.began for sent, returned in clients.replacements):
            problems.append(f"acknowledged by a database that was dropped: {one}")
    return problems


def run_once(cluster: Cluster, seed: int, kinds: Sequence[str]) -> bool:
    chance = random.Random(seed)
    cluster.start()
    for name in [*STEADY, CHURN]:
        ask(cluster.members[0].client(timeout=60.0), "system", f"CREATE DATABASE {name} TOPOLOGY 3 PRIMARIES")
    clients = Clients(cluster, seed)
    try:
        for kind in kinds:
            clients.until_written(STEADY)
            harm(cluster, kind, chance)
        clients.until_written(STEADY)
    finally:
        clients.stop()
    marks, problems = read_back(cluster)
    problems += check(clients, marks)
    lines = [line for member in cluster.members for line in member.log_lines()]
    problems += [line for line in lines if "FAULT" in line or "Fatal error" in line]
    given_up_count = sum("has moved to other members" in line for line in lines)
    print(
        f"seed {seed}: {'VIOLATED' if problems else 'ok'}, {len(kinds)} faults, {len(marks)} databases,",
        f"{clients.move_count} changes of topology, {given_up_count} copies given up,",
        f"{sum(bool(one.store) for one in clients.writes)} writes; errors: {', '.join(sorted(clients.codes))}",
        *(f"\n  {problem}" for problem in problems[:10]),
        flush=True,
    )
    return not problems


SHORT = ["kill", "partition", "slow"]
LONG = [*SHORT, "long-partition"] * 2


def run(net: Router | Loopback, program: str, seeds: Sequence[int], kinds: Sequence[str]) -> list[bool]:
    results = []
    for seed in seeds:
        net.reset()
        directory = tempfile.mkdtemp(prefix="martlet-faults.")
        cluster = Cluster(directory, program, net, MEMBER_COUNT)
        try:
            results.append(run_once(cluster, seed, kinds))
        except (NotInTime, Refused) as error:
            print(f"seed {seed}: VIOLATED, {error}", flush=True)
            results.append(False)
        finally:
            cluster.close(keep=True)
        if results[-1]:
            shutil.rmtree(directory)
        else:
            print(f"what it left is in {directory}")
    return results
