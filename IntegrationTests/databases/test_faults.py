"""Databases are created, written and dropped while members are killed, stand still and have slow disks.

MARTLET_ROUNDS sets the number of faults, and MARTLET_SEED their order.
"""

import concurrent.futures
import contextlib
import os
import random
import signal
import struct
import subprocess
import threading

import neo4j
from clients import driver_of, in_order, run
from harness import PROGRAM, ROOT, Members, until

STEADY = ["steady0", "steady1", "steady2"]
# Each database has an id of its own, which its nodes carry.
WRITE = "CALL db.info() YIELD id CREATE (:W {store: id, mark: $mark}) RETURN id"
SLOW_SYNC_MILLISECONDS = 100


class Clients:
    def __init__(self, members):
        self.members, self.is_over, self.acknowledged = members, threading.Event(), []

    def keep_trying(self, action):
        with contextlib.ExitStack() as stack:
            drivers = [stack.enter_context(driver_of(member, scheme="bolt")) for member in self.members]
            number = 0
            while not self.is_over.wait(0.02):
                number += 1
                try:
                    action(drivers[number % 3], number)
                except (neo4j.exceptions.DriverError, neo4j.exceptions.TransientError, OSError):
                    pass
                except neo4j.exceptions.Neo4jError as error:
                    expected = ("DatabaseNotFound", "OutcomeUnknown", "UnableToStartDatabase")
                    assert error.code.endswith(expected), error

    def writer(self, name):
        def write(driver, number):
            mark = f"{name}-{number}"
            self.acknowledged.append((run(driver, WRITE, name, mark=mark)[0], mark))

        return write

    def replace(self, driver, _):
        run(driver, "CREATE OR REPLACE DATABASE churn")
        self.until_written(40)

    def until_written(self, count, names=()):
        """Waits for so many more writes, and one to each of these databases."""
        start = len(self.acknowledged)

        def holds():
            written = [mark.split("-")[0] for _, mark in self.acknowledged[start:]]
            return self.is_over.is_set() or len(written) >= count and set(names) <= set(written)

        until(f"{count} more are written, also to {names}", holds)


class Faults:
    def __init__(self, members, clients, directory):
        self.members, self.clients = members, clients
        library = directory / "slowsync.so"
        source = os.path.join(ROOT, "IntegrationTests", "faults", "slowsync.c")
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, source], check=True)
        for member in members:
            member.delay = os.path.join(member.directory, "sync-delay")
            with open(member.delay, "wb") as file:
                file.write(struct.pack("q", 0))
            member.environment = os.environ | {"LD_PRELOAD": str(library), "SYNC_DELAY": member.delay}

    def kill(self, member):
        member.end(signal.SIGKILL)
        self.clients.until_written(20, STEADY)
        member.start().ready()

    def freeze(self, member):
        """To the others this is a partition. Clients that meet it wait, so one goes to another member."""
        member.freeze()
        try:
            other = next(one for one in self.members if one is not member).connect()
            for name in STEADY:
                until(
                    "it is written without the member",
                    lambda name=name: other.cypher(f"USE {name} CREATE ()")[0] == 200,
                )
            other.cypher("CREATE OR REPLACE DATABASE churn")
        finally:
            member.process.send_signal(signal.SIGCONT)

    def slow_disks(self, _):
        for milliseconds in (SLOW_SYNC_MILLISECONDS, 0):
            for member in self.members:
                with open(member.delay, "r+b") as file:
                    file.write(struct.pack("q", milliseconds))
            self.clients.until_written(50, [*STEADY, "churn"])


def written_to(driver, name):
    (store,) = run(driver, "CALL db.info() YIELD id", name)
    written = [tuple(pair) for pair in run(driver, "MATCH (n:W) RETURN [n.store, n.mark]", name)]
    assert {own for own, _ in written} <= {store}, f"{name} has writes of another database"
    assert len(set(written)) == len(written), f"{name} has a write twice"
    return set(written)


def test_no_write_is_lost_or_misplaced(tmp_path):
    seed = int(os.environ.get("MARTLET_SEED", 1))
    chance = random.Random(seed)
    members = Members(PROGRAM, str(tmp_path))
    clients = Clients(members)
    faults = Faults(members, clients, tmp_path)
    kinds = [faults.kill, faults.freeze, faults.slow_disks]
    with members, concurrent.futures.ThreadPoolExecutor(5) as pool:
        for name in STEADY:
            members[0].connect().rows(f"CREATE DATABASE {name}")
        actions = [*map(clients.writer, [*STEADY, "churn"]), clients.replace]
        running = [pool.submit(clients.keep_trying, action) for action in actions]
        try:
            for index in range(int(os.environ.get("MARTLET_ROUNDS", 3))):
                clients.until_written(chance.randrange(20, 100), STEADY)
                kinds[index % len(kinds)](chance.choice(members))
                in_order(members, STEADY)
        finally:
            clients.is_over.set()
        for client in running:
            client.result()

        with contextlib.ExitStack() as stack:
            drivers = [stack.enter_context(driver_of(member, scheme="bolt")) for member in members]
            run(drivers[0], "DROP DATABASE churn IF EXISTS")
            dropped = run(drivers[0], "CALL martlet.listDatabases() YIELD state WHERE state = 'dropped' RETURN state")
            formers = [f"former{number}" for number in range(len(dropped))]
            found = set()
            for name in formers:
                run(drivers[0], f"UNDROP DATABASE churn AS {name}")
            for name in STEADY + formers:
                # A member has applied all that was before its own write.
                copies = [run(driver, "CREATE ()", name) or written_to(driver, name) for driver in drivers]
                assert copies[0] == copies[1] == copies[2], f"the members differ in {name}"
                found |= copies[0]
        print(f"seed {seed}: {len(clients.acknowledged)} writes, {len(formers)} databases of one name")
        assert len(formers) > 1 and set(clients.acknowledged) <= found
        assert all("FAULT" not in member.log() for member in members)
