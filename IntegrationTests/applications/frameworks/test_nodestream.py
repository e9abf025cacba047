"""A pipeline of nodestream, which writes through APOC."""

import subprocess

import pytest
from empty_graph import empty
from neo4j import GraphDatabase

PROJECT = """
scopes: {default: {pipelines: [flights.yaml], targets: [graph]}}
targets:
  graph: {database: neo4j, uri: "bolt://localhost:7687", username: neo4j, password: x, use_apoc: %s}
"""
PIPELINE = """
- implementation: nodestream.pipeline.extractors:FileExtractor
  arguments: {sources: [{type: local, globs: [flights.csv]}]}
- implementation: nodestream.interpreting:Interpreter
  arguments:
    interpretations:
    - {type: source_node, node_type: Flight, key: {number: !jmespath number }}
    - {type: relationship, node_type: Airport, relationship_type: TO, node_key: {code: !jmespath to }}
"""


@pytest.mark.parametrize("uses_apoc", ["true", "false"])
def test_a_pipeline_loads_its_rows_once(tmp_path, uses_apoc):
    (tmp_path / "nodestream.yaml").write_text(PROJECT % uses_apoc)
    (tmp_path / "flights.yaml").write_text(PIPELINE)
    (tmp_path / "flights.csv").write_text("number,to\n" + "".join(f"f{i},a{i % 7}\n" for i in range(300)))
    with GraphDatabase.driver("bolt://localhost:7687") as driver:
        empty(driver)
        for _ in range(2):
            subprocess.run(["nodestream", "run", "flights"], cwd=tmp_path, check=True)
        counts = driver.execute_query("MATCH (:Flight)-[:TO]->(a:Airport) RETURN count(*), count(DISTINCT a)")
        assert counts.records[0].values() == [300, 7]
