"""The short form for every run of the tests: about two minutes."""

import os
import shutil
import tempfile

from . import databases, degraded, large, list_append, proxied, schedule, selftest, sick, zones

SCHEDULES = [
    [("kill", "master", 0.5), ("truncate", "slave", 0.5), ("restart-all", "all", 1.0)],
    [("freeze", "master", 2.0), ("clock", "all", 1.0), ("switch", "master", 0.3), ("stop", "master", 0.3)],
]
WITH_NAMESPACES = [
    [("partition", "master", 2.0), ("mute", "master", 2.0), ("flap", "any", 2.0)],
    [("slow", "all", 2.5), ("full-disk", "slave", 1.0), ("halves", "all", 2.0)],
]
# Harm that no cluster survives: what is wrong is when nobody notices.
CONTROL = [("roll-back", "all", 4.0)]


def run(net, program):
    """Returns the number of failures; the last line is for tools/test."""
    passed, failed = selftest.main()
    planned = SCHEDULES + (WITH_NAMESPACES if net.can_cut else [])
    if not net.can_cut:
        print("cluster faults: no network namespaces here: partitions, delays and full disks are left out")
    directory = tempfile.mkdtemp(prefix="martlet-faults.")
    for seed, faults in enumerate(planned + [CONTROL], 1):
        net.reset()
        folder = os.path.join(directory, f"schedule{seed}")
        outcome = schedule.run(
            schedule.Plan.of(seed, net, faults), net, program, folder, patience=15 if faults is CONTROL else 60
        )
        holds = outcome.holds
        if faults is CONTROL:
            holds = any("LOST" in text for text in outcome.violations)
            shutil.rmtree(folder, ignore_errors=True)
            print(f"seed {seed}: {'ok' if holds else 'VIOLATED'}, the loss of a quorum's data is noticed: {holds}")
        else:
            print(outcome.line(), flush=True)
        passed, failed = passed + holds, failed + (not holds)
    slow = degraded.run(net, program, degraded.SHORT) + proxied.run(net, program, proxied.SHORT)
    slow += sick.run(net, program, sick.SHORT)
    skipped = slow.count(None) + (0 if net.can_cut else len(WITH_NAMESPACES))
    for holds in (
        list_append.run(net, program, rounds=1)
        + large.run(net, program, [large.SLOW_LINK])
        + zones.run(net, program, rounds=1)
        + databases.run(net, program, [1], databases.SHORT)
        + [holds for holds in slow if holds is not None]
    ):
        passed, failed = passed + holds, failed + (not holds)
    if failed:
        print(f"what they left is in {directory}")
    else:
        shutil.rmtree(directory, ignore_errors=True)
    print(f"cluster faults: {passed} passed, {failed} failed, {skipped} skipped")
    return min(failed, 100)
