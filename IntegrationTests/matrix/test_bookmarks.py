"""A client reads its own writes, wherever it asks."""

from handle import WRITES, promise, refused

# A slave that the quorum does not need is some milliseconds behind, so without bookmarks some of these reads miss.
ROUND_COUNT = 10


@promise(needs=WRITES)
def test_a_bookmark_carries_a_write_to_another_member(handle):
    reader = handle.client_at_peer()
    for key in range(ROUND_COUNT):
        if key % 2 == 0:
            handle.run("CREATE (:Item {k: $key})", key=key)
        else:
            transaction = handle.client.begin()
            transaction.run("CREATE (:Item {k: $key})", {"key": key})
            transaction.commit()
        assert handle.client.bookmarks or handle.point.interface == "embedded"
        reader.bookmarks = handle.client.bookmarks
        assert reader.run("MATCH (n:Item) RETURN count(n)") == [[key + 1]]


@promise(needs=WRITES, without={"embedded": "has no bookmarks"})
def test_a_bookmark_that_is_not_understood_is_refused(handle):
    client = handle.another_client()
    client.bookmarks = ["no bookmark"]
    with refused("InvalidBookmark"):
        client.run("CREATE (:Item {k: 1})")
    assert handle.keys() == []
