"""Rights that once reached further than they said, and what the audit log has of their changes."""

import json

import pytest
from conftest import CHEAP, PASSWORD, make_user
from harness import PROGRAM, Instance, basic
from roles import SECRET, make_restricted, session_of

OF_CLERK = [
    "GRANT MERGE {*} ON GRAPH * NODES Ticket",
    "GRANT DELETE ON GRAPH * NODES Ticket",
    "DENY SET LABEL * ON GRAPH *",
]


def test_a_revoke_from_public_gives_a_user_without_a_role_nothing(tmp_path):
    (tmp_path / "pay.csv").write_text("5000\n")
    with Instance(PROGRAM, tmp_path / "server", CHEAP | {"server.directories.import": tmp_path}, PASSWORD) as server:
        admin, nobody = server.connect(), server.connect(basic("nobody", SECRET))
        admin.rows(f"CREATE USER nobody SET PASSWORD '{SECRET}' CHANGE NOT REQUIRED")
        admin.rows("REVOKE EXECUTE FUNCTION * ON DBMS FROM PUBLIC")
        assert nobody.cypher("LOAD CSV FROM 'file:///pay.csv' AS line RETURN line")[0] == 403
        assert nobody.rows("SHOW USER PRIVILEGES YIELD action") == [["execute"]]
        admin.rows("GRANT MATCH {*} ON GRAPH * TO PUBLIC")
        assert nobody.cypher("MATCH (n) RETURN n")[0] == 200


@pytest.mark.parametrize("every_label", [False, True])
def test_writes_need_every_label_or_a_grant_warns(tmp_path, every_label):
    settings = CHEAP | {"martlet.security.writes_need_every_label": every_label}
    with Instance(PROGRAM, tmp_path, settings, PASSWORD) as server:
        server.connect().rows("CREATE (:Ticket:Invoice), (:Admin)")
        clerk = server.connect(make_restricted(server, *OF_CLERK))
        for text in ("CREATE (:Ticket:Admin)", "MATCH (n:Invoice) DELETE n"):
            assert clerk.cypher(text)[0] == (403 if every_label else 200), text
        for text in ("CREATE (:Admin)", "CREATE (:$(['Ticket', 'Admin']))", "CREATE (n:Ticket) SET n:Admin"):
            assert clerk.cypher(text)[0] == 403, text
        clerk.rows("CREATE (:$('Ticket'))")
        answer = server.connect().ask(
            "/db/neo4j/query/v2", {"statement": "GRANT CREATE ON GRAPH * NODES Invoice TO ada"}
        )[1]
        assert ("writes_need_every_label" in answer) != every_label
        clerk.rows("CREATE (n:Ticket:Invoice)")
        assert clerk.cypher("MATCH (n:Invoice) REMOVE n:Invoice DELETE n")[0] == 403


def test_aggregating_functions_need_execute_and_lists_say_so(server):
    ada = server.connect(
        make_restricted(
            server,
            "GRANT MATCH {*} ON GRAPH *",
            "DENY EXECUTE FUNCTION * ON DBMS",
            "DENY EXECUTE PROCEDURE apoc.* ON DBMS",
        )
    )
    for call in ("gds.graph.project('g', a, null)", "apoc.agg.first(a)", "apoc.agg.last(a)"):
        assert ada.cypher(f"MATCH (a) RETURN {call}")[0] == 403, call
    names = lambda user, words: {name for (name,) in user.rows(f"SHOW {words} YIELD name")}
    own = names(ada, "PROCEDURES EXECUTABLE")
    assert "db.labels" in own and not own & {"apoc.meta.stats", "db.checkpoint", "db.createLabel"}
    assert own == names(server.connect(), "PROCEDURES EXECUTABLE BY ada") < names(ada, "PROCEDURES")
    assert names(ada, "FUNCTIONS EXECUTABLE") == names(ada, "BUILT IN FUNCTIONS")
    assert ada.cypher("SHOW PROCEDURES EXECUTABLE BY neo4j")[0] == 403


def test_a_refactoring_loses_no_hidden_property(server):
    admin = server.connect()
    admin.rows("CREATE (:A)-[:R {pay: 1}]->(:B), (:C)-[:S {open: 1}]->(:D {pay: 1})")
    ada = server.connect(make_restricted(server, "GRANT ALL ON GRAPH *", "DENY READ {pay} ON GRAPH *"))
    for text in (
        "MATCH ()-[r:R]->() CALL apoc.refactor.invert(r) YIELD output RETURN 1",
        "MATCH (c:C), (b:B) CALL apoc.refactor.mergeNodes([c, b]) YIELD node RETURN 1",
        "MATCH (c:C), (d:D) CALL apoc.refactor.mergeNodes([c, d]) YIELD node RETURN 1",
    ):
        assert ada.cypher(text)[0] == 403, text
    ada.rows("MATCH ()-[r:S]->() CALL apoc.refactor.invert(r) YIELD output RETURN 1")
    assert admin.rows("MATCH (:A)-[r]->(:B), (d:D) RETURN r.pay, d.pay") == [[1, 1]]


def test_a_rule_compares_dates_and_outlasts_a_checkpoint(server):
    admin = server.connect()
    admin.rows(
        "UNWIND [date('2020-01-01'), date('2024-01-01'), datetime('2024-01-01T00:00Z'), 1] AS at CREATE (:Doc {at: at})"
    )
    ada = server.connect(
        make_restricted(server, "GRANT MATCH {*} ON GRAPH * FOR (n:Doc) WHERE n.at > date('2022-01-01')")
    )
    admin.rows("CALL db.checkpoint()")
    server.end()
    server.start().ready()
    with session_of(server) as session:
        assert session.run("MATCH (n:Doc) RETURN toString(n.at)").value() == ["2024-01-01"]
    ada.close()
    [[revocation]] = server.connect().rows("SHOW ROLE ada PRIVILEGES AS REVOKE COMMANDS")
    server.connect().rows(revocation)
    assert ada.rows("MATCH (n) RETURN count(n)") == [[0]]


def test_more_forms_of_show(server):
    admin = server.connect()
    assert admin.rows("SHOW USER YIELD user") == [["neo4j"]]
    assert admin.rows("SHOW ROLE YIELD role") == admin.rows("SHOW ROLES")
    assert ["match", "property", "graph"] in admin.rows("SHOW SUPPORTED PRIVILEGES YIELD action, qualifier, target")


def test_a_limited_user_leaves_room_for_the_graphs_of_others(tmp_path):
    settings = {"martlet.memory.budget": "64M", "martlet.security.role.reader.query_memory": "8M"}
    with Instance(PROGRAM, tmp_path, CHEAP | settings, PASSWORD) as server:
        admin, reader = server.connect(), server.connect(make_user(server, "reader"))
        for _ in range(5):
            admin.rows("UNWIND range(1, 10000) AS k CREATE (:Part {a: k, b: k, c: k, d: k})")
        project = (
            "CALL gds.graph.project($name, {Part: {properties: ['a', 'b', 'c', 'd']}}, '*') YIELD nodeCount RETURN 1"
        )
        answers = (reader.cypher(project, name=f"own{number}") for number in range(100))
        assert "graph_memory" in next(answer for status, answer in answers if status != 200)
        admin.rows(project, name="other")


def test_a_store_with_users_that_is_served_without_logins_warns(server):
    assert json.loads(server.connect().ask("/hastatus")[1])["warning"] is None
    server.end()
    server.configure({"dbms.security.auth_enabled": "false"})
    assert "the store has 1 user(s)" in server.start().ready().log()
    assert "the store has 1 user(s)" in json.loads(server.connect().ask("/hastatus")[1])["warning"]


def test_the_audit_log_has_effects_and_reasons(server):
    admin = server.connect()
    admin.rows("CREATE DATABASE $name", name="sales")
    admin.rows("CREATE ROLE $name", name="own")
    admin.rows("CREATE USER $name SET PASSWORD $secret CHANGE NOT REQUIRED", name="ada", secret=SECRET)
    admin.rows("GRANT ACCESS ON DATABASE $name TO $role", name="sales", role="own")
    admin.rows("GRANT ROLE $role TO $name", name="ada", role="own")
    opened = json.loads(admin.ask("/db/system/query/v2/tx", {"statement": "GRANT ROLE admin TO ada"})[1])
    admin.ask(f"/db/system/query/v2/tx/{opened['transaction']['id']}", method="DELETE")
    ada = server.connect(basic("ada", SECRET))
    assert [ada.cypher("USE sales CREATE ()")[0], ada.ask("/db/sales/export")[0]] == [403, 403]
    admin.rows("DROP ROLE $name", name="own")
    server.end()

    lines = [json.loads(line) for line in (server.directory / "graph.db.audit.jsonl").read_text().splitlines()]
    assert SECRET not in str(lines)
    assert [line["detail"] for line in lines if (line["event"], line["user"]) == ("effect", "neo4j")] == [
        'set database "sales" to creating',
        "CREATE ROLE `own`",
        "CREATE USER `ada` SET PASSWORD CHANGE NOT REQUIRED",
        "GRANT ACCESS ON DATABASE `sales` TO `own`",
        "GRANT ROLE `own` TO `ada`",
        "DROP ROLE `own`",
        "REVOKE ROLE `own` FROM `ada`",
    ]
    refusals = [line for line in lines if line["event"] == "refusal"]
    assert [line["database"] for line in refusals] == ["sales", "sales"]
    assert "WRITE" in refusals[0]["reason"] and "MATCH {*}" in refusals[1]["reason"]
