"""What a release responded over Bolt: records byte for byte, and the fields of summaries."""

import json
import os
import socket

from harness.bolt import FAILURE, HELLO, PULL, RECORD, RESET, RUN, message, unpack

from .common import Server

NAME = "bolt.json"
BEGIN, COMMIT, ROUTE, LOGON = 0x11, 0x12, 0x66, 0x6A
VERSIONS = [(4, 4), (5, 0), (5, 8)]
QUERIES = [
    "CREATE p = (a:Part {number: 1})-[r:IN {count: 2}]->(:Part:Whole {sizes: [1.5, 2.0]}) RETURN a, r, p",
    "RETURN null, true, -17, 9007199254740993, 0.1, 'é😀', [1, ['a']], {k: {l: 1}}",
    "RETURN date('2020-02-29'), localtime('10:30:01.5'), time('10:30+01:00'), localdatetime('2020-02-29T10:30')",
    "RETURN datetime('2020-02-29T10:30+01:00'), datetime('2020-07-01T10:30[Europe/Berlin]'), duration('P1M2DT3.5S')",
    "RETURN point({x: 1, y: 2}), point({longitude: 1, latitude: 2, height: 3})",
    "CREATE CONSTRAINT part FOR (n:Part) REQUIRE n.number IS UNIQUE",
    "SHOW CONSTRAINTS YIELD name, type, labelsOrTypes, properties",
    "CREATE (:Part {number: 1})",
    "MATCH (n:Part {number: 1}) SET n.name = 'bolt', n:Named RETURN n.name",
    "MATCH (n:Missing) RETURN n",
    "RETURN $missing",
    "RETURN (",
]
# Of other fields only the presence counts: their values are times, addresses and prose.
STABLE = {"fields", "type", "stats", "db", "code", "neo4j_code", "gql_status", "has_more", "server"}


def _receive(stream):
    body = b""
    while (size := int.from_bytes(stream.read(2), "big")) or not body:
        assert size or stream.peek(1), "the server has closed the connection"
        body += stream.read(size)
    return body


def _exchange(stream, *requests):
    """The records, and the fields of all summaries."""
    stream.write(b"".join(requests))
    stream.flush()
    response, tags = {"records": []}, []
    while len(tags) < len(requests):
        body = _receive(stream)
        if body[1] == RECORD:
            response["records"].append(body.hex())
            continue
        tags.append(body[1])
        fields = unpack(body, 2)[0] if len(body) > 2 else {}
        if body[1] == FAILURE:
            response = {}
        response |= {key: value if key in STABLE else "present" for key, value in fields.items()}
    if FAILURE in tags:
        _exchange(stream, message(RESET))
    return response


def _conversation(address, version):
    host, port = address.split(":")
    with socket.create_connection((host, int(port)), 60) as connection, connection.makefile("rwb") as stream:
        connection.sendall(bytes.fromhex("6060b017") + bytes([0, 0, version[1], version[0]]) + bytes(12))
        yield "handshake", {"version": stream.read(4).hex()}
        hello = message(HELLO, {"user_agent": "released/1", "scheme": "none", "bolt_agent": {"product": "released/1"}})
        yield "HELLO", _exchange(stream, hello, *[message(LOGON, {"scheme": "none"})] * (version >= (5, 1)))
        yield "ROUTE", _exchange(stream, message(ROUTE, {}, [], {}))
        pull = message(PULL, {"n": -1})
        for text in QUERIES:
            yield text, _exchange(stream, message(RUN, text, {}, {}), pull)
        write = message(RUN, "CREATE (n:Part {number: $n}) RETURN n.number", {"n": 2}, {})
        yield "a transaction", _exchange(stream, message(BEGIN, {}), write, pull, message(COMMIT))


def responses(case):
    found = {}
    for major, minor in VERSIONS:
        store = os.path.join(case.directory, f"bolt-{major}.{minor}.db")
        with Server(case.program, store) as server:
            for name, response in _conversation(server.bolt_address, (major, minor)):
                found[f"{major}.{minor} {name}"] = response
    return found


def check(case, file):
    now = responses(case)
    return [
        f"{name}: {key} is {json.dumps(now[name].get(key))} in place of {json.dumps(value)}"
        for name, response in case.release.json(file).items()
        for key, value in response.items()
        if now[name].get(key) != value
    ]
