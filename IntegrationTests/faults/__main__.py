"""Starts clusters of real processes, does harm to them, and checks that they kept what they told their clients.

    IntegrationTests/run faults run [--schedules N] [--first SEED] [--report FILE]
    IntegrationTests/run faults run --seed SEED            the same faults at the same times again
    IntegrationTests/run faults run --kinds kill,partition faults of these kinds only
    IntegrationTests/run faults plan --schedules N         only prints what would be done
    IntegrationTests/run faults failover [--runs 50]       how long writes stand still when something is lost
    IntegrationTests/run faults isolation [--rounds 3]     which anomalies each isolation level shows under faults
    IntegrationTests/run faults large                      large transactions commit, and the master stays
    IntegrationTests/run faults zones                      a zone is lost with its disks
    IntegrationTests/run faults databases [--schedules 4]  databases are created, moved and dropped under faults
    IntegrationTests/run faults degraded                   slow disks and links, resets, and what status says
    IntegrationTests/run faults proxied                    drivers behind HAProxy, with rolling restarts and resets
    IntegrationTests/run faults sick [--only TEXT]         a driver with its defaults, while a member stays sick
    IntegrationTests/run faults ci                         the short form that the tests run

Every machine is a network namespace where the kernel lets us make one, otherwise a loopback address: then nothing can
be cut, delayed or filled. Exits with 0 when nothing was violated.
"""

import sys

from harness import environments

# That interpreter has Neo4j's driver.
environments.enter(environments.python_for())
# With this directory on the path, faults.py would hide the package.
sys.path.pop(0)
from faults import main  # noqa: E402

sys.exit(main.main(__doc__))
