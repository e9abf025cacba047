"""Stores with which release 0.4.0 could not go on open, and compact, under the limit that ended it."""

import lzma
import signal

import pytest
import shapes
from clients import Bolt, once
from harness import PROGRAM, Instance
from harness.shared import SHARED, missing
from limits import assert_no_overflow, launcher
from shapes import surely

LIMIT = 500
PACKED = SHARED / "released/65266ee5/martlet.xz"
# What must be whole afterwards: each answer is true.
CHECKS = {
    shapes.many_keys: "MATCH (n:Basket) RETURN count(n) >= 6000 AND sum(size(keys(n))) = 50 * count(n)",
    shapes.wide_rows: "MATCH (n:Sample) RETURN count(n) >= 4000 AND count(n.p1999) = count(n)",
    shapes.long_text: "CALL db.index.fulltext.queryNodes('words', '3fffff') YIELD node RETURN count(node) = 1",
}


@pytest.fixture
def server(tmp_path):
    if not PACKED.exists():
        pytest.skip(missing(PACKED))
    old = tmp_path / "martlet"
    old.write_bytes(lzma.decompress(PACKED.read_bytes()))
    old.chmod(0o755)
    return Instance(str(old), str(tmp_path))


def assert_that_this_release_goes_on(server, check):
    server.program = PROGRAM
    server.launcher = launcher(LIMIT)
    server.configure({"martlet.memory.budget": "0"})
    with server:
        surely(server, "CREATE (:Upgraded)")
        surely(server, "CALL db.checkpoint()")
        assert surely(server, check) == [[True]]
        assert_no_overflow([server])


@pytest.mark.parametrize("case", CHECKS)
def test_a_store_whose_checkpoint_ended_the_server(server, case):
    server.launcher = launcher(LIMIT)
    with server:
        with pytest.raises(AssertionError, match="no answer|no connection"):
            case(server)
            surely(server, "CALL db.checkpoint()")
        assert server.process.wait(60) == -signal.SIGABRT
    assert_that_this_release_goes_on(server, CHECKS[case])


def test_a_store_with_a_segment_that_its_writer_could_not_read(server):
    server.configure({"martlet.memory.budget": "8G", "martlet.checkpoint.threshold": "1G"})
    with server:
        shapes.many_keys(server)
        assert "sections do not fit" in once(Bolt, server, "CALL db.checkpoint()").error
        server.end(signal.SIGKILL)
    assert_that_this_release_goes_on(server, CHECKS[shapes.many_keys])
