"""Coordinators change while the cluster runs."""

import contextlib
import json
import signal
import subprocess
import threading

from harness import PROGRAM, Instance, Members, free_ports, until


def change(member, verb, address):
    words = [PROGRAM, "cluster", f"{verb}-coordinator", "--from", f"127.0.0.1:{member.http}", address]
    return subprocess.run(words, capture_output=True, text=True, timeout=60)


@contextlib.contextmanager
def coordinator(directory, address, group):
    file = Instance(PROGRAM, str(directory), {"ha.coordinator": address, "ha.coordinators": ",".join(group)}).file
    with subprocess.Popen([PROGRAM, "coordinator", "console", "--config", file]) as process:
        try:
            yield
        finally:
            process.kill()


def test_all_are_replaced_under_load_and_elect_the_next_master(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members, contextlib.ExitStack() as stack:
        master = members.master()
        slave = next(member for member in members if member is not master)
        statuses, is_over = [], threading.Event()

        def write():
            client = slave.connect()
            while not is_over.wait(0.01):
                statuses.append(client.cypher("CREATE (:N)")[0])

        writer = threading.Thread(target=write, daemon=True)
        writer.start()
        group = master.settings["ha.coordinators"].split(",")
        for port in free_ports(3):
            group.append(f"127.0.0.1:{port}")
            stack.enter_context(coordinator(tmp_path / str(port), group[-1], group))
            for done in (change(slave, "add", group[-1]), change(slave, "remove", group.pop(0))):
                assert done.returncode == 0, done.stderr
            assert done.stdout.endswith(f"ha.coordinators={','.join(sorted(group))}\n")
        is_over.set()
        writer.join()
        assert set(statuses) == {200}
        assert "none of the coordinators" in change(slave, "remove", master.settings["ha.coordinator"]).stderr
        for member in members:
            shown = lambda member=member: json.loads(member.connect().ask("/hastatus")[1])["coordinators"]
            until("it shows the new ones", lambda shown=shown: [one["address"] for one in shown()] == sorted(group))
        master.end(signal.SIGKILL)
        assert members.master().connect().rows("MATCH (n:N) RETURN count(n)") == [[len(statuses)]]


def test_another_list_is_refused(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members:
        odd = members[2]
        odd.end()
        odd.configure({"ha.coordinators": odd.settings["ha.coordinators"].split(",", 1)[1]})
        odd.start()
        until("the log says so", lambda: f"coordinator {odd.settings['ha.coordinator']} is refused" in members[1].log())


def test_a_change_that_cannot_complete_says_why(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members:
        done = change(members[0], "add", f"127.0.0.1:{free_ports(1)[0]}")
        assert done.returncode != 0 and "is not heard: start it with" in done.stderr
