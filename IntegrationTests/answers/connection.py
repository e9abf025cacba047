"""A Bolt connection of a chosen version, message by message."""

import socket

from harness.bolt import RECORD
from packstream import unpack

MAGIC = bytes.fromhex("6060b017")
# Versions from 6 on are chosen from a list that the server sends.
MANIFEST = bytes.fromhex("000001ff")
AGENT = {"user_agent": "answers/1", "bolt_agent": {"product": "answers/1"}}
NO_LOGIN = {"scheme": "none"}
# Only a server that hangs reaches this, however busy the machine is.
PATIENCE_SECONDS = 300


class VersionRefused(ConnectionError):
    pass


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.input.close()
        self.socket.close()

    def agree_on(self, major, minor):
        version = bytes([0, 0, minor, major])
        self.send(MAGIC + (MANIFEST if major > 5 else version) + bytes(12))
        chosen = self.read(4)
        if chosen == MANIFEST:
            [offer_count] = self.read(1)
            # The offers, and a byte of capabilities.
            self.read(4 * offer_count + 1)
            self.send(version + b"\0")
        elif chosen != version:
            raise VersionRefused(f"Bolt {major}.{minor} is refused")

    def send(self, data):
        self.socket.sendall(data)

    def read(self, count):
        data = self.input.read(count)
        if len(data) < count:
            raise ConnectionError("the server has closed the connection")
        return data

    def next_message(self):
        body = b""
        size = int.from_bytes(self.read(2))
        # Empty chunks before a message keep the connection alive.
        while size or not body:
            chunk = self.read(size + 2)
            body += chunk[:-2]
            size = chunk[-2] << 8 | chunk[-1]
        return body

    def response(self):
        """The rows that one request is answered with, and the tag and the metadata of the message that ends them."""
        rows = []
        while True:
            body = self.next_message()
            tag = body[1]
            field = unpack(body, 2)[0] if len(body) > 2 else {}
            if tag != RECORD:
                return rows, tag, field
            rows.append(field)
