"""`--from-bolt` from a scripted server, for what Neo4j does and Martlet does not."""

import contextlib
import socket
import threading

from conftest import Import
from harness.bolt import HELLO, PULL, RECORD, RUN, SUCCESS, message, pack, unpack

ROUTE = 0x66
# A date and time in a zone that nobody knows. It takes the place of a string of its length.
ZONED = b"\xb3\x69\0\0" + pack("Mars/Base")
PLACE = "#" * (len(ZONED) - len(pack("")))
TABLES = {
    "labels(e)": [{"id": 7, "properties": {"at": PLACE, "all": [PLACE], "k": 1}, "labels": ["A"]}],
    "SHOW USERS": [{"user": "ada", "roles": None}],
}


@contextlib.contextmanager
def server(tables=(), writer=None, is_silent=False):
    """Yields its address, and the requests that it gets."""
    requests = []

    def serve():
        with listener.accept()[0] as client:
            client.recv(20, socket.MSG_WAITALL)
            client.sendall(b"\0\0\0\5")
            rows = []
            while size := int.from_bytes(client.recv(2, socket.MSG_WAITALL), "big"):
                body = client.recv(size + 2, socket.MSG_WAITALL)
                tag, fields, summary = body[1], unpack(body, 0)[0], {}
                requests.append((tag, fields))
                if tag == HELLO:
                    summary = {"hints": {"connection.recv_timeout_seconds": 1 if is_silent else 120}}
                elif is_silent:
                    continue
                elif tag == ROUTE:
                    summary = {"rt": {"servers": [{"role": "WRITE", "addresses": [writer]}]}}
                elif tag == RUN:
                    rows = next((tables[words] for words in tables if words in fields[0]), [])
                    summary = {"fields": list(rows[0]) if rows else []}
                elif tag == PULL:
                    client.sendall(b"".join(message(RECORD, row.values()) for row in rows).replace(pack(PLACE), ZONED))
                client.sendall(message(SUCCESS, summary))

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        yield f"127.0.0.1:{listener.getsockname()[1]}", requests


def test_a_silent_server_is_given_up(tmp_path):
    with server(is_silent=True) as (address, _):
        assert "nothing for 1 s" in Import(tmp_path, "--from-bolt", address).error


def test_the_routing_table_leads_to_the_database(tmp_path):
    with server(TABLES) as (writer, _), server(writer=writer) as (router, requests):
        assert Import(tmp_path, "--from-bolt", f"neo4j://{router}", "--database", "films").counts == (1, 0)
    assert requests[0][1][0]["routing"] == {"address": router}
    assert requests[1] == (ROUTE, [{"address": router}, [], {"db": "films"}])


def test_unknown_zones_are_reported_and_community_users_are_administrators(tmp_path):
    with server(TABLES) as (address, _):
        done = Import(tmp_path, "--from-bolt", address)
    with done.served(password="of the new server") as new:
        assert new.ask("MATCH (n:A) RETURN properties(n)") == [[{"k": 1}]]
        assert "admin" in dict(new.ask("SHOW USERS YIELD user, roles"))["ada"]
    zoned = [entry["what"] for entry in done.report["left_out"] if "Mars/Base" in entry["why"]]
    assert zoned == ["the property `at` of node 7", "the property `all` of node 7"]
