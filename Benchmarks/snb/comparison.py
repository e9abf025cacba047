"""Asks Martlet and its peers in turns, compares the answers, and prints a table: `bench_snb`, `bench_snb_bi` and `bench_tpch`."""

import argparse
import decimal
import json
import math
import statistics
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from support.measuring import processor_seconds
from support.timed_bolt import Refused, Rows

from . import graph
from .engines import PEERS, Engine, Martlet, Peers
from .questions import Parameters, Question

TIMEOUT = "timeout"
DIFFERS = "differs"
FLOAT_TOLERANCE: float = 1e-10


@dataclass
class Result:
    """Of one engine for one question."""

    times: list[float] = field(default_factory=list)
    answers: list[Rows] = field(default_factory=list)
    # What went wrong, if anything.
    note: str = ""

    @property
    def seconds(self) -> float | None:
        """The median. The first round only warms up, unless it is the only one."""
        return statistics.median(self.times[1:] or self.times) if self.times else None

    def cell(self) -> str:
        if self.seconds is None:
            return self.note.partition(":")[0]
        milliseconds = self.seconds * 1000
        mark = {TIMEOUT: "> ", DIFFERS: "≠ "}.get(self.note, "")
        return mark + (f"{milliseconds:,.0f}" if milliseconds >= 10 else f"{milliseconds:.2g}")

    def summary(self) -> dict[str, object]:
        row_count = sum(map(len, self.answers))
        return {"seconds": self.seconds, "note": self.note, "rows": row_count, "first": repr(self.answers[:1])[:200]}


def add_options(parser: argparse.ArgumentParser, peers: list[str]) -> None:
    graph.add_options(parser)
    parser.add_argument("--peers", nargs="*", choices=list(PEERS), default=peers)
    add_measuring_options(parser)


def add_measuring_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--only", nargs="*", help="names of questions, as in the table")
    parser.add_argument("--rounds", type=int, default=5, help="each has other parameters, where a workload draws them")
    parser.add_argument("--limit", type=float, default=20, help="seconds for one answer")
    parser.add_argument("--enough", type=float, default=3, help="an engine gets no more rounds after these seconds")
    parser.add_argument("--processor", action="store_true", help="processor time, for a busy machine")
    parser.add_argument("--plan", choices=["EXPLAIN", "PROFILE"], help="only print Martlet's plans")
    parser.add_argument("--json", type=Path, help="file for the results")


def comparable_value(value: Any) -> Any:
    """Without the order within lists, and without the type and the last digits of numbers."""
    if isinstance(value, (list, tuple)):
        return sorted(map(comparable_value, value), key=repr)
    if isinstance(value, (float, decimal.Decimal)):
        return int(value) if value == int(value) else round(float(value), 7)
    return value


def comparable(rows: Rows, question: Question) -> Rows:
    column_count = question.get("columns")
    rows = [[comparable_value(value) for value in row[:column_count]] for row in rows]
    return sorted(rows) if question.get("unordered") else rows


def agree(own: Any, right: Any) -> bool:
    """Large sums of floats differ in their last digits with the order of adding."""
    if isinstance(own, list) and isinstance(right, list):
        return len(own) == len(right) and all(map(agree, own, right))
    are_numbers = isinstance(own, (int, float)) and isinstance(right, (int, float))
    if are_numbers and float in (type(own), type(right)):
        return math.isclose(own, right, rel_tol=FLOAT_TOLERANCE)
    return bool(own == right)


def measure(
    question: Question, engines: dict[str, Engine], sets: list[Parameters], options: argparse.Namespace
) -> dict[str, Result]:
    results = {name: Result() for name in engines}
    for parameters in sets[:1] + sets:
        for name, engine in engines.items():
            result = results[name]
            text = engine.text(question)
            if result.note or not text or sum(result.times) > options.enough:
                continue
            before = processor_seconds(engine.pid)
            try:
                seconds, rows = engine.ask(text, parameters, options.limit)
            except TimeoutError:
                result.times = [options.limit]
                result.note = TIMEOUT
            except Refused as refusal:
                result.times = []
                result.note = f"refused: {str(refusal)[:160]}"
            else:
                result.times.append(processor_seconds(engine.pid) - before if options.processor else seconds)
                result.answers.append(comparable(rows, question))
    expected = results.get("DuckDB", Result()).answers or results["Martlet"].answers
    for result in results.values():
        if not all(map(agree, result.answers, expected)):
            result.note = DIFFERS
    return results


def ratio(results: dict[str, Result]) -> float:
    """Martlet's time by that of the fastest peer that agrees with the SQL."""
    own = results["Martlet"].seconds
    peers = [result for name, result in results.items() if name != "Martlet"]
    times = [result.seconds for result in peers if result.seconds and not result.note]
    return own / min(times) if own and times else math.nan


def print_mean(ratios: dict[str, float]) -> None:
    known = {name: value for name, value in ratios.items() if not math.isnan(value)}
    if not known:
        return
    worst = max(known, key=known.__getitem__)
    mean = statistics.geometric_mean(known.values())
    print(f"\nGeometric mean of {len(known)} ratios: {mean:.2f}. The worst is {worst} with {known[worst]:.3g}.")


def print_plan(step: dict[str, Any], depth: int = 0) -> None:
    description = "  " * depth + f"{step['operatorType']} {step['args'].get('Details', '')}"
    print(description[:170], "|", step.get("rows", ""))
    children = list(enumerate(step.get("children", [])))
    for number, child in reversed(children):
        print_plan(child, depth + number)


def run(
    options: argparse.Namespace,
    questions: dict[str, Question],
    sets: list[Parameters],
    martlet_type: type[Martlet] = Martlet,
    peers: Peers = PEERS,
) -> None:
    with ExitStack() as stack:
        martlet = martlet_type(stack, options.work, options.program)
        if options.plan:
            for name, question in questions.items():
                print("==", name)
                martlet.ask(f"{options.plan} {question['cypher']}", sets[0], options.limit)
                summary = martlet.client.summary
                print_plan(summary.get("profile") or summary["plan"])
            return

        engines: dict[str, Engine] = {"Martlet": martlet}
        for name in options.peers:
            engines[name] = peers[name](stack, options.work)
        print(f"| ms | {' | '.join(engines)} | Martlet by the best |")
        print("|---" * (len(engines) + 2) + "|")
        summaries = {}
        ratios = {}
        for name, question in questions.items():
            results = measure(question, engines, sets, options)
            cells = [result.cell() for result in results.values()]
            ratios[name] = ratio(results)
            print(f"| {name} | {' | '.join(cells)} | {ratios[name]:.3g} |", flush=True)
            summaries[name] = {engine: result.summary() for engine, result in results.items()}
            if options.json:
                options.json.write_text(json.dumps(summaries, indent=1))
        print_mean(ratios)
