"""The graph storage of LightRAG."""

import asyncio
import functools

import pytest
from lightrag.kg.neo4j_impl import Neo4JStorage
from lightrag.kg.shared_storage import initialize_share_data


async def use_storage():
    initialize_share_data()
    storage = Neo4JStorage("graph", {}, None)
    await storage.initialize()
    names = ["swift", "tower", "town"]
    for name in names:
        await storage.upsert_node(name, {"entity_id": name, "entity_type": "Thing"})
    for start, end in zip(names, names[1:]):
        await storage.upsert_edge(start, end, {"weight": 2.0})
    assert await storage.node_degrees_batch(names) == {"swift": 1, "tower": 2, "town": 1}
    assert (await storage.get_edge("tower", "swift"))["weight"] == 2.0
    for start, sizes in (("swift", (2, 1)), ("*", (3, 2))):
        graph = await storage.get_knowledge_graph(start, max_depth=1)
        assert (len(graph.nodes), len(graph.edges)) == sizes
    assert await storage.get_popular_labels(1) == ["tower"]
    assert sorted(await storage.search_labels("tow")) == names[1:]
    # Without its index it would fall back to a scan.
    ask = functools.partial(storage._driver.execute_query, database_=storage._DATABASE)
    (index,), _, _ = await ask("SHOW FULLTEXT INDEXES YIELD name")
    assert len((await ask("CALL db.index.fulltext.queryNodes($name, 'tow*')", dict(index))).records) == 2
    await storage.delete_node("swift")
    assert await storage.get_all_labels() == names[1:]
    assert (await storage.drop())["status"] == "success"
    await storage.finalize()


async def use_two_workspaces(monkeypatch):
    initialize_share_data()
    storages = {name: Neo4JStorage("graph", {}, None, workspace=name) for name in ("birds", "towns")}
    for name, storage in storages.items():
        monkeypatch.setenv("NEO4J_DATABASE", name)
        await storage.initialize()
        await storage.upsert_node(name, {"entity_id": name, "entity_type": "Thing"})
    for name, storage in storages.items():
        assert await storage.get_all_labels() == [name] == await storage.search_labels(name[:3])
        records, _, _ = await storage._driver.execute_query("MATCH (n) RETURN labels(n)", database_=name)
        assert [record[0] for record in records] == [[name]]
        await storage.finalize()


async def use_two_storages():
    initialize_share_data()
    storages = {name: Neo4JStorage(name, {}, None) for name in ("swifts", "towers")}
    await asyncio.gather(*(storage.initialize() for storage in storages.values()))
    for name, storage in storages.items():
        await storage.upsert_node(name, {"entity_id": name, "entity_type": "Thing"})
    for name, storage in storages.items():
        assert await storage.get_all_labels() == [name]
        assert name == storage._DATABASE
        await storage.finalize()


@pytest.fixture(autouse=True)
def environment(monkeypatch):
    for name, value in {"URI": "bolt://localhost:7687", "USERNAME": "neo4j", "PASSWORD": "x"}.items():
        monkeypatch.setenv("NEO4J_" + name, value)


def test_entities_are_stored_and_explored():
    asyncio.run(use_storage())


def test_each_namespace_has_a_database():
    asyncio.run(use_two_storages())


def test_each_workspace_has_the_database_that_it_is_given(monkeypatch):
    asyncio.run(use_two_workspaces(monkeypatch))
