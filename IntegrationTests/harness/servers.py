"""Servers and clusters as real processes, at ports that the kernel chooses."""

import base64
import contextlib
import http.client
import json
import os
import signal
import socket
import subprocess
import tempfile
import time

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PROGRAM = os.path.abspath(os.environ.get("MARTLET_PROGRAM") or os.path.join(ROOT, ".build", "release", "martlet"))

_held = []


def free_ports(count):
    """Ports that the kernel has chosen. They stay bound, so it gives them to nobody else, but a server can listen there."""
    sockets = [socket.socket() for _ in range(count)]
    for one in sockets:
        one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        one.bind(("127.0.0.1", 0))
    _held.extend(sockets)
    return [one.getsockname()[1] for one in sockets]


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

    # The process's variables; None for those of this process.
    environment = None
    # A command that runs the program in its own process, such as prlimit.
    launcher = ()

    def __init__(self, program, directory, settings=(), password=None):
        os.makedirs(directory, exist_ok=True)
        self.program, self.directory, self.password, self.process = program, directory, password, None
        self.store, self.file = f"{directory}/graph.db", f"{directory}/martlet.properties"
        self.http, self.https, self.bolt, self.backup = free_ports(4)
        self.url, self.bolt_address = f"http://127.0.0.1:{self.http}", f"127.0.0.1:{self.bolt}"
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
            words = [*self.launcher, self.program, "server", "console", "--config", self.file]
            self.process = subprocess.Popen(words, stdout=log, stderr=log, env=self.environment)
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

    def freeze(self) -> None:
        """Returns once every thread stands still. On a busy machine some answer requests for a while after the signal."""
        self.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def log(self):
        with open(f"{self.directory}/console.log", errors="replace") as file:
            return file.read()

    def connect(self, authorization=None):
        return Connection(self.http, authorization or self.password and basic("neo4j", self.password))

    def __enter__(self):
        try:
            return self.start().ready()
        except BaseException:
            self.end(signal.SIGKILL)
            raise

    def __exit__(self, *_):
        self.end()


class Members(list):
    """Instances that are a cluster; the first three have its coordinators. With a password, their processes share a secret."""

    def __init__(self, program, directory, settings=(), password=None, count=3):
        self.coordinators = [f"127.0.0.1:{port}" for port in free_ports(3)]
        common = {"org.neo4j.server.database.mode": "HA", "ha.coordinators": ",".join(self.coordinators)}
        common.update(settings)
        if password:
            self.secret = common["martlet.security.secret_file"] = f"{directory}/cluster.secret"
            with open(self.secret, "w") as file:
                file.write(os.urandom(24).hex())
        self.make = lambda number, own: Instance(program, f"{directory}/member{number}", common | own, password)
        for _ in range(count):
            self.add()

    def add(self):
        """One more member, which is not started yet."""
        number = max((member.settings["ha.server_id"] for member in self), default=0) + 1
        own = {"ha.server_id": number, "ha.server": f"127.0.0.1:{free_ports(1)[0]}"}
        if number <= len(self.coordinators):
            own["ha.coordinator"] = self.coordinators[number - 1]
        self.append(self.make(number, own))
        return self[-1]

    def master(self):
        masters = lambda: [one for one in self if Connection(one.http).ask("/hastatus/master")[0] == 200]
        return until("one is master", masters)[0]

    def slave(self):
        master = self.master()
        return next(member for member in self if member is not master)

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


@contextlib.contextmanager
def temporary(kind, settings=(), password=None, program=PROGRAM):
    """A running `Instance` or `Members` in a temporary directory. A single server must shut down gracefully."""
    with tempfile.TemporaryDirectory(prefix="martlet-test.") as directory:
        with kind(program, directory, settings, password) as running:
            yield running
        assert kind is Members or running.process.returncode == 0, running.log()
