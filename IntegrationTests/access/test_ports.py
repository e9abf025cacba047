"""Every port at which a member listens refuses strangers. In a cluster without passwords the same tries get in."""

import os
import socket
import ssl
import subprocess

import neo4j
from conftest import martlet
from harness import PROGRAM, Members


def listening_ports(process):
    """As the kernel lists them, so that a new port cannot be forgotten here."""
    own = {os.path.basename(os.path.realpath(entry)) for entry in os.scandir(f"/proc/{process.pid}/fd")}
    tables = [path for path in ("/proc/net/tcp", "/proc/net/tcp6") if os.path.exists(path)]
    rows = [line.split() for path in tables for line in open(path)]
    return {int(row[1].split(":")[1], 16) for row in rows if row[3] == "0A" and f"socket:[{row[9]}]" in own}


def refuses_curl(url):
    answer = subprocess.run(["curl", "-sk", url + "/db/data/node/0"], capture_output=True, text=True, check=True)
    return "Neo.ClientError.Security.Unauthorized" in answer.stdout


def refuses_driver(port):
    with neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{port}") as driver:
        try:
            return not driver.execute_query("RETURN 1")
        except neo4j.exceptions.AuthError:
            return True


def refuses_backup(port, directory):
    wrong = directory / "wrong.secret"
    wrong.write_text("x" * 40)
    words = ["backup", "--full", "--from", f"single://127.0.0.1:{port}", "--to", directory / "stolen"]
    return all(martlet(*words, *more)[0] != 0 for more in ([], ["--secret-file", wrong]))


def demands_proof(port):
    """Whether the port speaks TLS, and ends the handshake of a client that does not have the secret."""
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        context.wrap_socket(socket.create_connection(("127.0.0.1", port), timeout=30)).close()
    except OSError as error:
        return "ALERT" in str(error)
    return False


def refusals(member, directory):
    found = {
        member.http: refuses_curl(f"http://127.0.0.1:{member.http}"),
        member.https: refuses_curl(f"https://127.0.0.1:{member.https}"),
        member.bolt: refuses_driver(member.bolt),
        member.backup: refuses_backup(member.backup, directory),
    }
    others = listening_ports(member.process) - set(found)
    assert len(others) == 2, "those of replication and of the coordinator"
    return list(found.values()) + [demands_proof(port) for port in others]


def test_every_port_refuses_strangers(cluster, tmp_path):
    assert refusals(cluster[0], tmp_path) == [True] * 6


def test_no_port_does_so_without_the_checks(tmp_path):
    with Members(PROGRAM, tmp_path) as members:
        assert refusals(members[0], tmp_path) == [False] * 6
