"""Compares a value of a response with its template. Each `expect` raises Mismatch at the first difference."""

import re
from xml.etree import ElementTree

from pairing import fit_in_any_order
from verdicts import Failed, short

from .bindings import Bindings

TYPES = {
    "null": [type(None)],
    "boolean": [bool],
    "int": [int],
    "float": [float],
    "number": [int, float],
    "string": [str],
    "list": [list],
    "object": [dict],
}


class Missing:
    def __repr__(self):
        return "(nothing)"


MISSING = Missing()


class Mismatch(Failed):
    def __init__(self, path, wanted, found):
        super().__init__(path, wanted, found)

    def __str__(self):
        path, wanted, found = self.args
        return f"{path}: expected {short(repr(wanted), 200)}, not {short(repr(found), 200)}"


def expect(template, value, path, bindings):
    match template:
        case {"$absent": _}:
            fits = value is MISSING
        case _ if value is MISSING:
            fits = False
        case {"$all": templates}:
            for one in templates:
                expect(one, value, path, bindings)
            return
        case {"$list_of": element} if isinstance(value, list):
            count = max(len(value), template.get("$min", 0))
            return expect_list([element] * count, value, path, bindings)
        case {"$superset": fields} if isinstance(value, dict):
            return expect_fields(fields, value, path, bindings)
        case dict() if any(key.startswith("$") for key in template):
            fits = fits_marker(template, value, bindings)
        case dict() if isinstance(value, dict):
            return expect_object(template, value, path, bindings)
        case list() if isinstance(value, list):
            return expect_list(template, value, path, bindings)
        case str():
            fits = isinstance(value, str) and bindings.match(template, value)
        case _:
            fits = is_identical(template, value)
    if not fits:
        raise Mismatch(path, template, value)


def expect_fields(templates, fields, path, bindings):
    for key, template in templates.items():
        key = bindings.fill(key)
        expect(template, fields.get(key, MISSING), f"{path}.{key}", bindings)


def expect_object(templates, fields, path, bindings):
    expect_fields(templates, fields, path, bindings)
    if further := sorted(fields.keys() - map(bindings.fill, templates)):
        raise Mismatch(f"{path}.{further[0]}", MISSING, fields[further[0]])


def expect_list(templates, items, path, bindings):
    if len(templates) != len(items):
        raise Mismatch(f"the length of {path}", len(templates), len(items))
    for index, (template, item) in enumerate(zip(templates, items)):
        expect(template, item, f"{path}[{index}]", bindings)


def fits(template, value, bindings):
    """Binds the captures only if the whole value fits."""
    trial = Bindings(bindings)
    try:
        expect(template, value, "", trial)
    except Mismatch:
        return False
    bindings.update(trial)
    return True


def fits_marker(marker, value, bindings):
    match marker, value:
        case {"$any": _}, _:
            return True
        case {"$type": name}, _:
            return type(value) in TYPES[name]
        case {"$int": text}, _:
            return is_identical(int(bindings.fill(text)), value)
        case {"$in": choices}, _:
            return any(is_identical(choice, value) for choice in choices)
        case {"$oneof": templates}, _:
            return any(fits(template, value, bindings) for template in templates)
        case {"$somewhere": template}, _:
            return any(fits(template, part, bindings) for part in parts(value))
        case {"$regex": pattern}, str():
            return bool(re.fullmatch(bindings.fill(pattern, re.escape), value, re.DOTALL))
        case {"$xml": text}, str():
            return is_same_xml(bindings.fill(text), value)
        case {"$contains": templates}, list():
            return contains(templates, value, bindings)
        case {"$unordered": templates}, list():
            return has_groups([templates], value, bindings)
        case {"$groups": groups}, list():
            return has_groups(groups, value, bindings)
    return False


def contains(templates, items, bindings):
    """Whether each template has an item of its own. What one captures holds for the later ones."""
    if not templates:
        return True
    for index, item in enumerate(items):
        trial = Bindings(bindings)
        others = items[:index] + items[index + 1 :]
        if fits(templates[0], item, trial) and contains(templates[1:], others, trial):
            bindings.update(trial)
            return True
    return False


def has_groups(groups, items, bindings):
    for group in groups:
        if not contains(group, items[: len(group)], bindings):
            return False
        items = items[len(group) :]
    return not items


def parts(value):
    yield value
    if isinstance(value, (list, dict)):
        for item in value.values() if isinstance(value, dict) else value:
            yield from parts(item)


def is_identical(wanted, found):
    return type(wanted) is type(found) and wanted == found


def is_same_xml(wanted, found):
    try:
        return is_same_element(ElementTree.fromstring(wanted), ElementTree.fromstring(found))
    except ElementTree.ParseError:
        return False


def is_same_element(wanted, found):
    def content(element):
        return element.tag, element.attrib, (element.text or "").strip()

    return content(wanted) == content(found) and fit_in_any_order(list(wanted), list(found), is_same_element)
