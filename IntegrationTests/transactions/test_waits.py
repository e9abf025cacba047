"""Every wait can be seen and ended. Locks time out only after 100 s here."""

import asyncio

import neo4j
import pytest
from harness import until
from harness.bolt import PULL, RESET, RUN, BoltClient, message

BEGIN = 0x11
WRITE = "MATCH (a:A) SET a.v = 2"


@pytest.fixture
def holder(db):
    transaction = db.begin(2)
    transaction.run("MATCH (a:A) SET a.v = 1").consume()
    return transaction


def write(db, at, explicit, timeout=None):
    if not explicit:
        return db.run(neo4j.Query(WRITE, timeout=timeout), at)
    with db.begin(at, timeout=timeout) as transaction:
        transaction.run(WRITE).consume()


@pytest.mark.parametrize("explicit", [True, False])
@pytest.mark.parametrize("at", [0, 1])
class TestABlockedWriter:
    def test_names_the_idle_holder_which_can_be_terminated(self, db, holder, at, explicit):
        (idle,) = db.listed(2)
        assert (idle["status"], idle["statusDetails"], idle["currentQuery"]) == ("Running", "idle", "")
        result = db.pool.submit(write, db, at, explicit)
        (blocked,) = db.blocked(at)
        assert blocked["status"].startswith("Blocked by: [" + idle["transactionId"])
        assert blocked["currentQuery"] == WRITE
        db.run("TERMINATE TRANSACTION $id", 2, id=idle["transactionId"])
        result.result(30)
        with pytest.raises(neo4j.exceptions.ClientError, match="TERMINATE"):
            holder.commit()
        assert db.run("MATCH (a:A) RETURN a.v") == [[2]]

    def test_can_be_terminated(self, db, holder, at, explicit):
        result = db.pool.submit(write, db, at, explicit)
        db.run("TERMINATE TRANSACTION $id", at, id=db.blocked(at)[0]["transactionId"])
        assert isinstance(result.exception(30), neo4j.exceptions.ClientError)
        holder.commit()
        assert db.run("MATCH (a:A) SET a.seen = 1 RETURN a.v") == [[1]]

    def test_keeps_its_time_limit(self, db, holder, at, explicit):
        assert "TransactionTimedOut" in db.pool.submit(write, db, at, explicit, 0.3).exception(30).code

    def test_ends_on_reset(self, db, holder, at, explicit):
        db.run("RETURN 1", at)
        with BoltClient("127.0.0.1", db.servers[at % len(db.servers)].bolt).socket as connection:
            connection.sendall(explicit * message(BEGIN, {}) + message(RUN, WRITE, {}, {}) + message(PULL, {"n": -1}))
            db.blocked(at)
            connection.sendall(message(RESET))
            db.blocked(at, 0)
            holder.commit()
            assert db.run("MATCH (a:A) SET a.seen = 1 RETURN a.v") == [[1]]

    def test_ends_with_its_connection(self, db, holder, at, explicit):
        async def leave():
            address = f"bolt://127.0.0.1:{db.servers[at % len(db.servers)].bolt}"
            async with neo4j.AsyncGraphDatabase.driver(address, telemetry_disabled=True) as driver:
                task = asyncio.create_task(driver.execute_query(WRITE) if explicit else driver.session().run(WRITE))
                await asyncio.to_thread(db.blocked, at)
                task.cancel()
                await asyncio.wait([task])

        db.run("RETURN 1", at)
        asyncio.run(leave())
        db.blocked(at, 0)
        holder.commit()
        assert db.run("MATCH (a:A) SET a.seen = 1 RETURN a.v") == [[1]]


def test_an_idle_reader_is_listed_until_it_ends(db):
    with db.begin(default_access_mode="READ") as reader:
        reader.run("MATCH (n) RETURN n").consume()
        assert [row["statusDetails"] for row in db.listed()] == ["idle"]
    until("it is gone", lambda: db.listed() == [])


def test_planning_ends_at_the_time_limit_and_on_terminate(db):
    slow = " ".join(f"CREATE (n{number}:A) WITH *" for number in range(990)) + " RETURN 1"
    assert "TransactionTimedOut" in db.pool.submit(db.run, neo4j.Query(slow, timeout=0.2)).exception(20).code
    result = db.pool.submit(db.run, slow)
    db.run("TERMINATE TRANSACTION $id", id=until("it is listed", db.listed)[0]["transactionId"])
    assert isinstance(result.exception(20), neo4j.exceptions.ClientError)
