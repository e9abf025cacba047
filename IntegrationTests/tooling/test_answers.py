"""The rules of the suite `answers`: what its list allows, what counts as a difference, and what its files may hold."""

import known
import pytest
import recordings
from rows import kind_of_difference


@pytest.mark.parametrize(
    "listed, found, passes, mended",
    [
        ("", "", True, ""),
        ("rows", "rows", True, ""),
        ("", "rows", False, ""),
        ("", "ended", False, ""),
        ("refused", "rows", False, ""),
        ("refused", "refused rows", False, ""),
        ("refused", "", False, "refused"),
        ("lenient", "", False, ""),
        ("lenient rows", "lenient", False, "rows"),
        ("lenient rows", "rows", False, ""),
    ],
)
def test_the_list_may_only_shrink(listed, found, passes, mended):
    listed, found = set(listed.split()), set(found.split())
    assert (known.objection(found, listed) is None) == passes
    assert known.mended(found, listed) == set(mended.split())


def test_removing_an_entry_keeps_the_other_lines(tmp_path):
    path = tmp_path / "list.txt"
    path.write_text("[one]\n# why\na/1 rows\na/1 code\n\n[two]\na/1 rows\n")
    known.remove({known.Entry("one", "a/1", "rows")}, path)
    assert path.read_text() == "[one]\n# why\na/1 code\n\n[two]\na/1 rows\n"


def test_a_server_that_ends_cannot_be_listed(tmp_path):
    path = tmp_path / "list.txt"
    path.write_text("[one]\na/1 ended\n")
    with pytest.raises(SystemExit, match="list.txt:2"):
        known.read(path)


@pytest.mark.parametrize(
    "wanted, found, options, kind",
    [
        ([1], [1.0], {}, "rows"),
        ([1], [True], {}, "rows"),
        ([1, 1, 2], [1, 2, 2], {}, "rows"),
        ([1, 2], [2, 1], {}, None),
        ([1, 2], [2, 1], {"ordered": True}, "rows"),
        ([[1, 2]], [[2, 1]], {}, "rows"),
        ([[1, 2]], [[2, 1]], {"sort_lists": True}, None),
        ([1.0], [1.00001], {}, "rows"),
        ([1.0], [1.00001], {"tolerance": 1e-4}, None),
        (["<message>"], ["other words"], {}, None),
        (["<message>"], [None], {}, "rows"),
    ],
)
def test_rows_differ_unless_the_step_allows_it(wanted, found, options, kind):
    def answer(values):
        return {"columns": ["v"], "rows": [[value] for value in values]}

    assert kind_of_difference({"answer": answer(wanted)} | options, answer(found)) == kind


def test_no_recording_has_the_message_of_an_error():
    for name in recordings.names():
        if name not in recordings.OF_OTHER_PEOPLE:
            for scenario in recordings.read(name).scenarios:
                for step in scenario["steps"]:
                    assert step["answer"].get("message", "<str>") == "<str>", (name, scenario["id"])
