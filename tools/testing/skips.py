"""Says which tests a run has skipped, why, and how to get them."""

import re
from collections import Counter
from collections.abc import Iterable

from .groups import Outcome

# The lines by which groups tell of skipped tests. Without a `count`, a line stands for one test.
ANNOUNCEMENTS = [
    # pytest, and `report_skipped` of the harness.
    r"^SKIPPED \[(?P<count>\d+)\] (?:\S+\.py(?::\d+)?: )?(?P<reason>.+)$",
    # Swift Testing.
    r'^\S+ +Test (?P<test>\w+)\(\S*\) (?:with \d+ test cases? )?skipped(?:: "(?P<reason>.+)"|\.)?$',
    # The suites releases and package.
    r"^(?:released .+?|package): left out: (?P<reason>.+)$",
    # The suite faults, and tools/lint.
    r"^skipped: (?P<reason>.+)$",
]
DOCS = 'docs/internals/testing.md, "Suites and data from elsewhere"'
NOT_FETCHABLE = f"it cannot be fetched: see {DOCS}"
NAMESPACES = "run as root, or allow unprivileged user namespaces"
LACK_OF_TIME: str = "the whole group, for this machine is too slow for the time limit"
# The first pattern that a reason has gives its remedy.
REMEDIES = {
    LACK_OF_TIME: "run `make test` without MARTLET_TEST_MINUTES",
    r"shared/cases/tck": "tools/fetch tck",
    r"shared/cases/cypher5": "tools/fetch cypher5",
    r"shared/datasets/star-wars": "tools/fetch star-wars",
    r"shared/neo4j-store/public/(movies|northwind|fincen)": "tools/fetch dumps",
    r"\.\./shared/": NOT_FETCHABLE,
    r"release's program is not here": f"build that release: see {DOCS}",
    r"release's program lacks the Swift runtime": "install the runtime libraries of the Swift that built it",
    r"release's program does not run": "build that release on this machine",
    r"not of a build whose modules": "test the program of .build/release, without MARTLET_PROGRAM",
    r"swift-api-digester": "use a Swift toolchain that has it",
    r"make soak|builds Martlet once more": "make soak",
    r"HAProxy": "install HAProxy; behind it, faults also need network namespaces",
    r"kube-apiserver": "install helm, kubectl, kube-apiserver and etcd, or micromamba",
    r"actionlint": "install actionlint, or micromamba",
    r"namespace": NAMESPACES,
    r"control group|mount a file system": "run as root, outside a container or in a privileged one",
    r"cannot (reset a connection|delay packets)": "use a kernel with that feature",
    r"no property holds such a list": "none is needed: the case does not apply",
}
# Why these groups skip tests without a line for each.
SILENT_REASONS = {"faults": "there are no network namespaces", "containers": "there are no network namespaces"}


def reasons(outcome: Outcome) -> Counter[str]:
    """The number of skipped tests for each reason. They add up to what the group has counted."""
    counts: Counter[str] = Counter()
    for pattern in ANNOUNCEMENTS:
        for match in re.finditer(pattern, outcome.output, re.MULTILINE):
            fields = match.groupdict()
            reason = fields["reason"] or f"{fields['test']} gives no reason"
            counts[reason] += min(int(fields.get("count", 1)), outcome.skipped - counts.total())
    counts[SILENT_REASONS.get(outcome.name, "no reason is given")] += outcome.skipped - counts.total()
    # The plus drops reasons without tests.
    return +counts


def remedy(reason: str, group: str) -> str:
    for pattern, text in REMEDIES.items():
        if re.search(pattern, reason):
            return text
    return f"none is known: see .build/test-logs/{group}.log"


def report(outcomes: Iterable[Outcome]) -> list[str]:
    """No lines if nothing was skipped."""
    lines = []
    for outcome in outcomes:
        by_remedy: dict[str, list[str]] = {}
        for reason, count in reasons(outcome).items():
            line = f"{count:7} in {outcome.name}: {reason}"
            by_remedy.setdefault(remedy(reason, outcome.name), []).append(line)
        for text, reason_lines in by_remedy.items():
            lines += [*reason_lines, f"{'':7} remedy: {text}"]
    return ["", "Skipped:", *lines, ""] if lines else []
