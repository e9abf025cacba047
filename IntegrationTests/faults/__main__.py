#!/usr/bin/env python3
"""Starts clusters of real processes, does harm to them, and checks that they kept what they told their clients.

    tools/cluster_faults run [--schedules N] [--first SEED] [--report FILE]
    tools/cluster_faults run --seed SEED            the same faults at the same times again
    tools/cluster_faults run --kinds kill,partition faults of these kinds only
    tools/cluster_faults plan --schedules N         only prints what would be done
    tools/cluster_faults failover [--runs 50]       how long writes stand still when something is lost
    tools/cluster_faults isolation [--rounds 3]     which anomalies each isolation level shows under faults
    tools/cluster_faults large                      large transactions commit, and the master stays
    tools/cluster_faults ci                         the short form that the tests run

Every machine is a network namespace where the kernel lets us make one, otherwise a loopback address: then nothing can
be cut, delayed or filled. Exits with 0 when nothing was violated.
"""

import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from faults import main  # noqa: E402

sys.exit(main.main(__doc__))
