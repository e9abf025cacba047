"""neo4j-viz and yFiles draw what a query returns."""

import neo4j
from neo4j_viz.neo4j import from_neo4j
from yfiles_jupyter_graphs_for_neo4j import Neo4jGraphWidget

EVERYTHING = "MATCH (a)-[r]->(b) RETURN a, r, b"


def test_neo4j_viz_draws_a_result(driver):
    graph = from_neo4j(driver.execute_query(EVERYTHING, result_transformer_=neo4j.Result.graph))
    assert sorted(node.caption for node in graph.nodes) == ["Film", "Person", "Person"]
    assert sorted(relationship.caption for relationship in graph.relationships) == ["ACTED_IN", "KNOWS"]
    assert {end for one in graph.relationships for end in (one.source, one.target)} == {node.id for node in graph.nodes}
    assert "Engines" in graph.render().data


def test_neo4j_viz_draws_a_database(driver):
    graph = from_neo4j(driver)
    assert (len(graph.nodes), len(graph.relationships)) == (3, 2)


def test_yfiles_draws_a_query(driver):
    widget = Neo4jGraphWidget(driver)
    widget.show_cypher(EVERYTHING)
    assert sorted(node["properties"]["label"] for node in widget._widget.nodes) == ["Film", "Person", "Person"]
    assert sorted(edge["properties"]["label"] for edge in widget._widget.edges) == ["ACTED_IN", "KNOWS"]


def test_yfiles_adds_what_lies_between(driver):
    widget = Neo4jGraphWidget(driver, autocomplete_relationships=True)
    widget.show_cypher("MATCH (p:Person) WHERE p.born > $year RETURN p", year=1900)
    assert [edge["properties"]["label"] for edge in widget._widget.edges] == ["KNOWS"]
