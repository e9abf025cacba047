"""Captured changes."""

import pytest
from handle import WRITES, promise, refused

CHANGES = """
    CALL db.cdc.query($start) YIELD event, metadata
    RETURN event.operation, event.state.before.properties, event.state.after.properties, metadata.executingUser
"""


@pytest.fixture
def start(handle):
    """The id before the test's changes. Capturing stays on: the other promises must hold beside it."""
    handle.operator.run(f"ALTER DATABASE {handle.database} SET OPTION txLogEnrichment 'FULL'")
    [[current]] = handle.operator.run("CALL db.cdc.current()")
    return current


@promise(needs=WRITES)
def test_each_committed_change_is_captured_once_with_its_user(handle, start):
    handle.run("CREATE (:Item {k: 1})")
    rolled_back = handle.begin()
    rolled_back.run("CREATE (:Item {k: 9})")
    rolled_back.rollback()
    transaction = handle.begin()
    transaction.run("MATCH (n:Item {k: 1}) SET n.k = 2")
    transaction.commit()
    handle.run("MATCH (n:Item) DELETE n")
    changes = handle.another_client(as_admin=True).run(CHANGES, {"start": start})
    assert [change[:3] for change in changes] == [
        ["c", None, {"k": 1}],
        ["u", {"k": 1}, {"k": 2}],
        ["d", {"k": 2}, None],
    ]
    assert {user for *_, user in changes} == {handle.user}


@promise(needs=["EXECUTE ADMIN PROCEDURES ON DBMS"], without={"admin": "sees everything"})
def test_captured_changes_show_nothing_that_is_hidden(handle, start):
    handle.operator.run("MATCH (n:Secret) SET n.v = 'secret'")
    with refused("Forbidden"):
        handle.run(CHANGES, start=start)
