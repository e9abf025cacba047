"""Writers at a cluster, while its members, the standby and the links between them fail.

MARTLET_SEED chooses the faults, and MARTLET_ROUNDS how many there are. MARTLET_STANDBYS=server,cluster also tries a standby
of three members.
"""

import lzma
import os
import random
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from conftest import PASSWORD, QUICK, Client, Refused, status
from harness import Instance, Members, until
from harness.shared import SHARED, missing
from harness.standbys import Standby, StandbyMembers

DATABASES = ["neo4j", "sales"]
# Each commit counts up, and adds the node of that number. So a state without a gap is a prefix. Without a constraint,
# MERGE at two members could make two counters.
NEXT = "MATCH (c:Counter) SET c.n = c.n + 1 CREATE (:Item {k: c.n})"
STATE = "MATCH (n:Item) RETURN count(n), count(DISTINCT n.k), coalesce(max(n.k), 0)"
SMALL_LOGS = {
    "keep_logical_logs": "false",
    "logical_log_rotation_threshold": "16k",
    "martlet.checkpoint.threshold": "64k",
}


@pytest.mark.parametrize("kind", os.environ.get("MARTLET_STANDBYS", "server").split(","))
def test_each_state_of_the_standby_is_a_prefix(start, kind):
    chance = random.Random(int(os.environ.get("MARTLET_SEED", "1")))
    members = start(Members, SMALL_LOGS | {"ha.standby_keep_size": "8M"}, PASSWORD)
    Client().run(members.master(), "CREATE DATABASE sales", "system")
    for database in DATABASES:
        Client().run(members.master(), "CREATE (:Counter {n: 0})", database)
    standby = start(StandbyMembers if kind == "cluster" else Standby, of=members, settings=SMALL_LOGS)
    servers = standby if kind == "cluster" else [standby]
    has_ended = threading.Event()
    seen = {(server, database): 0 for server in servers for database in DATABASES}

    def write(database):
        while not has_ended.wait(0.002):
            try:
                Client().once(random.choice(members), NEXT, database)
            except (Refused, AssertionError):
                has_ended.wait(0.05)

    def has_moved_on(place, before):
        [[count, distinct_count, last]] = Client().run(place[0], STATE, place[1])
        assert seen[place] <= count == distinct_count == last
        seen[place] = count
        return count > before

    def restart(server):
        server.end(signal.SIGKILL)
        server.start().ready()

    def cut_for_a_while():
        standby.cut()
        before = status(members.master())["applied"]["tx"]
        until("the primary is ahead", lambda: status(members.master())["applied"]["tx"] > before + 50)
        standby.heal()

    faults = [
        lambda: restart(chance.choice(servers)),
        lambda: restart(members.master()),
        cut_for_a_while,
        lambda: restart(members.slave()),
    ]
    with ThreadPoolExecutor(len(DATABASES)) as pool:
        writers = [pool.submit(write, database) for database in DATABASES]
        try:
            for number in range(int(os.environ.get("MARTLET_ROUNDS", "3"))):
                (faults[number] if number < 3 else chance.choice(faults))()
                for place, before in list(seen.items()):
                    until("the standby moves on", lambda place=place, before=before: has_moved_on(place, before))
        finally:
            has_ended.set()
    for writer, database in zip(writers, DATABASES):
        writer.result()
        client = Client()
        client.run(members.master(), NEXT, database)
        for server in servers:
            assert client.run(server, STATE, database) == client.run(members.master(), STATE, database)


def test_a_primary_of_the_last_release_is_named(tmp_path):
    packed = SHARED / "released/65266ee5/martlet.xz"
    if not packed.exists():
        pytest.skip(missing(packed))
    old = tmp_path / "martlet"
    old.write_bytes(lzma.decompress(packed.read_bytes()))
    old.chmod(0o755)
    with Instance(str(old), str(tmp_path / "primary"), QUICK) as primary:
        Client().add(primary)
        standby = Standby(primary, str(tmp_path / "standby"), QUICK)
        try:
            standby.start()
            until("it says why", lambda: "upgrade it to 0.5.0" in standby.log())
            primary.end()
            primary.program = standby.program
            primary.start().ready()
            assert Client().count(standby.ready()) == 1
        finally:
            standby.__exit__()
