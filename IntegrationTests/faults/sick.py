"""One member falls sick and stays so, while an application writes: with `neo4j://`, and through the shipped HAProxy.

Every client must write again within 10 s, and go on doing so. The status must name the cause, and no member may end.
"""

import contextlib
import logging
import os
import shutil
import tempfile
import time
from functools import partial

import neo4j

from . import proxied
from .application import Application
from .cluster import Cluster, NotInTime, wait_until

PAUSE_LIMIT = 10
# The driver's first address is a sound member. With plain `neo4j://` it is the sick one.
ELSEWHERE = "neo4j:// elsewhere"
SYNCS_HANG, READS_HANG, ALL_HANGS, BURSTS = -1, -2, -3, -4


def sicken_disk(delay, cluster, member):
    member.set_sync_delay(delay)


def fill_disk(cluster, member):
    with open(os.path.join(member.directory, "filler"), "wb", buffering=0) as file, contextlib.suppress(OSError):
        while True:
            file.write(bytes(1 << 16))


def fence(cluster, member):
    for other in cluster.processes:
        if other is not member:
            cluster.network.blackhole(member.number, other.number)


# With the words that the member's status must have; None where the master must say that it does not answer.
FAULTS = {
    "hung syncs": (partial(sicken_disk, SYNCS_HANG), "disk"),
    "hung reads": (partial(sicken_disk, READS_HANG), "manifest has waited"),
    "hung disk": (partial(sicken_disk, ALL_HANGS), "has waited"),
    "slow disk": (partial(sicken_disk, 3000), "disk"),
    "bursty disk": (partial(sicken_disk, BURSTS), "disk"),
    "full disk": (fill_disk, "is full"),
    "frozen": (lambda cluster, member: member.freeze(), None),
    "blackhole": (fence, None),
    "kill": (lambda cluster, member: member.kill(), None),
}


def pick(cluster, role):
    master = cluster.wait_for_master()
    return master if role == "master" else next(member for member in cluster.members if member is not master)


def names_cause(cluster, victim, words):
    if words:
        return words in ((victim.status() or {}).get("problem") or "")
    other = next(member for member in cluster.members if member is not victim)
    return any(one["id"] == victim.id and one["role"] == "unreachable" for one in other.status()["members"])


def direct_uri(member):
    return f"neo4j://{member.address}:{proxied.BOLT_PORT}"


@contextlib.contextmanager
def running_application(cluster, entry, route, database):
    """With `neo4j://` the member `entry` is the only one that the application was told of."""
    cluster.wait_for_master().client().cypher("CREATE (:Hot {count: 0})")
    cluster.wait_until_applied()
    with contextlib.ExitStack() as stack:
        uri = direct_uri(entry)
        if route == "HAProxy":
            proxy, port = proxied.start_proxy(cluster, find_haproxy())
            stack.callback(proxy.wait)
            stack.callback(proxy.kill)
            uri = f"neo4j://127.0.0.1:{port}"
        application = Application(uri, database)
        stack.callback(application.stop)
        stack.callback(heal, cluster)
        wait_until("all clients write", lambda: application.have_written(0, count=5))
        yield application


def heal(cluster):
    for member in cluster.members:
        member.set_sync_delay(0)
    cluster.heal()


def asked_slave(cluster, driver):
    """The slave at which a driver that began at the master will renew its routing table. It takes the first of this set."""
    others = set(driver._pool.routing_tables["neo4j"].routers) - {driver._pool.address}
    host = next(iter(others)).host
    return next(member for member in cluster.members if member.address == host)


def endure(cluster, fault, role, route, seconds=15):
    """The fault lasts for `seconds`, and until every client has written in it."""
    strike, words = FAULTS[fault]
    victim = pick(cluster, role)
    entry = pick(cluster, "slave" if role == "master" else "master") if route == ELSEWHERE else victim
    # For a session that names no database, the driver asks no other address than its first for the way.
    is_silent = fault in ("frozen", "kill") and "dbms.routing_ttl" not in cluster.settings
    names_database = route == ELSEWHERE or (is_silent and route != "HAProxy")
    with running_application(cluster, entry, route, "neo4j" if names_database else None) as application:
        if route == ELSEWHERE and role == "slave":
            victim = asked_slave(cluster, application.driver)
        strike(cluster, victim)
        began = time.monotonic()
        wait_until("the status names the cause", lambda: names_cause(cluster, victim, words), PAUSE_LIMIT, 0.1)
        wait_until("all clients write again", lambda: application.have_written(began + seconds), seconds + 20)
        pause = application.longest_pause(began)
        spared = [one for one in cluster.members if one is not victim or fault != "kill"]
        found = [f"{one.name} has ended" for one in spared if not one.is_running]
        if fault == "hung disk":
            found += turns_clients_away(victim, route)
        if fault == "blackhole":
            found += refuses_at_once(victim)
    cluster.wait_until_applied()
    found += application.violations(cluster.wait_for_master().client())
    line = f"{fault} at a {role} of {len(cluster.members)}, {route}: longest pause {pause:.1f} s, errors {dict(application.errors)}"
    return pause <= PAUSE_LIMIT and not found, "; ".join([line, *found])


def turns_clients_away(victim, route):
    """Also an application that is started now, and knows no other member."""
    paths = ["/health", *(f"/hastatus/{name}" for name in ("master", "slave", "read", "connected", "available"))]
    found = [f"{path} is 200" for path in paths if victim.client().request("GET", path).status == 200]
    if route != "HAProxy":
        with neo4j.GraphDatabase.driver(direct_uri(victim), telemetry_disabled=True) as driver:
            driver.execute_query("CREATE (:Newcomer)")
    return found


def refuses_at_once(victim):
    """A member that has long been cut off lets nobody wait for a master: not for a bookmark, a transaction or a lock."""
    began = time.monotonic()
    read = victim.client().request("GET", "/db/data/node/0", headers={"X-HA-Tx": "1000000"})
    found = ["a read ignores its bookmark"] if read.status < 500 else []
    with neo4j.GraphDatabase.driver(f"bolt://{victim.address}:{proxied.BOLT_PORT}", telemetry_disabled=True) as driver:
        # With bolt://, the driver has an exception of its own for NotALeader.
        refusals = (neo4j.exceptions.Neo4jError, neo4j.exceptions.WriteServiceUnavailable)
        with contextlib.suppress(*refusals), driver.session() as session:
            with session.begin_transaction() as transaction:
                transaction.run("MATCH (h:Hot) SET h.count = h.count + 1").consume()
            found.append("it takes a write")
    seconds = time.monotonic() - began
    return found + ([f"its refusals take {seconds:.1f} s"] if seconds > 3 else [])


def ends_after_limit(cluster):
    """But not while the others are no better off."""
    master = cluster.wait_for_master()
    for member in cluster.members:
        member.set_sync_delay(ALL_HANGS)

    def hang_seconds(member):
        problem = (member.status() or {}).get("problem") or ""
        return int(problem.split("has waited for ")[1].split()[0]) if "has waited for " in problem else 0

    # An idle master rightly says that it works, until a write has waited.
    with contextlib.suppress(Exception):
        master.client(timeout=1).cypher("CREATE (:W)")
    wait_until("all have hung beyond the limit", lambda: all(hang_seconds(one) >= 10 for one in cluster.members))
    reads = [member.client().cypher("RETURN 1").status for member in cluster.members]
    for member in cluster.members:
        member.set_sync_delay(ALL_HANGS if member is master else 0)
    wait_until("the last one ends", lambda: not master.is_running)
    is_told = any("ha.stall_limit" in line for line in master.log_lines())
    holds = reads == [200] * 3 and master.process.returncode == 1 and is_told
    return holds, f"all disks hang: reads {reads}; one hangs: exit code {master.process.returncode}"


def delete_some(cluster, first):
    """Checkpoints give the members room at different moments. One that is full for longer sends its clients to the others."""
    for member in [first, *(other for other in cluster.members if other is not first)]:
        answer = member.client().cypher("MATCH (b:Big) WITH b LIMIT 300 DELETE b")
        if b"use another member" not in answer.body:
            break
    return answer.status


def all_disks_fill(cluster):
    def write(member):
        return member.client().cypher("CREATE (:Big {text: $text})", {"text": os.urandom(20_000).hex()})

    count = 0
    while "DiskFull" not in (answer := write(cluster.members[count % 3])).code:
        count += 1
        if count > 5000:
            return False, f"all disks fill: no refusal; the last answer is {answer.status}"

    def codes():
        # Checkpoints make room again, as long as there is old log to give up.
        write(cluster.members[0])
        return {(status["obstacle"] or {}).get("code") for status in cluster.statuses()}

    wait_until("all members say so", lambda: codes() == {"disk_full"}, 60, 0.005)
    reads = [member.client().cypher("MATCH (b:Big) RETURN count(b)").status for member in cluster.members]
    deletions = [delete_some(cluster, member) for member in cluster.members]
    wait_until("writes resume", lambda: all(write(member).status == 200 for member in cluster.members))
    holds = reads + deletions == [200] * 6 and all(
        member.incarnation == 1 and member.is_running for member in cluster.members
    )
    return holds, f"all disks fill after {count} writes: reads {reads}, deletions {deletions}"


def names_are_slow(cluster):
    """One machine is gone with its name. Another one is restarted, and is needed for the quorum."""
    master = cluster.wait_for_master()
    gone, restarted = [member for member in cluster.members if member is not master]
    gone.kill()
    cluster.lose_name(gone)
    restarted.kill()
    restarted.start()
    began = time.monotonic()
    wait_until("it has rejoined", lambda: (restarted.status() or {}).get("writable"), 60)
    time_taken = time.monotonic() - began
    return time_taken <= PAUSE_LIMIT, f"look-ups take 1 s and 5 s: a member rejoins after {time_taken:.1f} s"


def case(fault, role, route, members=3, **options):
    layout = {"members": members, "coordinators": 3 if members == 2 else 0}
    layout["settings"] = proxied.SETTINGS if route == "HAProxy" else {}
    layout["small_disks"] = 64 << 20 if fault == "full disk" else 0
    return f"{fault} {role} {route} {members}", layout, partial(endure, fault=fault, role=role, route=route, **options)


FILLING = ("all disks fill", {"small_disks": 48 << 20}, all_disks_fill)
SHORT = [
    case("hung disk", "master", "neo4j://", seconds=6),
    case("slow disk", "slave", "HAProxy", seconds=5),
    case("blackhole", "slave", "HAProxy", seconds=8),
    FILLING,
]
CASES = [
    *(
        case(fault, role, route)
        for fault in FAULTS
        for role in ("master", "slave")
        for route in ("neo4j://", ELSEWHERE, "HAProxy")
    ),
    *(
        case(fault, role, "HAProxy", members=2)
        for fault in ("hung syncs", "slow disk", "bursty disk", "full disk")
        for role in ("master", "slave")
    ),
    (
        "long routing tables",
        {"settings": {"dbms.routing_ttl": "300s"}},
        partial(endure, fault="kill", role="slave", route="neo4j://"),
    ),
    ("stall limit", {"settings": {"ha.stall_limit": "4s"}}, ends_after_limit),
    FILLING,
    ("slow names", {"uses_names": True}, names_are_slow),
]


def find_haproxy():
    return shutil.which("haproxy", path=os.environ["PATH"] + ":/usr/sbin")


def run(net, program, cases):
    """For each case whether it holds; None where it cannot run."""
    if not find_haproxy() or not net.can_cut:
        print("skipped: sick members need HAProxy, and network namespaces")
        return [None] * len(cases)
    logging.getLogger("neo4j").setLevel(logging.CRITICAL)
    results = []
    for name, layout, check in cases:
        net.reset()
        cluster, holds = Cluster(tempfile.mkdtemp(prefix="martlet-faults."), program, net, **layout), False
        try:
            cluster.start()
            holds, line = check(cluster)
        except NotInTime as error:
            line = f"{name}: {error}"
        finally:
            cluster.close(keep=not holds)
        print(f"{'ok' if holds else f'VIOLATED, see {cluster.directory}'}: {line}", flush=True)
        results.append(holds)
    return results
