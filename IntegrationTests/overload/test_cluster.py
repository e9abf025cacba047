"""A cluster with default settings and little memory outlives whatever its clients send.

MARTLET_SEED chooses the requests, MARTLET_ROUNDS how many there are, and MARTLET_LIMIT the limit in MiB.
"""

import collections
import itertools
import json
import os
import random
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor, wait

from clients import INTERFACES, Bolt, once, rows
from harness import PROGRAM, Members, until
from limits import PeakWatch, launcher, promised_peak
from shapes import kill_and_restart
from workload import FIRST_DATA, READ_MILLISECONDS, SCHEMA, WORDS, Workload

SEED = int(os.environ.get("MARTLET_SEED", "1"))
ROUNDS = int(os.environ.get("MARTLET_ROUNDS", "1"))
LIMIT = int(os.environ.get("MARTLET_LIMIT", "500"))
SMALL_WRITE_PAUSE_SECONDS = 0.02


def status(member):
    code, text = member.connect().ask("/hastatus")
    assert code == 200, f"{text}:\n{member.log()[-6000:]}"
    return json.loads(text)


class Run:
    """Sends the requests of a workload, and remembers which writes were acknowledged."""

    def __init__(self, members, directory):
        self.members, self.directory = members, directory
        self.chance = random.Random(SEED)
        self.workload = Workload(self.chance)
        self.epoch = status(members.master())["epoch"]
        self.numbers = itertools.count(1)
        self.readers = collections.deque()
        # For each write its rows, and whether these are nodes.
        self.acknowledged = {}
        self.outcomes = collections.Counter()
        self.small_numbers = itertools.count(1)
        self.acknowledged_small = set()

    def send(self, kind, request, client_count):
        """All clients at once, each to any member through any interface, beside maintenance and small writes."""
        what = f"seed {SEED}: {kind} from {client_count} clients: {request.text[:120]}"
        start = time.monotonic()
        time_limit = None if request.is_write else READ_MILLISECONDS
        with ThreadPoolExecutor(client_count + 2) as pool:
            maintenance = self.chance.choice([self.checkpoint, self.back_up, self.build_an_index, lambda _: None])
            maintained = pool.submit(maintenance, self.chance.choice(self.members))
            answers = {}
            for number in itertools.islice(self.numbers, client_count):
                way = self.chance.choice(INTERFACES), self.chance.choice(self.members)
                answers[number] = pool.submit(
                    once, *way, request.text, request.parameters | {"write": number}, time_limit
                )
            small_writes = pool.submit(self.write_small, self.members[len(self.outcomes) % 3], answers.values())
        self.require_all_members(what)
        maintained.result()
        small_writes.result()
        for number, future in answers.items():
            answer = future.result()
            assert not answer.error or answer.is_refusal, f"{what}: {answer.error}"
            self.outcomes[kind, "refused" if answer.error else "answered"] += 1
            if request.is_write and not answer.error:
                self.acknowledged[number] = (answer.rows[0][0], ":Data" in request.text)
        self.move_snapshots()
        print(f"{time.monotonic() - start:4.1f} s, {what}")

    def write_small(self, member, others):
        """Writes that run on event loops, until the other clients have their answers."""
        client = Bolt(member)
        while wait(others, timeout=SMALL_WRITE_PAUSE_SECONDS).not_done:
            number = next(self.small_numbers)
            answer = client.run("CREATE (:Small {id: $id})", {"id": number})
            assert not answer.error or answer.is_refusal, answer.error
            if not answer.error:
                self.acknowledged_small.add(number)
        client.close()

    def require_all_members(self, what):
        for member in self.members:
            assert member.process.poll() is None, f"{what}: a member has ended:\n{member.log()[-1500:]}"
            assert status(member)["epoch"] == self.epoch, f"{what}: there was an election:\n{member.log()[-1500:]}"

    def move_snapshots(self):
        reader = Bolt(self.chance.choice(self.members))
        reader.begin(self.chance.choice("rw"))
        answer = reader.run("RETURN COUNT { (:Mark) }")
        assert not answer.error or answer.is_refusal, answer.error
        self.readers.append(reader)
        for _ in range(len(self.readers) - self.workload.size("snapshots")):
            self.readers.popleft().close()

    def maintain(self, member, statement):
        answer = once(Bolt, member, statement)
        assert not answer.error or answer.is_refusal, (statement, answer.error)

    def checkpoint(self, member):
        self.maintain(member, "CALL db.checkpoint()")

    def back_up(self, member):
        words = ["--from", f"single://127.0.0.1:{member.backup}", "--to", self.directory / "backups", "--keep", "1"]
        done = subprocess.run([PROGRAM, "backup", *words, "--incremental", "--fallback-full"], capture_output=True)
        assert done.returncode == 0, done.stderr

    def build_an_index(self, member):
        self.maintain(member, "DROP INDEX again IF EXISTS")
        self.maintain(member, "CREATE INDEX again IF NOT EXISTS FOR (n:Data) ON (n.i)")

    def require_data(self, member):
        """Exactly the acknowledged writes are there."""
        marks = dict(rows(member, "MATCH (m:Mark) RETURN m.id, m.count"))
        assert marks == {number: count for number, (count, _) in self.acknowledged.items()}, SEED
        nodes = dict(rows(member, "MATCH (n:Data) RETURN toInteger(n.write), count(*)"))
        assert nodes == {number: count for number, (count, are_nodes) in self.acknowledged.items() if are_nodes}, SEED
        assert {number for (number,) in rows(member, "MATCH (n:Small) RETURN n.id")} == self.acknowledged_small, SEED


def test_no_member_ends_and_nothing_is_lost(tmp_path):
    members = Members(PROGRAM, str(tmp_path))
    for member in members:
        member.launcher = launcher(LIMIT)
    with members:
        for statement in SCHEMA:
            rows(members.master(), statement)
        rows(members.master(), "CALL db.awaitIndexes()")
        for member in members:
            until(
                "its indexes are online",
                lambda: rows(member, "SHOW INDEXES YIELD state RETURN DISTINCT state") == [["ONLINE"]],
            )
        for statement in FIRST_DATA:
            rows(members.master(), statement, text=WORDS[:40_000])
        run = Run(members, tmp_path)
        with PeakWatch(members) as watch:
            for _ in range(ROUNDS):
                for step in run.workload.round():
                    run.send(*step)
        print(f"peak {watch.peak} MiB", sorted(run.outcomes.items()))
        assert watch.peak < promised_peak(LIMIT), SEED
        # A server that refuses everything would pass all else.
        assert len(run.acknowledged) >= ROUNDS * len(Workload.WRITES) / 2, run.outcomes
        assert run.acknowledged_small

        kill_and_restart(members)
        for member in members:
            run.require_data(member)
            rows(member, "CALL db.checkpoint()")
