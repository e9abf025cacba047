"""Temporary credentials for S3. Every source is a mock on loopback."""

import http.server
import json
import threading
import time
from pathlib import Path

import pytest
from harness import PROGRAM, ROOT, Instance

FIELDS = {"AccessKeyId": "role", "SecretAccessKey": "secret/role", "SessionToken": "session"}
ROLES = "/latest/meta-data/iam/security-credentials/"


class Issuer(http.server.BaseHTTPRequestHandler):
    def respond(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        fields = "".join(f"<{name}>{value}</{name}>" for name, value in FIELDS.items())
        has_session = self.headers["X-aws-ec2-metadata-token"] == "imds"
        is_allowed, text = {
            "POST /": (
                "WebIdentityToken=proof" in body,
                f"<Response><Result><Credentials>{fields}</Credentials></Result></Response>",
            ),
            "GET /task": (self.headers["Authorization"] == "proof", json.dumps(FIELDS)),
            "PUT /latest/api/token": (True, "imds"),
            f"GET {ROLES}": (has_session, "backup\n"),
            f"GET {ROLES}backup": (has_session, json.dumps(FIELDS)),
        }[f"{self.command} {self.path}"]
        self.send_response(200 if is_allowed else 403)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_PUT = do_POST = respond


@pytest.fixture
def issuer():
    with http.server.HTTPServer(("127.0.0.1", 0), Issuer) as server:
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize("source", ["web identity", "container", "instance", "process"])
def test_a_backup_with_a_role(source, issuer, bucket, store, tmp_path, monkeypatch):
    token, metrics = tmp_path / "token", tmp_path / "backup.prom"
    token.write_text("proof\n")
    (tmp_path / "credentials").write_text(
        f"[default]\ncredential_process=echo '{json.dumps(FIELDS)}'\n" * (source == "process")
    )
    variables = {"EC2_METADATA_SERVICE_ENDPOINT": issuer, "ENDPOINT_URL_STS": issuer} | {
        "web identity": {"WEB_IDENTITY_TOKEN_FILE": token, "ROLE_ARN": "arn:aws:iam::1:role/backup"},
        "container": {"CONTAINER_CREDENTIALS_FULL_URI": issuer + "/task", "CONTAINER_AUTHORIZATION_TOKEN_FILE": token},
        "instance": {"EC2_METADATA_DISABLED": "false"},
    }.get(source, {})
    for name, value in variables.items():
        monkeypatch.setenv("AWS_" + name, str(value))
    seen, began = set(), int(time.time())
    store.fault = lambda gate: seen.add((gate.key, gate.headers["x-amz-security-token"]))
    with Instance(PROGRAM, str(tmp_path)) as server:
        bucket.source = f"single://127.0.0.1:{server.backup}"
        summary = bucket.run("--full", "--metrics-file", metrics)
    assert seen == {("role", "session")}, summary
    name, value = metrics.read_text().split()[-2:]
    assert int(value) >= began and name in Path(ROOT, "deploy/monitoring/alerts.yml").read_text()
