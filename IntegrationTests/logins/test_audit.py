"""Uses of data in the audit log."""

import json

import pytest
from conftest import PASSWORD, audit_lines, driver_of

READ = "MATCH (n:Own {key: $key}) RETURN n.key"
WRITE = "CREATE (:Own {key: $key})"


@pytest.mark.parametrize("level", ["off", "writes", "all"])
def test_each_use_is_recorded_once_without_its_values(start, level):
    server = start({"martlet.security.audit_log.data": level})
    admin = server.connect()
    admin.rows("CREATE INDEX FOR (n:Own) ON (n.key)")
    admin.rows("CALL db.awaitIndexes()")
    # Repeated statements and look-ups take faster ways.
    with driver_of(server, ("neo4j", PASSWORD)) as driver, driver.session() as session:
        for number in range(10):
            session.run(WRITE, key=f"planted {number}").consume()
            session.run(READ, key=f"planted {number}").consume()
            session.execute_write(lambda transaction: transaction.run(WRITE, key="planted").consume())
            admin.rows(READ, key="planted 0")
    node = json.loads(admin.ask("/db/data/node", {"key": "planted"})[1])["self"].removeprefix(server.url)
    for _ in range(10):
        assert admin.ask(node)[0] == 200
    admin.ask("/db/data/batch", [{"method": "POST", "to": "/node"}])
    admin.cypher("CALL apoc.cypher.doIt(\"CREATE USER eve SET PASSWORD 'planted'\", {})")
    admin.rows(f"CREATE (:Long {{text: '{'x' * 100_000}'}})")

    lines = [line for line in audit_lines(server) if line["event"] == "data"]
    assert "planted" not in json.dumps(lines)
    count = lambda text: sum(line["detail"].endswith(text) for line in lines)
    written = [count(WRITE), count("POST /db/data/node"), count("POST /db/data/batch"), count("xxx…")]
    assert written == ([0, 0, 0, 0] if level == "off" else [20, 1, 1, 1])
    assert [count(READ), count("GET /db/data/node/{id}")] == ([20, 10] if level == "all" else [0, 0])
    assert {(line["user"], line["address"], line["database"]) for line in lines} <= {("neo4j", "127.0.0.1", "neo4j")}
