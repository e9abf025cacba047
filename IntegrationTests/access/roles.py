"""Users with roles of their own, and the ways to ask as one of them."""

import contextlib
import json

import neo4j
from harness import basic

SECRET = "planted secret"


def make_restricted(instance, *privileges, name="ada"):
    """Makes a user, and a role of the same name with these commands. Returns her header Authorization."""
    admin = instance.connect()
    admin.rows(f"CREATE OR REPLACE ROLE {name}")
    for privilege in privileges:
        admin.rows(f"{privilege} TO {name}")
    admin.rows(f"CREATE USER {name} IF NOT EXISTS SET PASSWORD '{SECRET}' CHANGE NOT REQUIRED")
    admin.rows(f"GRANT ROLE {name} TO {name}")
    return basic(name, SECRET)


@contextlib.contextmanager
def session_of(instance, name="ada", database=None):
    with neo4j.GraphDatabase.driver(f"bolt://{instance.bolt_address}", auth=(name, SECRET)) as driver:
        with driver.session(database=database) as session:
            yield session


def answers(instance, authorization, text):
    """The rows of a statement by each interface that takes statements."""
    connection = instance.connect(authorization)

    def ask(path, body):
        status, answer = connection.ask(path, body)
        assert status in (200, 202), answer
        return json.loads(answer)

    transactional = ask("/db/neo4j/tx/commit", {"statements": [{"statement": text}]})
    assert not transactional["errors"], transactional
    job = {"method": "POST", "to": "/cypher", "body": {"query": "CYPHER 9 " + text}}
    with session_of(instance) as session:
        alone = session.run(text).values()
        with session.begin_transaction() as transaction:
            explicit = transaction.run(text).values()
        reading = session.execute_read(lambda transaction: transaction.run(text).values())
    return [
        connection.rows(text),
        [row["row"] for row in transactional["results"][0]["data"]],
        ask("/db/neo4j/query/v2", {"statement": text})["data"]["values"],
        ask("/db/data/batch", [job])[0]["body"]["data"],
        alone,
        explicit,
        reading,
    ]
