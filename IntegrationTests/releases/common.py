"""What all checks use: a release's directory, a server of its own, questions with their right answers."""

import json
import os
import re
import signal
import subprocess
import tarfile

from faults.client import Broken, Client, Unreachable
from harness import ROOT, Instance

HERE = os.path.join(ROOT, "Tests", "Released")
# What is too large for the project: the programs themselves.
SHARED = os.path.join(os.path.dirname(ROOT), "shared", "released")


class Failed(Exception):
    """Something did not do what it should; says what."""


class LeftOut(Exception):
    """A check cannot be made here; says why."""


class Release:
    """A directory of what one release wrote and offered."""

    def __init__(self, directory):
        self.directory = directory
        self.name = os.path.basename(directory)

    def path(self, name):
        return os.path.join(self.directory, name)

    def version(self) -> list[int]:
        return [int(number) for number in self.text("version.txt").split(".")]

    def files(self, start, end):
        return sorted(name for name in os.listdir(self.directory) if name.startswith(start) and name.endswith(end))

    def shared(self, name):
        """A file that may lie beside the project, or None."""
        for path in (self.path(name), os.path.join(SHARED, self.name, name)):
            if os.path.exists(path):
                return path
        return None

    def json(self, name):
        with open(self.path(name)) as file:
            return json.load(file)

    def text(self, name):
        with open(self.path(name)) as file:
            return file.read()

    def unpack(self, name, directory):
        """Unpacks an archive that holds one directory; returns where that is now."""
        with tarfile.open(self.path(name)) as archive:
            # Older versions of Python have no filters.
            archive.extraction_filter = getattr(tarfile, "data_filter", None)
            archive.extractall(directory)
            return os.path.join(directory, archive.getnames()[0].split("/")[0])


def environment():
    """Without what would change a server's configuration, and with credentials for the checks' own object store."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("MARTLET_", "AWS_"))}
    return kept | {
        "AWS_ACCESS_KEY_ID": "released",
        "AWS_SECRET_ACCESS_KEY": "released",
        "AWS_EC2_METADATA_DISABLED": "true",
    }


def run(program, *words, code=0):
    """Runs the program; its standard output. Another exit code than the one expected is a failure."""
    outcome = subprocess.run([program, *words], capture_output=True, text=True, timeout=120, env=environment())
    if outcome.returncode != code:
        raise Failed(
            f"martlet {' '.join(words)}: exit code {outcome.returncode} in place of {code}: "
            f"{outcome.stdout[-600:]}{outcome.stderr[-600:]}"
        )
    return outcome.stdout


class Server(Instance):
    """An instance on a given store, started at once. `with` requires a graceful shutdown."""

    def __init__(self, program, store, *settings):
        own = {"org.neo4j.server.database.location": store, "org.neo4j.server.webserver.https.enabled": "false"}
        super().__init__(program, store + "-server", own | dict(setting.split("=", 1) for setting in settings))
        self.address, self.backup_address = f"127.0.0.1:{self.http}", f"127.0.0.1:{self.backup}"
        self.environment = environment()
        super().__enter__()
        self.client = Client("127.0.0.1", self.http, timeout=60)

    def is_checkpointed(self):
        metrics = self.get("/metrics").body.decode()
        values = dict(re.findall(r"^martlet_(applied|checkpointed)_transaction (\d+)$", metrics, re.M))
        return values["applied"] == values["checkpointed"]

    def get(self, path):
        answer = self.client.request("GET", path)
        if answer.status != 200:
            raise Failed(f"GET {path}: {answer.status} {answer.body[:300]!r}")
        return answer

    def kill(self):
        self.end(signal.SIGKILL)

    def __enter__(self):
        return self

    def __exit__(self, kind, error, trace):
        self.client.close()
        self.process.send_signal(signal.SIGTERM)
        try:
            code = self.process.wait(20)
        except subprocess.TimeoutExpired:
            self.kill()
            code = "no end within 20 s of TERM"
        if code != 0 and kind is None or isinstance(error, (Broken, Unreachable)):
            raise Failed(f"{error or 'after its work'}: the server ended with {code}: {self.log()[-1000:]}") from None


def ask(client, questions):
    """Asks one after the other; what is answered otherwise than it should be.

    A question has a `query` for Cypher, or a `path` and a `body` to post, and may have `headers`; `status` is the right
    one, and `answer`, if there is one, has the fields that the answer must have.
    """
    found = []
    for question in questions:
        if "query" in question:
            answer = client.cypher(question["query"], headers=question.get("headers"))
        else:
            body = json.dumps(question["body"]).encode()
            answer = client.request("POST", question["path"], body, question.get("headers"))
        if answer.status != question["status"]:
            found.append(
                f"{question['name']}: status {answer.status} in place of {question['status']}: "
                f"{answer.body[:300].decode(errors='replace')}"
            )
            continue
        for field, right in question.get("answer", {}).items():
            given = answer.json.get(field)
            # 1 is not 1.0 and not true.
            if json.dumps(given, sort_keys=True) != json.dumps(right, sort_keys=True):
                found.append(f"{question['name']}: {field} is {_short(given)} in place of {_short(right)}")
    return found


def _short(value):
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) < 400 else text[:400] + "…"
