"""Up to 0.4.0, a constraint that the graph violates could stay in the schema, and look as if it held."""

import json

from harness import Instance, until

from .common import run
from .upgrade import old_program

# The releases that have /db/{name}/tx, and do not wait for a constraint there.
VERSIONS = ([0, 4, 0],)
CREATE = "CREATE CONSTRAINT dead IF NOT EXISTS FOR (n:User) REQUIRE n.name IS UNIQUE"


def left_behind(case):
    """Each place that lists constraints names it as failed, or leaves it out. It can be created again."""
    server = Instance(old_program(case), case.directory)
    with server:
        client = server.connect()
        client.rows("CREATE (:User {name: 'Ada'}), (:User {name: 'Ada'})")
        client.ask("/db/neo4j/tx/commit", {"statements": [{"statement": CREATE}]})
        until("it has failed", lambda: client.rows("SHOW CONSTRAINTS YIELD state") == [["FAILED"]])

    checked = run(case.program, "check", server.store)
    listed = json.loads(run(case.program, "check", server.store, "--json")).get("failed_constraints")
    expectations = {
        "martlet check warns": 'warning: constraint "dead" is not in force' in checked,
        "martlet check --json lists it": listed == ["dead"],
    }
    server.program = case.program
    with server:
        client = server.connect()
        in_status = lambda: json.loads(client.ask("/hastatus")[1]).get("failed_constraints")
        verdict = run(case.program, "cluster", "status", "--from", f"127.0.0.1:{server.http}")
        expectations["martlet cluster status warns"] = 'constraint "dead" of the database neo4j' in verdict
        expectations["/hastatus lists it"] = in_status() == [{"database": "neo4j", "name": "dead"}]
        expectations["SHOW CONSTRAINTS leaves it out"] = client.rows("SHOW CONSTRAINTS") == []
        client.rows("MATCH (n:User) WITH n LIMIT 1 DELETE n")
        client.rows(CREATE)
        expectations["it can be created again"] = client.cypher("CREATE (:User {name: 'Ada'})")[0] >= 400
        expectations["/hastatus forgets it then"] = in_status() == []
    return [f"not so: {text}" for text, holds in expectations.items() if not holds]
