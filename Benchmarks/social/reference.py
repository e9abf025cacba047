#!/usr/bin/env python3
"""Draws the parameters of the queries of `bench_cypher`, and finds their answers without a database.

It reads what gen_social.py has written, and adds two files. queries.json has a list of [id, second id or 0, answer]
for each query. queries.txt has the same without the answers, for csr.c. Needs numpy, and igraph as a second opinion.
"""

import argparse
import json
import math
from pathlib import Path
from typing import Any

import igraph
import numpy as np

SEED = 7
LONGEST_PATH = 15
UNREACHABLE = -1

Cases = list[list[Any]]


class Graph:
    """A node is the id of its user minus 1."""

    def __init__(self, directory: Path) -> None:
        words = np.fromfile(directory / "csr.bin", dtype=np.uint32)
        self.node_count = int(words[0])
        self.offsets = words[2 : self.node_count + 3].astype(np.int64)
        self.targets = words[self.node_count + 3 :].astype(np.int64)
        self.ages = np.fromfile(directory / "nodes.bin", dtype=np.uint8)
        self.user_lines = (directory / "users.csv").read_text().splitlines()[1:]

    def properties(self, node: int) -> str:
        _, *values = self.user_lines[node].split(",")
        return "|".join(values)

    def friends(self, node: int) -> np.ndarray:
        return self.targets[self.offsets[node] : self.offsets[node + 1]]

    def friend_count_and_id_sum(self, node: int) -> list[int]:
        ids = self.friends(node) + 1
        return [len(ids), int(ids.sum())]

    def next_level(self, level: np.ndarray) -> np.ndarray:
        if len(level) == 0:
            return level
        return np.unique(np.concatenate([self.friends(node) for node in level]))

    def end_count(self, start: int, step_count: int) -> int:
        level = np.array([start])
        for _ in range(step_count):
            level = self.next_level(level)
        return len(level)

    def distance(self, start: int, end: int) -> int:
        is_seen = np.zeros(self.node_count, bool)
        level = np.array([start])
        for distance in range(1, LONGEST_PATH + 1):
            is_seen[level] = True
            level = self.next_level(level)
            level = level[~is_seen[level]]
            if end in level:
                return distance
        return UNREACHABLE

    def age_checksum(self) -> int:
        histogram = np.bincount(self.ages).tolist()
        return sum(age * count * (count % 97) for age, count in enumerate(histogram))

    def triangle_count(self, node: int) -> int:
        is_friend = np.zeros(self.node_count, bool)
        is_friend[self.friends(node)] = True
        return sum(int(is_friend[self.friends(friend)].sum()) for friend in self.friends(node))


def common_friend_cases(graph: Graph, candidates: list[int]) -> Cases:
    """Each node is paired with a friend of a friend, since random pairs have nobody in common."""
    cases = []
    for node in candidates:
        friends = graph.friends(node)
        if len(friends) == 0:
            continue
        further = graph.friends(friends[len(friends) // 2])
        if len(further) == 0:
            continue
        other = int(further[len(further) // 2])
        if other != node:
            common = np.intersect1d(friends, graph.friends(other), assume_unique=True)
            cases.append([node + 1, other + 1, len(common)])
    return cases


def draw_cases(graph: Graph) -> dict[str, Cases]:
    chance = np.random.Generator(np.random.PCG64(SEED))

    def draw(count: int) -> list[int]:
        return (chance.random(count) * graph.node_count).astype(int).tolist()

    cases: dict[str, Cases] = {}
    cases["W2"] = [[node + 1, 0, graph.properties(node)] for node in draw(4000)]
    cases["W3"] = [[node + 1, 0, graph.friend_count_and_id_sum(node)] for node in draw(2000)]
    cases["W4"] = [[node + 1, 0, graph.end_count(node, 2)] for node in draw(400)]
    cases["W5"] = [[node + 1, 0, graph.end_count(node, 3)] for node in draw(60)]
    cases["W5d"] = [[node + 1, 0, graph.end_count(node, 4)] for node in draw(10)]
    pairs = zip(draw(60), draw(60))
    cases["W6"] = [[start + 1, end + 1, graph.distance(start, end)] for start, end in pairs if start != end]
    cases["W7"] = [[0, 0, graph.age_checksum()]] * 10
    cases["W8"] = common_friend_cases(graph, draw(1200))[:300]
    cases["W8t"] = [[node + 1, 0, graph.triangle_count(node)] for node in draw(200)]
    return cases


def check_with_igraph(graph: Graph, cases: dict[str, Cases]) -> None:
    sources = np.repeat(np.arange(graph.node_count), np.diff(graph.offsets))
    edges = np.stack([sources, graph.targets], 1).tolist()
    peer = igraph.Graph(n=graph.node_count, edges=edges, directed=True)
    for start_id, end_id, distance in cases["W6"]:
        found = peer.distances(start_id - 1, end_id - 1)[0][0]
        assert found == (math.inf if distance == UNREACHABLE else distance), (start_id, end_id, distance, found)
    for start_id, _, end_count in cases["W4"][:50]:
        ends = {end for friend in peer.successors(start_id - 1) for end in peer.successors(friend)}
        assert len(ends) == end_count, (start_id, end_count, len(ends))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path)
    directory = parser.parse_args().directory
    graph = Graph(directory)
    cases = draw_cases(graph)
    check_with_igraph(graph, cases)
    with open(directory / "queries.txt", "w") as file:
        for name, own in cases.items():
            file.writelines(f"{name} {first} {second}\n" for first, second, _ in own)
    (directory / "queries.json").write_text(json.dumps(cases))


if __name__ == "__main__":
    main()
