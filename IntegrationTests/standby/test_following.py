"""A standby has what its primary has, through restarts, failovers and times without a link."""

import contextlib
import glob
import os
import signal
import subprocess

import pytest
from conftest import PASSWORD, QUICK, Client, Refused, command, status
from harness import Members, until
from harness.standbys import Standby

# Checkpoints come often, and keep no log of their own accord.
FORGETFUL = {
    "keep_logical_logs": "false",
    "martlet.checkpoint.threshold": "1M",
    "logical_log_rotation_threshold": "64k",
}


def outgrow_the_log(client, primary):
    """Returns once a checkpoint has had the chance to remove all that was there before."""
    for _ in range(12):
        client.add(primary, 10, size=10_000)
    client.run(primary, "CALL db.checkpoint()")


def test_databases_come_and_go_with_their_users_and_schema(start, client):
    primary = start(password=PASSWORD)
    client.add(primary, 3)
    standby = start(of=primary)
    assert client.count(standby) == 3

    # The users move to `system` while the standby follows.
    client.run(primary, "CREATE DATABASE sales", "system")
    client.run(primary, "CREATE CONSTRAINT one FOR (n:Item) REQUIRE n.k IS UNIQUE", "sales")
    client.add(primary, 5, "sales")
    assert client.count(standby, "sales") == 5
    assert client.run(standby, "SHOW CONSTRAINTS YIELD name", "sales") == [["one"]]
    client.run(standby, "CALL db.awaitIndexes()", "sales")
    assert client.run(standby, "MATCH (n:Item {k: 4}) USING INDEX n:Item(k) RETURN n.k", "sales") == [[4]]

    for text in [f"CREATE USER ann SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED", "GRANT ROLE reader TO ann"]:
        client.run(primary, text, "system")
    client.count(standby)
    assert client.count(standby, "sales", user="ann") == 5

    client.run(primary, "DROP DATABASE sales", "system")
    until("it is closed", lambda: "sales" not in standby.databases())
    client.run(primary, "UNDROP DATABASE sales", "system")
    client.add(primary, 1, "neo4j")
    assert client.count(standby, "sales") == 5
    assert standby.log().count("sales: copies its store") == 1

    # The primary has forgotten the database before the standby hears of its end.
    standby.cut()
    client.run(primary, "DROP DATABASE sales DESTROY DATA", "system")
    client.run(primary, "CREATE DATABASE sales", "system")
    until("its files are gone", lambda: not glob.glob(primary.store + ".databases/2*"))
    until("it is forgotten", lambda: len(client.run(primary, "SHOW DATABASES", "system")) == 3)
    standby.heal()
    assert client.count(standby, "sales") == 0
    until("its files are gone here too", lambda: not glob.glob(standby.store + ".databases/2*"))
    assert standby.status()["warning"] is None


def test_no_data_is_served_before_the_revocation_that_preceded_it(start, client):
    with_ann = start(Members, {"ha.failback_delay": "1h"}, PASSWORD)
    primary = with_ann.master()
    for text in ["CREATE DATABASE sales", f"CREATE USER ann SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED"]:
        client.run(primary, text, "system")
    standby = start(of=with_ann)
    for secret in range(1, 6):
        client.run(primary, "GRANT ROLE reader TO ann", "system")
        assert client.count(standby, "sales") == secret - 1
        client.run(primary, "REVOKE ROLE reader FROM ann", "system")
        client.add(primary, 1, "sales")

        def is_refused(known=secret - 1):
            try:
                assert Client().count(standby, "sales", user="ann") == known
            except Refused as error:
                return error.kind == "Forbidden"

        until("ann is refused", is_refused)


def test_it_follows_a_cluster_through_failovers_and_gets_each_entry_once(start, client):
    members = start(Members, {"ha.failback_delay": "1h"})
    client.run(members.master(), "CREATE DATABASE north TOPOLOGY 1 PRIMARY", "system")
    standby = start(of=members)
    client.add(members.master(), 2, "north")
    assert client.count(standby, "north") == 2
    standby.until_following("neo4j", "north", "system")

    before = sum(distance.byte_count for distance in standby.distances)
    client.add(members.master(), 20, size=100_000)
    assert client.count(standby) == 20
    assert 2_000_000 < sum(distance.byte_count for distance in standby.distances) - before < 2_500_000
    for member in members:
        until(
            "each member shows the lag",
            lambda member=member: [one["lag_tx"] for one in status(member)["standbys"]] == [0],
        )

    for count, end in enumerate([signal.SIGSTOP, signal.SIGKILL], start=21):
        port = int(standby.databases()["neo4j"]["source"].rpartition(":")[2])
        [source] = [member for member, distance in zip(members, standby.distances) if distance.port == port]
        other = next(member for member in members if member is not source)
        source.freeze() if end == signal.SIGSTOP else source.end(end)
        until("another is master", lambda: status(other)["master_id"] not in [None, source.settings["ha.server_id"]])
        client.add(other)
        assert client.count(standby) == count
        source.process.send_signal(signal.SIGCONT)
        until(
            "all count",
            lambda: end == signal.SIGKILL or len(status(other)["sync_set"]) == 3 and status(source)["connected"],
        )
    assert standby.log().count("neo4j: copies its store") == 1


def test_the_primary_keeps_log_across_its_restart_and_both_sides_show_the_lag(start, client):
    primary = start(settings=FORGETFUL)
    standby = start(of=primary)
    client.add(primary)
    assert client.count(standby) == 1
    until("the primary knows", lambda: [one["lag_tx"] for one in status(primary)["standbys"]] == [0])
    assert "writes: stopped, this is a standby" in command("cluster", "status", "--check", server=standby)

    standby.cut()
    primary.end()
    primary.start().ready()
    outgrow_the_log(client, primary)
    [known] = status(primary)["standbys"]
    assert (known["name"], known["lag_tx"]) == ("far", 12)
    assert 'martlet_standby_lag_transactions{standby="far",side="primary"} 12' in primary.connect().ask("/metrics")[1]
    assert "far      12" in command("cluster", "status", server=primary)
    assert known["lag_ms"] >= known["silence_ms"] > 0

    # It serves without a link, also after a crash, and says that it is behind.
    standby.end(signal.SIGKILL)
    standby.start().ready()
    assert Client().count(standby) == 1
    assert standby.status()["standby"]["lag_ms"] >= known["silence_ms"]
    assert 'martlet_standby_lag_seconds{standby="far",side="standby"}' in standby.connect().ask("/metrics")[1]
    assert "no member of the primary can be followed" in command("cluster", "status", "--check", server=standby, code=1)
    assert [standby.connect().ask(path)[0] for path in ["/health", "/hastatus/read", "/hastatus/connected"]] == [
        200,
        200,
        404,
    ]

    standby.heal()
    assert client.count(standby) == 121
    assert standby.log().count("copies its store") == 1
    until("the lag is gone", lambda: standby.status()["standby"]["lag_ms"] < 1000)

    standby.end()
    assert standby.process.returncode == 0
    command("cluster", "forget-standby", "far", server=primary)
    assert status(primary)["standbys"] == []
    assert "knows a standby" in command("cluster", "forget-standby", "far", server=primary, code=1)


@pytest.mark.parametrize("has_log_disk", [False, True])
def test_beyond_the_bound_it_copies_again_and_serves_meanwhile(start, client, tmp_path, has_log_disk):
    primary = start(settings=FORGETFUL | {"ha.standby_keep_size": "256k"})
    (tmp_path / "logs").mkdir()
    standby = start(
        of=primary, settings={"martlet.transaction_log.directory": tmp_path / "logs"} if has_log_disk else {}
    )
    standby.cut()
    outgrow_the_log(client, primary)
    assert Client().count(standby) == 0
    standby.heal()
    assert client.count(standby) == 120
    assert "has kept too little log" in standby.log()
    until("the former store is removed", lambda: not glob.glob(standby.store + ".discarded-*"))
    assert not glob.glob(standby.store + ".before-copy-*")
    client.add(primary)
    assert client.count(standby) == 121
    standby.end(signal.SIGKILL)
    standby.cut()
    standby.start().ready()
    assert client.count(standby) == 121


def test_it_begins_from_a_backup_and_is_backed_up_itself(start, client, tmp_path):
    primary = start()
    client.run(primary, "CREATE DATABASE sales", "system")
    client.add(primary, 4, "sales")
    back_up = lambda server, name: command(
        "backup", "--full", "--from", f"single://127.0.0.1:{server.backup}", "--to", tmp_path / name, "--all-databases"
    )
    back_up(primary, "first")
    client.add(primary, 1, "sales")
    standby = Standby(primary, str(tmp_path / "standby"), QUICK)
    command("restore", "--from", tmp_path / "first", "--to", standby.store, "--all-databases")
    with standby:
        assert client.count(standby, "sales") == 5
        assert "copies its store" not in standby.log()
        back_up(standby, "second")
    os.mkdir(tmp_path / "restored")
    command("restore", "--from", tmp_path / "second", "--to", tmp_path / "restored/graph.db", "--all-databases")
    assert client.count(start(name="restored"), "sales") == 5


def test_a_primary_with_another_history_is_not_followed(start, client, tmp_path):
    primary = start()
    client.add(primary)
    command("backup", "--full", "--from", f"single://127.0.0.1:{primary.backup}", "--to", tmp_path / "backup")
    standby = start(of=primary)
    client.add(primary, 10)
    assert client.count(standby) == 11

    primary.end()
    command("restore", "--from", tmp_path / "backup", "--to", primary.store, "--force")
    primary.start().ready()
    for _ in range(2):
        Client().add(primary)
    until("it stops", lambda: "another history" in (standby.status()["problem"] or ""))
    assert Client().count(standby) == 11


@pytest.mark.parametrize("key", ["ha.standby_secret_file", "dbms.security.auth_enabled"])
def test_it_gets_nothing_without_the_secret_or_without_logins_of_its_own(start, tmp_path, key):
    primary = start(password=PASSWORD)
    standby = Standby(primary, str(tmp_path / "standby"), QUICK)
    del standby.settings[key]
    (tmp_path / "other.secret").write_text("x" * 40)
    standby.configure({"martlet.security.secret_file": tmp_path / "other.secret"})
    with contextlib.ExitStack() as stack:
        stack.push(standby.start())
        until("it names the remedy", lambda: key in standby.log())
        until("it listens", lambda: "HTTP listens" in standby.log())
        assert standby.connect().ask("/health")[0] == 200
        assert standby.connect().ask("/hastatus/available")[0] == 503
        assert not os.path.exists(standby.store)


def test_certificates_do_in_place_of_a_secret(start, client, tmp_path):
    certificate, key = tmp_path / "own.pem", tmp_path / "own.key"
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=martlet -addext".split()
    subprocess.run([*request, "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate], check=True)
    settings = {"ha.tls": "true", "ha.tls.ca": certificate, "ha.tls.certificate": certificate, "ha.tls.key": key}
    primary = start(settings=settings)
    client.add(primary)
    assert client.count(start(of=primary, settings=settings | {"ha.standby_plain_text": "false"})) == 1
