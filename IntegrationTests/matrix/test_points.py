"""The matrix covers what it claims."""

import itertools
import re
from pathlib import Path

import pytest
from conftest import known_failures
from points import AXES, IMPOSSIBLE, all_points, pairwise


@pytest.mark.parametrize("seed", range(5))
def test_the_chosen_points_have_every_possible_pair(seed):
    chosen = pairwise(all_points(), seed)
    pairs = [{a, b} for one, other in itertools.combinations(AXES.values(), 2) for a in one for b in other]
    missing = [pair for pair in pairs if not any(pair <= set(point) for point in chosen)]
    # An embedded database stands alone, so no other member holds it.
    assert sorted(map(sorted, missing)) == sorted(map(sorted, [*IMPOSSIBLE, {"embedded", "elsewhere"}]))
    assert len(chosen) < len(all_points()) / 3


def test_each_known_failure_names_a_test_a_point_and_an_issue():
    sources = "".join(file.read_text() for file in Path(__file__).parent.glob("test_*.py"))
    for test, values, reason in known_failures():
        assert test == "*" or f"def {test}(" in sources
        assert any(values <= set(point) for point in all_points())
        assert re.match(r"issue \d+", reason)
