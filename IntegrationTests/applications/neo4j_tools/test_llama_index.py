"""llama-index-graph-stores-neo4j: a property graph that a model fills and asks."""

import pytest
from conftest import PASSWORD, URI, USER
from llama_index.core.graph_stores.types import ChunkNode, EntityNode, Relation
from llama_index.core.schema import TextNode
from llama_index.core.vector_stores.types import VectorStoreQuery
from llama_index.graph_stores.neo4j import Neo4jPropertyGraphStore
from llama_index.vector_stores.neo4jvector import Neo4jVectorStore


@pytest.fixture
def store():
    store = Neo4jPropertyGraphStore(url=URI, username=USER, password=PASSWORD)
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


def test_finds_entities_by_vector(store):
    store.upsert_nodes([EntityNode(name="east", embedding=[1.0, 0.0]), EntityNode(name="north", embedding=[0.0, 1.0])])
    nodes, scores = store.vector_query(VectorStoreQuery(query_embedding=[0.0, 2.0], similarity_top_k=2))
    assert ([node.name for node in nodes], scores) == (["north", "east"], [1.0, 0.5])


def test_the_vector_store_combines_vectors_and_words():
    store = Neo4jVectorStore(USER, PASSWORD, URI, 2, hybrid_search=True)
    vectors = {"east": [1.0, 0.0], "north": [0.0, 1.0], "west": [-1.0, 0.0]}
    store.add([TextNode(id_=name, text=f"wind from the {name}", embedding=vector) for name, vector in vectors.items()])
    assert sorted(
        store.query(VectorStoreQuery(query_embedding=[1.0, 0.0], query_str="west", similarity_top_k=2)).ids
    ) == ["east", "west"]
