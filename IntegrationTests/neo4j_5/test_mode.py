"""martlet.compatibility=neo4j."""

import itertools
import random

import neo4j
import pytest
from harness import Instance, temporary

SETTINGS = {
    "martlet.element_ids": ("number", "neo4j"),
    "martlet.transaction.isolation": ("snapshot", "read_committed"),
    "martlet.schema.list_lookup_indexes": ("false", "true"),
    "martlet.apoc.separate_batches": ("false", "true"),
    "martlet.security.writes_need_every_label": ("false", "true"),
    "dbms.import.csv.legacy_quote_escaping": ("false", "true"),
}


def observe(settings):
    with temporary(Instance, settings) as server, neo4j.GraphDatabase.driver("bolt://" + server.bolt_address) as driver:
        driver.execute_query("CREATE DATABASE other WAIT")
        run = lambda text: driver.execute_query(text, database_="other")
        created = run("CREATE (n:A {k: 1, l: [1.5]}) RETURN DISTINCT(n), elementId(n) = id(n) AS byNumber")
        inner = run("CALL apoc.cypher.run('WITH 1 AS n RETURN (n)', {}) YIELD value RETURN keys(value)")
        types = run("CALL db.schema.nodeTypeProperties() YIELD propertyTypes RETURN propertyTypes[0] AS t ORDER BY t")
        values = dict(map(tuple, run("SHOW SETTINGS YIELD name, value").records))
        return {
            "columns": [created.keys[0], *inner.records[0][0]],
            "by number": created.records[0][1],
            "types": [record[0] for record in types.records],
            "settings": {key: values[key] for key in SETTINGS},
        }


def test_without_the_mode_the_defaults_of_earlier_releases_stay():
    assert observe({}) == {
        "columns": ["(n)", "(n)"],
        "by number": True,
        "types": ["Integer", "List"],
        "settings": {key: own for key, (own, _) in SETTINGS.items()},
    }


def test_the_mode_chooses_the_side_of_neo4j_and_a_single_setting_overrides_it():
    named = {"martlet.transaction.isolation": "snapshot"}
    assert observe({"martlet.compatibility": "neo4j"} | named) == {
        "columns": ["n", "n"],
        "by number": False,
        "types": ["DoubleArray", "Long"],
        "settings": {key: theirs for key, (_, theirs) in SETTINGS.items()} | named,
    }


def test_the_default_language_can_be_cypher_25():
    with temporary(Instance, {"db.query.default_language": "CYPHER_25"}) as server:
        text = "SHOW FUNCTIONS YIELD name WITH name WHERE name = 'pi' RETURN name"
        with neo4j.GraphDatabase.driver("bolt://" + server.bolt_address) as driver:
            assert driver.execute_query(text).records[0]["name"] == "pi"
            with pytest.raises(neo4j.exceptions.CypherSyntaxError):
                driver.execute_query("CYPHER 5 " + text)


@pytest.mark.parametrize(("mode", "count"), [("martlet", 1), ("neo4j", 0)])
def test_the_log_says_once_that_spring_needs_the_mode(mode, count):
    with temporary(Instance, {"martlet.compatibility": mode}) as server:
        for agent in ["plain/1", *["Java/21 neo4j-java/5.28 spring-data-neo4j/8.0"] * 2]:
            with neo4j.GraphDatabase.driver("bolt://" + server.bolt_address, user_agent=agent) as driver:
                driver.execute_query("RETURN 1")
        server.end()
        assert server.log().count("has connected: set martlet.compatibility=neo4j") == count


def test_in_the_mode_dijkstra_ranks_all_paths_without_a_repeated_node():
    draw = random.Random(1)
    links = [[draw.randrange(7), draw.randrange(7), draw.randrange(4)] for _ in range(24)]
    ranked = "CALL apoc.algo.dijkstra(a, b, $types, 'w', 1.0, 100000) YIELD path, weight RETURN weight, path"
    everything = """CALL apoc.algo.allSimplePaths(a, b, $types, 7) YIELD path
        RETURN reduce(sum = 0.0, r IN relationships(path) | sum + r.w), path"""
    with (
        temporary(Instance, {"martlet.compatibility": "neo4j"}) as server,
        neo4j.GraphDatabase.driver("bolt://" + server.bolt_address) as driver,
    ):
        driver.execute_query("UNWIND range(0, 6) AS k CREATE (:N {k: k})")
        driver.execute_query(
            "UNWIND $links AS l MATCH (a:N {k: l[0]}), (b:N {k: l[1]}) CREATE (a)-[:R {w: l[2]}]->(b)", links=links
        )

        def paths(call, types, end):
            records = driver.execute_query("MATCH (a:N {k: 0}), (b:N {k: $end}) " + call, types=types, end=end).records
            return [(weight, [link.element_id for link in path.relationships]) for weight, path in records]

        for types, end in itertools.product(["R>", "R"], range(7)):
            found = paths(ranked, types, end)
            assert [weight for weight, _ in found] == sorted(weight for weight, _ in found)
            assert sorted(found) == sorted(paths(everything, types, end))
        assert len(found) > 20
