"""A transaction with `martlet.request_id` has one effect, however often and wherever it is tried."""

import uuid

import neo4j
import pytest
from handle import WRITES, promise

OVER_BOLT = {name: "HTTP has the header X-Request-Id" for name in ("tx", "query")}
OVER_BOLT["embedded"] = "the package takes no metadata"
CREATE = "CREATE (n:Item {k: $key}) RETURN n.k"
REPLAYED = "Neo.ClientNotification.Request.AlreadyCommitted"


def new_id():
    return {"martlet.request_id": str(uuid.uuid4())}


def session(client):
    return client.driver.session(database=client.database, notifications_min_severity="INFORMATION")


def outcome(result):
    """The values, and whether the server says that it has skipped the statement."""
    values = result.value()
    return values, REPLAYED in [status.get("neo4j_code") for status in result.consume().metadata["statuses"]]


def auto_commit(client, metadata, key):
    with session(client) as opened:
        return outcome(opened.run(neo4j.Query(CREATE, metadata), key=key))


def explicit(client, metadata, key):
    with session(client) as opened, opened.begin_transaction(metadata) as transaction:
        assert transaction.run("RETURN 1").value() == [1]
        return outcome(transaction.run(CREATE, key=key))


def keys(handle):
    """A write without effect brings the member up to date."""
    handle.run("MATCH (n:Item {k: 99}) DELETE n")
    return handle.keys()


@promise(needs=WRITES, without=OVER_BOLT)
def test_a_second_try_changes_nothing_and_says_so(handle):
    peer = handle.client_at_peer()
    for key, attempt in enumerate([auto_commit, explicit]):
        metadata = new_id()
        assert attempt(handle.client, metadata, key) == ([key], False)
        assert attempt(handle.client, metadata, key) == ([], True)
        try:
            assert attempt(peer, metadata, key) == ([], True)
        except neo4j.exceptions.TransientError:
            # That member had not applied the first try when this one began. Drivers try again.
            assert attempt(peer, metadata, key) == ([], True)
    assert keys(handle) == [0, 1]


@promise(needs=WRITES, without=OVER_BOLT)
def test_other_parameters_are_no_replay(handle):
    for key, attempt in enumerate([auto_commit, explicit]):
        metadata = new_id()
        attempt(handle.client, metadata, key)
        with pytest.raises(neo4j.exceptions.ClientError) as caught:
            attempt(handle.client, metadata, 7)
        assert caught.value.code == "Neo.ClientError.Request.IdAlreadyUsed"
    assert keys(handle) == [0, 1]


@promise(needs=WRITES, without=OVER_BOLT | {"admin": "it takes two users"})
def test_an_id_counts_for_one_user(handle):
    metadata = new_id()
    assert auto_commit(handle.another_client(as_admin=True), metadata, 1) == ([1], False)
    assert auto_commit(handle.client, metadata, 1) == ([1], False)
    assert keys(handle) == [1, 1]


@promise(without=OVER_BOLT | {"default": "it takes two databases", "restricted": "has access to one database"})
def test_an_id_counts_for_one_database(handle):
    metadata = new_id()
    with handle.client.driver.session(database="neo4j") as other:
        other.run(neo4j.Query("CREATE (n:Item) DELETE n", metadata)).consume()
    assert auto_commit(handle.client, metadata, 1) == ([1], False)


@promise(needs=WRITES, without=OVER_BOLT)
def test_an_id_that_is_no_text_is_refused(handle):
    for attempt, value in [(auto_commit, 5), (explicit, ""), (auto_commit, "x" * 1000)]:
        with pytest.raises(neo4j.exceptions.ClientError, match="martlet.request_id"):
            attempt(handle.client, {"martlet.request_id": value}, 1)
    assert keys(handle) == []
