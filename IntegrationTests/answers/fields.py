"""Compares a response of HTTP or Bolt with the recorded one, field by field."""

from differences import Difference, kind_of_refusal

ABSENT = "(absent)"
# A response may have more fields than Neo4j's, except below these keys.
VALUES_OF_USERS = {"row", "values", "properties", "_properties", "_value"}
CODES = (".code", ".neo4j_code")


def placeholder(value):
    """What the recordings have for a value of which only the type counts, such as `<str>`."""
    return f"<{type(value).__name__}>"


def compare(request, wanted, found, is_refusal):
    """The differences of two responses. `is_refusal` tells whether a response is one."""
    if kind := kind_of_refusal(is_refusal(wanted), is_refusal(found)):
        yield Difference(kind, request, wanted, found)
        return
    for path, wanted_value, found_value in unequal_fields(wanted, found):
        kind = "code" if is_refusal(wanted) and path.endswith(CODES) else "fields"
        yield Difference(kind, f"{request}, at {path}", wanted_value, found_value)


def unequal_fields(wanted, found, path="", is_strict=False):
    if isinstance(wanted, dict) and isinstance(found, dict):
        for key in (wanted | found) if is_strict else wanted:
            values = wanted.get(key, ABSENT), found.get(key, ABSENT)
            yield from unequal_fields(*values, f"{path}.{key}", is_strict or key in VALUES_OF_USERS)
    elif isinstance(wanted, list) and isinstance(found, list) and len(wanted) == len(found):
        for values in zip(wanted, found):
            yield from unequal_fields(*values, path + "[]", is_strict)
    elif type(wanted) is not type(found) or wanted != found:
        yield path, wanted, found
