"""Admin commands over HTTPS and through a proxy."""

import json
import os
import select
import socket
import socketserver
import subprocess
import threading
import urllib.parse

import pytest
from harness import PROGRAM, Members, basic, until

PASSWORD = "for these tests"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    directory = tmp_path_factory.mktemp("https")
    certificate, key = directory / "ca.pem", directory / "key.pem"
    request = (
        "openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1,DNS:db.invalid"
    )
    subprocess.run([*request.split(), "-out", certificate, "-keyout", key], check=True, capture_output=True)
    settings = {
        "org.neo4j.server.webserver.https.cert.location": certificate,
        "org.neo4j.server.webserver.https.key.location": key,
        "martlet.security.password_cost": 10,
        "ha.master_timeout": "4s",
    }
    with Members(PROGRAM, directory, settings, PASSWORD) as members:
        members.trust = ["--tls-ca", certificate]
        members.urls = ",".join(f"https://127.0.0.1:{member.https}" for member in members)
        yield members


def martlet(*words, code=0, **variables):
    environment = {"PATH": os.environ["PATH"], "NEO4J_PASSWORD": PASSWORD, **variables}
    done = subprocess.run([PROGRAM, *words], capture_output=True, text=True, env=environment, timeout=120)
    assert done.returncode == code, done
    return done.stderr if code else done.stdout


def test_cluster_commands_reach_every_member(cluster):
    target = ["--from", cluster.urls, *cluster.trust]
    views = lambda: json.loads(martlet("cluster", "status", "--json", *target))
    until("all are listed", lambda: [(view["status"] or {}).get("server_id") for view in views()] == [1, 2, 3])
    assert martlet("cluster", "checksums", *target).count("equal") == 3
    slave = next(member for member in cluster if member is not cluster.master())
    martlet("cluster", "switch-master", "--to", str(cluster.index(slave) + 1), *target)
    assert cluster.master() is slave


def test_https_never_falls_back_to_http(cluster):
    output = martlet("cluster", "status", "--from", f"127.0.0.1:{cluster.master().https}", *cluster.trust)
    assert output.count("add its HTTPS address to --from") == 2
    assert "use https://" in martlet("cluster", "status", "--from", cluster[0].url, *cluster.trust, code=2)


def test_an_unknown_ca_is_refused(cluster):
    assert "certificate" in martlet("cluster", "status", "--from", cluster.urls, code=1)


def test_import_and_export(cluster, tmp_path):
    (tmp_path / "parts.csv").write_text("id:ID\n" + "".join(f"part{number}\n" for number in range(10_000)))
    url = f"https://127.0.0.1:{cluster.master().https}/"
    for mode in ("--upsert", "--compare"):
        martlet("import", mode, url, *cluster.trust, "--nodes", f"Part={tmp_path}/parts.csv")
    assert martlet("export", url, *cluster.trust, "--to", "-").count('"part') == 10_000


class Proxy(socketserver.BaseRequestHandler):
    """Takes every host for this machine, and asks for a password."""

    def handle(self):
        head = b""
        while not head.endswith(b"\r\n\r\n") and (byte := self.request.recv(1)):
            head += byte
        self.server.seen.append(head.decode())
        if basic("user", "p@ss").encode() not in head:
            return self.request.sendall(b"HTTP/1.1 407 Log in\r\nContent-Length: 0\r\n\r\n")
        method, target, _ = head.split(b" ", 2)
        url = urllib.parse.urlsplit(b"//" + target if method == b"CONNECT" else target)
        with socket.create_connection(("127.0.0.1", url.port)) as server:
            if method == b"CONNECT":
                self.request.sendall(b"HTTP/1.0 200 Connection established\r\n\r\n")
            else:
                server.sendall(head.replace(target, url.path, 1))
            peer = {server: self.request, self.request: server}
            while data := (source := select.select(list(peer), [], [])[0][0]).recv(1 << 16):
                peer[source].sendall(data)


@pytest.fixture
def proxy():
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Proxy) as server:
        server.seen, server.address = [], "{}:{}".format(*server.server_address)
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        yield server
        server.shutdown()


def test_http_goes_through_the_proxy(cluster, proxy):
    url = f"http://db.invalid:{cluster.master().http}"
    assert '"node"' in martlet("export", url, "--to", "-", http_proxy=f"http://user:p%40ss@{proxy.address}")
    assert proxy.seen[0].startswith(f"GET {url}/db/neo4j/export ")


def test_https_goes_through_a_tunnel(cluster, proxy):
    export = ["export", f"https://db.invalid:{cluster.master().https}", *cluster.trust, "--to", "-", "--retry-for", "0"]
    assert '"node"' in martlet(*export, HTTPS_PROXY=f"user:p%40ss@{proxy.address}")
    assert proxy.seen[0].startswith("CONNECT db.invalid:") and basic("neo4j", PASSWORD) not in proxy.seen[0]
    assert f"proxy {proxy.address}: CONNECT got status 407" in martlet(*export, HTTPS_PROXY=proxy.address, code=1)
