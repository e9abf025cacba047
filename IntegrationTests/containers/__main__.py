"""Runs the Dockerfile's last stages in a bare Debian tree, and compose.yaml with namespaces for each container.

    IntegrationTests/run containers [WORD]     only the checks with this word

It needs root and debootstrap. The program comes from this build, not from the Dockerfile's first stage.
"""

import os
import sys
import tempfile
from pathlib import Path

from faults import network
from harness import ROOT
from harness.environments import enter, python_for

sys.path.insert(0, f"{ROOT}/docker")
from containers import compose, engine, single

CHECKS = [single.check_single, single.check_commands, single.check_volumes, single.check_upgrades, single.check_owners]
CHECKS += [single.check_private_inputs, single.check_process, single.check_target_neo4j, compose.check_compose]


def main(word=""):
    enter(python_for())
    wanted = [check for check in CHECKS if word in check.__name__]
    if not network.are_namespaces_here():
        if os.geteuid() == 0:
            engine.build()
            network.enter_namespaces()
        return print(f"containers: 0 passed, 0 failed, {len(wanted)} skipped")
    net = network.Router()
    for number in range(1, 6):
        net.add(number)
    compose.name_members({})
    checks = [check for check in wanted if check is not single.check_upgrades or engine.EARLIER_PROGRAM.exists()]
    # All processes end with this one, which is the first of its namespace.
    with tempfile.TemporaryDirectory(prefix="martlet-containers.", ignore_cleanup_errors=True) as directory:
        for check in checks:
            check(net, Path(directory))
            print(f"ok      {check.__name__}", flush=True)
    print(f"containers: {len(checks)} passed, 0 failed, {len(wanted) - len(checks)} skipped")


main(*sys.argv[1:])
