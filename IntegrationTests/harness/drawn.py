"""Data of a shape that a seed draws, and statements that read all of it.

MARTLET_SEED 1 takes a hundred times the usual size of each shape, and other seeds draw the factor.
"""

import os
import random
from collections.abc import Callable

SEED: int = int(os.environ.get("MARTLET_SEED", "1"))
# For each shape its usual size, the number of nodes, how many of them one commit makes, and what a node gets.
SHAPES: dict[str, tuple[int, int | None, int, str]] = {
    "keys": (5, 1000, 20, "SET n += apoc.map.fromPairs([x IN range(1, $size) | ['key' + (k * $size + x), x]])"),
    "width": (20, 4000, 50, "SET n += apoc.map.fromPairs([x IN range(1, $size) | ['key' + x, k * x / 7.0]])"),
    "text": (4000, 1200, 20, "SET n.value = toString(k) + left($words, $size)"),
    "list": (1000, 400, 5, "SET n.value = [x IN range(1, $size) | k * x / 7.0]"),
    "degree": (500, 20, 1, "FOREACH (x IN range(1, $size) | CREATE (:Leaf {k: x})-[:NEXT]->(hub))"),
    "depth": (1000, None, 5000, ""),
}
WORDS: str = " ".join(f"w{number % 5000}" for number in range(100_000))
PREAMBLE: str = """
    MATCH (n:Shaped) WITH n ORDER BY n.k WITH collect(n) AS nodes WITH nodes, nodes[0] AS first, nodes[-1] AS last
    MATCH path = shortestPath((first)-[:NEXT*]->(last)) WITH *, relationships(path) AS links
"""
READS: list[str] = [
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


def factor(shape: str) -> int:
    return 100 if SEED == 1 else random.Random(f"{SEED} {shape}").randint(1, 100)


def fill(run: Callable[..., object], shape: str) -> None:
    """A chain of nodes, of which the first is the hub. `run` takes a statement, and its parameters as keywords."""
    usual, count, step, change = SHAPES[shape]
    size = usual * factor(shape)
    run("CREATE INDEX FOR (n:Shaped) ON (n.k)")
    run("CREATE (:Shaped {k: 0})")
    run("CALL db.awaitIndexes()")
    for first in range(1, (count or size) + 1, step):
        numbers = list(range(first, first + step))
        create = f"MATCH (hub:Shaped {{k: 0}}) UNWIND $numbers AS k CREATE (n:Shaped {{k: k}}) {change}"
        run(create, numbers=numbers, size=size, words=WORDS)
        link = "UNWIND $numbers AS k MATCH (a:Shaped {k: k - 1}), (b:Shaped {k: k}) CREATE (a)-[:NEXT]->(b)"
        run(link, numbers=numbers)
    run("CALL db.checkpoint()")
    run("CALL gds.graph.project('shaped', '*', '*')")
