"""A store with users and captured changes, both in its checkpoint and in its log, as a release left it."""

import json
import os

from faults.cluster import wait_until
from harness import basic

from .common import Failed, Server, ask, run

NAME = "users-and-changes"
AUTHENTICATED = "dbms.security.auth_enabled=true"
BEFORE_CHECKPOINT = [
    "CREATE USER operator SET PASSWORD 'operator password' CHANGE NOT REQUIRED",
    "GRANT ROLE admin TO operator",
    "CREATE USER analyst SET PASSWORD 'analyst password' CHANGE NOT REQUIRED",
    "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'",
    "CREATE (:Part {number: 1, made: date('2020-02-29')})-[:IN {count: 2}]->(:Part {number: 2})",
    "MATCH (n:Part {number: 1}) SET n:Old, n.weight = 1.5",
]
AFTER_CHECKPOINT = [
    "GRANT ROLE reader TO analyst",
    "CREATE USER former SET PASSWORD 'former password' CHANGE NOT REQUIRED SET STATUS SUSPENDED",
    "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'",
    "MATCH ()-[r:IN]->() SET r.count = 3",
    "MATCH (n:Part {number: 2}) DETACH DELETE n",
]
CHANGES = (
    "CALL db.cdc.earliest() YIELD id AS first CALL db.cdc.query(first) YIELD id, txId, seq, event, metadata "
    "RETURN id, txId, seq, event, metadata.captureMode, metadata.txCommitTime.epochMillis"
)
# The user, the query, and the status of the response.
QUERIES = [
    ("operator", "SHOW USERS YIELD user, roles, suspended WHERE user <> 'neo4j'", 200),
    ("operator", CHANGES, 200),
    ("analyst", "MATCH (n:Part) RETURN n.number", 200),
    ("analyst", "CREATE (:Part)", 403),
    ("former", "RETURN 1", 401),
]
# The recording outlives the default.
KEEP_CHANGES = "martlet.cdc.keep_time=36500d"


def _run(server, statements):
    if wrong := ask(server.client, [{"name": text, "query": "CYPHER 9 " + text, "status": 200} for text in statements]):
        raise Failed("\n".join(wrong))


def record(case):
    """Returns the directory to keep."""
    store, directory = os.path.join(case.directory, "accounts.db"), os.path.join(case.directory, NAME)
    with Server(case.program, store, "martlet.checkpoint.threshold=1") as server:
        _run(server, BEFORE_CHECKPOINT)
        wait_until("a checkpoint has everything", server.is_checkpointed)
    with Server(case.program, store) as server:
        _run(server, AFTER_CHECKPOINT)
    queries = []
    with Server(case.program, store, AUTHENTICATED) as server:
        for user, text, status in QUERIES:
            headers = {"Authorization": basic(user, user + " password")}
            query = {"name": f"{user}: {text}", "query": "CYPHER 9 " + text, "headers": headers, "status": status}
            if status == 200:
                query["answer"] = {"data": server.client.cypher(query["query"], headers=headers).json["data"]}
            queries.append(query)
    os.makedirs(directory)
    os.rename(store, os.path.join(directory, "graph.db"))
    with open(os.path.join(directory, "queries.json"), "w") as file:
        json.dump(queries, file, indent=1)
    return directory


def check(case, file):
    """Passwords, roles and change events are the same, also after a checkpoint of this build."""
    directory = case.release.unpack(file, case.directory)
    store = os.path.join(directory, "graph.db")
    with open(os.path.join(directory, "queries.json")) as source:
        queries = json.load(source)
    with Server(case.program, store, AUTHENTICATED, KEEP_CHANGES) as server:
        found = ask(server.client, queries)
    with Server(case.program, store, KEEP_CHANGES, "martlet.checkpoint.threshold=1") as server:
        wait_until("a checkpoint has everything", server.is_checkpointed)
    with Server(case.program, store, AUTHENTICATED, KEEP_CHANGES) as server:
        found += ["after a checkpoint: " + text for text in ask(server.client, queries)]
    run(case.program, "check", store)
    return found
