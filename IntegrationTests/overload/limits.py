"""Servers under a limit on their data segment, and how much of it they have used."""

import contextlib
import os
import re
import threading

MEBIBYTE = 1 << 20
STACK_KIBIBYTES = 8192
# The threads of a server grow with its processors.
TWO_PROCESSORS = ",".join(map(str, sorted(os.sched_getaffinity(0))[:2]))


def launcher(mebibytes):
    return ("taskset", "--cpu-list", TWO_PROCESSORS, "prlimit", f"--data={mebibytes * MEBIBYTE}", "--core=0")


def promised_peak(mebibytes):
    """What sizing.md allows the data segment under a limit, in MiB. The default budget is half of the limit."""
    return 1.5 * (mebibytes / 2) + 100


def data_segment(process):
    """VmData in MiB; 0 once the process has ended."""
    with contextlib.suppress(OSError), open(f"/proc/{process.pid}/status") as status:
        if found := re.search(r"VmData:\s+(\d+)", status.read()):
            return int(found[1]) >> 10
    return 0


def counted_stacks(process):
    """The MiB of VmData that are stacks of threads: mappings of that size, above a guard, that do not grow down."""
    with open(f"/proc/{process.pid}/smaps") as file:
        mappings = re.findall(r"^\S+-\S+ (\S+) .*?^Size: +(\d+).*?^VmFlags:(.*?)$", file.read(), re.M | re.S)
    count = sum(
        below[0] == "---p" and int(below[1]) <= 64 and int(size) == STACK_KIBIBYTES and "gd" not in flags
        for below, (_, size, flags) in zip(mappings, mappings[1:])
    )
    return count * STACK_KIBIBYTES >> 10


def nicenesses(process):
    """Those that the threads of a process have."""
    found = set()
    for thread in os.listdir(f"/proc/{process.pid}/task"):
        with contextlib.suppress(ProcessLookupError):
            found.add(os.getpriority(os.PRIO_PROCESS, int(thread)))
    return found


class PeakWatch:
    """Samples the data segments of running servers. `peak` is the largest, without the stacks that they began with.

    None of them may use its overflow file meanwhile.
    """

    def __init__(self, servers):
        self.servers = servers
        self.stacks = {server.process: counted_stacks(server.process) for server in servers}
        self.peak = 0
        self.stopped = threading.Event()
        self.thread = threading.Thread(target=self.sample, daemon=True)

    def sample(self):
        while not self.stopped.wait(0.02):
            self.peak = max(self.peak, *(data_segment(process) - stacks for process, stacks in self.stacks.items()))

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, failure, *_):
        self.stopped.set()
        self.thread.join()
        if not failure:
            assert_no_overflow(self.servers)


def metric(server, name):
    return int(re.search(rf"^{name} (\d+)$", server.connect().ask("/metrics")[1], re.M)[1])


def assert_no_overflow(servers):
    """The overflow file is for inputs that nobody knows of. The log also tells of earlier starts."""
    for server in servers:
        notes = re.findall(".*memory overflows to the disk.*", server.log())
        assert not notes, "\n".join(notes)
        if server.process.poll() is None:
            assert metric(server, "martlet_memory_overflows_total") == 0
