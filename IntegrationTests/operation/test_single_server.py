"""What one server says to HTTP clients and to its operator's commands."""

import json
import socket
import subprocess

import pytest
from harness import PROGRAM, Connection, Instance, Members, free_ports


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with Instance(PROGRAM, str(tmp_path_factory.mktemp("single"))) as server:
        yield server


def martlet(*words):
    done = subprocess.run([PROGRAM, *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
    return done.returncode, done.stdout


PUT = "PUT /db/data/node/0/properties/a HTTP/1.1\nHost: h\nContent-Type: application/json\n"


@pytest.mark.parametrize(
    "status, request_text",
    [
        (400, "GET /db/data/ HTTP/1.1\n\n"),
        (400, "GET / HTTP/1.1\n\n"),
        (200, "GET /db/data/ HTTP/1.0\n\n"),
        (200, "GET /hastatus/available HTTP/1.1\n\n"),
        (501, PUT + "Transfer-Encoding: gzip, chunked\n\n1\n1\n0\n\n"),
        (412, PUT + 'If-Match: "x"\nContent-Length: 1\n\n1'),
        (204, PUT + "If-Match: *\nContent-Length: 1\n\n1"),
        (200, "OPTIONS * HTTP/1.1\nHost: h\n\n"),
        (414, "GET /{long} HTTP/1.1\nHost: h\n\n"),
        (431, "GET / HTTP/1.1\nHost: h\nX: {long}\n\n"),
        (303, "GET /browser/ HTTP/1.1\nHost: h\nAccept: text/html\n\n"),
    ],
)
def test_statuses(server, status, request_text):
    with socket.create_connection(("127.0.0.1", server.http), timeout=60) as client:
        client.sendall(request_text.format(long="x" * 20_000).replace("\n", "\r\n").encode())
        assert int(client.makefile().readline().split()[1]) == status


def test_the_discovery_document_has_only_strings(server):
    """py2neo 1.5 takes each value for an address."""
    assert {type(value) for value in json.loads(server.connect().ask("/")[1]).values()} == {str}


def test_stop_does_not_deny_a_server_in_the_foreground(server):
    code, text = martlet("server", "stop", "--config", server.file)
    assert code == 1 and "has not started it" in text


def test_cluster_status_without_a_cluster(server):
    assert "not in a cluster" in martlet("cluster", "status", "--from", f"http://127.0.0.1:{server.http}/")[1]
    text = martlet("cluster", "status", "--from", f"127.0.0.1:{free_ports(1)[0]}")[1]
    assert "connection refused; name another member with --from" in text


def test_cluster_run_names_a_port_in_use(server, tmp_path):
    words = ["--dir", tmp_path, "--free-ports", "--no-proxy", "--set", f"online_backup_port={server.backup}"]
    code, text = martlet("cluster", "run", *words)
    assert code == 1 and f"{server.backup}" in text and "Stop the server that has it" in text and "bind(" not in text


def test_the_listen_address_of_neo4j_5(tmp_path):
    (port,) = free_ports(1)
    with Instance(PROGRAM, str(tmp_path), {"server.http.listen_address": f":{port}"}):
        assert Connection(port).rows("RETURN 1") == [[1]]


def test_a_backup_without_the_secret_names_the_option(tmp_path):
    with Members(PROGRAM, str(tmp_path), password="longsecret") as members:
        source = f"ha://127.0.0.1:{members[0].backup}"
        assert "--secret-file" in martlet("backup", "--full", "--from", source, "--to", tmp_path / "backup")[1]


def test_a_log_that_nobody_reads_holds_no_request(tmp_path):
    server = Instance(PROGRAM, str(tmp_path), {"martlet.query.log_threshold": "1ms"})
    words = [PROGRAM, "server", "console", "--config", server.file]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            assert any("ready http" in line for line in process.stdout)
            connection = server.connect()
            # Together they are many times what a pipe holds.
            for number in range(40):
                text = f"UNWIND range(1, 100000) AS x RETURN sum(x % 7) AS sum{number} // {'x' * 20_000}"
                assert connection.cypher(text)[0] == 200
            process.terminate()
            assert "AS sum39" in process.stdout.read()
        finally:
            process.kill()
