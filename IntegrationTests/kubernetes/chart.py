"""The chart, with Helm and a real API server. The pods of what these have accepted run as processes."""

import json
import lzma
import os
import shutil
import subprocess
import time
from pathlib import Path

from harness import PROGRAM, ROOT, until
from harness.shared import SHARED

from .api import api_server
from .node import Node

CHART = Path(ROOT, "deploy/helm/martlet")
LAST_RELEASE = "65266ee5"
RELEASED = SHARED / f"released/{LAST_RELEASE}/martlet.xz"
HARDENED = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}
APART = {"topologyKey": "zone", "labelSelector": {"matchLabels": {"app": "graph"}}}
VARIANTS = [
    {},
    {"mode": "single", "backup": {"enabled": True}, "networkPolicy": {"enabled": False}},
    {"members": 0},
    {"members": 7, "coordinators": 5, "stableAddresses": False, "clusterDomain": "example.org", "offline": [1]},
    {
        "image": {"name": "registry.example.com/martlet:0.5.0", "pullPolicy": "Always", "pullSecrets": ["registry"]},
        "auth": {"existingSecret": "own"},
        "tls": {"secret": "certificate"},
        "settings": {"martlet.query.memory": 268435456, "read_only": True, "ha.zone": "$(a) b"},
        "env": [{"name": "TZ", "value": "UTC"}],
        "storage": {"size": "1Ti", "className": "fast"},
        "service": {"type": "LoadBalancer", "annotations": {"a": "b"}},
        "networkPolicy": {"clients": [{"ipBlock": {"cidr": "10.0.0.0/8"}}]},
        "serviceMonitor": {"enabled": True, "secret": "monitor", "labels": {"release": "prometheus"}},
        "podAnnotations": {"a": "b"},
        "podLabels": {"team": "graphs"},
        "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [APART]}},
        "nodeSelector": {"disk": "ssd"},
        "tolerations": [{"key": "dedicated", "operator": "Exists"}],
        "priorityClassName": "high",
        "initContainers": [{"name": "first", "image": "martlet", "securityContext": HARDENED}],
        "volumes": [{"name": "import", "emptyDir": {}}],
        "volumeMounts": [{"name": "import", "mountPath": "/import"}],
        "backup": {
            "enabled": True,
            "bucket": "s3://b/p",
            "bucketSecret": "s3",
            "encryptionSecret": "key",
            "className": "slow",
        },
        "restore": {"from": "s3://b/p"},
    },
    {"restore": {"from": "/backups/daily", "claim": "old-backups"}},
    {"standby": {"of": ["a.example.org:6362", "b.example.org:6362"], "secret": "primary"}},
    {"standbyLinks": {"enabled": True, "annotations": {"a": "b"}, "from": [{"ipBlock": {"cidr": "10.1.0.0/16"}}]}},
]
REFUSED = [
    {"members": 2},
    {"coordinators": 2},
    {"member": 3},
    {"auth": {"password": "short"}},
    {"serviceMonitor": {"enabled": True}},
    {"standby": {"of": ["a.example.org"]}},
    {"standbyLinks": {"enabled": True}},
]
SERVICE_MONITORS = """
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: servicemonitors.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {plural: servicemonitors, kind: ServiceMonitor}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
"""
APPLY = ["kubectl", "apply", "--validate=strict", "--warnings-as-errors", "-f"]


class Release:
    def __init__(self, api, place, name):
        self.api, self.name, self.last_log = api, name, ""
        self.node = Node(place, name, api.values, {"martlet": PROGRAM, "newer": PROGRAM})

    def helm(self, *assignments):
        """Installs or upgrades it, and does the work of the controllers meanwhile. Returns Helm's errors."""
        words = ["helm", "upgrade", "--install", self.name, CHART, "--reset-then-reuse-values"]
        process = self.api.start(*words, *(f"--set={one}" for one in assignments))
        while process.poll() is None:
            for job in (self.api.get("jobs") or {}).get("items", []):
                if not job["status"]:
                    self.follow()
                    self.api.end_job(job["metadata"]["name"], self.run_job(job["spec"]))
            time.sleep(0.2)
        self.follow()
        errors = process.communicate()[1]
        return errors if process.returncode else ""

    def follow(self):
        if secret := self.api.values("secret", self.name):
            self.node.password = self.node.password or secret["auth"].removeprefix("neo4j/")
        self.node.follow(self.api.get("statefulset", self.name))

    def change(self, *assignments):
        errors = self.helm(*assignments)
        assert not errors, errors + self.last_log

    def run_job(self, spec):
        code = self.node.run("job", spec["template"]["spec"]).wait(180)
        self.last_log = self.node.log("job")
        return code == 0

    def back_up(self):
        assert self.run_job(self.api.get("cronjob", f"{self.name}-backup")["spec"]["jobTemplate"]["spec"]), (
            self.last_log
        )

    def counts(self, databases, number=0):
        return [self.node.rows(f"USE {name} MATCH (n:Kept) RETURN count(n)", number)[0][0] for name in databases]


def an_api_server_accepts_the_variants(place):
    subprocess.run([f"{ROOT}/tools/generate/kubernetes", "--check"], check=True)
    with api_server(place) as api:
        api.run(*APPLY, "-", text=SERVICE_MONITORS)
        api.run("kubectl", "wait", "--for=condition=Established", "crd/servicemonitors.monitoring.coreos.com")
        for values in VARIANTS:
            Path(place, "values.json").write_text(json.dumps(values))
            api.run("helm", "lint", "--strict", CHART, "-f", f"{place}/values.json")
            manifests = api.run("helm", "template", "graph", CHART, "-f", f"{place}/values.json")
            api.run(*APPLY, "-", "--dry-run=server", text=manifests)
        for values in REFUSED:
            refused = api.start("helm", "template", CHART, "-f", "-")
            assert "Error" in refused.communicate(json.dumps(values))[1], values

        # The profile does judge these manifests.
        manifests = api.run("helm", "template", "graph", CHART).replace("runAsNonRoot: true", "runAsNonRoot: false")
        assert "restricted" in api.start(*APPLY, "-", "--dry-run=server").communicate(manifests)[1]


def the_plain_manifests_apply_over_those_of_the_last_release(place):
    old = Path(place, "old")
    old.write_bytes(lzma.decompress(RELEASED.read_bytes()))
    old.chmod(0o755)
    with api_server(place) as api:
        api.run(
            "kubectl",
            "create",
            "secret",
            "generic",
            "martlet",
            f"--from-literal=cluster={'s' * 32}",
            "--from-literal=auth=neo4j/correct horse",
        )
        for name in ("martlet", "backup"):
            text = subprocess.check_output(
                ["git", "show", f"{LAST_RELEASE}:deploy/kubernetes/{name}.yaml"], cwd=ROOT, text=True
            )
            api.run(*APPLY, "-", text=text.replace("image: martlet", "image: old"))
        release = Release(api, place, "martlet")
        node = release.node
        node.images["old"] = old
        try:
            release.follow()
            node.rows("CREATE DATABASE sales WAIT")
            node.rows("USE sales CREATE (:Kept)")
            release.back_up()
            before = node.status()
            api.run(*APPLY, f"{ROOT}/deploy/kubernetes")
            release.follow()
            release.back_up()
            after = node.status()
            names = lambda status: [entry["address"] for entry in status["members"] + status["coordinators"]]
            assert (names(after), after["cluster_version"]) == (names(before), 6) and after["version"] != before[
                "version"
            ]
            assert release.counts(["sales"]) == [1]
        finally:
            node.close()


def a_cluster_lives_through_its_procedures(place):
    databases = ["neo4j"] + [f"lone{number}" for number in range(5)]
    whole = [1] * len(databases)
    with api_server(place) as api:
        release, restored = Release(api, place, "graph"), Release(api, place, "restored")
        node = release.node
        try:
            release.change("backup.enabled=true", r"settings.martlet\.shutdown\.drain=0")
            node.until_counted([0, 1, 2])
            kept = lambda: (api.values("secret", "graph"), api.get("service", "graph-1")["spec"]["clusterIP"])
            first = kept()

            release.change("members=5")
            node.until_counted([0, 1, 2, 3, 4])
            for name in databases:
                node.rows(f"CREATE DATABASE {name} IF NOT EXISTS" + " TOPOLOGY 1 PRIMARY WAIT" * (name != "neo4j"))
                node.rows(f"USE {name} CREATE (:Kept)")
            assert node.rows("SHOW DATABASES YIELD name, serverID WHERE name STARTS WITH 'lone' AND serverID = '4'")
            node.rows("CREATE DATABASE wide TOPOLOGY 4 PRIMARIES WAIT")
            assert "pre-upgrade" in release.helm("members=3") and "wide" in release.last_log and len(node.pods) == 5
            node.rows("DROP DATABASE wide")

            release.change("members=0")
            assert "first set members=5" in release.helm("members=3") and not node.pods
            release.change("members=5")
            node.until_counted([0, 1, 2, 3, 4])
            release.change("members=3")
            node.until_counted([0, 1, 2])
            assert release.counts(databases) == whole and Path(place, "claims/data-graph-4/graph.db").exists()
            assert "cannot be changed" in release.helm("coordinators=1")

            # Members that have left come back with their old volumes.
            release.change("members=5")
            node.until_counted([0, 1, 2, 3, 4])
            release.change("members=3")
            for name in databases[1:]:
                node.rows(f"ALTER DATABASE {name} SET TOPOLOGY 3 PRIMARIES WAIT")
            processes = {process.pid for process, _ in node.pods.values()}
            release.change("image.name=newer")
            assert processes.isdisjoint(process.pid for process, _ in node.pods.values()) and kept() == first

            node.stop(0)
            shutil.rmtree(Path(place, "claims/data-graph-0"))
            release.follow()
            assert release.counts(databases) == whole

            release.change("offline={2}")
            node.stop(2)
            node.start(2, node.pods[0][1])
            sleeper = node.pods.pop(2)[0]
            until("it sleeps", lambda: Path(f"/proc/{sleeper.pid}/comm").read_text() == "sleep\n")
            sleeper.kill()
            sleeper.wait()
            release.change("offline=null")

            release.back_up()
            api.run("helm", "uninstall", "graph")
            release.follow()
            assert not node.pods and api.get("pvc", "graph-backups")
            release.change()
            assert release.counts(databases) == whole and api.values("secret", "graph") == first[0]
            node.close()

            restored.node.password = node.password
            restored.change("restore.from=/backups/daily", "restore.claim=graph-backups")
            assert restored.counts(databases, 1) == whole
        finally:
            node.close()
            restored.node.close()


def a_single_server_is_backed_up_and_restored(place):
    with api_server(place) as api:
        release, restored = Release(api, place, "one"), Release(api, place, "other")
        try:
            release.change("mode=single", "backup.enabled=true", "auth.password=correct horse")
            release.node.rows("CREATE (:Kept)")
            release.back_up()
            restored.node.password = "correct horse"
            restored.change("mode=single", "restore.from=/backups/daily", "restore.claim=one-backups")
            assert restored.counts(["neo4j"]) == [1] and restored.node.status()["mode"] == "SINGLE"
        finally:
            release.node.close()
            restored.node.close()


def a_standby_outlives_its_primary_and_is_promoted(place):
    with api_server(place) as api:
        near, far = Release(api, place, "near"), Release(api, place, "far")
        quick = r"settings.martlet\.shutdown\.drain=0"
        try:
            near.change(quick)
            near.node.rows("CREATE DATABASE sales WAIT")
            near.node.rows("USE sales CREATE (:Kept)")
            far.node.password = near.node.password
            links = near.node.located("near-0,near-1,near-2", 6362)
            far.change(quick, f"standby.of={{{links}}}", "standby.secret=near", "backup.enabled=true", "members=4")
            lags = lambda: [(one["name"], one["lag_tx"]) for one in near.node.status()["standbys"]]
            until("it has all", lambda: lags() == [("far.default", 0)])
            assert "cannot leave a standby" in far.helm("members=3")

            # Without a link its pods get ready, so they can be replaced.
            near.node.close()
            far.change("image.name=newer")
            until("it serves all", lambda: all(one["applied_tx"] for one in far.node.status()["standby"]["databases"]))
            far.back_up()
            login = os.environ | {"NEO4J_PASSWORD": far.node.password}
            promote = [PROGRAM, "cluster", "promote", "--detach", "--from", far.node.address(0)]
            subprocess.run(promote, env=login, check=True, stdout=subprocess.DEVNULL)
            far.change("standby.of=null")
            far.node.rows("USE sales CREATE (:Kept)")
            assert far.counts(["sales"]) == [2]
        finally:
            near.node.close()
            far.node.close()


CHECKS = [
    an_api_server_accepts_the_variants,
    a_cluster_lives_through_its_procedures,
    a_single_server_is_backed_up_and_restored,
    a_standby_outlives_its_primary_and_is_promoted,
]
