"""martlet.compatibility=neo4j."""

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
