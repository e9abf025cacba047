"""The graph storage of LightRAG."""

import asyncio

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
    (index,), _, _ = await storage._driver.execute_query("SHOW FULLTEXT INDEXES YIELD name")
    assert (
        len(
            (
                await storage._driver.execute_query("CALL db.index.fulltext.queryNodes($name, 'tow*')", dict(index))
            ).records
        )
        == 2
    )
    await storage.delete_node("swift")
    assert await storage.get_all_labels() == names[1:]
    assert (await storage.drop())["status"] == "success"
    await storage.finalize()


def test_entities_are_stored_and_explored(monkeypatch):
    for name, value in {"URI": "bolt://localhost:7687", "USERNAME": "neo4j", "PASSWORD": "x"}.items():
        monkeypatch.setenv("NEO4J_" + name, value)
    asyncio.run(use_storage())
