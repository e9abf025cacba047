"""One container."""

import os
import shutil
import signal
import subprocess

from harness import until

from .engine import IMAGE, PASSWORD, SECRETS, Container

# Those of the last image that had no defaults of its own.
EARLIER_VARIABLES = {
    "MARTLET_ORG_NEO4J_SERVER_DATABASE_LOCATION": "/data/graph.db",
    "MARTLET_ORG_NEO4J_SERVER_WEBSERVER_ADDRESS": "0.0.0.0",
}
OPEN = {"environment": {"NEO4J_AUTH": "none"}}
COUNT = "CREATE (:N) WITH 1 AS one MATCH (n:N) RETURN count(n)"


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
    (directory / "named/people.csv").write_text("name:ID\nAda\n")
    steps = [
        "neo4j-admin dbms set-initial-password 'correct horse'",
        "neo4j-admin database import full --nodes=Person=/data/people.csv --overwrite-destination neo4j",
        "exec /startup/docker-entrypoint.sh neo4j",
    ]
    script = " && ".join(steps)
    service = {"environment": {}, "mounts": {"/data": directory / "named"}, "user": "neo4j"}
    server = Container(net, 5, directory / "user", service | {"command": ["sh", "-c", script]})
    server.until_started()
    question = "MATCH (p:Person) RETURN p.name"
    assert "Ada" in server.run("/var/lib/neo4j/bin/cypher-shell", "-u", "neo4j", "-p", PASSWORD, question)
    server.stop()


# Where a compose file for Neo4j may have its volume, and what it says to have the data there.
LAYOUTS = [
    ("/data", {}),
    ("/var/lib/neo4j/data", {}),
    ("/data/databases", {}),
    ("/data/databases/graph.db", {}),
    ("/data/graph.db", {}),
    ("/var/lib/neo4j", {}),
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
            assert server.ask(COUNT) == [str(count)], target
            server.stop()


def check_upgrades(net, directory):
    """The earlier image had its store at /data in every layout, without logins. An upgrade keeps that volume."""
    for number, (target, variables) in enumerate(LAYOUTS):
        if target == "/data/graph.db":
            continue
        place = directory / f"upgrade{number}"
        service = {"environment": variables, "mounts": {target: place / "volume"}}
        earlier = {"environment": variables | EARLIER_VARIABLES, "command": ["earlier", "server", "console"]}
        for count, image in enumerate([service | earlier, service], 1):
            server = Container(net, 5, place, image)
            server.until_started()
            assert server.ask(COUNT) == [str(count)], target
            server.stop()
        assert ("the store stays in /data/graph.db" in server.log.read_text()) == (target != "/data")


def owners(directory):
    return {path.lstat().st_uid for path in [directory, *directory.rglob("*")]}


def private(directory, owner, files):
    directory.mkdir(parents=True, mode=0o700)
    for name, text in files.items():
        (directory / name).touch(0o600)
        (directory / name).write_text(text)
    subprocess.run(["chown", "-R", f"{owner}:{owner}", directory], check=True)
    return directory


def check_owners(net, directory):
    """No container takes the files of a running server, and each start finds a store that it can write."""
    data = private(directory / "owners/data", 1000, {})
    service = OPEN | {"mounts": {"/data": data}}
    server = Container(net, 5, directory / "owners/first", service | {"user": 1000}).until_started()
    assert server.ask(COUNT) == ["1"]
    (data / "graph.db.foreign").touch()
    other = Container(net, 4, directory / "owners/second", service | {"command": ["id", "-u"]})
    assert other.ended(0) == "1000\n" and owners(data) == {0, 1000}
    server.stop()

    server = Container(net, 5, directory / "owners/third", service).until_started()
    assert server.ask(COUNT) == ["2"] and owners(data) == {1000}
    server.stop()

    # As after a restore by `docker exec`.
    subprocess.run(["chown", "-R", "0:0", data / "graph.db"], check=True)
    service["mounts"]["/data/extra:ro"] = private(directory / "owners/extra", 0, {"file": ""})
    server = Container(net, 5, directory / "owners/fourth", service).until_started()
    assert server.ask(COUNT) == ["3"] and owners(data / "graph.db") == {10001}
    assert "entrypoint: gives /data" in server.log.read_text()
    server.stop()


def check_private_inputs(net, directory):
    """Neo4j's image leaves these to its own user."""
    place = directory / "inputs"
    cases = [
        ({"/var/lib/neo4j/conf": private(place / "conf", 7474, {"neo4j.conf": "dbms.read_only=true"})}, {}, 7474),
        ({"/import": private(place / "import", 7474, {"a.csv": "7\n"})}, {}, 7474),
        ({"/auth": private(place / "auth", 1234, {"line": "none"})}, {"NEO4J_AUTH_FILE": "/auth/line"}, 1234),
    ]
    for number, (mounts, variables, user) in enumerate(cases):
        service = {"environment": OPEN["environment"] | variables, "mounts": mounts}
        if "/var/lib/neo4j/conf" in mounts:
            service["command"] = ["server", "config", "--dump"]
            assert "\nread_only=true" in Container(net, 5, place / "dump", service).ended(0)
            refusal = Container(net, 5, place / "refused", service | {"user": 10001}).ended(2)
            assert "belongs to user 7474" in refusal
            continue
        server = Container(net, 5, place / str(number), service).until_started()
        assert owners(server.mounts["/data"]) == {user}
        if "/import" in mounts:
            assert server.ask("LOAD CSV FROM 'file:///a.csv' AS row RETURN toInteger(row[0]) AS n") == ["7"]
        server.stop()

    service = OPEN | {
        "user": 10001,
        "mounts": {"/import": place / "import", "/data": private(place / "own", 10001, {})},
    }
    server = Container(net, 5, place / "closed", service).until_started()
    loading = "cypher-shell \"LOAD CSV FROM 'file:///a.csv' AS row RETURN row\" || true"
    assert "may not enter the import directory" in server.run("sh", "-c", loading)
    server.stop()
    powerless = Container(
        net, 5, place / "powerless", {"launcher": ["setpriv", "--bounding-set=-all", "--inh-caps=-all"]}
    )
    assert "--user 10001" in powerless.ended(2)


def check_process(net, directory):
    """Orphans are reaped, the health check finds a port of the command line, and a store outside of the volumes is named."""
    settings = ["org.neo4j.server.webserver.port=8080", "org.neo4j.server.database.location=/tmp/graph.db"]
    command = ["server", "console", *(f"--set={one}" for one in settings)]
    server = Container(net, 5, directory / "process", OPEN | {"command": command}).until_started()
    assert "/tmp/graph.db is in no volume" in server.log.read_text()
    orphan = server.run("sh", "-c", "sleep 0.1 >/dev/null 2>&1 & echo $!").strip()
    until("the orphan is reaped", lambda: orphan not in server.run("ls", "/proc").split(), 20)
    server.signal(signal.SIGQUIT)
    assert server.ask(COUNT) == ["1"]
    server.stop()


def check_target_neo4j(net, directory):
    import neo4j

    server = Container(net, 5, directory / "target", OPEN | {"target": "neo4j"}).until_started()
    server.run("wget", "-q", "http://localhost:7474")
    assert not list(server.mounts["/data"].glob("index.html*"))
    assert "\nmartlet.compatibility=neo4j" in server.run("martlet", "server", "config", "--dump")
    transaction = neo4j.GraphDatabase.driver(f"bolt://{server.address}").session().begin_transaction()
    transaction.run("CREATE ()").consume()
    server.stop(seconds=10)
