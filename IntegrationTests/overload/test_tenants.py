"""One database takes all that it can get, and another one still gets its share."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from clients import Bolt, once, rows
from harness import PROGRAM, Instance, until

ENDLESS = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b WITH a WHERE a * b % 7 = 9 RETURN count(*)"
LONG = "UNWIND range(1, 1500) AS a UNWIND range(1, 1500) AS b WITH a WHERE a * b % 7 = 9 RETURN count(*)"
FILL = "UNWIND range(1, $count) AS i CREATE (:Doc {text: toString(i) + $body})"
MEBIBYTE = {"count": 1024, "body": "x" * 1024}
SETTINGS = {
    "martlet.memory.budget": "64M",
    "martlet.database.Small.memory": "8M",
    "martlet.database.small.query_timeout": "1s",
}


@pytest.fixture
def server(tmp_path):
    with Instance(PROGRAM, str(tmp_path), SETTINGS) as server:
        for name in ("noisy", "quiet", "small"):
            rows(server, f"CREATE DATABASE {name}")
        yield server


def hoard(connection, database):
    """Opens transactions of a mebibyte until one is refused. Returns their paths, and the refusal."""
    paths = []
    while True:
        answer = connection.ask(f"/db/{database}/query/v2/tx", {"statement": FILL, "parameters": MEBIBYTE})[1]
        if "errors" in answer:
            return paths, answer
        paths.append(f"/db/{database}/query/v2/tx/{json.loads(answer)['transaction']['id']}")


@pytest.mark.parametrize(("noisy", "quiet"), [("noisy", "neo4j"), ("neo4j", "quiet")])
def test_a_database_gets_its_share_of_a_full_budget(server, noisy, quiet):
    connection = server.connect()
    hoarded, refusal = hoard(connection, noisy)
    assert "martlet.memory.budget" in refusal
    # Alone it has had more than the half that it is sure of.
    shares = [
        line for line in connection.ask("/metrics")[1].splitlines() if f'memory_bytes{{database="{noisy}"' in line
    ]
    assert int(shares[0].split()[1]) > 40 << 20

    kept = []
    for _ in range(len(hoarded) // 3):
        answer = connection.ask(f"/db/{quiet}/query/v2/tx", {"statement": FILL, "parameters": MEBIBYTE})[1]
        assert "errors" not in answer, answer
        kept.append(f"/db/{quiet}/query/v2/tx/{json.loads(answer)['transaction']['id']}")
    until("the other one has paid for it", lambda: f"of the database {noisy}" in server.log())
    ended = [path for path in hoarded if "errors" in connection.ask(path, {"statement": "RETURN 1"})[1]]
    assert 0 < len(ended) <= len(hoarded) // 2
    assert all("errors" not in connection.ask(path, {"statement": "RETURN 1"})[1] for path in kept)


def test_a_database_gets_a_place_among_the_long_queries_of_another(server):
    with ThreadPoolExecutor(135) as pool:
        running = [pool.submit(once, Bolt, server, f"USE noisy {ENDLESS}") for _ in range(135)]
        try:
            refused = until("all places are taken", lambda: [one.result() for one in running if one.done()])
            assert "long queries run already" in refused[0].error
            assert rows(server, f"USE quiet {LONG}") == [[0]]
        finally:
            rows(server, "STOP DATABASE noisy")


def test_an_operator_limits_one_database(server):
    connection = server.connect()
    hoarded, refusal = hoard(connection, "small")
    assert 0 < len(hoarded) <= 8 and "martlet.database.<name>.memory" in refusal
    for path in hoarded:
        connection.ask(path + "/commit", {})
    assert "TransactionTimedOut" in once(Bolt, server, f"USE small {ENDLESS}").error
    assert len(hoard(connection, "quiet")[0]) > 2 * len(hoarded)
