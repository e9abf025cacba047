"""Empties the database, and performs the steps of a case."""

import re
import time
from urllib.parse import quote

from verdicts import Failed

from .exchanges import expect_response, expect_status, send

ANY_SUCCESS = {"status": [200, 201, 204]}


class Steps:
    def __init__(self, client, bindings):
        self.client = client
        self.bindings = bindings

    def call(self, method, path, statuses, body=None):
        """A request below /db/data/ that must end with one of the statuses."""
        request = {"method": method, "path": "/db/data/" + path, "headers": {"Accept": "application/json"}}
        if body is not None:
            request["headers"]["Content-Type"] = "application/json"
            request["body"] = body
        response = send(self.client, request, self.bindings)
        expect_status(statuses, response)
        return response

    def listed(self, path):
        response = self.call("GET", path, [200, 204])
        return response.json() if response.content else []

    def reference_node(self):
        address = self.call("GET", "", [200]).json().get("reference_node")
        if not address:
            raise Failed("the server has no reference node")
        return address.rpartition("/")[2]

    def empty_database(self, keeps_reference_node):
        condition = f" WHERE ID(n) <> {self.reference_node()}" if keeps_reference_node else ""
        for query in ("START r=rel(*) DELETE r", f"START n=node(*){condition} DELETE n"):
            self.call("POST", "cypher", [200, 204], {"query": query, "params": {}})
        for kind in ("node", "relationship"):
            for name in self.listed(f"index/{kind}/"):
                statuses = [204, 404, 405] if name.endswith("_auto_index") else [204]
                self.call("DELETE", f"index/{kind}/{quote(name, safe='')}", statuses)
            if self.listed(f"index/auto/{kind}/status"):
                self.call("PUT", f"index/auto/{kind}/status", [204], False)
            for key in self.listed(f"index/auto/{kind}/properties"):
                self.call("DELETE", f"index/auto/{kind}/properties/{quote(key, safe='')}", [204])

    def perform(self, step):
        match step:
            case {"request": request}:
                response = send(self.client, request, self.bindings)
                expect_response(step.get("response", ANY_SUCCESS), response, self.bindings)
            case {"node": name}:
                self.create_node(name, step.get("properties"))
            case {"rel": name}:
                self.create_relationship(name, step["start"], step["end"], step["type"], step.get("properties"))
            case {"chain": prefix}:
                self.create_chain(prefix, step["count"], step["type"], step["property"])
            case {"index": name}:
                configuration = {"config": step["config"]} if step.get("config") else {}
                self.call("POST", f"index/{step['on']}/", [201], {"name": name} | configuration)
            case {"index_add": name, "on": kind}:
                address = f"{self.client.url}/db/data/{kind}/{self.bindings[step['entity']]}"
                body = {"key": step["key"], "value": step["value"], "uri": address}
                self.call("POST", f"index/{kind}/{quote(name, safe='')}", [200, 201], body)
            case {"auto_index": kind}:
                for key in step.get("properties", []):
                    self.call("POST", f"index/auto/{kind}/properties", [204], {"$raw": key})
                self.call("PUT", f"index/auto/{kind}/status", [204], True)
            case {"reference_node": name}:
                self.bindings.bind(name, self.reference_node())
            case {"sleep": seconds}:
                time.sleep(seconds)
            case _:
                raise Failed(f"the step {step} is unknown")

    def create(self, name, kind, path, body):
        response = self.call("POST", path, [201], body)
        address = response.headers["Location"] or response.json()["self"]
        match = re.search(rf"/{kind}/(\d+)$", address)
        if not match:
            raise Failed(f"{address} is not the address of a {kind}")
        self.bindings.bind(name, match[1])

    def create_node(self, name, properties):
        self.create(name, "node", "node", properties or None)

    def create_relationship(self, name, start, end, type_name, properties=None):
        body = {"to": f"{self.client.url}/db/data/node/{self.bindings[end]}", "type": type_name}
        if properties:
            body["data"] = properties
        self.create(name, "relationship", f"node/{self.bindings[start]}/relationships", body)

    def create_chain(self, prefix, count, type_name, key):
        self.create_node(f"{prefix}0", {key: "0"})
        for last in range(count - 1):
            self.create_node(f"{prefix}{last + 1}", {key: str(last + 1)})
            self.create_relationship(f"{prefix}_r{last}", f"{prefix}{last}", f"{prefix}{last + 1}", type_name)
