"""What load balancers and Kubernetes ask, and the shipped proxy."""

import json
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

import pytest
from common import check, status
from harness import PROGRAM, ROOT, Connection, Instance, Members, free_ports, until
from neo4j import GraphDatabase

CHECKS = [f"/hastatus/{name}" for name in ("master", "slave", "read", "available", "connected", "ready")]
CHECKS += [f"/db/manage/server/ha/{name}" for name in ("master", "slave", "available")]
CHECKS += [f"/db/neo4j/cluster/{name}" for name in ("writable", "read-only", "available")]
HAPROXY = shutil.which("haproxy", path=os.environ["PATH"] + ":/usr/sbin")


@pytest.mark.parametrize("name", ["shop", ""])
def test_a_check_fails_at_another_installation(tmp_path, name):
    with Instance(PROGRAM, tmp_path, {"martlet.installation": name}) as server:
        for path in CHECKS:
            usual = check(server, path)
            assert usual == (404 if path.endswith(("slave", "read-only")) else 200), path
            answers = [check(server, f"{path}?installation={asked}") for asked in ("", "shop", "martlet.ha")]
            assert answers == [usual, usual if name else 421, 421], path


def test_a_member_is_ready_once_it_counts_and_then_while_it_is_connected(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members:
        until("all are ready", lambda: all(check(member, "/hastatus/ready") == 200 for member in members))
        master, member = members.master(), members.slave()
        other = next(one for one in members if one not in (master, member))

        # A coordinator that has lost its state counts only after an election by both of the others.
        member.end()
        os.remove(member.store + ".coordinator")
        other.end()
        member.start()
        until("it is connected", lambda: check(member, "/hastatus/connected") == 200)
        assert check(member, "/hastatus/ready") == 404 and not status(member)["caught_up"]
        other.start()
        until("it is ready", lambda: check(member, "/hastatus/ready") == 200)

        for one in (master, other):
            one.end(signal.SIGKILL)
        until("it is cut off", lambda: check(member, "/hastatus/connected") == 404)
        assert check(member, "/hastatus/ready") == 404 and status(member)["caught_up"]


@pytest.mark.skipif(not HAPROXY, reason="HAProxy is not installed")
def test_the_proxy_of_compose_keeps_transactions_together_and_leaves_strangers_out(tmp_path):
    settings = {"martlet.installation": "shop", "dbms.routing.default_router": "SERVER"}
    with Members(PROGRAM, str(tmp_path), settings) as members:
        text = re.sub(
            r"(?m)^.*(resolvers engine|nameserver|hold ).*\n", "", Path(ROOT, "docker/haproxy.cfg").read_text()
        )
        ports = dict(zip(["7480", "7481", "7687"], free_ports(3), strict=True))
        text = re.sub(r"bind :(\d+)", lambda found: f"bind 127.0.0.1:{ports[found[1]]}", text)
        for number, member in enumerate(members, 1):
            text = text.replace(f"member{number}:7687 port 7474", f"{member.bolt_address} port {member.http}")
            text = text.replace(f"member{number}:7474", f"127.0.0.1:{member.http}")
        (tmp_path / "haproxy.cfg").write_text(text)
        proxy = subprocess.Popen([HAPROXY, "-q", "-db", "-f", tmp_path / "haproxy.cfg"], env={"INSTALLATION": "shop"})
        ask = lambda port, path, body=None: Connection(ports[port]).ask(path, body)
        try:
            until("it listens", lambda: ask("7481", "/health")[0] == 200)
            for _ in range(4):
                opened = json.loads(ask("7481", "/db/neo4j/query/v2/tx", {"statement": "RETURN 1"})[1])
                assert ask("7481", f"/db/neo4j/query/v2/tx/{opened['transaction']['id']}/commit", {})[0] == 202

            gone = members.slave()
            gone.end()
            stranger = Instance(PROGRAM, tmp_path / "stranger", {"org.neo4j.server.webserver.port": gone.http})
            with stranger:
                metrics = lambda: Connection(gone.http).ask("/metrics")[1]
                until(
                    "it was checked often", lambda: re.search(r'/hastatus/master",status="other"} \d\d', metrics()), 30
                )
                for _ in range(10):
                    assert ask("7480", "/db/data/node", {})[0] == 201
                assert 'status="201"' not in metrics()

            with GraphDatabase.driver(f"bolt://127.0.0.1:{ports['7687']}") as driver:
                driver.verify_connectivity()
                proxy.send_signal(signal.SIGUSR1)
                proxy.wait(30)
        finally:
            proxy.kill()
            proxy.wait()
