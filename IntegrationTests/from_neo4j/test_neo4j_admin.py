"""Options and files that `neo4j-admin database import full` takes."""

import io
import random
import subprocess
import zipfile

import pytest
from conftest import Import
from harness import PROGRAM, Instance
from test_files import ask, file  # noqa: F401

TEXTS = "MATCH (n) RETURN n.k, n.t ORDER BY id(n)"


@pytest.fixture
def load(tmp_path, file):  # noqa: F811
    return lambda nodes, *words: Import(tmp_path, *words, "--nodes", file(nodes))


@pytest.mark.parametrize(
    "type, text, expected",
    [
        ("date", "20240229", "2024-02-29"),
        ("date", "2024-W09-4", "2024-02-29"),
        ("date", "2024-02", "2024-02-01"),
        ("localdatetime", "2024-02-29T12", "2024-02-29T12:00:00"),
        ("localtime", "123001", "12:30:01"),
        ("duration", "P0.5D", "PT12H"),
        ("datetime", "2024-02-29T12:30[Europe/Berlin]", "2024-02-29T12:30:00+01:00[Europe/Berlin]"),
        ("datetime{timezone:-03:30}", "20240229T1230", "2024-02-29T12:30:00-03:30"),
        ("datetime{timezone:Europe/Oslo}", "2024-03-31T01:59", "2024-03-31T01:59:00+01:00[Europe/Oslo]"),
        ("datetime{timezone:Europe/Oslo}", "2024-03-31T02:00", "2024-03-31T03:00:00+02:00[Europe/Oslo]"),
        ("datetime{timezone:Europe/Oslo}", "2024-03-31T02:59", "2024-03-31T03:59:00+02:00[Europe/Oslo]"),
        ("datetime{timezone:Europe/Oslo}", "2024-03-31T03:00", "2024-03-31T03:00:00+02:00[Europe/Oslo]"),
    ],
)
def test_times_are_read_as_cypher_reads_them(load, type, text, expected):
    done = load(f"t:{type}\n{text}\n")
    function = type.partition("{")[0]
    assert ask(done, f"MATCH (n) RETURN n.t = {function}('{expected}')") == [[True]]
    assert done.report["notes"] == []


@pytest.mark.parametrize("text", ["2024-07-01T12:00:00", "2024-07-01 12:00", "20240701T12"])
def test_a_time_without_a_zone_is_in_utc_with_a_note(load, text):
    done = load(f"t:datetime\n{text}\n")
    assert ask(done, "MATCH (n) RETURN n.t = datetime('2024-07-01T12:00Z')") == [[True]]
    assert "read as UTC" in done.report["notes"][0]


@pytest.mark.parametrize("text", ["45351", "2024", "202402"])
def test_a_number_is_no_date(load, text):
    assert not load(f"t:date\n{text}\n").report


@pytest.mark.parametrize(
    "option, text, rows",
    [
        ("--trim-strings", 'k:ID,t\n 1 , a \n2," b "\n', [["1", "a"], ["2", " b "]]),
        ("--trim-strings=false", "k:ID,t\n1, a \n", [["1", " a "]]),
        ("--ignore-empty-strings=true", 'k:ID,t\n1,""\n2,"x"\n', [["1", None], ["2", "x"]]),
        ("--ignore-extra-columns", "k:ID,t\n1,x,y,z\n2\n3,w\n", [["1", "x"], ["2", None], ["3", "w"]]),
        ("--legacy-style-quoting", 'k:ID,t\n1,"\\"a\\\\b\\n"""\n2,c\\"\n', [["1", '"a\\b\\n"'], ["2", 'c\\"']]),
        ("--delimiter=\\1", "k:ID\x01t\n1\x01a,b\n", [["1", "a,b"]]),
        ("--array-delimiter=U+01C1", "k:ID,t:string[]\n1,aǁǂ;ǁ\n", [["1", ["a", "ǂ;", ""]]]),
        ("--input-type=csv", ",k:ID,t\n0,1,a\n1,,b\n", [["1", "a"], [None, "b"]]),
    ],
)
def test_options_for_fields(load, option, text, rows):
    assert ask(load(text, option), TEXTS) == rows


def test_a_long_delimiter_may_lie_across_blocks(load):
    chance = random.Random(1)
    rows = [[str(number), "".join(chance.choices('a→←§"\n', k=chance.randrange(1, 9)))] for number in range(20_000)]
    quoted = lambda text: '"' + text.replace('"', '""') + '"' if set(text) & set('→"\n') else text
    done = load("k:ID→t\n" + "".join(f"{key}→{quoted(text)}\n" for key, text in rows), "--delimiter=→")
    assert ask(done, TEXTS) == rows


def test_bad_rows_are_skipped_or_end_the_import(load, file, tmp_path):  # noqa: F811
    nodes = "k:ID\n1\n1\n2\n"
    for words in [(), ("--skip-duplicate-nodes",), ("--skip-duplicate-nodes=true",)]:
        assert load(nodes, *words).counts == (2, 0)
    assert 'csv:3: id "1" occurs twice' in load(nodes, "--skip-duplicate-nodes=false").error
    assert not load(nodes, "--bad-tolerance", "0").report
    links = "--relationships=R=" + str(file(":START_ID,:END_ID\n1,2\n" + "1,9\n" * 20))
    assert "20 of 21 rows" in load(nodes, links).error
    assert 'csv:3: no node has the :END_ID "9"' in load(nodes, links, "--skip-bad-relationships=false").error
    assert load(nodes, links, "--skip-bad-relationships", f"--report-file={tmp_path}/report").counts == (2, 1)
    assert len((tmp_path / "report").read_text().splitlines()) == 1 + 21
    assert "expected true or false" in load(nodes, "--trim-strings=yes").error


def test_options_come_from_a_file_and_those_without_effect_are_named(tmp_path):
    (tmp_path / "my nodes.csv").write_bytes("k:ID,t\n1,Zoë\n".encode("latin-1"))
    (tmp_path / "words").write_text("# made by hand\n--nodes='my nodes.csv' --threads=8\n--input-encoding=ISO-8859-1\n")
    done = Import(tmp_path, "@words", "--multiline-fields=true", cwd=tmp_path)
    assert ask(done, TEXTS) == [["1", "Zoë"]]
    assert "--threads has no effect" in done.error and "multiline" not in done.error


class Pipe(io.BytesIO):
    """Makes zipfile put the lengths behind each file."""

    def seek(self, *_):
        raise OSError


def archive(files, method=zipfile.ZIP_DEFLATED, target=io.BytesIO, is_long=False):
    with zipfile.ZipFile(content := target(), "w", method) as packed:
        for name, text in files.items():
            with packed.open(name, "w", force_zip64=is_long) as entry:
                entry.write(text.encode())
    return content.getvalue()


TABLE = "k:ID,t\n" + "".join(f"{number},{number**7:x}\n" for number in range(20_000))
OF_MACOS = {"data/": "", "data/.DS_Store": "x", "data/n.csv": TABLE, "__MACOSX/data/._n.csv": "y"}


@pytest.mark.parametrize(
    "options",
    [{}, {"method": zipfile.ZIP_STORED}, {"target": Pipe}, {"target": Pipe, "is_long": True}],
    ids=["deflated", "stored", "streamed", "zip64"],
)
def test_the_file_in_a_zip_archive_is_read(tmp_path, options):
    (tmp_path / "n.zip").write_bytes(archive(OF_MACOS, **options))
    done = Import(tmp_path, "--nodes", tmp_path / "n.zip")
    assert ask(done, "MATCH (n {k: '19999'}) RETURN n.t") == [[f"{19999**7:x}"]] and done.counts == (20_000, 0)


def test_other_zip_archives_are_refused(tmp_path):
    def error(content):
        (tmp_path / "n.zip").write_bytes(content)
        done = Import(tmp_path, "--nodes", tmp_path / "n.zip")
        assert not done.report
        return done.error

    assert "b.csv beside a.csv" in error(archive({"a.csv": TABLE, "b.csv": TABLE}))
    assert "save it as CSV" in error(archive({"[Content_Types].xml": "<a/>", "xl/workbook.xml": "<a/>"}))
    assert "rare way" in error(archive({"a.csv": TABLE}, zipfile.ZIP_BZIP2))
    assert "checksum" in error(archive({"a.csv": TABLE}, zipfile.ZIP_STORED).replace(b"\n77,", b"\nxx,"))
    small = archive({"a.csv": "k:ID\n1\n"})
    for length in range(4, small.index(b"PK\1\2") + 4, 3):
        assert "ZIP archive" in error(small[:length])


def test_exports_of_apoc_with_old_habits_are_read(tmp_path):
    (tmp_path / "n.zip").write_bytes(archive({"n.csv": "a,b\n1,2\n"}))
    (tmp_path / "g.graphml").write_text(
        '<graphml><key id="label" for="edge"/><graph><node id="a"/><edge source="a" target="a" label="T">'
        '<data key="label">T</data><data key="label">friend</data></edge></graph></graphml>'
    )
    script = "BEGIN\nCREATE INDEX FOR (n:A) ON (n.k);\nCOMMIT\nSCHEMA AWAIT\n"
    script += "CALL apoc.import.graphml('g.graphml', {readLabels: true}) YIELD nodes RETURN nodes;\n"
    script += "LOAD CSV WITH HEADERS FROM 'file:///n.zip' AS row MATCH ()-[r]->() RETURN row.b + type(r) AS x;\n"
    with Instance(PROGRAM, str(tmp_path / "server"), {"server.directories.import": str(tmp_path)}) as server:
        words = [PROGRAM, "shell", "-a", f"bolt://127.0.0.1:{server.bolt}", "--format", "json", "-f", "-"]
        output = subprocess.run(words, input=script, check=True, stdout=subprocess.PIPE, text=True).stdout
    assert '"2T"' in output
