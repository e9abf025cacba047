"""Nodes, relationships and paths of responses, and the server's ids for the manual's."""

import re
from dataclasses import dataclass

# Added to an id that the graph lacks, so that the server lacks it, too.
UNKNOWN_ID = 900_000_000
# Strings, quoted names and comments are matched so that nothing within them is.
LOOKUP_BY_ID = re.compile(
    r""""(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`(?:``|[^`])*`|//[^\n]*"""
    r"|\b(?P<kind>node|relationship|rel)\s*\(\s*\d+(?:\s*,\s*\d+)*\s*\)",
    re.IGNORECASE | re.DOTALL,
)


@dataclass
class Node:
    id: int
    properties: dict


@dataclass
class Relationship:
    id: int
    type: str
    start: int
    end: int
    properties: dict


@dataclass
class Path:
    nodes: list[int]
    relationships: list[int]
    # Whether its length, start and end agree with the lists.
    is_consistent: bool


def id_in(address):
    return int(address.rstrip("/").rpartition("/")[2])


def decoded(value):
    match value:
        case list():
            return [decoded(item) for item in value]
        case {"self": address, "data": properties, "type": name, "start": start}:
            return Relationship(id_in(address), name, id_in(start), id_in(value["end"]), properties)
        case {"self": address, "data": properties}:
            return Node(id_in(address), properties)
        case {"nodes": nodes, "relationships": relationships}:
            nodes = [id_in(node) for node in nodes]
            has_its_length = value["length"] == len(relationships) == len(nodes) - 1
            has_its_ends = id_in(value["start"]) == nodes[0] and id_in(value["end"]) == nodes[-1]
            return Path(nodes, [id_in(one) for one in relationships], has_its_length and has_its_ends)
    return value


class Ids:
    """The server's ids by the manual's."""

    def __init__(self):
        self.nodes = {}
        self.relationships = {}

    def of(self, kind):
        return self.nodes if kind.lower() == "node" else self.relationships

    def at_server(self, kind, manual_id):
        return self.of(kind).get(manual_id, UNKNOWN_ID + manual_id)

    def in_manual(self, kind, server_id):
        """None for what a query has created."""
        return next((manual_id for manual_id, own in self.of(kind).items() if own == server_id), None)

    def translated(self, pattern, text):
        """The text with the server's ids for the numbers in each match that has a group `kind`."""

        def translate(match):
            if not match["kind"]:
                return match[0]
            return re.sub(r"\d+", lambda number: str(self.at_server(match["kind"], int(number[0]))), match[0])

        return pattern.sub(translate, text)

    def query(self, case):
        return self.translated(LOOKUP_BY_ID, case["query"])

    def parameters(self, case):
        parameters = dict(case.get("params", {}))
        for name, kind in case.get("id_params", {}).items():
            if isinstance(parameters[name], list):
                parameters[name] = [self.at_server(kind, manual_id) for manual_id in parameters[name]]
            else:
                parameters[name] = self.at_server(kind, parameters[name])
        return parameters
