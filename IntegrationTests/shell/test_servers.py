"""The shell with a server and with a cluster."""

import json
import pathlib
import signal

from harness import PROGRAM, Instance, Members, free_ports, until

PASSWORD = "correct horse"


def test_without_a_server(bare):
    (port,) = free_ports(1)
    assert f"no server answers at localhost:{port}" in bare.using("-port", port, "-name", "shell").error()
    assert "bolt://" in bare.using("-a", "http://localhost").error(status=2)
    assert "--address" in bare.using("-pid", 1).error(status=2)


def test_users_and_tls(bare, tmp_path):
    with Instance(PROGRAM, str(tmp_path), {"server.bolt.tls_level": "REQUIRED"}, PASSWORD) as server:
        assert "in use" in bare.using("--path", server.store).error()
        assert "TLS" in bare.using("--port", server.bolt).error()
        untrusting = bare.using("-a", f"bolt+s://localhost:{server.bolt}")
        assert "certificate" in untrusting.error()
        shell = untrusting.using("--tls-ca", tmp_path / "ssl/snakeoil.cert")
        shell.error("ls")
        shell.using("-p", PASSWORD)(
            f":use system\nCREATE USER ada SET PASSWORD '{PASSWORD}'; GRANT ROLE reader TO ada;"
        )
        shell.using("-p", PASSWORD, "-readonly").error("set a 1")
        with shell.using("-u", "ada").terminal() as terminal:
            for question, answer in [
                ("of ada:", PASSWORD),
                ("New password:", "battery staple"),
                ("more:", "battery staple"),
            ]:
                terminal.expect(question)
                terminal.sendline(answer)
            terminal.answer()
            assert terminal.enter("set a 1")[0].startswith("error")
            assert terminal.enter("ls") == []


def test_beans_and_settings(bare, tmp_path):
    with Instance(PROGRAM, str(tmp_path), password=PASSWORD) as server:
        shell = bare.using("--port", server.bolt, "-p", PASSWORD)
        assert "Kernel" in shell("dbinfo -l") and "ReadOnly" in shell("dbinfo -l Kernel")
        assert json.loads("".join(shell("dbinfo -g Kernel ReadOnly"))) == {"ReadOnly": False}
        assert "no member" in shell.error("hainfo")
        change, large = (
            "CALL dbms.setConfigValue('{}', '{}')".format,
            "RETURN size(range(1, 1000000 + toInteger(rand())))",
        )
        shell(change("martlet.query.memory", "1M"))
        assert "1048576 bytes" in shell.error(large)
        assert (
            shell("SHOW SETTING 'martlet.query.memory' YIELD value, startupValue, isDynamic")[1] == '"1M", "1G", TRUE'
        )
        server.connect().rows(change("martlet.query.memory", ""))
        shell(large)
        assert "allowed" in shell.error(change("martlet.log.level", "loud"))
        assert "cannot change" in shell.error(change("dbms.security.auth_enabled", "false"))
    events = pathlib.Path(server.store + ".audit.jsonl").read_text().splitlines()
    assert any("martlet.query.memory=1M" in event and '"neo4j"' in event for event in events)


def test_a_cluster(bare, tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members:
        master = members.master()
        slave = bare.using("--port", next(member for member in members if member is not master).bolt)
        assert slave("set name Ada && pullupdates && hainfo") == ["I'm currently slave"]
        with bare.using("-a", f"neo4j://127.0.0.1:{master.bolt}").terminal() as terminal:
            terminal.answer()
            lines = terminal.enter("hainfo")
            assert lines[:2] == ["I'm currently master", "Connected slaves:"] and len(lines) == 4
            master.end(signal.SIGKILL)
            until("the shell writes at another member", lambda: terminal.enter("set age 36") == [])
            assert terminal.enter("ls") == ["*age  =[36]", "*name =[Ada]"]
