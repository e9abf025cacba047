"""Logging on: the variables of Neo4j's image, the count of wrong passwords, and chains of certificates."""

import signal
import subprocess

import pytest
from harness import PROGRAM, Instance, Members, basic, until


def status(server, password):
    return server.connect(password and basic("neo4j", password)).cypher("RETURN 1")[0]


@pytest.mark.parametrize("variable", ["NEO4J_AUTH", "NEO4J_AUTH_FILE", "NEO4J_AUTH_PATH"])
def test_neo4j_auth_gives_the_first_password(tmp_path, monkeypatch, variable):
    server = Instance(PROGRAM, str(tmp_path))
    for password in ("longsecret", "latersecret"):
        (tmp_path / "auth").write_text(f"neo4j/{password}\n")
        monkeypatch.setenv(variable, f"neo4j/{password}" if variable == "NEO4J_AUTH" else str(tmp_path / "auth"))
        with server:
            assert [status(server, given) for given in (None, "latersecret", "longsecret")] == [401, 401, 200]
    assert "longsecret" not in server.log()


@pytest.mark.parametrize("kind", [Instance, Members])
def test_a_server_is_available_only_once_its_first_user_exists(tmp_path, monkeypatch, kind):
    monkeypatch.setenv("NEO4J_AUTH", "neo4j/longsecret")
    (tmp_path / "secret").write_text("a secret of thirty-two characters")
    # The first hash takes a while.
    settings = {"dbms.security.auth_enabled": "true", "martlet.security.password_cost": 16}
    made = kind(PROGRAM, str(tmp_path), settings | {"martlet.security.secret_file": tmp_path / "secret"})
    servers = made if kind is Members else [made]
    try:
        for server in servers:
            server.start()

        def logs_in():
            is_available = servers[0].connect().ask("/hastatus/available")[0] == 200
            answer = status(servers[0], "longsecret")
            assert answer in ([200] if is_available else [0, 200, 503])
            return answer == 200

        until("the user logs in", logs_in)
    finally:
        for server in servers:
            server.end(signal.SIGKILL)


def test_settings_come_from_neo4j_variables(tmp_path, monkeypatch):
    monkeypatch.setenv("NEO4J_dbms_security_auth__enabled", "true")
    monkeypatch.setenv("NEO4J_server_memory_heap_max__size", "1G")
    monkeypatch.setenv("NEO4J_AUTH", "none")
    with Instance(PROGRAM, str(tmp_path)) as server:
        assert status(server, None) == 401 and "without them: server.memory.heap.max_size" in server.log()


@pytest.mark.parametrize("value", ["xyzzy", "admin/xyzzyxyzzy", "neo4j/xyzzy"])
def test_a_wrong_neo4j_auth_stops_the_start(tmp_path, monkeypatch, value):
    monkeypatch.setenv("NEO4J_AUTH", value)
    server = Instance(PROGRAM, str(tmp_path))
    with pytest.raises(AssertionError, match="NEO4J_AUTH is not valid"), server:
        pass
    assert "xyzzy" not in server.log()


def test_a_right_password_clears_the_count_of_wrong_ones(tmp_path):
    with Instance(PROGRAM, str(tmp_path), password="longsecret") as server:
        assert [status(server, given) for given in ["longsecret", "wrong"] * 5] == [200, 401] * 5


def test_an_intermediate_authority_can_be_trusted_alone(tmp_path):
    for name, issuer in [("root", None), ("middle", "root"), ("sibling", "root"), ("server", "middle")]:
        words = f"openssl req -x509 -newkey ed25519 -nodes -subj /CN={name} -out {name}.pem -keyout {name}.key"
        words += f" -CA {issuer}.pem -CAkey {issuer}.key -addext subjectAltName=IP:127.0.0.1" if issuer else ""
        subprocess.run(words.split(), cwd=tmp_path, check=True, capture_output=True)
    files = {"cert": "server.pem", "key": "server.key"}
    settings = {f"org.neo4j.server.webserver.https.{kind}.location": tmp_path / name for kind, name in files.items()}
    with Instance(PROGRAM, str(tmp_path), settings) as server:
        shell = [PROGRAM, "shell", "-a", f"bolt+s://127.0.0.1:{server.bolt}", "RETURN 1", "--tls-ca"]
        assert [subprocess.call([*shell, tmp_path / name]) for name in ("middle.pem", "sibling.pem")] == [0, 1]
