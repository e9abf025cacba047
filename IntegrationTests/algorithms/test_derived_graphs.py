"""Graphs that are filtered, sampled or generated, and labels by a condition."""

import random

import pytest
from calls import PROJECT_TOWNS, TOWNS

LINKS = "CALL gds.graph.relationshipProperty.stream($name, 'length') YIELD sourceNodeId, targetNodeId, propertyValue"
NODES = "CALL gds.graph.nodeProperty.stream($name, 'place') YIELD nodeId, propertyValue"


@pytest.fixture
def towns(client):
    client.rows(TOWNS)
    client.rows(PROJECT_TOWNS.replace("]}},", "]}, Island: {}},"))
    return client


def condition(chance, atoms, depth=3):
    if depth == 0 or chance.random() < 0.3:
        return chance.choice(atoms).format(chance.choice(["=", "<>", "<", "<=", ">", ">="]), chance.randint(-1, 8))
    left, right = (condition(chance, atoms, depth - 1) for _ in range(2))
    return chance.choice([f"NOT ({left})", *(f"({left} {word} {right})" for word in ["AND", "OR", "XOR"])])


@pytest.mark.parametrize("seed", range(12))
def test_a_filter_chooses_what_cypher_does(towns, seed):
    chance = random.Random(seed)
    of_nodes = condition(chance, ["n:Island", "n:Town|Island", "n.k {} {}", "n.size {} {}.5", "-n.k {} n.region"])
    of_links = condition(chance, ["r:ROAD", "r.length {} {}", "true"])
    towns.rows("CALL gds.graph.filter('part', 'towns', $nodes, $links)", nodes=of_nodes, links=of_links)
    nodes = towns.rows(f"MATCH (n) WHERE {of_nodes} RETURN id(n), n.place")
    assert sorted(towns.rows(NODES, name="part")) == sorted(nodes)
    links = towns.rows(
        f"MATCH (a)-[r]->(b) WHERE id(a) IN $ids AND id(b) IN $ids AND ({of_links}) RETURN id(a), id(b), r.length",
        ids=[node for node, _ in nodes],
    )
    assert sorted(towns.rows(LINKS, name="part")) == sorted(links)


def test_a_label_by_degree_serves_algorithms_and_is_written(towns):
    options = {"nodeFilter": "degree('ROAD') >= $least", "parameters": {"least": 2}}
    for mode in ["mutate", "write"]:
        text = f"CALL gds.graph.nodeLabel.{mode}('towns', 'a`b', $options) YIELD nodeLabelsWritten"
        assert towns.value(text, options=options) == 1
    assert towns.rows("MATCH (n:`a``b`) RETURN n.k") == [[2]]
    assert len(towns.call("degree.stream", "towns", nodeLabels=["a`b"])) == 1


@pytest.mark.parametrize("method", ["rwr", "cnarw"])
def test_a_sample_has_all_relationships_among_its_nodes(towns, method):
    towns.rows(f"CALL gds.graph.sample.{method}('part', 'towns', {{samplingRatio: 0.6, randomSeed: 1}})")
    nodes = {node for node, _ in towns.rows(NODES, name="part")}
    among = [link for link in towns.rows(LINKS, name="towns") if nodes >= set(link[:2])]
    assert len(nodes) == 4 and among and sorted(towns.rows(LINKS, name="part")) == sorted(among)
    assert towns.call("degree.write", "part", writeProperty="degree")[0]["nodePropertiesWritten"] == 4


@pytest.mark.parametrize("distribution", ["UNIFORM", "RANDOM", "POWER_LAW"])
def test_a_generated_graph_has_its_average_degree(client, distribution):
    weight = {"name": "length", "type": "RANDOM", "min": 2, "max": 3}
    options = {"relationshipDistribution": distribution, "relationshipSeed": 1, "relationshipProperty": weight}
    for name in "gh":
        client.rows("CALL gds.graph.generate($name, 1000, 4, $options)", name=name, options=options)
    links = client.rows(LINKS, name="g")
    assert len(links) == pytest.approx(4000, rel=0.1) and links == client.rows(LINKS, name="h")
    assert all(source != target and 2 <= length < 3 for source, target, length in links)
    client.rows("CALL gds.graph.filter('part', 'g', '*', '*')")
    assert "projected from integers" in client.failure("CALL gds.degree.write('part', {writeProperty: 'd'})").message


def test_negative_cycles_are_streamed_and_written_only_on_request(towns):
    towns.rows("MATCH (a)-[r]->(b) RETURN gds.graph.project('g', a, b, {relationshipProperties: {w: 5 - r.length}})")
    options = {"sourceNode": towns.value("MATCH (n {k: 0}) RETURN id(n)"), "relationshipWeightProperty": "w"}
    (cycle,) = towns.call("bellmanFord.stream", "g", **options)
    assert cycle["isNegativeCycle"] and cycle["totalCost"] == -9 and len(cycle["route"]) == 3
    for count in [0, 1]:
        (row,) = towns.call(
            "bellmanFord.write", "g", writeRelationshipType="C", writeNegativeCycles=count > 0, **options
        )
        assert row["containsNegativeCycle"] and row["relationshipsWritten"] == count
