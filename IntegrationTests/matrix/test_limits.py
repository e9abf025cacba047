"""Time limits and cancellation."""

from concurrent.futures import ThreadPoolExecutor

from handle import WRITES, promise, refused
from harness import until

# Drivers get the second code.
TIMED_OUT = ("TransactionTimedOut", "TransactionTimedOutClientConfiguration")
# It writes first, and then takes longer than any test.
ENDLESS = "CREATE (:Item {k: 1}) WITH 1 AS one CALL apoc.util.sleep(3600000) RETURN one"
LISTED = "SHOW TRANSACTIONS YIELD transactionId, currentQuery WHERE currentQuery ENDS WITH $text RETURN transactionId"


@promise(needs=WRITES)
def test_a_time_limit_ends_a_statement_and_nothing_of_it_stays(handle):
    with refused(*TIMED_OUT):
        handle.run(ENDLESS, seconds=0.1)
    assert handle.keys() == []


@promise(needs=WRITES)
def test_a_time_limit_ends_a_wait_for_a_lock(handle):
    handle.run("CREATE (:Item {k: 1, v: 0})")
    holder = handle.begin()
    holder.run("MATCH (n:Item {k: 1}) SET n.v = 1")
    with refused(*TIMED_OUT):
        handle.run("MATCH (n:Item {k: 1}) SET n.v = 2", seconds=0.1)
    holder.commit()
    assert handle.value("MATCH (n:Item {k: 1}) RETURN n.v") == 1


@promise(needs=WRITES)
def test_a_user_finds_and_ends_their_own_statement(handle):
    client = handle.another_client()
    with ThreadPoolExecutor(1) as pool:
        # The limit only ends a test that has failed.
        running = pool.submit(client.run, ENDLESS, None, 50)
        [[name]] = until("it is listed", lambda: handle.run(LISTED, text=ENDLESS), 30)
        handle.run("TERMINATE TRANSACTION $name", name=name)
        # A cancelled statement has the code of a time limit.
        with refused(*TIMED_OUT) as caught:
            running.result()
    assert "cancelled" in caught.value.message
    assert handle.keys() == []
