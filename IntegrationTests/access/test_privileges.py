"""Roles of one's own on one server: what each privilege allows, through every interface."""

import json
import re

import neo4j
import pytest
from conftest import CHEAP, PASSWORD
from harness import PROGRAM, Instance, until
from roles import answers, make_restricted, session_of

GRAPH = """CREATE (a:Doc {tenant: 'a', title: 'open', pay: 'hush1'})-[:CITES {note: 'hush2'}]->(:Doc {tenant: 'a', title: 'too'}),
    (a)-[:CITES]->(:Doc {tenant: 'b', title: 'hush3'}), (a)-[:OWNS]->(:Doc:Vault {tenant: 'a', title: 'hush4'}), (:Loose)"""
OF_TENANT = [
    "GRANT MATCH {*} ON HOME GRAPH FOR (n:Doc) WHERE n.tenant = 'a'",
    "GRANT TRAVERSE ON HOME GRAPH RELATIONSHIPS *",
    "DENY TRAVERSE ON GRAPH * NODES Vault",
    "DENY READ {pay} ON GRAPH *",
]
READ_ALL = "GRANT MATCH {*} ON GRAPH *"


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    directory = tmp_path_factory.mktemp("privileges")
    (directory / "rows.csv").write_text("1\n")
    with Instance(PROGRAM, directory / "server", CHEAP | {"server.directories.import": directory}, PASSWORD) as server:
        yield server


@pytest.fixture
def filled(shared):
    admin = shared.connect()
    admin.rows("MATCH (n) DETACH DELETE n")
    admin.rows(GRAPH)
    return shared


@pytest.mark.parametrize(
    "text, wanted",
    [
        ("MATCH (n) RETURN count(n)", [[2]]),
        ("MATCH (n) RETURN n.title, n.pay ORDER BY n.title", [["open", None], ["too", None]]),
        ("MATCH (n {title: 'open'}) RETURN COUNT { (n)--() }, size(keys(n))", [[1, 2]]),
        ("CALL db.labels()", [["Doc"]]),
        ("CALL db.relationshipTypes()", [["CITES"]]),
        ("CALL db.propertyKeys() YIELD propertyKey WHERE propertyKey = 'pay' RETURN 1", []),
    ],
)
def test_all_interfaces_give_the_visible_part(filled, text, wanted):
    for rows in answers(filled, make_restricted(filled, *OF_TENANT), text):
        assert rows == wanted


def test_whole_entities_have_nothing_hidden(filled):
    ada = make_restricted(filled, *OF_TENANT)
    for text in ("MATCH p = (n)-[r]-() RETURN n, r, p, {inside: [n]}", "MATCH (n) CALL (n) { RETURN n AS m } RETURN m"):
        for rows in answers(filled, ada, text):
            assert "open" in str(rows) and "hush" not in str(rows)
    statement = {"statement": "MATCH p = ()--() RETURN p", "resultDataContents": ["graph", "rest"]}
    status, answer = filled.connect(ada).ask("/db/data/transaction/commit", {"statements": [statement]})
    assert status == 200 and "open" in answer and "hush" not in answer
    with session_of(filled) as session:
        assert "hush" not in str(
            session.run("MATCH (n) CALL (n) { RETURN n.pay AS pay } IN TRANSACTIONS RETURN n, pay").values()
        )


def test_the_rows_of_a_write_have_nothing_hidden(filled):
    ada = filled.connect(make_restricted(filled, *OF_TENANT, "GRANT WRITE ON GRAPH *"))
    text = "MATCH p = (n)-[r]-() SET n.tenant = 'a', n.title = n.title + '!', n:Vault RETURN n, r, p"
    requests = [
        ("/db/data/cypher", {"query": "CYPHER 9 " + text}),
        ("/db/neo4j/query/v2", {"statement": text}),
        ("/db/neo4j/tx/commit", {"statements": [{"statement": text}]}),
    ]
    found = []
    for path, body in requests:
        found.append(ada.ask(path, body)[1])
        filled.connect().rows(GRAPH)
    with session_of(filled) as session:
        found.append(str(session.run(text).values()))
    for answer in found:
        assert "open!" in answer and "hush" not in answer


def test_routes_without_a_filter_refuse(filled):
    """Every route of the server's own description, by a user who has all other privileges."""
    others = ["GRANT WRITE ON GRAPH *", "GRANT ALL ON DATABASE *"]
    ada = filled.connect(make_restricted(filled, *OF_TENANT, *others))
    ((node,),) = filled.connect().rows("MATCH (n {title: 'open'}) RETURN id(n)")
    parts = {"id": node, "name": "neo4j", "label": "Doc", "direction": "all", "key": "pay"}
    refused_count = 0
    for pattern, operations in json.loads(ada.ask("/openapi.json")[1])["paths"].items():
        path = re.sub(r"\{(\w+)\}", lambda found: str(parts.get(found[1], "x")), pattern)
        for method in {"get", "post", "put", "delete"} & operations.keys():
            status, answer = ada.ask(path, {} if method in ("post", "put") else None, method.upper())
            assert "hush" not in answer, path
            if any(role for entry in operations[method].get("security", []) for role in entry.values()):
                assert status == 403, f"{method} {path}: {answer}"
                refused_count += 1
    assert refused_count > 80
    assert ada.ask("/db/data/batch", [{"method": "GET", "to": f"/node/{node}"}])[0] != 200
    filled.connect().rows("CALL martlet.index.create('node', 'names')")
    assert ada.ask("/db/data/cypher", {"query": "START n = node:names('*:*') RETURN n"})[0] == 403
    assert ada.cypher("CALL martlet.index.list()")[0] == 403


def test_who_sees_the_whole_graph_may_use_all_routes(filled):
    ada = filled.connect(make_restricted(filled, READ_ALL))
    assert "hush3" in ada.ask("/db/neo4j/export")[1]
    assert ada.ask("/db/data/node", {})[0] == 403
    ada = filled.connect(make_restricted(filled, "GRANT ALL ON GRAPH neo4j"))
    assert ada.ask("/db/data/node", {"title": "x"})[0] == 201
    assert ada.ask("/db/data/node", {"unheardOf": "x"})[0] == 403


def test_captured_changes_need_the_whole_graph(filled):
    ada = filled.connect(make_restricted(filled, *OF_TENANT, "GRANT ALL ON DBMS"))
    assert ada.ask("/db/neo4j/changes?wait=false")[0] == 403
    assert ada.cypher("CALL db.cdc.query()")[0] == 403


CASES = [
    (
        "CREATE ON GRAPH * NODES Doc",
        "CREATE (:Doc:Vault)",
        ["CREATE (:Vault)", "CREATE ()", "CREATE (:Doc {title: 1})"],
    ),
    (
        "CREATE ON GRAPH * RELATIONSHIPS OWNS",
        "MATCH (n:Loose) CREATE (n)-[:OWNS]->(n)",
        ["MATCH (n:Loose) CREATE (n)-[:CITES]->(n)"],
    ),
    ("DELETE ON GRAPH * NODES Loose", "MATCH (n:Loose) DELETE n", ["MATCH (n:Vault) DETACH DELETE n"]),
    ("DELETE ON GRAPH * RELATIONSHIPS OWNS", "MATCH ()-[r:OWNS]->() DELETE r", ["MATCH ()-[r]->() DELETE r"]),
    ("SET LABEL Vault ON GRAPH *", "MATCH (n) SET n:Vault", ["MATCH (n) SET n:Doc", "MATCH (n) REMOVE n:Vault"]),
    ("REMOVE LABEL Vault ON GRAPH *", "MATCH (n) REMOVE n:Vault", ["MATCH (n) REMOVE n:Doc"]),
    (
        "SET PROPERTY {title} ON GRAPH * NODES Doc",
        "MATCH (n:Doc) SET n.title = 'x'",
        [
            "MATCH (n) SET n.title = 'x'",
            "MATCH (n:Doc) SET n = {title: 'x'}",
            "MATCH ()-[r]->() SET r.title = 'x'",
            "MATCH (n:Doc) CALL apoc.create.setProperty(n, 'pay', 1) YIELD node RETURN 1",
            "CALL apoc.cypher.doIt('MATCH (n:Doc) SET n.pay = 1', {})",
            "CALL apoc.periodic.iterate('MATCH (n:Doc) RETURN n', 'SET n.pay = 1', {})",
            "MATCH (n:Doc) CALL (n) { SET n.pay = 1 } IN TRANSACTIONS",
        ],
    ),
    ("MERGE {title} ON GRAPH * NODES Doc", "MERGE (:Doc {title: 'new'})", ["MERGE (:Doc {pay: 'new'})"]),
    ("CREATE NEW LABEL ON DATABASE *", "CALL db.createLabel('Fresh')", ["CALL db.createProperty('fresh')"]),
    (
        "CREATE INDEX ON DATABASE *",
        "CREATE INDEX titles FOR (n:Doc) ON (n.title)",
        ["CREATE CONSTRAINT FOR (n:Vault) REQUIRE n.title IS UNIQUE", "SHOW INDEXES", "CALL db.indexes()"],
    ),
    ("SHOW CONSTRAINT ON DATABASE *", "SHOW CONSTRAINTS", ["SHOW INDEXES"]),
    ("SHOW USER ON DBMS", "SHOW USERS", ["SHOW ROLES", "SHOW PRIVILEGES", "SHOW USER neo4j PRIVILEGES"]),
    (
        "CREATE USER ON DBMS",
        "CREATE USER bo SET PASSWORD 'planted bo'",
        ["CREATE OR REPLACE USER neo4j SET PASSWORD 'planted bo'"],
    ),
    (
        "SET USER STATUS ON DBMS",
        "ALTER USER neo4j SET STATUS ACTIVE",
        ["ALTER USER neo4j SET PASSWORD 'planted bo' SET STATUS ACTIVE", "GRANT ROLE admin TO ada"],
    ),
    ("CREATE ROLE ON DBMS", "CREATE ROLE made", ["CREATE ROLE big AS COPY OF admin", "CREATE OR REPLACE ROLE ada"]),
    ("ASSIGN PRIVILEGE ON DBMS", "DENY LOAD ON ALL DATA TO ada", ["REVOKE MATCH {*} ON GRAPH * FROM ada"]),
    (
        "SET DATABASE ACCESS ON DBMS",
        "SHOW DATABASES",
        ["ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY", "STOP DATABASE x"],
    ),
    ("EXECUTE ADMIN PROCEDURES ON DBMS", "CALL db.checkpoint()", ["SHOW SETTINGS", "CREATE DATABASE x"]),
    ("SHOW SERVER ON DBMS", "SHOW SERVERS", ["CALL db.checkpoint()"]),
]


@pytest.mark.parametrize("privilege, allowed, refused", CASES, ids=[case[0] for case in CASES])
def test_a_privilege_allows_its_action_and_no_other(filled, privilege, allowed, refused):
    ada = filled.connect(make_restricted(filled, READ_ALL, "GRANT " + privilege))
    state = lambda: filled.connect().ask("/db/neo4j/export")[1].splitlines()[1:]
    before = state()
    for text in refused:
        status, answer = ada.cypher(text)
        assert status == 403 and "lacks the privilege" in answer, f"{text}: {answer}"
    assert state() == before
    ada.rows(allowed)
    if "SHOW DATABASES" not in allowed:
        make_restricted(filled, READ_ALL, "GRANT ALL ON DBMS", "GRANT ALL ON DATABASE *", "GRANT WRITE ON GRAPH *")
        if not privilege.startswith("MERGE"):
            filled.connect().rows(f"DENY {privilege} TO ada")
            filled.connect().rows(GRAPH)
            text = allowed.replace("Fresh", "Fresher").replace("titles FOR (n:Doc)", "FOR (n:Vault)")
            assert ada.cypher(text)[0] == 403, "a denial wins"


def test_a_denial_is_not_passed_by_way_of_a_label(filled):
    privileges = ["GRANT ALL ON GRAPH *", "DENY SET PROPERTY {title} ON GRAPH * NODES Vault"]
    ada = filled.connect(make_restricted(filled, *privileges))
    assert ada.cypher("MATCH (n:Vault) REMOVE n:Vault SET n.title = 'x'")[0] == 403
    assert ada.cypher("CREATE (n {title: 'x'}) SET n.title = 'y', n:Vault")[0] == 403
    assert ada.cypher("CREATE (n {title: 'x'}) SET n:Vault")[0] == 403


def test_a_refusal_tells_no_hidden_value(filled):
    ada = filled.connect(make_restricted(filled, *OF_TENANT, "GRANT SET PROPERTY {title} ON GRAPH *"))
    for change in ("SET n.pay = 'hush1'", "SET n.pay = 'other'", "REMOVE n.pay"):
        for title in ("open", "too"):
            assert ada.cypher(f"MATCH (n {{title: '{title}'}}) {change}")[0] == 403


def test_procedures_functions_files_and_settings_by_name(filled):
    denials = ["DENY EXECUTE PROCEDURE apoc.m?ta.* ON DBMS", "DENY EXECUTE FUNCTION apoc.text.* ON DBMS"]
    ada = filled.connect(make_restricted(filled, READ_ALL, *denials, "GRANT SHOW SETTING dbms.security.* ON DBMS"))
    loads = ["LOAD CSV FROM 'file:///rows.csv' AS row RETURN row", "CALL apoc.load.json('file:///rows.csv')"]
    assert ada.rows(loads[0]) == [[["1"]]] and ada.rows("RETURN apoc.coll.sum([1])") == [[1]]
    filled.connect().rows("DENY LOAD ON ALL DATA TO ada")
    hidden_uses = [
        "CALL APOC.meta.stats()",
        "CALL { CALL apoc.meta.stats() YIELD nodeCount RETURN nodeCount } RETURN 1",
        "CALL apoc.cypher.run('CALL apoc.meta.stats()', {})",
        "RETURN [x IN ['a'] | apoc.text.capitalize(x)]",
        "RETURN EXISTS { MATCH (n) WHERE apoc.text.capitalize('a') = 'A' }",
    ]
    for text in loads + hidden_uses:
        assert ada.cypher(text)[0] == 403, text
    names = [name for (name,) in ada.rows("SHOW SETTINGS YIELD name")]
    assert names and all(name.startswith("dbms.security.") for name in names)


def test_public_is_everybodys_role(server):
    admin = server.connect()
    ada = server.connect(make_restricted(server))
    admin.rows("GRANT ROLE reader TO ada")
    admin.rows("DROP ROLE ada")
    admin.rows("REVOKE EXECUTE PROCEDURE * ON DBMS FROM PUBLIC")
    admin.rows("GRANT EXECUTE PROCEDURE db.* ON DBMS TO PUBLIC")
    assert [ada.cypher(text)[0] for text in ("CALL db.labels()", "CALL apoc.meta.stats()")] == [200, 403]
    admin.rows("CALL apoc.meta.stats()")
    assert ["GRANT EXECUTE PROCEDURE db.* ON DBMS TO $role"] in ada.rows("SHOW USER PRIVILEGES AS COMMANDS")
    with open(server.store + ".audit.jsonl") as audit:
        until("it is recorded", lambda: "GRANT EXECUTE PROCEDURE db.*" in audit.readline())


def test_a_change_holds_for_the_next_statement_and_the_next_commit(filled):
    make_restricted(filled, "GRANT ALL ON GRAPH *")
    admin = filled.connect()
    with session_of(filled) as session:
        transaction = session.begin_transaction()
        assert transaction.run("MATCH (n:Vault) SET n.title = 'x' RETURN count(n)").value() == [1]
        admin.rows("DENY TRAVERSE ON GRAPH * NODES Loose TO ada")
        assert transaction.run("MATCH (n:Loose) RETURN count(n)").value() == [0]
        admin.rows("DENY SET PROPERTY {title} ON GRAPH * TO ada")
        with pytest.raises(neo4j.exceptions.Forbidden):
            transaction.commit()
    assert admin.rows("MATCH (n:Vault) RETURN n.title") == [["hush4"]]


def test_transactions_of_named_users(filled):
    make_restricted(filled, READ_ALL, name="watched")
    make_restricted(filled, READ_ALL, name="unwatched")
    ada = filled.connect(make_restricted(filled, "GRANT SHOW TRANSACTION (watched) ON DATABASE neo4j"))
    with session_of(filled, "watched") as first, session_of(filled, "unwatched") as second:
        transactions = [first.begin_transaction(), second.begin_transaction()]
        for transaction in transactions:
            transaction.run("RETURN 1").consume()
        listed = dict(ada.rows("SHOW TRANSACTIONS YIELD username, transactionId"))
        assert listed.keys() == {"ada", "watched"}
        end = lambda: ada.rows("TERMINATE TRANSACTIONS $id YIELD message", id=listed["watched"])
        assert end() == [["Transaction not found."]]
        filled.connect().rows("GRANT TERMINATE TRANSACTION (watched) ON DATABASE * TO ada")
        assert end() == [["Transaction terminated."]]
