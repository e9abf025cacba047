"""A cluster of a release's program becomes one of this build's, a process at a time, while clients write."""

import lzma
import os
import shutil
import signal
import ssl
import subprocess

from faults import checks
from faults.client import Broken, Unreachable
from faults.cluster import HTTP_PORT, Cluster, wait_until
from faults.watch import Watch
from faults.workload import Workload, prepare

from . import certificates, interfaces
from .common import Failed, LeftOut, environment, run

HTTPS_PORT = 7473


def old_program(case):
    """The release's program, unpacked; it is left out where it cannot run."""
    packed = case.release.shared("martlet.xz")
    if packed is None:
        raise LeftOut("the release's program is not here")
    path = os.path.join(case.directory, "martlet-" + case.release.name)
    with lzma.open(packed) as source, open(path, "wb") as target:
        shutil.copyfileobj(source, target)
    os.chmod(path, 0o755)
    try:
        outcome = subprocess.run([path, "--version"], capture_output=True, text=True, timeout=30, env=environment())
    except OSError as error:
        raise LeftOut(f"the release's program does not run on this machine: {error}") from None
    if "shared libraries" in outcome.stderr:
        raise LeftOut("the release's program lacks the Swift runtime: " + outcome.stderr.strip()[-200:])
    if outcome.returncode != 0:
        raise Failed(f"the release's program: {outcome.returncode} {outcome.stderr[-300:]}")
    return path


class MixedCluster(Cluster):
    """A cluster whose processes run programs of their own, first all the old one; `with_tls` among each other."""

    def __init__(self, directory, program, net, old, coordinators, with_tls):
        # Early checkpoints: what is copied and opened is not the log alone.
        settings = {"martlet.checkpoint.threshold": "64k"}
        self.tls = {}
        if with_tls:
            addresses = [net.address(number) for number in range(1, 4 + coordinators)]
            self.tls = certificates.make(directory, addresses)
            settings["ha.tls"] = "true"
            settings.update({"ha.tls." + name: path for name, path in self.tls.items()})
        super().__init__(directory, program, net, coordinators=coordinators, settings=settings)
        self.new = program
        self.programs = {process.number: old for process in self.processes}
        self.https_certificates = {}

    def expect_https_certificates(self):
        """A member that has kept its files shows browsers the certificate that it made at its first start."""
        for member in self.members:
            shown = ssl.get_server_certificate((member.address, HTTPS_PORT), timeout=10)
            if self.https_certificates.setdefault(member.number, shown) != shown:
                raise Failed(f"{member.name} shows another certificate for HTTPS than before")

    def back_up(self, program, member, target):
        words = ["backup", "-full", "-from", f"single://{member.address}", "-to", target]
        for name, path in self.tls.items():
            words += ["--tls-" + name, path]
        run(program, *words)

    def start_process(self, process):
        self.program = self.programs[process.number]
        try:
            process.start()
        finally:
            self.program = self.new

    def start(self, seconds=60):
        for process in self.coordinators + self.members:
            self.start_process(process)
        self.wait_until_whole(seconds)

    def revive(self):
        """Nobody is harmed here: who ends does so because it cannot go on."""
        for process in self.processes:
            if not process.is_running:
                raise Failed(f"{process.name} ended with {process.process.returncode}: {process.log_lines()[-3:]}")

    def expect_programs(self):
        for process in self.processes:
            runs = os.path.realpath(f"/proc/{process.process.pid}/exe")
            should = os.path.realpath(self.programs[process.number])
            if runs != should:
                raise Failed(f"{process.name} runs {runs} in place of {should}")

    def replace(self, process, program, with_store=True):
        """Stops a process in order and starts it with another program, a member at will without all that it had stored
        but for its coordinator's file; returns once it counts again."""
        process.signal(signal.SIGTERM)
        code = process.process.wait(30)
        if code != 0:
            raise Failed(f"{process.name} ended with {code}: {process.log_lines()[-3:]}")
        if not with_store:
            self.https_certificates.pop(process.number, None)
            beside = os.path.dirname(process.store)
            for name in os.listdir(beside):
                path = os.path.join(beside, name)
                if os.path.isdir(path):
                    shutil.rmtree(path)
                elif not name.endswith(".coordinator"):
                    os.remove(path)
        self.programs[process.number] = program
        self.start_process(process)
        wait_until(f"{process.name} is ready", lambda: process.is_running and self._has_been_ready(process))
        self.wait_until_whole()
        fetched = None if with_store else process.status()["fetched"]
        if not with_store and not (fetched and fetched["copy_bytes"]):
            raise Failed(f"{process.name} has not copied a store, although it had none: {fetched}")

    def _has_been_ready(self, process):
        """Whether it has said so since its last start."""
        lines = process.log_lines()
        return any(line.startswith("ready ") for line in lines[lines.index(f"-- start {process.incarnation}") :])

    def make_master(self, member):
        """A switchover to this member, as an operator asks for it, again while the cluster is not ready for one."""

        def is_master():
            master = self.master()
            if master is member or master is None:
                return master is member
            client = master.client()
            try:
                client.request("POST", "/db/manage/server/ha/switch-master", b'{"to": %d}' % member.number)
            except (Broken, Unreachable):
                pass
            finally:
                client.close()
            return False

        wait_until(f"{member.name} is master", is_master, 30, 0.1)
        self.wait_until_whole()


def there_and_back(case):
    return _under_load(case, 0, _there_and_back)


def there_and_back_with_tls(case):
    return _under_load(case, 0, _there_and_back, with_tls=True)


def in_order(case):
    return _under_load(case, 3, _in_order)


def _under_load(case, coordinators, steps, with_tls=False):
    """Carries out the steps while clients write; what they were told must hold in the end."""
    old = old_program(case)
    case.network.reset()
    directory = os.path.join(case.directory, "cluster")
    os.makedirs(directory)
    cluster = MixedCluster(directory, case.program, case.network, old, coordinators, with_tls)
    watch = load = None
    found = []
    try:
        cluster.start()
        prepare(cluster)
        checks.settle(cluster)
        offered = _offered(cluster)
        cluster.expect_https_certificates()
        watch, load = Watch(cluster), Workload(cluster, 1)
        load.start()
        steps(cluster, load.history, old, case.program)
        load.stop()
        checks.settle(cluster)
        watch.stop()
        found += _lost(offered, _offered(cluster)) + _raised_version(offered, _offered(cluster))
        cluster.expect_https_certificates()
        found += load.history.violations[:10] + watch.violations() + checks.check_contents(cluster, load.history)
        found += checks.check_registers(cluster, load.history)
        found += [f"{name} did not stop within 20 s of TERM" for name in cluster.stop()]
        found += checks.check_stores(cluster) + checks.check_logs(cluster)
        case.note = ", ".join(f"{count} {outcome}" for outcome, count in load.history.totals().items())
    finally:
        if load:
            load.stop()
        if watch:
            watch.stop()
        # Its directory goes with the check's, when that holds.
        cluster.close(keep=True)
    return found


def _offered(cluster):
    """By role, the status and the metrics of a member."""
    found = {}
    for member in cluster.members:
        client = member.client()
        status = client.request("GET", "/hastatus").json
        found[status["role"]] = status, client.request("GET", "/metrics").body.decode()
        client.close()
    return found


def _lost(before, after):
    found = []
    for role, (status, metrics) in before.items():
        lost = interfaces.lost_fields(status, after[role][0]) + interfaces.lost_metrics(metrics, after[role][1])
        found += [f"/hastatus and /metrics of a {role}: {text}" for text in lost]
    return found


def _raised_version(before, after):
    """A higher version of the protocol ends the way back, so only an operator may ask for one."""
    was, now = (statuses["master"][0].get("cluster_version") for statuses in (before, after))
    return [] if was in (None, now) else [f"the upgrade has raised cluster_version from {was} to {now}"]


def _go_on(cluster, history):
    """Clients work for a while in the cluster as it is."""
    cluster.expect_programs()
    wanted = history.totals()["ok"] + 150
    wait_until("clients have had 150 more answers", lambda: history.totals()["ok"] >= wanted)


def _in_order(cluster, history, old, new):
    """As operators do it: coordinators, slaves, and the master last, whose stop is a switchover."""
    for coordinator in cluster.coordinators:
        cluster.replace(coordinator, new)
        _go_on(cluster, history)
    last = cluster.wait_for_master()
    for member in [member for member in cluster.members if member is not last] + [last]:
        cluster.replace(member, new)
        _go_on(cluster, history)


def _there_and_back(cluster, history, old, new):
    """Each program is master of the other's members, and each copies a store of the other's."""
    first = cluster.wait_for_master()
    second, third = (member for member in cluster.members if member is not first)
    # A master of the release has new slaves: one on the store that the release left, one that copies the master's.
    cluster.replace(second, new)
    _go_on(cluster, history)
    cluster.replace(second, new, with_store=False)
    for program, member in ((old, second), (new, first)):
        backup = os.path.join(cluster.directory, "backup of " + member.name)
        cluster.back_up(program, member, backup)
        run(new, "check", backup)
    # Exit code 1 when members differ: both must work out the same checksum of the same graph.
    run(new, "cluster", "checksums", "--from", f"{second.address}:{HTTP_PORT}")
    # A new master has old slaves, one of which copies its store.
    cluster.make_master(second)
    _go_on(cluster, history)
    cluster.replace(third, old, with_store=False)
    # An old master again, on what a new one gave it.
    cluster.make_master(third)
    _go_on(cluster, history)
    cluster.replace(first, new)
    cluster.make_master(first)
    _go_on(cluster, history)
    cluster.replace(third, new)
    cluster.make_master(third)
    _go_on(cluster, history)
