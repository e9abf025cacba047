"""A cluster on loopback whose members can be cut off from each other. Their coordinators stay connected."""

import contextlib
import glob
import os
import socket
import threading

from harness import Members


def owns(pid, port, target):
    """Whether a process has the connection from this port to that address."""
    remote = f"{socket.inet_aton(target[0])[::-1].hex().upper()}:{target[1]:04X}"
    with open("/proc/net/tcp") as table:
        rows = [row for row in map(str.split, table) if row[1].endswith(f":{port:04X}") and row[2] == remote]
    wanted = {f"socket:[{row[9]}]" for row in rows}
    for path in glob.glob(f"/proc/{pid}/fd/*"):
        with contextlib.suppress(OSError):
            if os.readlink(path) in wanted:
                return True
    return False


def end(*sockets):
    for one in sockets:
        with contextlib.suppress(OSError):
            one.shutdown(socket.SHUT_RDWR)


class LinkedMembers(Members):
    """Each member is known by another address than it listens at. Threads pass on what arrives there."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.cuts, self.connections, self.listeners, self.lock = set(), [], [], threading.Lock()
        for number, member in enumerate(self, 1):
            host, port = f"127.0.1.{number}", int(member.settings["ha.server"].split(":")[1])
            member.configure({"ha.server": f"{host}:{port}", "ha.listen_address": "127.0.0.1"})
            for one in (port, member.backup):
                self.listeners.append(socket.create_server((host, one)))
                threading.Thread(target=self.accept, args=(self.listeners[-1], member), daemon=True).start()

    def accept(self, listener, target):
        address = listener.getsockname()
        with contextlib.suppress(OSError):
            while True:
                near, (_, port) = listener.accept()
                sources = [one for one in self if one.process and owns(one.process.pid, port, address)]
                self.connect(near, frozenset([target, *sources]), address[1])

    def connect(self, near, pair, port):
        far = socket.socket()
        with self.lock:
            if pair in self.cuts or far.connect_ex(("127.0.0.1", port)):
                return near.close(), far.close()
            self.connections.append((pair, near, far))
        for ends in ((near, far), (far, near)):
            ends[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=self.pass_on, args=ends, daemon=True).start()

    @staticmethod
    def pass_on(source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                target.sendall(data)
        end(source, target)

    def cut(self, one, other):
        with self.lock:
            self.cuts.add(frozenset([one, other]))
            for pair, *sockets in self.connections:
                if pair in self.cuts:
                    end(*sockets)

    def __exit__(self, *_):
        super().__exit__()
        end(*self.listeners)
        for one in self.listeners + [one for _, *sockets in self.connections for one in sockets]:
            one.close()
