"""A server, a cluster and a database inside this process, each with the databases of the matrix. All tests share them."""

import contextlib
import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

import martlet
from harness import PROGRAM, Connection, Instance, Members, basic, free_ports, until
from harness.standbys import Standby, StandbyMembers, until_following
from interfaces import BoltClient

PASSWORD = "matrix password"
ADMIN = ("neo4j", PASSWORD)
SETTINGS = {
    "martlet.security.audit_log.data": "all",
    "martlet.security.password_cost": 10,
    "org.neo4j.server.webserver.https.enabled": "false",
}
# Masters stay where they are, so that a test keeps its point.
CLUSTER_SETTINGS = SETTINGS | {"ha.failback_delay": "1h"}
# `switch` or `disaster`: the cluster has been a standby, and was promoted so. Its own standby then has three members.
PAST = os.environ.get("MARTLET_PAST")
assert PAST in [None, "switch", "disaster"], PAST
CREATED = "sales"
# Each has one copy, and they lie at different members. So every member lacks one of them.
PLACED = ["north", "south"]


class Address(NamedTuple):
    """Where a client reaches a server."""

    bolt: str
    http: int
    backup: int
    embedded: object = None

    @staticmethod
    def of(instance):
        return Address(f"bolt://{instance.bolt_address}", instance.http, instance.backup)


class Place(NamedTuple):
    database: str
    entry: Address
    # Another member, or else another way into the same server.
    peer: Address


class Deployment:
    # The login of its administrator; None where nobody logs in.
    admin = ADMIN
    # For backups.
    secret_file = None

    def __init__(self, addresses, audit_logs):
        self.addresses = addresses
        self.audit_logs = [Path(path) for path in audit_logs]
        self.operators = {}

    def operator(self, address, database):
        """An administrator's client, to prepare for tests and to clean up after them."""
        if (address, database) not in self.operators:
            self.operators[address, database] = BoltClient(address, database, self.admin)
        return self.operators[address, database]

    def administer(self, *commands):
        """Returns when every member has them."""
        first = self.operator(self.addresses[0], "system")
        for command in commands:
            first.run(command)
        for address in self.addresses[1:]:
            other = self.operator(address, "system")
            other.bookmarks = first.bookmarks
            other.run("SHOW CURRENT USER")

    def place(self, point):
        [address] = self.addresses
        return Place({"default": "neo4j", "created": CREATED}[point.database], address, address)

    def audited(self):
        """The whole lines of the audit logs of all members."""
        texts = [path.read_text() for path in self.audit_logs if path.exists()]
        return [json.loads(line) for text in texts for line in text.split("\n")[:-1]]

    def close(self):
        for client in self.operators.values():
            client.close()


class Cluster(Deployment):
    # Its standby, the server of that which clients ask, and its address, once a test has needed one.
    follower = None
    asked_follower = None
    standby = None

    def until_placed(self):
        """After a promotion, each member has every database at first."""
        holders = lambda name: [address for address in self.addresses if self._says(address, name, "available")]
        until("each has one copy", lambda: all(len(holders(name)) == 1 for name in PLACED))

    def until_users_are_at(self, address):
        operator = self.operator(address, "system")
        operator.bookmarks = self.operator(self.addresses[0], "system").bookmarks
        operator.run("SHOW CURRENT USER")

    def place(self, point):
        if point.server == "standby":
            database = {"default": "neo4j", "created": CREATED, "elsewhere": PLACED[0]}[point.database]
            return Place(database, self.standby, self.addresses[0])
        if point.database == "elsewhere":
            entry = self._member("neo4j", point.server)
            database = next(name for name in PLACED if not self._says(entry, name, "available"))
        else:
            database = "neo4j" if point.database == "default" else CREATED
            entry = self._member(database, point.server)
        # Preferably not the master, which has every commit at once.
        others = [address for address in self.addresses if address != entry]
        return Place(database, entry, min(others, key=lambda other: self._says(other, database, "writable")))

    def _member(self, database, server):
        question = {"master": "writable", "slave": "read-only"}[server]
        find = lambda: [address for address in self.addresses if self._says(address, database, question)]
        return until(f"{database} has a {server}", find)[0]

    @staticmethod
    def _says(address, database, question):
        with contextlib.closing(Connection(address.http, basic(*ADMIN))) as connection:
            return connection.ask(f"/db/{database}/cluster/{question}")[0] == 200


@contextlib.contextmanager
def alone(directory):
    with Instance(PROGRAM, str(directory), SETTINGS, PASSWORD) as server:
        with contextlib.closing(Deployment([Address.of(server)], [server.store + ".audit.jsonl"])) as deployment:
            deployment.secret_file = server.store + ".secret"
            deployment.administer(f"CREATE DATABASE {CREATED}")
            yield deployment
    assert server.process.returncode == 0, server.log()


def _promote(far, *words):
    login = dict(zip(["NEO4J_USERNAME", "NEO4J_PASSWORD"], ADMIN, strict=True))
    command = [PROGRAM, "cluster", "promote", "--from", f"127.0.0.1:{far[0].http}", *words]
    # It is refused while the standby still copies, or the primary still answers.
    until("it is promoted", lambda: subprocess.run(command, env=os.environ | login).returncode == 0)


@contextlib.contextmanager
def _successor(near, directory):
    """A standby of that cluster, with other ids, which takes its place."""
    settings = CLUSTER_SETTINGS | {"ha.standby_name": "successor"}
    far = StandbyMembers(near, str(directory), settings, first_id=11)
    # By that the former primary follows it.
    shutil.copy(near.secret, far.secret)
    with far:
        for member in far:
            until_following(member, "neo4j", CREATED, *PLACED)
        if PAST == "switch":
            _promote(far, "--switch", "--primary", f"127.0.0.1:{near[0].http}")
        else:
            far.cut()
            _promote(far)
            far.heal()
            until("they have met", lambda: all("has stepped down" in member.log() for member in far))
        for member in near:
            member.end()
        yield far.whole()


def _create_databases(members):
    with contextlib.closing(Deployment([Address.of(member) for member in members], [])) as deployment:
        placed = [f"CREATE DATABASE {name} TOPOLOGY 1 PRIMARY" for name in PLACED]
        deployment.administer(f"CREATE DATABASE {CREATED}", *placed)


@contextlib.contextmanager
def cluster(directory):
    with contextlib.ExitStack() as stack:
        members = stack.enter_context(Members(PROGRAM, str(directory), CLUSTER_SETTINGS, PASSWORD))
        _create_databases(members)
        if PAST:
            members = stack.enter_context(_successor(members, directory / "successor"))
        audit_logs = [member.store + ".audit.jsonl" for member in members]
        with contextlib.closing(Cluster([Address.of(member) for member in members], audit_logs)) as deployment:
            deployment.secret_file = members.secret
            deployment.members = members
            deployment.until_placed()
            yield deployment
        assert all(member.process.poll() is None for member in members), [member.log() for member in members]


@contextlib.contextmanager
def standby(directory, cluster):
    """In a standby of several members, clients ask one that follows another."""
    with (StandbyMembers if PAST else Standby)(cluster.members, str(directory), SETTINGS) as follower:
        server = next(member for member in follower if member is not follower.leader()) if PAST else follower
        until_following(server, "neo4j", CREATED, *PLACED)
        cluster.standby = Address.of(server)
        cluster.follower = follower
        cluster.asked_follower = server
        cluster.audit_logs.append(Path(server.store + ".audit.jsonl"))
        yield cluster
        server.end()
    assert server.process.returncode == 0, server.log()


@contextlib.contextmanager
def embedded(directory):
    """It also serves, for backups and for the tests' own work."""
    audit_log = directory / "audit.jsonl"
    [backup] = free_ports(1)
    settings = SETTINGS | {
        "martlet.databases.allow_commands": True,
        "martlet.log.level": "error",
        "martlet.security.audit_log": audit_log,
    }
    with martlet.open(directory / "graph.db", settings=settings) as database:
        backups = {"online_backup_enabled": True, "online_backup_port": backup}
        served = database.serve(bolt_port=0, http_port=0, settings=backups)
        address = Address(served.bolt, int(served.http.rpartition(":")[2]), backup, database)
        with contextlib.closing(Deployment([address], [audit_log])) as deployment:
            deployment.admin = None
            deployment.administer(f"CREATE DATABASE {CREATED}")
            yield deployment
