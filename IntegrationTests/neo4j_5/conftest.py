"""A server with users, and with a directory that it may load from."""

import pytest
from harness import Instance, temporary
from neo4j import GraphDatabase

PASSWORD = "first password"


@pytest.fixture(scope="session")
def imports(tmp_path_factory):
    return tmp_path_factory.mktemp("import")


@pytest.fixture(scope="session")
def server(imports):
    settings = {
        "server.directories.import": imports,
        "martlet.reference_node": "false",
        "martlet.security.password_cost": 10,
    }
    with temporary(Instance, settings, PASSWORD) as server:
        assert server.connect().rows("MATCH (n) RETURN count(n)") == [[0]]
        yield server


@pytest.fixture
def session(server):
    with (
        GraphDatabase.driver("bolt://" + server.bolt_address, auth=("neo4j", PASSWORD)) as driver,
        driver.session() as session,
    ):
        yield session
