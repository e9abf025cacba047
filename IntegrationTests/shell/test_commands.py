"""The commands of the manual's chapter 27."""

import json

import pytest


@pytest.fixture
def people(shell):
    """(0)-[:KNOWS,0]->(Ada,1)-[:KNOWS,1]->(Bob,2), and (Cat,3)-[:HAS_SEEN,2]->(0)."""
    shell("""
        # A comment.
        mkrel -ct KNOWS --np "{'name': 'Ada', 'age': 36}" --cd && mkrel -ct KNOWS --np name:Bob --rp since:1999 && cd
        mkrel -cdt IN HAS_SEEN --np "{title: Cat}"
        """)
    return shell


ADA, CAT = "(me)-[:KNOWS,0]->(Ada,1)", "(me)<-[:HAS_SEEN,2]-(Cat,3)"
BOB = ADA + "-[:KNOWS,1]->(Bob,2)"
ANSWERS = {
    "cd -a 2 && cd -r 1 && cd start && pwd": ["Current is (Ada,1)", "(0)-->(Bob,2)-->[:KNOWS,1]-->(Ada,1)"],
    "cd -ar 1 && ls && cd end && ls -p": ["*since =[1999]", "(Ada,1)-[:KNOWS,1]->(Bob,2)", "*name =[Bob]"],
    "ls -rfv KNOWS:out 1": ["(Ada,1)-[:KNOWS,1]->(Bob,2)"],
    "ls -p 1": ["*age  =[36]", "*name =[Ada]"],
    "ls -pf NAM:d 1": [],
    "ls -pfil {NAM:D} 1": ["*name =[Ada]"],
    "ls -pq 1": ["*age", "*name"],
    "ls -vs": [CAT, ADA],
    "ls -b": ["(me)-[:KNOWS]-> x1", "(me)<-[:HAS_SEEN]- x1"],
    "export TITLE_KEYS=a.e,name && ls -f KNOWS": ["(me)-[:KNOWS]->(36,1)"],
    "trav": ["(me)", ADA, BOB, CAT],
    "trav -o b": ["(me)", ADA, CAT, BOB],
    "trav -d 1 -r KNOWS:in,HAS_.*:incoming": ["(me)", CAT],
    'trav -f name:B.* -c "ls -p $n"': ["*name =[Bob]"],
    "lsreltypes": ["Types:", "HAS_SEEN", "KNOWS"],
    "set a O'Neil && mv a 'b`c' && set d 'x && y' && set e -1 && rm e && ls -p": ["*b`c =[O'Neil]", "*d   =[x && y]"],
    "set -t double[] a [1.4,12.2,13] && set -t int b 7 && START n = node(0) RETURN n": [
        "n",
        "({a: [1.4, 12.2, 13.0], b: 7})",
    ],
    "mknode --np name:Eve --cd && mkrel -t R -n 2 && ls": ["*name =[Eve]", "(me)-[:R]->(Bob,2)"],
    "rmnode -f 1 && ls -v": [CAT],
    "rmrel -f 0 && ls -v": [CAT],
    "rmrel -d 2 && MATCH (n) RETURN count(n) AS n": ["n", "3"],
    "mkrel -t R 2 && rmrel 0 && ls -f KNOWS": [],
    "begin transaction && begin && set a 1 && commit && rollback && ls -p": [],
    "begin && begin && set a 1 && commit && commit && ls -p": ["*a =[1]"],
    "quit && ls": [],
}
ERRORS = {
    "cd 2": "cd -a",
    "cd -r 1": "cd -a",
    "cd -a 99": "no node 99",
    "cd start": "only a relationship",
    "ls -x": "no option -x",
    "ls -f (": "no regular expression",
    "set a b c": "usage",
    "set a 'b": "closing quote",
    "set -t byte a 300": "300",
    "rm a": "no property a",
    "cd 1 && mv age name": "mv -o",
    "mkrel -c": "-t TYPE",
    "mkrel -ct R -d up": "outgoing, incoming",
    "rmnode 1": "rmnode -f",
    "rmrel 0": "no other way",
    "rmrel -d 0": "no other way",
    "commit": "no transaction",
    "eval db.shutdown()": "Java",
    "hainfo": "only a server",
    "lls": "help",
    "export STACKTRACES=true && RETURN 1 / 0": "Neo.ClientError.Statement.ArithmeticError",
}


@pytest.mark.parametrize("line", ANSWERS)
def test_answers(people, line):
    assert people.using("-c", line)() == ANSWERS[line]


def test_errors_say_what_is_wrong_and_change_nothing(people):
    before = people('trav -c "ls $n"')
    for line, part in ERRORS.items():
        assert part in people.error(line), line
    assert people('trav -c "ls $n"') == before


def test_a_bridge_between_dense_graphs_is_found_quickly(people):
    people("""
        MATCH (n) WHERE id(n) < 2 UNWIND range(1, 30) AS i CREATE (n)-[:R]->(:Dense {side: id(n)});
        MATCH (a:Dense), (b:Dense {side: a.side}) CREATE (a)-[:R]->(b);""")
    assert "no other way" in people.error("rmrel 0")


def test_indexes(people):
    people("cd 1 && index -i people name && cd 2 && index -i people name Bobby && cd -r 1 && index -i friends since")
    assert people("index -g people name Ada") == ["(Ada,1)"]
    assert people('index -q people name:B* -c "ls -p $i"') == ["*name =[Bob]"]
    assert people("index --cd people name Bobby && pwd")[0] == "Current is (Bob,2)"
    assert people("index -t rel --ls -g friends since 1999")[:2] == ["[:KNOWS,1]", "*since =[1999]"]
    assert people("cd 1 && index -r people && index -q people name:*") == ["(Bob,2)"]
    assert people("index -t Relationship --delete friends && index --indexes") == ["node index people"]
    assert json.loads(people("index --create texts type:fulltext && index --get-config texts")[0])["type"] == "fulltext"


def test_variables_and_help(people):
    assert {"A=b c", "CURRENT_DIR=n1", "WORKING_DIR=n0"} <= set(people("export A='b c' && cd 1 && env"))
    names = [line.split()[0] for line in people(":help")[1:]]
    assert "trav" in names and all(people(f"man {name}")[0].startswith(name) for name in names)
