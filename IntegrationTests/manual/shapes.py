"""Whether a program prints what a page shows: the same form, with other numbers, times and ids."""

import json
import re

PROGRESS = re.compile(r"[\w ,.]+: \d+ %, ")


def difference(shown, printed, is_json):
    """None, or what differs."""
    if not is_json:
        return text_difference(shown, printed)
    try:
        expected = json.loads(shown)
    except ValueError as error:
        return f"the page shows no JSON: {error}"
    actual = last_json(printed)
    if actual is None:
        return "the command prints no JSON"
    return json_difference(expected, actual, "the answer")


def last_json(text):
    """The last object or list that begins a line."""
    for start in reversed([found.start() for found in re.finditer(r"^[{\[]", text, re.MULTILINE)]):
        try:
            return json.JSONDecoder().raw_decode(text, start)[0]
        except ValueError:
            continue
    return None


def kind(value):
    if isinstance(value, bool):
        return "true or false"
    return {dict: "an object", list: "a list", str: "a text", int: "a number", float: "a number"}.get(type(value))


def json_difference(expected, actual, place):
    if expected is None or actual is None:
        return None
    if kind(expected) != kind(actual):
        return f"{place} is {kind(actual)}, the page shows {kind(expected)}"
    if isinstance(expected, dict):
        for word, keys in (("lacks", expected.keys() - actual.keys()), ("also has", actual.keys() - expected.keys())):
            if keys:
                return f"{place} {word} {', '.join(sorted(keys))}"
        pairs = [(expected[key], actual[key], f"{place}: {key}") for key in expected]
    elif isinstance(expected, list):
        if bool(expected) != bool(actual):
            return f"{place} has {len(actual)} elements, the page shows {len(expected)}"
        pairs = [(one, two, f"{place}[{index}]") for index, (one, two) in enumerate(zip(expected, actual))]
    else:
        return None
    return next((found for found in (json_difference(*pair) for pair in pairs) if found), None)


# What a line shows, and what may be printed there: the master is another member at times, and has had no update then.
PARTS = [
    (r"…", ".*"),
    (r"\s+", r"\s+"),
    (r"\+-+\+", r"\+-+\+"),
    (r"\d{4}-\d\d-\d\dT[\d:.]+Z|(?<=\s)-(?=\s)", r"(?:\d{4}-\S+Z|-)"),
    (r"\b(?:master|slave)\b", "(?:master|slave)"),
    (r"\b[0-9a-f]{15,16}\b", "[0-9a-f]+"),
    (r"\d+", r"\d+"),
]
PART = re.compile("|".join(f"({shown})" for shown, _ in PARTS))


def line_pattern(line):
    """Numbers, ids and times may be others; `…` stands for anything."""
    pattern, end = "", 0
    for part in PART.finditer(line):
        pattern += re.escape(line[end : part.start()]) + PARTS[part.lastindex - 1][1]
        end = part.end()
    return re.compile(pattern + re.escape(line[end:]) + "$")


def text_difference(shown, printed):
    """Line by line; a line that is only `…` stands for any number of lines. Progress is passed over."""
    lines = [line.strip() for line in printed.split("\n") if line.strip() and not PROGRESS.match(line)]
    position, skips = 0, False
    for line in shown.split("\n"):
        if line.strip() in ("", "…"):
            skips = skips or line.strip() == "…"
            continue
        pattern = line_pattern(line.strip())
        while skips and position < len(lines) and not pattern.match(lines[position]):
            position += 1
        if position == len(lines):
            return f"the page shows a line that is not printed: {line.strip()}\n{printed[-1500:]}"
        if not pattern.match(lines[position]):
            return f"the page shows: {line.strip()}\n    printed is:  {lines[position]}"
        position, skips = position + 1, False
    return None if skips or position == len(lines) else f"the page lacks a line that is printed: {lines[position]}"


COUNT = re.compile(r"\d+ rows?|[A-Z][a-z]+ [a-z]+: \d+")
VARYING_COLUMNS = ("Estimated", "ms")


def results(text: str) -> list[list[str]]:
    """The rows of the shell's tables as cells, without a plan's times and estimates, and the counts below the tables."""
    found: list[list[str]] = []
    varying: set[int] = set()
    for line in map(str.strip, text.split("\n")):
        if COUNT.fullmatch(line):
            found.append([line])
            varying = set()
        elif line.startswith("| "):
            cells = [cell.strip() for cell in line[2:-2].split(" | ")]
            if cells[0] == "Operator":
                varying = {index for index, cell in enumerate(cells) if cell in VARYING_COLUMNS}
            found.append([cell for index, cell in enumerate(cells) if index not in varying])
    return found


def result_difference(shown: str, printed: str) -> str | None:
    """None, or the first row or count of the page that is not printed, in its order, with the same values."""
    remaining = iter(results(printed))
    missing = next((row for row in results(shown) if row not in remaining), None)
    if missing is None:
        return None
    return f"the page shows other values than are printed: {' | '.join(missing)}\n{printed[-1500:]}"
