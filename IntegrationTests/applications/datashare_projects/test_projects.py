"""What Datashare asks of a server that calls itself enterprise: a database for its registry, and one for each project.

It creates them through `execute_query`, which is an explicit transaction in the default database, and uses them at once.
"""

import os

import pytest
from neo4j import GraphDatabase

REGISTRY = "datashare-project-registry"
PROJECTS = ["local-datashare", "second-project"]


@pytest.fixture(scope="module")
def driver():
    with GraphDatabase.driver("neo4j://" + os.environ["MARTLET_BOLT"], auth=("neo4j", "password")) as driver:
        yield driver


def begin(driver, project):
    """Returns whether the project is new."""
    driver.execute_query("CREATE DATABASE $name IF NOT EXISTS", name=project)
    with driver.session(database=project) as session:
        session.run("CREATE CONSTRAINT file_id IF NOT EXISTS FOR (f:File) REQUIRE (f.id) IS UNIQUE").consume()
    with driver.session(database=REGISTRY) as session:
        register = lambda transaction: transaction.run("MERGE (:_Workspace {name: $name})", name=project).consume()
        return session.execute_write(register).counters.nodes_created == 1


def test_two_projects_keep_files_with_the_same_ids_apart(driver):
    (record,), _, _ = driver.execute_query("CALL dbms.components() YIELD edition RETURN edition")
    assert record["edition"] == "enterprise"
    driver.execute_query("CREATE DATABASE $name IF NOT EXISTS", name=REGISTRY)
    assert [begin(driver, project) for project in PROJECTS * 2] == [True, True, False, False]
    for project in PROJECTS:
        load = "UNWIND range(1, 3) AS id MERGE (f:File {id: id}) SET f.project = $project"
        driver.execute_query(load, project=project, database_=project)
    for project in PROJECTS:
        records, _, _ = driver.execute_query("MATCH (f:File) RETURN f.project", database_=project, routing_="r")
        assert [record[0] for record in records] == [project] * 3
    assert driver.execute_query("MATCH (n) RETURN n").records == []
