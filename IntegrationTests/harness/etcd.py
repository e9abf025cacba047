"""An etcd in the place of a cluster's coordinators."""

import contextlib
import subprocess
from collections.abc import Iterator
from pathlib import Path

from .servers import Members, free_ports


@contextlib.contextmanager
def etcd_for(members: Members, directory: Path) -> Iterator["subprocess.Popen[bytes]"]:
    """Starts one, and has the members use it from their next start on."""
    client, peer = (f"127.0.0.1:{port}" for port in free_ports(2))
    words = ["etcd", "--data-dir", str(directory / "etcd"), "--initial-cluster", f"default=http://{peer}"]
    words += ["--listen-client-urls", f"http://{client}", "--advertise-client-urls", f"http://{client}"]
    words += ["--listen-peer-urls", f"http://{peer}", "--initial-advertise-peer-urls", f"http://{peer}"]
    for member in members:
        del member.settings["ha.coordinator"]
        member.configure({"ha.coordination": "etcd", "ha.coordinators": client})
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as etcd:
        try:
            yield etcd
        finally:
            etcd.kill()
