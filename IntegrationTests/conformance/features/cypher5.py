"""Neo4j's acceptance scenarios for Cypher 5. An error must be of the kind that the scenario names."""

import csv
import re
from functools import partial
from pathlib import Path

from verdicts import Failed, LeftOut

from . import checks, notation
from .gherkin import read_scenarios
from .steps import ScenarioRun

NOT_APPLICABLE = Path(__file__).parents[1] / "cypher5-not-applicable.txt"
# What a code may contain, by the scenarios' name for the error. Any other name must be in the code itself.
PARTS_OF_CODES = {
    "SyntaxError": "SyntaxError|SyntaxException",
    "SemanticError": "SemanticError|SemanticException",
    "TypeError": "TypeError|TypeException",
    "ArgumentError": "ArgumentError|ArgumentException|IllegalArgument|InvalidArgument",
    "ArithmeticError": "ArithmeticError|ArithmeticException",
    "EntityNotFound": "EntityNotFound|DeletedEntity|NotFoundException",
    "ParameterMissing": "ParameterMissing|ParameterNotFound",
    "ConstraintVerificationFailed": "Constraint(ValidationFailed|VerificationFailed|Violation)"
    "|NodeStillHasRelationships|DeleteConnectedNode|TransactionFailure",
    "ConstraintValidationFailed": "Constraint(Validation|Verification)Failed",
    "ProcedureError": "Procedure",
    "PropertyNotFound": "PropertyNotFound|EntityNotFound|NotFoundException",
}


def cases(directory, interface, imports):
    reasons = read_reasons(NOT_APPLICABLE)
    for scenario in read_scenarios(directory / "features"):
        reason = reasons.get(scenario.id) or reasons.get(scenario.outline_id)
        yield scenario.id, partial(run_scenario, scenario, reason, interface, imports)


def read_reasons(path):
    """The reason of each name in a file where a line `# reason` stands above its names."""
    reasons = {}
    reason = ""
    for line in path.read_text(encoding="utf-8").splitlines():
        if line.startswith("#"):
            reason = line.lstrip("# ")
        elif line:
            reasons[line] = reason
    return reasons


def run_scenario(scenario, reason_to_leave_out, interface, imports):
    if reason_to_leave_out:
        raise LeftOut(reason_to_leave_out)
    if {"@ignore", "@Fails"} & set(scenario.tags):
        raise LeftOut("it is tagged as one that Neo4j does not pass")
    wipe(interface)
    AcceptanceRun(scenario, interface, imports).run()


def wipe(interface):
    for [name] in interface.run("SHOW CONSTRAINTS YIELD name").rows:
        interface.run(f"DROP CONSTRAINT `{name}`")
    for name, kind in interface.run("SHOW INDEXES YIELD name, type").rows:
        if kind != "LOOKUP":
            interface.run(f"DROP INDEX `{name}`")
    interface.run("MATCH (n) DETACH DELETE n")


class AcceptanceRun(ScenarioRun):
    def __init__(self, scenario, interface, imports):
        super().__init__(scenario, interface)
        self.imports = imports

    def perform(self, step):
        if file := re.match(r"there exists a CSV file with URL as \$(\w+)", step.text):
            self.parameters[file[1]] = self.write_csv(step.table)
        elif step.text not in ("an empty graph", "any graph"):
            super().perform(step)

    def write_csv(self, table):
        """Returns the file's URL."""
        names, *rows = table
        with open(self.imports / "acceptance.csv", "w", newline="", encoding="utf-8") as file:
            writer = csv.writer(file)
            writer.writerow(names)
            writer.writerows(map(notation.parse, row) for row in rows)
        return "file:///acceptance.csv"

    def execute(self, step):
        self.before = checks.snapshot(self.interface)
        super().execute(step)

    def expect_error(self, step):
        super().expect_error(step)
        name = checks.RAISED.match(step.text)[1]
        if not re.search(PARTS_OF_CODES.get(name, name), self.outcome.code, re.IGNORECASE):
            raise Failed(f"the error is no {name}: {self.outcome}")
