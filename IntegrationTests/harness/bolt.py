"""As much of Bolt as it takes to ask a server and to read its rows: no TLS, no transactions of the client's own."""

import socket
import struct

RUN, PULL, HELLO, RESET, SUCCESS, RECORD, IGNORED, FAILURE = 0x10, 0x3F, 0x01, 0x0F, 0x70, 0x71, 0x7E, 0x7F


class BoltError(Exception):
    pass


def pack(value):
    """PackStream's bytes of a value."""
    if value is None:
        return b"\xc0"
    if isinstance(value, bool):
        return b"\xc3" if value else b"\xc2"
    if isinstance(value, int):
        return b"\xcb" + struct.pack(">q", value)
    if isinstance(value, float):
        return b"\xc1" + struct.pack(">d", value)
    if isinstance(value, str):
        text = value.encode()
        return b"\xd2" + struct.pack(">I", len(text)) + text
    if isinstance(value, dict):
        return b"\xda" + struct.pack(">I", len(value)) + b"".join(pack(k) + pack(v) for k, v in value.items())
    return b"\xd6" + struct.pack(">I", len(value)) + b"".join(pack(item) for item in value)


def unpack(data, at):
    """The value that begins at a byte, and where the next one begins."""
    mark = data[at]
    at += 1
    if mark < 0x80 or mark >= 0xF0:
        return mark if mark < 0x80 else mark - 256, at
    if mark in (0xC0, 0xC2, 0xC3):
        return {0xC0: None, 0xC2: False, 0xC3: True}[mark], at
    if mark == 0xC1:
        return struct.unpack_from(">d", data, at)[0], at + 8
    if 0xC8 <= mark <= 0xCB:
        size = 1 << (mark - 0xC8)
        return int.from_bytes(data[at : at + size], "big", signed=True), at + size
    if mark >= 0xCC:
        size = 1 << (mark & 3)
        count, kind = int.from_bytes(data[at : at + size], "big"), mark & 0xFC
        at += size
    else:
        count, kind = mark & 15, {0x80: 0xD0, 0x90: 0xD4, 0xA0: 0xD8, 0xB0: 0xDC}[mark & 0xF0]
    if kind == 0xCC:
        return bytes(data[at : at + count]), at + count
    if kind == 0xD0:
        return data[at : at + count].decode(), at + count
    if kind == 0xDC:
        at += 1
    items = []
    for _ in range(count * 2 if kind == 0xD8 else count):
        item, at = unpack(data, at)
        items.append(item)
    return (dict(zip(items[::2], items[1::2])) if kind == 0xD8 else items), at


def message(tag, *fields):
    body = bytes([0xB0 + len(fields), tag]) + b"".join(pack(field) for field in fields)
    parts = [body[start : start + 0xFFFF] for start in range(0, len(body), 0xFFFF)]
    return b"".join(struct.pack(">H", len(part)) + part for part in parts) + b"\0\0"


def messages(data):
    """Tag and body of each message of whole chunks."""
    at, body = 0, b""
    while at < len(data):
        size = int.from_bytes(data[at : at + 2], "big")
        at += 2
        if size:
            body += data[at : at + size]
            at += size
        elif body:
            yield body[1], body
            body = b""


class BoltClient:
    def __init__(self, host, port, login=None):
        self.socket = socket.create_connection((host, port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.sendall(bytes.fromhex("6060b017 00000404 00000000 00000000 00000000"))
        if self.socket.recv(4) != b"\0\0\4\4":
            raise BoltError(f"{host}:{port} does not speak Bolt 4.4")
        token = {"scheme": "basic", "principal": login[0], "credentials": login[1]} if login else {"scheme": "none"}
        self.rows(self.exchange(message(HELLO, {"user_agent": "questions/1"} | token), 1))

    def exchange(self, request, answers):
        """The bytes of all answers. They are complete when the last message is the summary of the last request; its rows are
        not looked at, so that this costs what a fast client needs."""
        self.socket.sendall(request)
        data = bytearray()
        while True:
            part = self.socket.recv(1 << 20)
            if not part:
                raise BoltError("the server has closed the connection")
            data += part
            # The server sends empty chunks to keep the connection alive.
            while data.startswith(b"\0\0"):
                del data[:2]
            if data.endswith(b"\0\0") and self.summaries(data) >= answers:
                return bytes(data)

    @staticmethod
    def summaries(data):
        """1 if the only message is a summary, 2 if another one is the last."""
        # A summary is short: its beginning is found from the end. Before it stands the end of another message, or nothing.
        for size in range(2, min(len(data) - 3, 4096)):
            start = len(data) - 2 - size
            if int.from_bytes(data[start - 2 : start], "big") == size and data[start + 1] in (
                SUCCESS,
                FAILURE,
                IGNORED,
            ):
                if start == 2:
                    return 1
                if data[start - 4 : start - 2] == b"\0\0":
                    return 2
        return 0

    def rows(self, data):
        rows = []
        for tag, body in messages(data):
            if tag == RECORD:
                rows.append(unpack(body, 2)[0])
            elif tag == FAILURE:
                error = unpack(body, 2)[0]
                self.exchange(message(RESET), 1)
                raise BoltError(f"{error['code']}: {error['message']}")
        return rows

    def ask(self, text, parameters):
        """The answer's bytes, for `rows`."""
        return self.exchange(message(RUN, text, parameters, {}) + message(PULL, {"n": -1}), 2)
