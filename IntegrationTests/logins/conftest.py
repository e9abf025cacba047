"""Users whom others vouch for, and what they may take. IntegrationTests/run logins runs these tests."""

import contextlib
import json
import subprocess

import neo4j
import pytest
from harness import PROGRAM, Instance, basic
from issuer import Issuer
from slapd import Slapd

PASSWORD = "planted first"
CHEAP = {"martlet.security.password_cost": 10}
WHO = "SHOW CURRENT USER YIELD user, roles"
COUNT = "MATCH (n) RETURN count(n)"


@pytest.fixture
def start(tmp_path):
    """Starts a server with further settings."""
    with contextlib.ExitStack() as stack:
        yield lambda settings={}: stack.enter_context(
            Instance(PROGRAM, str(tmp_path / "server"), CHEAP | settings, PASSWORD)
        )


def driver_of(server, auth, scheme="bolt", **options):
    return neo4j.GraphDatabase.driver(f"{scheme}://{server.bolt_address}", auth=auth, **options)


def rows(driver, text, **options):
    """Of a statement that is a transaction of its own, and is not tried again."""
    with driver.session(**options) as session:
        return session.run(text).values()


def code_of(action):
    """The last part of the code with which it fails."""
    with pytest.raises(neo4j.exceptions.Neo4jError) as caught:
        action()
    return caught.value.code.split(".")[-1]


def make_user(server, name, *roles):
    """Returns her header Authorization."""
    admin = server.connect()
    admin.rows(f"CREATE USER {name} SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED")
    for role in roles:
        admin.rows(f"GRANT ROLE {role} TO {name}")
    return basic(name, PASSWORD)


def audit_lines(server):
    """Stops the server, so that all are written."""
    server.end()
    with open(server.store + ".audit.jsonl") as file:
        return [json.loads(line) for line in file]


def refusal_to_start(directory, settings):
    server = Instance(PROGRAM, str(directory), settings)
    done = subprocess.run(
        [PROGRAM, "server", "console", "--config", server.file], capture_output=True, text=True, timeout=60
    )
    assert done.returncode != 0
    return done.stdout + done.stderr


class Authority:
    """Signs certificates for 127.0.0.1, for servers and clients."""

    def __init__(self, directory, name, days=20):
        self.directory, self.name = directory, name
        self.file = self.make(name, days)[0]

    def make(self, name, days, *words):
        certificate, key = f"{self.directory}/{name}.pem", f"{self.directory}/{name}.key"
        request = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN={name} -days {days}"
        subprocess.run([*request.split(), "-out", certificate, "-keyout", key, *words], check=True, capture_output=True)
        return certificate, key

    def issue(self, name, days=10, address="IP:127.0.0.1"):
        """The files of certificate and key."""
        extensions = ["-addext", f"subjectAltName={address}", "-addext", "basicConstraints=CA:FALSE"]
        return self.make(name, days, "-CA", self.file, "-CAkey", f"{self.directory}/{self.name}.key", *extensions)


@pytest.fixture
def authority(tmp_path):
    return Authority(tmp_path, "authority")


@pytest.fixture
def directory(tmp_path, authority):
    directory = Slapd(tmp_path / "directory", authority.issue("directory")).start()
    yield directory
    directory.end()


@pytest.fixture
def issuer():
    issuer = Issuer()
    yield issuer
    issuer.close()


def bearer(server, token):
    return server.connect(f"Bearer {token}")
