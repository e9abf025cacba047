"""The cluster of compose.yaml, with haproxy.cfg as it is shipped."""

import json
import signal
import subprocess
import sys
from pathlib import Path

from harness import ROOT, until
from processes.topology import read_compose
from processes.trying import request

from .engine import IMAGE, PASSWORD, PATH, Container

HOSTS = IMAGE / "etc/hosts"
PROXY = 4


def name_members(addresses):
    HOSTS.write_text("127.0.0.1 localhost\n" + "".join(f"{address} member{n}\n" for n, address in addresses.items()))


class Installation:
    def __init__(self, net, directory, variables):
        self.net, self.directory, self.services = net, directory, read_compose(variables)["services"]
        self.members = {n: self.start(n) for n in (1, 2, 3)}
        for member in self.members.values():
            member.until_started()

    def start(self, n):
        mounts = {"/backups": self.directory.parent / "backups"}
        return Container(self.net, n, self.directory / f"member{n}", self.services[f"member{n}"] | {"mounts": mounts})

    def start_proxy(self):
        words = [*self.net.words(PROXY), "haproxy", "-q", "-db", "-f", f"{ROOT}/docker/haproxy.cfg"]
        return subprocess.Popen(words, env={"PATH": PATH} | self.services["haproxy"]["environment"])

    def ask(self, path, body=None):
        return request(f"{self.net.address(PROXY)}:7480", path, body, password=PASSWORD)

    def until_counted(self, count):
        counted = lambda answer: answer[0] == 200 and len(json.loads(answer[1])["sync_set"])
        until(f"{count} members count", lambda: counted(self.ask("/hastatus")) == count)

    def master(self):
        is_master = lambda n: request(f"{self.members[n].address}:7474", "/hastatus/master")[0] == 200
        return until("one is master", lambda: list(filter(is_master, self.members)))[0]


def check_compose(net, directory):
    import neo4j

    addresses = {n: net.address(n) for n in (1, 2, 3)}
    name_members(addresses)
    subprocess.Popen([*net.words(PROXY), sys.executable, Path(__file__).with_name("name_server.py"), HOSTS])
    # With an .env of 0.4.0, which names no installation.
    cluster = Installation(net, directory / "compose", {})
    proxy = cluster.start_proxy()
    cluster.until_counted(3)
    assert json.loads(cluster.ask("/")[1])["bolt_routing"] == f"neo4j://{net.address(PROXY)}:7687"

    # The driver cannot resolve the members' names.
    with neo4j.GraphDatabase.driver(f"neo4j://{net.address(PROXY)}:7687", auth=("neo4j", PASSWORD)) as driver:
        driver.execute_query("CREATE DATABASE sales WAIT")
        for key in range(200):
            driver.execute_query("MERGE (:W {key: $key})", key=key, database_="sales")
            if key == 100:
                lost = cluster.master()
                cluster.members[lost].signal(signal.SIGKILL)
        assert driver.execute_query("MATCH (n:W) RETURN count(n)", routing_="r", database_="sales").records[0][0] == 200

        # The proxy restarts while a member is broken, and its name gets no answer.
        name_members({n: address for n, address in addresses.items() if n != lost})
        assert {need["condition"] for need in cluster.services["haproxy"]["depends_on"].values()} == {"service_started"}
        proxy.send_signal(signal.SIGUSR1)
        proxy.wait(5)
    cluster.start_proxy()
    until("it serves again", lambda: cluster.ask("/db/data/node", {"a": 1})[0] == 201, 10)

    # The members that run get new addresses, and the lost one has to copy the store from them.
    for n in addresses.keys() - {lost}:
        old, addresses[n] = addresses[n], addresses[n][:-1] + "9"
        script = f"ip addr del {old}/24 dev eth0; ip addr add {addresses[n]}/24 dev eth0; ip route add default via {old[:-1]}1"
        subprocess.run([*net.words(n), "sh", "-ec", script], check=True)
        cluster.members[n].address = addresses[n]
    name_members(addresses)
    (cluster.directory / f"member{lost}/data").rename(cluster.directory / "lost")
    cluster.members[lost] = cluster.start(lost).until_started()
    cluster.until_counted(3)

    # The steps of containers.md.
    source = ["--from", "ha://member1,member2,member3", "--secret-file", "/run/secrets/cluster"]
    (directory / "backups").chmod(0o777)
    cluster.members[1].run("entrypoint", "backup", "--all-databases", "--full", *source, "--to", "/backups/daily")
    for member in cluster.members.values():
        member.signal(signal.SIGKILL)
        member.process.wait()
    restored = Installation(net, directory / "restored", {"RESTORE_FROM": "/backups/daily"})
    restored.until_counted(3)
    assert "[ 200 ]" in restored.ask("/db/data/cypher", {"query": "CYPHER 9 USE sales MATCH (n:W) RETURN count(n)"})[1]
