"""What stands on the PATH while a page is run: `martlet`, `haproxy`, `curl`, `make`; for the test `serving`, `statements`, `stop`.

Servers go to the background, as they would in terminals or under a supervisor of their own; the next command waits until
they serve. Where a command or a configuration leaves a port to its default, it gets the one that stands for it.
"""

import json
import os
import re
import signal
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request

STATE = os.environ.get("DOCS_PAGE", "")
DEFAULTS = [
    ("org.neo4j.server.webserver.port", 7474),
    ("org.neo4j.server.webserver.https.port", 7473),
    ("online_backup_port", 6362),
]

# Subcommands of `martlet cluster` that ask a running member.
TOLD_BY_A_MEMBER = ("status", "switch-master", "checksums", "remove-member", "upgrade-check")
# With these the shell prints into a file what it would show at a wide terminal.
AS_AT_A_TERMINAL = ("--format", "verbose", "--cypher-shell")


def state():
    with open(os.path.join(STATE, "state.json")) as file:
        return json.load(file)


def port(number):
    return state()["ports"][str(number)]


def records(kind="processes", directory=None):
    """What runs in the background: `processes`, or the directories of `clusters`."""
    path = os.path.join(directory or STATE, kind)
    if not os.path.exists(path):
        return []
    with open(path) as file:
        return [json.loads(line) for line in file]


def note(kind, record):
    with open(os.path.join(STATE, kind), "a") as file:
        file.write(json.dumps(record) + "\n")


def runs(pid):
    """Whether the process is there and no zombie, which nobody may have buried."""
    try:
        with open(f"/proc/{pid}/stat") as file:
            return file.read().rsplit(")", 1)[1].split()[0] not in "ZX"
    except OSError:
        return False


def background(program, arguments, serves):
    """Returns once the process works, or its exit code when it ends before."""
    log = os.path.join(STATE, f"log.{os.getpid()}")
    with open(log, "wb") as output:
        started = subprocess.Popen(
            [program, *arguments], stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True
        )
    record = {"pid": started.pid, "log": log, "name": " ".join(arguments), "serves": serves}
    while started.poll() is None:
        if is_serving(record) or re.search(r"^\d{4}-", read(log), re.MULTILINE):
            note("processes", record)
            return 0
        time.sleep(0.02)
    print(read(log), end="")
    return started.returncode


def read(path):
    with open(path, errors="replace") as file:
        return file.read()


def is_serving(record):
    if record["serves"] == "following":
        return "Z following " in read(record["log"])
    if record["serves"] == "ready":
        return any(line.startswith("ready ") for line in read(record["log"]).split("\n"))
    for host, number in record["serves"]:
        with socket.socket() as probe:
            if probe.connect_ex((host, number)) != 0:
                return False
    return True


def serving():
    """Waits until everything in the background serves. What has been stopped is not waited for."""
    for record in records():
        deadline = time.monotonic() + 60
        while not is_serving(record) and not os.path.exists(f"{record['log']}.stopped"):
            if not runs(record["pid"]) or time.monotonic() > deadline:
                print(f"{record['name']} does not serve:\n{read(record['log'])[-1500:]}", file=sys.stderr)
                return 1
            time.sleep(0.05)
    return 0


def stop(names):
    """Ends those whose command lines have one of the names, all without names, as a supervisor would; `-9` kills them."""
    wanted = signal.SIGKILL if "-9" in names else signal.SIGTERM
    names = [name for name in names if name != "-9"]
    for record in records():
        if names and not any(name in record["name"] for name in names):
            continue
        open(f"{record['log']}.stopped", "w").close()
        if runs(record["pid"]):
            os.kill(record["pid"], wanted)
    for record in records():
        while os.path.exists(f"{record['log']}.stopped") and runs(record["pid"]):
            time.sleep(0.05)
    return 0


def missing_defaults(arguments):
    """Settings for the ports that neither the configuration nor the command line names."""
    text = "\n".join(arguments)
    if "--config" in arguments[:-1]:
        try:
            with open(arguments[arguments.index("--config") + 1]) as file:
                text += "\n" + file.read()
        except OSError:
            pass  # The program says it better.
    settings = []
    for key, number in DEFAULTS:
        if not re.search(rf"^{re.escape(key)} *[=:]", text, re.MULTILINE):
            # Several members may be at one address, and only the first would get the usual port of HTTPS.
            is_shared = number == 7473 and "database.mode=HA" in text
            settings += ["--set", f"{key}={0 if is_shared else port(number)}"]
    if "bolt.listen_address" not in text:
        settings += ["--set", "server.bolt.listen_address=:0"]
    return settings


def lay_out_ports(arguments):
    """`martlet cluster run` takes the ports that it finds in its directory."""
    value = lambda name, default: arguments[arguments.index(name) + 1] if name in arguments else default
    directory, count = value("--dir", "run/cluster"), int(value("--members", "3"))
    note("clusters", os.path.abspath(directory))
    if os.path.exists(f"{directory}/ports") or "--free-ports" in arguments:
        return
    os.makedirs(directory, exist_ok=True)
    ports = [port(first + index) for index in range(count) for first in (7474, 5001, 6001, 6362)]
    with open(f"{directory}/ports", "w") as file:
        file.write(" ".join(str(one) for one in [*ports, port(7480), port(7481)]))
    with open(f"{directory}/bolt-ports", "w") as file:
        file.write(" ".join(str(port(one)) for one in [7687, 7686, *range(7688, 7687 + count)]))


def usual_bolt_address() -> str:
    """What stands for the shell's default: a local cluster's HAProxy, or the port that the kernel has chosen for a server."""
    if is_serving({"serves": [("127.0.0.1", port(7687))]}):
        return f"bolt://127.0.0.1:{port(7687)}"
    with urllib.request.urlopen(f"http://127.0.0.1:{port(7474)}/", timeout=30) as discovery:
        return str(json.load(discovery)["bolt_direct"])


def follow(program: str, arguments: list[str]) -> int:
    """`martlet backup --follow` does not end. Returns once it follows a master, and prints what it has said until then."""
    status: int = background(program, arguments, "following") or serving()
    if status == 0:
        print(read(records()[-1]["log"]), end="")
    return status


def martlet(arguments):
    program = state()["program"]
    command = arguments[:2]
    if command[1:] == ["console"]:
        settings = missing_defaults(arguments) if command[0] == "server" else []
        return background(program, arguments + settings, "ready")
    if "--help" not in arguments and serving() != 0:
        return 1
    if command[:1] == ["shell"] and state()["is_transcript"]:
        arguments = [*arguments, *AS_AT_A_TERMINAL]
    if command == ["server", "health"]:
        arguments = arguments + missing_defaults(arguments)
    elif command == ["cluster", "run"]:
        lay_out_ports(arguments)
        arguments = arguments if "--detach" in arguments else [*arguments, "--detach"]
    elif command[:1] == ["cluster"] and command[1] in TOLD_BY_A_MEMBER:
        if "--from" not in arguments:
            arguments = [*arguments, "--from", f"127.0.0.1:{port(7474)}"]
    elif command == ["shell", "-c"]:
        os.environ["NEO4J_URI"] = usual_bolt_address()
    elif command[:1] == ["backup"]:
        arguments = [
            re.sub(r"(?<=[/,])([\w.-]+)(?=,|$)", rf"\1:{port(6362)}", one) if "://" in one else one for one in arguments
        ]
        if "--follow" in arguments:
            return follow(program, arguments)
    sys.stdout.flush()
    # The program must find the real HAProxy: it watches the process that it starts, and our stand-in ends at once.
    os.execve(program, ["martlet", *arguments], {**os.environ, "PATH": state()["path"]})


def haproxy(arguments):
    program = state()["haproxy"]
    if "-c" in arguments:
        os.execv(program, ["haproxy", *arguments])
    with open(arguments[arguments.index("-f") + 1]) as file:
        serves = [
            (host, int(number)) for host, number in re.findall(r"^\s*bind ([\d.]+):(\d+)", file.read(), re.MULTILINE)
        ]
    return background(program, arguments, serves)


def curl(arguments):
    """An answer that is an error is a failure."""
    if serving() != 0:
        return 1
    os.execv(state()["curl"], ["curl", "--fail-with-body", *arguments])


def make(arguments):
    """`cluster` and `stop`: the commands of the real Makefile, but those that build."""
    planned = subprocess.run(
        [state()["make"], "--no-print-directory", "-n", "-f", state()["makefile"], *arguments],
        capture_output=True,
        text=True,
    )
    if planned.returncode != 0:
        sys.stderr.write(planned.stderr)
        return planned.returncode
    lines = [line for line in planned.stdout.split("\n") if line.startswith(".build/release/martlet ")]
    if not lines:
        print(f"make {' '.join(arguments)}: only targets that run the program can be tried here", file=sys.stderr)
        return 1
    return subprocess.run(["bash", "-ec", "\n".join(lines)]).returncode


def statements(arguments):
    """Sends the statements of a block, which end with `;`, to the page's server, and prints the answers."""
    if serving():
        return 1
    script = read(os.path.join(STATE, f"statements.{arguments[0]}"))
    if state()["is_transcript"]:
        return martlet(["shell", "-c", script])
    for text in re.split(r";\s*$", script, flags=re.MULTILINE):
        if not text.strip():
            continue
        request = urllib.request.Request(
            f"http://127.0.0.1:{port(7474)}/db/data/cypher",
            json.dumps({"query": text.strip()}).encode(),
            {"Content-Type": "application/json"},
        )
        try:
            with urllib.request.urlopen(request, timeout=30) as answer:
                print(answer.read().decode())
        except urllib.error.HTTPError as error:
            print(f"{text.strip()}\n{error.read().decode()}", file=sys.stderr)
            return 1
    return 0


def main(name, arguments):
    if name == "serving":
        return serving()
    commands = (curl, haproxy, make, martlet, statements, stop)
    return {command.__name__: command for command in commands}[name](arguments)
