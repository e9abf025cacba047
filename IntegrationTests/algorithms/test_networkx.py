"""Every exact algorithm beside NetworkX, on graphs with loops, parallel relationships, deleted nodes and recent changes."""

import itertools
import os
import random

import networkx as nx
import pytest
from networkx.algorithms.link_analysis.pagerank_alg import _pagerank_python as pagerank

SEEDS = range(int(os.environ.get("MARTLET_ROUNDS", 12)))
WEIGHTED = {"relationshipWeightProperty": "w"}
LINK = "UNWIND $links AS link MATCH (a {k: link[0]}), (b {k: link[1]}) CREATE (a)-[:$(link[2]) {w: link[3]}]->(b)"
BY_ROWS = """MATCH (a:In) OPTIONAL MATCH (a)-[r:A|B]->(b:In)
    RETURN gds.graph.project($name, a, b, {relationshipType: type(r), relationshipProperties: r {.w}},
        {undirectedRelationshipTypes: $undirected})"""


def fill(client, chance):
    """Makes and deletes in two rounds, with a checkpoint between them."""
    count = 0
    for step in ("CALL db.checkpoint()", "RETURN 1"):
        keys = list(range(count, count + chance.randint(3, 14)))
        count += len(keys)
        client.rows("UNWIND $keys AS k CREATE (:$(CASE WHEN k % 7 = 5 THEN 'Out' ELSE 'In' END) {k: k})", keys=keys)
        ends = lambda: chance.randrange(count)
        links = [
            [ends(), ends(), chance.choice("AABC"), chance.randint(1, 6) / 2]
            for _ in range(chance.randint(1, 3 * count))
        ]
        links += [[0, 0, "A", 1.5], [0, 1, "B", 2.0], [0, 1, "A", 0.5], [1, 2, "C", 1.0]]
        client.rows(LINK, links=links)
        client.rows("MATCH (n) WHERE n.k IN $keys DETACH DELETE n", keys=[chance.randrange(3, count + 1)])
        client.rows("MATCH ()-[r {w: 3.0}]->(b) WHERE b.k % 2 = $odd DELETE r", odd=chance.randrange(2))
        client.rows(step)


class Case:
    """The nodes In with the types A and B, in the catalog as `directed` and `undirected`, and for NetworkX."""

    def __init__(self, client, seed):
        self.client, self.options = client, {}
        fill(client, random.Random(seed))
        for name, orientation, undirected in (("directed", "NATURAL", []), ("undirected", "UNDIRECTED", ["*"])):
            if seed % 3 == 0:
                client.rows(BY_ROWS, name=name, undirected=undirected)
                continue
            # With more than is wanted, which each call then leaves out.
            is_filtered = seed % 3 == 2
            types = {type: {"orientation": orientation, "properties": "w"} for type in ("ABC" if is_filtered else "AB")}
            labels = ["Out", "In"] if is_filtered else "In"
            client.rows("CALL db.createLabel('Out')")
            client.rows("CALL gds.graph.project($name, $labels, $types)", name=name, labels=labels, types=types)
            self.options = {"nodeLabels": ["In"], "relationshipTypes": ["A", "B"]}
        self.multi = nx.MultiDiGraph()
        self.multi.add_nodes_from(node for (node,) in client.rows("MATCH (n:In) RETURN id(n)"))
        self.multi.add_weighted_edges_from(client.rows("MATCH (a:In)-[r:A|B]->(b:In) RETURN id(a), id(b), r.w"))
        self.both = nx.MultiGraph()
        self.both.add_nodes_from(self.multi)
        self.both.add_weighted_edges_from(self.multi.edges(data="weight"))
        self.simple = nx.Graph(self.both)
        self.simple.remove_edges_from(list(nx.selfloop_edges(self.simple)))
        self.source = client.value("MATCH (n {k: 0}) RETURN id(n)")

    def call(self, procedure, graph="directed", **options):
        return self.client.call(procedure, graph, **self.options, **options)

    def values(self, algorithm, graph="directed", **options):
        return dict(list(row.values())[:2] for row in self.call(f"{algorithm}.stream", graph, **options))

    def parts(self, algorithm, graph="directed", **options):
        return {frozenset(part) for part in nx.utils.groups(self.values(algorithm, graph, **options)).values()}


def check_centrality(case):
    graph = case.multi
    assert case.values("degree") == dict(graph.out_degree)
    assert case.values("degree", orientation="REVERSE", **WEIGHTED) == dict(graph.in_degree(weight="weight"))
    assert case.values("degree", "undirected") == dict(case.both.degree)
    exact = {"maxIterations": 500, "tolerance": 1e-13, "scaler": "L1Norm"}
    for options, given in (
        ({}, {"weight": None}),
        (WEIGHTED | {"sourceNodes": [case.source]}, {"personalization": {case.source: 1}}),
    ):
        wanted = pagerank(graph, tol=1e-13, max_iter=1000, **given)
        assert case.values("pageRank", **exact, **options) == pytest.approx(wanted, abs=1e-9)
    assert case.values("closeness") == pytest.approx(nx.closeness_centrality(graph, wf_improved=False))
    assert case.values("closeness", useWassermanFaust=True) == pytest.approx(nx.closeness_centrality(graph))
    wanted = {node: score / (len(graph) - 1) for node, score in nx.harmonic_centrality(graph).items()}
    assert case.values("closeness.harmonic") == pytest.approx(wanted)
    assert {row["nodeId"] for row in case.call("articulationPoints.stream")} == set(nx.articulation_points(case.simple))
    assert {frozenset(row.values()) for row in case.call("bridges.stream")} == set(
        map(frozenset, nx.bridges(case.both))
    )


def check_without_parallels(case):
    """NetworkX has these only for simple graphs, so the projection merges too."""
    types = {"T": {"type": "*", "orientation": "UNDIRECTED", "properties": {"w": {"aggregation": "MIN"}}}}
    case.client.rows("CALL gds.graph.project('merged', '*', $types)", types=types)
    graph = nx.Graph()
    graph.add_nodes_from(node for (node,) in case.client.rows("MATCH (n) RETURN id(n)"))
    graph.add_weighted_edges_from(case.client.rows("MATCH (a)-[r]-(b) RETURN id(a), id(b), min(r.w)"))
    graph.remove_edges_from(list(nx.selfloop_edges(graph)))
    call = lambda algorithm, **options: case.client.call(f"{algorithm}.stream", "merged", **options)
    values = lambda algorithm, **options: dict(row.values() for row in call(algorithm, **options))
    assert values("betweenness") == pytest.approx(nx.betweenness_centrality(graph, normalized=False))
    assert values("betweenness", **WEIGHTED) == pytest.approx(
        nx.betweenness_centrality(graph, normalized=False, weight="weight")
    )
    assert values("kcore") == nx.core_number(graph)
    target = max(nx.node_connected_component(graph, case.source) - {case.source})
    wanted = itertools.islice(nx.shortest_simple_paths(graph, case.source, target, "weight"), 6)
    found = call("shortestPath.yens", sourceNode=case.source, targetNode=target, k=6, **WEIGHTED)
    assert [row["totalCost"] for row in found] == [nx.path_weight(graph, path, "weight") for path in wanted]
    plain = [
        node for node in graph if not case.client.value("MATCH (n) WHERE id(n) = $id RETURN EXISTS {(n)--(n)}", id=node)
    ]
    for left, right in itertools.combinations(plain[:5], 2):
        text = "RETURN gds.linkprediction.commonNeighbors($a, $b), gds.alpha.linkprediction.totalNeighbors($a, $b)"
        wanted = [len(nx.common_neighbors(graph, left, right)), len(set(graph[left]) | set(graph[right]))]
        assert case.client.rows(text, a=left, b=right) == [wanted]


def check_communities(case):
    assert case.parts("wcc") == set(map(frozenset, nx.weakly_connected_components(case.multi)))
    heavy = nx.subgraph_view(case.multi, filter_edge=lambda *edge: case.multi.edges[edge]["weight"] > 1.5)
    assert case.parts("wcc", threshold=1.5, **WEIGHTED) == set(map(frozenset, nx.weakly_connected_components(heavy)))
    assert case.parts("scc") == set(map(frozenset, nx.strongly_connected_components(case.multi)))
    assert case.values("triangleCount", "undirected") == nx.triangles(case.simple)
    assert case.values("localClusteringCoefficient") == pytest.approx(nx.clustering(case.simple))
    triangles = sorted(clique for clique in map(sorted, nx.enumerate_all_cliques(case.simple)) if len(clique) == 3)
    assert sorted(sorted(row.values()) for row in case.call("triangles")) == triangles
    for algorithm, seed in (("louvain", {}), ("leiden", {"randomSeed": 1})):
        wanted = nx.community.modularity(case.both, case.parts(algorithm, "undirected", **seed, **WEIGHTED))
        (told,) = case.call(f"{algorithm}.mutate", "undirected", mutateProperty=algorithm, **seed, **WEIGHTED)
        (measured,) = case.call("modularity.stats", "undirected", communityProperty=algorithm, **WEIGHTED)
        assert [told["modularity"], measured["modularity"]] == pytest.approx([wanted, wanted])


def check_paths(case):
    graph, start = case.multi, {"sourceNode": case.source}
    costs = nx.single_source_dijkstra_path_length(graph, case.source)
    for algorithm in ("dijkstra", "delta"):
        rows = case.call(f"allShortestPaths.{algorithm}.stream", **start, **WEIGHTED)
        assert {row["targetNode"]: row["totalCost"] for row in rows} == costs
    for row in rows:
        assert nx.path_weight(graph, row["nodeIds"], "weight") == row["totalCost"] == row["costs"][-1]
        assert sum(hop["cost"] for hop in row["path"]) == pytest.approx(row["totalCost"])
        assert [int(node.element_id.rpartition(":")[2]) for node in row["path"].nodes] == row["nodeIds"]
    rows = case.call("shortestPath.dijkstra.stream", targetNodes=list(graph)[::2], **start, **WEIGHTED)
    assert {row["targetNode"]: row["totalCost"] for row in rows} == {
        node: costs[node] for node in list(graph)[::2] if node in costs
    }
    pairs = {(a, b, cost) for a, row in nx.all_pairs_dijkstra_path_length(graph) for b, cost in row.items()}
    assert {tuple(row.values()) for row in case.call("allShortestPaths.stream", **WEIGHTED)} == pairs
    depths = nx.single_source_shortest_path_length(graph, case.source)
    assert [depths[node] for node in case.call("bfs.stream", **start)[0]["nodeIds"]] == sorted(depths.values())
    assert sorted(case.call("dfs.stream", **start)[0]["nodeIds"]) == sorted(depths)
    component = case.both.subgraph(nx.node_connected_component(case.both, case.source))
    for objective, span in (("minimum", nx.minimum_spanning_tree), ("maximum", nx.maximum_spanning_tree)):
        (row,) = case.call("spanningTree.stats", "undirected", objective=objective, **start, **WEIGHTED)
        assert [row["effectiveNodeCount"], row["totalWeight"]] == [len(component), span(component).size("weight")]
    cyclic = {node for node in graph if any(nx.has_path(graph, after, node) for after in graph[node])}
    acyclic = graph.subgraph(set(graph) - cyclic.union(*(nx.descendants(graph, node) for node in cyclic)))
    layers = {node: depth for depth, layer in enumerate(nx.topological_generations(acyclic)) for node in layer}
    assert case.values("dag.topologicalSort", computeMaxDistanceFromSource=True) == layers


def check_similarity(case):
    sets = {node: set(case.multi[node]) - {node} for node in case.multi}
    wanted = {
        (a, b): len(sets[a] & sets[b]) / len(sets[a] | sets[b])
        for a, b in itertools.permutations(sets, 2)
        if sets[a] & sets[b]
    }
    found = {(row["node1"], row["node2"]): row["similarity"] for row in case.call("nodeSimilarity.stream", topK=100)}
    assert found == pytest.approx(wanted)


@pytest.mark.parametrize("seed", SEEDS)
def test_results_agree(client, seed):
    case = Case(client, seed)
    for check in (check_centrality, check_without_parallels, check_communities, check_paths, check_similarity):
        check(case)


def test_the_eigenvector_and_the_scores_of_links_agree(client):
    graph = nx.karate_club_graph()
    client.rows("UNWIND range(0, 33) AS k CREATE (:In {k: k})")
    client.rows(LINK, links=[[a, b, "A", 1] for a, b in graph.edges])
    client.rows("CALL gds.graph.project('club', 'In', {A: {orientation: 'UNDIRECTED'}})")
    text = """CALL gds.eigenvector.stream('club', {maxIterations: 500, tolerance: 1e-12}) YIELD nodeId, score
        RETURN gds.util.asNode(nodeId).k, score"""
    assert dict(client.rows(text)) == pytest.approx(nx.eigenvector_centrality(graph, max_iter=1000, tol=1e-13))
    pairs = list(itertools.combinations(graph, 2))
    scores = {
        "adamicAdar": nx.adamic_adar_index,
        "resourceAllocation": nx.resource_allocation_index,
        "preferentialAttachment": nx.preferential_attachment,
    }
    for name, score in scores.items():
        rows = client.rows(f"MATCH (a), (b) WHERE a.k < b.k RETURN gds.linkprediction.{name}(a, b) ORDER BY a.k, b.k")
        assert [value for (value,) in rows] == pytest.approx([value for _, _, value in score(graph, pairs)])
