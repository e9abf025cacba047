"""A database that is being migrated from Neo4j."""

import struct

from handle import WRITES, promise, refused

APPLY = "CALL martlet.migration.apply($batch) YIELD isExpected RETURN isExpected"
STATE = "CALL martlet.migration.status() YIELD step, position RETURN step, position"


def text(string):
    return struct.pack("<I", len(string)) + string.encode()


def first_batch(handle):
    """It brings one item. docs/internals/formats/migration.md has the bytes."""
    [[step, position]] = handle.operator.run(STATE) or [[0, ""]]
    copying = b"\0" + text("a test") + struct.pack("<Q", step + 1) + text("") + bytes(32)
    item = struct.pack("<BQI", 1, 7, 1) + text("Item") + struct.pack("<I", 0)
    return b"\1" + struct.pack("<Q", step) + text(position) + copying + item


@promise(needs=WRITES)
def test_it_serves_reads_and_refuses_writes_until_its_end(handle):
    handle.operator.run("MATCH (n) DETACH DELETE n")
    assert handle.operator.run(APPLY, {"batch": first_batch(handle)}) == [[True]]
    handle.client.bookmarks = handle.operator.bookmarks
    try:
        assert handle.run("MATCH (n:Item) RETURN id(n)") == [[7]]
        with refused("WriteOnReadOnlyAccessDatabase", "ForbiddenOnReadOnlyDatabase"):
            handle.run("CREATE (:Item {k: 1})")
        if handle.is_restricted:
            with refused("Forbidden"):
                handle.run("CALL martlet.migration.abandon()")
    finally:
        handle.operator.run("CALL martlet.migration.abandon()")
    handle.client.bookmarks = handle.operator.bookmarks
    assert handle.value("CREATE (n:Item {k: 1}) RETURN id(n)") > 7
