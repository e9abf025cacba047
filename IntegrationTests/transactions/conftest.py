"""A single server and a cluster, with a driver for each member."""

import concurrent.futures
import contextlib

import neo4j
import pytest
from harness import PROGRAM, Instance, Members, until

# No test depends on a lock timing out, however slow the machine is.
SETTINGS = {"martlet.lock.timeout": "100s"}


class Deployment(contextlib.ExitStack):
    """Place 0 is the master. On a single server, all places are the same."""

    def __init__(self, servers):
        super().__init__()
        self.servers = servers
        self.pool = self.enter_context(concurrent.futures.ThreadPoolExecutor(20))
        options = {"telemetry_disabled": True, "notifications_min_severity": "OFF"}
        self.drivers = [
            self.enter_context(neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{one.bolt}", **options)) for one in servers
        ]
        self.bookmarks = neo4j.GraphDatabase.bookmark_manager()

    def session(self, at=0, **options):
        return self.drivers[at % len(self.drivers)].session(bookmark_manager=self.bookmarks, **options)

    def run(self, query, at=0, **parameters):
        with self.session(at) as session:
            return session.run(query, parameters).values()

    def begin(self, at=0, level=None, timeout=None, **options):
        metadata = {"martlet.isolation": level} if level else None
        return self.enter_context(self.session(at, **options)).begin_transaction(metadata, timeout)

    def listed(self, at=0):
        with self.session(at) as session:
            return [row for row in session.run("SHOW TRANSACTIONS YIELD *").data() if "SHOW" not in row["currentQuery"]]

    def blocked(self, at=0, count=1):
        """Waits until so many transactions of a member wait for a lock."""
        rows = lambda: [row for row in self.listed(at) if row["status"].startswith("Blocked")]
        until("they are blocked", lambda: len(rows()) == count, 30)
        return rows()

    def start(self, transaction, query):
        return self.pool.submit(lambda: transaction.run(query).values())


def master_first(members):
    master = members.master()
    return [master, *(one for one in members if one is not master)]


@pytest.fixture(scope="session", params=["single", "cluster"])
def servers(request, tmp_path_factory):
    directory = str(tmp_path_factory.mktemp(request.param))
    if request.param == "single":
        with Instance(PROGRAM, directory, SETTINGS) as server:
            yield [server]
    else:
        with Members(PROGRAM, directory, SETTINGS | {"ha.master_timeout": "4s"}) as members:
            yield master_first(members)


@pytest.fixture
def db(servers):
    with Deployment(servers) as db:
        db.run("MATCH (n) DETACH DELETE n")
        db.run("CREATE CONSTRAINT IF NOT EXISTS FOR (u:U) REQUIRE u.k IS UNIQUE")
        db.run("CREATE (:A {v: 0, name: 'a', seen: 0}), (:B {v: 0})")
        yield db


@pytest.fixture
def cluster(tmp_path):
    """A cluster of the test's own, with the default timeouts."""
    with Members(PROGRAM, str(tmp_path)) as members, Deployment(master_first(members)) as db:
        yield db
