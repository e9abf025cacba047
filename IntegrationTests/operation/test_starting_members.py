"""Cluster commands beside a member that has just started: it answers, but has not read the list of members yet.

That lasts a fraction of a second, so these members are scripts.
"""

import contextlib
import http.server
import json
import subprocess
import threading

from harness import PROGRAM


class ScriptedMember(http.server.ThreadingHTTPServer):
    """Answers /hastatus with its statuses in turn, and with the last one from then on."""

    def __init__(self, server_id):
        super().__init__(("127.0.0.1", 0), Handler)
        self.server_id = server_id
        self.address = f"127.0.0.1:{self.server_port}"
        self.statuses = []

    def next_status(self):
        status = self.statuses.pop(0) if len(self.statuses) > 1 else self.statuses[0]
        return {"mode": "HA", "server_id": self.server_id, "read_only": False, **status}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer(200, self.server.next_status())

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(202 if "query" in self.path else 200, {})

    def answer(self, code, body):
        text = json.dumps(body).encode()
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def scripted_members():
    """A master, a slave, and what the master says while the slave's drain is held."""
    with ScriptedMember(1) as master, ScriptedMember(2) as slave:
        listed = [
            {"id": 1, "http_address": master.address, "drain_held": False},
            {"id": 2, "http_address": slave.address, "drain_held": True},
        ]
        master.statuses = [{"role": "master", "master": True, "readable": True, "members": listed}]
        for member in (master, slave):
            threading.Thread(target=member.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield master, slave, listed
        finally:
            for member in (master, slave):
                member.shutdown()


def cluster(seed, *words):
    command = [PROGRAM, "cluster", *words, "--from", seed.address]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


STARTING = {"role": "slave", "readable": False, "members": []}


def test_the_end_of_a_drain_is_reported_when_the_member_serves():
    with scripted_members() as (master, slave, listed):
        serving = {"role": "slave", "readable": True, "members": listed}
        slave.statuses = [STARTING] * 5 + [serving]
        assert cluster(master, "drain", "2", "--undo") == "member 2 serves again\n"
        assert slave.statuses == [serving]


def test_a_member_that_is_down_is_not_said_to_serve():
    with scripted_members() as (master, slave, _):
        slave.shutdown()
        slave.server_close()
        assert cluster(master, "drain", "2", "--undo").startswith("member 2 is no longer drained, but does not serve")


def test_a_member_that_knows_no_others_yet_is_not_taken_for_the_cluster():
    with scripted_members() as (_, slave, listed):
        slave.statuses = [STARTING] * 3 + [{"role": "slave", "readable": False, "members": listed}]
        assert [view["server_id"] for view in json.loads(cluster(slave, "status", "--json"))] == [1, 2]
