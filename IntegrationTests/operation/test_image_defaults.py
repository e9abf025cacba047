"""The program as the container image runs it. A directory stands for the image's root; IntegrationTests/containers has mounts."""

import contextlib
import os
import signal
import ssl
import subprocess

import pytest
from harness import PROGRAM, Instance, basic

OPEN = {"NEO4J_AUTH": "none"}


class Image(Instance):
    """It keeps to loopback, and to ports of the kernel's choice."""

    def __init__(self, root, variables):
        super().__init__(PROGRAM, str(root))
        own = {key: value for key, value in self.settings.items() if "location" not in key and "auth" not in key}
        own |= {"org.neo4j.server.webserver.address": "127.0.0.1", "martlet.security.password_cost": 10}
        self.settings = {}
        self.configure(own)
        self.environment = os.environ | {"MARTLET_IMAGE_ROOT": str(root)} | variables


@pytest.fixture
def root(tmp_path):
    for name in ("data", "conf", "import", "logs", "var/lib/neo4j/data"):
        (tmp_path / name).mkdir(parents=True)
    return tmp_path


def settings(root, **variables):
    """The effective ones, and the warnings."""
    words = [PROGRAM, "server", "config", "--dump"]
    done = subprocess.run(words, env={"MARTLET_IMAGE_ROOT": str(root), **variables}, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return dict(line.split("  #")[0].split("=", 1) for line in done.stdout.splitlines()) | {"warnings": done.stderr}


def make_store(path, name):
    with Instance(PROGRAM, str(path.parent / "earlier"), {"org.neo4j.server.database.location": path}) as server:
        server.connect().rows("CREATE (:Kept {name: $name})", name=name)


def refusal(root, **variables):
    server = Image(root, variables).start()
    with contextlib.suppress(AssertionError):
        server.ready().end()
    assert server.process.returncode == 2, server.log()
    return server.log()


def test_its_defaults_rank_lowest(root):
    address = "org.neo4j.server.webserver.address"
    found = settings(root)
    assert (found[address], found["server.directories.import"]) == ("0.0.0.0", f"{root}/import")
    assert (found["martlet.http.log.file"], found["warnings"]) == (f"{root}/logs/http.log", "")
    (root / "conf/neo4j.conf").write_text("server.default_listen_address=127.0.0.2\nserver.directories.import=in\n")
    found = settings(root)
    assert (found[address], found["server.directories.import"]) == ("127.0.0.2", f"{root}/var/lib/neo4j/in")
    assert settings(root, NEO4J_dbms_default__listen__address="127.0.0.3")[address] == "127.0.0.3"
    assert "no effect: NEO4J_PLUGINS" in settings(root, NEO4J_PLUGINS='["apoc"]')["warnings"]


def test_variables_may_name_files(root):
    (root / "value").write_text("true\n")
    variables = {"NEO4J_dbms_read__only": "false", "NEO4J_dbms_read__only_FILE": str(root / "value")}
    assert settings(root, **variables)["read_only"] == "true"
    assert "cannot read NEO4J_dbms_read__only_FILE" in refusal(root, NEO4J_dbms_read__only_FILE="/missing")


def test_a_new_store_asks_for_a_password_at_every_start(root):
    for _ in range(2):
        with Image(root, {}) as server:
            assert server.connect().cypher("RETURN 1")[0] == 401
    assert (root / "data/graph.db.password").exists() and "Started." in server.log()
    with Image(root, OPEN) as server:
        assert server.connect().cypher("RETURN 1")[0] == 200


def test_an_earlier_store_stays_open_until_its_configuration_closes_it(root):
    make_store(root / "data/graph.db", "earlier")
    with Image(root, {}) as server:
        assert server.connect().rows("MATCH (n:Kept) RETURN n.name") == [["earlier"]]
    (root / "conf/neo4j.conf").write_text("dbms.security.auth_enabled=true\n")
    assert settings(root)["dbms.security.auth_enabled"] == "true"
    assert settings(root, **OPEN)["dbms.security.auth_enabled"] == "false"


def test_a_short_password_needs_its_setting(root):
    assert "at least 8" in refusal(root, NEO4J_AUTH="neo4j/test")
    with Image(
        root, {"NEO4J_AUTH": "neo4j/test", "NEO4J_dbms_security_auth__minimum__password__length": "4"}
    ) as server:
        assert server.connect(basic("neo4j", "test")).cypher("RETURN 1")[0] == 200


def test_an_existing_store_wins_and_two_stop_the_start(root):
    location = "org.neo4j.server.database.location"
    elsewhere = {"NEO4J_server_directories_data": str(root / "elsewhere")}
    assert settings(root, **elsewhere)[location] == f"{root}/elsewhere/graph.db"
    assert settings(root, NEO4J_dbms_directories_data="data")[location] == f"{root}/data/graph.db"
    make_store(root / "data/graph.db", "first")
    for variables in (elsewhere, {"NEO4J_org_neo4j_server_database_location": str(root / "other.db")}):
        found = settings(root, **variables)
        assert found[location] == f"{root}/data/graph.db" and "the store stays in" in found["warnings"]
    make_store(root / "elsewhere/graph.db", "second")
    assert f"stores in {root}/elsewhere/graph.db and {root}/data/graph.db" in refusal(root, **elsewhere)
    with Image(
        root, {"MARTLET_ORG_NEO4J_SERVER_DATABASE_LOCATION": f"{root}/elsewhere/graph.db", **elsewhere}
    ) as server:
        assert server.connect().rows("MATCH (n:Kept) RETURN n.name") == [["second"]]


@pytest.mark.parametrize(("name", "file"), [("neo4j", "neostore"), ("shop", "block.x1.db")])
def test_a_store_of_neo4j_stops_the_start_with_the_command(root, name, file):
    (root / "data/databases" / name).mkdir(parents=True)
    (root / "data/databases" / name / file).touch()
    assert f"martlet import --neo4j {root}/data --database {name} --into {root}/data/graph.db" in refusal(root)
    assert not (root / "data/graph.db").exists()
    make_store(root / "data/graph.db", "imported")
    found = settings(root)
    assert found["dbms.security.auth_enabled"] == "true" and "is not used" in found["warnings"]


def test_neo4j_conf_may_be_a_directory(root):
    directory = root / "config/neo4j.conf"
    (directory / "..data").mkdir(parents=True)
    files = {
        "server.default_listen_address": "127.0.0.2\n",
        "server.jvm.additional": "-Xa\n-Xb\n",
        "server.logs.config": "x",
    }
    for key, text in files.items():
        (directory / "..data" / key).write_text(text)
        (directory / key).symlink_to(f"..data/{key}")
    found = settings(root, NEO4J_CONF=f"{root}/config/")
    assert found["org.neo4j.server.webserver.address"] == "127.0.0.2" and "unknown" not in found["warnings"]


def test_a_variable_needs_no_doubled_prefix(root):
    key, limit = "martlet.memory.budget", "martlet.security.role.app.query_memory"
    found = settings(root, MARTLET_MEMORY_BUDGET="300M", MARTLET_SECURITY_ROLE_APP_QUERY_MEMORY="1M")
    assert (found[key], found[limit], found["warnings"]) == ("300M", "1M", "")
    assert settings(root, MARTLET_MEMORY_BUDGET="300M", MARTLET_MARTLET_MEMORY_BUDGET="400M")[key] == "400M"
    assert "is not valid" in settings(root, MARTLET_MEMORY_BUDGET="much")["warnings"]


def test_only_the_target_neo4j_stops_within_ten_seconds(root):
    key, target = "martlet.shutdown.limit", {"MARTLET_IMAGE_TARGET": "neo4j"}
    assert [settings(root)[key], settings(root, **target)[key]] == ["30s", "6s"]
    assert settings(root, MARTLET_SHUTDOWN_LIMIT="1m", **target)[key] == "1m"


def test_a_member_hosts_the_coordinator_at_its_host(root):
    common = {"MARTLET_HA_COORDINATOR": "auto", "MARTLET_HA_COORDINATORS": "a:1,b:2,c:3"}
    assert [settings(root, MARTLET_HA_SERVER=f"{host}:9", **common)["ha.coordinator"] for host in "bd"] == ["b:2", ""]


def make_certificate(directory, name):
    directory.mkdir(parents=True)
    words = ["openssl", "req", "-x509", "-newkey", "ed25519", "-noenc", "-subj", f"/CN={name}"]
    subprocess.run(
        [*words, "-keyout", "private.key", "-out", "public.crt"], cwd=directory, check=True, capture_output=True
    )
    return (directory / "public.crt").read_text()


def test_the_policies_of_neo4j_name_the_certificates(root):
    certificates = [make_certificate(root / "ssl" / name, name) for name in ("bolt", "https")]
    policies = {f"NEO4J_dbms_ssl_policy_{name}_enabled": "true" for name in ("bolt", "https")}
    policies["NEO4J_dbms_ssl_policy_bolt_base__directory"] = "certificates/bolt"
    shown = lambda port: ssl.get_server_certificate(("127.0.0.1", port))
    with Image(root, OPEN | policies) as server:
        assert [shown(server.bolt), shown(server.https)] == certificates and "unknown key" not in server.log()
    with Image(root, OPEN | policies | {"NEO4J_server_https_enabled": "false"}) as server:
        assert shown(server.bolt) == certificates[0]
    (root / "ssl/bolt/private.key").unlink()
    with Image(root, OPEN | policies) as server:
        assert "dbms.ssl.policy.bolt.* is not in force" in server.log()
    closed = settings(root, NEO4J_server_http_enabled="false", NEO4J_server_https_enabled="true")
    assert closed["martlet.security.require_https"] == "true"


def test_commands_in_the_container_find_the_running_server(root):
    (root / "dev/shm").mkdir(parents=True)
    with Image(root, OPEN) as server:
        run = lambda *words: subprocess.run(
            [PROGRAM, "server", *words], env=server.environment, capture_output=True, text=True
        )
        server.process.send_signal(signal.SIGQUIT)
        assert run("health").stdout == "up\n"
        assert "restart its container" in run("restart", "--config", server.file).stderr
    assert server.process.returncode == 0


def test_messages_name_what_to_change(root):
    assert "auth_minimum_password_length" in refusal(root, NEO4J_AUTH="neo4j/test")
    server = Image(root, OPEN | {"NEO4J_server_default__listen__address": "192.0.2.1"}).start()
    assert server.process.wait(60) != 0 and "org.neo4j.server.webserver.address=192.0.2.1" in server.log()
    words = [PROGRAM, "backup", "--full", "--from", f"single://127.0.0.1:{server.backup}", "--to", "-"]
    assert b"--work-dir" in subprocess.run(words, env={"TMPDIR": str(root / "missing")}, capture_output=True).stderr
