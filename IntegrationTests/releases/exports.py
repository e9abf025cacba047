"""Exports that a release wrote, read by this build: the graphs must have the same contents, whatever their ids."""

import collections
import glob
import gzip
import hashlib
import json
import os

from .common import Server, ask, run

# The reference node of a new store is no part of an export.
EMPTY = {"name": "an empty store", "query": "CYPHER 9 MATCH (n) DELETE n", "status": 200}


class Contents:
    """How often each node and each relationship is there, by all that users see of it: labels, properties, ends."""

    def __init__(self, path):
        self.nodes, self.relationships = collections.Counter(), collections.Counter()
        self.is_complete = False
        by_id = {}
        with (gzip.open if path.endswith(".gz") else open)(path, "rt", encoding="utf-8") as lines:
            for line in lines:
                entry = json.loads(line)
                kind = entry["type"]
                types = sorted(entry.get("types", {}).items())
                if kind == "node":
                    text = json.dumps([sorted(entry["labels"]), entry["properties"], types], sort_keys=True)
                    by_id[entry["id"]] = hashlib.sha256(text.encode()).hexdigest()
                    self.nodes[text] += 1
                elif kind == "relationship":
                    ends = [by_id[entry[end]["id"]] for end in ("start", "end")]
                    text = json.dumps([entry["label"], entry["properties"], types, ends], sort_keys=True)
                    self.relationships[text] += 1
                elif kind == "end":
                    self.is_complete = True

    def differences(self, other):
        """What is not as in the right contents."""
        found = [] if self.is_complete else ["the export has no end"]
        for what in ("nodes", "relationships"):
            mine, right = getattr(self, what), getattr(other, what)
            for text, some in (("missing", right - mine), ("too many", mine - right)):
                if some:
                    found.append(f"{sum(some.values())} {what} {text}, such as {next(iter(some))[:300]}")
        return found


def _compare(case, source):
    """Compares a store, or a running server, with the graph that the release wrote as JSON Lines."""
    written = os.path.join(case.directory, "again.jsonl")
    run(case.program, "export", *source, "--format", "jsonl", "--to", written)
    return Contents(written).differences(Contents(case.release.path("graph.jsonl.gz")))


def json_lines(case):
    store, file = os.path.join(case.directory, "lines.db"), case.release.path("graph.jsonl.gz")
    run(case.program, "import", "--into", store, "--json-lines", file)
    run(case.program, "check", store)
    found = _compare(case, ["--store", store])
    with Server(case.program, store) as server:
        run(case.program, "import", "--compare", server.address, "--json-lines", file)
    return found


def csv(case):
    """The files as `martlet export` names them for `martlet import`."""
    directory = case.release.unpack("export-csv.tar.xz", case.directory)
    words = []
    for kind in ("nodes", "relationships"):
        words.append("--" + kind)
        for header in sorted(glob.glob(os.path.join(directory, kind + "-*-header.csv"))):
            words.append(header + "," + header.replace("-header.csv", ".csv"))
    store = os.path.join(case.directory, "csv.db")
    run(case.program, "import", "--into", store, *words)
    run(case.program, "check", store)
    found = _compare(case, ["--store", store])
    with Server(case.program, store) as server:
        found += run_statements(server, os.path.join(directory, "schema.cypher"))
    return found


def cypher(case):
    """Every statement runs on an empty server, one after the other, and makes the graph."""
    store = os.path.join(case.directory, "cypher.db")
    with Server(case.program, store) as server:
        found = ask(server.client, [EMPTY])
        found += run_statements(server, case.release.path("graph.cypher.gz"))
        found += _compare(case, [server.address])
    return found


def run_statements(server, path):
    with (gzip.open if path.endswith(".gz") else open)(path, "rt", encoding="utf-8") as lines:
        return ask(
            server.client,
            [{"name": line[:60], "query": line.rstrip().rstrip(";"), "status": 200} for line in lines if line.strip()],
        )
