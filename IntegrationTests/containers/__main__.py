"""Runs the Dockerfile's last stage in a bare Debian tree, and compose.yaml with a network namespace for each container.

    IntegrationTests/run containers

It needs root and debootstrap. The program comes from this build, not from the Dockerfile's first stage.
"""

import json
import lzma
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from faults import network
from harness import PROGRAM, ROOT, until
from harness.environments import enter, python_for

sys.path.insert(0, f"{ROOT}/docker")
from processes.image import parse_dockerfile
from processes.trying import request
from processes.yaml import parse_yaml

STEPS = [step[1:] for step in parse_dockerfile(f"{ROOT}/docker/Dockerfile")]
STEPS = STEPS[max(index for index, step in enumerate(STEPS) if step[0] == "FROM") :]
IMAGE = Path(ROOT, ".build", "image")
PASSWORD = "correct horse"
SECRETS = {"auth": f"neo4j/{PASSWORD}", "cluster": os.urandom(32).hex()}
# The program of the last image that had no defaults of its own, and that image's variables.
EARLIER_PROGRAM = Path(ROOT, "../shared/released/761cf1cc/martlet.xz")
EARLIER_VARIABLES = {
    "MARTLET_ORG_NEO4J_SERVER_DATABASE_LOCATION": "/data/graph.db",
    "MARTLET_ORG_NEO4J_SERVER_WEBSERVER_ADDRESS": "0.0.0.0",
}
PATH = "/usr/local/bin:/usr/sbin:/usr/bin"


def build():
    subprocess.run([f"{ROOT}/IntegrationTests/run", "package", "system"], check=True)
    shutil.rmtree(IMAGE, ignore_errors=True)
    shutil.unpack_archive(f"{ROOT}/.build/debian-12.tar", IMAGE)
    for instruction, rest in STEPS:
        if instruction == "RUN":
            subprocess.run(chroot({}, "sh", "-ec", rest), check=True, stdout=subprocess.DEVNULL, env={"PATH": PATH})
        elif instruction == "COPY" and rest.startswith("--from=build /out/copyright "):
            subprocess.run([f"{ROOT}/tools/generate/licences", "--to", f"{IMAGE}{rest.split()[-1]}"], check=True)
        elif instruction == "COPY":
            *sources, target = rest.split()
            for source in [PROGRAM] if sources[0] == "--from=build" else sources:
                shutil.copy(Path(ROOT, source), f"{IMAGE}{target}")
    (IMAGE / "run/secrets").mkdir()
    if EARLIER_PROGRAM.exists():
        (IMAGE / "usr/local/bin/earlier").write_bytes(lzma.decompress(EARLIER_PROGRAM.read_bytes()))
        (IMAGE / "usr/local/bin/earlier").chmod(0o755)


def chroot(mounts, *words):
    script = [
        f"mkdir -p '{IMAGE}{target}'; mount --rbind '{source}' '{IMAGE}{target}'"
        for target, source in ({"/dev": "/dev", "/proc": "/proc"} | mounts).items()
    ]
    return ["unshare", "--mount", "sh", "-ec", "; ".join([*script, 'exec chroot "$0" "$@"']), IMAGE, *words]


class Container:
    def __init__(self, net, number, directory, service):
        self.address, self.log = net.address(number), directory / "log"
        self.mounts = {target: directory / target[1:] for target in ("/data", "/logs", "/import", "/run/secrets")}
        self.mounts |= service.get("mounts", {})
        for path in self.mounts.values():
            path.mkdir(parents=True, exist_ok=True)
        for name in service.get("secrets", []):
            (self.mounts["/run/secrets"] / name).write_text(SECRETS[name])
        self.words = net.words(number) + chroot(self.mounts, "env", "-C", dict(STEPS)["WORKDIR"])
        self.variables = (
            dict(rest.split("=", 1) for name, rest in STEPS if name == "ENV") | {"PATH": PATH} | service["environment"]
        )
        command = json.loads(dict(STEPS)["ENTRYPOINT"]) + service.get("command", json.loads(dict(STEPS)["CMD"]))
        if "user" in service:
            command = [
                "setpriv",
                f"--reuid={service['user']}",
                f"--regid={service['user']}",
                "--clear-groups",
                *command,
            ]
        with open(self.log, "w") as log:
            self.process = subprocess.Popen(self.words + command, env=self.variables, stdout=log, stderr=log)

    def run(self, *words):
        return subprocess.check_output([*self.words, *words], env=self.variables, text=True)

    def until_started(self):
        """By the line that Testcontainers waits for."""
        until(
            "it has started",
            lambda: "Bolt enabled on 0.0.0.0:7687.\n" in self.log.read_text() or self.process.poll() is not None,
        )
        assert self.process.poll() is None, self.log.read_text()
        self.run(*json.loads(dict(STEPS)["HEALTHCHECK"].partition("CMD ")[2]))

    def stop(self):
        self.process.terminate()
        assert self.process.wait(60) == 0

    def ask(self, statement):
        return self.run("cypher-shell", "--format", "plain", statement).split()[1:]


def check_single(net, directory):
    licences = (IMAGE / "usr/share/doc/martlet/copyright").read_text()
    assert "swift-nio (LICENSE.txt)" in licences and "Libraries of the web page" in licences
    variables = {"NEO4J_AUTH": SECRETS["auth"], "NEO4J_PLUGINS": '["apoc"]', "NEO4J_dbms_logs_http_enabled": "true"}
    server = Container(net, 5, directory / "single", {"environment": variables})
    server.until_started()
    (server.mounts["/import"] / "zones.csv").write_text("Asia/Tokyo\n")
    query = "LOAD CSV FROM 'file:///zones.csv' AS row RETURN datetime({timezone: row[0]}).offset"
    assert "+09:00" in server.run("cypher-shell", "-u", "neo4j", "-p", PASSWORD, query)
    server.run("wget", "-q", "--spider", "http://localhost:7474")
    server.run("test", "-s", "/etc/ssl/certs/ca-certificates.crt", "-a", "-e", "/logs/http.log")
    assert (server.mounts["/data"] / "graph.db").stat().st_uid == 10001
    server.run("neo4j", "status")
    server.stop()


def check_commands(net, directory):
    """Other programs run as they are, and Neo4j's user can serve."""
    (directory / "script").mkdir()
    (directory / "script/close.sh").write_text("export NEO4J_dbms_read__only=true\n")
    service = {
        "environment": {"EXTENSION_SCRIPT": "/scripts/close.sh"},
        "mounts": {"/scripts": directory / "script"},
        "command": ["/bin/bash", "-c", "id -un; martlet server config --dump; neo4j status || echo down"],
    }
    shell = Container(net, 5, directory / "commands", service)
    assert shell.process.wait(60) == 0
    assert {"martlet", "read_only=true", "down"} <= set(shell.log.read_text().split()), shell.log.read_text()

    # As a named volume, which has the mode of the image's directory.
    shutil.copytree(IMAGE / "data", directory / "named")
    script = "neo4j-admin dbms set-initial-password 'correct horse' && exec /startup/docker-entrypoint.sh neo4j"
    service = {"environment": {}, "mounts": {"/data": directory / "named"}, "user": "neo4j"}
    server = Container(net, 5, directory / "user", service | {"command": ["sh", "-c", script]})
    server.until_started()
    server.run("/var/lib/neo4j/bin/cypher-shell", "-u", "neo4j", "-p", PASSWORD, "RETURN 1")
    server.stop()


# Where a compose file for Neo4j may have its volume, and what it says to have the data there.
LAYOUTS = [
    ("/data", {}),
    ("/var/lib/neo4j/data", {}),
    ("/data/databases", {}),
    ("/graph", {"NEO4J_server_directories_data": "/graph"}),
]


def check_volumes(net, directory):
    """The data outlives a container, and with it the anonymous volume at /data."""
    for number, (target, variables) in enumerate(LAYOUTS):
        volume = directory / f"volume{number}"
        volume.mkdir()
        # The entry point knows only the usual places.
        if variables:
            os.chown(volume, 10001, 10001)
        service = {"environment": variables | {"NEO4J_AUTH": "none"}, "mounts": {target: volume}}
        for count in (1, 2):
            server = Container(net, 5, directory / f"layout{number}.{count}", service)
            server.until_started()
            assert server.ask("CREATE (:N) WITH 1 AS one MATCH (n:N) RETURN count(n)") == [str(count)], target
            server.stop()


def check_upgrades(net, directory):
    """The earlier image had its store at /data in every layout, without logins. An upgrade keeps that volume."""
    for number, (target, variables) in enumerate(LAYOUTS):
        place = directory / f"upgrade{number}"
        service = {"environment": variables, "mounts": {target: place / "volume"}}
        earlier = {"environment": variables | EARLIER_VARIABLES, "command": ["earlier", "server", "console"]}
        for count, image in enumerate([service | earlier, service], 1):
            server = Container(net, 5, place, image)
            server.until_started()
            assert server.ask("CREATE (:N) WITH 1 AS one MATCH (n:N) RETURN count(n)") == [str(count)], target
            server.stop()
        assert ("the store stays in /data/graph.db" in server.log.read_text()) == (target != "/data")


def check_compose(net, directory):
    import neo4j

    services = parse_yaml(Path(ROOT, "docker/compose.yaml").read_text(), "compose.yaml")["services"]
    members = [Container(net, n, directory / f"member{n}", services[f"member{n}"]) for n in (1, 2, 3)]
    for member in members:
        member.until_started()
    # No name server runs here.
    text = Path(ROOT, "docker/haproxy.cfg").read_text().replace("default-server resolvers engine", "default-server")
    (directory / "haproxy.cfg").write_text(text)
    script = f"mount --bind '{IMAGE}/etc/hosts' /etc/hosts; exec haproxy -q -db -f '{directory}/haproxy.cfg'"
    subprocess.Popen([*net.words(4), "unshare", "--mount", "sh", "-ec", script])
    status = lambda: request(f"{net.address(4)}:7480", "/hastatus", password=PASSWORD)
    until("all members count", lambda: (answer := status())[0] == 200 and len(json.loads(answer[1])["sync_set"]) == 3)

    # The driver cannot resolve the members' names.
    with neo4j.GraphDatabase.driver(f"neo4j://{net.address(4)}:7687", auth=("neo4j", PASSWORD)) as driver:
        for key in range(200):
            driver.execute_query("MERGE (:W {key: $key})", key=key)
            if key == 100:
                next(
                    one for one in members if request(f"{one.address}:7474", "/hastatus/master")[0] == 200
                ).process.kill()
        assert driver.execute_query("MATCH (n) RETURN count(n)", routing_="r").records[0][0] == 200


def main():
    enter(python_for())
    if not network.are_namespaces_here():
        if os.geteuid() == 0:
            build()
            network.enter_namespaces()
        return print("containers: 0 passed, 0 failed, 5 skipped")
    net = network.Router()
    for number in range(1, 6):
        net.add(number)
    (IMAGE / "etc/hosts").write_text(
        "127.0.0.1 localhost\n" + "".join(f"{net.address(n)} member{n}\n" for n in (1, 2, 3))
    )
    # All processes end with this one, which is the first of its namespace.
    with tempfile.TemporaryDirectory(prefix="martlet-containers.", ignore_cleanup_errors=True) as directory:
        checks = [check_single, check_commands, check_volumes, *[check_upgrades] * EARLIER_PROGRAM.exists()]
        for check in [*checks, check_compose]:
            check(net, Path(directory))
    print(f"containers: {len(checks) + 1} passed, 0 failed, {0 if EARLIER_PROGRAM.exists() else 1} skipped")


main()
