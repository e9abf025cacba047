"""curl and neo4j-cli hear Neo4j's codes. IntegrationTests/drivers has the same for the drivers."""

import json
import os
import subprocess
import sys

import pytest
from conftest import PASSWORD, make_user

# neo4j-cli asks nobody but the server.
QUIET = {"DO_NOT_TRACK": "1", "NEO4J_CLI_NO_UPDATE_NAG": "1"}


def curl(server, name, password):
    body = json.dumps({"statements": [{"statement": "SHOW USERS"}]})
    url = f"http://127.0.0.1:{server.http}/db/system/tx/commit"
    return ["curl", "-s", "-u", f"{name}:{password}", "-H", "Content-Type: application/json", "-d", body, url]


def neo4j_cli(server, name, password):
    words = [os.path.join(os.path.dirname(sys.executable), "neo4j-cli"), "admin", "user", "list", "--format", "json"]
    return words + ["--uri", f"bolt://127.0.0.1:{server.bolt}", "--username", name, "--password", password]


@pytest.mark.parametrize("tool", [curl, neo4j_cli])
def test_each_refusal_has_its_code(server, tmp_path, tool):
    def said(name, password):
        environment = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), **QUIET}
        done = subprocess.run(tool(server, name, password), capture_output=True, text=True, env=environment)
        return done.stdout + done.stderr

    make_user(server, "reader")
    server.connect().rows("CREATE USER grace SET PASSWORD 'to be changed'")
    assert '"grace"' in said("neo4j", PASSWORD)
    assert "Neo.ClientError.Security.Unauthorized" in said("neo4j", "wrong")
    assert "Neo.ClientError.Security.CredentialsExpired" in said("grace", "to be changed")
    assert "Neo.ClientError.Security.Forbidden" in said("reader", "planted reader")
