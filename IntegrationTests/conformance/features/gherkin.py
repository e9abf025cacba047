"""Reads feature files. Each example of an outline becomes a scenario."""

import re
from collections import Counter
from dataclasses import dataclass, field

HEADING = re.compile(r"(Feature|Background|Scenario Outline|Scenario|Examples)\s*:\s*(.*)")
STEP = re.compile(r"(?:Given|When|Then|And|But|\*)\s+(.*)")
CELL = re.compile(r"((?:\\.|[^\\|])*)\|")
ESCAPES = {"\\n": "\n", "\\|": "|", "\\\\": "\\"}
QUOTES = '"""'


@dataclass
class Step:
    text: str
    # The lines between triple quotes.
    block: str = ""
    table: list[list[str]] = field(default_factory=list)

    def filled(self, values):
        def fill(text):
            return re.sub(r"<([^<>]+)>", lambda match: values.get(match[1], match[0]), text)

        return Step(fill(self.text), fill(self.block), [[fill(cell) for cell in row] for row in self.table])


@dataclass
class Outline:
    name: str
    tags: list[str]
    steps: list[Step] = field(default_factory=list)
    # Tables whose first row has the names.
    examples: list[list[list[str]]] = field(default_factory=list)


@dataclass
class Scenario:
    # "FILE :: NAME". The id of an example adds " #NUMBER".
    outline_id: str
    id: str
    tags: list[str]
    steps: list[Step]


def read_scenarios(directory):
    scenarios = []
    for path in sorted(directory.rglob("*.feature"), key=lambda path: (str(path.parent), path.name)):
        background, outlines = read_feature(path)
        namesakes = Counter()
        for outline in outlines:
            namesakes[outline.name] += 1
            outline_id = f"{path.relative_to(directory)} :: {outline.name}"
            if namesakes[outline.name] > 1:
                outline_id += f" ({namesakes[outline.name]})"
            scenarios += spelt_out(outline_id, outline, background)
    return scenarios


def spelt_out(outline_id, outline, background):
    steps = background + outline.steps
    if not outline.examples:
        yield Scenario(outline_id, outline_id, outline.tags, steps)
    examples = [dict(zip(names, row)) for names, *rows in outline.examples for row in rows]
    for number, values in enumerate(examples, 1):
        yield Scenario(outline_id, f"{outline_id} #{number}", outline.tags, [step.filled(values) for step in steps])


def read_feature(path):
    """The steps of the background, and the outlines."""
    background, outlines, tags = [], [], []
    # What the next step and the next row belong to.
    steps = table = None
    lines = iter(path.read_text(encoding="utf-8").split("\n"))
    for indented in lines:
        line = indented.strip()
        if not line or line.startswith("#"):
            continue
        if line.startswith("@"):
            tags += line.split()
        elif heading := HEADING.match(line):
            keyword, name = heading.groups()
            if keyword == "Background":
                steps = background
            elif keyword == "Examples":
                table = []
                outlines[-1].examples.append(table)
            elif keyword != "Feature":
                outlines.append(Outline(name, tags))
                steps = outlines[-1].steps
            tags = []
        elif line.startswith(QUOTES):
            steps[-1].block = read_block(lines, indent=indented.index(QUOTES))
        elif line.startswith("|"):
            table.append(cells(line))
        elif steps is not None and (step := STEP.match(line)):
            steps.append(Step(step[1].rstrip("# ")))
            table = steps[-1].table
        elif steps:
            # Only before the first step is there room for a description.
            raise ValueError(f"{path}: cannot read {line!r}")
    return background, outlines


def read_block(lines, indent):
    block = []
    for line in lines:
        if line.strip().startswith(QUOTES):
            break
        block.append(line.lstrip() if line[:indent].strip() else line[indent:])
    return "\n".join(block).replace(r"\"\"\"", QUOTES)


def cells(row):
    def unescaped(cell):
        return re.sub(r"\\.", lambda match: ESCAPES.get(match[0], match[0]), cell)

    return [unescaped(cell).strip(" \t") for cell in CELL.findall(row, 1)]
