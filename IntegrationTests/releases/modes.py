"""Read-only mode while a cluster is upgraded."""

import json
import signal
import subprocess

from harness import Members, until

from .upgrade import old_program

# The first release with a read-only mode.
FIRST_VERSION = [0, 3, 0]


def _replace(member, program, members):
    version = json.loads(member.connect().ask("/hastatus")[1])["cluster_version"]
    member.end()
    member.program = program
    member.configure({"ha.protocol_version": version})
    member.start().ready()
    until("all count", lambda: len(_status(member).get("sync_set", [])) == len(members))


def _status(member):
    return json.loads(member.connect().ask("/hastatus")[1])


def _writers(members):
    """The numbers of the members that do not refuse a write as read-only."""
    return [number for number, member in enumerate(members, 1) if member.connect().cypher("CREATE ()")[0] != 403]


def read_only(case):
    found = []
    with Members(old_program(case), case.directory) as members:
        first, second, last = members

        def cluster(*words):
            words = [case.program, "cluster", *words, "--from", f"127.0.0.1:{first.http}"]
            return subprocess.run(words, capture_output=True, text=True, check=True)

        def expect_refusals(when):
            if writers := _writers(members):
                found.append(f"{when}, members {writers} take writes")

        for member in (first, second):
            _replace(member, case.program, members)
        if members.master() is not first:
            cluster("switch-master", "--to", "1")
        # Later releases keep the mode through restarts.
        forgets = case.release.version() == FIRST_VERSION
        if ("member 3 forgets it at its next restart" in cluster("read-only").stderr) != forgets:
            found.append(f"the command does {'not ' if forgets else ''}warn of the member that is not upgraded")
        expect_refusals("after the command")
        # The coordinator of the release passes the mode on.
        first.end(signal.SIGKILL)
        first.start().ready()
        until("it has a master", lambda: _status(first)["master_id"] and _status(first)["read_only"])
        expect_refusals("after the master's crash")
        _replace(last, case.program, members)
        expect_refusals("after the upgrade")
        cluster("read-only", "--undo")
        if _writers(members) != [1, 2, 3]:
            found.append("the mode is not undone")
    return found
