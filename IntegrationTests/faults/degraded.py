"""Three members with default settings, whose disks or links become slow, or whose connections are reset, under load."""

import collections
import random
import subprocess
import tempfile
import time
from functools import partial

from . import truth
from .cluster import REPLICATION_PORT, Cluster, NotInTime, wait_until
from .probe import Probe
from .watch import Watch


def first_write(probe, since, epoch):
    """The seconds from `since` until a write was acknowledged by a later master than that of `epoch`."""
    wait_until("another master takes writes", lambda: probe.first_of_epoch_above(epoch, since))
    return probe.first_of_epoch_above(epoch, since) - since


def slow_down(members, probe, milliseconds):
    for member in members:
        member.set_sync_delay(milliseconds)
    began = time.monotonic()
    wait_until("writes go on with slow disks", lambda: len(probe.acknowledged(began)) > 6)


def master_dies(cluster, probe, milliseconds, limit):
    slow_down(cluster.members, probe, milliseconds)
    master = cluster.wait_for_master()
    epoch = master.status()["epoch"]
    master.kill()
    pause = first_write(probe, time.monotonic(), epoch)
    return pause <= limit, f"the master dies, syncs take {milliseconds} ms: writes resume after {pause:.1f} s"


def master_is_slow(cluster, probe, milliseconds):
    master = cluster.wait_for_master()
    epoch = master.status()["epoch"]
    master.set_sync_delay(milliseconds)
    began = time.monotonic()
    wait_until("its status names the disk", lambda: "disk is slow" in ((master.status() or {}).get("problem") or ""))
    pause = first_write(probe, began, epoch)
    is_replaced = cluster.wait_for_master() is not master
    return is_replaced and pause <= 10, f"the master's syncs take {milliseconds} ms: replaced after {pause:.1f} s"


def all_are_slow(cluster, probe, seconds):
    epoch = cluster.wait_for_master().status()["epoch"]
    slow_down(cluster.members, probe, 300)
    began = time.monotonic()
    wait_until("the time is over", lambda: probe.acknowledged(began + seconds), seconds + 30, pause=0.5)
    elections = max(status["epoch"] for status in cluster.statuses()) - epoch
    failures = sum(note.status != 200 for note in list(probe.notes))
    return (
        not elections and not failures,
        f"{seconds} s with syncs of 300 ms: {elections} elections, {failures} failures",
    )


def master_is_far(cluster, probe, milliseconds):
    master = cluster.wait_for_master()
    epoch = master.status()["epoch"]
    others = [member.number for member in cluster.members if member is not master]
    pairs = [pair for other in others for pair in ((master.number, other), (other, master.number))]
    cluster.network.delay(pairs, milliseconds, 0)
    pause = first_write(probe, time.monotonic(), epoch)
    is_replaced = cluster.wait_for_master() is not master
    cluster.network.heal()
    return is_replaced and pause <= 10, f"the master's links take {milliseconds} ms: replaced after {pause:.1f} s"


def master_is_behind(cluster, probe, rounds):
    """Slaves show a write while the master's disk still syncs it. The delay is too short for a hand-over."""
    master = cluster.wait_for_master()
    slave = next(member for member in cluster.members if member is not master)
    master.set_sync_delay(200)
    at_master, at_slave, count = master.client(), slave.client(), "MATCH (n:W) RETURN count(n)"
    missed = 0
    for _ in range(rounds):
        before = at_slave.cypher(count).rows
        wait_until("the slave shows another write", lambda before=before: at_slave.cypher(count).rows > before, pause=0)
        shown = at_slave.cypher(count).rows
        missed += at_master.cypher(count, headers={"X-HA-Read": "linearizable"}).rows < shown
    return not missed, f"the master's disk is behind: {missed} of {rounds} linearizable reads miss a write"


def hang_all_disks(master, slaves):
    """The master's first. If it had synced a write just before the others hang, that write would wait for them alone."""
    master.set_sync_delay(8000)
    wait_until("the master waits for its disk", lambda: master.status()["disk_wait_ms"] >= 100)
    hang_disks_of_slaves(master, slaves)


def hang_disks_of_slaves(master, slaves):
    for member in slaves:
        member.set_sync_delay(8000)


def kill_slaves(master, slaves):
    for member in slaves:
        member.kill()


def kill_majority_with_master(master, slaves):
    master.kill()
    slaves[0].kill()


def writes_stop(cluster, probe, fault, codes):
    """A fault that spares no quorum: every member that is left must say so."""
    watch, master = Watch(cluster), cluster.wait_for_master()
    try:
        fault(master, [member for member in cluster.members if member is not master])
        began = time.monotonic()
        wait_until("the status has been watched", lambda: time.monotonic() > began + 7, pause=0.1)
        statuses = [member.status() for member in cluster.members if member.is_running]
    finally:
        watch.stop()
    # A write that still hangs has no note yet.
    failures = [(member.number, began + 0.5) for member in cluster.members]
    found = truth.violations(watch, failures, time.monotonic())
    named = {(status["obstacle"] or {}).get("code") for status in statuses}
    holds = not found and named <= codes and all(status["problem"] for status in statuses)
    for member in cluster.members:
        member.set_sync_delay(0)
    cluster.wait_until_whole()
    return holds, f"{fault.__name__}: the members name {named}" + "".join(f"; {text}" for text in found)


def reset_connections(cluster, member, other):
    """Resets the connections between two members, in the namespace of the first. Returns how many there were."""
    between = f"dst {other.address} and ( sport = :{REPLICATION_PORT} or dport = :{REPLICATION_PORT} )"
    words = [*cluster.network.words(member.number), "ss", "--kill", "--tcp", "--no-header", between]
    return len(subprocess.run(words, capture_output=True, check=True).stdout.splitlines())


def connections_break(cluster, probe, count):
    master, chance = cluster.wait_for_master(), random.Random(1)
    for _ in range(count):
        slave = chance.choice([member for member in cluster.members if member is not master])
        if not reset_connections(cluster, *chance.sample([master, slave], 2)):
            return None, "this kernel cannot reset a connection"
        since = time.monotonic()
        wait_until("that slave writes again", lambda: len(probe.acknowledged(since, member=slave.number)) > 3)
    outcomes = collections.Counter(note.status for note in list(probe.notes))
    unknown = outcomes[504] + outcomes[0]
    return not unknown, f"{count} resets: {unknown} unknown outcomes; statuses {dict(outcomes)}"


def is_whole(cluster, probe):
    """Whether each acknowledged write is there, and none twice."""
    probe.stop()
    keys = [row[0] for row in cluster.wait_for_master().client().cypher("MATCH (n:W) RETURN n.key").json["data"]]
    return len(keys) == len(set(keys)) and probe.acknowledged_keys <= set(keys)


SHORT = [
    partial(master_dies, milliseconds=300, limit=10),
    partial(master_is_slow, milliseconds=3000),
    partial(master_is_behind, rounds=10),
    partial(connections_break, count=20),
    partial(writes_stop, fault=hang_disks_of_slaves, codes={"slow_slaves"}),
]
CASES = [
    *[partial(master_dies, milliseconds=100, limit=5)] * 5,
    *[partial(master_dies, milliseconds=300, limit=10)] * 5,
    partial(master_is_slow, milliseconds=3000),
    partial(master_is_slow, milliseconds=8000),
    partial(master_is_behind, rounds=50),
    partial(master_is_far, milliseconds=400),
    partial(master_is_far, milliseconds=700),
    partial(writes_stop, fault=hang_all_disks, codes={"slow_master_disk"}),
    partial(writes_stop, fault=hang_disks_of_slaves, codes={"slow_slaves"}),
    partial(writes_stop, fault=kill_slaves, codes={"no_quorum"}),
    partial(writes_stop, fault=kill_majority_with_master, codes={"no_master", "no_voters"}),
    partial(all_are_slow, seconds=180),
    partial(connections_break, count=200),
]


def run_one(cluster, case):
    if case.func is connections_break and not cluster.network.can_cut:
        return None, "connections are reset only in network namespaces"
    if case.func is master_is_far and not cluster.network.can_delay:
        return None, "this machine cannot delay packets"
    cluster.start()
    probe = Probe(cluster)
    try:
        wait_until("writes go on", lambda: len(probe.acknowledged()) > 100)
        holds, line = case(cluster, probe)
        for member in cluster.members:
            member.set_sync_delay(0)
        return (holds, line) if is_whole(cluster, probe) else (False, line + "; writes are LOST or doubled")
    except NotInTime as error:
        return False, f"{case.func.__name__} {case.keywords}: {error}"
    finally:
        probe.stop()


def run(net, program, cases):
    """For each case whether it holds; None where it cannot run."""
    results = []
    for case in cases:
        net.reset()
        cluster = Cluster(tempfile.mkdtemp(prefix="martlet-faults."), program, net)
        holds = False
        try:
            holds, line = run_one(cluster, case)
            verdict = {True: "ok", None: "skipped", False: f"VIOLATED, see {cluster.directory}"}[holds]
            print(f"{verdict}: {line}", flush=True)
            results.append(holds)
        finally:
            cluster.close(keep=holds is False)
    return results
