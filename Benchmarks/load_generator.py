"""A closed-loop load generator for Bolt and PostgreSQL. One thread drives all connections, so both pay the same for it."""

from __future__ import annotations

import itertools
import select
import socket
import struct
import time
from typing import Callable, Iterator, NamedTuple

from harness.bolt import FAILURE, PULL, RECORD, RUN, BoltClient, message, messages

BEGIN, COMMIT = 0x11, 0x12
_PLACEHOLDER = 0x0123456789ABCDEF
_numbers = itertools.count(1)


class Step(NamedTuple):
    """One round trip. A new 64-bit number is put between the parts of the request."""

    parts: list[bytes]
    is_complete: Callable[[bytes], bool]


class Load(NamedTuple):
    connect: Callable[[int], socket.socket]
    steps: list[Step]


def _bolt_step(*requests: bytes) -> Step:
    def is_complete(data: bytes) -> bool:
        tags = [tag for tag, _ in messages(data) if tag != RECORD]
        if FAILURE in tags:
            raise RuntimeError(repr(data))
        return len(tags) == len(requests)

    return Step(b"".join(requests).split(_PLACEHOLDER.to_bytes(8, "big")), is_complete)


def bolt(ports: list[int], query: str, explicit: dict[str, object] | None = None) -> Load:
    """`explicit` are the fields of BEGIN, which goes with the query as in `execute_query`. `$k` is the number."""
    run = [message(RUN, query, {"k": _PLACEHOLDER}, {}), message(PULL, {"n": -1})]
    steps = (
        [_bolt_step(*run)]
        if explicit is None
        else [_bolt_step(message(BEGIN, explicit), *run), _bolt_step(message(COMMIT))]
    )
    return Load(lambda client: BoltClient("127.0.0.1", ports[client % len(ports)]).socket, steps)


def postgres(port: int, statement: str) -> Load:
    """Runs a prepared statement whose `$1` is the number."""

    def frame(tag: bytes, body: bytes) -> bytes:
        return tag + struct.pack(">I", len(body) + 4) + body

    def is_ready(data: bytes) -> bool:
        if b"SERROR" in data or b"SFATAL" in data:
            raise RuntimeError(repr(data))
        return data.endswith(b"Z\0\0\0\5I")

    def connect(_: int) -> socket.socket:
        connection = socket.create_connection(("127.0.0.1", port))
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        parse = frame(b"P", b"s\0" + statement.encode() + b"\0" + struct.pack(">HI", 1, 20)) + frame(b"S", b"")
        for request in (frame(b"", b"\0\3\0\0user\0postgres\0\0"), parse):
            connection.sendall(request)
            data = b""
            while not is_ready(data):
                data += _receive(connection)
        return connection

    bind = frame(b"B", b"\0s\0" + struct.pack(">HHHIQH", 1, 1, 1, 8, _PLACEHOLDER, 0))
    request = bind + frame(b"E", bytes(5)) + frame(b"S", b"")
    return Load(connect, [Step(request.split(_PLACEHOLDER.to_bytes(8, "big")), is_ready)])


def _receive(connection: socket.socket) -> bytes:
    data = connection.recv(1 << 16)
    if not data:
        raise ConnectionError("the server has closed the connection")
    return data


def rate(load: Load, client_count: int, seconds: float) -> float:
    """Transactions per second."""
    count = 0

    def client(connection: socket.socket) -> Iterator[bool]:
        """Yields whenever it waits for a response."""
        nonlocal count
        while time.monotonic() < began + seconds:
            for parts, is_complete in load.steps:
                connection.sendall(next(_numbers).to_bytes(8, "big").join(parts))
                data = b""
                while not data or not is_complete(data):
                    yield True
                    data += _receive(connection)
            count += 1
        connection.close()

    clients = {connection.fileno(): client(connection) for connection in map(load.connect, range(client_count))}
    with select.epoll() as poll:
        began = time.monotonic()
        for descriptor, one in clients.items():
            poll.register(descriptor, select.EPOLLIN)
            next(one)
        while clients:
            for descriptor, _ in poll.poll():
                if not next(clients[descriptor], False):
                    del clients[descriptor]
    return count / (time.monotonic() - began)
