"""Projections whose rows lie in the files of the store, beside those that are copied."""

import pytest
from calls import Client
from harness import PROGRAM, Members, until

# Two whole segments, and a part of a third.
NODE_COUNT = 2 * 16384 + 5000
RELATIONSHIP_COUNT = 6 * NODE_COUNT
FILL = """UNWIND range(0, $count - 1) AS k CREATE (n:N) WITH collect(n) AS nodes
    UNWIND range(0, $count - 1) AS a UNWIND range(1, 6) AS step
    WITH nodes[a] AS source, nodes[(a * 31 + step * step * 7919) % $count] AS target, step
    CREATE (source)-[:R {w: step}]->(target)"""
MEMORY = "CALL gds.debug.sysInfo() YIELD key, value WHERE key = 'graphMemoryInBytes' RETURN value"
# The sums depend on every relationship, and the ranks also on their order.
ENTRIES = """CALL gds.graph.relationshipProperty.stream($name, 'w') YIELD sourceNodeId AS a, targetNodeId AS b, propertyValue AS w
    RETURN count(*), sum((a * 1000003 + b) % 999983 * w)"""
RANKS = """CALL gds.pageRank.stream($name, {relationshipWeightProperty: 'w', maxIterations: 4}) YIELD nodeId, score
    RETURN sum(score * nodeId)"""
# With the share of the rows that must then be copied. A checkpoint writes so small a segment anew.
CHANGES = {
    "RETURN 1": 0,
    "MATCH (a)-[r]->() WHERE id(a) = 20000 WITH r LIMIT 1 DELETE r": 0.5,
    "CALL db.checkpoint()": 0,
}
PATTERNS = {"NATURAL": "(a)-[r]->(b)", "REVERSE": "(a)<-[r]-(b)"}


@pytest.fixture(scope="module")
def clients(tmp_path_factory):
    """That of the master, and one of a slave. In a new database the ids begin at 0."""
    with Members(PROGRAM, str(tmp_path_factory.mktemp("cluster"))) as members:
        members.master().connect().rows("CREATE DATABASE rows")
        leader = "SHOW DATABASE rows YIELD address, writer WHERE writer RETURN address"
        (address,) = until("it has a master", lambda: members.master().connect().rows(leader))[0]
        master, slave, _ = sorted(members, key=lambda member: not address.endswith(f":{member.bolt}"))
        with Client(master, database="rows") as first, Client(slave, database="rows") as second:
            first.rows(FILL, count=NODE_COUNT)
            first.rows("CALL db.checkpoint()")
            yield first, second


def project(client, name, details):
    """Returns the bytes that the relationships of the graph take."""
    before = client.value(MEMORY)
    client.rows("CALL gds.graph.project($name, 'N', {R: $details})", name=name, details=details)
    return client.value(MEMORY) - before - 16 * NODE_COUNT


def test_only_the_rows_of_changed_segments_are_copied(clients):
    master, slave = clients
    copied = 4 * RELATIONSHIP_COUNT
    wanted = {}
    for change, share in CHANGES.items():
        master.rows(change)
        assert project(master, f"after {change}", {}) / copied == pytest.approx(share, abs=0.1), change
        for orientation, pattern in PATTERNS.items():
            name = f"{orientation} after {change}"
            project(master, name, {"orientation": orientation, "properties": "w"})
            wanted[name] = master.rows(
                f"MATCH {pattern} RETURN count(*), sum((id(a) * 1000003 + id(b)) % 999983 * r.w)"
            )

    # The graphs keep the files that this replaces.
    master.rows("MATCH ()-[r]->() WHERE r.w > 1 DELETE r")
    master.rows("CALL db.checkpoint()")
    slave.session = slave.driver.session(database="rows", bookmarks=master.session.last_bookmarks())
    for name, entries in wanted.items():
        # The slave gets lists.
        assert master.rows(ENTRIES, name=name) == slave.rows(ENTRIES, name=name) == entries, name
        assert master.rows(RANKS, name=name) == slave.rows(RANKS, name=name), name
