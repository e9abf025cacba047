"""One client for each interface, all with the same calls. None tries anything again.

client.run(text, parameters, seconds=)   a statement in a transaction of its own; returns its rows as lists
client.begin(isolation=)                 a transaction with run, commit and rollback
client.bookmarks                         what its next request waits for; each commit renews them

A refusal is a `Refused`. A client serves one thread at a time.
"""

import contextlib
import json
import math

import martlet
import neo4j
from harness import Connection, basic


class Refused(Exception):
    def __init__(self, code, message):
        super().__init__(f"{code}: {message}")
        # The last part, such as SyntaxError.
        self.kind = code.rpartition(".")[2]
        self.message = message


@contextlib.contextmanager
def _refusals():
    try:
        yield
    except (neo4j.exceptions.Neo4jError, martlet.Error) as error:
        raise Refused(error.code, error.message) from None


class BoltClient:
    """Neo4j's driver, without routing: the member that it asks is the one under test."""

    def __init__(self, address, database, login):
        self.driver = neo4j.GraphDatabase.driver(address.bolt, auth=login, notifications_min_severity="OFF")
        self.database = database
        self.bookmarks = []

    def run(self, text, parameters=None, seconds=None):
        with _refusals(), self._session() as session:
            rows = session.run(neo4j.Query(text, timeout=seconds), parameters).values()
            self.bookmarks = list(session.last_bookmarks().raw_values)
            return rows

    def begin(self, isolation=None):
        session = self._session()
        with _refusals():
            return _BoltTransaction(self, session, {"martlet.isolation": isolation} if isolation else None)

    def close(self):
        self.driver.close()

    def _session(self):
        return self.driver.session(database=self.database, bookmarks=neo4j.Bookmarks.from_raw_values(self.bookmarks))


class _BoltTransaction:
    def __init__(self, client, session, metadata):
        self.client = client
        self.session = session
        self.transaction = session.begin_transaction(metadata)

    def run(self, text, parameters=None):
        with _refusals():
            return self.transaction.run(text, parameters).values()

    def commit(self):
        with _refusals(), self.session:
            self.transaction.commit()
            self.client.bookmarks = list(self.session.last_bookmarks().raw_values)

    def rollback(self):
        self.session.close()


class _HTTPClient:
    def __init__(self, address, database, login):
        self.connection = Connection(address.http, login and basic(*login))
        self.database = database
        self.bookmarks = []

    def close(self):
        self.connection.close()

    def request(self, path, body, headers=None, method="POST"):
        """The answer's JSON."""
        fields = self.connection.fields | {"Accept": "application/json"} | (headers or {})
        self.connection.request(method, f"/db/{self.database}{path}", json.dumps(body), fields)
        response = self.connection.getresponse()
        text = response.read()
        answer = json.loads(text) if text else {}
        # What is refused before any statement runs has the form of the REST API.
        for error in [answer] if "code" in answer else answer.get("errors", []):
            raise Refused(error["code"], error["message"])
        assert response.status < 300, (response.status, text)
        self.bookmarks = answer.get("bookmarks") or answer.get("lastBookmarks") or self.bookmarks
        return answer


class _HTTPTransaction:
    """It begins with its first statement, which may take it to another member."""

    def __init__(self, client, isolation):
        self.client = client
        self.headers = {"X-Isolation-Level": isolation} if isolation else {}
        self.path = None

    def run(self, text, parameters=None):
        answer = self.client.send(self.path or self.client.BEGIN, text, parameters, self.headers)
        self.path = self.path or f"{self.client.BEGIN}/{self.client.transaction_id(answer)}"
        self.headers = {}
        return self.client.rows(answer)

    def commit(self):
        self.client.request(f"{self.path}/commit", {})
        self.path = None

    def rollback(self):
        path, self.path = self.path, None
        try:
            if path:
                self.client.request(path, {}, method="DELETE")
        except Refused as error:
            # A failure has ended it already.
            if error.kind != "TransactionNotFound":
                raise


class TxClient(_HTTPClient):
    BEGIN = "/tx"

    def run(self, text, parameters=None, seconds=None):
        headers = {"Max-Execution-Time": str(round(1000 * seconds))} if seconds else {}
        return self.rows(self.send("/tx/commit", text, parameters, headers))

    def begin(self, isolation=None):
        return _HTTPTransaction(self, isolation)

    def send(self, path, text, parameters, headers):
        body = {"statements": [{"statement": text, "parameters": parameters or {}}]}
        return self.request(path, body, headers | {"Bookmarks": json.dumps(self.bookmarks)})

    @staticmethod
    def rows(answer):
        return [row["row"] for row in answer["results"][0]["data"]]

    @staticmethod
    def transaction_id(answer):
        return answer["commit"].split("/")[-2]


class QueryClient(_HTTPClient):
    BEGIN = "/query/v2/tx"

    def run(self, text, parameters=None, seconds=None):
        limit = {"maxExecutionTime": math.ceil(seconds)} if seconds else {}
        return self.rows(self.send("/query/v2", text, parameters, {}, limit))

    def begin(self, isolation=None):
        return _HTTPTransaction(self, isolation)

    def send(self, path, text, parameters, headers, more=None):
        body = {"statement": text, "parameters": parameters or {}, "bookmarks": self.bookmarks}
        return self.request(path, body | (more or {}), headers)

    @staticmethod
    def rows(answer):
        return answer["data"]["values"]

    @staticmethod
    def transaction_id(answer):
        return answer["transaction"]["id"]


class EmbeddedClient:
    """The Python package. It names another database than the default one by USE, and needs no bookmarks."""

    def __init__(self, address, database, login):
        self.embedded = address.embedded
        self.prefix = "" if database == "neo4j" else f"USE {database} "
        self.bookmarks = []

    def run(self, text, parameters=None, seconds=None):
        with _refusals():
            return [list(row) for row in self.embedded.query(self.prefix + text, parameters, timeout_=seconds)]

    def begin(self, isolation=None):
        assert isolation is None, "the package chooses the level for the whole database"
        return _EmbeddedTransaction(self.embedded.transaction(), self.prefix)

    def close(self):
        pass


class _EmbeddedTransaction:
    def __init__(self, transaction, prefix):
        self.transaction = transaction
        self.prefix = prefix

    def run(self, text, parameters=None):
        with _refusals():
            return [list(row) for row in self.transaction.query(self.prefix + text, parameters)]

    def commit(self):
        with _refusals():
            self.transaction.commit()

    def rollback(self):
        self.transaction.rollback()


CLIENTS = {"bolt": BoltClient, "tx": TxClient, "query": QueryClient, "embedded": EmbeddedClient}
