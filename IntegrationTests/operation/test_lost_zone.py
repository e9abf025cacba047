"""The steps of "A zone is lost" in docs/operating/zones.md, in the layouts that need them."""

import contextlib
import os
import shutil
import signal
import subprocess

from harness import PROGRAM, Instance, Members, free_ports, until

WRITE_COUNT = 20


def cluster(member, *words):
    return subprocess.run(
        [PROGRAM, "cluster", *words, "--from", f"127.0.0.1:{member.http}"], capture_output=True, text=True
    )


def await_verdict(member, *verdicts):
    def says_it():
        lines = cluster(member, "status", "--check").stdout.splitlines()
        return lines and lines[0] in verdicts

    until(f"it says {verdicts}", says_it, 30)


@contextlib.contextmanager
def coordinator_alone(directory, address, group):
    file = Instance(PROGRAM, str(directory), {"ha.coordinator": address, "ha.coordinators": group}).file
    with subprocess.Popen([PROGRAM, "coordinator", "console", "--config", file]) as process:
        try:
            yield
        finally:
            process.kill()


def in_zones(directory, zones, commit_zones):
    """The first member is the master."""
    members = Members(PROGRAM, str(directory), {"ha.commit_zones": commit_zones, "ha.failback_delay": "100ms"})
    for member, zone in zip(members, zones):
        member.configure({"ha.zone": zone, "ha.priority": int(member is members[0])})
    return members


def write_and_lose(members, zone):
    until("the first one is master", lambda: members.master() is members[0])
    until("it takes writes", lambda: cluster(members[0], "status", "--check").returncode == 0)
    for _ in range(WRITE_COUNT):
        members[0].connect().rows("CREATE (:W)")
    lost = [member for member in members if member.settings["ha.zone"] == zone]
    for member in lost:
        member.process.send_signal(signal.SIGKILL)
    for member in lost:
        member.process.wait()
        shutil.rmtree(member.directory)
        os.makedirs(member.directory)
    return lost


def commit_in_one_zone(member):
    member.end()
    member.configure({"ha.commit_zones": 1})
    member.start()


def assert_goes_on(member):
    await_verdict(member, f"writes: accepted, member {member.settings['ha.server_id']} is master")
    member.connect().rows("CREATE (:W)")
    assert member.connect().rows("MATCH (n:W) RETURN count(n)") == [[WRITE_COUNT + 1]]


def assert_returns(lost, members):
    for member in lost:
        member.configure({})
        member.start()
    members.whole()
    until("all is well", lambda: cluster(members[-1], "status", "--check").returncode == 0)
    for member in members:
        count = lambda member=member: member.connect().rows("MATCH (n:W) RETURN count(n)")
        until("it has all writes", lambda count=count: count() == [[WRITE_COUNT + 1]])


@contextlib.contextmanager
def two_sites_and_a_witness(directory, commit_zones):
    members = in_zones(directory, "ab", commit_zones)
    witness = members.pop().settings
    with coordinator_alone(directory / "witness", witness["ha.coordinator"], witness["ha.coordinators"]), members:
        yield members


def test_the_site_beside_a_witness_goes_on_alone(tmp_path):
    with two_sites_and_a_witness(tmp_path, commit_zones=1) as members:
        lost = write_and_lose(members, "a")
        assert_goes_on(members[1])
        assert_returns(lost, members)


def test_step_2_commit_in_one_zone(tmp_path):
    with two_sites_and_a_witness(tmp_path, commit_zones=2) as members:
        lost = write_and_lose(members, "a")
        await_verdict(members[1], "writes: stopped, no second zone")
        commit_in_one_zone(members[1])
        assert_goes_on(members[1])
        assert_returns(lost, members)


def test_step_3_elect_without_the_lost_members(tmp_path):
    members = in_zones(tmp_path, "aab", commit_zones=2)
    addresses = [f"127.0.0.1:{port}" for port in free_ports(3)]
    group = ",".join(addresses)
    for member in members:
        del member.settings["ha.coordinator"]
        member.configure({"ha.coordinators": group})
    with contextlib.ExitStack() as stack:
        for number, address in enumerate(addresses):
            stack.enter_context(coordinator_alone(tmp_path / f"coordinator{number}", address, group))
        stack.enter_context(members)
        lost, left = write_and_lose(members, "a"), members[2]
        await_verdict(left, "writes: stopped, no master can be elected")
        outcome = cluster(left, "take-over", "--yes")
        assert outcome.returncode == 0, outcome.stderr
        await_verdict(left, "writes: stopped, no second zone")
        commit_in_one_zone(left)
        assert_goes_on(left)
        assert_returns(lost, members)


def test_step_4_found_the_cluster_anew(tmp_path):
    with in_zones(tmp_path, "aab", commit_zones=2) as members:
        lost, left = write_and_lose(members, "a"), members[2]
        await_verdict(left, "writes: stopped, no master", "writes: stopped, no quorum")
        left.end()
        for member in members:
            member.settings["ha.coordinators"] = left.settings["ha.coordinator"]
        for member in lost:
            del member.settings["ha.coordinator"]
        os.remove(left.store + ".coordinator")
        commit_in_one_zone(left)
        assert_goes_on(left)
        assert_returns(lost, members)
