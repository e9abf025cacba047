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


def hastatus(member):
    return json.loads(member.connect().ask("/hastatus")[1])


def obstacle(member):
    return (hastatus(member)["obstacle"] or {}).get("code")


def attempt(member, *words):
    return subprocess.run(
        [PROGRAM, "cluster", *words, "--from", f"127.0.0.1:{member.http}"], capture_output=True, text=True
    )


def check(member):
    """The exit code and the verdict of `cluster status --check`."""
    outcome = attempt(member, "status", "--check")
    assert all(len(line) <= 100 for line in outcome.stdout.splitlines()), outcome.stdout
    return outcome.returncode, outcome.stdout.splitlines()[0]


def hang_up(member):
    count = member.log().count("the configuration has not changed")
    member.process.send_signal(signal.SIGHUP)
    until("it has read its file", lambda: member.log().count("the configuration has not changed") > count)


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
        assert "the loss of zone a would stop writes" in hastatus(preferred)["warning"]
        assert "the loss of zone b would stop writes" in hastatus(preferred)["warning"]
        assert hastatus(preferred)["problem"] is None
        preferred.connect().rows("CREATE ()")
        far.end(signal.SIGKILL)
        # A majority is left, but in one zone.
        connection = preferred.connect()
        connection.timeout = 2
        assert connection.cypher("CREATE ()")[0] != 200
        until("both say why", lambda: [obstacle(one) for one in (near, preferred)] == ["no_second_zone"] * 2)
        assert status(preferred, "writable") == 404 and "second zone" in hastatus(preferred)["problem"]
        assert check(near) == (1, "writes: stopped, no second zone")
        far.start()
        until("writes go on", lambda: preferred.connect().cypher("CREATE ()")[0] == 200)


def test_no_failback_undoes_a_switch(tmp_path):
    members = Members(PROGRAM, str(tmp_path), {"ha.failback_delay": "100ms"})
    members[0].configure({"ha.priority": 1})
    with members:
        until("the preferred one is master", lambda: members.master() is members[0])
        assert "member 2 stays master" in attempt(members[0], "switch-master", "--to", "2").stderr
        assert [one["chosen"] for one in hastatus(members.master())["members"]] == [False, True, False]
        outcome = attempt(members[0], "switch-master", "--to", "1")
        assert (outcome.returncode, outcome.stderr) == (0, "")
        assert not any(one["chosen"] for one in hastatus(members.master())["members"])


def test_read_only_mode_outlasts_hup_crashes_and_failovers():
    with temporary(Members) as members:
        master, absent = members.master(), members.slave()
        until("all is well", lambda: check(master)[0] == 0)
        absent.end(signal.SIGKILL)
        martlet(master, "cluster", "read-only")
        absent.start().ready()

        def assert_read_only():
            until(
                "all say so",
                lambda: all(obstacle(one) == "read_only" and hastatus(one)["read_only"] for one in members),
            )
            assert [one.connect().cypher("CREATE ()")[0] for one in members] == [403] * 3
            assert [status(one, "writable") for one in members] == [404] * 3
            assert [one.connect().ask("/hastatus/connected")[0] for one in members] == [200] * 3

        for member in members:
            hang_up(member)
        assert_read_only()
        assert check(absent) == (1, "writes: stopped, read-only mode")
        assert attempt(master, "switch-master").returncode == 0
        assert_read_only()
        for member in members:
            member.end(signal.SIGKILL)
        for member in members:
            member.start()
        for member in members:
            member.ready()
        assert_read_only()
        martlet(master, "cluster", "read-only", "--undo")
        assert [one.connect().cypher("CREATE ()")[0] for one in members] == [200] * 3


def test_a_drain_ends_with_a_restart_unless_it_is_held():
    with temporary(Members) as members:
        plain, held, last = members
        martlet(last, "cluster", "drain", "1")
        martlet(last, "cluster", "drain", "2", "--hold")
        until("the last one is master", lambda: members.master() is last)
        until("it knows", lambda: [one["drained"] for one in hastatus(last)["members"]] == [True, True, False])
        assert "no other member serves" in attempt(last, "drain", "3").stderr
        refusal = last.connect().cypher("CALL dbms.setConfigValue('ha.drained', 'true')")
        assert refusal[0] == 400 and "no other member serves" in refusal[1]
        for member in (plain, held):
            hang_up(member)
        assert [status(one, "available") for one in members] == [404, 404, 200]
        for member in (plain, held):
            member.end()
            member.start()
            members.whole()
        assert [status(one, "available") for one in members] == [200, 404, 200]
        until("only that is left", lambda: "cluster drain 2 --undo" in attempt(last, "status", "--check").stdout)
        martlet(last, "cluster", "drain", "2", "--undo")
        assert status(held, "available") == 200
        until("all is well", lambda: check(last) == (0, "writes: accepted, member 3 is master"))


def test_members_that_are_drained_at_once_leave_one_that_serves():
    with temporary(Members) as members, concurrent.futures.ThreadPoolExecutor() as pool:
        until("all is well", lambda: check(members[0])[0] == 0)
        start = threading.Barrier(len(members))

        def drain(member):
            connection = member.connect()
            connection.rows("RETURN 1")
            start.wait()
            return connection.cypher("CALL dbms.setConfigValue('ha.drained', 'true')")

        answers = sorted(pool.map(drain, members))
        assert [code for code, _ in answers] == [200, 200, 400] and "no other member serves" in answers[2][1]
        # Each member's own thread takes the setting up.
        until("two are drained", lambda: sorted(status(one, "available") for one in members) == [200, 404, 404])
