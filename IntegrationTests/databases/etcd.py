"""A cluster that has etcd for its coordinators."""

import contextlib
import subprocess

from harness import PROGRAM, Members, free_ports


@contextlib.contextmanager
def with_etcd(directory):
    """Running members, and the process of their etcd."""
    client, peer = (f"127.0.0.1:{port}" for port in free_ports(2))
    words = ["etcd", "--data-dir", directory / "etcd", "--initial-cluster", f"default=http://{peer}"]
    words += ["--listen-client-urls", f"http://{client}", "--advertise-client-urls", f"http://{client}"]
    words += ["--listen-peer-urls", f"http://{peer}", "--initial-advertise-peer-urls", f"http://{peer}"]
    members = Members(PROGRAM, str(directory))
    for member in members:
        del member.settings["ha.coordinator"]
        member.configure({"ha.coordination": "etcd", "ha.coordinators": client})
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as etcd:
        try:
            with members:
                yield members, etcd
        finally:
            etcd.kill()
