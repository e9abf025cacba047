"""A planned switch loses nothing, needs no copy, and never leaves two sides that write.

MARTLET_SEED chooses the faults of the last test, and MARTLET_ROUNDS how many switches it interrupts.
"""

import contextlib
import os
import random
import signal
import subprocess
import threading
import time
from functools import partial

import pytest
from conftest import PASSWORD, QUICK, Client, Refused, command, status
from harness import PROGRAM, Instance, Members, until
from harness.standbys import StandbyMembers

PLAIN = {"ha.standby_plain_text": "true"}
DATABASES = ["neo4j", "sales"]


def servers(side):
    return side if isinstance(side, list) else [side]


def switch(old, new, *words, code=0):
    primary = f"127.0.0.1:{servers(old)[0].http}"
    return command("cluster", "promote", "--switch", "--primary", primary, *words, server=servers(new)[0], code=code)


def until_well(side):
    until("all is well", lambda: command("cluster", "status", "--check", server=servers(side)[0], code=None))


def post(server, action, body):
    with contextlib.closing(server.connect()) as connection:
        return connection.ask(f"/db/manage/server/ha/{action}", body)


def standby_of(server):
    """What it says as a standby; empty while it restarts, or is a primary."""
    try:
        return status(server)["standby"] or {}
    except ValueError:
        return {}


def copy_count(side):
    return sum(server.log().count("copies its store") for server in servers(side))


class Writers:
    """Write to every server of both sides all the time, and remember what was acknowledged."""

    def __init__(self, *sides):
        self.servers = [server for side in sides for server in servers(side)]
        self.acknowledged = {database: set() for database in DATABASES}
        self.has_ended = threading.Event()
        self.threads = [threading.Thread(target=self.write, args=(database,)) for database in DATABASES]

    def write(self, database):
        for key in range(1, 1 << 30):
            if self.has_ended.wait(0.002):
                return
            with contextlib.suppress(Refused, AssertionError, ValueError):
                Client().once(self.servers[key % len(self.servers)], "CREATE (:Item {k: $k})", database, k=key)
                self.acknowledged[database].add(key)

    def until_more(self):
        before = {database: len(keys) for database, keys in self.acknowledged.items()}
        until("writes commit", lambda: all(len(self.acknowledged[name]) > count + 5 for name, count in before.items()))

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.has_ended.set()
        for thread in self.threads:
            thread.join()

    def check(self, primary):
        """Two sides that both wrote would not both have it all."""
        for database, keys in self.acknowledged.items():
            client = Client()
            client.run(servers(primary)[0], "CREATE (:End)", database)
            for server in self.servers:
                assert keys <= {key for [key] in client.run(server, "MATCH (n:Item) RETURN n.k", database)}


def test_two_clusters_change_places_twice(start, client, tmp_path):
    near = start(Members, {"ha.standby_secret_file": tmp_path / "far/cluster.secret"}, PASSWORD)
    client.run(near.master(), "CREATE DATABASE sales", "system")
    with StandbyMembers(near, str(tmp_path / "far"), QUICK) as far:
        assert [client.count(member, "sales") for member in far] == [0, 0, 0]
        until_well(far)
        copies = copy_count(near), copy_count(far)
        with Writers(near, far) as writers:
            for old, new in [(near, far), (far, near)]:
                writers.until_more()
                assert "is the primary now" in switch(old, new)
                writers.until_more()
                until_well(old)
                assert all(standby_of(member) for member in old)
        writers.check(near)
        assert (copy_count(near), copy_count(far)) == copies
        assert not any("BRANCHED" in member.log() for member in near + far)
        assert client.count(far[0], "sales") > 0


@pytest.fixture
def pair(start, client):
    near = start(settings=PLAIN)
    client.run(near, "CREATE DATABASE sales", "system")
    client.add(near, 2, "sales")
    far = start(of=near)
    assert client.count(far, "sales") == 2
    until_well(far)
    return near, far


def step_down(near, far):
    own = standby_of(far)
    assert post(near, "step-down", {"successor": own["id"], "addresses": own["backup_address"]})[0] == 204
    until("it is a standby", lambda: standby_of(near))
    return own["id"]


def restart(*killed):
    for server in killed:
        server.end(signal.SIGKILL)
        server.start().ready()


def test_before_the_primary_has_given_way_a_switch_is_undone_or_finished(pair, client):
    near, far = pair
    far.cut()
    client.add(near, 1, "sales")
    successor = step_down(near, far)
    restart(near, far)
    with pytest.raises(Refused, match="standby"):
        client.add(near, 1, "sales")
    assert "a switch is under way" in status(near)["problem"]
    assert "has not heard" in post(far, "promote", {"switch": True})[1]
    assert "no switch to the standby 1" in post(near, "give-way", {"successor": "1"})[1]

    far.end()
    assert "is undone" in switch(near, far, "--undo")
    client.add(near, 1, "sales")
    assert "no standby" in post(near, "give-way", {"successor": successor})[1]

    far.heal()
    far.start().ready()
    assert client.count(far, "sales") == 4
    step_down(near, far)
    assert "is the primary now" in switch(near, far)
    client.add(far, 1, "sales")
    assert client.count(near, "sales") == 5
    assert copy_count(near) == 0


def test_afterwards_it_can_only_be_finished_and_only_by_its_standby(pair, client, start):
    near, far = pair
    other = start(of=near, name="other", settings={"ha.standby_name": "other"})
    assert client.count(other, "sales") == 2
    successor = step_down(near, far)
    assert post(near, "give-way", {"successor": successor})[0] == 204
    restart(near, far)
    assert "cannot be undone" in switch(near, far, "--undo", code=1)
    until("it hears the former primary", lambda: standby_of(other)["primary"][0]["problem"] is None)
    assert "has not heard" in post(other, "promote", {"switch": True})[1]

    assert "is the primary now" in switch(near, far)
    assert "is the primary now" in switch(near, far)
    client.add(far, 1, "sales")
    assert client.count(near, "sales") == client.count(other, "sales") == 3
    assert f"set ha.standby_of=127.0.0.1:{far.backup}" in near.log()

    # The leave of the first switch does not count for the next time.
    until_well(near)
    switch(far, near)
    until_well(far)
    assert "has not heard" in post(far, "promote", {"switch": True})[1]
    client.add(near, 1, "sales")
    assert client.count(far, "sales") == 4


def test_what_would_go_wrong_is_refused_before_writes_stop(pair, client):
    near, far = pair
    assert "--primary" in command("cluster", "promote", "--switch", server=far, code=2)
    assert "it is another server" in switch(near, far, "--standby-at", f"127.0.0.1:{near.backup}", code=1)
    assert "no switch to undo" in switch(far, near, "--undo", code=1)

    client.run(near, "STOP DATABASE sales", "system")
    until("the standby knows", lambda: client.run(far, "RETURN 1", "system") and "sales" not in far.databases())
    assert '"sales" is not online' in switch(near, far, code=1)
    client.run(near, "START DATABASE sales", "system")

    near.settings.pop("ha.standby_plain_text")
    near.configure({})
    restart(near)
    far.until_following("neo4j", "sales", "system")
    until_well(far)
    assert "plain text" in switch(near, far, code=1)
    client.add(near, 1, "sales")


def is_finished(old, new):
    """Until the server that was killed follows again, the command may refuse to begin."""
    said = switch(old, new, code=(0, 1))
    assert "is the primary now" in said or "has not begun" in said, said
    return "is the primary now" in said


def undo(old, new):
    """None while the primary is between two states."""
    said = switch(old, new, "--undo", code=(0, 1))
    outcome = next((one for one in ["is undone", "cannot be undone"] if one in said), None)
    assert outcome or "repeat" in said.lower() or "try again" in said.lower(), said
    return outcome


@pytest.mark.parametrize(
    "kinds",
    [(Members, Members), (Members, Instance), (Instance, Members)],
    ids=["clusters", "to a server", "to a cluster"],
)
def test_interrupted_switches_lose_nothing(start, client, kinds):
    """The command and some server are killed at a moment that chance chooses. Then the switch is finished or undone."""
    chance = random.Random(int(os.environ.get("MARTLET_SEED", "1")))
    old = start(kinds[0], PLAIN)
    topology = " TOPOLOGY 2 PRIMARIES" if kinds[0] is Members else ""
    client.run(servers(old)[0], f"CREATE DATABASE sales{topology}", "system")
    new = start(StandbyMembers if kinds[1] is Members else Instance, of=old)
    with Writers(old, new) as writers:
        for _ in range(int(os.environ.get("MARTLET_ROUNDS", "4"))):
            until_well(old)
            until_well(new)
            writers.until_more()
            words = ["--primary", f"127.0.0.1:{servers(old)[0].http}", "--from", f"127.0.0.1:{servers(new)[0].http}"]
            with subprocess.Popen([PROGRAM, "cluster", "promote", "--switch", *words]) as running:
                time.sleep(chance.uniform(0, 1.5))
                running.kill()
            restart(chance.choice(writers.servers))

            if chance.random() < 0.5 and until("the undo has an outcome", partial(undo, old, new)) == "is undone":
                continue
            until("it is finished", partial(is_finished, old, new))
            old, new = new, old
        writers.until_more()
    until_well(old)
    until_well(new)
    writers.check(old)
