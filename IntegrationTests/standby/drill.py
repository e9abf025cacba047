"""The drill of docs/operating/standby.md, on six machines that are network namespaces.

Two regions of three members are 100 ms apart. Drivers write to several databases, with logins. Then the first region vanishes
without closing a connection. When it is back it steps down, and later takes the writes again by a planned switch.
Usage: drill.py DIRECTORY. Exits with 77 where there are no namespaces.
"""

import itertools
import os
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

import neo4j

sys.path.insert(0, str(Path(__file__).parent.parent))
from faults import network
from harness import PROGRAM, until

PASSWORD = "drill password"
DATABASES = ["neo4j", "sales", "staff"]
NEAR, FAR = [1, 2, 3], [4, 5, 6]
ONE_WAY_MILLISECONDS = 50
# By the benchmark's "must". A commit that is so much older than the disaster has to be at the standby.
LAG_SECONDS_MAXIMUM = 1
NO_NAMESPACES = 77


class Regions:
    def __init__(self, place):
        self.place, self.router, self.processes = place, network.Router(), {}
        (place / "secret").write_text(os.urandom(24).hex())
        for machine in NEAR + FAR:
            self.router.add(machine)
        self.keep_apart()

    def keep_apart(self):
        if self.router.can_delay:
            pairs = [*itertools.product(NEAR, FAR), *itertools.product(FAR, NEAR)]
            self.router.delay(pairs, ONE_WAY_MILLISECONDS, 0)

    def addresses(self, region, port):
        return ",".join(f"{self.router.address(machine)}:{port}" for machine in region)

    def start(self, region, standby_of=None):
        for machine in region:
            directory = self.place / f"machine{machine}"
            directory.mkdir()
            host = self.router.address(machine)
            settings = {
                "org.neo4j.server.database.mode": "HA",
                "org.neo4j.server.database.location": "graph.db",
                "org.neo4j.server.webserver.address": host,
                "org.neo4j.server.webserver.https.enabled": "false",
                "ha.server_id": machine,
                "ha.server": f"{host}:6001",
                "ha.coordinator": f"{host}:5001",
                "ha.coordinators": self.addresses(region, 5001),
                "dbms.security.auth_enabled": "true",
                "martlet.security.secret_file": self.place / "secret",
                "martlet.security.password_cost": 10,
            }
            if standby_of:
                settings["ha.standby_of"] = self.addresses(standby_of, 6362)
            file = directory / "martlet.properties"
            file.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
            if not standby_of:
                words = [PROGRAM, "admin", "set-initial-password", "--config", file]
                subprocess.run(words, input=PASSWORD, text=True, check=True, stdout=subprocess.DEVNULL)
        self.run(region)
        self.until_well(region)

    def run(self, region):
        for machine in region:
            directory = self.place / f"machine{machine}"
            with open(directory / "console.log", "a") as log:
                words = [PROGRAM, "server", "console", "--config", directory / "martlet.properties"]
                self.processes[machine] = subprocess.Popen(
                    [*self.router.words(machine), *words], stdout=log, stderr=log
                )

    def kill(self, region):
        for machine in region:
            self.processes[machine].send_signal(signal.SIGKILL)
            self.processes[machine].wait()

    def command(self, region, *words):
        words = [PROGRAM, "cluster", *words, "--from", self.addresses(region, 7474)]
        return subprocess.run(words, capture_output=True, text=True, env=os.environ | {"NEO4J_PASSWORD": PASSWORD})

    def until_well(self, region):
        def is_well():
            verdict = self.command(region, "status", "--check")
            return verdict.returncode == 0 and "served by 3 of 3" in verdict.stdout

        until(f"machines {region} are well", is_well)

    def driver(self, region, user="neo4j"):
        address = self.router.address(region[0])
        return neo4j.GraphDatabase.driver(f"neo4j://{address}", auth=(user, PASSWORD), telemetry_disabled=True)


def run(driver, text, database, routing="w", **parameters):
    return driver.execute_query(text, parameters, database_=database, routing_=routing).records


def keys(driver, database):
    return [key for (key,) in run(driver, "MATCH (n:Item) RETURN n.k ORDER BY n.k", database, "r")]


class Writer(threading.Thread):
    """Adds the nodes 1, 2, 3 and so on, each after the one before is acknowledged."""

    def __init__(self, driver, database):
        super().__init__(daemon=True)
        self.driver, self.database, self.acknowledged_at, self.has_ended = driver, database, [], threading.Event()

    def run(self):
        while not self.has_ended.wait(0.01):
            run(self.driver, "MERGE (:Item {k: $k})", self.database, k=len(self.acknowledged_at) + 1)
            self.acknowledged_at.append(time.monotonic())


def set_up(regions):
    regions.start(NEAR)
    with regions.driver(NEAR) as admin:
        for text in [
            "CREATE DATABASE sales WAIT",
            f"CREATE USER ann SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED",
            "CREATE ROLE seller",
            "GRANT ACCESS ON DATABASE sales TO seller",
            "GRANT MATCH {*} ON GRAPH sales TO seller",
            "GRANT ROLE seller TO ann",
        ]:
            run(admin, text, "system")
        regions.start(FAR, standby_of=NEAR)
        run(admin, "CREATE DATABASE staff TOPOLOGY 2 PRIMARIES WAIT", "system")
        for database in DATABASES:
            run(admin, "CREATE CONSTRAINT FOR (n:Item) REQUIRE n.k IS UNIQUE", database)


def lose_the_region(regions):
    """Returns the writers, and the moment of the disaster. The primary goes on for a while, which nobody far away can know."""
    with regions.driver(NEAR) as admin:
        writers = [Writer(admin, database) for database in DATABASES]
        for writer in writers:
            writer.start()
        until("all have written", lambda: all(len(writer.acknowledged_at) > 150 for writer in writers))
        regions.until_well(FAR)
        lost_at = time.monotonic()
        regions.router.isolate(NEAR)
        until("it has more", lambda: all(writer.acknowledged_at[-5] > lost_at + 1 for writer in writers))
        for writer in writers:
            writer.has_ended.set()
            writer.join()
    regions.kill(NEAR)
    return writers, lost_at


def promote(regions):
    until("the status tells", lambda: "no member of the primary" in regions.command(FAR, "status", "--check").stdout)
    print(regions.command(FAR, "status", "--check").stdout)
    start = time.monotonic()
    promotion = regions.command(FAR, "promote")
    assert promotion.returncode == 0, promotion.stderr
    with regions.driver(FAR) as admin:
        for database in DATABASES:
            run(admin, "CREATE (:AfterPromotion)", database)
    print(f"{promotion.stdout}\nall databases have taken a write after {time.monotonic() - start:.1f} s")


def check_data_and_users(regions, writers, lost_at):
    with regions.driver(FAR) as admin, regions.driver(FAR, "ann") as ann:
        for writer in writers:
            kept = keys(admin, writer.database)
            assert kept == list(range(1, len(kept) + 1)), f"{writer.database} has a gap"
            first_lost = writer.acknowledged_at[len(kept)]
            print(f"{writer.database} has lost the last {max(0, lost_at - first_lost):.2f} s before the disaster")
            assert first_lost > lost_at - LAG_SECONDS_MAXIMUM
        assert keys(ann, "sales")
        try:
            keys(ann, "staff")
        except neo4j.exceptions.Forbidden:
            return
        raise AssertionError("ann reads staff")


def go_back(regions, writers):
    """The former primary starts as it was. It steps down and follows, and what only it had can be read."""
    regions.run(NEAR)
    start = time.monotonic()
    regions.router.heal()
    regions.keep_apart()
    until("it has stepped down", lambda: "this is a standby" in regions.command(NEAR, "status", "--check").stdout)
    print(f"the former primary is a standby {time.monotonic() - start:.1f} s after the network has healed")
    regions.until_well(NEAR)

    counts = []
    for store in regions.place.glob("machine*/graph.db.before-copy-*"):
        words = [PROGRAM, "shell", "--readonly", "--format", "csv", "--path", store, "MATCH (n:Item) RETURN count(n)"]
        counts.append(int(subprocess.check_output(words, text=True).split()[-1]))
    assert max(counts) == len(writers[0].acknowledged_at), counts
    with regions.driver(NEAR) as near, regions.driver(FAR) as far:
        for database in DATABASES:
            assert keys(near, database) == keys(far, database)


def switch_back(regions):
    """The first region takes the writes again, and this time nothing is lost."""
    with regions.driver(FAR) as far:
        for database in DATABASES:
            run(far, "CREATE (:Item {k: 0})", database)
        before = [keys(far, database) for database in DATABASES]
    start = time.monotonic()
    switch = regions.command(NEAR, "promote", "--switch", "--primary", regions.addresses(FAR, 7474))
    assert switch.returncode == 0, switch.stderr
    with regions.driver(NEAR) as near:
        for database in DATABASES:
            run(near, "CREATE (:AfterSwitch)", database)
        print(f"{switch.stdout}\nall databases have taken a write after {time.monotonic() - start:.1f} s")
        regions.until_well(FAR)
        assert [keys(near, database) for database in DATABASES] == before


def main(place):
    network.enter_namespaces()
    if not network.are_namespaces_here():
        return NO_NAMESPACES
    regions = Regions(Path(place))
    set_up(regions)
    writers, lost_at = lose_the_region(regions)
    promote(regions)
    check_data_and_users(regions, writers, lost_at)
    go_back(regions, writers)
    switch_back(regions)
    print("the drill has passed")
    # The kernel ends all processes of the namespace with this one.
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
