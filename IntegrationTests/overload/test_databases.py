"""A cluster with little memory, in which many databases are busy at once."""

from concurrent.futures import ThreadPoolExecutor

from clients import Bolt, once, rows
from harness import PROGRAM, Members
from limits import PeakWatch, launcher, promised_peak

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
            for name in NAMES:
                # A member has applied all that was before its own write.
                rows(member, f"USE {name} CREATE ()")
                assert rows(member, f"USE {name} MATCH (n:Doc) RETURN count(n)") == [[written.count(name) * NODE_COUNT]]
