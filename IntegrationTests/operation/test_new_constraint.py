"""Writes at a slave whose index is not ready, although the master has put the constraint into force."""

import contextlib
import os
import time
from concurrent.futures import ThreadPoolExecutor

import neo4j
import pytest
from harness import PROGRAM, Members, until

INSERT = "CREATE (:Item {key: $key})"


def obstacle(member):
    """A directory here fails the checkpoint that ends the population of an index. The member tries again."""
    return f"{member.store}/manifest.new"


def obstruct(member):
    """False while a checkpoint has a file there."""
    with contextlib.suppress(FileExistsError):
        os.mkdir(obstacle(member))
    return os.path.isdir(obstacle(member))


@pytest.fixture
def slave(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members:
        master, slave = members.master().connect(), members.slave()
        until("the obstacle is there", lambda: obstruct(slave))
        master.rows(INSERT, key="taken")
        master.rows("CREATE CONSTRAINT FOR (n:Item) REQUIRE n.key IS UNIQUE")
        master.rows("CALL db.awaitIndexes()")
        slave.connect().rows("CALL martlet.pullUpdates()")
        assert slave.connect().rows("SHOW INDEXES YIELD state") == [["POPULATING"]]
        yield slave


def over_http(slave, key):
    slave.connect().rows(INSERT, key=key)


def over_bolt(slave, key):
    with neo4j.GraphDatabase.driver(f"bolt://{slave.bolt_address}") as driver, driver.session() as session:
        session.run(INSERT, key=key).consume()


def in_a_transaction(slave, key):
    with neo4j.GraphDatabase.driver(f"bolt://{slave.bolt_address}") as driver, driver.session() as session:
        with session.begin_transaction() as transaction:
            transaction.run(INSERT, key=key).consume()


def in_batches(slave, key):
    with neo4j.GraphDatabase.driver(f"bolt://{slave.bolt_address}") as driver, driver.session() as session:
        session.run(f"UNWIND [1] AS row CALL () {{ {INSERT} }} IN TRANSACTIONS", key=key).consume()


WAYS = [over_http, over_bolt, in_a_transaction, in_batches]


def test_writes_wait_for_the_index_and_are_checked_then(slave):
    http = slave.connect()
    with ThreadPoolExecutor(2 * len(WAYS)) as pool:
        fresh = [pool.submit(way, slave, way.__name__) for way in WAYS]
        duplicates = [pool.submit(way, slave, "taken") for way in WAYS]
        writes = fresh + duplicates

        def all_wait():
            listed = http.rows(
                "SHOW TRANSACTIONS YIELD currentQuery WHERE NOT currentQuery STARTS WITH 'CYPHER 9 SHOW'"
            )
            return len(listed) >= len(writes) or any(write.done() for write in writes)

        until("all writes wait", all_wait)
        http.rows("CREATE (:Other)")
        assert [write.exception() for write in writes if write.done()] == []
        os.rmdir(obstacle(slave))
    assert [write.exception() for write in fresh] == [None] * len(fresh)
    for write in duplicates:
        assert "ConstraintValidationFailed" in str(write.exception())
    keys = [key for (key,) in http.rows("MATCH (n:Item) RETURN n.key")]
    assert sorted(keys) == sorted(["taken", *(way.__name__ for way in WAYS)])


def test_the_wait_ends_with_the_timeout_for_locks(slave):
    slave.connect().rows("CALL dbms.setConfigValue('martlet.lock.timeout', '300ms')")
    for way in WAYS:
        start = time.monotonic()
        with pytest.raises((AssertionError, neo4j.exceptions.TransientError), match="still being populated"):
            way(slave, "late")
        assert time.monotonic() - start >= 0.3, way.__name__
    assert slave.connect().rows("MATCH (n:Item) RETURN n.key") == [["taken"]]
