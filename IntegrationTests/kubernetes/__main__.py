"""Holds the manifests of deploy/kubernetes/ to Kubernetes' schemas, and runs their containers as processes on this machine.

    IntegrationTests/run kubernetes [--program PATH]     another program than .build/release/martlet

A pod becomes a process with the pod's environment, arguments and probes. Its names become 127.0.0.1, its ports are chosen by the
kernel. What a manifest says and this program does not know is left to the schema. Ends with `kubernetes: N passed, M failed`, and
with the number that failed.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
import time

from harness import PROGRAM, ROOT, free_ports
from harness.environments import enter, python_for

sys.path.insert(0, os.path.join(ROOT, "docker"))
from processes.image import parse_dockerfile
from processes.trying import change_first_password, request, until

# The oldest version that has the label with a pod's number, and the newest with a schema here.
VERSIONS = ["1.28", "1.37"]
DOMAIN = ".martlet-members"
# Settings that leave a port to the default.
PORT_SETTINGS = {
    7474: ("MARTLET_ORG_NEO4J_SERVER_WEBSERVER_PORT", "%d"),
    7687: ("MARTLET_SERVER_BOLT_LISTEN_ADDRESS", "127.0.0.1:%d"),
    6362: ("MARTLET_ONLINE_BACKUP_PORT", "%d"),
}


def documents(name):
    import yaml

    with open(os.path.join(ROOT, "deploy", "kubernetes", name)) as file:
        return list(yaml.safe_load_all(file))


def of_kind(name, kind):
    return next(document for document in documents(name) if document["kind"] == kind)


def check_schemas():
    import kubernetes_validate

    for name in sorted(os.listdir(os.path.join(ROOT, "deploy", "kubernetes"))):
        for document in documents(name):
            for version in VERSIONS:
                kubernetes_validate.validate(document, version, strict=True)


def check_selectors():
    """Services and policies find the pods, and name ports that these have."""
    template = of_kind("martlet.yaml", "StatefulSet")["spec"]["template"]
    labels = template["metadata"]["labels"].items()
    ports = {port["name"] for port in template["spec"]["containers"][0]["ports"]}
    for document in documents("martlet.yaml"):
        spec = document["spec"]
        selector = spec.get("podSelector") or spec["selector"]
        assert selector.get("matchLabels", selector).items() <= labels, document["metadata"]
        for port in spec.get("ports", []):
            assert port.get("targetPort", port["name"]) in ports, port
        for rule in spec.get("ingress", []):
            assert {port["port"] for port in rule.get("ports", [])} <= ports, rule


def image():
    """Environment and command of docker/Dockerfile."""
    environment, words = {}, {}
    for _, instruction, rest in parse_dockerfile(os.path.join(ROOT, "docker", "Dockerfile")):
        if instruction == "ENV":
            name, _, environment[name] = rest.partition("=")
        elif instruction in ("ENTRYPOINT", "CMD"):
            words[instruction] = json.loads(rest)
    return environment, words["CMD"]


def status(address, path, query=None):
    """Status and text of an answer; status 0 without one."""
    return request(address, path, query and {"query": query, "params": {}}, timeout=15)


class Pod:
    def __init__(self, number, stateful, nodes):
        self.nodes, self.number = nodes, number
        self.name = "%s-%d" % (stateful["metadata"]["name"], number)
        self.spec = stateful["spec"]["template"]["spec"]
        self.container = self.spec["containers"][0]
        ports = [port["containerPort"] for port in self.container["ports"]]
        self.ports = dict(zip(ports, free_ports(len(ports))))
        self.address = "127.0.0.1:%d" % self.ports[7474]
        self.process = None

    def environment(self):
        variables, arguments = image()
        fields = {
            "metadata.name": self.name,
            "metadata.namespace": "default",
            "metadata.labels['apps.kubernetes.io/pod-index']": str(self.number),
        }
        own = {}
        for entry in self.container["env"]:
            # The test's secret has no optional keys.
            if entry.get("valueFrom", {}).get("secretKeyRef", {}).get("optional"):
                continue
            value = entry.get("value") or fields[entry["valueFrom"]["fieldRef"]["fieldPath"]]
            # As Kubernetes does it: variables that stand above.
            own[entry["name"]] = re.sub(r"\$\((\w+)\)", lambda found: own[found.group(1)], value)
        variables.update(own, MARTLET_ORG_NEO4J_SERVER_WEBSERVER_ADDRESS="127.0.0.1")
        # A pod is a process here, without the image's directories.
        del variables["MARTLET_IMAGE_ROOT"]
        variables["MARTLET_ORG_NEO4J_SERVER_DATABASE_LOCATION"] = "/data/graph.db"
        for mount in self.container["volumeMounts"]:
            directory = self.nodes.volume(self.name, self.spec, mount["name"])
            variables = {name: re.sub("^" + mount["mountPath"], directory, value) for name, value in variables.items()}
        for port, (name, form) in PORT_SETTINGS.items():
            variables[name] = form % self.ports[port]
        variables["MARTLET_ORG_NEO4J_SERVER_WEBSERVER_HTTPS_PORT"] = "0"
        return {name: self.nodes.located(value) for name, value in variables.items()}, arguments

    def start(self):
        variables, arguments = self.environment()
        self.process = self.nodes.run(self.name, [self.nodes.program, *arguments], variables)

    def probe(self, kind):
        path = self.container[kind]["httpGet"]["path"]
        return request(self.address, path, password=None)[0] == 200

    def until_ready(self):
        for kind in ("startupProbe", "livenessProbe", "readinessProbe"):
            deadline = time.monotonic() + 120
            while not self.probe(kind):
                assert self.process.poll() is None, self.nodes.log(self.name)
                assert time.monotonic() < deadline, "%s of %s fails:\n%s" % (kind, self.name, self.nodes.log(self.name))
                time.sleep(0.1)

    def stop(self):
        self.process.terminate()
        code = self.process.wait(self.spec["terminationGracePeriodSeconds"])
        assert code == 0, "%s ended with %d:\n%s" % (self.name, code, self.nodes.log(self.name))


class Nodes:
    """The machines: directories of volumes, processes, and where names lead."""

    def __init__(self, program, place):
        self.program, self.place, self.pods = program, place, []
        with open(os.path.join(self.directory("secrets", "martlet"), "cluster"), "w") as file:
            file.write(os.urandom(32).hex())

    def volume(self, owner, spec, name):
        secret = next((volume.get("secret") for volume in spec["volumes"] if volume["name"] == name), None)
        return self.directory("secrets", secret["secretName"]) if secret else self.directory(owner, name)

    def directory(self, *names):
        path = os.path.join(self.place, *names)
        os.makedirs(path, exist_ok=True)
        return path

    def add(self, stateful):
        first = stateful["spec"].get("ordinals", {}).get("start", 0)
        added = [Pod(first + index, stateful, self) for index in range(stateful["spec"]["replicas"])]
        self.pods += added
        for pod in added:
            pod.start()
        for pod in added:
            pod.until_ready()

    def located(self, text, port=None):
        """Text with the places here for names of pods. A name without a port means the given one, or the machine."""

        def place(found):
            pod = next(pod for pod in self.pods if pod.name == found.group(1))
            wanted = int(found.group(2) or port or 0)
            return "127.0.0.1:%d" % pod.ports[wanted] if wanted else "127.0.0.1"

        name = r"\b([\w-]+-\d+)%s(?:\.default\.svc\.cluster\.local)?(?::(\d+))?" % re.escape(DOMAIN)
        return re.sub(name, place, text)

    def run(self, name, words, variables=None):
        with open(os.path.join(self.place, name + ".log"), "a") as log:
            return subprocess.Popen(words, env=variables or {}, cwd=self.place, stdout=log, stderr=log)

    def log(self, name):
        with open(os.path.join(self.place, name + ".log")) as log:
            return log.read()[-3000:]

    def close(self):
        running = [pod.process for pod in self.pods if pod.process and pod.process.poll() is None]
        for process in running:
            process.terminate()
        for process in running:
            process.wait(60)

    # What is checked, in this order.

    def check_start(self):
        self.add(of_kind("martlet.yaml", "StatefulSet"))
        change_first_password(self.pods[0].address, self.place + "/*/data")
        until("all members know it", lambda: all(self.count(pod) == 0 for pod in self.pods))

    def check_writes(self):
        for pod in self.pods:
            code, text = status(pod.address, "/db/data/cypher", "CREATE (n:Checked {by: '%s'}) RETURN n.by" % pod.name)
            assert code == 200 and pod.name in text, text

    def count(self, pod):
        code, text = status(pod.address, "/db/data/cypher", "MATCH (n:Checked) RETURN count(n)")
        return json.loads(text)["data"][0][0] if code == 200 else None

    def check_rolling_update(self):
        """From the last one to the first, as the controller does it, each once the one before is ready."""
        for pod in reversed(self.pods):
            pod.stop()
            pod.start()
            pod.until_ready()
            deadline = time.monotonic() + 60
            while json.loads(status(pod.address, "/hastatus")[1]).get("sync_set", []) != sorted(range(len(self.pods))):
                assert time.monotonic() < deadline, status(pod.address, "/hastatus")[1]
                time.sleep(0.2)
        assert [self.count(pod) for pod in self.pods] == [3, 3, 3]

    def check_backup(self):
        """The first one copies everything, the next one what is new."""
        spec = of_kind("backup.yaml", "CronJob")["spec"]["jobTemplate"]["spec"]["template"]["spec"]
        words = [self.located(word, 6362) for word in spec["containers"][0]["args"]]
        for mount in spec["containers"][0]["volumeMounts"]:
            words = [word.replace(mount["mountPath"], self.volume("job", spec, mount["name"])) for word in words]
        directory = self.directory("job", "backups")
        for _ in range(2):
            code = self.run("backup", [self.program, *words]).wait(120)
            assert code == 0, self.log("backup")
        assert len(os.listdir(os.path.join(directory, "daily", "default"))) >= 2, self.log("backup")

    def check_more(self):
        """A fourth member, as the first lines of martlet.yaml tell to add it."""
        more = of_kind("martlet.yaml", "StatefulSet")
        more["metadata"]["name"] = "martlet-more"
        more["spec"].update(replicas=1, ordinals={"start": 3})
        container = more["spec"]["template"]["spec"]["containers"][0]
        container["env"] = [entry for entry in container["env"] if entry["name"] != "MARTLET_HA_COORDINATOR"]
        self.add(more)
        assert self.count(self.pods[3]) == 3


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default=PROGRAM)
    program = os.path.abspath(parser.parse_args().program)
    enter(python_for())
    passed = failed = 0
    with tempfile.TemporaryDirectory(prefix="martlet-kubernetes.") as place:
        nodes = Nodes(program, place)
        checks = [
            ("the manifests keep to the schemas", check_schemas),
            ("selectors and ports fit", check_selectors),
            ("the members start", nodes.check_start),
            ("each takes writes", nodes.check_writes),
            ("a rolling update keeps the data", nodes.check_rolling_update),
            ("backups are made", nodes.check_backup),
            ("a fourth member joins", nodes.check_more),
        ]
        try:
            for name, check in checks:
                try:
                    check()
                except Exception as error:
                    print("FAILED  %s\n%s: %s" % (name, type(error).__name__, error), flush=True)
                    failed += 1
                else:
                    print("ok      %s" % name, flush=True)
                    passed += 1
        finally:
            nodes.close()
    print("kubernetes: %d passed, %d failed" % (passed, failed))
    return failed


if __name__ == "__main__":
    sys.exit(main())
