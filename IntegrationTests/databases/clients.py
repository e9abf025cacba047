"""What the tests of this suite ask a server."""

import json
import subprocess

import neo4j
import pytest
from harness import PROGRAM

COUNT = "MATCH (n) RETURN count(n)"
NOT_FOUND = "Neo.ClientError.Database.DatabaseNotFound"
UNAVAILABLE = "Neo.TransientError.General.DatabaseUnavailable"
UNSUPPORTED = "Neo.ClientError.Statement.UnsupportedAdministrationCommand"


def driver_of(server, user="neo4j", password=None, scheme="neo4j"):
    return neo4j.GraphDatabase.driver(
        f"{scheme}://{server.bolt_address}", auth=(user, password or server.password or "")
    )


def run(driver, text, database=None, **parameters):
    """The first column of a statement that is a transaction of its own, and is not tried again."""
    with driver.session(database=database) as session:
        return session.run(text, parameters).value()


def code_of(driver, text, database=None):
    with pytest.raises(neo4j.exceptions.Neo4jError) as caught:
        run(driver, text, database)
    return caught.value.code


def query_api(connection, database, text):
    status, answer = connection.ask(f"/db/{database}/query/v2", {"statement": text})
    return status, json.loads(answer)


def martlet(*words):
    return subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, timeout=120)
