"""Keeps a cluster of three under mixed load, with restarts, backups, checkpoints, log rotation and changed settings.

Member 1 is never restarted. The run fails when its memory or descriptors grow, money is lost, a backup fails, or the
members' graphs differ. At the end it lists each kind of warning and error in the logs, for a person to read.
"""

import argparse
import collections
import glob
import itertools
import os
import random
import re
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time

from harness import PROGRAM, Members, until
from harness.bolt import BoltClient

ACCOUNT_COUNT = 2000
# Small, so that each limit is reached many times.
SETTINGS = {
    "martlet.checkpoint.threshold": "256k",
    "logical_log_rotation_threshold": "1M",
    "keep_logical_logs": "8M size",
    "martlet.log.file": "martlet.log",
    "martlet.log.rotate_interval": "5m",
    "martlet.log.keep": 10000,
}
TOTAL = "MATCH (a:Account) RETURN sum(a.balance)"
STATEMENTS = [
    "MATCH (a:Account {id: $a}), (b:Account {id: $b}) SET a.balance = a.balance - 1 SET b.balance = b.balance + 1",
    "MATCH (a:Account {id: $a})-[old]->(), (b:Account {id: $b}) DELETE old CREATE (a)-[:PAID {note: $note}]->(b)",
    "MATCH (:Account {id: $a})-[*1..3]-(b) RETURN b ORDER BY b.balance LIMIT 5",
]
FAILURES = []


def load(members, options, counts, is_over):
    """Asks random members over kept HTTP connections, and now and then over a new Bolt connection."""
    chance = random.Random(options.seed)
    connections = [member.connect() for member in members]
    while not is_over.wait(1 / options.rate):
        a, b = chance.sample(range(ACCOUNT_COUNT), 2)
        status, _ = chance.choice(connections).cypher(
            chance.choice(STATEMENTS), a=a, b=b, note=chance.randbytes(2000).hex()
        )
        counts[f"status {status}" if status else "no connection"] += 1
        if a % 20 == 0:
            try:
                client = BoltClient("127.0.0.1", members[0].bolt)
                counts["right totals" if client.rows(client.ask(TOTAL, {})) == [[0]] else "wrong totals"] += 1
            except Exception as error:
                counts[f"Bolt: {error}"] += 1


def disturbances(members, directory):
    """Does one thing at each step, and yields its name."""
    for number in itertools.count():
        member = members[1 + number % 2]
        kind = ["--incremental", "--fallback-full"] if number else ["--full"]
        martlet("backup", *kind, "--from", f"single://127.0.0.1:{members[0].backup}", "--to", f"{directory}/backup")
        yield "backups"
        members[0].configure({"martlet.query.memory": f"{100 + number}M"})
        members[0].process.send_signal(signal.SIGHUP)
        yield "changes of settings"
        member.end(signal.SIGKILL if number % 3 == 0 else signal.SIGTERM)
        member.start()
        members.whole()
        yield "restarts"
        martlet("cluster", "switch-master", "--from", f"127.0.0.1:{members[0].http}")
        yield "switchovers"


def martlet(*words):
    done = subprocess.run([PROGRAM, *words], capture_output=True, text=True)
    if done.returncode:
        FAILURES.append(f"martlet {words[0]} {words[1]}: {done.stdout}{done.stderr}")


def usage(process):
    """Megabytes of memory without mapped files, and descriptors."""
    with open(f"/proc/{process.pid}/status") as file:
        kilobytes = re.findall(r"(?:RssAnon|VmSwap):\s*(\d+)", file.read())
    return sum(map(int, kilobytes)) / 1024, len(os.listdir(f"/proc/{process.pid}/fd"))


def report(samples, counts, directory):
    print(", ".join(f"{name}: {count}" for name, count in sorted(counts.items())))
    for name, values in zip(["memory, MB", "descriptors"], zip(*samples)):
        length = len(values) // 4
        quarters = [statistics.median(values[start * length :][:length]) for start in range(4)]
        print(f"{name} in each quarter of the run:", *map(round, quarters))
        # Caches fill during the first half.
        if quarters[3] > 1.1 * quarters[2]:
            FAILURES.append(f"{name}: the last quarter is more than a tenth above the third")
    if counts["wrong totals"] or not counts["right totals"]:
        FAILURES.append("the balances did not always add up")
    lines = [line.strip() for path in glob.glob(f"{directory}/*/martlet.log*") for line in open(path)]
    kinds = collections.Counter(
        re.sub(r"\d+", "N", line) for line in lines if re.search(" (warn|error)", line[:45], re.I)
    )
    for kind, count in kinds.most_common():
        print(f"{count:6} {kind}")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=float, default=120)
    parser.add_argument("--rate", type=float, default=25, help="statements a second")
    parser.add_argument("--pause", type=float, default=40, help="seconds between two disturbances")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 30))
    options = parser.parse_args()
    print("seed", options.seed, flush=True)
    samples, counts, is_over = [], collections.Counter(), threading.Event()
    with (
        tempfile.TemporaryDirectory(prefix="martlet-endurance.") as directory,
        Members(PROGRAM, directory, SETTINGS) as members,
    ):
        first = members[0].connect()
        first.rows("CREATE INDEX FOR (a:Account) ON (a.id)")
        first.rows("UNWIND range(1, $n) AS i CREATE (a:Account {id: i - 1, balance: 0})-[:PAID]->(a)", n=ACCOUNT_COUNT)
        clients = threading.Thread(target=load, args=(members, options, counts, is_over), daemon=True)
        clients.start()
        end = time.monotonic() + 60 * options.minutes
        for name in disturbances(members, directory):
            counts[name] += 1
            time.sleep(options.pause)
            samples.append(usage(members[0].process))
            print(
                f"{(end - time.monotonic()) / 60:.0f} minutes left: %.0f MB, %d descriptors" % samples[-1],
                file=sys.stderr,
            )
            if time.monotonic() >= end:
                break
        is_over.set()
        clients.join()
        until("a write succeeds", lambda: first.cypher("CREATE ()")[0] == 200)
        martlet("cluster", "checksums", "--from", f"127.0.0.1:{members[0].http}")
        report(samples, counts, directory)
    sys.exit("\n".join(FAILURES) or 0)


if __name__ == "__main__":
    main()
