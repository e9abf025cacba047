"""The tables of Benchmarks/bench_questions: all times with the goals, and a summary for docs/performance.md."""

import statistics

from question_engines import PEERS

LOOP_FACTOR, WORDING_FACTOR = 10, 2


class Result:
    """What all engines did with one question. Times are in microseconds."""

    def __init__(self, question, outcomes):
        self.name, self.title, self.outcomes = question["name"], question["title"], outcomes
        self.writes = "check" in question
        self.times = {name: outcome.microseconds for name, outcome in outcomes.items() if outcome.microseconds}
        self.own = self.times.get("Martlet")
        self.peers = {name: time for name, time in self.times.items() if name in PEERS}
        self.wordings = [time for name, time in self.times.items() if name.startswith("wording")]
        self.is_short = min([self.own or 1000, *self.peers.values()]) < 1000

    def by(self, name):
        """Martlet's time by that of another; None if one of them has none."""
        return self.own / self.times[name] if self.own and name in self.times else None

    @property
    def by_fastest(self):
        return self.by(min(self.peers, key=self.peers.get)) if self.peers else None

    @property
    def wording_spread(self):
        return max(self.wordings) / min(self.wordings) if len(self.wordings) > 1 else None


def number(value):
    return (
        "" if value is None else f"{value:,.0f}" if value >= 100 else f"{value:.3g}" if value >= 10 else f"{value:.2g}"
    )


def table(head, rows):
    return [f"| {' | '.join(row)} |" for row in (head, ["---"] * len(head), *rows)]


def cell(outcome):
    if not outcome or not outcome.problem:
        return number(outcome and outcome.microseconds)
    return outcome.problem if outcome.problem.startswith(">") else "≠" if outcome.problem.startswith("≠") else "fails"


def all_times(results, names):
    """The worst ratio first. Without an answer of Martlet's a question stands above all others."""
    results = sorted(results, key=lambda result: -(result.by_fastest or (0 if result.own else float("inf"))))
    head = ["question", "Martlet by fastest peer", "slowest wording by fastest", *(f"{name}, us" for name in names)]
    rows = [
        [f"{result.name}: {result.title}", number(result.by_fastest), number(result.wording_spread)]
        + [cell(result.outcomes.get(name)) for name in names]
        for result in results
    ]
    return [*table(head, rows), "", *goals(results)]


def problems(results):
    return [
        f"{result.name}, {name}: {outcome.problem}"[:400]
        for result in results
        for name, outcome in result.outcomes.items()
        if outcome.problem and not outcome.problem.startswith(">")
    ]


def goals(results):
    """For each goal the number of questions that meet it, and those that come closest or miss."""
    rows = []
    for text, ratio, limit in (
        ("below a millisecond: ahead of all peers", lambda r: r.by_fastest if r.is_short else None, 1),
        ("longer: level with Ladybug", lambda r: None if r.is_short else r.by("Ladybug"), 1),
        (f"no wording takes {WORDING_FACTOR} times as long as another", lambda r: r.wording_spread, WORDING_FACTOR),
        (f"at most {LOOP_FACTOR} times a plain loop", lambda r: r.by("Loop"), LOOP_FACTOR),
    ):
        ratios = sorted(((ratio(result), result.name) for result in results if ratio(result)), reverse=True)
        missed = [pair for pair in ratios if pair[0] > limit]
        worst = ", ".join(f"{name} {number(value)}" for value, name in missed or ratios[:1])
        if ratios:
            rows.append([text, f"{len(ratios) - len(missed)} of {len(ratios)}", worst])
    return table(["goal", "questions that meet it", "the highest ratios"], rows)


def losses(results, factor=1.25):
    """The questions for which Martlet needs clearly longer than some peer."""
    lost = sorted((result for result in results if (result.by_fastest or 0) > factor), key=lambda r: -r.by_fastest)
    rows = [
        [f"{result.name}: {result.title}", number(result.own / 1000)]
        + [", ".join(f"{name} {number(time / 1000)}" for name, time in result.peers.items() if time < result.own)]
        for result in lost
    ]
    return table(
        [f"where Martlet takes more than {factor} times a peer's time", "Martlet, ms", "who is ahead, ms"], rows
    )


def means(results, names):
    rows = []
    for kind, writes in (("reads", False), ("changes in bulk", True)):
        for name in (name for name in names if name in PEERS):
            ratios = [result.by(name) for result in results if result.writes == writes and result.by(name)]
            if ratios:
                faster = f"{sum(ratio < 1 for ratio in ratios)} of {len(ratios)}"
                rows.append([f"{kind}, {name}", faster, number(statistics.geometric_mean(ratios))])
        both = [one.times for one in results if one.writes == writes and one.times.keys() >= {"Bolt", "Earlier"}]
        if ratios := [times["Bolt"] / times["Earlier"] for times in both]:
            faster = f"{sum(ratio < 1 for ratio in ratios)} of {len(ratios)}"
            rows.append([f"{kind}, the earlier commit", faster, f"{statistics.geometric_mean(ratios):.3f}"])
    head = [
        "of the queries that the peer answers",
        "Martlet is faster in",
        "time relative to the peer's, geometric mean",
    ]
    return table(head, rows)


def summary(results, names):
    lost = losses(results)
    return [*(lost + [""] if len(lost) > 2 else []), *means(results, names)]
