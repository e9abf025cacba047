"""`martlet import --to` as a process."""

import contextlib
import fcntl
import json
import os
import subprocess

from harness import PROGRAM, until
from recordings import Session

QUICK = {"org.neo4j.server.webserver.https.enabled": "false", "martlet.security.password_cost": 10}


class Follower:
    def __init__(self, directory, data, address, *words, **variables):
        self.words = [PROGRAM, "import", "--json", "--neo4j", data, "--to", address, *words]
        self.notes = directory / "follower.log"
        self.scratch = directory / "scratch"
        self.scratch.mkdir(exist_ok=True)
        self.environment = os.environ | {"TMPDIR": str(self.scratch)} | variables
        self.process = None

    def start(self, *words):
        with self.notes.open("a") as notes:
            self.process = subprocess.Popen(
                [*self.words, "--follow", *words], stdout=subprocess.PIPE, stderr=notes, env=self.environment
            )
        return self

    def kill(self):
        self.process.kill()
        self.process.communicate()

    def until(self, what, find):
        """While it runs."""
        until(what, lambda: self.process.poll() is not None or find())
        assert self.process.poll() is None, self.notes.read_text()

    def until_following(self):
        count = lambda: self.notes.read_text().count("following: transaction")
        self.until("it follows", count)

    def ended(self):
        """Its exit code, and all that it has told."""
        output = self.process.communicate(timeout=60)[0].decode()
        return self.process.returncode, self.notes.read_text() + output

    def finish(self, *words):
        """The report, or the error."""
        command = [*self.words, "--finish", *words]
        done = subprocess.run(command, capture_output=True, text=True, env=self.environment, timeout=120)
        assert (done.returncode in (0, 3)) == bool(done.stdout), done.stderr
        return json.loads(done.stdout) if done.stdout else done.stderr.rpartition("martlet: error: ")[2]

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        if self.process.returncode is None:
            self.kill()


def status(server):
    """Phase and transaction, of a server without logins; None while it does not answer, or has no migration."""
    with contextlib.suppress(OSError), Session(server.bolt) as session:
        return next(iter(session.ask("CALL martlet.migration.status() YIELD phase, transaction").get("rows", [])), None)


@contextlib.contextmanager
def held_by_neo4j(store):
    with open(store / "database_lock", "wb") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX)
        yield
