"""openCypher's Technology Compatibility Kit. Where a scenario expects an error, any refusal passes."""

import re
from functools import partial
from pathlib import Path

from verdicts import LeftOut

from . import checks
from .gherkin import read_scenarios
from .steps import ScenarioRun

REQUIRED = Path(__file__).parents[1] / "tck-scenarios.txt"


def cases(directory, interface):
    graph = Graph(directory / "graphs")
    required = read_required()
    for scenario in read_scenarios(directory / "features"):
        numbered = scenario.id.partition("]")[0] + "]"
        run = run_scenario if numbered in required else try_scenario
        yield scenario.id, partial(run, scenario, interface, graph)


def read_required():
    """The beginnings of the ids of the scenarios that must pass."""
    required = set()
    for line in REQUIRED.read_text().splitlines():
        if not line.startswith("#"):
            file, *numbers = line.split()
            required |= {f"{file} :: [{number}]" for number in numbers}
    return required


def try_scenario(scenario, interface, graph):
    try:
        run_scenario(scenario, interface, graph)
    except LeftOut:
        raise
    except Exception as failure:
        raise LeftOut(f"{scenario.id} is not in {REQUIRED.name}, and does not pass: {failure}") from failure


def run_scenario(scenario, interface, graph):
    if "@ignore" in scenario.tags:
        raise LeftOut("it is tagged @ignore")
    TCKRun(scenario, interface, graph).run()


class Graph:
    """What one scenario leaves to the next. Most leave nothing, and then nothing has to be deleted or read."""

    def __init__(self, scripts):
        self.scripts = scripts
        self.is_known_to_be_empty = False

    def statements(self, name):
        script = (self.scripts / name / f"{name}.cypher").read_text(encoding="utf-8")
        return [statement for statement in script.split(";") if statement.strip()]


class TCKRun(ScenarioRun):
    def __init__(self, scenario, interface, graph):
        super().__init__(scenario, interface)
        self.graph = graph
        self.counts_side_effects = any(step.text in checks.SIDE_EFFECTS for step in scenario.steps)

    def run(self):
        super().run()
        if not any(checks.RAISED.match(step.text) for step in self.scenario.steps):
            checks.expect_result(self.outcome)

    def perform(self, step):
        if step.text in ("an empty graph", "any graph"):
            self.wipe()
        elif named := re.fullmatch(r"the ([\w-]+) graph", step.text):
            self.wipe()
            for statement in self.graph.statements(named[1]):
                self.set_up(statement)
        else:
            super().perform(step)

    def wipe(self):
        if not self.graph.is_known_to_be_empty:
            self.set_up("MATCH (n) DETACH DELETE n")
            self.graph.is_known_to_be_empty = True

    def set_up(self, query):
        self.graph.is_known_to_be_empty = False
        super().set_up(query)

    def execute(self, step):
        if step.text == "executing query:" and self.counts_side_effects and not self.graph.is_known_to_be_empty:
            self.before = checks.snapshot(self.interface)
        self.graph.is_known_to_be_empty = False
        super().execute(step)

    def expect_side_effects(self, step):
        checks.expect_result(self.outcome)
        self.graph.is_known_to_be_empty = super().expect_side_effects(step) == checks.EMPTY_GRAPH
