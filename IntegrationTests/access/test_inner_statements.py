"""Rights and the audit log, where a statement commits many times or runs other statements."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from conftest import make_user
from harness import until

ENDLESS = [
    "UNWIND range(1, 1000000000) AS i CALL (i) { CREATE (:Step) } IN TRANSACTIONS OF 1 ROW",
    "CALL apoc.periodic.iterate('UNWIND range(1, 1000000000) AS i RETURN i', 'CREATE (:Step)', {batchSize: 1})",
    "CALL apoc.periodic.commit('CREATE (:Step) RETURN 1 LIMIT 1')",
]


def test_batches_end_when_their_user_loses_the_right(server):
    admin, login = server.connect(), make_user(server, "publisher")
    changes = [
        ("ALTER USER publisher SET STATUS SUSPENDED", "ALTER USER publisher SET STATUS ACTIVE", 401),
        ("REVOKE ROLE publisher FROM publisher", "GRANT ROLE publisher TO publisher", 403),
    ]

    def steps():
        return admin.rows("MATCH (n:Step) RETURN count(n)")[0][0]

    with ThreadPoolExecutor(1) as pool:
        for statement in ENDLESS:
            for take, restore, status in changes:
                start = steps()
                job = pool.submit(server.connect(login).cypher, statement)
                until("batches commit", lambda start=start: steps() > start)
                admin.rows(take)
                at_the_change = steps()
                assert job.result()[0] == status, (statement, take)
                # One batch may have been on its way to the log.
                assert steps() <= at_the_change + 1
                admin.rows(restore)


def test_the_audit_log_has_what_procedures_have_committed(server):
    admin = server.connect()
    admin.rows("CREATE INDEX one FOR (n:A) ON (n.a)")
    run = "CALL apoc.cypher.doIt($s, {})"
    opened = admin.ask("/db/neo4j/query/v2/tx", {"statement": run, "parameters": {"s": "DROP INDEX one"}})
    assert admin.ask("/db/neo4j/query/v2/tx/" + json.loads(opened[1])["transaction"]["id"], method="DELETE")[0] == 200
    admin.rows(run, s="DROP INDEX one")
    admin.rows("CALL apoc.do.when(true, $s)", s="CREATE CONSTRAINT two FOR (n:A) REQUIRE n.b IS UNIQUE")
    admin.rows(
        "CALL apoc.periodic.iterate('RETURN 1 AS i', $s, {})", s="CALL apoc.cypher.doIt('DROP CONSTRAINT two', {})"
    )
    admin.rows(run, s="ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
    server.end()
    events = map(json.loads, (server.directory / "graph.db.audit.jsonl").read_text().splitlines())
    assert [(event["user"], event["detail"]) for event in events if event["event"] == "change"] == [
        ("neo4j", "CYPHER 9 CREATE INDEX one FOR (n:A) ON (n.a)"),
        ("neo4j", 'dropped index "one"'),
        ("neo4j", 'created uniqueness constraint "two" on :A(b)'),
        ("neo4j", 'dropped uniqueness constraint "two"'),
        ("neo4j", "set txLogEnrichment to FULL"),
    ]


def test_a_user_without_a_role_learns_nothing_of_the_schema(server):
    login = make_user(server, "reader")
    functions = [f"{entity}.{rule}Exists" for entity in ("node", "relationship") for rule in ("index", "constraint")]
    questions = [f"RETURN apoc.schema.{function}('A', ['a'])" for function in functions]
    assert [server.connect(login).cypher(question)[0] for question in questions] == [200] * 4
    server.connect().rows("REVOKE ROLE reader FROM reader")
    assert [server.connect(login).cypher(question)[0] for question in questions] == [403] * 4


@pytest.mark.parametrize("kind", ["server", "cluster"])
def test_an_editor_can_use_names_that_were_created_for_her(request, kind):
    found = request.getfixturevalue(kind)
    instance = found.slave() if kind == "cluster" else found
    admin, editor = instance.connect(), instance.connect(make_user(instance, "editor"))
    use = "CREATE (:Zed {zip: 1})-[:ZAPS]->()"
    assert editor.cypher("CALL db.createLabel('Zed')")[0] == editor.cypher(use)[0] == 403
    admin.rows("CALL db.createLabel('Zed')")
    # In an explicit transaction the names must outlast the move to a newer snapshot.
    opened = admin.ask("/db/neo4j/query/v2/tx", {"statement": "CALL db.createProperty('zip')"})
    path = "/db/neo4j/query/v2/tx/" + json.loads(opened[1])["transaction"]["id"]
    admin.rows("CALL db.createRelationshipType('ZAPS')")
    assert admin.ask(path + "/commit", {"statement": "RETURN 1"})[0] == 202
    assert editor.cypher(use)[0] == 200
