"""Clients of each interface that send large requests quickly, and keep only the start of a large answer."""

import gzip
import http.client
import json
import re
import socket
import struct
from dataclasses import dataclass

from harness import bolt

BEGIN, COMMIT = 0x11, 0x12
KEPT_BYTES = 1 << 16
# No request of these tests takes so long, even on slow processors.
PATIENCE_SECONDS = 300

# What a server may answer when it has no room or no time. None of them changes data.
REFUSALS = re.compile(
    "MemoryPoolOutOfMemoryError|TransactionOutOfMemoryError|Overloaded|NoThreadsAvailable|TransactionTooLarge|TransactionTimedOut"
    "|LockAcquisitionTimeout|DeadlockDetected|Transaction.Outdated|did not end within its time limit"
)


@dataclass
class Answer:
    # The code and the message; empty after a success.
    error: str = ""
    # None when there are too many to keep.
    rows: list | None = None

    @property
    def is_refusal(self):
        return bool(REFUSALS.search(self.error))


class Repeated(list):
    """A list of one value, which is packed once."""

    def __init__(self, value, count):
        super().__init__([value] * count)


def pack(value):
    if isinstance(value, Repeated) and value:
        return b"\xd6" + struct.pack(">I", len(value)) + pack(value[0]) * len(value)
    if isinstance(value, dict):
        return b"\xda" + struct.pack(">I", len(value)) + b"".join(pack(k) + pack(v) for k, v in value.items())
    return bytes([value]) if type(value) is int and 0 <= value < 128 else bolt.pack(value)


def to_json(value):
    if isinstance(value, Repeated) and value:
        element = to_json(value[0])
        return "[" + (element + ",") * (len(value) - 1) + element + "]"
    if isinstance(value, list):
        return "[" + ",".join(map(to_json, value)) + "]"
    if isinstance(value, dict) and any(isinstance(inner, (list, dict)) for inner in value.values()):
        return "{" + ",".join(f"{json.dumps(key)}:{to_json(inner)}" for key, inner in value.items()) + "}"
    return json.dumps(value, separators=",:")


class Bolt:
    def __init__(self, server):
        self.socket = socket.create_connection(("127.0.0.1", server.bolt), PATIENCE_SECONDS)
        self.input = self.socket.makefile("rb")
        self.socket.sendall(bytes.fromhex("6060b017 00000404 00000000 00000000 00000000"))
        assert self.input.read(4) == b"\0\0\4\4"
        assert not self.exchange((bolt.HELLO, {"user_agent": "overload/1", "scheme": "none"})).error

    def run(self, text, parameters=None, milliseconds=None):
        extra = {"tx_timeout": milliseconds} if milliseconds else {}
        return self.exchange((bolt.RUN, text, parameters or {}, extra), (bolt.PULL, {"n": -1}))

    def begin(self, mode):
        return self.exchange((BEGIN, {"mode": mode}))

    def commit(self):
        return self.exchange((COMMIT,))

    def send(self, tag, *fields):
        body = memoryview(bytes([0xB0 + len(fields), tag]) + b"".join(map(pack, fields)))
        chunks = (body[start : start + 0xFFFF] for start in range(0, len(body), 0xFFFF))
        self.socket.sendall(b"".join(struct.pack(">H", len(chunk)) + chunk for chunk in chunks) + b"\0\0")

    def receive(self):
        """The start of the next message, and the length of all of it."""
        start, length = b"", 0
        while (size := struct.unpack(">H", self.input.read(2))[0]) or not length:
            chunk = self.input.read(size)
            start += chunk if length < KEPT_BYTES else b""
            length += size
        return start, length

    def exchange(self, *requests):
        answer, received, summaries = Answer(rows=[]), 0, 0
        try:
            for request in requests:
                self.send(*request)
            while summaries < len(requests):
                message, length = self.receive()
                received += length
                summaries += message[1] != bolt.RECORD
                if message[1] == bolt.FAILURE:
                    answer.error = "{code}: {message}".format(**bolt.unpack(message, 2)[0])
                elif message[1] == bolt.RECORD:
                    answer.rows = answer.rows + [bolt.unpack(message, 2)[0]] if received < KEPT_BYTES else None
        except (OSError, struct.error) as error:
            return Answer(f"no answer: {error}")
        if answer.error:
            self.exchange((bolt.RESET,))
        return answer

    def close(self):
        self.input.close()
        self.socket.close()


class QueryAPI:
    path = "/db/neo4j/query/v2"
    is_compressed = False
    accept = "application/json"

    def __init__(self, server):
        self.connection = http.client.HTTPConnection("127.0.0.1", server.http, timeout=PATIENCE_SECONDS)

    def body(self, text, parameters):
        return {"statement": text, "parameters": parameters}

    def read(self, text):
        return json.loads(text)

    def answer(self, document):
        errors = document.get("errors")
        return Answer("{code}: {message}".format(**errors[0])) if errors else Answer(rows=self.rows(document))

    def rows(self, document):
        return document["data"]["values"]

    def run(self, text, parameters=None, milliseconds=None):
        body = to_json(self.body(text, parameters or {})).encode()
        fields = {"Content-Type": "application/json", "Accept": self.accept, "Max-Execution-Time": milliseconds or 0}
        if self.is_compressed:
            body, fields["Content-Encoding"] = gzip.compress(body, 1), "gzip"
        try:
            self.connection.request("POST", self.path, body, fields)
            response = self.connection.getresponse()
            start = response.read(KEPT_BYTES)
            while response.read(1 << 20):
                start = None
        except (OSError, http.client.HTTPException) as error:
            return Answer(f"no answer: {error!r}")
        if start is None and response.status < 300:
            return Answer()
        # What is refused before it reaches its route is plain JSON, whatever the client has asked for.
        is_as_asked = response.getheader("Content-Type") == self.accept
        return self.answer(self.read(start) if is_as_asked else json.loads(start))

    def close(self):
        self.connection.close()


class CompressedQueryAPI(QueryAPI):
    is_compressed = True


class Transactional(QueryAPI):
    path = "/db/neo4j/tx/commit"

    def body(self, text, parameters):
        return {"statements": [super().body(text, parameters)]}

    def rows(self, document):
        return [entry["row"] for entry in document["results"][0]["data"]]


class QueryLines(QueryAPI):
    accept = "application/jsonl"

    def read(self, text):
        events = [json.loads(line) for line in text.splitlines()]
        values = [event["_body"] for event in events if event["$event"] == "Record"]
        errors = [error for event in events if event["$event"] == "Error" for error in event["_body"]]
        return {"data": {"values": values}, "errors": errors}


class Jolt(Transactional):
    accept = "application/vnd.neo4j.jolt-v2"

    def read(self, text):
        events = [json.loads(line) for line in text.splitlines()]
        data = [{"row": event["data"]} for event in events if "data" in event]
        errors = [error for event in events if "error" in event for error in event["error"]["errors"]]
        return {"results": [{"data": data}], "errors": errors}


INTERFACES = [Bolt, Bolt, Bolt, QueryAPI, CompressedQueryAPI, QueryLines, Transactional, Jolt]


def once(interface, server, *request):
    """The answer to one request on a connection of its own."""
    try:
        client = interface(server)
    except OSError as error:
        return Answer(f"no connection: {error}")
    try:
        return client.run(*request)
    finally:
        client.close()


def rows(server, text, /, **parameters):
    """The rows of a statement that must succeed."""
    answer = once(Bolt, server, text, parameters)
    assert not answer.error, (text, answer.error, server.log()[-2000:])
    return answer.rows
