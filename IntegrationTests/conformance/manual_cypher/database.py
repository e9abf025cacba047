"""Empties the server's database, loads a graph of the manual, and reads the graph back."""

from verdicts import Failed, short

from .entities import Ids, decoded, id_in

ROOT = "/db/data"


class Database:
    def __init__(self, client):
        self.client = client

    def call(self, method, path, body=None):
        """The JSON of a request that must succeed."""
        response = self.client.call(method, f"{ROOT}/{path}", body)
        if response.status not in (200, 201, 204):
            raise Failed(f"{method} {path} is answered with {response.status} {short(response.text)}")
        return response.json() if response.content else None

    def column(self, query):
        rows = self.call("POST", "cypher", {"query": query, "params": {}})["data"]
        return [decoded(row[0]) for row in rows]

    def nodes(self):
        return self.column("START n=node(*) RETURN n")

    def relationships(self):
        return self.column("START r=rel(*) RETURN r")

    def empty(self):
        self.column("START r=rel(*) DELETE r")
        self.column("START n=node(*) DELETE n")
        for kind in ("node", "relationship"):
            for name in self.call("GET", f"index/{kind}/") or {}:
                if not name.endswith("_auto_index"):
                    self.call("DELETE", f"index/{kind}/{name}")

    def address(self, kind, server_id):
        return f"{self.client.url}{ROOT}/{kind}/{server_id}"

    def load(self, graph):
        """Returns the ids that the server has given."""
        ids = Ids()
        if graph.get("auto_index"):
            self.index_automatically(graph["auto_index"])
        for node in graph["nodes"]:
            created = self.call("POST", "node", node["properties"] or None)
            ids.nodes[node["id"]] = id_in(created["self"])
        for relationship in graph["relationships"]:
            body = {"to": self.address("node", ids.nodes[relationship["end"]]), "type": relationship["type"]}
            if relationship["properties"]:
                body["data"] = relationship["properties"]
            created = self.call("POST", f"node/{ids.nodes[relationship['start']]}/relationships", body)
            ids.relationships[relationship["id"]] = id_in(created["self"])
        for kind in ("node", "relationship"):
            for index in graph.get(f"{kind}_index", []):
                self.create_index(kind, index, ids)
        return ids

    def index_automatically(self, keys):
        self.call("PUT", "index/auto/node/status", True)
        headers = {"Accept": "application/json", "Content-Type": "application/json"}
        for key in keys:
            # The key is sent without quotes.
            self.client.send("POST", f"{ROOT}/index/auto/node/properties", headers, key.encode())

    def create_index(self, kind, index, ids):
        self.call("POST", f"index/{kind}/", {"name": index["name"]})
        for entry in index["entries"]:
            address = self.address(kind, ids.of(kind)[entry[kind]])
            body = {"uri": address, "key": entry["key"], "value": entry["value"]}
            self.call("POST", f"index/{kind}/{index['name']}", body)
