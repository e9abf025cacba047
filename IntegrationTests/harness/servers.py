"""What the scripts that run clients share: a server of their own, and a Python that has the clients."""

import base64
import http.client
import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PROGRAM = os.path.abspath(os.environ.get("MARTLET_PROGRAM") or os.path.join(ROOT, ".build", "release", "martlet"))
# Clients bring a hundred packages with them, which pip needs minutes for.
INSTALLER = ["uv==0.13.15", "setuptools==83.0.0"]
# Packages that are not named themselves are those of this day.
DAY = "2026-12-20"


def _run(*words, **environment):
    outcome = subprocess.run(words, capture_output=True, text=True, env=dict(os.environ, **environment))
    if outcome.returncode != 0:
        sys.exit(f"{' '.join(words)}:\n{outcome.stdout[-2000:]}{outcome.stderr[-4000:]}")


def installer():
    """The path of the program that installs packages, in a place of its own."""
    place = os.path.join(ROOT, ".build", "installer")
    program, stamp = os.path.join(place, "bin", "uv"), os.path.join(place, "packages")
    if not os.path.exists(stamp) or open(stamp).read() != "\n".join(INSTALLER):
        _run(sys.executable, "-m", "venv", "--clear", place)
        _run(os.path.join(place, "bin", "python"), "-m", "pip", "install", "-q", *INSTALLER)
        with open(stamp, "w") as file:
            file.write("\n".join(INSTALLER))
    return program


def python_with(packages, place):
    """The Python in `place`, below .build, that has exactly these packages and what they need."""
    place = os.path.join(ROOT, ".build", place)
    python, stamp = os.path.join(place, "bin", "python"), os.path.join(place, "packages")
    wanted = "\n".join([DAY, *packages])
    if os.path.exists(stamp) and open(stamp).read() == wanted:
        return python
    uv, cache = installer(), os.path.join(ROOT, ".build", "installer", "cache")
    _run(uv, "venv", "-q", "--clear", "--python", sys.executable, place, UV_CACHE_DIR=cache)
    words = ["pip", "install", "-q", "--python", python, "--exclude-newer", DAY, *packages]
    _run(uv, *words, UV_CACHE_DIR=cache)
    with open(stamp, "w") as file:
        file.write(wanted)
    return python


def run_tests(python, suite, *words, **environment):
    """Runs a directory of Tests/Clients by pytest. Returns how many tests passed and failed."""
    usual = {"MARTLET_PROGRAM": PROGRAM, "PYTHONDONTWRITEBYTECODE": "1", "PYTHONPATH": os.path.join(ROOT, "tools")}
    tests = os.path.join(ROOT, "Tests", "Clients", suite)
    outcome = subprocess.run(
        [python, "-m", "pytest", "-q", "-rf", "--tb=short", "-p", "no:cacheprovider", "--no-header", tests, *words],
        capture_output=True,
        text=True,
        timeout=1500,
        cwd=os.path.join(ROOT, ".build"),
        env=os.environ | usual | environment,
    )
    counts = {word: int(count) for count, word in re.findall(r"(\d+) (passed|failed|error)", outcome.stdout[-200:])}
    passed, failed = counts.get("passed", 0), counts.get("failed", 0) + counts.get("error", 0)
    if outcome.returncode != 0 or not passed:
        failed = failed or 1
    if failed or words:
        print(outcome.stdout[-12000:] + outcome.stderr[-2000:])
    return passed, failed


class Server:
    """One server at ports that the kernel chooses: `url` is that of HTTP, `bolt` the host and port of Bolt."""

    def __init__(self, program, *settings):
        self.directory = tempfile.TemporaryDirectory(prefix="martlet-clients.")
        words = [program, "server", "console"]
        for setting in [
            "org.neo4j.server.database.location=" + os.path.join(self.directory.name, "graph.db"),
            "org.neo4j.server.webserver.port=0",
            "online_backup_port=0",
            *settings,
        ]:
            words += ["--set", setting]
        self.process = subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        lines = []
        for line in self.process.stdout:
            lines.append(line)
            if line.startswith("ready "):
                break
        self.said = "".join(lines)
        url = re.search(r"^ready (http://\S+)", self.said, re.M)
        if not url:
            sys.exit("the server does not start:\n" + self.said)
        self.url = url.group(1).rstrip("/")
        # A full pipe would hold it up.
        threading.Thread(target=self.process.stdout.read, daemon=True).start()

    @property
    def bolt(self):
        address = re.search(r"Bolt listens address=\"?([^ \"\n]+)", self.said)
        return address.group(1) if address else sys.exit("the server has no Bolt:\n" + self.said)

    def stop(self):
        """Ends it; a server that does not end as it should is a failure."""
        self.process.terminate()
        code = self.process.wait(timeout=60)
        self.directory.cleanup()
        if code != 0:
            sys.exit(f"the server ended with {code}")


_held = []


def free_ports(count):
    """Ports that the kernel has chosen. They stay bound, so it gives them to nobody else, but a server can listen there."""
    for _ in range(count):
        _held.append(socket.socket())
        _held[-1].setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        _held[-1].bind(("127.0.0.1", 0))
    return [one.getsockname()[1] for one in _held[-count:]]


def until(what, find, seconds=120):
    """The first result of `find` that is true."""
    deadline = time.monotonic() + seconds
    while not (found := find()):
        assert time.monotonic() < deadline, f"waited {seconds} s in vain until {what}"
        time.sleep(0.01)
    return found


def basic(name, password):
    """The value of the header Authorization."""
    return "Basic " + base64.b64encode(f"{name}:{password}".encode()).decode()


class Connection(http.client.HTTPConnection):
    """A kept connection of one user."""

    def __init__(self, port, authorization=None, timeout=60):
        super().__init__("127.0.0.1", port, timeout=timeout)
        self.fields = {"Content-Type": "application/json"} | ({"Authorization": authorization} if authorization else {})

    def ask(self, path, body=None, method=None):
        """Status and text of the answer; status 0 without one."""
        try:
            data = None if body is None else json.dumps(body).encode()
            self.request(method or ("POST" if data else "GET"), path, data, self.fields)
            answer = self.getresponse()
            return answer.status, answer.read().decode()
        except (OSError, http.client.HTTPException) as error:
            self.close()
            return 0, str(error)

    def cypher(self, text, **parameters):
        return self.ask("/db/data/cypher", {"query": "CYPHER 9 " + text, "params": parameters})

    def rows(self, text, **parameters):
        status, answer = self.cypher(text, **parameters)
        assert status == 200, answer
        return json.loads(answer)["data"]


class Instance:
    """A server with a directory of its own, which can be ended and started again at the same ports.

    With a password its clients log on, and `connect` does so as neo4j.
    """

    def __init__(self, program, directory, settings=(), password=None):
        os.makedirs(directory, exist_ok=True)
        self.program, self.directory, self.password, self.process = program, directory, password, None
        self.store, self.file = f"{directory}/graph.db", f"{directory}/martlet.properties"
        self.http, self.https, self.bolt, self.backup = free_ports(4)
        self.settings = {
            "org.neo4j.server.database.location": self.store,
            "org.neo4j.server.webserver.port": self.http,
            "org.neo4j.server.webserver.https.port": self.https,
            "server.bolt.listen_address": f":{self.bolt}",
            "online_backup_port": self.backup,
            "dbms.security.auth_enabled": "true" if password else "false",
        }
        self.configure(settings)
        if password:
            words = [program, "admin", "set-initial-password", "--config", self.file]
            subprocess.run(words, input=password, text=True, check=True)

    def configure(self, settings):
        self.settings.update(settings)
        with open(self.file, "w") as file:
            file.writelines(f"{key}={value}\n" for key, value in self.settings.items())

    def start(self):
        with open(f"{self.directory}/console.log", "a") as log:
            self.ready_count = self.log().count("ready http")
            words = [self.program, "server", "console", "--config", self.file]
            self.process = subprocess.Popen(words, stdout=log, stderr=log)
        return self

    def ready(self):
        until(
            "it is ready", lambda: self.process.poll() is not None or self.log().count("ready http") > self.ready_count
        )
        assert self.process.poll() is None, self.log()
        return self

    def end(self, signal_number=signal.SIGTERM):
        if self.process:
            self.process.send_signal(signal_number)
            self.process.wait(120)

    def log(self):
        with open(f"{self.directory}/console.log") as file:
            return file.read()

    def connect(self, authorization=None):
        return Connection(self.http, authorization or self.password and basic("neo4j", self.password))

    def __enter__(self):
        return self.start().ready()

    def __exit__(self, *_):
        self.end()


class Members(list):
    """Three instances that are a cluster. With a password, their processes share a secret."""

    def __init__(self, program, directory, settings=(), password=None):
        addresses = [f"127.0.0.1:{port}" for port in free_ports(6)]
        common = {"org.neo4j.server.database.mode": "HA", "ha.coordinators": ",".join(addresses[:3]), **dict(settings)}
        if password:
            self.secret = common["martlet.security.secret_file"] = f"{directory}/cluster.secret"
            with open(self.secret, "w") as file:
                file.write(os.urandom(24).hex())
        for index in range(3):
            own = {"ha.server_id": index + 1, "ha.coordinator": addresses[index], "ha.server": addresses[3 + index]}
            self.append(Instance(program, f"{directory}/member{index + 1}", common | own, password))

    def master(self):
        masters = lambda: [one for one in self if Connection(one.http).ask("/hastatus/master")[0] == 200]
        return until("one is master", masters)[0]

    def whole(self):
        """Waits until every member serves and counts."""
        for member in self:
            member.ready()
        counted = lambda: json.loads(self.master().connect().ask("/hastatus")[1]).get("sync_set", [])
        until("all count", lambda: len(counted()) == len(self))
        return self

    def __enter__(self):
        try:
            for member in self:
                member.start()
            return self.whole()
        except BaseException:
            self.__exit__()
            raise

    def __exit__(self, *_):
        for member in self:
            member.end(signal.SIGKILL)
