"""The interactive reads and the queries of LSQB, with their parameters. Their published texts are not in the repository."""

import re
import tomllib
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from support import public_files

from .generate import BEGIN, DAY
from .graph import open_tables

# An entry of wordings.toml, with the key `cypher`.
Question = dict[str, Any]
Parameters = dict[str, Any]

WORDINGS = Path(__file__).with_name("wordings.toml")
PUBLISHED_NAMES = r"(IS|IC|Q)\d+"
FILE_PREFIXES = {
    "IS": "interactive-short-",
    "IC": "interactive-complex-",
    "IU": "interactive-update-",
    "BI": "bi-",
    "Q": "q",
}
STEERED = "-steered"


def published_texts(bench: Path, names: Iterable[str]) -> dict[str, str]:
    """The Cypher for names such as IC5. `bench` is the directory of the public files."""
    paths = {}
    for name in names:
        family = name.rstrip("0123456789")
        number = name.removeprefix(family)
        paths[name] = bench / "snb" / "published" / f"{FILE_PREFIXES[family]}{number}.cypher"
    public_files.require(paths.values())
    return {name: path.read_text() for name, path in paths.items()}


def load(bench: Path, is_wanted: Callable[[str], object]) -> dict[str, Question]:
    wordings = tomllib.loads(WORDINGS.read_text())
    questions = {name: question for name, question in wordings.items() if is_wanted(name)}
    without_text = [name for name, question in questions.items() if "cypher" not in question]
    for name, text in published_texts(bench, without_text).items():
        questions[name]["cypher"] = text
    for name, question in questions.items():
        if name.endswith(STEERED):
            original = wordings[name.removesuffix(STEERED)]
            questions[name] = original | question | {"ladybug": "", "falkordb": ""}
    return questions


def texts(bench: Path, pattern: str = PUBLISHED_NAMES) -> dict[str, str]:
    """The Cypher of the questions whose names match."""
    return {name: question["cypher"] for name, question in load(bench, re.compile(pattern).fullmatch).items()}


def parameter_sets(work: str, count: int) -> list[Parameters]:
    """People with a usual number of friends; tags, countries and dates that are neither rare nor the commonest."""
    with open_tables(work) as tables:
        by_degree = tables.execute("SELECT a FROM knows GROUP BY a ORDER BY count(*), a").fetchall()
        answered = tables.execute(f"SELECT parent FROM message WHERE NOT isPost ORDER BY hash(id) LIMIT {count}")
        messages = [message for (message,) in answered.fetchall()]
    people = [person for (person,) in by_degree[len(by_degree) * 7 // 10 :]]
    return [
        {
            "personId": people[number],
            "person1Id": people[number],
            "person2Id": people[(number + 50) % len(people)],
            "messageId": messages[number],
            "firstName": f"First{5 + number}",
            "maxDate": BEGIN + (900 + number) * DAY,
            "minDate": BEGIN + (1000 + number) * DAY,
            "startDate": BEGIN + (950 + number) * DAY,
            "endDate": BEGIN + (1070 + number) * DAY,
            "countryXName": f"country_{10 + number}",
            "countryYName": f"country_{30 + number}",
            "countryName": f"country_{5 + number}",
            "tagName": f"tag_{100 + number}",
            "month": 1 + number % 12,
            "workFromYear": 2008,
            "tagClassName": f"tagclass_{15 - number % 10}",
        }
        for number in range(count)
    ]


def used(text: str, parameters: Parameters) -> Parameters:
    """Those that the text names."""
    return {name: value for name, value in parameters.items() if re.search(rf"\${name}\b", text)}


def own_sets(text: str, sets: list[Parameters]) -> list[Parameters]:
    """What the text uses of each set. A text without parameters gets only one."""
    return [used(text, parameters) for parameters in (sets if "$" in text else sets[:1])]
