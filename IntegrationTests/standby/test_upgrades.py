"""Either side is upgraded member by member while clients write. `make soak` runs these."""

import contextlib
import lzma
from pathlib import Path

import pytest
from conftest import QUICK
from harness import PROGRAM, Members, until
from harness.standbys import StandbyMembers
from releases.common import SHARED
from test_switch import PLAIN, Writers, copy_count, switch, until_well

LAST_RELEASE = Path(SHARED) / "65266ee5/martlet.xz"


@contextlib.contextmanager
def replacing(member):
    member.end()
    assert member.process.returncode == 0
    yield
    member.program = PROGRAM
    member.start().ready()


def test_each_side_serves_while_its_members_are_replaced(start, client):
    """No earlier release can be a standby, so the program is replaced by itself."""
    near = start(Members)
    client.run(near.master(), "CREATE DATABASE sales", "system")
    far = start(StandbyMembers, of=near)
    assert [client.count(member, "sales") for member in far] == [0, 0, 0]
    until_well(far)
    copies = copy_count(far)
    with Writers(near, far) as writers:
        writers.until_more()
        for side in [far, near]:
            for member in side:
                with replacing(member):
                    client.run(next(one for one in near if one is not member), "CREATE (:Other)", "sales")
                    assert all(client.count(one, "sales") > 0 for one in far if one is not member)
                until_well(side)
                writers.until_more()
    writers.check(near)
    assert copy_count(far) == copies


@pytest.mark.skipif(not LAST_RELEASE.exists(), reason="the last release's program is not here")
def test_a_primary_of_the_last_release_is_followed_once_it_is_upgraded(start, client, tmp_path):
    old = tmp_path / "martlet-0.4.0"
    old.write_bytes(lzma.decompress(LAST_RELEASE.read_bytes()))
    old.chmod(0o755)
    with Members(str(old), str(tmp_path / "near"), QUICK) as near:
        client.run(near.master(), "CREATE DATABASE sales", "system")
        far = StandbyMembers(near, str(tmp_path / "far"), QUICK)
        try:
            for member in far:
                member.start()
            until("it says why it waits", lambda: any("serves no standby" in member.log() for member in far))
            with Writers(near, far) as writers:
                for member in near:
                    with replacing(member):
                        member.configure(PLAIN)
                    near.whole()
                    writers.until_more()
                    # One member of this release is enough.
                    client.run(near.master(), "CREATE (:Other)", "sales")
                    assert client.count(far.whole()[0], "sales") > 0
                until_well(near)
                until_well(far)
                assert "is the primary now" in switch(near, far)
                writers.until_more()
            writers.check(far)
        finally:
            far.__exit__()
