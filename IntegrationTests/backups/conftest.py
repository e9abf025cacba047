"""Backups in directories, buckets and pipes. IntegrationTests/run backups runs these tests."""

import contextlib
import http.client
import http.server
import json
import logging
import os
import re
import subprocess
import threading
import time
import types

import boto3
import botocore.auth
import botocore.awsrequest
import botocore.credentials
import pytest
from harness import PROGRAM, until
from moto.server import ThreadedMotoServer


class Backups:
    """The backups of one server or cluster in one place."""

    def __init__(self, directory, path=None, options=()):
        self.directory, self.path, self.options = directory, path or directory / "backups", list(options)
        self.source = self.process = None

    def words(self, *more):
        return [PROGRAM, "backup", "--from", self.source, "--to", self.path, *self.options, *more]

    def run(self, *more):
        """The summary with the notes, or the error."""
        done = subprocess.run(self.words("--json", *more), capture_output=True, text=True, timeout=120)
        return done.stderr if done.returncode else json.loads(done.stdout) | {"notes": done.stderr}

    def make(self, keep=9):
        summary = self.run("--incremental", "--fallback-full", "--keep", str(keep))
        assert isinstance(summary, dict), summary
        return summary

    def follow(self, *more):
        self.kill()
        self.process = subprocess.Popen(self.words("--follow", *more))

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def catch_up(self, server):
        """Returns the last transaction."""
        last = json.loads(server.connect().ask("/hastatus")[1])["last"]["tx"]
        metrics = lambda: [
            *self.directory.glob("backups/log/follow.prom"),
            *self.directory.glob("cache/*/*/follow.prom"),
        ]
        until("the log is complete", lambda: any(int(file.read_text().split()[3]) >= last for file in metrics()))
        return last

    def restore(self, *more, **options):
        """The summary, or the error."""
        self.restored = self.directory / f"restored{time.monotonic_ns()}"
        words = [
            PROGRAM,
            "restore",
            "--json",
            "--from",
            self.path,
            "--to",
            self.restored,
            *self.options,
            *map(str, more),
        ]
        done = subprocess.run(words, capture_output=True, **options)
        assert self.restored.exists() == (done.returncode == 0)
        return done.stderr.decode() if done.returncode else json.loads(done.stdout)


def ask(path, statement, *more):
    words = [PROGRAM, "shell", "--format", "json", "--path", path, *more, statement]
    return list(json.loads(subprocess.run(words, capture_output=True, check=True).stdout).values())


class Gate(http.server.BaseHTTPRequestHandler):
    """Stands before moto. It checks signatures as botocore makes them, and brings about what a test asks for."""

    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

    def serve(self):
        store = self.server.store
        self.body = self.rfile.read(int(self.headers["Content-Length"]))
        store.requests.append(f"{self.command} {self.path}")
        if store.is_down:
            return self.hang_up()
        if not self.is_signed():
            return self.refuse(403, "SignatureDoesNotMatch")
        if store.fault(self):
            return
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", store.moto_port)) as moto:
            moto.request(self.command, self.path, self.body, dict(self.headers))
            answer = moto.getresponse()
            body = answer.read()
        if store.is_down:
            return self.hang_up()
        self.answer(answer.status, body, {name: answer.headers[name] for name in ["ETag"] if name in answer.headers})

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def is_signed(self):
        self.key, region, names, signature = re.search(
            r"Credential=(\w+)/\d+/([^/]+)/s3/aws4_request, SignedHeaders=(\S+), Signature=(\w+)",
            self.headers["authorization"],
        ).groups()
        headers = {name: self.headers[name] for name in names.split(";")}
        request = botocore.awsrequest.AWSRequest(self.command, f"http://{headers['host']}{self.path}", headers)
        request.context["timestamp"] = headers["x-amz-date"]
        signer = botocore.auth.S3SigV4Auth(
            botocore.credentials.Credentials(self.key, f"secret/{self.key}"), "s3", region
        )
        return signature == signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)

    def answer(self, status, body, headers=()):
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **dict(headers)}.items():
            self.send_header(name, value)
        with contextlib.suppress(OSError):
            self.end_headers()
            self.wfile.write(body)

    def refuse(self, status, code):
        self.answer(status, f"<Error><Code>{code}</Code><Message>as the test wants</Message></Error>".encode())
        return True

    def hang_up(self):
        self.close_connection = True
        return True

    def log_message(self, *_):
        pass


@pytest.fixture(scope="session")
def moto_port():
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
    server.start()
    yield server.get_host_and_port()[1]
    server.stop()


@pytest.fixture
def store(tmp_path, moto_port, monkeypatch):
    """A new bucket. `fault` sees each request first, and returns True when it has answered."""
    store = types.SimpleNamespace(moto_port=moto_port, is_down=False, fault=lambda gate: False, requests=[])
    store.name = f"bucket{time.monotonic_ns()}"
    store.log_on = lambda key: (tmp_path / "credentials").write_text(
        f"[other]\naws_access_key_id=x\n[default]\naws_access_key_id = {key}\r\naws_secret_access_key=secret/{key}\n"
    )
    store.log_on("first")
    gate = store.gate = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Gate)
    gate.store, gate.handle_error = store, lambda *_: None
    threading.Thread(target=gate.serve_forever, args=[0.02], daemon=True).start()
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    (tmp_path / "config").write_text(f"[default]\nregion=eu-west-1\nendpoint_url=http://127.0.0.1:{gate.server_port}\n")
    monkeypatch.setenv("AWS_CONFIG_FILE", str(tmp_path / "config"))
    monkeypatch.setenv("AWS_SHARED_CREDENTIALS_FILE", str(tmp_path / "credentials"))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    direct = boto3.Session("direct", "direct", region_name="us-east-1")
    store.bucket = direct.resource("s3", endpoint_url=f"http://127.0.0.1:{moto_port}").create_bucket(Bucket=store.name)
    yield store
    gate.shutdown()
    gate.server_close()


@pytest.fixture
def backups(tmp_path):
    backups = Backups(tmp_path)
    yield backups
    backups.kill()


@pytest.fixture
def key(tmp_path):
    (tmp_path / "key").write_text(os.urandom(32).hex() + "\n")
    return ["--encryption-key", tmp_path / "key"]


@pytest.fixture
def bucket(tmp_path, store, key):
    """Encrypted backups in a bucket, below a path that has to be escaped."""
    backups = Backups(tmp_path, f"s3://{store.name}/a b&ü/graph", key)
    yield backups
    backups.kill()
