"""The processor time of other processes, and results as lines of JSON."""

import contextlib
import json
import time
from collections.abc import Sequence
from pathlib import Path

# Below this share of a core, a server counts as idle.
IDLE_SHARE = 0.02


def print_figures(**figures: object) -> None:
    """One line of JSON, with four digits of each float."""
    rounded = {name: float(f"{value:.4g}") if isinstance(value, float) else value for name, value in figures.items()}
    print(json.dumps(rounded), flush=True)


def processor_seconds(pid: int) -> float:
    # What clock_getcpuclockid(3) returns, which Python lacks. It is exact, where /proc counts ticks.
    clock = ~pid << 3 | 2
    return time.clock_gettime(clock)


def tree_seconds(pid: int) -> float:
    """The processor time of a process and its living children."""
    total = processor_seconds(pid)
    for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
        with contextlib.suppress(OSError):
            total += processor_seconds(int(child))
    return total


def total_seconds(pids: Sequence[int]) -> float:
    return sum(tree_seconds(pid) for pid in pids)


def settle(pids: Sequence[int], quiet_seconds: float = 1.5) -> None:
    """Waits until background work, such as a checkpoint, has ended."""
    while True:
        before = total_seconds(pids)
        time.sleep(quiet_seconds)
        if total_seconds(pids) - before < IDLE_SHARE * quiet_seconds * len(pids):
            return
