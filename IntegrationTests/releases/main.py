"""The command line of tools/released."""

import argparse
import functools
import os
import shutil
import signal
import sys
import tempfile
import time
import traceback

from faults import network
from faults.client import Broken, Unreachable
from faults.cluster import NotInTime
from harness import PROGRAM

from . import (
    accounts,
    analyzers,
    balanced,
    bolt,
    bucket,
    conditions,
    constraints,
    databases,
    exports,
    installations,
    interfaces,
    large,
    library,
    modes,
    record,
    rolling,
    selftest,
    stores,
    upgrade,
)
from .common import HERE, ROOT, Failed, LeftOut, Release

CHECKS = {
    "self-test": selftest.run,
    "command lines": interfaces.commands,
    "configuration": interfaces.configuration,
    "routes, status, metrics": interfaces.answers,
    "library": library.interface,
    "JSON Lines": exports.json_lines,
    "CSV": exports.csv,
    "Cypher statements": exports.cypher,
    "cluster after a kill": stores.cluster,
    "upgrade in order": upgrade.in_order,
    "upgrade behind HAProxy": balanced.upgrade,
    "upgrade there and back": upgrade.there_and_back,
    "upgrade there and back with TLS": upgrade.there_and_back_with_tls,
}
# `--brief` runs these only for the last release. Its library has all that earlier ones had, and only it may share a cluster.
OF_THE_LAST_RELEASE = {
    "self-test",
    "library",
    "upgrade in order",
    "upgrade behind HAProxy",
    "upgrade there and back",
    "upgrade there and back with TLS",
}
# It takes minutes.
RANDOM_CONDITIONS = "conditions that may fail"


# A check for each file of such a name.
OF_FILES = {
    ("store-", ".tar.xz"): stores.store,
    ("backup-", ".tar.xz"): stores.backup,
    (large.STORE, ".tar.xz"): large.store,
    (large.BACKUP, ".tar.xz"): large.backup,
    ("analyzers-store", ".tar.xz"): large.store,
    ("analyzers-backup", ".tar.xz"): large.backup,
    ("databases-after-kill", ".tar.xz"): installations.server,
    ("databases-backup", ".tar.xz"): installations.backup,
    ("databases-cluster-after-kill", ".tar.xz"): installations.cluster,
    ("databases-cluster-backup", ".tar.xz"): installations.backup,
    (accounts.NAME, ".tar.xz"): accounts.check,
    (bucket.NAME, ".tar.xz"): bucket.check,
    (bolt.NAME, ".json"): bolt.check,
}


def _checks(release):
    """By name, what is done with a release."""
    found = dict(CHECKS)
    for (start, end), check in OF_FILES.items():
        for file in release.files(start, end):
            found[file[: -len(end)].replace("-", " ")] = functools.partial(check, file=file)
    if release.version() == analyzers.EARLY_VERSION:
        found["upgrade of analyzers"] = analyzers.upgrade
    if release.version() < databases.FIRST_VERSION:
        found["a second database"] = databases.there_and_back
    else:
        found["databases there and back"] = functools.partial(installations.way_back, file=installations.KILLED)
        found["a backup of its created database"] = installations.backup_from_members
        found["upgrade with several databases"] = rolling.several_databases
    if release.version() in constraints.VERSIONS:
        found["a failed constraint"] = constraints.left_behind
    if release.version() >= conditions.FIRST_VERSION:
        found[RANDOM_CONDITIONS] = conditions.check
    if release.version() >= modes.FIRST_VERSION:
        found["upgrade in read-only mode"] = modes.read_only
    return found


class Case:
    """What a check is given. It may leave a `note` for its line."""

    def __init__(self, release, program, modules, net, directory):
        self.release, self.program, self.modules = release, program, modules
        self.network, self.directory = net, directory
        self.note = ""


def _exceptions(release):
    """Findings that are meant to be so, each on a line as it is printed; lines with # say why."""
    if not os.path.exists(release.path("exceptions.txt")):
        return set()
    lines = release.text("exceptions.txt").splitlines()
    return {line.strip() for line in lines if line.strip() and not line.startswith("#")}


def _run(name, check, case):
    """Returns whether it holds; None when it was left out."""
    began = time.monotonic()
    label = f"released {case.release.name} {name}"
    try:
        found = check(case)
    except LeftOut as reason:
        print(f"{label}: left out: {reason}", flush=True)
        return None
    except (Failed, NotInTime, Broken, Unreachable) as error:
        found = [str(error)]
    except Exception:
        found = [traceback.format_exc()]
    expected = _exceptions(case.release)
    found = [text for text in found if text not in expected]
    for text in found[:40]:
        print(f"{label}: {text}")
    if len(found) > 40:
        print(f"{label}: and {len(found) - 40} more")
    note = f" ({case.note})" if case.note else ""
    print(f"{label}: {'ok' if not found else 'FAILS'} in {time.monotonic() - began:.1f} s{note}", flush=True)
    return not found


def _run_and_clean_up(name, check, release, program, modules, net):
    directory = tempfile.mkdtemp(prefix="martlet-released.")
    holds = None
    try:
        holds = _run(name, check, Case(release, program, modules, net, directory))
    finally:
        if holds is False:
            print(f"what it left is in {directory}")
        else:
            shutil.rmtree(directory, ignore_errors=True)
    return holds


def _record(to, case):
    record.record(case, to)
    return []


def _releases(options):
    """In the order in which they are named, or else the oldest first."""
    directories = options.release or [os.path.join(HERE, name) for name in os.listdir(HERE)]
    releases = [
        Release(os.path.abspath(path)) for path in directories if os.path.exists(os.path.join(path, "queries.json"))
    ]
    return releases if options.release else sorted(releases, key=Release.version)


def main(text):
    parser = argparse.ArgumentParser(description=text, formatter_class=argparse.RawDescriptionHelpFormatter)
    built = os.path.join(ROOT, ".build", "release", "martlet")
    parser.add_argument("--program", default=PROGRAM)
    parser.add_argument("--modules", help="where the build of the program left its Swift modules")
    parser.add_argument(
        "--release", action="append", metavar="DIR", help="a release's directory, in place of all of Tests/Released"
    )
    parser.add_argument("--loopback", action="store_true", help="no namespaces even where they are possible")
    parser.add_argument("--brief", action="store_true", help="no random queries; fewer checks of earlier releases")
    parser.add_argument("--record", metavar="DIR", help="makes the directory of a new release of this program")
    parser.add_argument(
        "checks", nargs="*", metavar="CHECK", help="a word of: store; backup; users; bucket; bolt; " + "; ".join(CHECKS)
    )
    options = parser.parse_args()
    if not os.access(options.program, os.X_OK):
        sys.exit(f"{options.program} is not there; build it, or name another with --program")
    if not options.loopback:
        network.enter_namespaces()
    # An order to end takes the servers along.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    net = network.Router() if network.are_namespaces_here() and not options.loopback else network.Loopback()
    program = os.path.abspath(options.program)
    modules = os.path.abspath(options.modules or os.path.join(os.path.dirname(program), "Modules"))
    if not options.modules and program != built and not os.path.isdir(modules):
        modules = None
    releases = _releases(options)
    if options.record:
        return (
            0
            if _run_and_clean_up(
                "recording", functools.partial(_record, options.record), releases[-1], program, modules, net
            )
            else 1
        )
    outcomes = []
    for release in releases:
        for name, check in _checks(release).items():
            if options.checks and not any(word in name for word in options.checks):
                continue
            if options.brief and release is not releases[-1] and name in OF_THE_LAST_RELEASE:
                continue
            if options.brief and name == RANDOM_CONDITIONS:
                continue
            outcomes.append(_run_and_clean_up(name, check, release, program, modules, net))
    passed, failed = outcomes.count(True), outcomes.count(False)
    if not outcomes:
        failed = 1
        print("released: there is no such release or check")
    print(f"released: {passed} passed, {failed} failed, {outcomes.count(None)} skipped")
    return min(failed, 100)
