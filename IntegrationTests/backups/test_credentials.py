"""Temporary credentials for S3. Every source is a mock on loopback."""

import datetime
import http.server
import json
import re
import threading
import time
import urllib.parse
from pathlib import Path

import botocore.auth
import botocore.awsrequest
import botocore.credentials
import pytest
from harness import PROGRAM, ROOT, Instance, free_ports, until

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


class TokenService(http.server.BaseHTTPRequestHandler):
    """STS's AssumeRole. The keys that it issues have the role's name and a number. It fails as often as `failures` says."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        form, server = dict(urllib.parse.parse_qsl(body.decode())), self.server
        key, names, signature = re.search(
            r"Credential=(\w+)/\d+/eu-west-1/sts/aws4_request, SignedHeaders=(\S+), Signature=(\w+)",
            self.headers["authorization"],
        ).groups()
        headers = {name: self.headers[name] for name in names.split(";")}
        request = botocore.awsrequest.AWSRequest("POST", f"http://{self.headers['host']}/", headers, body)
        request.context["timestamp"] = headers["x-amz-date"]
        signer = botocore.auth.SigV4Auth(botocore.credentials.Credentials(key, f"secret/{key}"), "sts", "eu-west-1")
        is_signed = signature == signer.signature(
            signer.string_to_sign(request, signer.canonical_request(request)), request
        )
        status = 500 if server.failures else 200 if is_signed else 403
        server.failures = max(0, server.failures - 1)
        issued = f"{form['RoleArn']}{len(server.requests)}"
        if status == 200:
            server.requests.append((key, form["RoleArn"], form.get("ExternalId")))
        end = (datetime.datetime.now(datetime.UTC) + server.life).isoformat()
        text = f"<R><AccessKeyId>{issued}</AccessKeyId><SecretAccessKey>secret/{issued}</SecretAccessKey><Expiration>{end}</Expiration></R>"
        self.send_response(status)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())


@pytest.fixture
def sts(store, tmp_path, monkeypatch):
    """The profile backup has the keys that `configure` gives it."""
    with http.server.HTTPServer(("127.0.0.1", 0), TokenService) as server:
        server.requests, server.failures, server.life = [], 0, datetime.timedelta(hours=1)
        usual = (tmp_path / "config").read_text().removeprefix("[default]\n")
        server.configure = lambda text: (tmp_path / "config").write_text(f"[profile backup]\n{usual}{text}\n")
        server.configure("role_arn=role\nsource_profile=default")
        monkeypatch.setenv("AWS_PROFILE", "backup")
        monkeypatch.setenv("AWS_ENDPOINT_URL_STS", f"http://127.0.0.1:{server.server_port}")
        threading.Thread(target=server.serve_forever, args=[0.02]).start()
        yield server
        server.shutdown()


@pytest.fixture
def served(tmp_path, bucket):
    with Instance(PROGRAM, str(tmp_path)) as server:
        bucket.source = f"single://127.0.0.1:{server.backup}"
        bucket.client = server.connect()
        yield bucket


@pytest.fixture
def machine_role(issuer, store, monkeypatch):
    """What a backup must not fall back to."""
    monkeypatch.setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", issuer)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "false")


@pytest.mark.parametrize(
    ("profile", "requests"),
    [
        ("role_arn=a\nsource_profile=default\nexternal_id=x", [("first", "a", "x")]),
        ("role_arn=a\ncredential_source=Ec2InstanceMetadata", [("role", "a", None)]),
        (
            "role_arn=a\nsource_profile=b\n[profile b]\nregion=eu-west-1\nrole_arn=b\nsource_profile=default",
            [("first", "b", None), ("b0", "a", None)],
        ),
    ],
)
def test_the_role_of_a_profile_is_assumed(served, store, sts, machine_role, profile, requests):
    sts.configure(profile)
    seen = set()
    store.fault = lambda gate: seen.add(gate.key)
    served.make()
    assert sts.requests == requests and seen == {f"a{len(requests) - 1}"}


@pytest.mark.parametrize(
    ("profile", "named"),
    [
        ("sso_session=company", "sso_session"),
        ("role_arn=a", "role_arn"),
        ("role_arn=a\nsource_profile=default\nmfa_serial=1", "mfa_serial"),
        ("role_arn=a\nsource_profile=backup", "circle"),
        ("role_arn=a\nsource_profile=missing", "profile missing"),
        ("role_arn=a\ncredential_source=Environment", "credential_source"),
        ("aws_access_key_id=half", "aws_secret_access_key"),
        (None, "profile missing"),
    ],
)
def test_an_identity_that_cannot_be_had_is_an_error(bucket, store, sts, machine_role, monkeypatch, profile, named):
    sts.configure(profile)
    if not profile:
        monkeypatch.setenv("AWS_PROFILE", "missing")
        monkeypatch.setenv("AWS_ENDPOINT_URL_S3", f"http://127.0.0.1:{store.gate.server_port}")
    bucket.source = f"single://127.0.0.1:{free_ports(1)[0]}"
    assert named in bucket.run("--full") and not store.requests


def test_a_source_may_fail_at_the_start_and_at_a_renewal(served, store, sts):
    def expire(gate):
        if gate.key == "role0" and gate.command == "PUT":
            sts.failures += len(store.expired) == 0
            store.expired.append(gate.path)
            return gate.refuse(400, "ExpiredToken")

    sts.failures, store.expired, store.fault = 1, [], expire
    served.make()
    assert len(sts.requests) == 2 and len(store.expired) == 2


def test_credentials_are_renewed_before_they_are_refused(served, store, sts):
    served.make()
    sts.life, seen = datetime.timedelta(seconds=3), set()
    store.fault = lambda gate: seen.add(gate.key)
    served.follow()
    until("new keys are used", lambda: served.client.rows("CREATE ()") or len(seen) > 1)
