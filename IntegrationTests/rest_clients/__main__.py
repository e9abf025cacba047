"""Runs the test suites of client libraries of the manual's time, and a property-based client of today, against servers.

    IntegrationTests/run rest_clients [--program PATH] [SUITE ...]        SUITE: neo4jrestclient, bulbs, openapi; all of them if none is named

Libraries come from the package index as they were published, into .build/clients. Each suite runs on a master and on a
slave, side by side in two clusters of three. SUITE-exceptions.txt names tests that cannot pass, and why. Prints one line per
suite and member, and at last `clients: N passed, M failed`; exits with the number that failed, at most 100.
"""

import argparse
import concurrent.futures
import glob
import os
import re
import shutil
import subprocess
import sys
import tarfile

from harness import PROGRAM, ROOT, Members, temporary
from harness.environments import python_for

HERE = os.path.dirname(os.path.abspath(__file__))
PLACE = os.path.join(ROOT, ".build", "clients")
PYTHON = python_for("rest-clients")
# Its setup script asks for packages that are no more; the library itself needs none of them.
UNPACKED = "bulbs==0.3.29.post20140417"


def prepare():
    wanted = UNPACKED
    stamp = os.path.join(PLACE, "packages")
    if os.path.exists(stamp) and open(stamp).read() == wanted:
        return
    shutil.rmtree(PLACE, ignore_errors=True)
    os.makedirs(PLACE)

    def run(*words):
        outcome = subprocess.run(words, capture_output=True, text=True)
        if outcome.returncode != 0:
            sys.exit(f"{' '.join(words)}:\n{outcome.stdout[-2000:]}{outcome.stderr[-2000:]}")

    run(
        PYTHON,
        "-m",
        "pip",
        "download",
        "-q",
        "--no-deps",
        "--no-build-isolation",
        "--no-binary",
        ":all:",
        "-d",
        PLACE,
        UNPACKED,
    )
    with tarfile.open(glob.glob(os.path.join(PLACE, "bulbs-*.tar.gz"))[0]) as archive:
        archive.extractall(PLACE)
    os.rename(glob.glob(os.path.join(PLACE, "bulbs-*", ""))[0].rstrip("/"), os.path.join(PLACE, "bulbs"))
    with open(stamp, "w") as file:
        file.write(wanted)


def exceptions(suite):
    path = os.path.join(HERE, suite + "-exceptions.txt")
    if not os.path.exists(path):
        return []
    with open(path) as file:
        return [line.split()[0] for line in file if line.strip() and not line.startswith("#")]


def unit_tests(suite, url):
    """The library's own tests, through pytest; what failed, by name, and how many passed."""
    environment = dict(
        os.environ,
        MARTLET_URL=url,
        NEO4J_URL=url + "/db/data/",
        NEO4J_VERSION="1.8.3",
        PYTHONPATH=os.path.join(PLACE, "bulbs") + os.pathsep + HERE,
    )
    tests = glob.glob(
        os.path.join(os.path.dirname(os.path.dirname(PYTHON)), "lib", "*", "site-packages", suite, "tests")
    )
    if suite == "bulbs":
        tests = [os.path.join(HERE, "bulbs_tests.py")]
    words = [
        PYTHON,
        "-W",
        "ignore",
        "-m",
        "pytest",
        "-q",
        "-rA",
        "-p",
        "no:cacheprovider",
        "-p",
        "old_python",
        "--no-header",
        *tests,
    ]
    outcome = subprocess.run(words, capture_output=True, text=True, env=environment, timeout=900, cwd=PLACE)
    passed = re.findall(r"^PASSED \S+?::(\S+)", outcome.stdout, re.M)
    failed = re.findall(r"^(?:FAILED|ERROR) \S+?::(\S+)", outcome.stdout, re.M)
    if not passed:
        print(outcome.stdout[-3000:] + outcome.stderr[-2000:])
        failed = failed or ["everything"]
    allowed = exceptions(suite)
    for name in failed:
        if name not in allowed:
            detail = re.search(r"_+ " + re.escape(name.replace("::", ".")) + r" _+\n(.*?)\n_{4,}", outcome.stdout, re.S)
            print(f"clients {suite}: {name} fails\n{detail.group(1)[-1500:] if detail else ''}")
    return len(passed), [name for name in failed if name not in allowed]


def described(url, place):
    """Requests made from the server's own description: answers are as described, and none is a fault of the server."""
    words = [
        os.path.join(os.path.dirname(python_for()), "schemathesis"),
        "run",
        url + "/openapi.json",
        "--url",
        url,
        "--seed",
        "1",
        "--max-examples",
        "40",
        "--phases",
        "fuzzing",
        "--suppress-health-check",
        "all",
        "--checks",
        "status_code_conformance,content_type_conformance,response_schema_conformance",
        # Orders to the cluster, which may be refused with 503 as described, or carried out.
        "--exclude-path-regex",
        "^/db/manage/server/ha/(switch-master|remove-member|update|checksums)",
    ]
    # It keeps what it found where it runs.
    os.makedirs(place, exist_ok=True)
    outcome = subprocess.run(words, capture_output=True, text=True, timeout=900, cwd=place)
    tested = re.search(r"Tested: (\d+)", outcome.stdout)
    cases = re.search(r"(\d+) generated", outcome.stdout)
    if outcome.returncode == 0 and tested and cases:
        print(f"clients openapi: {cases.group(1)} requests")
        return int(tested.group(1)), []
    print(outcome.stdout[:6000] + outcome.stderr[-2000:])
    return 0, ["openapi"]


def run_on(role, options):
    """Runs the suites on a member of a cluster of their own. Returns how many tests passed, and how many failed."""
    passed, failed = 0, 0
    with temporary(Members, {"ha.master_timeout": "4s"}, program=options.program) as members:
        url = (members.master() if role == "master" else members.slave()).url
        for suite in options.suites:
            fine, broken = described(url, os.path.join(PLACE, role)) if suite == "openapi" else unit_tests(suite, url)
            print(f"clients {suite} on the {role}: {fine} pass, {len(broken)} fail", flush=True)
            passed += fine
            failed += len(broken)
    return passed, failed


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--program", default=PROGRAM)
    parser.add_argument("suites", nargs="*", default=["neo4jrestclient", "bulbs", "openapi"])
    options = parser.parse_args()
    prepare()
    with concurrent.futures.ThreadPoolExecutor() as threads:
        passed, failed = map(sum, zip(*threads.map(lambda role: run_on(role, options), ["master", "slave"])))
    print(f"clients: {passed} passed, {failed} failed")
    return min(100, failed)


if __name__ == "__main__":
    sys.exit(main())
