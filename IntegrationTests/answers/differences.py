"""The ways in which an answer can differ from Neo4j's."""

from dataclasses import dataclass

# The gravest first. `ended` is no kind of the list of known differences: it always fails.
KINDS = ["ended", "rows", "refused", "columns", "counters", "fields", "lenient", "code"]


@dataclass
class Difference:
    kind: str
    # The statement or request, and for `fields` the place in the answer.
    where: str
    wanted: object
    # For `ended`, the end of the server's log.
    found: object


def kind_of_refusal(neo4j_refuses, martlet_refuses):
    """The kind of difference if only one of them refuses, else None."""
    if neo4j_refuses == martlet_refuses:
        return None
    return "lenient" if neo4j_refuses else "refused"
