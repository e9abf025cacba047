"""Hundreds of databases that are awake at once, on a slow machine. This runs in `make soak`."""

import contextlib
import signal
import subprocess
import sys

from clients import masters, voters
from harness import PROGRAM, Members, until

DATABASE_COUNT = 300


def test_all_databases_come_back_after_all_members_have_started_again(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members, contextlib.ExitStack() as stack:
        connection = members[0].connect()
        for number in range(DATABASE_COUNT):
            connection.rows(f"CREATE DATABASE tenant{number}")
        for member in members:
            member.end(signal.SIGKILL)
        for _ in range(2):
            rival = stack.enter_context(
                subprocess.Popen([sys.executable, "-c", "while True: pass"], start_new_session=True)
            )
            stack.callback(rival.kill)
        for member in members:
            member.start()

        def is_in_order():
            sizes = list(voters(members[0]).values())
            return sizes == [3] * (DATABASE_COUNT + 2) and len(masters(members[0])) == len(sizes)

        until("all databases have a master and all members", is_in_order)
