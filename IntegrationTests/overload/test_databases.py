"""A cluster with little memory, in which many databases are busy at once."""

import os
from concurrent.futures import ThreadPoolExecutor

import neo4j
from clients import Bolt, once, rows
from harness import PROGRAM, Members, until
from limits import PeakWatch, launcher, nicenesses, promised_peak

LIMIT = 500
NAMES = [f"tenant{number}" for number in range(24)]
ROUND_COUNT = 8
NODE_COUNT = 200


def test_busy_databases_stay_within_the_limit_of_each_member(tmp_path):
    """Together they write as much as the limit, through all members."""
    members = Members(PROGRAM, str(tmp_path))
    for member in members:
        member.launcher = launcher(LIMIT)

    def fill(number):
        name, member = NAMES[number % len(NAMES)], members[number // len(NAMES) % len(members)]
        create = f"USE {name} UNWIND range(1, $count) AS k CREATE (:Doc {{text: toString(k) + $body}})"
        answer = once(Bolt, member, create, {"count": NODE_COUNT, "body": "x" * 12_000})
        assert not answer.error or answer.is_refusal, answer.error
        return None if answer.error else name

    with members:
        for name in NAMES:
            rows(members[0], f"CREATE DATABASE {name}")
        with PeakWatch(members) as watch, ThreadPoolExecutor(6) as pool:
            written = list(pool.map(fill, range(len(NAMES) * ROUND_COUNT)))
        print(f"peak {watch.peak} MiB, {written.count(None)} refused")
        assert watch.peak < promised_peak(LIMIT)
        assert written.count(None) < len(written) / 2
        for member in members:
            assert "no master heard" not in member.log().partition("tenant0: ")[2], "there was an election"
            assert "has lost its lease" not in member.log()
            # A thread of low priority would hold the others up, whenever it has the lock on the mappings.
            assert max(nicenesses(member.process)) <= max(0, os.nice(0))
            for name in NAMES:
                # A member has applied all that was before its own write.
                rows(member, f"USE {name} CREATE ()")
                assert rows(member, f"USE {name} MATCH (n:Doc) RETURN count(n)") == [[written.count(name) * NODE_COUNT]]


def test_a_member_that_passes_requests_on_stays_within_its_limit(tmp_path):
    """The database is larger than the limit. It is read through a member without a copy, and then copied while it is written."""
    members = Members(PROGRAM, str(tmp_path))
    for member in members:
        member.launcher = launcher(LIMIT)
    create = "USE large UNWIND range(1, $count) AS k CREATE (:Doc {text: toString(k) + $body})"
    statuses = lambda: rows(members[1], "SHOW DATABASE large YIELD currentStatus")

    def fill(_):
        answer = once(Bolt, members[2], create, {"count": NODE_COUNT, "body": "x" * 25_000})
        assert not answer.error or answer.is_refusal, answer.error
        return 0 if answer.error else NODE_COUNT

    with members, PeakWatch(members) as watch, ThreadPoolExecutor(3) as pool:
        rows(members[0], "CREATE DATABASE large TOPOLOGY 1 PRIMARY")
        count = 0
        while count * 25_000 < LIMIT << 20:
            count += sum(pool.map(fill, range(12)))
        with neo4j.GraphDatabase.driver(f"bolt://{members[1].bolt_address}") as driver:
            with driver.session(database="large", fetch_size=-1) as session:
                assert sum(1 for _ in session.run("MATCH (n:Doc) RETURN n.text")) == count
        rows(members[0], "ALTER DATABASE large SET TOPOLOGY 2 PRIMARIES")
        count += sum(pool.map(fill, range(6)))
        until("it has two copies", lambda: statuses() == [["online"]] * 2)
        rows(members[1], "USE large CREATE ()")
        assert rows(members[1], "USE large MATCH (n:Doc) RETURN count(n)") == [[count]]
    print(f"peak {watch.peak} MiB")
    assert watch.peak < promised_peak(LIMIT)
