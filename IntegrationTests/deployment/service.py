"""Stands for a service manager: `service.py DIRECTORY [PROGRAM]` restarts the member in $MEMBER_ID, if need be as another program."""

import fcntl
import os
import signal
import subprocess
import sys
import time
from pathlib import Path


def is_running(pid):
    try:
        return (
            Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
            or len(os.listdir(f"/proc/{pid}/task")) > 1
        )
    except OSError:
        return False


def end(home, number=signal.SIGTERM):
    pid = int((home / "pid").read_text())
    if is_running(pid) and str(home).encode() in Path(f"/proc/{pid}/cmdline").read_bytes():
        os.kill(pid, number)
        while is_running(pid):
            time.sleep(0.01)


def main(directory, program):
    home = Path(directory, "member" + os.environ["MEMBER_ID"])
    with open(home / "service.lock", "w") as lock, open(home / "console.log", "a") as log:
        fcntl.flock(lock, fcntl.LOCK_EX)
        with open(Path(directory, "calls"), "a") as calls:
            print(os.environ["MEMBER_ID"], os.environ["MEMBER_HOST"], file=calls)
        end(home)
        words = [program, "server", "console", "--config", home / "martlet.properties"]
        server = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        (home / "pid").write_text(str(server.pid))


if __name__ == "__main__":
    main(*sys.argv[1:])
