"""What a kubelet and the controller of a StatefulSet do, with processes for pods.

A pod gets a loopback address of its own, and the pod's environment, arguments and probes. All pods have the same ports, which the
kernel has chosen. What a manifest says and this file does not know is left to the schemas.
"""

import json
import os
import re
import subprocess
from pathlib import Path

from harness import free_ports, until
from processes.trying import request

PORT_SETTINGS = {
    7474: ("MARTLET_ORG_NEO4J_SERVER_WEBSERVER_PORT", "{}"),
    7473: ("MARTLET_ORG_NEO4J_SERVER_WEBSERVER_HTTPS_PORT", "{}"),
    7687: ("MARTLET_SERVER_BOLT_LISTEN_ADDRESS", ":{}"),
    6362: ("MARTLET_ONLINE_BACKUP_PORT", "{}"),
}


def host_of(number):
    return f"127.0.9.{int(number) + 1}"


class Node:
    """The pods of one StatefulSet.

    `values(kind, name)` gives the keys of a Secret or a ConfigMap. `images` has the program of each image.
    """

    def __init__(self, place, name, values, images):
        self.place, self.name, self.values, self.images = Path(place), name, values, images
        self.ports = dict(zip([*PORT_SETTINGS, 6001, 5001], free_ports(6), strict=True))
        self.pods = {}
        self.password = None

    def directory(self, *names):
        path = self.place.joinpath(*names)
        path.mkdir(parents=True, exist_ok=True)
        return path

    def located(self, text, usual_port=None):
        """With addresses for the names of pods."""

        def place(found):
            port = int(found[2] or usual_port or 0)
            return host_of(found[1]) + (f":{self.ports[port]}" if port else "")

        domain = rf"(?:\.{self.name}-members)?(?:\.default\.svc\.cluster\.local)?"
        return re.sub(rf"\b{self.name}-(\d+){domain}(?::(\d+))?(?=,|$)", place, text)

    def _variables(self, container, fields):
        variables = {}
        for entry in container.get("env", []):
            [(kind, source)] = entry.get("valueFrom", {"": None}).items()
            if kind == "fieldRef":
                variables[entry["name"]] = fields[source["fieldPath"]]
            elif not kind:
                variables[entry["name"]] = re.sub(r"\$\((\w+)\)", lambda found: variables[found[1]], entry["value"])
            elif source["key"] in (keys := self.values(kind.removesuffix("KeyRef"), source["name"])):
                variables[entry["name"]] = keys[source["key"]]
            else:
                assert source.get("optional"), source
        return variables

    def _volume(self, pod, spec, name):
        volume = next((one for one in spec.get("volumes", []) if one["name"] == name), {})
        if "secret" not in volume:
            return self.directory("claims", volume.get("persistentVolumeClaim", {}).get("claimName", f"{name}-{pod}"))
        directory = self.directory("secrets", pod, name)
        for key, text in self.values("secret", volume["secret"]["secretName"]).items():
            (directory / key).write_text(text)
        return directory

    def run(self, pod, spec, number=None):
        """Starts the container of a member, or of a job."""
        [container] = spec["containers"]
        fields = {"metadata.name": pod, "metadata.namespace": "default"}
        variables = self._variables(
            container, fields | {"metadata.labels['apps.kubernetes.io/pod-index']": str(number)}
        )
        words = container.get("args", ["server", "console"])
        if number is not None:
            variables = {name: host_of(number) if text == "0.0.0.0" else text for name, text in variables.items()}
            variables |= {name: form.format(self.ports[port]) for port, (name, form) in PORT_SETTINGS.items()}
            variables["MARTLET_ORG_NEO4J_SERVER_WEBSERVER_ADDRESS"] = host_of(number)
            variables["MARTLET_ORG_NEO4J_SERVER_DATABASE_LOCATION"] = "/data/graph.db"
        for mount in container.get("volumeMounts", []):
            moved = lambda text, mount=mount: re.sub(
                f"(^|(?<==)){mount['mountPath']}(?=/)", str(self._volume(pod, spec, mount["name"])), text
            )
            words, variables = list(map(moved, words)), {name: moved(text) for name, text in variables.items()}
        words = [self.located(word, 6362) for word in words]
        variables = {name: text if name == "POD" else self.located(text) for name, text in variables.items()}

        programs = self.directory("images", container["image"])
        if not (programs / "martlet").exists():
            (programs / "martlet").symlink_to(self.images[container["image"]])
        variables["PATH"] = f"{programs}:{os.environ['PATH']}"
        with open(self.place / f"{pod}.log", "a") as log:
            words = words if words[0] == "sh" else ["martlet", *words]
            return subprocess.Popen(words, env=variables, cwd=self.place, stdout=log, stderr=log)

    def log(self, pod):
        return (self.place / f"{pod}.log").read_text()[-3000:]

    # The StatefulSet

    def start(self, number, template):
        self.pods[number] = (self.run(f"{self.name}-{number}", template["spec"], number), template)

    def stop(self, number):
        process, template = self.pods.pop(number)
        process.terminate()
        code = process.wait(template["spec"]["terminationGracePeriodSeconds"])
        assert code == 0, self.log(f"{self.name}-{number}")

    def until_ready(self, number):
        process, template = self.pods[number]
        for kind in ("startupProbe", "livenessProbe", "readinessProbe"):
            path = template["spec"]["containers"][0][kind]["httpGet"]["path"]
            passes = lambda path=path: request(self.address(number), path, password=None)[0] == 200
            until(f"{path} of pod {number} passes", lambda passes=passes: process.poll() is not None or passes())
            assert process.poll() is None, self.log(f"{self.name}-{number}")

    def follow(self, stateful):
        """Scales, and then replaces the pods from the last to the first, each once the one before is ready."""
        count, template = (stateful["spec"]["replicas"], stateful["spec"]["template"]) if stateful else (0, None)
        for number in [number for number in self.pods if number >= count]:
            self.stop(number)
        added = [number for number in range(count) if number not in self.pods]
        for number in added:
            self.start(number, template)
        for number in added:
            self.until_ready(number)
        for number in reversed(range(count)):
            if self.pods[number][1] != template:
                self.stop(number)
                self.start(number, template)
                self.until_ready(number)

    def close(self):
        for process, _ in self.pods.values():
            process.kill()
            process.wait()
        self.pods = {}

    # Its clients

    def address(self, number):
        return f"{host_of(number)}:{self.ports[7474]}"

    def rows(self, statement, number=0):
        body = {"query": "CYPHER 9 " + statement}
        code, text = request(self.address(number), "/db/data/cypher", body, timeout=60, password=self.password)
        assert code == 200, text
        return json.loads(text)["data"]

    def status(self, number=0):
        return json.loads(request(self.address(number), "/hastatus", password=self.password)[1])

    def until_counted(self, ids):
        is_so = lambda status: [entry["id"] for entry in status["members"]] == ids == status["sync_set"]
        until(f"the members are {ids}", lambda: is_so(self.status()))
