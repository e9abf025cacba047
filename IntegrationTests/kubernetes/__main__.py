"""Tests the files for Kubernetes, with pods as processes on this machine.

    IntegrationTests/run kubernetes                  the plain manifests
    IntegrationTests/run kubernetes chart [WORD]     the chart, with Helm and a real API server; only the checks with this word

The second needs helm, kubectl, kube-apiserver and etcd, or micromamba to get them.
"""

import sys
import tempfile
import traceback

from harness import ROOT
from harness.environments import enter, python_for
from harness.shared import missing, report_skipped

sys.path.insert(0, f"{ROOT}/docker")
from kubernetes import api, chart, plain


def choose(part, word):
    """The checks, and how many are skipped."""
    if part != "chart":
        return plain.CHECKS, 0
    if not api.find_programs():
        report_skipped(len(chart.CHECKS) + 1, "kube-apiserver is not installed")
        return [], len(chart.CHECKS) + 1
    if not chart.RELEASED.exists():
        report_skipped(1, missing(chart.RELEASED))
        return chart.CHECKS, 1
    checks = [*chart.CHECKS, chart.the_plain_manifests_apply_over_those_of_the_last_release]
    return [check for check in checks if word in check.__name__], 0


def main(part="plain", word=""):
    if part not in ("plain", "chart"):
        sys.exit(__doc__)
    enter(python_for())
    (checks, skipped), failed = choose(part, word), 0
    for check in checks:
        title = check.__name__.replace("_", " ")
        with tempfile.TemporaryDirectory(prefix="martlet-kubernetes.") as place:
            try:
                check(place)
                print(f"ok      {title}", flush=True)
            except Exception:
                print(f"FAILED  {title}\n{traceback.format_exc()}", flush=True)
                failed += 1
    print(f"kubernetes: {len(checks) - failed} passed, {failed} failed, {skipped} skipped")
    return failed


sys.exit(main(*sys.argv[1:]))
