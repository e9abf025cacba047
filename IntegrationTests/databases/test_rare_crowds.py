"""Hundreds of databases that are awake at once, on a slow machine. This runs in `make soak`."""

import contextlib
import itertools
import os
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from clients import masters, query_api, voters
from harness import PROGRAM, Members, until

DATABASE_COUNT = 300
WRITER_COUNT = 32
LOAD_SECONDS = 25


def start_rivals(stack, count):
    """Processes that take all the processor time that they get."""
    for _ in range(count):
        rival = subprocess.Popen([sys.executable, "-c", "while True: pass"], start_new_session=True)
        stack.enter_context(rival)
        stack.callback(rival.kill)


def test_all_databases_come_back_after_all_members_have_started_again(tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members, contextlib.ExitStack() as stack:
        connection = members[0].connect()
        for number in range(DATABASE_COUNT):
            connection.rows(f"CREATE DATABASE tenant{number}")
        for member in members:
            member.end(signal.SIGKILL)
        start_rivals(stack, 2)
        for member in members:
            member.start()

        def is_in_order():
            sizes = list(voters(members[0]).values())
            return sizes == [3] * (DATABASE_COUNT + 2) and len(masters(members[0])) == len(sizes)

        until("all databases have a master and all members", is_in_order)


@pytest.mark.parametrize("rivals_of_each_core", [0, 3])
def test_writers_that_go_round_all_databases_leave_each_with_its_master(tmp_path, rivals_of_each_core):
    with Members(PROGRAM, str(tmp_path)) as members, contextlib.ExitStack() as stack:
        connection = members[0].connect()
        for number in range(DATABASE_COUNT):
            connection.rows(f"CREATE DATABASE tenant{number}")
        start_rivals(stack, rivals_of_each_core * len(os.sched_getaffinity(0)))
        turns = itertools.count()
        end = time.monotonic() + LOAD_SECONDS

        def write(number):
            own = members[number % len(members)].connect()
            while time.monotonic() < end:
                status, answer = query_api(own, f"tenant{next(turns) % DATABASE_COUNT}", "CREATE ()")
                if status != 202:
                    code = answer["errors"][0]["code"]
                    assert "TransientError" in code or (rivals_of_each_core and "OutcomeUnknown" in code), answer

        with ThreadPoolExecutor(WRITER_COUNT) as pool:
            list(pool.map(write, range(WRITER_COUNT)))
        until("all databases have a master", lambda: len(masters(members[0])) == DATABASE_COUNT + 2, 10)
        assert not any("take-over" in member.log() for member in members)
