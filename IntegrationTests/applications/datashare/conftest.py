"""What the Datashare application asks of its database, in statements of the same shapes: files, the names found in them, and
the jobs that import both. IntegrationTests/run applications runs it, and names the server."""

import os

import pytest
from empty_graph import empty
from neo4j import GraphDatabase


@pytest.fixture(scope="session")
def driver():
    with GraphDatabase.driver("neo4j://" + os.environ["MARTLET_BOLT"], auth=("neo4j", "password")) as driver:
        yield driver


CONSTRAINTS = [
    "CREATE CONSTRAINT workspace_name IF NOT EXISTS FOR (w:_Workspace) REQUIRE (w.name) IS UNIQUE",
    "CREATE CONSTRAINT step_number IF NOT EXISTS FOR (s:_Step) REQUIRE (s.number, s.workspace) IS UNIQUE",
    "CREATE CONSTRAINT file_id IF NOT EXISTS FOR (f:File) REQUIRE (f.id) IS UNIQUE",
    "CREATE CONSTRAINT name_category_norm IF NOT EXISTS FOR (n:Name) REQUIRE (n.category, n.norm) IS UNIQUE",
]
INDEXES = [
    f"CREATE INDEX {label.lower()}_{key} IF NOT EXISTS FOR (n:{label}) ON (n.{key})"
    for label, key in (("File", "path"), ("File", "modified"), ("Name", "norm"), ("_Step", "began"))
]


@pytest.fixture
def session(driver):
    """A session on a database that holds nothing."""
    empty(driver)
    with driver.session() as session:
        yield session


@pytest.fixture
def migrated(session):
    """A session on a database that has its constraints and indexes, and nothing else."""
    for query in CONSTRAINTS + INDEXES:
        session.run(query).consume()
    return session


def created(result):
    """How many nodes and relationships a statement has made, as its summary says."""
    counters = result.consume().counters
    return counters.nodes_created, counters.relationships_created


def graph(session):
    """All that there is, comparable: nodes with labels and properties, relationships between their ids."""
    nodes = session.run("MATCH (n) RETURN labels(n) AS labels, properties(n) AS properties")
    relationships = session.run("MATCH (a)-[r]->(b) RETURN a.id, a.norm, type(r), properties(r), b.id")
    return sorted(repr((sorted(labels), sorted(properties.items()))) for labels, properties in nodes), sorted(
        repr([*ends, sorted(properties.items()), end]) for *ends, properties, end in relationships
    )
