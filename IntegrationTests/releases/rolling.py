"""A rolling upgrade of a cluster with several databases, while they are written, created and dropped."""

import json
import os
import threading
from concurrent.futures import ThreadPoolExecutor

from harness import Members, until

from .upgrade import old_program

TOPOLOGIES = {"neo4j": None, "sales": "", "staff": "", "placed": "TOPOLOGY 3 PRIMARIES"}


class Balancer:
    """Sends each statement once, to the next member that is in service."""

    def __init__(self, members):
        self.in_service = list(members)
        self._turn = 0
        self._under_way = {member: 0 for member in members}
        self._changed = threading.Condition()

    def send(self, text):
        with self._changed:
            self._turn += 1
            member = self.in_service[self._turn % len(self.in_service)]
            self._under_way[member] += 1
        try:
            return member.connect().cypher(text)
        finally:
            with self._changed:
                self._under_way[member] -= 1
                self._changed.notify_all()

    def take_out(self, member):
        with self._changed:
            self.in_service.remove(member)
            self._changed.wait_for(lambda: not self._under_way[member])


def _status(member):
    return json.loads(member.connect().ask("/hastatus")[1])


def _await_order(members):
    members.whole()
    until("every database counts on every member", lambda: not any(_status(member)["problem"] for member in members))


def _store_names(member):
    return sorted({name.split(".")[0] for name in os.listdir(member.store + ".databases")})


def several_databases(case):
    failures = []
    is_over = threading.Event()
    with Members(old_program(case), case.directory) as members, ThreadPoolExecutor(len(TOPOLOGIES)) as pool:
        balancer = Balancer(members)

        def succeeds(text):
            status, answer = balancer.send(text)
            if status != 200:
                failures.append(f"{text}: {answer}")
            return status == 200

        def write(name):
            count = 0
            while not is_over.wait(0.02):
                count += succeeds(f"USE {name} CREATE (:Written)")
            return count

        for name, topology in TOPOLOGIES.items():
            if topology is not None:
                succeeds(f"CREATE DATABASE {name} {topology}")
        _await_order(members)
        writers = {name: pool.submit(write, name) for name in TOPOLOGIES}
        try:
            for member in members:
                balancer.take_out(member)
                member.end()
                member.program = case.program
                member.start()
                _await_order(members)
                balancer.in_service.append(member)
                for text in ("CREATE DATABASE brief", "USE brief CREATE ()", "DROP DATABASE brief DESTROY DATA"):
                    succeeds(text)
                until(
                    "the dropped files are gone",
                    lambda: all(len(_store_names(one)) == len(TOPOLOGIES) for one in members),
                )
        finally:
            is_over.set()
        counts = {name: writer.result() for name, writer in writers.items()}
        for member in members:
            for name, count in counts.items():
                # A member has applied all that was before its own write.
                member.connect().rows(f"USE {name} CREATE ()")
                if member.connect().rows(f"USE {name} MATCH (n:Written) RETURN count(n)") != [[count]]:
                    failures.append(f"{name} has not its {count} nodes at {member.url}")
            if warning := _status(member)["warning"]:
                failures.append(warning)
    case.note = f"{sum(counts.values())} writes"
    return failures
