"""Finds isolation anomalies in a history of transactions that read lists and append unique numbers to them.

The method is that of Elle (Kingsbury and Alvaro 2020), and the names are Adya's (1999). The final value of a list gives
the order of its writes, and every read names the write that it saw. So all dependencies between transactions are known,
and an anomaly is a cycle among them.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from typing import Dict, List, Set

Graph = Dict[int, Set[int]]
Lists = Dict[int, List[int]]

# G-single: a cycle with one anti-dependency (read skew). G-nonadjacent: with several, no two in a row. G2-item: write skew.
ALLOWED: dict[str, set[str]] = {
    "read_committed": {"G-single", "G-nonadjacent", "G2-item"},
    "snapshot": {"G2-item"},
    "serializable": set(),
}


@dataclass
class Transaction:
    appends: list[tuple[int, int]] = field(default_factory=list)
    # The key, the list, and how many appends the transaction had made before.
    reads: list[tuple[int, list[int], int]] = field(default_factory=list)
    # None when the client does not know.
    committed: bool | None = True

    def own(self, key: int, count: int | None = None) -> list[int]:
        return [value for other, value in self.appends[:count] if other == key]


def _union(*graphs: Graph) -> Graph:
    union: Graph = defaultdict(set)
    for graph in graphs:
        for node, targets in graph.items():
            union[node] |= targets
    return union


def _has_cycle(graph: Graph) -> bool:
    """Kahn's topological sort leaves nodes over."""
    degrees: dict[int, int] = defaultdict(int)
    for targets in graph.values():
        for target in targets:
            degrees[target] += 1
    free = [node for node in graph if degrees[node] == 0]
    while free:
        for target in graph.get(free.pop(), ()):
            degrees[target] -= 1
            if degrees[target] == 0:
                free.append(target)
    return any(degrees.values())


def _reaches(graph: Graph, starts: set[int], goal: int) -> bool:
    seen, stack = set(starts), list(starts)
    while stack and goal not in seen:
        new = graph.get(stack.pop(), set()) - seen
        seen |= new
        stack += new
    return goal in seen


def _worst_cycle(writes: Graph, reads: Graph, anti: Graph) -> set[str]:
    forward = _union(writes, reads)
    if _has_cycle(forward):
        return {"G0" if _has_cycle(writes) else "G1c"}
    # Snapshot isolation holds exactly if this graph is acyclic (Cerone and Gotsman 2016).
    if _has_cycle({node: targets.union(*(anti.get(one, ()) for one in targets)) for node, targets in forward.items()}):
        is_single = any(_reaches(forward, targets, node) for node, targets in anti.items())
        return {"G-single" if is_single else "G-nonadjacent"}
    return {"G2-item"} if _has_cycle(_union(forward, anti)) else set()


def find(history: list[Transaction], final: Lists) -> set[str]:
    """The names of the anomalies; of the cycles only the worst kind."""
    found = set()
    writer = {value: number for number, one in enumerate(history) for _, value in one.appends}
    stored = {value for values in final.values() for value in values}
    if len(stored) != sum(map(len, final.values())):
        found.add("duplicate write")
    writes: Graph = defaultdict(set)
    reads: Graph = defaultdict(set)
    anti: Graph = defaultdict(set)
    for values in final.values():
        for earlier, later in zip(values, values[1:]):
            writes[writer[earlier]] |= {writer[later]} - {writer[earlier]}
    for number, one in enumerate(history):
        present = [value in stored for _, value in one.appends]
        if not (one.committed or any(present)):
            continue
        if one.committed is False:
            found.add("G1a")
        if not all(present):
            found.add("lost write")
        for key, seen, append_count in one.reads:
            own = one.own(key, append_count)
            if seen != final[key][: len(seen)]:
                found.add("incompatible order" if stored.issuperset(seen) else "G1a")
            elif own:
                if seen[-len(own) :] != own:
                    found.add("own write missed")
            else:
                if seen:
                    reads[writer[seen[-1]]].add(number)
                    if history[writer[seen[-1]]].own(key)[-1] != seen[-1]:
                        found.add("G1b")
                if len(seen) < len(final[key]):
                    anti[number] |= {writer[final[key][len(seen)]]} - {number}
    return found | _worst_cycle(writes, reads, anti)


def recognises_known_histories() -> bool:
    one, two = Transaction([(1, 1)]), Transaction([(2, 2)])
    both: Lists = {1: [1], 2: [2]}
    cases: list[tuple[str, list[Transaction], Lists]] = [
        ("", [one, Transaction([(2, 2)], [(1, [1], 0)])], both),
        ("lost write", [one], {1: []}),
        ("duplicate write", [one], {1: [1, 1]}),
        ("own write missed", [Transaction([(1, 1)], [(1, [], 1)])], {1: [1]}),
        ("G0", [Transaction([(1, 1), (2, 2)]), Transaction([(1, 3), (2, 4)])], {1: [1, 3], 2: [4, 2]}),
        ("G1a", [Transaction([(1, 1)], committed=False), Transaction([], [(1, [1], 0)])], {1: []}),
        ("G1b,G-single", [Transaction([(1, 1), (1, 2)]), Transaction([], [(1, [1], 0)])], {1: [1, 2]}),
        ("G1c", [Transaction([(1, 1)], [(2, [2], 0)]), Transaction([(2, 2)], [(1, [1], 0)])], both),
        ("G-single", [Transaction([(1, 1), (2, 2)]), Transaction([], [(1, [], 0), (2, [2], 0)])], both),
        ("G2-item", [Transaction([(1, 1)], [(2, [], 0)]), Transaction([(2, 2)], [(1, [], 0)])], both),
        ("G-nonadjacent", [one, two, *(Transaction([], [(key, [key], 0), (3 - key, [], 0)]) for key in both)], both),
    ]
    return all(find(history, final) == set(names.split(",")) - {""} for names, history, final in cases)
