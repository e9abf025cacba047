"""Primaries, standbys, and a client that carries its bookmarks from one to the other."""

import contextlib
import json
import os
import subprocess

import pytest
from harness import PROGRAM, Connection, Instance, basic, until
from harness.standbys import Standby

PASSWORD = "standby password"
QUICK = {"martlet.security.password_cost": 10, "org.neo4j.server.webserver.https.enabled": "false"}


class Refused(Exception):
    def __init__(self, code, message):
        super().__init__(f"{code}: {message}")
        self.kind = code.rpartition(".")[2]


class Client:
    """Like a driver, it asks again while a database is being copied, or has no master."""

    def __init__(self):
        self.bookmarks = []

    def once(self, server, text, database="neo4j", user="neo4j", **parameters):
        with contextlib.closing(Connection(server.http, server.password and basic(user, server.password))) as link:
            link.fields["Bookmarks"] = json.dumps(self.bookmarks)
            status, body = link.ask(
                f"/db/{database}/tx/commit", {"statements": [{"statement": text, "parameters": parameters}]}
            )
        assert status, body
        answer = json.loads(body)
        for error in [answer] if "code" in answer else answer["errors"]:
            raise Refused(error["code"], error["message"])
        self.bookmarks = answer.get("lastBookmarks", self.bookmarks)
        return [row["row"] for row in answer["results"][0]["data"]]

    def run(self, server, text, database="neo4j", user="neo4j", **parameters):
        def answered():
            try:
                return [self.once(server, text, database, user, **parameters)]
            except Refused as error:
                if "TransientError" not in str(error) or error.kind == "BookmarkTimeout":
                    raise

        return until(f"{text} is answered", answered)[0]

    def count(self, server, database="neo4j", user="neo4j"):
        return self.run(server, "MATCH (n:Item) RETURN count(n)", database, user)[0][0]

    def add(self, server, count=1, database="neo4j", size=1):
        self.run(server, "UNWIND range(1, $n) AS k CREATE (:Item {k: k, v: $v})", database, n=count, v="x" * size)


def command(*words, server=None, code=0):
    """What the program prints. `code` may be several. Without any it may fail, and then prints nothing."""
    if server:
        words += ("--from", f"127.0.0.1:{server.http}")
    login = {"NEO4J_USERNAME": "neo4j", "NEO4J_PASSWORD": server.password} if server and server.password else {}
    done = subprocess.run(
        [PROGRAM, *map(str, words)], capture_output=True, text=True, env=os.environ | login, timeout=200
    )
    if code is None:
        return "" if done.returncode else done.stdout
    assert done.returncode in (code if isinstance(code, tuple) else [code]), done.stdout + done.stderr
    return done.stdout + done.stderr


def status(server):
    with contextlib.closing(server.connect()) as connection:
        return json.loads(connection.ask("/hastatus")[1])


@pytest.fixture
def client():
    return Client()


@pytest.fixture
def start(tmp_path):
    """Starts a server, a cluster or a standby, and ends it with the test."""
    with contextlib.ExitStack() as stack:

        def start(kind=Instance, settings=None, password=None, of=None, name=None):
            directory = tmp_path / (name or ("standby" if of else "primary"))
            directory.mkdir(exist_ok=True)
            settings = QUICK | (settings or {})
            if of:
                made = (Standby if kind is Instance else kind)(of, str(directory), settings)
            else:
                made = kind(PROGRAM, str(directory), settings, password)
            return stack.enter_context(made)

        yield start
