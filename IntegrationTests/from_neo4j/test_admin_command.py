"""The command neo4j-admin, as a home directory has it."""

import shutil
import subprocess
from pathlib import Path

import pytest
from conftest import asking
from following import QUICK
from harness import PROGRAM, ROOT, Instance
from recordings import graph_of, recorded

COUNT = "MATCH (n) RETURN count(n)"


@pytest.fixture
def home(tmp_path):
    """Its server, which is stopped."""
    for directory in ["bin", "conf"]:
        (tmp_path / directory).mkdir()
    shutil.copy(Path(ROOT, "deploy/packaging/neo4j/neo4j-admin"), tmp_path / "bin")
    (tmp_path / "bin/martlet").symlink_to(PROGRAM)
    server = Instance(PROGRAM, str(tmp_path / "data"), QUICK, "a first password")
    (tmp_path / "conf/neo4j-server.properties").symlink_to(server.file)
    (tmp_path / "n.csv").write_text("id:ID,age:int\n1,36\n2,85\n")
    (tmp_path / "r.csv").write_text(":START_ID,:END_ID\n1,2\n1,9\n")

    def admin(*words, **options):
        command = [tmp_path / "bin/neo4j-admin", "database", *words]
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, **options)
        return done.stderr if done.returncode else None

    server.admin = admin
    return server


def counted(server, statement=COUNT):
    with server, asking(server) as ask:
        return ask(statement)[0][0]


@pytest.mark.parametrize(
    "words",
    [
        "neo4j --nodes=Person=n.csv",
        "--nodes=Person=n.csv neo4j",
        "--overwrite-destination neo4j --nodes Person=n.csv --id-type string",
        "--nodes Person=n.csv --verbose -- neo4j",
        "--nodes=Person=n.csv --expand-commands",
    ],
)
def test_the_database_may_stand_anywhere(home, words):
    assert home.admin("import", "full", *words.split()) is None
    assert counted(home, "MATCH (n:Person) RETURN count(n)") == 2


def test_a_bad_row_ends_the_import_unless_it_is_to_be_skipped(home):
    words = ["import", "full", "--nodes=n.csv", "--relationships=KNOWS=r.csv"]
    assert "r.csv" in home.admin(*words)
    assert home.admin(*words, "--skip-bad-relationships") is None
    assert counted(home, "MATCH ()-->() RETURN count(*)") == 1


def test_a_store_is_replaced_on_request_and_keeps_its_users(home):
    dump = recorded("5.26", "zones.dump")
    shutil.copy(dump, Path(home.directory, "neo4j.dump"))
    load = ["load", "neo4j", f"--from-path={home.directory}"]
    with home, asking(home) as ask:
        ask("CREATE (:Old)")
        ask("CREATE USER ada SET PASSWORD 'her own password'")
        assert "stop it first" in home.admin(*load, "--overwrite-destination=true")
    assert "add --overwrite-destination" in home.admin(*load)
    assert "no dump" in home.admin("load", "--from-stdin", "--overwrite-destination", input="nothing of the kind")
    assert counted(home) == 1
    with dump.open("rb") as content:
        assert home.admin("load", "--from-stdin", "--overwrite-destination", "neo4j", stdin=content) is None
    assert home.admin(*load, "--overwrite-destination=true") is None
    with home, asking(home) as ask:
        assert ask(COUNT) == [[len(graph_of("5.26", "zones")["nodes"])]]
        assert ask("SHOW USERS YIELD user ORDER BY user") == [["ada"], ["neo4j"]]
        ask("CREATE DATABASE another")
    assert not list(Path(home.directory).glob("graph.db.*ing")) + list(Path(home.directory).glob("*.overwritten"))


def test_what_it_cannot_do_is_named(home):
    assert "seedURI" in home.admin("import", "full", "films", "--nodes=n.csv")
    assert "--with-users" in home.admin("load", "system", "--from-path=.")
    assert "there are import full and load" in home.admin("dump", "neo4j")
