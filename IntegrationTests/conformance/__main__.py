"""Runs a conformance suite against a server of its own and compares with what is known to pass.

    IntegrationTests/run conformance [--update] [--program PATH] SUITE...

A suite is a folder of ../shared/cases; one that is not there is skipped. IntegrationTests/conformance/SUITE.txt names the cases
that pass: one of them failing is a failure here, a further one passing is reported (--update writes the list anew).
Of tck, openCypher's own suite, all have to pass but those that IntegrationTests/conformance/tck-exceptions.txt names; tck-bolt is
the same suite through Neo4j's driver. Of cypher5, Neo4j's own scenarios, cypher5-exceptions.txt names those that expect an
error for a statement that an earlier release accepted.
Prints one line per suite and exits with the number of cases that should pass and do not, at most 100.
"""

import argparse
import os
import re
import subprocess
import sys
import tempfile

from harness import PROGRAM, ROOT, Instance, temporary
from harness.environments import python_for

CASES = os.path.join(os.path.dirname(ROOT), "shared", "cases")
HERE = os.path.dirname(os.path.abspath(__file__))
TCK_SCENARIOS = {"tck": 2688, "tck-bolt": 2687, "cypher5": 995}


def run_tck(suite, program, update):
    family = suite.removesuffix("-bolt")
    runner = os.path.join(CASES, family, "run_tck.py" if family == "tck" else "run.py")
    if not os.path.exists(runner):
        print(f"conformance {suite}: not here, skipped")
        return 0, 0, TCK_SCENARIOS[suite]
    python = python_for() if suite != "tck" else sys.executable
    imports = tempfile.TemporaryDirectory()
    settings = {"cypher_parser_version": 9, "server.directories.import": imports.name}
    with imports, temporary(Instance, settings, program=program) as server:
        target = ["--bolt", "bolt://" + server.bolt_address] if suite != "tck" else ["--url", server.url]
        target += ["--import-dir", imports.name] if suite == "cypher5" else []
        outcome = subprocess.run([python, runner, *target], capture_output=True, text=True, timeout=900).stdout
    closing = re.findall(r"(\d+) passed, (\d+) failed", outcome)
    if not closing:
        print(f"conformance {suite}: the runner did not finish:\n{outcome[-2000:]}")
        return 0, 1, 0
    failed = {match.group(1) for match in re.finditer(r"^FAIL (.+?\.feature :: .+?): ", outcome, re.M)}
    path = os.path.join(HERE, family + "-exceptions.txt")
    if update:
        with open(path, "w") as file:
            file.writelines(name + "\n" for name in sorted(failed))
    with open(path) as file:
        excepted = set(file.read().splitlines())
    broken = sorted(failed - excepted)
    for name in broken:
        print(f"conformance {suite}: {name} fails")
    passed, others = map(int, closing[-1])
    print(
        f"conformance {suite}: {passed} pass, {others} do not yet; {passed + len(broken)} are expected to, "
        f"{len(broken)} of them fail"
    )
    return passed, len(broken), 0


def run(suite, program, update):
    if suite in TCK_SCENARIOS:
        return run_tck(suite, program, update)
    folder = os.path.join(CASES, suite)
    runner = os.path.join(folder, "run.py")
    if not os.path.exists(runner):
        print(f"conformance {suite}: not here, skipped")
        with open(os.path.join(HERE, suite + ".txt")) as file:
            return 0, 0, len(file.read().split())
    # The runner serves the documents that scripts load.
    settings = {"martlet.gremlin.document_sources": "127.0.0.1"} if suite == "manual-rest" else {}
    with temporary(Instance, settings, program=program) as server:
        base = [sys.executable, runner, "--url", server.url]
        listed = subprocess.run(base + ["--list"], capture_output=True, text=True).stdout
        outcome = subprocess.run(base, capture_output=True, text=True, timeout=900).stdout
    ids = {line.split()[0] for line in listed.splitlines() if line.strip() and not re.match(r"^\d+ ", line)}
    failed = {match.group(1).rstrip(":") for match in re.finditer(r"^FAIL (\S+)", outcome, re.M)}
    closing = re.findall(r"(\d+) passed, (\d+) failed", outcome)
    if not closing:
        print(f"conformance {suite}: the runner did not finish:\n{outcome[-2000:]}")
        return 0, 1, 0
    path = os.path.join(HERE, suite + ".txt")
    passing = sorted(ids - failed)
    if update:
        with open(path, "w") as file:
            file.write("\n".join(passing) + "\n")
    with open(path) as file:
        expected = set(file.read().split())
    broken = sorted(expected & failed)
    for case in broken:
        print(f"conformance {suite}: {case} passed before and fails now")
    more = len(set(passing) - expected)
    print(
        f"conformance {suite}: {closing[-1][0]} pass, {closing[-1][1]} do not yet; {len(expected)} are expected to, "
        f"{len(broken)} of them fail" + (f"; {more} more could be expected" if more else "")
    )
    return len(expected) - len(broken), len(broken), 0


parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
parser.add_argument("--update", action="store_true", help="write the lists of passing cases anew")
parser.add_argument("--program", default=PROGRAM)
parser.add_argument("suites", nargs="*", default=["manual-cypher", "manual-rest", *TCK_SCENARIOS])
options = parser.parse_args()
passed, failed, skipped = map(sum, zip(*(run(suite, options.program, options.update) for suite in options.suites)))
print(f"conformance: {passed} passed, {failed} failed, {skipped} skipped")
sys.exit(min(100, failed))
