"""Paths into XML and JSON."""

import gzip
import json
import random
from xml.etree import ElementTree

import pytest
from neo4j.exceptions import ClientError


def element(chance, numbers, depth):
    made = ElementTree.Element(chance.choice("ab"), n=str(next(numbers)), k=chance.choice("xy"))
    made.extend(element(chance, numbers, depth - 1) for _ in range(chance.randint(1, 3) if depth else 0))
    made.text = None if depth else chance.choice("tu")
    return made


@pytest.mark.parametrize("seed", range(4))
def test_xpath_finds_what_elementtree_does(session, imports, seed):
    chance = random.Random(seed)
    document = ElementTree.Element("document")
    document.append(element(chance, iter(range(1000)), 4))
    (imports / "tree.xml.gz").write_bytes(gzip.compress(ElementTree.tostring(document[0])))
    steps = ["*", *(name + test for name in "ab" for test in ["", "[2]", "[last()]", "[@k='x']", "[a]", "[b='t']"])]
    for _ in range(25):
        path = "".join(chance.choice(["/", "//", "//"]) + chance.choice(steps) for _ in range(chance.randint(1, 3)))
        found = session.run("CALL apoc.load.xml('tree.xml.gz', $path) YIELD value RETURN toInteger(value.n)", path=path)
        assert found.value() == sorted({int(one.get("n")) for one in document.findall("." + path)}), path


def test_xml_resolves_no_entity_and_leaves_the_import_directory_nowhere(session, imports):
    (imports / "private.txt").write_text("private")
    text = f'<!DOCTYPE a [<!ENTITY e SYSTEM "file://{imports}/private.txt">]><a>&e;</a>'
    with pytest.raises(ClientError, match="document types are not read"):
        session.run("RETURN apoc.xml.parse($text)", text=text).consume()
    (imports.parent / "outside.xml").write_text("<a/>")
    with pytest.raises(ClientError):
        session.run("CALL apoc.load.xml('../outside.xml')").consume()
    with pytest.raises(ClientError, match="one inside the other"):
        session.run("RETURN apoc.xml.parse($text)", text="<a>" * 100_000).consume()


SHOP = json.dumps(
    {"least": 5, "items": [{"n": "pen", "p": 2, "t": ["a"]}, {"n": "a]b", "p": 7.5, "t": []}, {"n": "Pad"}]}
)
FILTERS = {
    "$.items[?(@.p > $.least)].n": ["a]b"],
    "$.items[?(!(@.p) || @.n == 'a]b')].n": ["a]b", "Pad"],
    "$.items[?(@.n =~ /p.*/i && @.p != 2)].n": ["Pad"],
    "$.items[?(@.t anyof ['a', 'z'])].n": ["pen"],
    "$.items[?(@.t[?(@ == 'a')])].n": ["pen"],
    "$..[?(@.t size 0)].n": ["a]b"],
    "$.items[?(@.p<'a')].n": [],
}


@pytest.mark.parametrize("path", FILTERS)
def test_a_json_path_filters(session, path):
    assert session.run("RETURN apoc.json.path($text, $path)", text=SHOP, path=path).value() == [FILTERS[path]]


def test_a_damaged_path_is_read_or_refused(session):
    chance = random.Random(1)
    calls = [("apoc.json.path", SHOP, path) for path in FILTERS] + [
        ("apoc.xml.parse", "<a><b k='x'/></a>", "//a/b[@k='x'][1]/@k")
    ]
    cases = [("apoc.json.path", SHOP, "$" + opening * 50_000) for opening in ["[?(@", "[?((", "[?(!"]]
    for function, text, path in calls * 40:
        place = chance.randrange(len(path))
        cases.append((function, text, path[:place] + chance.choice(["", *"[]()'\\/@$!0", path]) + path[place + 1 :]))
    for function, text, path in cases:
        try:
            session.run(f"RETURN {function}($text, $path)", text=text, path=path).consume()
        except ClientError as error:
            assert "a path has only" in error.message, path
