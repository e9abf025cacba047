"""Five members in three zones lose one zone with its disks, at a random moment under load."""

import random
import shutil
import signal
import tempfile
import time

from .cluster import Cluster, wait_until
from .probe import Probe

ZONES = "aabbc"


def lose_zone(cluster, seed):
    """Whether nothing was lost, and writes resumed within 3 s. Odd seeds lose the master's zone."""
    for member, zone in zip(cluster.members, ZONES):
        with open(member.config_path, "a") as file:
            file.write(f"ha.zone={zone}\n")
    cluster.start()
    probe = Probe(cluster, timeout=0.5)
    wait_until("writes go on", lambda: len(probe.acknowledged()) > 100)
    time.sleep(random.Random(seed).random())
    zone = ZONES[cluster.wait_for_master().number - 1] if seed % 2 else "abc"[seed % 3]
    lost = [member for member, own in zip(cluster.members, ZONES) if own == zone]
    if cluster.network.can_cut:
        # Without the resets of its connections, only timeouts reveal the loss.
        cluster.network.isolate([member.number for member in lost])
    began = time.monotonic()
    for member in lost:
        member.signal(signal.SIGKILL)
    for member in lost:
        member.kill()
        shutil.rmtree(member.directory)
    resumed = lambda: [note.ended for note in list(probe.notes) if note.status == 200 and note.began > began]
    wait_until("writes resume", lambda: len(resumed()) > 50)
    probe.stop()
    rows = cluster.wait_for_master().client().cypher("MATCH (n:W) RETURN n.key").json["data"]
    missing, pause = probe.acknowledged_keys - {row[0] for row in rows}, min(resumed()) - began
    print(
        f"seed {seed}: zone {zone} is gone: {len(missing)} of {len(probe.acknowledged_keys)} writes lost, pause {pause:.2f} s",
        flush=True,
    )
    return not missing and pause <= 3


def run(net, program, rounds):
    results = []
    for seed in range(1, rounds + 1):
        net.reset()
        cluster = Cluster(
            tempfile.mkdtemp(prefix="martlet-faults."), program, net, len(ZONES), settings={"ha.commit_zones": 2}
        )
        try:
            results.append(lose_zone(cluster, seed))
        finally:
            cluster.close()
    return results
