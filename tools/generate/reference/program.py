"""What the program says of itself: its help, its settings, and a server's description of its API and its metrics."""

import json
import os
import shutil
import socket
import subprocess
import tempfile
import time
import urllib.request


def output(program, *words):
    done = subprocess.run([program, *words], check=True, stdout=subprocess.PIPE, universal_newlines=True)
    return done.stdout


def commands(program):
    """The help of the program and all its subcommands, as Swift's argument parser gives it."""
    return json.loads(output(program, "--experimental-dump-help"))["command"]


class Server:
    """A cluster of one member in a directory of its own, so that it has every metric that there is."""

    def __init__(self, program):
        self.directory = tempfile.mkdtemp(prefix="martlet-docs.")
        coordinator = "127.0.0.1:%d" % _free_port()
        settings = {
            "org.neo4j.server.database.mode": "HA",
            "org.neo4j.server.database.location": os.path.join(self.directory, "data/graph.db"),
            "org.neo4j.server.webserver.port": "0",
            "org.neo4j.server.webserver.https.enabled": "false",
            "ha.server_id": "1",
            "ha.server": "127.0.0.1:0",
            "ha.coordinator": coordinator,
            "ha.coordinators": coordinator,
            "online_backup_port": "0",
        }
        words = [word for item in settings.items() for word in ("--set", "=".join(item))]
        self.log = os.path.join(self.directory, "log")
        with open(self.log, "w") as log:
            self.process = subprocess.Popen([program, "server", "console", *words], stdout=log, stderr=log)
        self.address = self._wait()

    def _wait(self):
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline and self.process.poll() is None:
            with open(self.log) as log:
                ready = [line.split()[1] for line in log if line.startswith("ready ")]
            if ready:
                return ready[0]
            time.sleep(0.05)
        with open(self.log) as log:
            text = log.read()
        self.close()
        raise RuntimeError("the server did not begin to serve:\n" + text)

    def get(self, path):
        with urllib.request.urlopen(self.address + path, timeout=30) as answer:
            return answer.read().decode()

    def close(self):
        self.process.terminate()
        self.process.wait(30)
        shutil.rmtree(self.directory, ignore_errors=True)


def _free_port():
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return free.getsockname()[1]
