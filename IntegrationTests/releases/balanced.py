"""An upgrade, and the way back before its last step, as clients of the manual's HAProxy see them."""

import collections
import glob
import itertools
import json
import os
import re
import shutil
import subprocess
import threading
import time

from harness import Connection, Members, free_ports, until

from .common import ROOT, LeftOut, run
from .upgrade import old_program

READER_COUNT, WRITER_COUNT = 32, 8
# What `curl --retry` tries again.
RETRIED = {408, 429, 500, 502, 503, 504}


class Clients:
    """Readers that never try again, and writers that do."""

    def __init__(self, writes, reads):
        self.failures, self.written, self.is_over = [], {}, threading.Event()
        self.numbers, self.reads, self.retries = itertools.count(), itertools.count(), itertools.count()
        work = [(self.read, reads)] * READER_COUNT + [(self.write, writes)] * WRITER_COUNT
        self.threads = [threading.Thread(target=job, args=[Connection(port)], daemon=True) for job, port in work]
        for thread in self.threads:
            thread.start()

    def read(self, connection):
        while not self.is_over.wait(0.05):
            status, text = connection.ask("/db/data/node/0")
            next(self.reads)
            if status != 200:
                self.failures.append(f"a read failed: {status} {text[:200]}")

    def write(self, connection):
        while not self.is_over.wait(0.02):
            number = next(self.numbers)
            connection.fields["X-Request-Id"] = f"write-{number}"
            for pause in (1, 2, 4, 0):
                status, text = connection.cypher("CREATE (:W {number: $number})", number=number)
                if status not in RETRIED:
                    break
                next(self.retries)
                time.sleep(pause)
            if status == 200:
                self.written[number] = time.monotonic()
            else:
                self.failures.append(f"a write failed: {status} {text[:200]}")

    def longest_pause(self, work):
        """Milliseconds between two acknowledged writes, at most, while `work` is done."""
        start = time.monotonic()
        work()
        time.sleep(1)
        times = sorted(moment for moment in [start, time.monotonic(), *self.written.values()] if moment >= start)
        return round(1000 * max(later - earlier for earlier, later in zip(times, times[1:])))

    def stop(self):
        self.is_over.set()
        for thread in self.threads:
            thread.join()


def _start_proxy(directory, members, writes, reads):
    with open(os.path.join(ROOT, "docs", "operating", "load-balancer.md")) as page:
        text = re.search("```haproxy\n(.*?)```", page.read(), re.S)[1]
    text = text.replace(":7480", f":{writes}").replace(":7481", f":{reads}")
    with open(f"{directory}/haproxy.cfg", "w") as file:
        file.write(re.sub(r"10\.0\.0\.(\d):7474", lambda found: f"127.0.0.1:{members[int(found[1]) - 1].http}", text))
    program = shutil.which("haproxy", path=os.environ["PATH"] + ":/usr/sbin")
    if not program:
        raise LeftOut("HAProxy is not installed")
    return subprocess.Popen([program, "-q", "-db", "-f", file.name], stderr=subprocess.DEVNULL)


def _steps(members, old, new):
    """Those of docs/operating/upgrade.md."""
    version = json.loads(members[0].connect().ask("/hastatus")[1])["cluster_version"]

    def replace(member, program):
        member.end()
        if program == old:
            shutil.rmtree(member.store)
            for path in glob.glob(member.store + ".member*"):
                os.remove(path)
        member.program = program
        member.configure({"ha.protocol_version": version})
        member.start()
        members.whole()

    for program in (new, old, new):
        master = members.master()
        for member in sorted(members, key=lambda member, master=master: member is master):
            replace(member, program)
    for member in members:
        member.end()
        del member.settings["ha.protocol_version"]
        member.configure({})
        member.start()
        members.whole()


def upgrade(case):
    old, (writes, reads) = old_program(case), free_ports(2)
    with Members(old, case.directory, {"martlet.shutdown.drain": "1s"}) as members:
        first = ["--from", f"127.0.0.1:{members[0].http}"]
        with _start_proxy(case.directory, members, writes, reads) as proxy:
            try:
                until("HAProxy answers", lambda: Connection(reads).ask("/db/data/node/0")[0] == 200)
                clients = Clients(writes, reads)
                pause = clients.longest_pause(lambda: _steps(members, old, case.program))
                usual = clients.longest_pause(lambda: run(case.program, "cluster", "switch-master", *first))
                clients.stop()
            finally:
                proxy.kill()
        run(case.program, "cluster", "checksums", *first)
        stored = members.master().connect().rows("MATCH (w:W) RETURN w.number ORDER BY w.number")
    case.note = (
        f"{next(clients.reads)} reads, {len(stored)} writes, {next(clients.retries)} retries; "
        f"writes paused {pause} ms at most, {usual} ms in a switchover"
    )
    return clients.failures[:10] + _differences([number for (number,) in stored], set(clients.written))


def _differences(stored: list[int], acknowledged: set[int]) -> list[str]:
    counts = collections.Counter(stored)
    kinds = {
        "acknowledged writes are lost": acknowledged - counts.keys(),
        "writes are stored more than once": {number for number, count in counts.items() if count > 1},
        "writes are stored whose clients have given up": counts.keys() - acknowledged,
    }
    return [f"{len(numbers)} {kind}: {sorted(numbers)[:10]}" for kind, numbers in kinds.items() if numbers]
