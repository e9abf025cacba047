"""Data of a shape that a seed draws goes through every interface, and every procedure, function and route that the server lists.

Most calls make no sense, and may fail in any way. None may end the server, or need its overflow file.
"""

import contextlib
import http.client
import json
import re
from functools import partial

import pytest
from clients import BEGIN, INTERFACES, Bolt, once, rows
from harness import PROGRAM, Instance, bolt
from harness.drawn import PREAMBLE, READS, SEED, SHAPES, factor, fill
from limits import launcher, metric
from shapes import surely

LIMIT = 500
MILLISECONDS = 1500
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
    server = Instance(PROGRAM, str(tmp_path))
    server.launcher = launcher(LIMIT)
    with server:
        probes = Probes(server)
        probes.send("the writes", fill, partial(surely, server), shape)
        for text in READS:
            for interface in dict.fromkeys(INTERFACES):
                probes.send(f"{interface.__name__} {text}", once, interface, server, PREAMBLE + text, {}, MILLISECONDS)
        for request in list(requests(server)):
            probes.send(request[1], fetch, server, *request)
        for call in list(calls(server)):
            probes.send(call, run_and_roll_back, server, PREAMBLE + call)
        # The guard is for what no estimate knows.
        endings = re.findall(".*of which the budget knows.*", server.log())
    print(f"seed {SEED}, {shape} times {factor(shape)}: {probes.success_count} requests succeeded")
    assert not probes.harmful, "\n".join(probes.harmful)
    assert not endings
    # Arguments that nothing takes would pass all else.
    assert probes.success_count > 400
