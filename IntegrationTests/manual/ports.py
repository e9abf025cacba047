"""Exchanges the ports and addresses that pages and configurations name for ports of the kernel's choice on loopback."""

import re
import socket

PLACE = re.compile(r"((?:\d+(?:\.\d+){2}\.(?:\d+|\$\w+)|localhost|_address=):|(?<![a-z])port[ =])(\d{4,5})\b")
MACHINE = re.compile(r"\b10\.0\.0\.")
# What commands and configurations use that name no port: HTTPS, HAProxy, and for five members HTTP, coordinator,
# replication, backup, Bolt.
USUAL = [7473, 7480, 7481, 7686, *(first + index for first in (7474, 5001, 6001, 6362, 7687) for index in range(5))]
ADDRESS = re.compile(r"(?<![\w.])(\d+\.\d+\.\d+\.\d+)(?![\w.])|https?://([A-Za-z][\w.-]*)")


class Ports:
    """Ports that stay bound, though not listened at, for as long as the object lives, so that nobody else gets them."""

    def __init__(self, texts):
        named = {int(port) for text in texts for _, port in PLACE.findall(text)}
        self.held, self.numbers = [], {}
        for port in sorted(named | set(USUAL)):
            holder = socket.socket()
            # A server that sets the same option may listen there nevertheless.
            holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            holder.bind(("0.0.0.0", 0))
            self.held.append(holder)
            self.numbers[port] = holder.getsockname()[1]

    def close(self):
        for holder in self.held:
            holder.close()

    def exchange(self, text):
        """Machines 10.0.0.N become addresses of loopback, where each may have the same ports."""
        text = MACHINE.sub("127.0.0.", text)
        text = PLACE.sub(lambda found: found[1] + str(self.numbers[int(found[2])]), text)
        for line in text.split("\n"):
            left = set(map(int, re.findall(r"\b\d{4,5}\b", line))) & (self.numbers.keys() - set(self.numbers.values()))
            if left and not line.lstrip().startswith("#"):
                raise ValueError(f"a port that is not exchanged: {line}")
        return text


def strangers(text):
    """Hosts in commands that are not this machine."""
    found = [address or name for address, name in ADDRESS.findall(MACHINE.sub("127.0.0.", text))]
    return [host for host in found if not re.match(r"127\.|0\.0\.0\.0$|localhost$", host)]
