"""A group of tests as one process, and what its output says."""

import contextlib
import os
import re
import signal
import subprocess
import time
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LOGS = ROOT / ".build" / "test-logs"
FAILURE = re.compile(
    r"^✘ .* recorded an issue|Fatal error|crashed|^FAILED|^ERROR|^E  |: FAILS|VIOLATED| fails( now)?$|^SUMMARY: |error:"
)
PROGRESS = re.compile(r"◇|✔|\[\d+/\d+\]")
SUMMARY = re.compile(r"^[\w -]+: (\d+) passed, (\d+) failed(?:, (\d+) skipped)?$", re.M)


@dataclass
class Outcome:
    name: str
    seconds: float
    cpu_seconds: float
    output: str
    passed: int = 0
    failed: int = 0
    skipped: int = 0

    def count(self, exit_code: int) -> None:
        def swift_tests(verb: str) -> Counter[str]:
            return Counter(re.findall(rf"\S Test (\w+)\(\S*\) (?:with \d+ test cases? )?{verb}", self.output, re.M))

        if summaries := SUMMARY.findall(self.output):
            self.passed, self.failed, self.skipped = (int(number or 0) for number in summaries[-1])
        else:
            passed, failed = swift_tests("passed"), swift_tests("failed")
            self.passed, self.failed, self.skipped = passed.total(), failed.total(), swift_tests("skipped").total()
            self.output += "".join(f"\nERROR: {name} did not end" for name in swift_tests("started") - passed - failed)
        # A crash or a build failure names no test.
        if exit_code != 0:
            self.failed = max(self.failed, 1)

    def details(self) -> list[str]:
        return [line for line in self.output.splitlines() if not PROGRESS.match(line)][-300:]

    def causes(self) -> list[str]:
        return [f"{self.name}: {line[:240]}" for line in self.output.splitlines() if FAILURE.search(line)][:3]

    def __str__(self) -> str:
        counts = f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped"
        return f"{self.seconds:5.0f} s {self.cpu_seconds:5.0f} s CPU  {self.name}: {counts}"


@dataclass
class Group:
    name: str
    command: list[str]
    variables: dict[str, str] = field(default_factory=dict)
    # False for a step such as the build. Otherwise a group that finds no test fails.
    has_tests: bool = True
    is_cancelled: bool = False

    def run(self, limit_seconds: float, is_background: bool, has_session: bool = False) -> Outcome:
        # Not by niceness: servers run their queries at a low priority, too.
        command = (["chrt", "--idle", "0"] if is_background else []) + self.command
        LOGS.mkdir(parents=True, exist_ok=True)
        log, began = LOGS / f"{self.name}.log", time.monotonic()
        with log.open("w") as output:
            process = subprocess.Popen(
                command,
                cwd=ROOT,
                env=self.variables | os.environ,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=has_session,
                process_group=None if has_session else 0,
            )
        cpu_seconds = self._wait(process, began + limit_seconds)
        outcome = Outcome(self.name, time.monotonic() - began, cpu_seconds, log.read_text(errors="replace"))
        outcome.count(process.returncode)
        if outcome.seconds > limit_seconds:
            outcome.output += f"\nERROR: interrupted after {limit_seconds:.0f} s"
        elif self.has_tests and outcome.passed + outcome.failed + outcome.skipped == 0:
            outcome.output += "\nERROR: no test ran"
        else:
            return outcome
        outcome.failed = max(outcome.failed, 1)
        return outcome

    def _wait(self, process: subprocess.Popen[bytes], deadline: float) -> float:
        """Returns the CPU time. An interrupted group has 30 s to clean up; what it leaves running is killed."""
        interruption = signal.SIGINT
        while not (ended := os.wait4(process.pid, os.WNOHANG))[0]:
            if time.monotonic() > deadline or (self.is_cancelled and interruption == signal.SIGINT):
                os.killpg(process.pid, interruption)
                interruption, deadline = signal.SIGKILL, time.monotonic() + 30
            time.sleep(0.2)
        process.returncode = os.waitstatus_to_exitcode(ended[1])
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        return ended[2].ru_utime + ended[2].ru_stime
