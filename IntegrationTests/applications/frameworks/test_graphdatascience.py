"""Neo4j's Python client for Graph Data Science. It checks the columns of every result."""

import pandas
import pytest
from graphdatascience import GraphDataScience

FILL = """UNWIND range(0, 5) AS k CREATE (n:Town {k: k, place: [k * 1.0, 1.0]}) WITH collect(n) AS towns
    UNWIND [[0, 1], [1, 2], [2, 0], [2, 3], [3, 4], [4, 5], [5, 3]] AS ends WITH towns[ends[0]] AS a, towns[ends[1]] AS b
    CREATE (a)-[:ROAD {length: a.k + b.k}]->(b)"""
BY_NODE = """page_rank article_rank eigenvector_centrality degree_centrality betweenness_centrality closeness_centrality
    harmonic_centrality wcc scc louvain leiden label_propagation k_core_decomposition triangle_count
    local_clustering_coefficient""".split()


@pytest.fixture(scope="module")
def gds():
    with GraphDataScience("neo4j://localhost:7687", auth=("neo4j", "x"), database="neo4j") as client:
        client.run_cypher(FILL)
        yield client


@pytest.fixture
def graph(gds):
    roads = {"ROAD": {"orientation": "UNDIRECTED", "properties": "length"}}
    made, _ = gds.graph.project.native("towns", {"Town": {"properties": ["k", "place"]}}, roads)
    yield made
    made.drop()


def test_a_graph_tells_its_form(gds, graph):
    assert [graph.node_count(), graph.relationship_count(), graph.node_labels()] == [6, 14, ["Town"]]
    assert graph.relationship_properties() == {"ROAD": ["length"]} and graph.degree_distribution()["max"] == 3
    assert [one.graph_name for one in gds.graph.list()] == ["towns"] and graph.exists()
    assert len(gds.graph.relationships.stream(graph)) == 14
    assert sorted(gds.graph.node_properties.stream(graph, ["k"])["k"]) == list(range(6))


@pytest.mark.parametrize("name", BY_NODE)
def test_an_algorithm_runs_in_all_modes(gds, graph, name):
    algorithm = getattr(gds, name)
    assert len(algorithm.stream(graph)) == 6
    assert algorithm.stats(graph).compute_millis >= 0
    assert algorithm.mutate(graph, mutate_property=name).node_properties_written == 6
    assert algorithm.write(graph, write_property=name).node_properties_written == 6
    assert algorithm.estimate(graph).node_count == 6


def test_paths_are_found(gds, graph):
    first, last = (gds.util.find_node_id(["Town"], {"k": k}) for k in (0, 5))
    route = {"source_node": first, "relationship_weight_property": "length"}
    assert list(gds.shortest_path.dijkstra.stream(graph, target_nodes=last, **route)["totalCost"]) == [15]
    assert len(gds.shortest_path.yens.stream(graph, target_node=last, k=3, **route)) == 3
    assert len(gds.all_shortest_paths.delta.stream(graph, **route)) == 6
    assert gds.spanning_tree.stats(graph, **route).total_weight == 23
    assert len(gds.bfs.stream(graph, source_node=first)["nodeIds"][0]) == 6
    assert len(gds.random_walk.stream(graph, walks_per_node=2)) == 12


def test_embeddings_lead_to_similar_nodes(gds, graph):
    gds.fast_rp.mutate(graph, mutate_property="embedding", embedding_dimension=16, random_seed=1)
    written = gds.knn.write(
        graph, write_relationship_type="NEAR", write_property="score", node_properties="embedding", top_k=2
    )
    assert (
        written.relationships_written == 12 == gds.run_cypher("MATCH ()-[r:NEAR]->() RETURN count(r.score)").squeeze()
    )
    assert gds.node_similarity.stats(graph).nodes_compared == 6


def test_graphs_come_from_statements_and_from_frames(gds):
    graph, result = gds.graph.project.cypher("MATCH (a)-[:ROAD]->(b) RETURN gds.graph.project('rows', a, b)")
    assert result.relationship_count == 7 and gds.scc.stats(graph).component_count == 2
    graph.drop()
    nodes = pandas.DataFrame({"nodeId": [10, 20, 30], "labels": ["A", "A", "B"], "size": [1.0, 2.0, 3.0]})
    links = pandas.DataFrame({"sourceNodeId": [10], "targetNodeId": [20], "relationshipType": ["R"], "weight": [0.5]})
    graph = gds.graph.construct("frames", nodes, links)
    assert list(gds.degree_centrality.stream(graph, relationship_weight_property="weight")["score"]) == [0.5, 0, 0]
    graph.drop()
