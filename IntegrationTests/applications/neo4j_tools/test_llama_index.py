"""llama-index-graph-stores-neo4j: a property graph that a model fills and asks."""

import pytest
from conftest import PASSWORD, URI, USER
from llama_index.core.graph_stores.types import ChunkNode, EntityNode, Relation
from llama_index.graph_stores.neo4j import Neo4jPropertyGraphStore
from neo4j import exceptions


@pytest.fixture
def store():
    store = Neo4jPropertyGraphStore(url=URI, username=USER, password=PASSWORD, create_indexes=False)
    yield store
    store.close()


def test_describes_the_schema(store):
    schema = store.get_schema_str()
    assert "(:Person)-[:KNOWS]->(:Person)" in schema
    assert "born" in schema and "INTEGER" in schema


def test_keeps_and_finds_a_graph(store):
    text = ChunkNode(text="Ada describes the engine.", id_="chunk")
    ada = EntityNode(name="Ada L.", label="AUTHOR", properties={"triplet_source_id": "chunk", "born": 1815})
    engine = EntityNode(name="Engine", label="MACHINE")
    for _ in range(2):
        store.upsert_nodes([text, ada, engine])
        store.upsert_relations([Relation(label="DESCRIBES", source_id=ada.id, target_id=engine.id)])
    assert [node.properties["born"] for node in store.get(ids=[ada.id])] == [1815]
    assert [node.text for node in store.get(ids=["chunk"])] == ["Ada describes the engine."]
    [(subject, relation, thing)] = store.get_rel_map([ada])
    assert (subject.label, relation.label, thing.label) == ("AUTHOR", "DESCRIBES", "MACHINE")
    store.delete(ids=[ada.id])
    assert store.get(ids=[ada.id]) == []


def test_vector_indexes_are_unknown_commands():
    with pytest.raises(exceptions.CypherSyntaxError):
        Neo4jPropertyGraphStore(url=URI, username=USER, password=PASSWORD)
