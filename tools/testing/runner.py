"""Runs stages one after the other, and the groups of a stage side by side."""

import math
import time
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass, field

from . import skips
from .groups import LOGS, ROOT, Group, Outcome


@dataclass
class Stage:
    groups: list[Group]
    # How many of them run at a time. Each then gets a session: Linux shares the CPU equally among sessions (autogroups),
    # so the clients of one group do not starve the low-priority query threads of another.
    width: int = 1
    # These run with the CPU time that the others leave.
    background: list[Group] = field(default_factory=list)
    background_width: int = 1
    # Its time as a multiple of the build's. A run with a time limit leaves it out where it would not end in time.
    # None for a stage that always runs.
    relative_time: float | None = None

    def fits(self, build_seconds: float, seconds_left: float) -> bool:
        return self.relative_time is None or self.relative_time * build_seconds <= seconds_left

    def leave_out(self) -> list[Outcome]:
        """Each group counts as one skipped test."""
        groups = self.groups + self.background
        print("== NOT RUN, for lack of time: " + ", ".join(group.name for group in groups), flush=True)
        return [Outcome(group.name, 0, 0, f"skipped: {skips.LACK_OF_TIME}", skipped=1) for group in groups]

    def run(self, limit_seconds: float) -> list[Outcome]:
        outcomes = []
        print("== " + ", ".join(group.name for group in self.groups + self.background), flush=True)
        with ThreadPoolExecutor(self.width) as front, ThreadPoolExecutor(self.background_width) as back:
            futures = [
                front.submit(group.run, limit_seconds if group.has_tests else math.inf, False, self.width > 1)
                for group in self.groups
            ]
            futures += [back.submit(group.run, 2 * limit_seconds, True) for group in self.background]
            try:
                for future in as_completed(futures):
                    outcomes.append(outcome := future.result())
                    print(*(outcome.details() if outcome.failed else []), outcome, sep="\n", flush=True)
            finally:
                for future, group in zip(futures, self.groups + self.background):
                    future.cancel()
                    group.is_cancelled = future.running()
        return outcomes


def run(stages: list[Stage], limit_seconds: float, total_limit_seconds: float = math.inf) -> int:
    """Returns the exit code. A failed step, such as the build, ends the run; failed tests do not.

    limit_seconds: for each group. total_limit_seconds: see `Stage.relative_time`.
    """
    print(f"The logs are in {LOGS.relative_to(ROOT)}.")
    outcomes: list[Outcome] = []
    began = time.monotonic()
    for stage in stages:
        build_seconds = sum(outcome.seconds for outcome in outcomes if outcome.name == "build")
        seconds_left = total_limit_seconds - (time.monotonic() - began)
        outcomes += stage.run(limit_seconds) if stage.fits(build_seconds, seconds_left) else stage.leave_out()
        steps = {group.name for group in stage.groups if not group.has_tests}
        if any(outcome.failed and outcome.name in steps for outcome in outcomes):
            break
    # Some CI systems show only the end of the output.
    causes = [line for outcome in outcomes if outcome.failed for line in outcome.causes()]
    cpu_seconds = sum(outcome.cpu_seconds for outcome in outcomes)
    total = f"{time.monotonic() - began:5.0f} s {cpu_seconds:5.0f} s CPU  in all"
    print("", *outcomes, total, *skips.report(outcomes), *causes, sep="\n")
    passed, failed, skipped = map(sum, zip(*((one.passed, one.failed, one.skipped) for one in outcomes)))
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return int(failed > 0)
