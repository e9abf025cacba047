"""Queries through /db/data/cypher."""

import re

from verdicts import Failed, short
from web import Client

from .results import Refused, Result
from .values import Node, Path, Relationship

JSON = "application/json; charset=UTF-8"


class OverHTTP:
    loses_seconds_of_offsets = False

    def __init__(self, server):
        self.client = Client(server)

    def run(self, query, parameters=None):
        response = self.client.call("POST", "/db/data/cypher", {"query": query, "params": parameters or {}}, JSON)
        body = response.json()
        if response.status == 200:
            return Result(body["columns"], self.converted(body["data"]))
        if errors := body.get("errors"):
            raise Refused(errors[0].get("code"), errors[0].get("message"))
        if "message" in body or "exception" in body:
            raise Refused(body.get("exception"), body.get("message"))
        raise Failed(f"HTTP {response.status}: {short(body)}")

    def close(self):
        self.client.close()

    def converted(self, value):
        match value:
            case list():
                return [self.converted(item) for item in value]
            case {"nodes": list(nodes), "relationships": list(relationships), "start": _, "end": _}:
                nodes = [self.node(self.fetched(node)) for node in nodes]
                relationships = [self.relationship(self.fetched(one)) for one in relationships]
                return Path.through(nodes, relationships)
            case {"self": str(address), "type": _, "start": _} if re.search(r"/relationship/[^/]+/?$", address):
                return self.relationship(value)
            case {"self": str(address)} if re.search(r"/node/[^/]+/?$", address):
                return self.node(value)
            case dict():
                return {key: self.converted(item) for key, item in value.items()}
        return value

    def node(self, fields):
        labels = fields.get("metadata", {}).get("labels", fields.get("labels", []))
        return Node(self.fetched(labels), self.properties(fields), fields["self"])

    def relationship(self, fields):
        return Relationship(fields["type"], self.properties(fields), fields["self"], fields["start"])

    def properties(self, fields):
        return {key: self.converted(value) for key, value in fields["data"].items()}

    def fetched(self, value):
        """What is at an address, or the value itself if it is none."""
        if not isinstance(value, str):
            return value
        response = self.client.call("GET", value, media_type=JSON)
        if response.status != 200:
            raise Failed(f"GET {value} is answered with {response.status}")
        return response.json()
