"""Published tools against a server of this build. IntegrationTests/run applications runs it, and names the server."""

import os

import pytest
from empty_graph import empty
from neo4j import GraphDatabase

URI = "neo4j://" + os.environ["MARTLET_BOLT"]
USER, PASSWORD = "neo4j", "password"


@pytest.fixture(scope="session")
def driver():
    with GraphDatabase.driver(URI, auth=(USER, PASSWORD)) as driver:
        yield driver


@pytest.fixture(autouse=True)
def people(driver):
    """What the server holds when a test begins: two people, a film, an index and a constraint."""
    empty(driver)
    driver.execute_query("CREATE INDEX person_name FOR (p:Person) ON (p.name)")
    driver.execute_query("CREATE CONSTRAINT film_title FOR (f:Film) REQUIRE f.title IS UNIQUE")
    driver.execute_query(
        "CREATE (a:Person {name: 'Ada', born: 1985}), (b:Person {name: 'Bob', born: 1990}), (f:Film {title: 'Engines'}), "
        "(a)-[:KNOWS {since: 2020}]->(b), (a)-[:ACTED_IN {roles: ['herself']}]->(f)"
    )


@pytest.fixture
def names(driver):
    """Asks for the names of all people."""
    return lambda: [
        record[0] for record in driver.execute_query("MATCH (p:Person) RETURN p.name ORDER BY p.name").records
    ]
