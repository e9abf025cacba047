"""What is taken away is missed: what a release's files name is removed, a thing at a time, and must be reported."""

import copy
import gzip
import json
import os
import re
import shutil

from . import interfaces, library
from .exports import Contents


def run(case):
    release = case.release
    found = _commands(release.text("help.txt")) + _lines(release)
    for file in ("service-root.json", "hastatus.json"):
        found += _each(file, release.json(file), interfaces.lost_fields)
    # A sixteenth of it: each comparison of whole descriptions takes some 20 ms.
    found += _each("openapi.json", release.json("openapi.json"), interfaces.lost_routes, _matters, 16)
    return found + _contents(case) + _declarations(case)


def _lines(release):
    found = []
    for file, compare in (("configuration.txt", interfaces.lost_keys), ("metrics.txt", interfaces.lost_metrics)):
        text = release.text(file)
        lines = text.splitlines(keepends=True)
        found += [f"{file}: something is missed in the same text"] * bool(compare(text, text))
        for number, line in enumerate(lines):
            if len(compare(text, "".join(lines[:number] + lines[number + 1 :]))) != 1:
                found.append(f"{file}: nobody misses {line.strip()}")
    if not interfaces.lost_keys("a=1  # default\n", "a=2  # default\n"):
        found.append("configuration.txt: another default is not noticed")
    return found


def _commands(text):
    pages = dict(re.findall(r"^=== martlet (.*?) ?--help\n(.*?)(?=^=== |\Z)", text, re.M | re.S))

    def lost(changed, where):
        now = {**pages, where: changed}
        return interfaces.lost_commands(text, lambda words: now[" ".join(words)])

    found = [f"help.txt: missed in the same text: {one}" for one in lost(pages[""], "")]
    for name, page in pages.items():
        if len(lost(None, name)) != 1:
            found.append(f"help.txt: nobody misses the command {name}")
        # Entries begin with two spaces; what describes them further is indented.
        for entry in re.findall(r"^  [-\w<].*(?:\n {3,}.*)*\n", page, re.M):
            if not entry.startswith("  See ") and not lost(page.replace(entry, ""), name):
                found.append(f"help.txt: nobody misses {name}{entry.rstrip()}")
    return found


def _places(value, path=()):
    """Every key of every object in a JSON value."""
    for key, below in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        if isinstance(value, dict):
            yield path + (key,)
        yield from _places(below, path + (key,))


def _matters(path):
    """Paths, methods, parameters, answers and their properties; not descriptions, limits and examples."""
    if path[0] == "paths":
        return len(path) in (2, 3) and path[-1] != "parameters" or len(path) > 3 and path[-2] == "responses"
    return path[:2] == ("components", "schemas") and len(path) > 3 and path[-2] == "properties"


def _each(file, right, compare, matters=lambda path: True, step=1):
    found = [f"{file}: missed in the same answer: {one}" for one in compare(right, copy.deepcopy(right))]
    changed = copy.deepcopy(right)
    for path in [path for path in _places(right) if matters(path)][::step]:
        place = changed
        for key in path[:-1]:
            place = place[key]
        kept = dict(place)
        del place[path[-1]]
        if not compare(right, changed):
            found.append(f"{file}: nobody misses {'/'.join(map(str, path))}")
        place.clear()
        place.update(kept)
    return found


def _contents(case):
    """An export with one value changed, and one with a line less, differ."""
    path = case.release.path("graph.jsonl.gz")
    right = Contents(path)
    found = [f"graph.jsonl.gz differs from itself: {one}" for one in right.differences(right)]
    with gzip.open(path, "rt", encoding="utf-8") as file:
        lines = file.readlines()
    last = max(number for number, line in enumerate(lines) if line.startswith('{"type":"relationship"'))
    entry = json.loads(lines[last])
    entry["properties"]["another"] = 1
    for what, changed in (
        ("a property more", lines[:last] + [json.dumps(entry) + "\n"] + lines[last + 1 :]),
        ("a relationship less", lines[:last] + lines[last + 1 :]),
    ):
        damaged = os.path.join(case.directory, "damaged.jsonl")
        with open(damaged, "w", encoding="utf-8") as file:
            file.writelines(changed)
        if not Contents(damaged).differences(right):
            found.append(f"graph.jsonl.gz: {what} is not noticed")
    return found


def _declarations(case):
    """A method that is gone is missed, where the toolchain's comparison is."""
    if not shutil.which(library.DIGESTER):
        return []
    case.release.unpack("swift-api.tar.xz", case.directory)
    old = os.path.join(case.directory, "api-Martlet.json")
    with open(old) as file:
        interface = json.load(file)
    found = [f"swift-api: missed in the same interface: {one}" for one in library.lost_declarations(old, old)]
    holder = next(
        one
        for one in interface["ABIRoot"]["children"]
        if any(below.get("declKind") == "Func" for below in one.get("children", ()))
    )
    gone = next(below for below in holder["children"] if below.get("declKind") == "Func")
    holder["children"].remove(gone)
    changed = os.path.join(case.directory, "changed.json")
    with open(changed, "w") as file:
        json.dump(interface, file)
    if not any(gone["printedName"] in line for line in library.lost_declarations(old, changed)):
        found.append(f"swift-api: nobody misses {holder['name']}.{gone['printedName']}")
    return found
