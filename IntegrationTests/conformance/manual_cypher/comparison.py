"""Compares the rows of a response with those of a case."""

import math
from functools import partial

from pairing import fit_in_any_order, fit_in_order

from .entities import Node, Path, Relationship


class Comparison:
    def __init__(self, case, ids):
        self.case = case
        self.ids = ids

    def are_right(self, rows):
        compare = fit_in_order if self.case.get("ordered") else fit_in_any_order
        choices = [self.case["rows"], *self.case.get("accept_any", [])]
        return any(compare(wanted, rows, self.is_same_row) for wanted in choices)

    def is_same_row(self, wanted, found):
        are_unordered = [column in self.case.get("unordered_lists", ()) for column in self.case["columns"]]
        return len(wanted) == len(found) and all(map(self.is_same_value, wanted, found, are_unordered))

    def is_same_value(self, wanted, found, is_unordered=False):
        match wanted:
            case {"node": node}:
                return isinstance(found, Node) and self.is_same_entity("node", node, found)
            case {"rel": relationship}:
                return isinstance(found, Relationship) and self.is_same_relationship(relationship, found)
            case {"path": path}:
                return isinstance(found, Path) and self.is_same_path(path, found)
            case {"id_of": entity}:
                [(kind, manual_id)] = entity.items()
                return self.is_same_id(kind, manual_id, found)
            case list():
                compare = fit_in_any_order if is_unordered else fit_in_order
                return isinstance(found, list) and compare(wanted, found, self.is_same_value)
        return self.is_same_json(wanted, found)

    def is_same_id(self, kind, manual_id, found):
        """Without an id of the manual, it must be that of something new."""
        return type(found) is int and self.ids.in_manual(kind, found) == manual_id

    def is_same_entity(self, kind, wanted, found):
        has_its_id = self.is_same_id(kind, wanted.get("id"), found.id)
        return has_its_id and self.is_same_json(wanted["properties"], found.properties)

    def is_same_relationship(self, wanted, found):
        for end in wanted.keys() & {"start", "end"}:
            if not self.is_same_id("node", wanted[end], getattr(found, end)):
                return False
        return wanted["type"] == found.type and self.is_same_entity("rel", wanted, found)

    def is_same_path(self, wanted, found):
        return (
            found.is_consistent
            and fit_in_order(wanted["nodes"], found.nodes, partial(self.is_same_id, "node"))
            and fit_in_order(wanted["rels"], found.relationships, partial(self.is_same_id, "rel"))
        )

    def is_same_json(self, wanted, found):
        """True is not 1, and 3 is not 3.0 unless the case says so."""
        kinds = {type(wanted), type(found)}
        if kinds == {float} or (kinds == {int, float} and self.case.get("loose_numbers")):
            return math.isclose(wanted, found, rel_tol=1e-9)
        if kinds == {list}:
            return fit_in_order(wanted, found, self.is_same_json)
        if kinds == {dict}:
            return wanted.keys() == found.keys() and all(self.is_same_json(wanted[key], found[key]) for key in wanted)
        return len(kinds) == 1 and wanted == found
