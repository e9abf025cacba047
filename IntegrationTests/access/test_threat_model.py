"""SECURITY.md names a test for each of its statements. Those of the defaults and of what is trusted are here."""

import os
import re
import subprocess
from pathlib import Path

from harness import PROGRAM, ROOT, Instance
from roles import make_restricted


def test_each_statement_names_tests_that_exist():
    sources = [*Path(ROOT, "Tests").rglob("*.swift"), *Path(ROOT, "IntegrationTests").rglob("test_*.py")]
    defined = {name for path in sources for name in re.findall(r"(?:func|def) (\w+)\(", path.read_text())}
    tables = re.findall(r"(?m)^\| --- .*\n((?:\|.*\n)+)", Path(ROOT, "SECURITY.md").read_text())
    rows = [row for table in tables for row in table.splitlines()]
    assert len(rows) > 30
    for row in rows:
        names = re.findall(r"`(\w+)`", row.split("|")[-2])
        assert names and set(names) <= defined, row


def test_by_default_a_server_asks_for_no_password_and_listens_on_loopback(tmp_path):
    server = Instance(PROGRAM, tmp_path)
    del server.settings["dbms.security.auth_enabled"]
    server.configure({})
    with server:
        server.connect().rows("CREATE ()")
        own = {os.path.basename(os.path.realpath(entry)) for entry in os.scandir(f"/proc/{server.process.pid}/fd")}
        rows = [line.split() for path in Path("/proc/net").glob("tcp*") for line in path.read_text().splitlines()]
        assert {row[1].split(":")[0] for row in rows if row[3] == "0A" and f"socket:[{row[9]}]" in own} == {"0100007F"}


def test_who_has_the_files_needs_no_login(server):
    server.connect().rows("CREATE (:Vault {text: 'in the clear'})")
    server.end()
    assert any(b"in the clear" in path.read_bytes() for path in Path(server.store).rglob("*") if path.is_file())
    words = [PROGRAM, "shell", "--path", server.store]
    assert "in the clear" in subprocess.check_output(words, input="MATCH (n:Vault) RETURN n.text;", text=True)

    record = Path(server.store + ".audit.jsonl")
    record.write_text("")
    server.start().ready().end()
    assert '"login"' not in record.read_text() and "audit" not in server.log()


def test_the_privilege_to_assign_roles_leads_to_all_others(server):
    ada = server.connect(make_restricted(server, "GRANT ASSIGN ROLE ON DBMS"))
    assert ada.cypher("SHOW USERS")[0] == 403
    ada.rows("GRANT ROLE admin TO ada")
    ada.rows("SHOW USERS")
