"""Runs each case, and checks the response."""

import json
import re
from functools import partial

from verdicts import Failed, short

from .afterwards import is_expected_graph
from .comparison import Comparison
from .database import ROOT, Database
from .entities import Node, decoded

ENTITY_IN_MESSAGE = re.compile(r"\b(?P<kind>Node|Relationship)\[\d+\]")


def cases(directory, client):
    graphs = json.loads((directory / "graphs.json").read_text(encoding="utf-8"))
    for case in json.loads((directory / "cases.json").read_text(encoding="utf-8")):
        yield case["id"], partial(run_case, case, graphs[case["graph"]], client)


def run_case(case, graph, client):
    database = Database(client)
    database.empty()
    ids = database.load(graph)
    body = {"query": ids.query(case), "params": ids.parameters(case)}
    response = client.call("POST", f"{ROOT}/{case.get('endpoint', 'cypher')}", body)
    if "error" in case:
        expect_error(case, response, ids)
    else:
        expect_answer(case, response, ids)
    if "after" in case:
        nodes, relationships = database.nodes(), database.relationships()
        if not is_expected_graph(case, nodes, relationships, ids):
            raise Failed(f"the graph is {short(nodes + relationships)}, not {short(case['after'])}")


def expect_error(case, response, ids):
    if response.status < 400 or response.status != case.get("status", response.status):
        raise Failed(f"expected {case.get('status', 'an error')}, not {response.status} {short(response.text)}")
    message = str(response.json()["message"])
    part = ids.translated(ENTITY_IN_MESSAGE, case["error"])
    if part != "any" and part not in message:
        raise Failed(f"the message lacks {part!r}: {short(message)}")


def expect_answer(case, response, ids):
    if response.status != 200:
        raise Failed(f"refused with {response.status} {short(response.text)}")
    answer = response.json()
    columns, rows = answer["columns"], decoded(answer["data"])
    if case.get("columns_unordered") and sorted(columns) == sorted(case["columns"]):
        places = [columns.index(column) for column in case["columns"]]
        rows = [[row[place] for place in places] for row in rows]
    elif columns != case["columns"]:
        raise Failed(f"the columns are {columns}, not {case['columns']}")
    if case.get("own_nodes_only"):
        rows = [row for row in rows if not has_foreign_node(row, ids)]
    if not Comparison(case, ids).are_right(rows):
        raise Failed(f"the rows are {short(rows)}, not {short(case['rows'])}; the ids of nodes are {ids.nodes}")
    # Neo4j 1.8 sends no statistics. A server that does must tell what the manual shows.
    statistics = answer.get("stats") or {}
    for name, count in case.get("stats", {}).items():
        if statistics.get(name, count) != count:
            raise Failed(f"{name} is {statistics[name]}, not {count}")


def has_foreign_node(row, ids):
    return any(isinstance(value, Node) and ids.in_manual("node", value.id) is None for value in row)
