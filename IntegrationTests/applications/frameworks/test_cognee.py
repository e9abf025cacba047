"""The graph adapter of cognee."""

import asyncio

from cognee.infrastructure.databases.graph.neo4j_driver.adapter import Neo4jAdapter
from cognee.infrastructure.engine import DataPoint


class Thing(DataPoint):
    name: str


async def use_adapter():
    graph = Neo4jAdapter("bolt://localhost:7687", "neo4j", "x")
    await graph.initialize()
    assert await graph.is_empty()
    things = [Thing(name=name) for name in ("swift", "tower", "town")]
    for _ in range(2):
        await graph.add_nodes(things)
        await graph.add_edges([(a.id, b.id, "near", {}) for a, b in zip(things, things[1:])])
    assert list(map(len, await graph.get_graph_data())) == [3, 2]
    assert (await graph.extract_node(str(things[0].id)))["name"] == "swift"
    assert len(await graph.get_connections(things[1].id)) == 2
    metrics = await graph.get_graph_metrics(include_optional=True)
    assert [metrics[key] for key in ("num_nodes", "num_connected_components", "diameter", "avg_clustering")] == [
        3,
        1,
        2,
        0,
    ]
    await graph.delete_nodes([str(things[0].id)])
    assert await graph.get_graph_counts() == (2, 1)
    await graph.delete_graph()
    assert await graph.is_empty()
    await graph.close()


def test_data_points_are_stored_and_read():
    asyncio.run(use_adapter())
