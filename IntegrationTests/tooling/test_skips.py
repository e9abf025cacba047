"""What tools/test says about skipped tests."""

import re

import pytest
from fetching.sources import SOURCES
from harness.shared import SHARED, missing
from testing import groups, runner, skips


def outcome_of(output, name="group"):
    outcome = groups.Outcome(name, 0, 0, output)
    outcome.count(exit_code=0)
    return outcome


@pytest.mark.parametrize(
    "output, reasons",
    [
        ("a: 3 passed, 0 failed, 0 skipped", {}),
        ("SKIPPED [2] ../a/test_b.py:7: x: y\nSKIPPED [1] x: y\na: 0 passed, 0 failed, 3 skipped", {"x: y": 3}),
        ('➜ Test one() skipped: "why"\n➜ Test two(_:) skipped.', {"why": 1, "two gives no reason": 1}),
        ("released 761cf1cc upgrade: left out: why\nreleased: 1 passed, 0 failed, 1 skipped", {"why": 1}),
        ("skipped: why\na: 0 passed, 0 failed, 3 skipped", {"why": 1, "no reason is given": 2}),
        ("skipped: not counted\na: 1 passed, 0 failed", {}),
    ],
)
def test_the_reasons_add_up_to_the_count(output, reasons):
    assert skips.reasons(outcome_of(output)) == reasons


def test_a_remedy_fetches_the_file_that_is_missing():
    for source in SOURCES:
        for place in source.places.values():
            if not place.startswith("bench/"):
                assert skips.remedy(missing(SHARED / place), "group") == f"tools/fetch {source.name}"
    assert skips.remedy(missing(SHARED / "neo4j-store/public/0.A.1.zip"), "group") == skips.NOT_FETCHABLE


def test_a_run_says_what_it_skipped_before_its_last_line(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(groups, "LOGS", tmp_path)
    output = f"SKIPPED [5] {missing(SHARED / 'cases/tck/features')}\nsuite: 1 passed, 0 failed, 5 skipped"
    assert runner.run([runner.Stage([groups.Group("suite", ["echo", output])])], 600) == 0
    printed = capsys.readouterr().out
    assert re.search(r"5 in suite: ../shared/cases/tck/features is missing\n +remedy: tools/fetch tck\n", printed)
    assert printed.endswith("\n1 passed, 0 failed, 5 skipped\n")


def test_a_stage_that_would_end_too_late_is_left_out_and_named(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(groups, "LOGS", tmp_path)

    def stage(name, relative_time):
        return runner.Stage([groups.Group(name, ["echo", "it: 1 passed, 0 failed"])], relative_time=relative_time)

    build = runner.Stage([groups.Group("build", ["sleep", "0.1"], has_tests=False)])
    stages = [build, stage("long", 1e6), stage("short", 1), stage("core", None)]
    assert runner.run(stages, 600, 600) == 0
    output = capsys.readouterr().out
    assert "NOT RUN, for lack of time: long\n" in output and "without MARTLET_TEST_MINUTES" in output
    assert output.endswith("2 passed, 0 failed, 1 skipped\n")
    for limit, counts in [(0, "1 passed, 0 failed, 2 skipped"), (float("inf"), "3 passed, 0 failed, 0 skipped")]:
        runner.run(stages, 600, limit)
        assert capsys.readouterr().out.endswith(counts + "\n")
