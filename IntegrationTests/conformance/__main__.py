"""Runs suites of other people's cases, each against a server of its own, and compares with what is known to pass.

    manual-cypher, manual-rest   the examples of the Neo4j 1.8 manual. SUITE.txt names those that must pass
    tck, tck-bolt                openCypher's TCK, over HTTP and through Neo4j's driver
    cypher5                      Neo4j's own scenarios. The exceptions expect an error where a release has answered
    gds                          the examples of the manual of Graph Data Science

Of the last four, all cases must pass but those in SUITE-exceptions.txt. The cases are in ../shared/cases; a suite whose
cases are missing is skipped. The exit code is the number of cases that should pass and do not, at most 100.
"""

import argparse
import re
import sys
from collections import Counter

from harness import PROGRAM, environments
from harness.shared import missing, report_skipped

environments.enter(environments.python_for())

from suites import SUITES  # noqa: E402
from verdicts import Failed, LeftOut, short  # noqa: E402


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("suites", nargs="*", default=list(SUITES), metavar="SUITE")
    parser.add_argument("--only", default="", metavar="REGEX", help="the cases whose names have this")
    parser.add_argument("--verbose", action="store_true", help="print the expected failures too, and what is left out")
    parser.add_argument("--update", action="store_true", help="write the suite's list anew")
    parser.add_argument("--program", default=PROGRAM)
    options = parser.parse_args()
    for name in options.suites:
        if name not in SUITES:
            parser.error(f"no suite is named {name}. There are: {', '.join(SUITES)}")
    if options.update and options.only:
        parser.error("--update needs all cases: leave out --only")
    return options


def run_cases(suite, options):
    """The names of the cases that pass, why each other one fails, and how many are left out for each reason."""
    passing, failures, left_out = [], {}, Counter()
    for name, run in suite.cases(suite.material.parent, options.program):
        if not re.search(options.only, name):
            continue
        try:
            run()
            passing.append(name)
        except LeftOut as reason:
            left_out[str(reason)] += 1
        except Failed as failure:
            failures[name] = str(failure)
        except Exception as error:
            # An answer that has not even the expected form.
            failures[name] = repr(error)
    return passing, failures, left_out


def run_suite(title, suite, options):
    if not suite.material.exists():
        report_skipped(suite.size, missing(suite.material))
        return Counter(skipped=suite.size)
    passing, failures, left_out = run_cases(suite, options)
    if options.update:
        names = passing if suite.lists_passing else failures
        suite.list_file.write_text("".join(f"{name}\n" for name in sorted(names)))
    listed = {name for name in suite.list_file.read_text().splitlines() if re.search(options.only, name)}
    if suite.lists_passing:
        broken = listed - set(passing)
        passed = len(listed - broken)
    else:
        broken = failures.keys() - listed
        passed = len(passing)

    for name in sorted(broken):
        print(f"conformance {title}: {name} fails\n    {short(failures.get(name, 'it has not run'), 1000)}")
    if options.verbose:
        for name in sorted(failures.keys() - broken):
            print(f"conformance {title}: {name} fails as expected\n    {short(failures[name], 1000)}")
        for reason, count in left_out.items():
            print(f"conformance {title}: {count} left out: {reason}")
    summary = f"{len(passing)} pass, {len(failures)} do not; {len(broken)} of those should"
    if len(passing) > passed:
        summary += f"; --update would add {len(passing) - passed} to the list"
    print(f"conformance {title}: {summary}", flush=True)
    return Counter(passed=passed, failed=len(broken))


def main():
    options = parse_options()
    total = Counter()
    for title in options.suites:
        total += run_suite(title, SUITES[title], options)
    print(f"conformance: {total['passed']} passed, {total['failed']} failed, {total['skipped']} skipped")
    return min(total["failed"], 100)


sys.exit(main())
