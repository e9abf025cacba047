"""The examples of the manual of Graph Data Science. Numbers are compared to four digits, and rows in any order.

examples.json has, for each page, the statements of its `setup` and `groups` of examples, which build on each other.
An example has a number `n` and a `query`, and where the manual prints a result, `columns` and `rows`.
"""

import json
import math
from functools import partial

import neo4j
from pairing import fit_in_order
from verdicts import Failed, short

# These columns only have to be there: their values depend on the implementation.
NOT_COMPARED = {
    "requiredMemory",
    "bytesMin",
    "bytesMax",
    "ranIterations",
    "modularities",
    "intermediateCommunityIds",
    "intermediateCommunities",
    "embedding",
    "nodeIds",
    "id",
}
# Any numbering that gives the same partition is right.
PARTITIONS = {"communityId", "componentId", "Community", "Component"}
# The results of these pages depend on random choices or on the order of visits. Only their columns count.
HEURISTIC_PAGES = {"knn", "random-walk", "label-propagation", "bfs", "dfs"}
WIPE = [
    "CALL gds.graph.list() YIELD graphName CALL gds.graph.drop(graphName) YIELD nodeCount RETURN count(*)",
    "MATCH (n) DETACH DELETE n",
]


def cases(directory, server):
    pages = json.loads((directory / "examples.json").read_text())
    driver = neo4j.GraphDatabase.driver("bolt://" + server.bolt_address, notifications_min_severity="OFF")
    with driver, driver.session() as session:
        for name, page in pages.items():
            for examples in page["groups"]:
                group = Group(session, page["setup"], is_heuristic=name in HEURISTIC_PAGES)
                for example in examples:
                    yield f"{name} {example['n']}", partial(group.run, example)


class Group:
    def __init__(self, session, setup, is_heuristic):
        self.session = session
        self.setup = setup
        self.is_heuristic = is_heuristic
        self.is_set_up = False

    def ask(self, query):
        try:
            result = self.session.run(query)
            return list(result.keys()), result.values()
        except neo4j.exceptions.Neo4jError as error:
            raise Failed(f"{short(query, 80)} is refused: {error.message}") from error

    def run(self, example):
        if not self.is_set_up:
            for statement in WIPE + self.setup:
                self.ask(statement)
            self.is_set_up = True
        columns, rows = self.ask(example["query"])
        if "columns" not in example:
            return
        if sorted(columns) != sorted(example["columns"]):
            raise Failed(f"the columns are {columns}, not {example['columns']}")
        if not self.is_heuristic:
            wanted = [dict(zip(example["columns"], row)) for row in example["rows"]]
            expect_rows(wanted, [dict(zip(columns, row)) for row in rows])
        elif not rows:
            raise Failed("there are no rows")


def expect_rows(wanted_rows, found_rows):
    if len(found_rows) != len(wanted_rows):
        raise Failed(f"there are {len(found_rows)} rows, not {len(wanted_rows)}")
    # Pairs of the manual's number for a part and the server's.
    numberings = set()
    for wanted in wanted_rows:
        found = next((row for row in found_rows if is_same_row(wanted, row)), None)
        if found is None:
            raise Failed(f"no row is like {wanted} in {found_rows[:8]}")
        found_rows.remove(found)
        numberings |= {(wanted[column], found[column]) for column in wanted.keys() & PARTITIONS}
    for side in zip(*numberings):
        if len(set(side)) != len(numberings):
            raise Failed(f"the partition is another: {sorted(numberings)}")


def is_same_row(wanted, found):
    return all(is_same(wanted[column], found[column]) for column in wanted.keys() - NOT_COMPARED - PARTITIONS)


def is_same(wanted, found):
    # A path or a map, as the manual prints it.
    if isinstance(wanted, dict) and "text" in wanted:
        return found is not None
    if isinstance(wanted, list):
        return isinstance(found, list) and fit_in_order(wanted, found, is_same)
    if isinstance(wanted, float) and isinstance(found, (int, float)):
        return math.isclose(wanted, found, rel_tol=1e-4, abs_tol=1e-7) or (math.isnan(wanted) and math.isnan(found))
    return wanted == found
