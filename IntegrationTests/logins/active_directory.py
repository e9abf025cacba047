"""A server of LDAP that takes any password, and sends the groups of its one user in ranges, as Active Directory does."""

import re
import socketserver
import threading
import time

BIND, SEARCH = 0x60, 0x63
BOUND, ENTRY, DONE = 0x61, 0x64, 0x65
TEXT, SEQUENCE, SET = 0x04, 0x30, 0x31
RANGE_LENGTH = 1500


def encoded(tag, *parts):
    body = b"".join(parts)
    return bytes([tag, 0x84]) + len(body).to_bytes(4, "big") + body


SUCCESS = b"\x0a\x01\x00" + encoded(TEXT) + encoded(TEXT)


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        while len(head := self.rfile.read(2)) == 2:
            length = head[1] if head[1] < 0x80 else int.from_bytes(self.rfile.read(head[1] & 0x7F), "big")
            request = self.rfile.read(length)
            # Sessions are short, so the number of a message has one byte.
            self.wfile.write(b"".join(encoded(SEQUENCE, request[:3], answer) for answer in self.answers(request[3:])))

    def answers(self, request):
        if request[0] == BIND:
            time.sleep(self.server.delay)
            return [encoded(BOUND, SUCCESS)]
        if request[0] != SEARCH:
            return []
        asked = re.search(rb"range=(\d+)", request)
        first, groups = int(asked[1]) if asked else 0, self.server.groups
        end = first + RANGE_LENGTH
        name = f"memberOf;range={first}-{end - 1 if end < len(groups) else '*'}".encode()
        values = encoded(SET, *(encoded(TEXT, group.encode()) for group in groups[first:end]))
        attributes = [] if first and self.server.withholds else [encoded(SEQUENCE, encoded(TEXT, name), values)]
        return [
            encoded(ENTRY, encoded(TEXT, b"CN=Ada,DC=example"), encoded(SEQUENCE, *attributes)),
            encoded(DONE, SUCCESS),
        ]


class ActiveDirectory(socketserver.ThreadingTCPServer):
    daemon_threads, request_queue_size = True, 64
    # Whether it sends only the first range, and the seconds that a bind takes.
    withholds, delay = False, 0

    def __init__(self, groups):
        super().__init__(("127.0.0.1", 0), Handler)
        self.groups = groups
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def settings(self, mapping):
        return {
            "dbms.security.authentication_providers": "ldap,native",
            "dbms.security.ldap.host": f"127.0.0.1:{self.server_address[1]}",
            "dbms.security.ldap.authorization.group_to_role_mapping": mapping,
        }
