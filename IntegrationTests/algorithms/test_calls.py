"""The modes, options and errors of the procedures, and the catalog on one server."""

import math
import os
import random
import re
from concurrent.futures import ThreadPoolExecutor

import neo4j
import pytest
from calls import CALL_FAILED, PROJECT_NUMBERS, PROJECT_TOWNS, TOWNS, Client
from harness import until


@pytest.fixture
def towns(client):
    client.rows(TOWNS)
    client.rows(PROJECT_TOWNS)
    return client


def needs(client, algorithm):
    """The options without which an algorithm does not run, or not the same each time."""
    first, last = client.value("MATCH (a {k: 0}), (b {k: 5}) RETURN [id(a), id(b)]")
    route = {"sourceNode": first, "targetNode": last}
    if algorithm.startswith("allShortestPaths.") or algorithm in ("bfs", "dfs", "spanningTree", "bellmanFord"):
        return {"sourceNode": first}
    knn = {"nodeProperties": ["size", "tags", {"place": "EUCLIDEAN"}], "topK": 2}
    return {
        "shortestPath.dijkstra": route,
        "shortestPath.astar": route | {"latitudeProperty": "region", "longitudeProperty": "region"},
        "shortestPath.yens": route | {"k": 2},
        "modularity": {"communityProperty": "region"},
        "conductance": {"communityProperty": "region"},
        "knn": knn,
        "knn.filtered": knn | {"sourceNodeFilter": [first, last], "targetNodeFilter": "Town"},
        "nodeSimilarity.filtered": {"sourceNodeFilter": "Town", "useComponents": True},
        "fastRP": {
            "embeddingDimension": 8,
            "randomSeed": 1,
            "featureProperties": ["size", "place"],
            "propertyRatio": 0.5,
        },
        "leiden": {"randomSeed": 1},
        "randomWalk": {"randomSeed": 1},
        "steinerTree": {"sourceNode": first, "targetNodes": [last]},
        "kSpanningTree": {"sourceNode": first, "k": 3},
        "collapsePath": {"pathTemplates": [["ROAD", "ROAD"]]},
        "influenceMaximization.celf": {"seedSetSize": 2, "randomSeed": 1},
        "sllpa": {"maxIterations": 5, "randomSeed": 1},
        "kmeans": {"nodeProperty": "place", "k": 2, "randomSeed": 1, "computeSilhouette": True},
        "node2vec": {"embeddingDimension": 6, "randomSeed": 1, "walksPerNode": 2},
        "hashgnn": {"iterations": 2, "embeddingDensity": 2, "generateFeatures": {"dimension": 8, "densityLevel": 2}},
        "scaleProperties": {"nodeProperties": ["size", "place"], "scaler": "MinMax"},
    }.get(algorithm, {})


def test_every_mode_fills_its_columns_and_keeps_the_same_result(towns):
    estimated = towns.rows(
        "CALL gds.list('.estimate') YIELD name WHERE name <> 'gds.graph.project.estimate' RETURN name"
    )
    names = [name.removeprefix("gds.").removesuffix(".estimate") for (name,) in estimated]
    assert len(names) > 100
    for name in names:
        algorithm, _, mode = name.rpartition(".")
        options, key = needs(towns, algorithm), algorithm.replace(".", "_")
        signature = towns.value(
            "CALL gds.list($name) YIELD name, signature WHERE name = $name RETURN signature", name=f"gds.{name}"
        )
        makes_relationships = "relationshipsWritten" in signature
        if makes_relationships:
            options[f"{mode}RelationshipType"] = key
        if (
            "nodePropertiesWritten" in signature
            or makes_relationships
            and algorithm.startswith(("knn", "nodeSimilarity", "spanningTree", "steinerTree"))
        ):
            options["authProperty" if algorithm == "hits" else f"{mode}Property"] = key
        (estimate,) = towns.call(f"{name}.estimate", "towns", relationshipTypes=["ROAD"], **options)
        assert estimate["nodeCount"] == 7 and 0 < estimate["bytesMin"] <= estimate["bytesMax"], name
        rows = towns.call(name, "towns", relationshipTypes=["ROAD"], **options)
        assert rows, name
        if mode == "stream":
            continue
        assert None not in rows[0].values() and rows[0]["configuration"]["relationshipTypes"] == ["ROAD"], name
        # That one has no mode to compare with.
        if mode != "write" or algorithm == "kSpanningTree":
            continue
        key += "communityIds" if algorithm == "sllpa" else ""
        if makes_relationships:
            kept = towns.rows(
                "CALL gds.graph.relationships.stream('towns', [$key]) YIELD sourceNodeId, targetNodeId", key=key
            )
            written = towns.rows("MATCH (a)-[:$($key)]->(b) RETURN id(a), id(b)", key=key)
        else:
            kept = towns.rows("CALL gds.graph.nodeProperty.stream('towns', $key) YIELD nodeId, propertyValue", key=key)
            written = towns.rows("MATCH (n) RETURN id(n), n[$key]", key=key)
        assert sorted(kept) == sorted(written) and len(kept) == rows[0].get("relationshipsWritten", 7), name


@pytest.mark.parametrize("threads", [1, 8])
def test_no_algorithm_takes_more_than_its_estimate(client, threads):
    """A build for tests stops if one does."""
    client.rows(
        """UNWIND range(0, 2999) AS a UNWIND range(1, 4) AS step WITH a, (a * 31 + step * step * 7919) % 3000 AS b, step
        RETURN gds.graph.project('g', a, b, {relationshipType: 'T' + step % 2, relationshipProperties: {w: step},
            sourceNodeLabels: 'L' + sign(a % 50), targetNodeLabels: 'L' + sign(b % 50),
            sourceNodeProperties: {x: a % 97}, targetNodeProperties: {x: b % 97}})"""
    )
    weighted = {"relationshipWeightProperty": "w"}
    seeded = weighted | {"seedProperty": "x"}
    path = weighted | {"sourceNode": 1, "mutateRelationshipType": "P"}
    scored = {"mutateRelationshipType": "P", "mutateProperty": "p"}
    runs = dict.fromkeys(
        ["closeness", "kcore", "scc", "triangleCount", "localClusteringCoefficient", "articulationPoints"], {}
    )
    runs |= dict.fromkeys(["pageRank", "eigenvector", "degree"], weighted)
    runs |= dict.fromkeys(["wcc", "labelPropagation"], seeded)
    runs |= dict.fromkeys(["louvain", "leiden"], seeded | {"includeIntermediateCommunities": True})
    runs |= {
        "betweenness": weighted | {"samplingSize": 20},
        "randomWalk": {"walkLength": 3},
        "fastRP": {"embeddingDimension": 16},
        "node2vec": weighted | {"embeddingDimension": 5, "walkLength": 3, "walksPerNode": 1},
        "hashgnn": {"iterations": 2, "embeddingDensity": 4, "generateFeatures": {"dimension": 8, "densityLevel": 8}},
        "scaleProperties": {"nodeProperties": "x", "scaler": "Mean"},
        "modularityOptimization": seeded,
        "k1coloring": {},
        "maxkcut": weighted,
        "kmeans": {"nodeProperty": "x", "numberOfRestarts": 2, "computeSilhouette": True, "initialSampler": "kmeans++"},
        "influenceMaximization.celf": {"seedSetSize": 3, "monteCarloSimulations": 10},
    }
    runs = {name: options | {"mutateProperty": "p"} for name, options in runs.items()}
    runs |= {"allShortestPaths.dijkstra": path, "spanningTree": path | scored, "nodeSimilarity": scored}
    runs |= {
        "bellmanFord": path,
        "steinerTree": path | scored | {"targetNodes": list(range(1, 50))},
        "nodeSimilarity.filtered": scored | {"sourceNodeFilter": "L1", "useComponents": "x"},
        "bfs": {"sourceNode": 1, "mutateRelationshipType": "P"},
        "knn": scored | {"nodeProperties": "x", "maxIterations": 2},
    }
    for number, (name, options) in enumerate(runs.items()):
        labels = ["L1"] if number % 2 == threads % 2 else ["*"]
        assert client.call(f"{name}.mutate", "g", concurrency=threads, nodeLabels=labels, **options)
        part = (
            "relationships.drop('g', 'P')" if "mutateRelationshipType" in options else "nodeProperties.drop('g', 'p')"
        )
        client.rows(f"CALL gds.graph.{part}")
    assert client.call("hits.mutate", "g", concurrency=threads, nodeLabels=["L1"])
    assert client.call(
        "sllpa.mutate", "g", concurrency=threads, nodeLabels=["L1"], maxIterations=9, minAssociationStrength=0
    )


REFUSALS = {
    "CALL gds.pageRank.stream('none')": "Graph with name `none` does not exist on database `neo4j`",
    "CALL gds.pageRank.stream('towns', {maxIteration: 3})": "Unexpected configuration key: maxIteration. Did you mean `maxIterations`?",
    "CALL gds.pageRank.stream('towns', {dampingFactor: 1})": "dampingFactor must be at least 0 and below 1, not 1.0",
    "CALL gds.pageRank.stream('towns', {maxIterations: '3'})": "`maxIterations` must be an integer",
    "CALL gds.pageRank.stream('towns', {concurrency: 0})": "concurrency must be from 1 to 1024, not 0",
    "CALL gds.pageRank.stream('towns', {sourceNodes: [-5]})": "the node -5 of `sourceNodes` does not exist",
    "CALL gds.pageRank.stream('towns', {relationshipWeightProperty: 'x'})": "has no property `x`: it has `length`",
    "CALL gds.pageRank.stream('towns', {nodeLabels: ['City']})": "has no node label `City`: it has `Town`",
    "CALL gds.pageRank.write('towns', {})": "mandatory configuration parameter `writeProperty`",
    "CALL gds.pageRank.mutate('towns', {mutateProperty: 'size'})": "`size` already exists",
    "CALL gds.wcc.stream('towns', {seedProperty: 'size'})": "must have integers",
    "CALL gds.knn.stream('towns', {nodeProperties: {size: 'COSINE'}})": "COSINE cannot compare `size`",
    "CALL gds.fastRP.stream('towns', {embeddingDimension: 9223372036854775807})": "from 1 to 65536",
    "CALL gds.graph.project('towns', '*', '*')": "A graph with name 'towns' already exists",
    "CALL gds.graph.project('g', 'Village', '*')": "the label `Village` is not found",
    "CALL gds.graph.project('g', 'Island', {ROAD: {orientation: 'UP'}})": "must be one of `NATURAL`",
    "CALL gds.graph.project(' ', '*', '*')": "is no name",
    "CALL gds.graph.filter('towns', 'towns', '*', '*')": "A graph with name 'towns' already exists",
    "CALL gds.graph.filter('g', 'towns', 'n.k + 1 > 2', '*')": "`nodeFilter` cannot have what is at its byte",
    "CALL gds.graph.filter('g', 'towns', 'true RETURN 1', '*')": "expected the end of the expression",
    "CALL gds.graph.filter('g', 'towns', '*', 'n.length > 2')": "has the variable `n`: write `r`",
    "CALL gds.graph.filter('g', 'towns', 'n.k > $least', '*')": "give a number for it in `parameters`",
    "CALL gds.graph.filter('g', 'towns', 'n.place = 1', '*')": "only numbers can be compared",
    "CALL gds.kmeans.stream('towns', {nodeProperty: 'place', k: 1, seedCentroids: [[1]]})": "1 lists, as k says, of 2",
    "CALL gds.hits.mutate('towns', {hubProperty: 'size'})": "`size` already exists",
    "CALL gds.beta.leiden.stream('none')": "Failed to invoke procedure `gds.beta.leiden.stream`",
}


@pytest.mark.parametrize("text", REFUSALS)
def test_a_refusal_names_its_reason(towns, text):
    error = towns.failure(text)
    assert error.code == CALL_FAILED and REFUSALS[text] in error.message


def test_other_errors_keep_their_codes(towns):
    assert "Martlet lacks this part" in towns.failure("CALL gds.prizeSteinerTree.stream('towns')").message
    assert "did you mean gds.pageRank.stream" in towns.failure("CALL gds.pageRanks.stream('towns')").message
    later = towns.failure("CALL gds.degree.stream('towns') YIELD nodeId RETURN range(1, 2, nodeId * 0)")
    assert later.code == "Neo.ClientError.Statement.ArgumentError"
    huge = towns.failure("CALL gds.randomWalk.stream('towns', {walkLength: 9223372036854775807})")
    assert "no memory holds" in huge.message
    text = "MATCH (n) RETURN gds.graph.project('g', n, null, {sourceNodeProperties: {name: 'a'}})"
    assert "only numbers and lists of numbers" in towns.failure(text).message
    assert towns.value("RETURN gds.graph.exists('g')") is False


def test_the_aggregate_runs_once_for_each_group(towns):
    text = """MATCH (a)-->(b) WITH a.region AS region, gds.graph.project('r' + a.region, a, b) AS g
        RETURN region, g.nodeCount, g.relationshipCount ORDER BY region"""
    assert towns.rows(text) == [[0, 4, 4], [1, 3, 3]]
    assert towns.value("MATCH (a:Nothing) RETURN gds.graph.project('empty', a)") is None
    towns.rows("MATCH (a) WITH gds.graph.project('unread', a) AS g RETURN 1")
    towns.rows("EXPLAIN MATCH (a) RETURN gds.graph.project('explained', a)")
    assert towns.rows("CALL gds.graph.list() YIELD graphName") == [["r0"], ["r1"], ["towns"], ["unread"]]


def test_many_rows_of_a_scan_make_one_graph(client):
    client.rows("UNWIND range(1, 60000) AS k CREATE (:A)-[:R]->(:B)")
    client.rows("CALL db.checkpoint()")
    assert client.value("MATCH (a:A)-[:R]->(b) RETURN gds.graph.project('g', a, b).relationshipCount") == 60000
    before = client.value("SHOW DATABASE neo4j YIELD lastCommittedTxn")
    client.rows("MATCH (b:B) WITH b LIMIT 5 DETACH DELETE b")
    (row,) = client.call("wcc.write", "g", writeProperty="part")
    assert [row["componentCount"], row["nodePropertiesWritten"]] == [60000, 119995]
    assert client.value("SHOW DATABASE neo4j YIELD lastCommittedTxn") - before == 1 + 12
    assert client.value("MATCH (a)-->(b) WHERE a.part = b.part RETURN count(DISTINCT a.part)") == 59995


def test_a_write_in_an_explicit_transaction_is_part_of_it(towns):
    with towns.session.begin_transaction() as transaction:
        transaction.run("CALL gds.degree.write('towns', {writeProperty: 'degree'})").consume()
        assert transaction.run("MATCH (n) RETURN count(n.degree)").value() == [7]
        transaction.rollback()
    assert towns.value("MATCH (n) RETURN count(n.degree)") == 0


def test_a_graph_stays_as_it_was_projected(towns):
    towns.rows("MATCH (n {k: 2}) DETACH DELETE n")
    text = "CALL gds.degree.stream('towns') YIELD nodeId, score RETURN count(*), count(gds.util.asNode(nodeId)), sum(score)"
    assert towns.rows(text) == [[7, 6, 7]]
    (row,) = towns.call(
        "nodeSimilarity.write", "towns", writeRelationshipType="a`b", writeProperty="c'd", similarityCutoff=0
    )
    assert row["relationshipsWritten"] == towns.value("MATCH ()-[r:`a``b`]->() RETURN count(r.`c'd`)") == 20


def test_properties_take_the_type_that_fits_all_values(client):
    text = """UNWIND [{a: 1, b: null, c: [1]}, {b: 2}, {a: 2.5, c: [0.5, 2]}] AS given CREATE (n) WITH n, given
        RETURN gds.graph.project('g', n, n, {sourceNodeProperties: given, relationshipProperties: given {.a}})"""
    client.rows(text)
    rows = client.rows("CALL gds.graph.nodeProperties.stream('g', ['a', 'b', 'c']) YIELD propertyValue")
    assert repr(sum(rows, [])) == repr([1.0, None, [1.0], None, 2, None, 2.5, None, [0.5, 2.0]])
    weights = sum(client.rows("CALL gds.graph.relationshipProperty.stream('g', 'a') YIELD propertyValue"), [])
    assert weights[::2] == [1, 2.5] and math.isnan(weights[1])


def test_a_graph_of_integers_is_not_written(towns):
    towns.rows(PROJECT_NUMBERS, name="numbers", count=10)
    assert "projected from integers" in towns.failure("CALL gds.degree.write('numbers', {writeProperty: 'd'})").message


def test_a_function_sees_what_its_statement_has_added(towns):
    text = """MATCH (n {k: 2}) WITH n, gds.util.nodeProperty('towns', n, 'size') AS size
        CALL gds.degree.mutate('towns', {mutateProperty: 'degree'}) YIELD mutateMillis
        RETURN size, gds.util.nodeProperty('towns', n, 'degree')"""
    assert towns.rows(text) == [[3.0, 2.0]]


def test_a_long_run_shows_its_progress_and_can_be_ended(server, client):
    client.rows(PROJECT_NUMBERS, name="g", count=50000)
    with Client(server) as other, ThreadPoolExecutor() as pool:
        failure = pool.submit(other.failure, "CALL gds.betweenness.stats('g', {jobId: 'long'})")
        running = "CALL gds.listProgress() YIELD jobId, taskName WHERE taskName = 'Betweenness' RETURN jobId"
        assert until("it runs", lambda: client.rows(running)) == [["long"]]
        # It keeps its graph.
        client.rows("CALL gds.graph.drop('g')")
        name = client.value(
            "SHOW TRANSACTIONS YIELD transactionId, currentQuery WHERE currentQuery STARTS WITH 'CALL gds.bet' RETURN transactionId"
        )
        client.rows("TERMINATE TRANSACTION $name", name=name)
        assert "cancelled" in failure.result().message
    assert "No task with job id `long` was found" in client.failure("CALL gds.listProgress('long')").message
    memory = "CALL gds.debug.sysInfo() YIELD key, value WHERE key = 'graphMemoryInBytes' RETURN value"
    until("its memory is free", lambda: client.value(memory) == 0)


ODD_VALUES = [
    None,
    True,
    0,
    -1,
    1,
    2,
    2**63 - 1,
    -(2**63),
    0.5,
    1e308,
    math.nan,
    -math.inf,
    "",
    "*",
    "k",
    "size",
    "tags",
    "place",
]
ODD_VALUES += ["length", "ROAD", "Town", [], [None], [math.nan], ["k", "k"], [[]], {}, {"type": "LOG"}, {"k": None}]


def test_no_option_ends_the_server(towns):
    """One or two options of a call that works get an odd value."""
    chance = random.Random(1)
    names = towns.rows("CALL gds.list('.stream.estimate') YIELD name RETURN name")
    for algorithm in (name.removeprefix("gds.").removesuffix(".stream.estimate") for (name,) in names):
        needed = needs(towns, algorithm)
        refusal = towns.failure(f"CALL gds.{algorithm}.stream('towns', $options)", options=needed | {"zzzzzzzz": 1})
        keys = re.findall(r"`(\w+)`", refusal.message.partition("It takes")[2])
        assert "concurrency" in keys
        # These would only take long.
        keys = [
            key
            for key in keys
            if key not in ("walksPerNode", "maxIterations", "walkLength", "iterations", "numberOfRestarts")
        ]
        for suffix in chance.choices(["", ".estimate"], [4, 1], k=int(os.environ.get("MARTLET_ROUNDS", 12)) * 5):
            options = needed | {key: chance.choice(ODD_VALUES) for key in chance.sample(keys, chance.randint(1, 2))}
            try:
                towns.call(f"{algorithm}.stream{suffix}", "towns", **options)
            except neo4j.exceptions.ClientError as error:
                assert error.code == CALL_FAILED or "memory" in error.message, (algorithm, options)
