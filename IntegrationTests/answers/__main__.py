"""Plays scenarios whose answers a real Neo4j gave, and compares the differences with known-differences.txt.

    IntegrationTests/run answers                                all recordings
    IntegrationTests/run answers 'apoc-*' http                  some of them
    IntegrationTests/run answers apoc-text --only lpad --show   with the statements and both answers
    IntegrationTests/run answers --shrink                       removes the entries that agree now
    IntegrationTests/run answers --in-mode                      with martlet.compatibility=neo4j, by differences-in-mode.txt

A scenario passes if it agrees. One that differs as it is listed counts neither as passed nor as failed.
"""

import argparse
import fnmatch
import gc
import json
import re
import sys
from collections import Counter

import known
import recordings
from differences import KINDS
from harness.shared import missing, report_skipped
from replay import replay

WIDTH = 400
# What martlet.compatibility=neo4j is held to. There it does not count how Martlet treats what Neo4j refuses.
RECORDINGS_OF_MODE: list[str] = [
    *["values-*", "clauses-*", "schema-*", "cypher25-*", "java*", "http", "bolt"],
    *["apoc-*", "gds-*", "search-*"],
]
KINDS_OF_REFUSALS: set[str] = {"lenient", "code"}


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("patterns", nargs="*", metavar="RECORDING", help="a name, which may have *")
    parser.add_argument("--only", default="", metavar="REGEX", help="the scenarios whose ids have this")
    parser.add_argument("--show", nargs="*", choices=KINDS, help="print the known differences too, or those of a kind")
    parser.add_argument("--shrink", action="store_true", help="remove the entries that agree; none is ever added")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a setting of the server")
    parser.add_argument("--in-mode", action="store_true", help="with martlet.compatibility=neo4j, and its own list")
    options = parser.parse_args()
    names = recordings.names()
    for pattern in options.patterns:
        if not fnmatch.filter(names, pattern):
            parser.error(f"no recording is named {pattern}. There are: {', '.join(names)}")
    if options.shrink and (options.only or options.set):
        parser.error("--shrink takes whole recordings and the usual settings: leave out --only and --set")
    if not all("=" in setting for setting in options.set):
        parser.error("--set takes KEY=VALUE")
    patterns = options.patterns or (RECORDINGS_OF_MODE if options.in_mode else ["*"])
    options.names = [name for name in names if any(fnmatch.fnmatch(name, pattern) for pattern in patterns)]
    options.settings = dict(setting.split("=", 1) for setting in options.set)
    if options.in_mode:
        options.settings["martlet.compatibility"] = "neo4j"
    options.list_path = known.PATH_IN_MODE if options.in_mode else known.PATH
    options.ignored_kinds = KINDS_OF_REFUSALS if options.in_mode else set()
    options.shown_kinds = set(KINDS if options.show == [] else options.show or ())
    return options


def print_differences(differences):
    for difference in differences[:8]:
        print(f"    {difference.kind}: {difference.where[:WIDTH]}")
        if difference.kind == "ended":
            print(difference.found)
            continue
        print(f"        Neo4j:   {json.dumps(difference.wanted)[:WIDTH]}")
        print(f"        Martlet: {json.dumps(difference.found)[:WIDTH]}")


def run_recording(name, listed_kinds, options):
    """The number of scenarios that have passed, failed or differ as known."""
    recording = recordings.read(name)
    counts = Counter()
    for stale in sorted(listed_kinds.keys() - {scenario["id"] for scenario in recording.scenarios}):
        print(f"FAILED {name} {stale}: it is listed, but there is no such scenario")
        counts["failed"] += 1
    is_chosen = re.compile(options.only).search
    scenarios = [scenario for scenario in recording.scenarios if is_chosen(scenario["id"])]
    mended_entries = set()
    for scenario, differences in replay(recording, scenarios, options.settings).items():
        found = {difference.kind for difference in differences} - options.ignored_kinds
        listed = listed_kinds.get(scenario, set())
        if options.shrink:
            mended = known.mended(found, listed)
            mended_entries |= {known.Entry(name, scenario, kind) for kind in mended}
            listed = listed - mended
        if objection := known.objection(found, listed):
            counts["failed"] += 1
            print(f"FAILED {name} {scenario}: {objection}")
            print_differences(differences)
            continue
        counts["known" if found else "passed"] += 1
        if found & options.shown_kinds:
            print(f"known {name} {scenario}")
            print_differences(differences)
    print(f"{name}: {counts['passed']} agree, {counts['known']} differ as listed", flush=True)
    if mended_entries:
        known.remove(mended_entries, options.list_path)
        print(f"{name}: {len(mended_entries)} removed from {options.list_path.name}")
    return counts


def main():
    options = parse_options()
    # The recordings are millions of objects without a cycle, which the collector would walk again and again.
    gc.disable()
    listed_kinds = known.read(options.list_path)
    total = Counter()
    for stale in sorted(listed_kinds.keys() - set(recordings.names())):
        print(f"FAILED {stale}: it is listed, but there is no such recording")
        total["failed"] += 1
    for name in options.names:
        if recordings.path_of(name).exists():
            total += run_recording(name, listed_kinds[name], options)
        else:
            total["skipped"] += recordings.OF_OTHER_PEOPLE[name]
    if total["skipped"]:
        report_skipped(total["skipped"], missing(recordings.OUTSIDE))
    if not total.total():
        print(f"FAILED: no scenario's id has {options.only}")
        total["failed"] += 1
    print(f"{total['known']} scenarios differ as listed")
    print(f"answers: {total['passed']} passed, {total['failed']} failed, {total['skipped']} skipped")
    return min(total["failed"], 100)


sys.exit(main())
