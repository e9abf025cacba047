"""Answers as an engine's name server does, from a file of hosts. It is silent on other names."""

import socket
import sys
from pathlib import Path

HEADER_LENGTH = 12

with socket.socket(type=socket.SOCK_DGRAM) as listener:
    listener.bind(("127.0.0.11", 53))
    while True:
        query, client = listener.recvfrom(512)
        end = query.index(0, HEADER_LENGTH) + 5
        name = query[HEADER_LENGTH + 1 : end - 5].decode()
        hosts = dict(reversed(line.split()) for line in Path(sys.argv[1]).read_text().splitlines())
        if name in hosts:
            is_for_ipv4 = query[end - 3] == 1
            header = query[:2] + bytes([0x81, 0x80, 0, 1, 0, is_for_ipv4, 0, 0, 0, 0])
            record = bytes([0xC0, HEADER_LENGTH, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4]) + socket.inet_aton(hosts[name])
            listener.sendto(header + query[HEADER_LENGTH:end] + record * is_for_ipv4, client)
