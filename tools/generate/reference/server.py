"""The pages that a server's own description gives: status, errors, HTTP API, metrics."""

import re

from .commands import escaped


def _type(schema):
    kinds = schema.get("type", "")
    kinds = [kinds] if isinstance(kinds, str) else kinds
    word = {"integer": "number", "boolean": "true or false", "array": "list"}
    return ", or null".join([word.get(kinds[0], kinds[0])] + ([""] if "null" in kinds else []))


def _fields(schema, prefix=""):
    """A row for each field, those of objects within it behind it."""
    for name, field in schema["properties"].items():
        yield "| `%s%s` | %s | %s |" % (prefix, name, _type(field), escaped(field["description"]))
        if "properties" in field:
            yield from _fields(field, prefix + name + ".")
        elif "properties" in field.get("items", {}):
            yield from _fields(field["items"], prefix + name + "[].")


def status(api):
    return "\n".join(
        [
            "# Status fields",
            "",
            "`GET /hastatus` answers with these fields, `martlet cluster status --json` with a list of such objects. Times are UTC.",
            "",
            "| field | value | meaning |",
            "| --- | --- | --- |",
            *_fields(api["components"]["schemas"]["Status"]),
            "",
        ]
    )


def errors(api):
    found = {}
    for error in api["x-error-codes"]:
        # The first of a name is the general one.
        statuses, _ = found.setdefault(error["code"], (set(), error["meaning"]))
        statuses.add(error["status"])
    rows = [
        "| `%s` | %s | %s |" % (code, ", ".join(map(str, sorted(statuses))), escaped(meaning))
        for code, (statuses, meaning) in sorted(found.items())
    ]
    return "\n".join(
        [
            "# Error codes",
            "",
            "Every error has one of these codes: in the header `X-Error-Code`, in `code` of the body outside of `/db/data`, and in",
            "`GraphError.code` of the library. Codes stay the same between releases; messages do not.",
            "",
            "- `Neo.TransientError…`: nothing was applied. The same request may succeed later.",
            "- `Neo.ClientError…`: the request has to change.",
            "- `Neo.DatabaseError…`: an operator has to look. See [repair](../operating/repair.md).",
            "",
            "| code | HTTP | meaning |",
            "| --- | --- | --- |",
            *rows,
            "",
        ]
    )


TOPICS = [
    ("Cypher and transactions", r"/db/data/(cypher|transaction|tx|batch)|/db/\{name\}"),
    ("Nodes and relationships", r"/db/data/(node|relationship)(?!.*(traverse|path))"),
    ("Labels, keys and schema", r"/db/data/(label|propertykeys|schema)"),
    ("Traversals and paths", r"/db/data/node/.*(traverse|path)"),
    ("Indexes", r"/db/data/index"),
    ("Plugins", r"/db/data/ext"),
    ("Status", r"/(hastatus|health|metrics)|/db/manage/server/ha"),
    ("Transfer of graphs", r"/db/manage/.*(export|upsert|import|graph)"),
    ("Other", r""),
]


def http(api):
    by_topic = {name: [] for name, _ in TOPICS}
    for path, methods in api["paths"].items():
        topic = next(name for name, pattern in TOPICS if re.match(pattern, path))
        for method, operation in methods.items():
            if method == "parameters":
                continue
            query = ["`?%s`: %s" % (one["name"], one["description"]) for one in operation.get("parameters", [])]
            meaning = escaped(". ".join([operation["summary"], *query]))
            by_topic[topic].append("| %s | `%s` | %s |" % (method.upper(), path, meaning))
    lines = [
        "# HTTP API",
        "",
        "Every address of a server. [REST](../using/rest.md) explains them with examples; `GET /openapi.json` has the forms of bodies",
        "and responses for tools. `HEAD` and `OPTIONS` work everywhere.",
        "",
    ]
    for topic, rows in by_topic.items():
        if rows:
            lines += ["## " + topic, "", "| method | address | meaning |", "| --- | --- | --- |", *rows, ""]
    return "\n".join(lines)


def metrics(text):
    helps = dict(re.findall(r"(?m)^# HELP (\S+) (.*)$", text))
    rows = []
    for name, kind in re.findall(r"(?m)^# TYPE (\S+) (\S+)$", text):
        labels = re.search(r"(?m)^%s(?:_bucket)?\{([^}]*)\}" % name, text)
        words = ", ".join(re.findall(r"(\w+)=", labels.group(1))) if labels else ""
        rows.append("| `%s%s` | %s | %s |" % (name, "{%s}" % words if words else "", kind, escaped(helps[name])))
    return "\n".join(
        [
            "# Metrics",
            "",
            "`GET /metrics` answers in Prometheus' text format. [Monitor](../operating/monitor.md) names those to watch.",
            "",
            "| metric | type | meaning |",
            "| --- | --- | --- |",
            *rows,
            "",
        ]
    )
