"""Input, formats and exit codes."""

import csv
import io
import json
import random

import pytest

COUNT = "MATCH (n:N) RETURN count(n)"


def test_semicolons_in_strings_and_comments_end_nothing(shell):
    script = "/* a;\n */ RETURN 'a;\\'' AS `b;`, // it's;\n\"c\n;\" AS d; RETURN 2"
    assert shell(script) == ["b;, d", '"a;\'", "c\\n;"', "2", "2"]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_files_as_people_save_them(shell, tmp_path, encoding, end):
    file = tmp_path / "a b.cypher"
    file.write_bytes(end.join([":param x => 'ä' + 1", "", "RETURN $x", "AS x;"]).encode(encoding))
    assert shell.using("--file", file)() == shell(f":source '{file}'") == ["x", '"ä1"']


def test_other_encodings_are_refused(shell):
    assert "line 2: the line is not UTF-8" in shell.error("pwd\nset a ä".encode("cp1252"))


def test_formats(shell):
    text = 'a,"b"\n\x1b[2J\x9b'
    asking = shell.using("-P", f"{{text: {json.dumps(text)}}}")
    query = "CREATE p = (:A {x: 1})<-[:R]-() RETURN $text AS t, null AS n, date('2020-02-29') AS d, p"
    assert asking(query)[1].lower() == r'"a,\"b\"\n\u001b[2j\u009b", null, 2020-02-29, (:a {x: 1})<-[:r]-()'
    row = json.loads(asking.using("--format", "json")(query)[0])
    assert (row["t"], row["n"], row["p"][1]["end"]) == (text, None, row["p"][0]["id"])
    rows = list(csv.reader(io.StringIO(asking.using("--format", "csv").run(query).stdout.decode())))
    assert rows[1][:3] == [text, "", "2020-02-29"]
    assert "Nodes created: 1" in shell(":format verbose\ncreate n = {a: 1};")
    assert "AllNodesScan" in "".join(shell("PROFILE MATCH (n) RETURN n"))
    assert len(shell(":format verbose\nUNWIND range(1, 30000) AS i RETURN i")) == 30006


def test_a_script_stops_at_its_first_error_unless_told_otherwise(shell):
    script = "CREATE (:N);\n\nRETURN\n1 / 0;\nCREATE (:N);"
    assert "line 3" in shell.error(script)
    assert shell(COUNT)[1] == "1"
    shell.using("--fail-at-end").error(script)
    assert shell(COUNT)[1] == "3"


def test_nothing_of_a_failed_or_unfinished_transaction_is_stored(shell):
    assert "commit is missing" in shell.error(":begin\nCREATE (:N);")
    shell.using("--fail-at-end").error(":begin\nCREATE (:N);\nRETURN 1 / 0;\nCREATE (:N);\n:commit\nCREATE (:N);")
    assert shell(COUNT)[1] == "1"


def test_read_only(shell, tmp_path):
    shell("set a 1")
    shell.using("-readonly").error("set a 2")
    (tmp_path / "graph.db.member").touch()
    assert "cluster" in shell.error("ls", status=2)
    assert shell.using("-readonly")("ls") == ["*a =[1]"]


def test_random_lines_never_end_the_shell(shell):
    seed = random.randrange(1 << 30)
    print("seed", seed)
    chance = random.Random(seed)
    names = "cd ls set rm mv mknode mkrel rmnode rmrel trav index export :param help".split()
    words = "-a -r -f -t -c -cvt -g -i -d --np -- - 0 1 -1 99999999999999999999 .. a a:b int[] ' \" [ { } , : = \\ é * ''".split()
    lines = [" ".join([chance.choice(names), *chance.choices(words, k=chance.randrange(5))]) for _ in range(3000)]
    assert shell.using("--fail-at-end").run("\n".join([*lines, "RETURN 42"])).stdout.endswith(b"42\n")
