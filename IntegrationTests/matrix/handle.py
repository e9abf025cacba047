"""What a test of a promise is given: a client at one point of the matrix, on an empty graph."""

import contextlib
import functools
import hashlib

import pytest
from deployments import PASSWORD
from interfaces import CLIENTS, BoltClient, Refused

# A restricted user has these, and what the promise names. {db} is the point's database.
USUAL_GRANTS = ["ACCESS ON DATABASE {db}", "MATCH {{*}} ON GRAPH {db} NODES Item"]
# The grants that most promises need.
WRITES = [
    "CREATE ON GRAPH {db} NODES Item",
    "DELETE ON GRAPH {db} NODES Item",
    "SET LABEL Item ON GRAPH {db}",
    "SET PROPERTY {{*}} ON GRAPH {db} NODES Item",
]
# Tests use the label Item, with these keys. A restricted user may not introduce names.
NAMES = "CREATE (n:Item:Secret {k: 0, v: 0}) DELETE n"
# Items like any other, but for their second label. The keys of tests are not negative.
HIDDEN = "UNWIND [-1, -2, -3] AS k CREATE (:Item:Secret {k: k, v: k})"
HIDDEN_COUNT = 3


def promise(needs=(), without=None, reads_only=False):
    """Runs a test at the points of the matrix. Its parameter `handle` is a `Handle`.

    needs: what a restricted user is granted for it, beside reading.
    without: values of axes at which nothing is promised, each with the reason.
    reads_only: only `handle.operator` writes, so the promise also holds at a standby.
    """
    omitted = (without or {}) | ({} if reads_only else {"standby": "takes no writes"})
    return pytest.mark.promise(needs=tuple(needs), without=omitted)


@contextlib.contextmanager
def refused(*kinds):
    """Expects a refusal with one of these last parts of a code. Gives pytest's record of it."""
    with pytest.raises(Refused) as caught:
        yield caught
    assert caught.value.kind in kinds, caught.value


class Handle:
    def __init__(self, point, deployment, needs):
        self.point = point
        self.deployment = deployment
        self.place = deployment.place(point)
        self.database = self.place.database
        self.is_restricted = point.user == "restricted"
        self.hidden_count = HIDDEN_COUNT if self.is_restricted else 0
        self._ends = contextlib.ExitStack()
        # An administrator over Bolt, at the same member; for a standby at its primary.
        writer = self.place.peer if point.server == "standby" else self.place.entry
        self.operator = deployment.operator(writer, self.database)
        self.operator.run(NAMES)
        self._login = deployment.admin
        if self.is_restricted:
            self.operator.run(HIDDEN)
            self._login = _restricted_login(deployment, self.database, needs)
        # Also the name of a restricted user's role.
        self.user = self._login[0] if self._login else ""
        if point.server == "standby":
            deployment.until_users_are_at(self.place.entry)
        self.client = self.another_client()

    def run(self, text, /, seconds=None, **parameters):
        if self.point.server == "standby":
            self.client.bookmarks = self.operator.bookmarks
        return self.client.run(text, parameters, seconds)

    def value(self, text, /, **parameters):
        [[value]] = self.run(text, **parameters)
        return value

    def keys(self):
        """Of the items that the user sees, in order."""
        return [key for [key] in self.run("MATCH (n:Item) RETURN n.k ORDER BY n.k")]

    def begin(self, isolation=None):
        """A transaction on a client of its own. It is rolled back at the end of the test, at the latest."""
        transaction = self.another_client().begin(isolation)
        self._ends.callback(transaction.rollback)
        return transaction

    def another_client(self, as_admin=False):
        """The same point, and by default the same user."""
        login = self.deployment.admin if as_admin else self._login
        return self._keep(CLIENTS[self.point.interface](self.place.entry, self.database, login))

    def client_at_peer(self):
        """The same user at another member. Of an embedded database, the way that other processes take."""
        kind = BoltClient if self.point.interface == "embedded" else CLIENTS[self.point.interface]
        return self._keep(kind(self.place.peer, self.database, self._login))

    def close(self):
        try:
            self._ends.close()
        finally:
            self._empty_the_graph()

    def _empty_the_graph(self):
        for [name] in self.operator.run("CALL db.constraints() YIELD name RETURN name"):
            self.operator.run(f"DROP CONSTRAINT `{name}`")
        for [name] in self.operator.run("SHOW INDEXES YIELD name, type WHERE type <> 'LOOKUP' RETURN name"):
            self.operator.run(f"DROP INDEX `{name}`")
        self.operator.run("MATCH (n) DETACH DELETE n")
        # The next test may ask another member.
        for address in self.deployment.addresses:
            other = self.deployment.operator(address, self.database)
            other.bookmarks = self.operator.bookmarks
            other.run("RETURN 1")

    def _keep(self, client):
        self._ends.callback(client.close)
        return client


@functools.cache
def _restricted_login(deployment, database, needs):
    """Creates a user with a role of the same name."""
    name = "user" + hashlib.sha256(repr((database, needs)).encode()).hexdigest()[:8]
    deployment.administer(
        f"CREATE ROLE {name}",
        *(f"GRANT {grant.format(db=database)} TO {name}" for grant in [*USUAL_GRANTS, *needs]),
        f"DENY TRAVERSE ON GRAPH {database} NODES Secret TO {name}",
        f"CREATE USER {name} SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED",
        f"GRANT ROLE {name} TO {name}",
    )
    return name, PASSWORD
