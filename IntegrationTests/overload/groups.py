"""Control groups below that of the tests, where the machine allows them."""

import contextlib
import os
import tempfile
from pathlib import Path

import pytest
from limits import MEBIBYTE, TWO_PROCESSORS


def own_group():
    """The directory of version 1's memory controller if that is in use, otherwise that of version 2."""
    paths = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    return Path("/sys/fs/cgroup/memory" + paths["memory"] if "memory" in paths else "/sys/fs/cgroup" + paths[""])


class Group:
    def __init__(self, path):
        self.path = Path(path)
        self.is_version_2 = (self.path / "memory.max").exists()

    def limit(self, mebibytes):
        """Without swap, as in a container."""
        (self.path / ("memory.max" if self.is_version_2 else "memory.limit_in_bytes")).write_text(
            str(mebibytes * MEBIBYTE)
        )
        swap = self.path / ("memory.swap.max" if self.is_version_2 else "memory.swappiness")
        if swap.exists():
            swap.write_text("0")

    @property
    def launcher(self):
        enter = 'echo $$ > "$0/cgroup.procs" && exec "$@"'
        return ("sh", "-c", enter, str(self.path), "taskset", "--cpu-list", TWO_PROCESSORS)


@contextlib.contextmanager
def group(mebibytes):
    """Skips the test where there can be none. Its processes must have ended when the block does."""
    with contextlib.ExitStack() as stack:
        try:
            made = Group(tempfile.mkdtemp(prefix="martlet-test.", dir=own_group()))
            stack.callback(os.rmdir, made.path)
            made.limit(mebibytes)
        except OSError as error:
            pytest.skip(f"this machine lets no test make a control group with a memory limit: {error}")
        yield made
