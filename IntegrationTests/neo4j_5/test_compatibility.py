"""Settings for clients that rely on details of Neo4j 5, and what such clients ask of a cluster."""

import json
import re

import neo4j
import pytest
from harness import Instance, Members, basic, temporary, until

QUERY = "/db/neo4j/query/v2"


@pytest.fixture(scope="module")
def shop():
    settings = {
        "initial.dbms.default_database": "Shop",
        "martlet.element_ids": "neo4j",
        "martlet.query_api.http_statuses": "neo4j",
        "dbms.security.auth_minimum_password_length": 4,
        "martlet.security.password_cost": 10,
        "martlet.query.log_threshold": "1ms",
        "org.neo4j.server.rest.security_rules": "/db/neo4j/export nobody, /db/SYSTEM/changes nobody, /db/data/* editor",
    }
    with temporary(Instance, settings, "test") as server:
        server.connect().rows("CREATE USER ann SET PASSWORD 'four' CHANGE NOT REQUIRED")
        server.connect().rows("GRANT ROLE reader TO ann")
        yield server


@pytest.fixture
def driver(shop):
    with neo4j.GraphDatabase.driver("neo4j://" + shop.bolt_address, auth=("neo4j", "test")) as driver:
        yield driver


def test_the_database_has_the_configured_name(driver):
    for name in ("shop", "SHOP", "neo4j", None):
        assert driver.execute_query("SHOW DEFAULT DATABASE YIELD name", database_=name).records[0][0] == "shop"
    assert driver.execute_query("USE shop CALL db.info() YIELD name RETURN name").records[0][0] == "shop"


def test_element_ids_are_the_same_everywhere(shop, driver):
    node, link, *named = driver.execute_query("CREATE (a)-[r:R]->(a) RETURN a, r, elementId(a), elementId(r)").records[
        0
    ]
    assert named == [node.element_id, link.element_id] and link.start_node.element_id == node.element_id
    assert re.fullmatch(r"4:[-0-9a-f]{36}:\d+", named[0]) and re.fullmatch(r"5:[-0-9a-f]{36}:\d+", named[1])
    statement = "MATCH (a)-[r]->() WHERE elementId(a) = $a AND elementId(r) = $r RETURN a, r"
    find = lambda a, r: json.loads(
        shop.connect().ask(QUERY, {"statement": statement, "parameters": {"a": a, "r": r}})[1]
    )["data"]["values"]
    assert [entity["elementId"] for entity in find(*named)[0]] == named
    assert find(*reversed(named)) == []
    # As an application has stored it before the form was changed.
    assert find(named[0].split(":")[2], named[1]) == find(*named)


def test_errors_have_the_statuses_of_neo4j(shop):
    reader = shop.connect(basic("ann", "four"))
    status, text = reader.ask(QUERY, {"statement": "CREATE ()"})
    assert status == 400 and "Security.Forbidden" in text
    assert reader.ask(QUERY + "/tx/1", {"statement": "RETURN 1"})[0] == 404


@pytest.mark.parametrize("name", ["neo4j", "NEO4J", "graph.db", "system", "System", "data", "shop", "%6Eeo4j"])
def test_a_rule_holds_for_every_name_of_the_database(shop, name):
    assert [shop.connect().ask(f"/db/{name}/{part}")[0] for part in ("export", "changes")] == [401, 401]


def test_a_rule_for_the_old_api_closes_only_that(shop):
    reader = shop.connect(basic("ann", "four"))
    assert reader.cypher("RETURN 1")[0] == 403
    assert reader.ask(QUERY, {"statement": "RETURN 1"})[0] == 202


def test_the_log_of_slow_queries_has_no_control_characters(shop):
    shop.connect().rows("UNWIND range(1, 300000) AS i RETURN count(toString(i) + '\x1b[2J\x9b')")
    until("it is logged", lambda: "\\u001b[2J\\u009b" in shop.log())
    assert "\x1b" not in shop.log()


def test_what_a_cluster_tells_of_itself():
    with temporary(Members, {"dbms.routing.default_router": "SERVER"}) as members:
        master, client = members.master(), members.master().connect()

        def table(**context):
            ((_, servers),) = client.rows("CALL dbms.routing.getRoutingTable($context)", context=context)
            return {entry["role"]: entry["addresses"] for entry in servers}

        until("all are known", lambda: len(table()["ROUTE"]) == 3)
        assert set(table()["READ"]) == {member.bolt_address for member in members if member is not master}
        assert table(address="proxy:1") == dict.fromkeys(["WRITE", "READ", "ROUTE"], ["proxy:1"])

        columns = "version, requestedHosting, allowedDatabases, deniedDatabases, httpsAddress"
        rows = client.rows(f"SHOW SERVERS YIELD {columns}")
        assert all(row[0] == rows[0][0] is not None and row[1:4] == [["neo4j", "system"], [], []] for row in rows)
        assert f"127.0.0.1:{master.https}" in [row[4] for row in rows]
        databases = json.loads(client.ask("/dbms/cluster/status")[1])
        assert [(one["databaseName"], one["databaseStatus"]["healthy"]) for one in databases] == [
            ("neo4j", True),
            ("system", True),
        ]

        body = json.dumps({"statement": "SHOW TRANSACTIONS YIELD protocol"})
        client.request("POST", QUERY + "/tx", body, client.fields)
        response = client.getresponse()
        assert response.headers["neo4j-cluster-affinity"] == str(master.settings["ha.server_id"])
        assert json.load(response)["data"]["values"][0] == ["http"]
