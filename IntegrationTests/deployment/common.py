"""Clusters with logins, the commands of an operator, and clients that must not fail."""

import itertools
import json
import os
import subprocess
import threading

import neo4j
from harness import PROGRAM, Connection

PASSWORD = "correct horse"
CHEAP = {"martlet.security.password_cost": 10, "dbms.routing_ttl": "1s"}


def martlet(*words, **variables):
    """A process whose output is in one pipe."""
    environment = os.environ | {"NEO4J_PASSWORD": PASSWORD} | variables
    return subprocess.Popen(
        [PROGRAM, *map(str, words)], env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    )


def outcome(process):
    output = process.communicate(timeout=280)[0]
    return process.returncode, output


def succeeds(process):
    code, output = outcome(process)
    assert code == 0, output
    return output


def status(member):
    code, text = member.connect().ask("/hastatus")
    return json.loads(text) if code == 200 else {}


def check(member, path):
    return Connection(member.http).ask(path)[0]


class Load:
    """A client of Neo4j's driver for each database. Each writes a key, and reads it at a slave."""

    def __init__(self, members, databases):
        addresses = [("127.0.0.1", member.bolt) for member in members]
        resolver = lambda address: addresses if address[0] == "cluster" else [address]
        self.driver = neo4j.GraphDatabase.driver("neo4j://cluster", auth=("neo4j", PASSWORD), resolver=resolver)
        self.failures, self.counts, self.is_over = [], dict.fromkeys(databases, 0), threading.Event()
        self.threads = [threading.Thread(target=self.write, args=[name]) for name in databases]

    def ask(self, name, text, **more):
        return self.driver.execute_query(text, database_=name, **more).records[0][0]

    def write(self, name):
        for key in itertools.count():
            if self.is_over.wait(0.03):
                return
            try:
                self.ask(name, "CREATE (n:Written {key: $key}) RETURN 1", key=key)
                self.counts[name] += 1
                assert self.ask(name, "MATCH (n:Written {key: $key}) RETURN count(n)", key=key, routing_="r") == 1
            except Exception as error:
                self.failures.append((name, key, repr(error)))

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, failure, *_):
        self.is_over.set()
        for thread in self.threads:
            thread.join()
        with self.driver:
            if not failure:
                assert self.failures == [] and all(self.counts.values())
                assert {
                    name: self.ask(name, "MATCH (n:Written) RETURN count(n)") for name in self.counts
                } == self.counts
