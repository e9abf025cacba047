"""Transactions and their levels."""

from handle import WRITES, promise, refused

# Drivers get the second code.
CONFLICT = ("ConcurrentUpdate", "Outdated")
VALUE = "MATCH (n:Item {k: 1}) RETURN n.v"


@promise(needs=WRITES)
def test_a_write_is_seen_by_others_from_its_commit_on(handle):
    transaction = handle.begin()
    transaction.run("CREATE (:Item {k: 1})")
    assert transaction.run("MATCH (n:Item) RETURN n.k") == [[1]]
    assert handle.keys() == []
    transaction.commit()
    assert handle.keys() == [1]


@promise(needs=WRITES)
def test_a_rollback_and_a_failed_statement_leave_nothing(handle):
    rolled_back = handle.begin()
    rolled_back.run("CREATE (:Item {k: 1})")
    rolled_back.rollback()
    failed = handle.begin()
    failed.run("CREATE (:Item {k: 2})")
    with refused("ArithmeticError"):
        failed.run("UNWIND [1, 0] AS divisor CREATE (:Item {k: 3 / divisor})")
    with refused("ArithmeticError"):
        handle.run("UNWIND [1, 0] AS divisor CREATE (:Item {k: 4 / divisor})")
    assert handle.keys() == []


@promise(needs=WRITES)
def test_a_transaction_reads_one_snapshot_and_loses_no_update(handle):
    handle.run("CREATE (:Item {k: 1, v: 10})")
    transaction = handle.begin()
    assert transaction.run(VALUE) == [[10]]
    handle.run("MATCH (n:Item {k: 1}) SET n.v = 20")
    assert transaction.run(VALUE) == [[10]]
    with refused(*CONFLICT):
        transaction.run("MATCH (n:Item {k: 1}) SET n.v = 11")
        transaction.commit()
    assert handle.value(VALUE) == 20


@promise(needs=WRITES, without={"embedded": "the package chooses the level for the whole database"})
def test_serializable_transactions_have_no_write_skew(handle):
    handle.run("CREATE (:Item {k: 1, v: 1}), (:Item {k: 2, v: 1})")
    first, second = handle.begin("serializable"), handle.begin("serializable")
    for transaction in (first, second):
        assert transaction.run("MATCH (n:Item) RETURN sum(n.v)") == [[2]]
    first.run("MATCH (n:Item {k: 1}) SET n.v = 0")
    first.commit()
    with refused(*CONFLICT):
        second.run("MATCH (n:Item {k: 2}) SET n.v = 0")
        second.commit()
    assert handle.value("MATCH (n:Item) RETURN sum(n.v)") == 1


@promise(needs=WRITES, without={"admin": "keeps all rights"})
def test_a_transaction_commits_only_what_its_user_still_may(handle):
    transaction = handle.begin()
    transaction.run("CREATE (:Item {k: 1})")
    denial = f"DENY CREATE ON GRAPH {handle.database} NODES Item"
    handle.deployment.administer(f"{denial} TO {handle.user}")
    try:
        with refused("Forbidden"):
            transaction.commit()
    finally:
        handle.deployment.administer(f"REVOKE {denial} FROM {handle.user}")
    assert handle.keys() == []
