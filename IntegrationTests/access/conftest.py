"""Servers and clusters whose clients log on. IntegrationTests/run access runs these tests."""

import subprocess

import pytest
from harness import PROGRAM, Instance, Members, basic

PASSWORD = "planted first"
CHEAP = {"martlet.security.password_cost": 10}


@pytest.fixture
def server(tmp_path):
    with Instance(PROGRAM, tmp_path / "server", CHEAP, PASSWORD) as server:
        yield server


@pytest.fixture
def cluster(tmp_path):
    # Tests ask again and again as a user who is suspended.
    with Members(PROGRAM, tmp_path, CHEAP | {"dbms.security.auth_max_failed_attempts": 0}, PASSWORD) as members:
        yield members


def make_user(instance, role):
    """Makes a user with the name of her role. Returns her header Authorization."""
    admin = instance.connect()
    admin.rows("CREATE USER $name SET PASSWORD $secret CHANGE NOT REQUIRED", name=role, secret=f"planted {role}")
    admin.rows(f"GRANT ROLE {role} TO {role}")
    return basic(role, f"planted {role}")


def martlet(*words):
    """Exit code and output of the program."""
    done = subprocess.run([PROGRAM, *map(str, words)], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120)
    return done.returncode, done.stdout.decode()
