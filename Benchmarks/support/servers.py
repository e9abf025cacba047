"""Starts Martlet, PostgreSQL and FalkorDB. Each runs until the given stack is closed."""

import glob
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from harness import Instance, Members, free_ports

WITHOUT_HTTPS = {"org.neo4j.server.webserver.https.enabled": "false"}
POSTGRES_SETTINGS = """\
listen_addresses='127.0.0.1'
unix_socket_directories=''
shared_buffers=512MB
jit=off
max_parallel_workers=0
"""


def start_process(stack: ExitStack, command: Sequence[str], **options: Any) -> subprocess.Popen[bytes]:
    """The options are those of Popen."""
    process = subprocess.Popen(command, **options)
    stack.callback(process.wait)
    stack.callback(process.kill)
    return process


def start_martlet(stack: ExitStack, program: str, directory: str, settings: Mapping[str, object] = {}) -> Instance:
    """Its store is DIRECTORY/graph.db. It is killed in the end, so no last checkpoint changes the store."""
    server = Instance(program, directory, {**WITHOUT_HTTPS, **settings})
    stack.callback(server.end, signal.SIGKILL)
    return server.start().ready()


def start_cluster(stack: ExitStack, program: str, directory: str, settings: Mapping[str, object]) -> list[Instance]:
    """Three members, the master first."""
    members = stack.enter_context(Members(program, directory, {**WITHOUT_HTTPS, **settings}))
    master = members.master()
    return [master, *(member for member in members if member is not master)]


def start_postgres(stack: ExitStack, directory: str, standby_count: int) -> tuple[int, list[int]]:
    """Returns the port of the primary, and the process of each server.

    If there are standbys, one of them must have each commit on its disk.
    """
    installed = sorted(glob.glob("/usr/lib/postgresql/*/bin/initdb"))
    if not installed:
        sys.exit("PostgreSQL is not in /usr/lib/postgresql: `tools/prepare bench` installs it.")
    programs = Path(installed[-1]).parent
    # PostgreSQL refuses to run as root.
    user = "postgres" if os.getuid() == 0 else None
    if user:
        shutil.chown(directory, user)

    def call(program: str, *words: str) -> None:
        subprocess.run([programs / program, *words], user=user, cwd=directory, check=True, stdout=subprocess.DEVNULL)

    call("initdb", "-N", "-A", "trust", "-U", "postgres", "--no-locale", "-E", "UTF8", "postgres0")
    with open(f"{directory}/postgres0/postgresql.conf", "a") as file:
        file.write(POSTGRES_SETTINGS)
        if standby_count:
            file.write("synchronous_standby_names='ANY 1 (*)'\n")
    ports = free_ports(1 + standby_count)
    primary = ["-h", "127.0.0.1", "-p", str(ports[0]), "-U", "postgres"]
    pids = []
    for number, port in enumerate(ports):
        data = f"postgres{number}"
        if number > 0:
            call("pg_basebackup", "-N", *primary, "-R", "-c", "fast", "-D", data)
        call("pg_ctl", "-D", data, "-l", f"{data}.log", "-o", f"-p {port}", "start")
        stack.callback(call, "pg_ctl", "-D", data, "-m", "immediate", "stop")
        pid_line = Path(directory, data, "postmaster.pid").read_text().splitlines()[0]
        pids.append(int(pid_line))
    return ports[0], pids


def start_falkordb(
    stack: ExitStack, directory: str, redis_options: Sequence[str], module_options: Sequence[str]
) -> tuple[str, int]:
    """Returns its socket file and its process."""
    import falkordb_bin

    programs = Path(falkordb_bin.__file__).parent / "bin"
    address = f"{directory}/socket"
    command = [f"{programs}/redis-server", "--port", "0", "--save", "", "--unixsocket", address, "--dir", directory]
    command += [*redis_options, "--loadmodule", f"{programs}/falkordb.so", *module_options]
    process = start_process(stack, command, stdout=subprocess.DEVNULL)
    while not os.path.exists(address) and process.poll() is None:
        time.sleep(0.1)
    return address, process.pid
