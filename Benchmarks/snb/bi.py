"""The reads of the BI workload, with their parameters. Their published texts are not in the repository."""

import tomllib
from collections.abc import Callable
from pathlib import Path
from typing import Any

from support.timed_bolt import DateTime, Rows

from .engines import Martlet
from .generate import BEGIN, DAY
from .questions import Parameters, Question, published_texts

SQL = Path(__file__).with_name("bi.toml")
# The parameters that are times, in days since the graph's beginning.
DAYS = {"datetime": 900, "date": 700, "startDate": 900, "endDate": 1000, "dateA": 1080, "dateB": 1085}


def load(bench: Path, is_wanted: Callable[[str], object]) -> dict[str, Question]:
    sql = tomllib.loads(SQL.read_text())
    texts = published_texts(bench, filter(is_wanted, sql))
    return {name: {"cypher": text, "sql": sql[name], "ladybug": "", "falkordb": ""} for name, text in texts.items()}


def parameter_sets(count: int) -> list[Parameters]:
    return [
        {
            "tag": f"tag_{200 + number}",
            "tagA": "tag_0",
            "tagB": "tag_1",
            "tagClass": f"tagclass_{65 - number}",
            "country": f"country_{1 + number}",
            "country1": f"country_{5 + number}",
            "country2": f"country_{6 + number}",
            "lengthThreshold": 20,
            "languages": ["ar", "uz"],
            "maxKnowsLimit": 40,
            "delta": 4,
            **{name: BEGIN + (day + number) * DAY for name, day in DAYS.items()},
        }
        for number in range(count)
    ]


def as_in_the_tables(value: Any) -> Any:
    """A datetime becomes its milliseconds. The client gives it as a list, and no query here returns another list."""
    if not isinstance(value, list):
        return value
    seconds, nanoseconds, _ = value
    return seconds * 1000 + nanoseconds // 10**6


class MartletWithDatetimes(Martlet):
    has_datetimes = True

    def ask(self, text: str, parameters: Parameters, limit: float) -> tuple[float, Rows]:
        times = {name: DateTime(parameters[name] // 1000) for name in DAYS}
        seconds, rows = super().ask(text, parameters | times, limit)
        return seconds, [[as_in_the_tables(value) for value in row] for row in rows]
