"""Browsers on the Bolt port: Bolt within a WebSocket, and the discovery document."""

import http.client
import json
import socket
import struct

import pytest
from conftest import ADDRESS
from harness.bolt import HELLO, PULL, RECORD, RUN, BoltClient, message, messages, unpack

# The key and its proof are the example of RFC 6455.
UPGRADE = (
    b"GET / HTTP/1.1\r\nHost: a\r\nConnection: keep-alive, Upgrade\r\nUpgrade: websocket\r\n"
    b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"
)


class WebSocket:
    def __init__(self):
        self.socket = socket.create_connection(ADDRESS.split(":"), timeout=20)
        self.socket.sendall(UPGRADE)
        self.input = self.socket.makefile("rb")
        assert b" 101 " in self.input.readline()
        assert http.client.parse_headers(self.input)["Sec-WebSocket-Accept"] == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="

    def sendall(self, payload, announced=None):
        self.socket.sendall(struct.pack(">BBQI", 0x82, 0xFF, announced or len(payload), 0) + payload)

    def recv(self, _=None):
        kind, length = self.input.read(2)
        assert kind == 0x82 and length > 0
        if length >= 126:
            length = int.from_bytes(self.input.read(2 if length == 126 else 8), "big")
        return self.input.read(length)


class Browser(BoltClient):
    def __init__(self):
        self.socket = WebSocket()
        self.socket.sendall(bytes.fromhex("6060b017 00000404").ljust(20, b"\0"))
        assert self.socket.recv() == b"\0\0\4\4"
        self.rows(self.exchange(message(HELLO, {"user_agent": "test/1", "scheme": "none"}), 1))


@pytest.mark.parametrize("length", [1, 3 << 20])
def test_a_query_fits_in_one_frame(length):
    response = Browser().exchange(message(RUN, "RETURN $s", {"s": "x" * length}, {}) + message(PULL, {"n": -1}), 2)
    assert [len(unpack(body, 2)[0][0]) for tag, body in messages(response) if tag == RECORD] == [length]


def test_large_frames_need_a_login():
    client = WebSocket()
    try:
        client.sendall(bytes(2 << 20), announced=8 << 20)
        is_closed = client.input.read() == b""
    except ConnectionError:
        is_closed = True
    assert is_closed


@pytest.mark.parametrize("method, status", [("GET", 200), ("HEAD", 200), ("DELETE", 405)])
def test_plain_http_gets_the_discovery_document(method, status):
    connection = http.client.HTTPConnection(ADDRESS, timeout=60)
    connection.request(method, "/")
    response = connection.getresponse()
    assert response.status == status
    if method == "GET":
        assert json.load(response)["bolt_direct"] == f"bolt://{ADDRESS}"
