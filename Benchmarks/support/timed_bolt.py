"""A client for Bolt 5 that keeps its own work out of the time of a query: it packs before, and unpacks afterwards.

Unlike `harness.bolt.BoltClient` it can send many requests at once, time limits and datetimes.
"""

import socket
import struct
import time
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from harness.bolt import FAILURE, HELLO, PULL, RECORD, RESET, RUN, message, pack, unpack

BEGIN, COMMIT = 0x11, 0x12
PULL_ALL: bytes = message(PULL, {"n": -1})
HANDSHAKE = bytes.fromhex("6060b017 00000005 00000000 00000000 00000000")
CHUNK_BYTE_COUNT = 0xFFFF
END_OF_MESSAGE = b"\0\0"
PATIENCE_SECONDS = 600

Rows = list[Any]


class Refused(Exception):
    """An engine has answered with an error."""


@dataclass
class DateTime:
    """A parameter in UTC."""

    epoch_seconds: int


def _pack_parameter(value: object) -> bytes:
    if isinstance(value, DateTime):
        # A structure of three fields: seconds, nanoseconds, and the offset of the zone.
        return b"\xb3I" + pack(value.epoch_seconds) + b"\0\0"
    return pack(value)


def query_request(text: str, parameters: Mapping[str, object], limit_seconds: float | None = None) -> bytes:
    """RUN and PULL, which get a summary each."""
    body = bytes([0xB3, RUN]) + pack(text)
    body += struct.pack(">BI", 0xDA, len(parameters))
    for name, value in parameters.items():
        body += pack(name) + _pack_parameter(value)
    body += pack({"tx_timeout": int(limit_seconds * 1000)} if limit_seconds else {})
    chunks = [body[start : start + CHUNK_BYTE_COUNT] for start in range(0, len(body), CHUNK_BYTE_COUNT)]
    framed = b"".join(struct.pack(">H", len(chunk)) + chunk for chunk in chunks)
    return framed + END_OF_MESSAGE + PULL_ALL


class TimedBolt:
    # Of the last exchange: the time from the first byte sent to the last one received, and the last summary.
    seconds: float
    summary: dict[str, Any]

    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._input = self.socket.makefile("rb")
        self.socket.sendall(HANDSHAKE)
        self._input.read(4)
        self.exchange(message(HELLO, {"user_agent": "snb/1", "scheme": "none"}), 1)

    def _receive(self) -> bytes:
        """The body of the next message. Its second byte is its tag."""
        body = b""
        while True:
            head = self._input.read(2)
            if len(head) < 2:
                raise ConnectionError("the server closed the connection")
            if head == END_OF_MESSAGE and body:
                return body
            body += self._input.read(head[0] << 8 | head[1])

    def exchange(self, request: bytes, summary_count: int) -> Rows:
        bodies = []
        began = time.perf_counter()
        self.socket.sendall(request)
        while summary_count:
            body = self._receive()
            bodies.append(body)
            if body[1] != RECORD:
                summary_count -= 1
        self.seconds = time.perf_counter() - began

        rows = []
        for body in bodies:
            content, _ = unpack(body, 2)
            if body[1] == RECORD:
                rows.append(content)
            elif body[1] == FAILURE:
                self.exchange(message(RESET), 1)
                raise Refused(f"{content.get('code')}: {content.get('message')}")
            else:
                self.summary = content
        return rows

    def ask(self, text: str, parameters: Mapping[str, object] | None = None, limit: float | None = None) -> Rows:
        return self.exchange(query_request(text, parameters or {}, limit), 2)
