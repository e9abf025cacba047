"""Lets a Python process reach the server of this run, and nothing else; IntegrationTests/run applications puts it before every tool.

Suites that expect their server at localhost:7687 reach it as well. What else a process tries to reach is refused, and
written to the file that MARTLET_STRANGERS names.
"""

import os
import socket

HOST, PORT = os.environ["MARTLET_BOLT"].rsplit(":", 1)
HERE = ("localhost", "127.0.0.1", HOST)
connect, find = socket.socket.connect, socket.getaddrinfo


def note(address):
    with open(os.environ["MARTLET_STRANGERS"], "a") as file:
        file.write(f"{address}\n")


def connect_here(self, address):
    if self.family == socket.AF_INET6:
        # Of localhost, clients try IPv4 next.
        raise ConnectionRefusedError(f"not the server of this run: {address}")
    if self.family == socket.AF_INET:
        if address[0] not in HERE or address[1] not in (7687, int(PORT)):
            note(address)
            raise ConnectionRefusedError(f"not the server of this run: {address}")
        address = (HOST, int(PORT))
    return connect(self, address)


def find_here(host, *rest, **named):
    if host not in (None, "", "::1", *HERE):
        note(host)
        raise socket.gaierror(f"not the server of this run: {host}")
    return find(host, *rest, **named)


socket.socket.connect, socket.getaddrinfo = connect_here, find_here
