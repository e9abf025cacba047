"""A person at a terminal."""

import pathlib
import re

import pexpect
import pytest


@pytest.mark.parametrize("name", ["session.txt", "matrix.txt"])
def test_the_manuals_transcripts(shell, tmp_path, name):
    (tmp_path / "conf").write_text("node_auto_indexing=true\nnode_keys_indexable=name,age\n")
    untimed = lambda lines: [re.sub(r"^\d+ ms$", "ms", line) for line in lines]
    with shell.using("--prefer-cypher-18", "-config", tmp_path / "conf").terminal() as terminal:
        terminal.answer()
        assert "Enter 'help'" in terminal.before
        for step in re.split("\n(?=neo4j-sh)", pathlib.Path(__file__).with_name(name).read_text())[1:]:
            typed, *expected = step.splitlines()
            assert typed.startswith(terminal.prompt)
            assert untimed(terminal.enter(typed.split("$ ", 1)[1])) == untimed(expected)


@pytest.fixture
def terminal(shell):
    with shell.terminal(columns=70) as terminal:
        terminal.answer()
        yield terminal


def test_ctrl_c_ends_a_query_or_a_line_and_not_the_shell(terminal):
    terminal.sendline("UNWIND range(1, 1000000000000) AS i RETURN count(i);")
    terminal.expect("running for 1 s")
    terminal.sendintr()
    terminal.expect("interrupted")
    terminal.answer()
    terminal.send("CREATE (\nhalf")
    terminal.expect("half")
    terminal.sendintr()
    terminal.answer()
    assert "1 row" in terminal.enter("SHOW TRANSACTIONS YIELD status;")
    terminal.sendeof()
    terminal.expect(pexpect.EOF)
    assert terminal.wait() == 0


def test_completion(terminal):
    terminal.enter("CREATE (:Philosopher {birthplace: 'Köln'});")
    assert '| "Köln" |' in terminal.enter("MAT\t (n:Phi\t) retu\t n.birth\t AS b;")


def test_history_outlives_the_shell_and_has_no_passwords(shell, terminal, tmp_path):
    terminal.enter("RETURN 6 // six\n* 7 AS x;")
    terminal.enter("RETURN 'password secret';")
    terminal.sendeof()
    terminal.wait()
    with shell.terminal() as again:
        again.answer()
        assert "| 42 |" in again.enter("\x1b[A")
        assert len(again.enter(":history")) == 2
    assert (tmp_path / ".martlet_history").stat().st_mode & 0o077 == 0


def test_tables_fit_the_terminal(terminal):
    terminal.enter(":param t => reduce(t = '', i IN range(1, 99) | t + '東')")
    lines = terminal.enter("RETURN $t, 1;")[:-2]
    assert {len(line) + line.count("東") for line in lines} == {70} and "".join(lines).count("東") == 99


def test_the_graph_cannot_steer_the_terminal(shell):
    evil = "\x1b]0;x\x07\x9b"
    shell(f"pwd && MATCH (n) SET n.name = '{evil}', n.`{evil}` = 1, n:`{evil}` CREATE (n)-[:`{evil}`]->(n)")
    with shell.terminal() as terminal:
        terminal.answer()
        for line in ["ls", "rmnode", *(f":format {form} && MATCH (n) RETURN n, n.name;" for form in "vpcj")]:
            shown = "".join(terminal.enter(line))
            assert "]0;x" in shown and not re.search("[\x07\x1b\x9b]", shown + terminal.prompt)


@pytest.mark.parametrize("paste", ['\x1b[200~RETURN\tsize("x\té")\n\tAS s;\x1b[201~', 'RETURN size("x\té") AS s;'])
def test_pasted_tabs_are_text(terminal, paste):
    assert "| 3 |" in terminal.enter(paste)


def test_a_row_that_is_too_wide_gets_a_line_for_each_column(shell):
    with shell.terminal(columns=60) as terminal:
        terminal.answer()
        lines = terminal.enter("WITH 'twenty letters in it' AS a RETURN a, a AS b, a AS c, a AS d, a AS e;")
        assert '| e | "twenty letters in it" |' in lines
