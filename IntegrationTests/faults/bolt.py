"""Explicit transactions over Bolt."""

from __future__ import annotations

from typing import Any

from harness.bolt import FAILURE, PULL, RECORD, RUN, BoltClient, BoltError, message, unpack

BEGIN, COMMIT = 0x11, 0x12
PORT = 7687


class Connection:
    """After an error, close it."""

    def __init__(self, host: str, timeout: float = 15) -> None:
        self.socket = BoltClient(host, PORT).socket
        self.socket.settimeout(timeout)
        self.reader = self.socket.makefile("rb")

    def close(self) -> None:
        self.reader.close()
        self.socket.close()

    def begin(self, level: str) -> None:
        self._exchange(message(BEGIN, {"tx_metadata": {"martlet.isolation": level}}))

    def commit(self) -> None:
        self._exchange(message(COMMIT))

    def run(self, query: str, **parameters: Any) -> list[list[Any]]:
        return self._exchange(message(RUN, query, parameters, {}), message(PULL, {"n": -1}))

    def _exchange(self, *requests: bytes) -> list[list[Any]]:
        self.socket.sendall(b"".join(requests))
        rows, left = [], len(requests)
        while left:
            body = self._message()
            content = unpack(body, 2)[0]
            if body[1] == FAILURE:
                raise BoltError(f"{content['code']}: {content['message']}")
            if body[1] == RECORD:
                rows.append(content)
            else:
                left -= 1
        return rows

    def _message(self) -> bytes:
        body = b""
        while True:
            header = self.reader.read(2)
            if len(header) < 2:
                raise ConnectionError("the server has closed the connection")
            if header == b"\0\0" and body:
                return body
            body += self.reader.read(int.from_bytes(header, "big"))
