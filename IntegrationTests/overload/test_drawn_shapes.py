"""Data of a shape that a seed draws goes through every interface, and every procedure, function and route that the server lists.

Most calls make no sense, and may fail in any way. None may end the server, or need its overflow file.
MARTLET_SEED 1 takes a hundred times the usual size of each shape, and other seeds draw the factor.
"""

import contextlib
import http.client
import json
import os
import random
import re

import pytest
from clients import BEGIN, INTERFACES, Bolt, once, rows
from harness import PROGRAM, Instance, bolt
from limits import launcher, metric
from shapes import surely

SEED = int(os.environ.get("MARTLET_SEED", "1"))
LIMIT = 500
MILLISECONDS = 1500
# For each shape its usual size, the number of nodes, how many of them one commit makes, and what a node gets.
SHAPES = {
    "keys": (5, 1000, 20, "SET n += apoc.map.fromPairs([x IN range(1, $size) | ['key' + (k * $size + x), x]])"),
    "width": (20, 4000, 50, "SET n += apoc.map.fromPairs([x IN range(1, $size) | ['key' + x, k * x / 7.0]])"),
    "text": (4000, 1200, 20, "SET n.value = toString(k) + left($words, $size)"),
    "list": (1000, 400, 5, "SET n.value = [x IN range(1, $size) | k * x / 7.0]"),
    "degree": (500, 20, 1, "FOREACH (x IN range(1, $size) | CREATE (:Leaf {k: x})-[:NEXT]->(hub))"),
    "depth": (1000, None, 5000, ""),
}
WORDS = " ".join(f"w{number % 5000}" for number in range(100_000))
PREAMBLE = """
    MATCH (n:Shaped) WITH n ORDER BY n.k WITH collect(n) AS nodes WITH nodes, nodes[0] AS first, nodes[-1] AS last
    MATCH path = shortestPath((first)-[:NEXT*]->(last)) WITH *, relationships(path) AS links
"""
READS = [
    "RETURN nodes",
    "RETURN path",
    "UNWIND nodes AS n RETURN n",
    "RETURN [n IN nodes | properties(n)]",
    "UNWIND nodes AS n RETURN n {.*} AS map ORDER BY map",
    "MATCH (first)-[r]-(other) RETURN *",
    "MATCH p = (first)-[*..3]-(other) RETURN p",
    "MATCH (first)((a)-[r]-(b)){1,3}(other) RETURN *",
    "RETURN [(first)--(other) | other]",
    "RETURN reduce(nested = [], n IN nodes | [nested, n])",
    "FOREACH (n IN nodes | CREATE (copy:Copy) SET copy = properties(n)) WITH 0 AS zero RETURN 1 / zero",
    "DETACH DELETE first WITH 0 AS zero RETURN 1 / zero",
]
BY_TYPE = {
    "NODE": "first",
    "RELATIONSHIP": "links[0]",
    "PATH": "path",
    "LIST<NODE>": "nodes",
    "LIST<RELATIONSHIP>": "links",
    "LIST<STRING>": "['value']",
    "LIST<MAP>": "[n IN nodes[..3] | properties(n)]",
    "MAP": "{}",
    "STRING": "'value'",
    "INTEGER": "2",
    "FLOAT": "2.0",
    "BOOLEAN": "true",
    "TEMPORAL": "date()",
}
BY_NAME = {
    "file": "null",
    "graphName": "'shaped'",
    "statement": "'MATCH (n:Shaped) RETURN collect(n) AS nodes'",
    "relTypes": "'NEXT'",
    "relTypesAndDirections": "'NEXT'",
    "relFilter": "'NEXT'",
    "labelFilter": "''",
    "label": "'Shaped'",
    "oldLabel": "'Shaped'",
    "oldType": "'NEXT'",
    "endNode": "last",
}
# What an argument of any type gets, in one call each.
ANYTHING = ["nodes", "path", "first"]


def fill(server, shape, factor):
    """A chain of nodes, of which the first is the hub."""
    usual, count, step, change = SHAPES[shape]
    size = usual * factor
    surely(server, "CREATE INDEX FOR (n:Shaped) ON (n.k)")
    surely(server, "CREATE (:Shaped {k: 0})")
    surely(server, "CALL db.awaitIndexes()")
    for first in range(1, (count or size) + 1, step):
        numbers = list(range(first, first + step))
        create = f"MATCH (hub:Shaped {{k: 0}}) UNWIND $numbers AS k CREATE (n:Shaped {{k: k}}) {change}"
        surely(server, create, numbers=numbers, size=size, words=WORDS)
        link = "UNWIND $numbers AS k MATCH (a:Shaped {k: k - 1}), (b:Shaped {k: k}) CREATE (a)-[:NEXT]->(b)"
        surely(server, link, numbers=numbers)
    surely(server, "CALL db.checkpoint()")
    surely(server, "CALL gds.graph.project('shaped', '*', '*')")


def argument(name, described, anything):
    types = described["type"].split(" | ")
    if described["name"] in BY_NAME:
        return BY_NAME[described["name"]]
    if "export" in name and described["name"] == "config":
        return "{stream: true}"
    if "LIST" in types or types == ["LIST<ANY>"]:
        return f"[{anything}]" if anything == "path" else "nodes"
    return BY_TYPE.get(types[0], anything)


def calls(server):
    def invocations(name, arguments):
        return {f"{name}({', '.join(argument(name, one, anything) for one in arguments)})" for anything in ANYTHING}

    connection = server.connect()
    for name, arguments, fields in connection.rows(
        "SHOW PROCEDURES YIELD name, argumentDescription, returnDescription"
    ):
        names = ", ".join(f"`{field['name']}` AS c{number}" for number, field in enumerate(fields))
        columns = ", ".join(f"c{number}" for number in range(len(fields)))
        ending = f"YIELD {names} RETURN {columns}" if fields else "RETURN 1"
        yield from (f"CALL {call} {ending}" for call in sorted(invocations(name, arguments)))
    for name, arguments in connection.rows("SHOW FUNCTIONS YIELD name, argumentDescription"):
        yield from (f"RETURN {call}" for call in sorted(invocations(name, arguments)))


def run_and_roll_back(server, text):
    with contextlib.closing(Bolt(server)) as client:
        client.exchange((BEGIN, {"tx_timeout": MILLISECONDS}))
        return not client.exchange((bolt.RUN, text, {}, {}), (bolt.PULL, {"n": 20})).error


def requests(server):
    """For each listed route that may read the graph: method, path and body."""
    [[hub, last]] = rows(server, f"{PREAMBLE} RETURN id(first), id(last)")
    words = {"direction": "all", "types": "NEXT", "label": "Shaped", "key": "value", "name": "neo4j"}
    statement = f"{PREAMBLE} RETURN nodes, path"
    body = {
        "query": f"CYPHER 9 {statement}",
        "statement": statement,
        "statements": [{"statement": statement, "resultDataContents": ["row", "graph", "rest"]}],
        "script": "g.V.map.toList()",
        "to": f"{server.url}/db/data/node/{last}",
        "max_depth": 1_000_000,
        "return_filter": {"language": "builtin", "name": "all"},
    }
    batch = [{"method": "GET", "to": f"/node/{hub + number}"} for number in range(1000)]
    for template, operations in json.loads(server.connect().ask("/openapi.json")[1])["paths"].items():
        for kind in ["node", "fullpath"] if "{returnType}" in template else [""]:
            values = words | {"id": hub, "returnType": kind}
            path = re.sub(r"{(\w+)}", lambda found: str(values.get(found[1], "x")), template)
            if "get" in operations:
                yield "GET", path, None
            if "post" in operations and re.search(r"/(traverse|paths?|cypher|execute_\w+|commit|v2|batch)\b", path):
                yield "POST", path, batch if path.endswith("batch") else body


def fetch(server, method, path, body):
    """Reads only the start of an answer, because some have no end."""
    fields = {"Content-Type": "application/json", "Max-Execution-Time": MILLISECONDS}
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.http, timeout=60)) as connection:
        with contextlib.suppress(OSError, http.client.HTTPException):
            connection.request(method, path, body and json.dumps(body), fields)
            answer = connection.getresponse()
            answer.read(20 << 20)
            return answer.status < 300
    return False


class Probes:
    """Notes which requests do harm, and gives the next one a sound server."""

    def __init__(self, server):
        self.server = server
        self.harmful = []
        self.success_count = 0

    def send(self, what, request, *arguments):
        self.success_count += bool(request(*arguments))
        is_up = self.server.connect().ask("/hastatus")[0] == 200
        if is_up and metric(self.server, "martlet_memory_overflows_total") == 0:
            return
        self.harmful.append(f"{'overflows' if is_up else 'ends the server'}: {what}")
        print(self.harmful[-1], flush=True)
        self.server.process.kill()
        self.server.process.wait()
        self.server.start().ready()


@pytest.mark.parametrize("shape", SHAPES)
def test_drawn_shapes(tmp_path, shape):
    factor = 100 if SEED == 1 else random.Random(f"{SEED} {shape}").randint(1, 100)
    server = Instance(PROGRAM, str(tmp_path))
    server.launcher = launcher(LIMIT)
    with server:
        probes = Probes(server)
        probes.send("the writes", fill, server, shape, factor)
        for text in READS:
            for interface in dict.fromkeys(INTERFACES):
                probes.send(f"{interface.__name__} {text}", once, interface, server, PREAMBLE + text, {}, MILLISECONDS)
        for request in list(requests(server)):
            probes.send(request[1], fetch, server, *request)
        for call in list(calls(server)):
            probes.send(call, run_and_roll_back, server, PREAMBLE + call)
    print(f"seed {SEED}, {shape} times {factor}: {probes.success_count} requests succeeded")
    assert not probes.harmful, "\n".join(probes.harmful)
    # Arguments that nothing takes would pass all else.
    assert probes.success_count > 400
