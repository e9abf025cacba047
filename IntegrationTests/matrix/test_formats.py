"""The forms of a response that have a line for each row: Jolt, and the lines of the Query API."""

import json

from handle import WRITES, promise

NO_LINES = {"bolt": "it has one form", "embedded": "it has no responses"}
ITEMS = "MATCH (n:Item) RETURN n ORDER BY n.k"


def lines(handle, path, body, media_type):
    connection = handle.client.connection
    fields = connection.fields | {"Accept": media_type, "Bookmarks": json.dumps(handle.client.bookmarks)}
    connection.request("POST", f"/db/{handle.database}{path}", json.dumps(body), fields)
    response = connection.getresponse()
    text = response.read()
    assert response.getheader("Content-Type") == media_type, text
    return [json.loads(line) for line in text.splitlines()]


def properties_in_jolt(handle):
    events = lines(handle, "/tx/commit", {"statements": [{"statement": ITEMS}]}, "application/vnd.neo4j.jolt-v2")
    return [event["data"][0]["()"][2] for event in events if "data" in event]


def properties_in_query_lines(handle):
    body = {"statement": ITEMS, "bookmarks": handle.client.bookmarks}
    events = lines(handle, "/query/v2", body, "application/jsonl")
    return [event["_body"][0]["properties"] for event in events if event["$event"] == "Record"]


@promise(needs=WRITES, without=NO_LINES)
def test_lines_have_the_nodes_that_the_user_may_see(handle):
    handle.run("UNWIND [1, 2] AS k CREATE (:Item {k: k})")
    read = properties_in_jolt if handle.point.interface == "tx" else properties_in_query_lines
    assert read(handle) == [{"k": 1}, {"k": 2}]
