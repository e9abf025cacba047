"""The steps that the scenarios of both suites are made of."""

from verdicts import Failed, LeftOut

from . import checks, notation
from .results import Refused


class ScenarioRun:
    """One scenario under way. A suite's subclass knows further steps."""

    def __init__(self, scenario, interface):
        self.scenario = scenario
        self.interface = interface
        self.parameters = {}
        # The Result or the Refused of the last query.
        self.outcome = None
        # The snapshot from which side effects are counted.
        self.before = checks.EMPTY_GRAPH

    def run(self):
        if any(step.text.startswith("there exists a procedure") for step in self.scenario.steps):
            raise LeftOut("it needs a procedure that only tests have")
        for step in self.scenario.steps:
            self.perform(step)

    def perform(self, step):
        if step.text == "having executed:":
            self.set_up(step.block)
        elif step.text == "parameters are:":
            self.parameters |= {name: notation.parse(value) for name, value in step.table}
        elif step.text in ("executing query:", "executing control query:"):
            self.execute(step)
        elif checks.RAISED.match(step.text):
            self.expect_error(step)
        elif step.text.startswith("the result should be"):
            checks.expect_rows(self.outcome, step, self.interface)
        elif step.text in checks.SIDE_EFFECTS:
            self.expect_side_effects(step)
        else:
            raise Failed(f"the step {step.text!r} is unknown")

    def set_up(self, query):
        try:
            self.interface.run(query)
        except Refused as error:
            raise Failed(f"the set-up is refused: {error}") from error

    def execute(self, step):
        try:
            self.outcome = self.interface.run(step.block, self.parameters)
        except Refused as error:
            self.outcome = error

    def expect_error(self, step):
        checks.expect_error(self.outcome, step)

    def expect_side_effects(self, step):
        """Returns the snapshot of the graph as it is now."""
        after = checks.snapshot(self.interface)
        checks.expect_side_effects(self.before, after, step)
        return after
