"""Writes the pages, or compares them."""

import argparse
import json
import os

from harness import ROOT, Members, temporary

from . import commands, cypher, program, server

DIRECTORY = os.path.join(ROOT, "docs", "reference")
MARK = "<!-- Made from the program by tools/generate/docs. Do not edit: run make docs. -->"

SETTINGS = """# Settings

Keys have the names and units of the Neo4j 1.8 manual where that has them. [Configure](../operating/configure.md) says where they
stand, and which ones matter first.

- Durations: `100ms`, `10s`, `2m`, `1h`, `7d`; a bare number is seconds. Sizes: bytes, or with `k`, `M`, `G` for powers of 1024.
- Relative paths start at the directory of the configuration file, without a file at the working directory. For
  `conf/neo4j-server.properties` it is the directory above `conf`.
- The environment variable of a key is `MARTLET_` and the key in capitals with `_` for `.`: `MARTLET_HA_SERVER_ID`. For a key that begins with `martlet.`, that word is needed only once.
- `<provider>` and `<role>` stand for a name. In such a variable it means a name that another setting has, or else the one in lower case.
  Neo4j's form keeps the case: `NEO4J_`, `_` for `.` and `__` for `_`.

"""


def pages(path):
    """By file name, the text of each page."""
    made = {
        "settings.md": SETTINGS + program.output(path, "server", "config", "--table"),
        "command-line.md": commands.page(program.commands(path)),
    }
    # A member of a cluster has every metric that there is.
    with temporary(Members, program=path) as members:
        connection = members.master().connect()
        api = json.loads(connection.ask("/openapi.json")[1])
        made["status.md"] = server.status(api)
        made["errors.md"] = server.errors(api)
        made["http-api.md"] = server.http(api)
        # Metrics by route come with the first requests, these.
        made["metrics.md"] = server.metrics(connection.ask("/metrics")[1])
        made["functions.md"] = cypher.page(connection.rows)
        made["operators.md"] = cypher.operators(connection.rows)
    return {name: _marked(text) for name, text in made.items()}


def _marked(text):
    title, rest = text.split("\n", 1)
    return "%s\n\n%s\n%s\n" % (title, MARK, rest.rstrip())


def main(description):
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true", help="write nothing")
    parser.add_argument("--program", default=os.path.join(ROOT, ".build/release/martlet"))
    options = parser.parse_args()
    os.makedirs(DIRECTORY, exist_ok=True)
    stale = 0
    made = pages(os.path.abspath(options.program))
    for name, text in sorted(made.items()):
        path = os.path.join(DIRECTORY, name)
        before = None
        if os.path.exists(path):
            with open(path, encoding="utf-8") as file:
                before = file.read()
        if before == text:
            continue
        stale += 1
        print("%s: docs/reference/%s" % ("out of date" if options.check else "written", name))
        if not options.check:
            with open(path, "w", encoding="utf-8") as file:
                file.write(text)
    if options.check:
        print("reference pages: %d passed, %d failed" % (len(made) - stale, stale))
    return stale if options.check else 0
