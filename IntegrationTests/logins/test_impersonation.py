"""A service that acts in the name of its users."""

import json

import pytest
from conftest import COUNT, PASSWORD, WHO, audit_lines, code_of, driver_of, make_user, rows

QUERY = "/db/neo4j/query/v2"


@pytest.fixture
def server(start):
    server = start({"martlet.security.audit_log.data": "writes"})
    admin = server.connect()
    for text in (
        "CREATE ROLE proxy",
        "GRANT IMPERSONATE (*) ON DBMS TO proxy",
        "DENY IMPERSONATE (neo4j) ON DBMS TO proxy",
        "CREATE ROLE limited",
        "DENY TRAVERSE ON GRAPH * NODES Vault TO limited",
    ):
        admin.rows(text)
    server.service = make_user(server, "service", "proxy")
    make_user(server, "ada", "publisher", "limited")
    make_user(server, "root", "admin")
    admin.rows("CREATE (:Vault)")
    return server


def test_a_session_has_the_rights_of_the_other_user(server):
    vaults = "MATCH (n:Vault) RETURN count(n)"
    with driver_of(server, ("service", PASSWORD), "neo4j", max_connection_pool_size=1) as driver:
        assert rows(driver, WHO, impersonated_user="ada") == [["ada", ["publisher", "limited"]]]
        assert [rows(driver, vaults, impersonated_user=name) for name in ("ada", "root")] == [[[0]], [[1]]]
        rows(driver, "CREATE (:Hers)", impersonated_user="ada")
        assert rows(driver, WHO) == [["service", ["proxy"]]]
        assert code_of(lambda: rows(driver, "CREATE ()")) == "Forbidden"
        for name in ("neo4j", "absent"):
            assert code_of(lambda name=name: rows(driver, COUNT, impersonated_user=name)) == "Forbidden"

        assert len(rows(driver, "SHOW USERS", impersonated_user="root")) == 4
        own_password = f"ALTER CURRENT USER SET PASSWORD FROM '{PASSWORD}' TO 'long enough'"
        for text in (
            "GRANT ROLE admin TO service",
            "GRANT WRITE ON GRAPH * TO proxy",
            "CREATE DATABASE own",
            own_password,
        ):
            assert code_of(lambda text=text: rows(driver, text, impersonated_user="root")) == "Forbidden"
    with driver_of(server, ("ada", PASSWORD)) as driver:
        assert code_of(lambda: rows(driver, COUNT, impersonated_user="root")) == "Forbidden"

    shown = server.connect().rows("SHOW ROLE proxy PRIVILEGES AS COMMANDS")
    assert ["DENY IMPERSONATE (neo4j) ON DBMS TO `proxy`"] in shown
    lines = audit_lines(server)
    [written] = [line for line in lines if line["detail"] == "CREATE (:Hers)"]
    assert (written["user"], written["impersonator"]) == ("ada", "service")
    assert any(line["user"] == "ada" and "IMPERSONATE (root)" in line["detail"] for line in lines)


def test_the_home_database_is_that_of_the_other_user(server):
    for text in ("CREATE DATABASE sales", "ALTER USER ada SET HOME DATABASE sales"):
        server.connect().rows(text)
    for scheme in ("bolt", "neo4j"):
        with driver_of(server, ("service", PASSWORD), scheme) as driver:
            assert rows(driver, "CALL db.info() YIELD name", impersonated_user="ada") == [["sales"]]


@pytest.mark.parametrize("change", ["REVOKE ROLE proxy FROM service", "ALTER USER ada SET STATUS SUSPENDED"])
def test_an_open_transaction_does_not_commit_after_a_change(server, change):
    with driver_of(server, ("service", PASSWORD)) as driver, driver.session(impersonated_user="ada") as session:
        transaction = session.begin_transaction()
        transaction.run("CREATE (:Hers)").consume()
        server.connect().rows(change)
        assert code_of(transaction.commit) == "Forbidden"
    assert server.connect().rows("MATCH (n:Hers) RETURN count(n)") == [[0]]


def test_the_query_api_impersonates_for_a_whole_transaction(server):
    service = server.connect(server.service)
    assert service.ask(QUERY, {"statement": COUNT, "impersonatedUser": "neo4j"})[0] == 403
    begun = json.loads(service.ask(f"{QUERY}/tx", {"statement": "CREATE (:Hers)", "impersonatedUser": "ada"})[1])
    number = begun["transaction"]["id"]
    assert service.ask(f"/db/neo4j/tx/{number}/commit", {"statements": []})[0] == 404
    answer = json.loads(
        service.ask(f"{QUERY}/tx/{number}/commit", {"statement": "MATCH (n:Vault|Hers) RETURN labels(n)"})[1]
    )
    assert answer["data"]["values"] == [[["Hers"]]]

    number = json.loads(service.ask(f"{QUERY}/tx", {"impersonatedUser": "ada"})[1])["transaction"]["id"]
    assert service.ask(f"{QUERY}/tx/{number}", {"statement": COUNT, "impersonatedUser": "root"})[0] == 400
