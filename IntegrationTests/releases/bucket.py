"""An encrypted backup in a bucket, with a followed log, as a release left it."""

import contextlib
import datetime
import http.server
import json
import pathlib
import re
import subprocess
import threading
import urllib.parse

from faults.cluster import wait_until

from .common import Server, environment, run

NAME = "bucket-with-log"


class ObjectStore(http.server.BaseHTTPRequestHandler):
    """As much of S3 as small backups need, over a directory."""

    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def serve(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        with self.server.lock:
            status, response = self.respond(body)
        self.send_response(status)
        self.send_header("Content-Length", len(response))
        self.end_headers()
        self.wfile.write(response)

    do_GET = do_PUT = do_DELETE = serve

    def respond(self, body):
        url = urllib.parse.urlsplit(self.path)
        query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        path = self.server.root / urllib.parse.unquote(url.path).lstrip("/")
        if "uploads" in query:
            return 200, b"<ListMultipartUploadsResult></ListMultipartUploadsResult>"
        if "list-type" in query:
            return 200, _listing(path, query["prefix"])
        if self.command == "PUT":
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(body)
            return 200, b""
        if not path.exists():
            return 404, b"<Error><Code>NoSuchKey</Code></Error>"
        if self.command == "DELETE":
            path.unlink()
            return 200, b""
        return 200, path.read_bytes()

    def log_message(self, *_):
        pass


def _listing(bucket, prefix):
    entries = ""
    for file in sorted(bucket.rglob("*")):
        key, facts = str(file.relative_to(bucket)), file.stat()
        if file.is_file() and key.startswith(prefix):
            time = datetime.datetime.fromtimestamp(int(facts.st_mtime), datetime.timezone.utc).isoformat()
            entries += (
                f"<Contents><Key>{key}</Key><Size>{facts.st_size}</Size><LastModified>{time}</LastModified></Contents>"
            )
    return f"<ListBucketResult>{entries}</ListBucketResult>".encode()


class Bucket(contextlib.AbstractContextManager):
    """Serves the objects in a directory, which also has their encryption key."""

    URL = "s3://objects/graph"

    def __init__(self, case, root):
        self.program, self.directory, self.root = case.program, pathlib.Path(case.directory), root
        self.http = http.server.ThreadingHTTPServer(("127.0.0.1", 0), ObjectStore)
        self.http.root, self.http.lock, self.http.handle_error = root, threading.Lock(), lambda *_: None
        threading.Thread(target=self.http.serve_forever, args=[0.02], daemon=True).start()
        endpoint = f"http://127.0.0.1:{self.http.server_port}"
        self.options = ["--s3-endpoint", endpoint, "--encryption-key", str(root / "key")]

    def __exit__(self, *_):
        self.http.shutdown()
        self.http.server_close()

    def backup_words(self, server):
        source, work = "single://" + server.backup_address, str(self.directory / "work")
        return [self.program, "backup", "--from", source, "--to", self.URL, "--work-dir", work, *self.options]

    def follow(self, server, numbers):
        """Creates a node for each number while a follower runs. Returns the transactions."""
        follower = subprocess.Popen(
            [*self.backup_words(server), "--follow"], env=environment(), stderr=subprocess.DEVNULL
        )
        transactions = []
        try:
            for number in numbers:
                server.client.cypher("CYPHER 9 CREATE (:Followed {number: $number})", {"number": number})
                transactions.append(server.get("/hastatus").json["last"]["tx"])
                wait_until("the log is in the bucket", lambda: self._followed() >= transactions[-1])
        finally:
            follower.kill()
            follower.wait()
        return transactions

    def _followed(self):
        texts = [file.read_text() for file in self.directory.glob("work/**/follow.prom")]
        return max((int(re.search(r"last_transaction (\d+)", text)[1]) for text in texts), default=0)

    def restore(self, name, *words):
        store = str(self.directory / name)
        run(self.program, "restore", "--from", self.URL, "--to", store, *self.options, *words)
        return store


def record(case):
    """Returns the directory to keep."""
    root = pathlib.Path(case.directory, NAME)
    root.mkdir()
    (root / "key").write_text("0123456789abcdef" * 4 + "\n")
    with Bucket(case, root) as bucket, Server(case.program, f"{case.directory}/followed.db") as server:
        server.client.cypher("CYPHER 9 CREATE (:Followed {number: 0})")
        run(*bucket.backup_words(server), "--full", "--keep", "3")
        (root / "transactions.json").write_text(json.dumps(bucket.follow(server, [1, 2, 3])))
    for lock in root.glob("objects/graph/locks/*"):
        lock.unlink()
    return str(root)


def check(case, file):
    """Restores to each transaction, also after this build has continued the log and added a generation."""
    root = pathlib.Path(case.release.unpack(file, case.directory))
    transactions = json.loads((root / "transactions.json").read_text())
    found = []
    with Bucket(case, root) as bucket:
        with Server(case.program, bucket.restore("latest.db")) as server:
            transactions += bucket.follow(server, [4, 5])
            run(*bucket.backup_words(server), "--incremental", "--keep", "3")
        for last, transaction in enumerate(transactions, 1):
            store = bucket.restore(f"{transaction}.db", "--to-transaction", str(transaction))
            query = "MATCH (n:Followed) WITH n ORDER BY n.number RETURN collect(n.number) AS numbers"
            numbers = json.loads(run(case.program, "shell", "--format", "json", "--path", store, query))["numbers"]
            if numbers != list(range(last + 1)):
                found.append(f"restored to transaction {transaction}: the numbers are {numbers}, not 0 to {last}")
    return found
