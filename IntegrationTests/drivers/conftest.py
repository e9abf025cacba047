"""Neo4j's own driver for Python against a server of this build. IntegrationTests/run drivers runs it, and names the server."""

import os
import uuid

import pytest
from neo4j import GraphDatabase

ADDRESS = os.environ.get("MARTLET_BOLT", "127.0.0.1:7687")


@pytest.fixture(scope="session")
def driver():
    with GraphDatabase.driver(f"neo4j://{ADDRESS}", auth=("neo4j", "password")) as driver:
        driver.verify_connectivity()
        yield driver


@pytest.fixture
def session(driver):
    with driver.session() as session:
        yield session


@pytest.fixture
def label():
    """A label that no other test uses."""
    return "T" + uuid.uuid4().hex[:12]
