"""neontology's object mapper."""

import datetime
from typing import ClassVar

from neontology import BaseNode, BaseRelationship, GraphConnection, Neo4jConfig, init_neontology


class Bird(BaseNode):
    __primarylabel__: ClassVar[str] = "Bird"
    __primaryproperty__: ClassVar[str] = "name"
    name: str
    seen: datetime.date


class Follows(BaseRelationship):
    __relationshiptype__: ClassVar[str] = "FOLLOWS"
    source: Bird
    target: Bird


def test_objects_are_merged_found_and_deleted():
    init_neontology(Neo4jConfig(uri="bolt://localhost:7687", username="neo4j", password="x"))
    graph = GraphConnection()
    assert graph.evaluate_query_single("MATCH (n) RETURN count(n)") == 0
    birds = [Bird(name=name, seen=datetime.date(2020, 5, 1)) for name in ("swift", "martin")]
    for _ in range(2):
        Bird.merge_nodes(birds)
        Follows(source=birds[0], target=birds[1]).merge()
    assert Bird.match("swift") == birds[0]
    found = graph.evaluate_query("MATCH (a)-[r]->(b) RETURN a, r, b")
    assert [link.target.name for link in found.relationships] == ["martin"]
    Bird.delete("swift")
    assert Bird.match_nodes() == birds[1:]
