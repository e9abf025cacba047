"""Which message gets which response, as the Bolt specification and Neo4j have it."""

import socket

import pytest
from conftest import ADDRESS
from harness.bolt import FAILURE, HELLO, IGNORED, PULL, RECORD, RESET, RUN, SUCCESS, message, pack, unpack

BEGIN, COMMIT, DISCARD, ROUTE, LOGON = 0x11, 0x12, 0x2F, 0x66, 0x6A
ALL = message(PULL, {"n": -1})


class Client:
    def __init__(self, proposal):
        self.socket = socket.create_connection(ADDRESS.split(":"), timeout=60)
        self.socket.sendall(bytes.fromhex("6060b017" + proposal).ljust(20, b"\0"))
        self.input = self.socket.makefile("rb")
        self.version = self.input.read(4).hex()

    def send(self, *requests):
        """The tags of all responses. `fields` has their contents."""
        self.socket.sendall(b"".join(requests))
        tags, self.fields = [], []
        while len(tags) - tags.count(RECORD) < len(requests):
            assert self.input.peek(1), f"closed after {self.fields}"
            body = b""
            while size := int.from_bytes(self.input.read(2), "big"):
                body += self.input.read(size)
            if body:
                tags.append(body[1])
                self.fields.append(unpack(body, 2)[0] if len(body) > 2 else None)
        return tags


def run(text, **settings):
    return message(RUN, text, {}, settings)


def run_with(value):
    """Returns a parameter that is given in PackStream."""
    body = b"\xb3\x10" + pack("RETURN $x") + b"\xa1\x81x" + value + b"\xa0"
    return len(body).to_bytes(2, "big") + body + b"\0\0"


@pytest.fixture
def client():
    client = Client("00000605")
    client.send(message(HELLO, {"user_agent": "test/1"}), message(LOGON, {"scheme": "none"}))
    with client.socket, client.input:
        yield client


def test_version_5_5_is_never_chosen():
    assert [Client(proposal).version for proposal in ("00000505", "00020505")] == ["00000000", "00000405"]


def test_an_empty_name_is_the_default_database(client):
    requests = [run("RETURN 1", db=""), ALL, message(ROUTE, {}, [], {"db": ""}), message(BEGIN, {"db": ""})]
    assert set(client.send(*requests)) == {SUCCESS, RECORD}


@pytest.mark.parametrize(
    "bad, word",
    [(run("RETURN 1", bookmarks=["junk"]), "bookmark"), (run_with(b"\xb3\x69\0\0" + pack("Mars/Base")), "Mars/Base")],
)
def test_a_bad_value_fails_in_its_turn_and_keeps_the_connection(client, bad, word):
    slow = run("UNWIND range(1, 100000) AS i RETURN count(i)")
    assert client.send(slow, ALL, bad, ALL) == [SUCCESS, RECORD, SUCCESS, FAILURE, IGNORED]
    assert word in client.fields[3]["message"]
    assert client.send(message(RESET)) == [SUCCESS]
    assert client.send(slow, ALL, run_with(b"\xc4")) == [SUCCESS, RECORD, SUCCESS, FAILURE]
    assert client.input.read() == b""


@pytest.mark.parametrize("zone", ["GMT+01:00", "UTC+02:00", "Z", "SystemV/EST5"])
def test_zones_of_java(client, zone):
    assert client.send(run_with(b"\xb3\x69\0\0" + pack(zone)), ALL) == [SUCCESS, RECORD, SUCCESS]


@pytest.mark.parametrize("count", [1, 12, 30])
def test_the_last_value_of_a_repeated_key_counts(client, count):
    entries = [(f"k{number % count}", number) for number in range(2 * count)]
    client.send(run_with(bytes([0xD8, len(entries)]) + b"".join(pack(k) + pack(v) for k, v in entries)), ALL)
    assert client.fields[1] == [dict(entries)]


@pytest.mark.parametrize("result, codes", [("count(n)", ["01N50", "00000"]), ("n", ["02000", "01N50"])])
def test_statuses_come_by_precedence(client, label, result, codes):
    client.send(run(f"MATCH (n:{label}) RETURN {result}"), ALL)
    assert [status["gql_status"] for status in client.fields[-1]["statuses"]] == codes


@pytest.mark.parametrize("ending", ["", "RETURN 1"])
@pytest.mark.parametrize("then, count", [(message(RESET), 0), (ALL, 1), (message(DISCARD, {"n": -1}), 1)])
def test_a_write_commits_only_when_its_result_is_asked_for(client, session, label, ending, then, count):
    assert client.send(run(f"CREATE (:{label}) {ending}")) == [SUCCESS]
    assert client.send(then)[-1] == SUCCESS
    assert session.run(f"MATCH (n:{label}) RETURN count(n)").value() == [count]


@pytest.mark.parametrize("first", [2, 3000])
def test_rows_come_before_the_error(client, first):
    for _ in range(2):
        query = run(f"UNWIND range({first}, -2, -1) AS x RETURN 1 / (x + 1), 2 / x, x")
        assert client.send(query, ALL) == [SUCCESS] + [RECORD] * first + [FAILURE]
        assert client.fields[-2] == [0, 2, 1]
        client.send(message(RESET))


def test_an_empty_transaction_has_a_bookmark(client):
    client.send(message(BEGIN, {}), message(COMMIT))
    assert client.fields[1]["bookmark"]


def test_system_updates_are_counted(client, label):
    create = f"CREATE USER {label} IF NOT EXISTS SET PASSWORD 'a long password'"
    for query, count in [(create, 1), (create, None), (f"DROP USER {label}", 1)]:
        client.send(run(query, db="system"), ALL)
        assert (client.fields[1]["db"], client.fields[1].get("stats", {}).get("system-updates")) == ("system", count)


def test_a_constraint_refuses_the_statement_and_not_the_commit(client, label):
    constraint = f"CREATE CONSTRAINT FOR (n:{label}) REQUIRE n.k IS UNIQUE"
    client.send(run(constraint), ALL, run(f"CREATE (:{label} {{k: 1}}), (:{label} {{k: 2}})"), ALL)
    swap = run(f"MATCH (n:{label}) SET n.k = 3 - n.k")
    for query in [
        constraint,
        f"CREATE (:{label} {{k: 1}})",
        f"UNWIND [5, 5] AS k CREATE (:{label} {{k: k}})",
        f"CREATE (n {{k: 1}}) SET n:{label}",
        f"MATCH (n:{label} {{k: 1}}) SET n.k = 2",
    ]:
        assert client.send(message(BEGIN, {}), run(query), ALL) == [SUCCESS, FAILURE, IGNORED]
        client.send(message(RESET))
    assert client.send(message(BEGIN, {}), swap, ALL, message(COMMIT)) == [SUCCESS] * 4


def test_the_timeout_of_the_client_has_its_own_code(client):
    tags = client.send(run("UNWIND range(1, 1000000000000) AS i RETURN count(i)", tx_timeout=50), ALL)
    assert client.fields[tags.index(FAILURE)]["code"].endswith("TransactionTimedOutClientConfiguration")


def test_clauses_behind_batches_see_the_last_one(session, label):
    session.run(f"CREATE (:{label})").consume()
    query = f"MATCH (u:{label}) UNWIND [1, 2] AS i CALL (u, i) {{ SET u.x = i }} IN TRANSACTIONS OF 1 ROW RETURN u.x"
    assert session.run(query).value() == [2, 2]
