"""Command lines, configuration keys, routes, status fields and metrics: what was there is still there. More is fine.

The functions whose names begin with `lost` compare two texts and return what programs and people would miss.
"""

import re
from collections import ChainMap

from .common import Server, run

# What a server answers, by the file that keeps it.
ANSWERS = {"openapi.json": "/openapi.json", "service-root.json": "/db/data/", "hastatus.json": "/hastatus"}


# Command lines


def _entries(text, heading):
    """The entries below a heading of a help page: (names and value, description)."""
    match = re.search(rf"^{heading}:\n((?:.+\n)+)", text + "\n", re.M)
    found = []
    for line in match.group(1).splitlines() if match else ():
        if line[2:3] not in (" ", ""):
            # Names that just fill their column have a single space behind them.
            line = re.sub(r"^(.{24}[^ ,]) (?=[A-Z])", r"\1  ", line)
            names, _, description = line.strip().partition("  ")
            found.append([names, description.strip()])
        elif found:
            found[-1][1] = (found[-1][1] + " " + line.strip()).strip()
    return found


class Command:
    """One page of `--help`."""

    def __init__(self, text):
        usage = re.search(r"^USAGE: (.*)$", text, re.M)
        usage = usage.group(1) if usage else ""
        self.subcommands = {names for names, _ in _entries(text, "SUBCOMMANDS")}
        self.arguments = [names for names, _ in _entries(text, "ARGUMENTS")]
        # By name: whether it takes a value, and its default.
        self.options = {}
        groups = set(re.findall(r"^([A-Z][^a-z\n]*):$", text, re.M)) - {"SUBCOMMANDS", "ARGUMENTS"}
        for names, description in (entry for group in sorted(groups) for entry in _entries(text, group)):
            value = re.search(r" <.*>$", names)
            default = re.search(r"\(default: (.*?)\)", description)
            for name in (names[: value.start()] if value else names).split(", "):
                self.options[name] = (value is not None, default and default.group(1))
        while re.search(r"\[[^][]*\]", usage):
            usage = re.sub(r"\[[^][]*\]", "", usage)
        self.required = set(re.findall(r"(?<!\S)--?[\w-]+", usage))
        without_options = re.sub(r"(?<!\S)--?[\w-]+( <[^>]*>)?", "", usage)
        self.required_arguments = len(set(re.findall(r"<[^>]*>", without_options)) - {"<subcommand>", "<options>"})


def lost_commands(old, page):
    """`old` is a text of pages, each below a line `=== martlet COMMAND --help`; `page` gives today's of a command."""
    found = []
    for title, text in re.findall(r"^=== martlet (.*?) ?--help\n(.*?)(?=^=== |\Z)", old, re.M | re.S):
        name = ("martlet " + title).strip()
        now = page(title.split())
        if now is None:
            found.append(f"{name}: the command is gone")
            continue
        before, now = Command(text), Command(now)
        found += [f"{name}: the subcommand {one} is gone" for one in sorted(before.subcommands - now.subcommands)]
        for option, (takes_value, default) in before.options.items():
            if option not in now.options:
                found.append(f"{name}: {option} is gone")
            elif now.options[option][0] != takes_value:
                found.append(f"{name}: {option} takes {'no' if takes_value else 'a'} value now")
            elif now.options[option][1] != default:
                found.append(f"{name}: the default of {option} was {default} and is {now.options[option][1]}")
        found += [f"{name}: {one} is required now" for one in sorted(now.required - before.required)]
        if len(now.arguments) < len(before.arguments):
            found.append(f"{name}: it takes fewer arguments: {now.arguments}")
        if now.required_arguments > before.required_arguments:
            found.append(f"{name}: more arguments are required: {now.arguments}")
    return found


# Configuration


def lost_keys(old, new):
    """Both as `martlet server config --dump` prints them when nothing is configured."""

    def defaults(text):
        return dict(re.findall(r"^([^=\s]+)=(.*?)\s+# default$", text, re.M))

    now = defaults(new)
    found = []
    for key, value in defaults(old).items():
        if key not in now:
            found.append(f"the key {key} is gone")
        elif now[key] != value:
            found.append(f"the default of {key} was {value!r} and is {now[key]!r}")
    return found


# Fields of JSON, names of metrics


def lost_fields(old, new, place=""):
    """`old` and `new` are answers to the same question."""
    if isinstance(old, dict) and isinstance(new, dict):
        found = [f"{place}{key} is gone" for key in old if key not in new]
        for key in old:
            if key in new:
                found += lost_fields(old[key], new[key], f"{place}{key}.")
        return found
    if isinstance(old, list) and isinstance(new, list):
        # All elements together, for some have fields that others lack.
        old, new = ([one for one in many if isinstance(one, dict)] for many in (old, new))
        return lost_fields(dict(ChainMap(*old)), dict(ChainMap(*new)), place) if old and new else []
    kinds = [float if type(value) is int else type(value) for value in (old, new)]
    if None not in (old, new) and kinds[0] is not kinds[1]:
        return [f"{place.rstrip('.')} was a {kinds[0].__name__} and is a {kinds[1].__name__}"]
    return []


def lost_metrics(old, new):
    now = set(re.findall(r"^# TYPE (\S+ \S+)$", new, re.M))
    return [f"the metric {one} is gone" for one in re.findall(r"^# TYPE (\S+ \S+)$", old, re.M) if one not in now]


# Routes


class Description:
    """An OpenAPI document; methods by path, with the names that paths give their parameters left out."""

    METHODS = ("get", "put", "post", "delete", "head", "options", "patch")

    def __init__(self, document):
        self.document = document
        self.operations = {}
        for path, item in document["paths"].items():
            for method in self.METHODS:
                if method in item:
                    parameters = item.get("parameters", []) + item[method].get("parameters", [])
                    name = f"{method.upper()} {re.sub(r'{[^}]*}', '{}', path)}"
                    self.operations[name] = dict(item[method], parameters=parameters)

    def resolve(self, node):
        while "$ref" in node:
            place = self.document
            for step in node["$ref"].lstrip("#/").split("/"):
                place = place[step]
            node = place
        return node

    def fields(self, schema, place="", above=()):
        """Every field that the schema has, as (where, what): `.data[]`, `type string`; `.data`, `property`."""
        name = schema.get("$ref")
        if name in above:
            return set()
        above += (name,) if name else ()
        schema = self.resolve(schema)
        found = {(place, f"type {kind}") for kind in _listed(schema.get("type"))}
        found |= {(place, f"value {value}") for value in schema.get("enum", ())}
        for one in schema.get("anyOf", []) + schema.get("oneOf", []) + schema.get("allOf", []):
            found |= self.fields(one, place, above)
        for key, value in schema.get("properties", {}).items():
            found |= {(f"{place}.{key}", "property")} | self.fields(value, f"{place}.{key}", above)
        for key, suffix in (("items", "[]"), ("additionalProperties", ".*")):
            if isinstance(schema.get(key), dict):
                found |= self.fields(schema[key], place + suffix, above)
        return found

    def required(self, schema, place=""):
        """What a request's body must have, as far as no alternatives come in between."""
        schema = self.resolve(schema)
        found = set()
        for key in schema.get("required", ()):
            found |= {f"{place}.{key}"} | self.required(schema.get("properties", {}).get(key, {}), f"{place}.{key}")
        return found


def _listed(value):
    return value if isinstance(value, list) else [] if value is None else [value]


def lost_routes(old, new):
    """Both are OpenAPI documents."""
    old, new = Description(old), Description(new)
    # By what is lost: many routes share what they answer.
    found = {}
    for name, before in old.operations.items():
        now = new.operations.get(name)
        for text in ["the route is gone"] if now is None else _lost_of_route(old, new, before, now):
            found.setdefault(text, []).append(name)
    return [
        f"{text}: {', '.join(names[:3])}" + (f" and {len(names) - 3} more" if len(names) > 3 else "")
        for text, names in found.items()
    ]


def _lost_of_route(old, new, before, now):
    found = _lost_parameters(old, new, before, now)
    bodies = [operation.get("requestBody", {}) for operation in (before, now)]
    if bodies[1].get("required") and not bodies[0].get("required"):
        found.append("a body is required now")
    found += _lost_content(old, new, bodies[0], bodies[1], "the request", True)
    for status, answer in before["responses"].items():
        if status not in now["responses"]:
            found.append(f"the answer {status} is gone")
        else:
            found += _lost_content(old, new, answer, now["responses"][status], f"the answer {status}", False)
    return found


def _lost_parameters(old, new, before, now):
    # Whatever a path calls its parameters, what counts is their order.
    kept = [
        {(one["in"], one["name"]): one for one in operation["parameters"] if one["in"] != "path"}
        for operation in (before, now)
    ]
    found = []
    for key, parameter in kept[0].items():
        if key not in kept[1]:
            found.append(f"the parameter {key[1]} is gone")
        else:
            fields = [side.fields(one.get("schema", {})) for side, one in ((old, parameter), (new, kept[1][key]))]
            found += [f"the parameter {key[1]} has lost {what}" for _, what in sorted(fields[0] - fields[1])]
    for key, parameter in kept[1].items():
        if parameter.get("required") and not kept[0].get(key, {}).get("required"):
            found.append(f"the parameter {key[1]} is required now")
    return found


def _lost_content(old, new, before, now, what, is_request):
    found = []
    before, now = old.resolve(before), new.resolve(now)
    for kind, content in before.get("content", {}).items():
        if kind not in now.get("content", {}):
            found.append(f"{what} has no {kind} any more")
            continue
        schemas = content.get("schema", {}), now["content"][kind].get("schema", {})
        for place, field in sorted(old.fields(schemas[0]) - new.fields(schemas[1])):
            found.append(f"{what} has lost {field} {place}".rstrip())
        if is_request:
            more = new.required(schemas[1]) - old.required(schemas[0])
            found += [f"{what}: {place} is required now" for place in sorted(more)]
        else:
            fewer = old.required(schemas[0]) - new.required(schemas[1])
            found += [f"{what}: {place} may be missing now" for place in sorted(fewer)]
    return found


# The checks


def commands(case):
    def page(words):
        # Of a command that it does not know the program shows the page of the one above.
        text = run(case.program, *words, "--help")
        return text if re.search(r"^USAGE: " + " ".join(["martlet", *words]) + r"(\s|$)", text, re.M) else None

    return lost_commands(case.release.text("help.txt"), page)


def configuration(case):
    return lost_keys(case.release.text("configuration.txt"), run(case.program, "server", "config", "--dump"))


def answers(case):
    """Of a server with no settings but its ports."""
    with Server(case.program, case.directory + "/new.db") as server:
        routes = lost_routes(case.release.json("openapi.json"), server.get(ANSWERS["openapi.json"]).json)
        found = ["/openapi.json: " + text for text in routes]
        for file in ("service-root.json", "hastatus.json"):
            path = ANSWERS[file]
            found += [f"{path}: {text}" for text in lost_fields(case.release.json(file), server.get(path).json)]
        found += lost_metrics(case.release.text("metrics.txt"), server.get("/metrics").body.decode())
    return found
