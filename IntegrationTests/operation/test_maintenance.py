"""Zones, draining, read-only mode and changes of security, while the cluster serves."""

import concurrent.futures
import contextlib
import json
import os
import signal
import subprocess
import threading

import neo4j
from harness import PROGRAM, Members, temporary, until
from releases import certificates

PASSWORD = "correct horse"


def martlet(member, *words):
    return subprocess.check_output(
        [PROGRAM, *words, "--from", f"127.0.0.1:{member.http}"], text=True, env={"NEO4J_PASSWORD": PASSWORD}
    )


def status(member, name):
    return member.connect().ask(f"/db/neo4j/cluster/{name}")[0]


def routes(member, role, **context):
    ((_, servers),) = member.connect().rows("CALL dbms.routing.getRoutingTable($context)", context=context)
    return next(entry["addresses"] for entry in servers if entry["role"] == role)


@contextlib.contextmanager
def load(members):
    """Writes with the driver's retries. None may fail or be lost."""
    done = threading.Event()
    with (
        neo4j.GraphDatabase.driver(
            f"neo4j://{members[0].bolt_address}", auth=("neo4j", PASSWORD), database="neo4j", initial_retry_delay=0.05
        ) as driver,
        concurrent.futures.ThreadPoolExecutor() as pool,
    ):

        def write():
            count = 0
            while not done.wait(0.005):
                driver.execute_query("MERGE (:W {key: $key})", key=count)
                count += 1
            return count

        driver.execute_query("CREATE INDEX FOR (n:W) ON n.key")
        writer = pool.submit(write)
        try:
            yield
        finally:
            done.set()
        assert 0 < writer.result() == driver.execute_query("MATCH (n:W) RETURN count(n)").records[0][0]
        print(writer.result(), "writes")


def roll(members, settings):
    """Restarts one member after the other. None removes a setting."""
    for member in members:
        member.end()
        member.settings = {key: value for key, value in (member.settings | settings).items() if value is not None}
        member.configure({})
        member.start().ready()
        until("it follows", lambda member=member: status(member, "available") == 200)
        members.whole()


def test_an_open_cluster_gets_tls_a_secret_logins_and_a_new_secret(tmp_path):
    files = {f"ha.tls.{name}": path for name, path in certificates.make(tmp_path, ["127.0.0.1"]).items()}
    old, new, secret, fallback = tmp_path / "old", tmp_path / "new", "martlet.security.secret_file", "ha.tls.fallback"
    for path in (old, new):
        path.write_text(os.urandom(24).hex())
    with temporary(Members) as members, load(members):
        members[0].connect().rows(f"CREATE USER neo4j SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED")
        members[0].connect().rows("GRANT ROLE admin TO neo4j")
        for member in members:
            member.password = PASSWORD
        roll(members, files | {fallback: "certificates"})
        roll(members, {"ha.tls": "true", fallback: "plain"})
        roll(members, {fallback: old})
        roll(members, {"ha.tls": None, secret: old, fallback: "certificates"})
        roll(members, {fallback: new, "dbms.security.auth_enabled": "true"})
        roll(members, {secret: new, fallback: old})
        roll(members, {fallback: None})
        words = [PROGRAM, "backup", "-full", "-from", f"ha://127.0.0.1:{members[0].backup}", "-to", tmp_path / "backup"]
        assert [subprocess.call([*words, "--secret-file", path]) for path in (old, new)] == [1, 0]
        report = martlet(members[0], "report", "--log", f"{members[0].directory}/console.log")
        assert [line for line in report.splitlines() if line.startswith("not available")] == []
        assert report.count("CREATE RANGE INDEX") == 3 and PASSWORD not in report and new.read_text() not in report


def test_draining_and_read_only_mode():
    with temporary(Members) as members:
        master, slave = members.master(), members.slave()
        assert [status(one, name) for one in (master, slave) for name in ("writable", "read-only")] == [
            200,
            404,
            404,
            200,
        ]
        assert slave.connect().rows("CALL dbms.cluster.role('neo4j')") == [["FOLLOWER"]]
        number = str(master.settings["ha.server_id"])
        with load(members):
            martlet(slave, "cluster", "drain", number)
            assert members.master() is not master and status(master, "available") == 404
            until("drivers avoid it", lambda: master.bolt_address not in routes(slave, "READ"))
            martlet(slave, "cluster", "drain", number, "--undo")
            until("it is back", lambda: master.bolt_address in routes(slave, "READ"))
        for words, takes_writes in (([], False), (["--undo"], True)):
            martlet(slave, "cluster", "read-only", *words)
            assert [one.connect().cypher("CREATE ()")[0] == 200 for one in members] == [takes_writes] * 3


def test_zones_and_priorities(tmp_path):
    members = Members(PROGRAM, str(tmp_path), {"ha.commit_zones": 2, "ha.failback_delay": "500ms"})
    for member, zone, priority in zip(members, "aab", (0, 1, 0)):
        member.configure({"ha.zone": zone, "ha.priority": priority})
    near, preferred, far = members
    with members:
        until("the preferred one is master", lambda: members.master() is preferred)
        until(
            "zones are known",
            lambda: all(
                routes(preferred, "READ", zone=one.settings["ha.zone"]) == [one.bolt_address] for one in (near, far)
            ),
        )
        assert routes(preferred, "READ", zone="b") == [far.bolt_address]
        for zone, reader in (("a", near), ("b", far)):
            with neo4j.GraphDatabase.driver(f"neo4j://{preferred.bolt_address}?zone={zone}") as driver:
                assert {
                    driver.execute_query("RETURN 1", routing_="r").summary.server.address.port for _ in range(8)
                } == {reader.bolt}
        assert sorted(near.connect().rows("SHOW SERVERS YIELD tags")) == [[["a"]], [["a"]], [["b"]]]
        assert "the loss of zone a would stop writes" in json.loads(preferred.connect().ask("/hastatus")[1])["problem"]
        preferred.connect().rows("CREATE ()")
        far.end(signal.SIGKILL)
        # A majority is left, but in one zone.
        connection = preferred.connect()
        connection.timeout = 2
        assert connection.cypher("CREATE ()")[0] != 200
        far.start()
        until("writes go on", lambda: preferred.connect().cypher("CREATE ()")[0] == 200)


def test_a_switch_that_will_be_undone_says_so(tmp_path):
    members = Members(PROGRAM, str(tmp_path), {"ha.failback_delay": "1h"})
    members[0].configure({"ha.priority": 1})
    with members:

        def switch(number):
            words = [PROGRAM, "cluster", "switch-master", "--to", str(number), "--from", f"127.0.0.1:{members[0].http}"]
            return subprocess.run(words, capture_output=True, text=True, check=True).stderr

        assert "martlet cluster drain 1" in switch(3 if members.master() is members[1] else 2)
        assert switch(1) == ""
