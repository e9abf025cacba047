"""Compares the graph that a query leaves with the expected one, in which new nodes have names in place of ids."""

import itertools
from collections import Counter, defaultdict


def is_expected_graph(case, nodes, relationships, ids):
    def described(properties):
        return description(properties, case.get("loose_numbers"))

    expected = case["after"]
    wanted_nodes = {}
    for node in expected["nodes"]:
        wanted_nodes[node.get("id", node.get("new"))] = node.get("id"), described(node["properties"])
    wanted_relationships = Counter()
    for one in expected["relationships"]:
        content = one.get("id"), one["type"], described(one["properties"])
        wanted_relationships[one["start"], one["end"], content, one.get("undirected", False)] += 1

    found_nodes = {node.id: (ids.in_manual("node", node.id), described(node.properties)) for node in nodes}
    for names in namings(wanted_nodes, found_nodes):
        found_relationships = []
        for one in relationships:
            content = ids.in_manual("rel", one.id), one.type, described(one.properties)
            found_relationships.append((names.get(one.start), names.get(one.end), content))
        if are_same_relationships(wanted_relationships, found_relationships):
            return True
    return False


def description(value, has_loose_numbers):
    """Equal for equal values of the same type."""
    if isinstance(value, dict):
        return frozenset((key, description(item, has_loose_numbers)) for key, item in value.items())
    if isinstance(value, list):
        return tuple(description(item, has_loose_numbers) for item in value)
    return repr(float(value) if has_loose_numbers and type(value) is int else value)


def namings(wanted_nodes, found_nodes):
    """Each way to give the found nodes the names of wanted ones with the same content. The graphs are small."""
    if Counter(wanted_nodes.values()) != Counter(found_nodes.values()):
        return
    names_by_content = defaultdict(list)
    for name, content in wanted_nodes.items():
        names_by_content[content].append(name)
    server_ids = [one for content in names_by_content for one in found_nodes if found_nodes[one] == content]
    for orders in itertools.product(*map(itertools.permutations, names_by_content.values())):
        yield dict(zip(server_ids, itertools.chain(*orders)))


def are_same_relationships(wanted, found):
    """`wanted` counts (start, end, content, whether it may be turned)."""
    left = wanted.copy()
    for start, end, content in found:
        fitting = [(start, end, content, False), (start, end, content, True), (end, start, content, True)]
        match = next((key for key in fitting if left[key]), None)
        if match is None:
            return False
        left[match] -= 1
    return left.total() == 0
