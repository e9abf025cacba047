"""Name and password, roles, and what a client hears when one is missing."""

import pytest
from harness import Instance, temporary
from neo4j import GraphDatabase, basic_auth, bearer_auth
from neo4j.exceptions import AuthError, Neo4jError

ADMIN = basic_auth("neo4j", "the first one")


@pytest.fixture(scope="module")
def address():
    """Of a server whose clients have to log on."""
    with temporary(Instance, {"martlet.security.password_cost": 10}, "the first one") as server:
        yield server.bolt_address


def run(address, auth, text, **parameters):
    with GraphDatabase.driver(f"neo4j://{address}", auth=auth) as driver:
        return driver.execute_query(text, parameters)[0]


def test_an_administrator_makes_users(address):
    run(
        address,
        ADMIN,
        "CREATE USER $name SET PASSWORD $password CHANGE NOT REQUIRED",
        name="ada",
        password="analytical",
    )
    run(address, ADMIN, "GRANT ROLE reader TO ada")
    ada = basic_auth("ada", "analytical")
    assert run(address, ada, "MATCH (n) RETURN count(n)")[0][0] >= 0
    assert run(address, ada, "SHOW CURRENT USER YIELD user, roles")[0].data() == {"user": "ada", "roles": ["reader"]}
    with pytest.raises(Neo4jError) as refused:
        run(address, ada, "CREATE (n)")
    assert refused.value.code == "Neo.ClientError.Security.Forbidden"


def test_an_expired_password_has_to_be_changed(address):
    run(address, ADMIN, "CREATE USER grace SET PASSWORD 'to be changed'")
    old = basic_auth("grace", "to be changed")
    with pytest.raises(Neo4jError) as refused:
        run(address, old, "RETURN 1")
    assert refused.value.code == "Neo.ClientError.Security.CredentialsExpired"
    with GraphDatabase.driver(f"neo4j://{address}", auth=old) as driver:
        driver.execute_query(
            "ALTER CURRENT USER SET PASSWORD FROM 'to be changed' TO 'changed now'", database_="system"
        )
    assert run(address, basic_auth("grace", "changed now"), "RETURN 1")[0][0] == 1


@pytest.mark.parametrize("auth", [None, basic_auth("neo4j", "wrong"), basic_auth("eve", "x"), bearer_auth("no token")])
def test_others_are_sent_away(address, auth):
    with pytest.raises(AuthError) as refused:
        run(address, auth, "RETURN 1")
    assert refused.value.code == "Neo.ClientError.Security.Unauthorized"


def test_a_suspended_user_is_out_at_once(address):
    run(address, ADMIN, "CREATE USER alan SET PASSWORD 'enigmatic' CHANGE NOT REQUIRED")
    with GraphDatabase.driver(f"neo4j://{address}", auth=basic_auth("alan", "enigmatic")) as driver:
        with driver.session() as session:
            assert session.run("RETURN 1").single()[0] == 1
            run(address, ADMIN, "ALTER USER alan SET STATUS SUSPENDED")
            with pytest.raises(Neo4jError) as refused:
                session.run("RETURN 1").single()
            assert refused.value.code.startswith("Neo.ClientError.Security.")
