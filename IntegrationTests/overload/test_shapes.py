"""Data of extreme shapes is stored, checkpointed and opened again under 500 MiB, and never needs the overflow file."""

import contextlib

import pytest
import shapes
from groups import group
from harness import PROGRAM, Members
from limits import assert_no_overflow, launcher
from shapes import kill_and_restart, surely

LIMIT = 500


@pytest.mark.parametrize("limit", ["ulimit", "cgroup"])
@pytest.mark.parametrize("case", shapes.CASES)
def test_extreme_shapes(tmp_path, case, limit):
    members = Members(PROGRAM, str(tmp_path))
    with contextlib.ExitStack() as stack:
        for member in members:
            member.launcher = stack.enter_context(group(LIMIT)).launcher if limit == "cgroup" else launcher(LIMIT)
        stack.enter_context(members)
        expected = case(members.master())
        assert [member.process.poll() for member in members] == [None] * 3
        assert_no_overflow(members)

        kill_and_restart(members)
        for member in members:
            surely(member, "CALL db.checkpoint()")
            assert {text: surely(member, text) for text in expected} == expected
        assert_no_overflow(members)
