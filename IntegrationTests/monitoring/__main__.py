"""Tries the alarms and the dashboard of deploy/monitoring/ with a real Prometheus, on a cluster of three.

    IntegrationTests/run monitoring [--program PATH]     another program than .build/release/martlet

Needs Debian's package prometheus. Ports are chosen by the kernel. Ends with `monitoring: N passed, M failed`, and with the number
that failed.
"""

import argparse
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request

from harness import PROGRAM, ROOT, Members
from harness.bolt import BoltClient, BoltError

FILES = os.path.join(ROOT, "deploy", "monitoring")


def until(what, holds, limit=120):
    deadline = time.monotonic() + limit
    while time.monotonic() < deadline:
        found = holds()
        if found:
            return found
        time.sleep(0.1)
    raise AssertionError("waited %d s in vain until %s" % (limit, what))


def promtool(*words):
    done = subprocess.run(["promtool", *words], cwd=FILES, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == 0, done.stdout


def dashboard():
    with open(os.path.join(FILES, "dashboard.json"), encoding="utf-8") as file:
        return json.load(file)


def queries():
    """What the dashboard asks, as Grafana sends it."""
    for panel in dashboard()["panels"]:
        for target in panel.get("targets", []):
            yield panel["title"], target["expr"].replace("$job", "martlet").replace("$__rate_interval", "5s")


def check_panels():
    """Every panel has an id and a place of its own."""
    panels = dashboard()["panels"]
    assert len({panel["id"] for panel in panels}) == len(panels), "two panels have one id"
    taken = {}
    for panel in panels:
        place = panel["gridPos"]
        for x in range(place["x"], place["x"] + place["w"]):
            for y in range(place["y"], place["y"] + place["h"]):
                other = taken.setdefault((x, y), panel["title"])
                assert x < 24 and other == panel["title"], "%s lies over %s" % (panel["title"], other)


class Stage:
    """A cluster, and a Prometheus that looks at it."""

    def __init__(self, directory):
        self.directory, self.processes, self.cluster = directory, [], []

    def open(self, program):
        self.cluster = Members(program, self.directory).__enter__()
        self.members = [f"127.0.0.1:{member.http}" for member in self.cluster]
        self.configure()
        self.start(
            "prometheus",
            "prometheus",
            "--config.file=monitoring/prometheus.yml",
            "--storage.tsdb.path=data",
            "--web.listen-address=127.0.0.1:0",
        )
        self.prometheus = self.logged("prometheus", r'"Listening on" address=(\S+)').group(1)

    def configure(self):
        """The files as they are, but for the addresses, and with ten looks for one."""
        shutil.copytree(FILES, os.path.join(self.directory, "monitoring"))
        path = os.path.join(self.directory, "monitoring", "prometheus.yml")
        with open(path) as file:
            text = file.read()
        text, count = re.subn(r"targets: .*", "targets: " + json.dumps(self.members), text)
        assert count == 1, "prometheus.yml has another form"
        with open(path, "w") as file:
            file.write(re.sub(r"(_interval:) 5s", r"\1 500ms", text))

    def start(self, name, *words):
        with open(os.path.join(self.directory, name), "w") as log:
            process = subprocess.Popen(words, cwd=self.directory, stdout=log, stderr=log, start_new_session=True)
        self.processes.append(process)
        return process

    def logged(self, name, pattern):
        process = self.processes[-1]

        def found():
            with open(os.path.join(self.directory, name)) as log:
                text = log.read()
            assert process.poll() is None, text
            return re.search(pattern, text)

        return until("%s says %s" % (name, pattern), found)

    def get(self, address, path, body=None):
        request = urllib.request.Request("http://" + address + path, data=body and json.dumps(body).encode())
        request.add_header("Content-Type", "application/json")
        try:
            with urllib.request.urlopen(request, timeout=30) as answer:
                return answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.read().decode()

    def ask(self, query):
        answer = json.loads(self.get(self.prometheus, "/api/v1/query?" + urllib.parse.urlencode({"query": query})))
        assert answer["status"] == "success", "%s: %s" % (query, answer.get("error"))
        return answer["data"]["result"]

    def firing(self):
        return {sample["metric"]["alertname"] for sample in self.ask('ALERTS{alertstate="firing"}')}

    def check_rules(self):
        """The alarms name metrics that there are."""
        served = self.get(self.members[0], "/metrics")
        with open(os.path.join(FILES, "alerts.yml")) as file:
            named = set(re.findall(r"\b(?:martlet|process)_\w+", file.read()))
        # IntegrationTests/backups checks those that `martlet backup` writes.
        named -= {"martlet_backup_last_success_timestamp_seconds", "martlet_backup_last_run_exit_code"}
        # IntegrationTests/databases checks this one.
        named.remove("martlet_backup_omitted_databases")
        missing = [name for name in named if "# TYPE %s " % name not in served]
        assert named and not missing, missing

    def check_queries(self):
        """Every query of the dashboard has an answer while clients work."""
        # IntegrationTests/backups checks what `martlet backup` writes.
        waiting = dict((query, title) for title, query in queries() if "martlet_backup_" not in query)
        driver = BoltClient("127.0.0.1", self.cluster[0].bolt)

        def answered():
            for member in self.members:
                self.get(member, "/db/data/cypher", {"query": "CREATE (n)"})
                self.get(member, "/db/data/cypher", {"query": "no query"})
            driver.rows(driver.ask("RETURN 1", {}))
            with contextlib.suppress(BoltError):
                driver.rows(driver.ask("no query", {}))
            for query in list(waiting):
                if any(sample["value"][1] != "NaN" for sample in self.ask(query)):
                    del waiting[query]
            return not waiting

        try:
            until("all panels show something", answered, 60)
        except AssertionError as error:
            raise AssertionError("%s: %s" % (error, waiting)) from error

    def check_quiet(self):
        assert not self.firing(), self.firing()

    def check_alarm(self):
        """Two of three members die."""
        for member in self.cluster[:2]:
            member.end(signal.SIGKILL)
        until("MartletNoMaster fires", lambda: "MartletNoMaster" in self.firing())

    def close(self):
        for member in self.cluster:
            member.end(signal.SIGKILL)
        for process in reversed(self.processes):
            process.terminate()
            process.wait(60)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default=PROGRAM)
    program = os.path.abspath(parser.parse_args().program)
    counts = [0, 0]

    def check(name, body):
        try:
            body()
        except (AssertionError, OSError, ValueError) as error:
            print("FAILED  %s\n%s" % (name, error))
            counts[1] += 1
            return False
        print("ok      %s" % name, flush=True)
        counts[0] += 1
        return True

    check("the configuration is valid", lambda: promtool("check", "config", "prometheus.yml"))
    check("alarms are raised when they should be", lambda: promtool("test", "rules", "alerts_test.yml"))
    check("the dashboard's panels have their places", check_panels)
    with tempfile.TemporaryDirectory(prefix="martlet-monitoring.") as directory:
        stage = Stage(directory)
        try:
            if check("a cluster and Prometheus start", lambda: stage.open(program)):
                check("the alarms name metrics that there are", stage.check_rules)
                check("the dashboard shows something everywhere", stage.check_queries)
                check("a cluster that is well raises no alarm", stage.check_quiet)
                check("a cluster without a master raises one", stage.check_alarm)
        finally:
            stage.close()
    print("monitoring: %d passed, %d failed" % tuple(counts))
    return counts[1]


if __name__ == "__main__":
    sys.exit(main())
