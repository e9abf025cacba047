"""A graph belongs to a user and a database, and has only what that user may read."""

import pytest
from calls import PROJECT_NUMBERS, TOWNS, Client
from harness import PROGRAM, Instance

PASSWORD = "planted first"
FORBIDDEN = "Neo.ClientError.Security.Forbidden"
PROJECT = "CALL gds.graph.project($name, '*', '*', {nodeProperties: 'size'}) YIELD nodeCount, relationshipCount"


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    settings = {"martlet.security.role.editor.query_memory": "4M"}
    with (
        Instance(PROGRAM, str(tmp_path_factory.mktemp("guarded")), settings, PASSWORD) as server,
        Client(server) as admin,
    ):
        admin.rows(TOWNS)
        admin.rows("CREATE ROLE west")
        admin.rows("GRANT MATCH {k, region} ON HOME GRAPH FOR (n:Town) WHERE n.region = 0 TO west")
        admin.rows("GRANT TRAVERSE ON HOME GRAPH RELATIONSHIPS * TO west")
        for user, role in (("ada", "reader"), ("bob", "editor"), ("cy", "west")):
            admin.rows(f"CREATE USER {user} SET PASSWORD $password CHANGE NOT REQUIRED", password=PASSWORD)
            admin.rows(f"GRANT ROLE {role} TO {user}")
        yield server


def test_users_have_graphs_of_their_own(guarded):
    with Client(guarded) as admin, Client(guarded, "ada") as ada, Client(guarded, "bob") as bob:
        assert ada.rows(PROJECT, name="own") == [[7, 7]]
        assert bob.rows("CALL gds.graph.list() YIELD graphName") == []
        assert "does not exist" in bob.failure("CALL gds.degree.stream('own')").message
        assert bob.failure("CALL gds.degree.stream('own', {username: 'ada'})").code == FORBIDDEN
        assert bob.failure("CALL gds.graph.drop('own', true, '', 'ada')").code == FORBIDDEN
        assert ada.call("degree.mutate", "own", mutateProperty="degree")
        assert ada.failure("CALL gds.degree.write('own', {writeProperty: 'degree'})").code == FORBIDDEN
        assert bob.failure("CALL gds.graph.filter('copy', 'own', '*', '*', {username: 'ada'})").code == FORBIDDEN
        assert ada.failure("CALL gds.alpha.graph.nodeLabel.write('own', 'L', {nodeFilter: '*'})").code == FORBIDDEN
        assert ["own", "ada"] in admin.rows(
            "CALL gds.graph.list() YIELD graphName, configuration RETURN graphName, configuration.username"
        )
        assert len(admin.call("degree.stream", "own", username="ada")) == 7
        admin.rows("CALL gds.graph.drop('own', true, '', 'ada')")
        assert ada.value("RETURN gds.graph.exists('own')") is False


def test_a_projection_has_only_what_its_user_may_read(guarded):
    with Client(guarded) as admin, Client(guarded, "cy") as cy:
        assert cy.rows(PROJECT, name="west") == [[3, 3]]
        assert cy.rows("CALL gds.graph.nodeProperty.stream('west', 'size') YIELD propertyValue") == [[None]] * 3
        assert cy.rows("CALL gds.graph.project.estimate('*', '*') YIELD nodeCount, relationshipCount") == [[3, 3]]
        border, hidden = admin.value("MATCH (a {k: 2})-->(b {k: 3}) RETURN [id(a), id(b)]")
        text = "RETURN gds.util.asNode($hidden), gds.linkprediction.preferentialAttachment($border, $border)"
        assert cy.rows(text, border=border, hidden=hidden) == [[None, 4]]
        admin.rows("GRANT CREATE NEW LABEL ON HOME DATABASE TO west")
        assert len(cy.call("degree.stream", "west")) == 3
        admin.rows("DENY TRAVERSE ON HOME GRAPH FOR (n:Town) WHERE n.k = 1 TO west")
        assert "has changed since" in cy.failure("CALL gds.degree.stream('west')").message
        for derived in ["filter('copy', 'west', '*', '*')", "sample.rwr('copy', 'west')"]:
            assert "has changed since" in cy.failure(f"CALL gds.graph.{derived}").message
        assert cy.failure("RETURN gds.util.nodeProperty('west', $node, 'size')", node=border).code == FORBIDDEN
        cy.rows("CALL gds.graph.drop('west')")
        assert cy.rows(PROJECT, name="west") == [[2, 1]]


def test_the_memory_of_a_role_holds(guarded):
    with Client(guarded, "bob") as bob:
        assert "that the user's role allows" in bob.failure(PROJECT_NUMBERS, name="large", count=100000).message


def test_a_graph_ends_with_its_database(guarded):
    with Client(guarded) as admin, Client(guarded, database="sales") as sales:
        admin.rows("CREATE DATABASE sales")
        sales.rows(PROJECT_NUMBERS, name="numbers", count=10)
        assert [client.value("RETURN gds.graph.exists('numbers')") for client in (admin, sales)] == [False, True]
        admin.rows("CREATE OR REPLACE DATABASE sales")
        assert sales.value("RETURN gds.graph.exists('numbers')") is False
