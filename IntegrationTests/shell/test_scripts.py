"""Input, formats and exit codes."""

import csv
import io
import json
import random
import re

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


def cells(lines):
    return [[cell.strip() for cell in line.strip("|").split("|")] for line in lines if line.startswith("|")]


def test_a_plan_has_estimates_and_a_profile_rows_and_times(shell):
    shell("UNWIND range(1, 12) AS i CREATE (:A {i: i})-[:R]->(:B)")
    query = "MATCH (a:A)-[:R]->(b) USING SCAN a:A RETURN b"
    head, scan, expand, *_ = cells(shell("EXPLAIN " + query))
    assert (head, scan) == (["Operator", "Details", "Estimated"], ["NodeByLabelScan", "a:A", "12"])
    assert re.fullmatch(r"\(a\)-\[anon_\d+:R\]->\(b\)", expand[1])
    head, scan, *_ = cells(shell("PROFILE " + query))
    assert head == ["Operator", "Details", "Estimated", "Rows", "DbHits", "ms"]
    assert scan[2:4] == ["12", "12"] and re.fullmatch(r"\d+\.\d\d", scan[5])


def test_the_sample_graph_loads_once(shell):
    loaded = shell(":sample")
    assert shell(":sample") == loaded
    assert shell("RETURN COUNT { () } AS nodes, COUNT { ()-->() } AS relationships") == loaded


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
    # A parameter goes on in the next line while a quote or a bracket is open. These two lines close either.
    lines = [line + "\n// ' //\n// \" //\n;" * line.startswith(":param") for line in lines]
    assert shell.using("--fail-at-end").run("\n".join([*lines, "RETURN 42"])).stdout.endswith(b"42\n")


@pytest.mark.parametrize("first", ["MACTH (u:N {id: 1})", "(u:N {id: 1})", "'a;\n'", "ÄTCH (u)"])
def test_no_part_of_a_refused_statement_runs(shell, first):
    shell("CREATE (:N {id: 1}), (:N {id: 2})")
    done = shell.using("--fail-at-end").run(f"{first}\nMATCH (u)\nDETACH DELETE u;\n{COUNT};")
    assert done.stderr.count(b"error") == 1 and done.stdout.split()[-1] == b"2"


def test_statements_are_opencypher_unless_only_the_old_language_has_them(shell):
    assert shell("CREATE (n {a: 1}) RETURN null = null, n.b, size('😀')")[1] == "NULL, NULL, 1"
    assert shell("CREATE n = {a: 1} RETURN n.a; START n = node(0) RETURN null = null")[1::2] == ["1", "TRUE"]
    assert shell.using("--prefer-cypher-18")("CREATE (n) RETURN null = null")[1] == "TRUE"
    assert "1.8" not in shell.error("CREATE COMPOSITE DATABASE movies")


@pytest.mark.parametrize(
    "script",
    [
        ":param {\n  // it's a root }\n  root: 'file:///',\n  n: [\n7]\n};\nRETURN $n[0]",
        ":params{n:\n7}\nRETURN $n",
        ":param n => 7 // seven\nRETURN $n",
        ":auto UNWIND [7] AS i CALL (i) { CREATE () } IN TRANSACTIONS\nRETURN i;",
        "\u00a0RETURN\u00a07;\u2003\n",
    ],
)
def test_scripts_for_neo4j_browser_and_cypher_shell(shell, script):
    assert shell(script)[1:] == ["7"]


def test_the_option_for_encryption_is_taken(shell):
    assert shell.using("--encryption", "false")("RETURN 7") == ["7", "7"]


def test_options_and_commands_of_cypher_shell(shell):
    assert "read access mode" in shell.using("--access-mode", "read").error("CREATE (:N);")
    assert shell.using("--access-mode", "read")(f":access-mode write\nCREATE (:N); {COUNT}")[-1] == "1"
    assert ":connect" in shell.error(":disconnect\nRETURN 1;")
    assert shell(":disconnect\n:connect\nRETURN 1;")[-1] == "1"
    assert "TimedOut" in shell.using("--transaction-timeout", "50ms", "--log", "-").error(
        "CALL apoc.util.sleep(30000);"
    )
    assert "| (:N)-[:R]->(:M {a: 1}) |" in shell.using("--cypher-shell", "--format", "verbose")(
        "CREATE p = (:N)-[:R]->(:M {a: 1}) RETURN p"
    )
    assert b"no label `X`" in shell.using("--notifications").run("MATCH (n:X) RETURN n").stderr


def test_load_scripts_for_browser_and_neo4j_4(shell, tmp_path):
    (tmp_path / "a.csv").write_text("id\n1\n2\n")
    (tmp_path / "a.json").write_text('{"ids": [3, 4]}')
    (tmp_path / "settings").write_text(f"server.directories.import={tmp_path}")
    script = """:param {
          root: 'file:///'
        };
        CREATE CONSTRAINT ON (n:N) ASSERT n.id IS UNIQUE;
        :auto LOAD CSV WITH HEADERS FROM $root + 'a.csv' AS row
        CALL { WITH row MERGE (order:N {id: toInteger(row.id)}) } IN TRANSACTIONS;
        CALL apoc.periodic.iterate("CALL apoc.load.json('file:///a.json') YIELD value UNWIND value.ids AS id RETURN id",
          'MERGE (:N {id: id})', {batchSize: 1});
    """
    assert shell.using("--config", tmp_path / "settings")(script + COUNT)[-1] == "4"
