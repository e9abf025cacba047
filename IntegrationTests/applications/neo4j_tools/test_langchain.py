"""langchain-neo4j: the schema as text for a model, graphs out of documents, questions in words."""

import pytest
from conftest import PASSWORD, URI, USER
from langchain_core.documents import Document
from langchain_core.language_models import FakeListChatModel
from langchain_neo4j import GraphCypherQAChain, Neo4jGraph
from langchain_neo4j.graphs.graph_document import GraphDocument, Node, Relationship


@pytest.fixture
def graph():
    with Neo4jGraph(url=URI, username=USER, password=PASSWORD) as graph:
        yield graph


def test_describes_the_schema(graph):
    schema = graph.get_structured_schema
    properties = {name: {one["property"]: one["type"] for one in kinds} for name, kinds in schema["node_props"].items()}
    assert properties == {"Person": {"name": "STRING", "born": "INTEGER"}, "Film": {"title": "STRING"}}
    assert {name: {one["property"]: one["type"] for one in kinds} for name, kinds in schema["rel_props"].items()} == {
        "KNOWS": {"since": "INTEGER"},
        "ACTED_IN": {"roles": "LIST"},
    }
    assert sorted((one["start"], one["type"], one["end"]) for one in schema["relationships"]) == [
        ("Person", "ACTED_IN", "Film"),
        ("Person", "KNOWS", "Person"),
    ]
    assert "(:Person)-[:KNOWS]->(:Person)" in graph.get_schema


def test_describes_values():
    with Neo4jGraph(url=URI, username=USER, password=PASSWORD, enhanced_schema=True) as graph:
        assert "1990" in graph.get_schema and "Ada" in graph.get_schema


@pytest.mark.parametrize("base", [False, True])
def test_keeps_a_document_as_a_graph(graph, driver, base):
    ada, engine = Node(id="Ada L.", type="Author"), Node(id="Engine", type="Machine", properties={"gears": 8000})
    document = GraphDocument(
        nodes=[ada, engine],
        relationships=[Relationship(source=ada, target=engine, type="DESCRIBES", properties={"year": 1843})],
        source=Document(page_content="Ada L. describes the Engine.", metadata={"id": "note"}),
    )
    for _ in range(2):
        graph.add_graph_documents([document], include_source=True, baseEntityLabel=base)
    query = (
        "MATCH (d:Document {id: 'note'})-[:MENTIONS]->(a:Author)-[r:DESCRIBES]->(m:Machine {gears: 8000})<-[:MENTIONS]-(d) "
        "RETURN d.text AS text, a.id AS author, r.year AS year"
    )
    records = driver.execute_query(query).records
    assert [record.data() for record in records] == [
        {"text": "Ada L. describes the Engine.", "author": "Ada L.", "year": 1843}
    ]


def test_answers_a_question(graph):
    model = FakeListChatModel(responses=["MATCH (:Person {name: 'Ada'})-[:KNOWS]->(p) RETURN p.name AS name", "Bob."])
    chain = GraphCypherQAChain.from_llm(
        model, graph=graph, allow_dangerous_requests=True, return_intermediate_steps=True
    )
    answer = chain.invoke({"query": "Whom does Ada know?"})
    assert answer["result"] == "Bob."
    assert answer["intermediate_steps"][1]["context"] == [{"name": "Bob"}]
