"""The files of deploy/kubernetes/, by Kubernetes' schemas and with their pods as processes."""

import os
from pathlib import Path

from harness import PROGRAM, ROOT, until
from processes.trying import PASSWORD, change_first_password

from .node import Node

DIRECTORY = Path(ROOT, "deploy", "kubernetes")
# The oldest version that has the label with a pod's number, and the newest with a schema here.
VERSIONS = ["1.28", "1.37"]


def documents(name):
    import yaml

    return list(yaml.safe_load_all((DIRECTORY / name).read_text()))


def of_kind(name, kind):
    return next(document for document in documents(name) if document["kind"] == kind)


def the_manifests_keep_to_the_schemas(_):
    import kubernetes_validate

    for path in sorted(DIRECTORY.iterdir()):
        for document in documents(path.name):
            for version in VERSIONS:
                kubernetes_validate.validate(document, version, strict=True)


def selectors_and_ports_fit(_):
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


def the_pods_serve_are_replaced_backed_up_and_scaled(place):
    secret = {"cluster": os.urandom(32).hex()}
    node = Node(place, "martlet", lambda kind, _: secret if kind == "secret" else {}, {"martlet": PROGRAM})
    node.password = PASSWORD
    stateful = of_kind("martlet.yaml", "StatefulSet")
    count = lambda number: node.rows("MATCH (n:Checked) RETURN count(n)", number)
    try:
        node.follow(stateful)
        change_first_password(node.address(0), f"{place}/claims/*")
        for number in range(3):
            until("it knows the password", lambda number=number: node.status(number).get("readable"))
            node.rows("CREATE (:Checked)", number)

        stateful = of_kind("martlet.yaml", "StatefulSet")
        stateful["spec"]["template"]["metadata"]["annotations"] = {"restarted": "now"}
        stateful["spec"]["replicas"] = 4
        node.follow(stateful)
        node.until_counted([0, 1, 2, 3])
        assert [count(number) for number in range(4)] == [[[3]]] * 4
        assert len(node.status(3)["coordinators"]) == 3

        # The first one copies everything, the next one what is new.
        job = of_kind("backup.yaml", "CronJob")["spec"]["jobTemplate"]["spec"]["template"]["spec"]
        for _ in range(2):
            assert node.run("backup", job).wait(120) == 0, node.log("backup")
        assert len(os.listdir(f"{place}/claims/martlet-backups/daily/default")) >= 2, node.log("backup")
    finally:
        node.close()


CHECKS = [the_manifests_keep_to_the_schemas, selectors_and_ports_fit, the_pods_serve_are_replaced_backed_up_and_scaled]
