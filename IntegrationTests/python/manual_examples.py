"""Runs the examples of chapters 9 and 19 of the Neo4j 1.8 manual, as its text has them. Prints how many have run.

    python manual_examples.py MANUAL-DIRECTORY

Only `from neo4j` and Python 2's `print` are rewritten. Installation, the JVM and traversals are left out.
"""

import ast
import re
import sys
import tempfile
import types
from pathlib import Path

from martlet import GraphDatabase

LEFT_OUT = ("19.1.", "19.2.1.3.", "19.5.")


def examples(text):
    """(section, code) for each run of paragraphs that is Python."""
    parts = re.split(r"(?m)^(\d+\.[\d.]+)\s.*\n", text.replace("\xa0", " "))
    for section, body in zip(parts[1::2], parts[2::2]):
        body = re.sub(r"(?m)^print (.*)", r"print(\1)", body).replace("from neo4j import", "from martlet import")
        # The names for traversals.
        body = body.replace(", INCOMING, Evaluation", "")
        for paragraph in re.split(r"\n\n+(?=\S)", body):
            try:
                statements = ast.parse(paragraph).body
            except SyntaxError:
                assert not re.search(r"(?m)^(with|for|def) .*:$", paragraph) or section.startswith(LEFT_OUT), paragraph
                continue
            is_prose = all(isinstance(one, ast.Expr) and isinstance(one.value, ast.Name) for one in statements)
            is_left_out = section.startswith(LEFT_OUT) or "__future__" in paragraph or "get_invoices_with" in paragraph
            if not is_prose and not is_left_out:
                yield section, paragraph


def given(section):
    """What the examples of a section of chapter 19 take for granted."""
    names = {"folder_to_put_db_in": tempfile.mkdtemp(dir=".")}
    if section.startswith(("9.", "19.2.1.")):
        return names
    db = GraphDatabase(names["folder_to_put_db_in"])
    with db.transaction:
        node = db.node(favourite_numbers=[1])
        link = db.node().mayor_of(node)
        index = db.node.indexes.create("given")
        index["akey"]["avalue"] = node
        if section.startswith("19.3.1.") and section != "19.3.1.1.":
            db.node.indexes.create("my_nodes")
            db.relationship.indexes.create("my_rels")
        names |= {"some_node_id": db.node().id, "a_relationship_id": link.id, "some_relationship_id": link.id}
    path = db.query("START n=node({n}) MATCH p = ()-->n RETURN p", n=node)["p"].single
    names |= {"db": db, "self": types.SimpleNamespace(graphdb=db), "idx": index, "path": path, "relationship": link}
    return names | {"a_node": node, "node_or_rel": node, "item": node}


def main(manual):
    count = 0
    names, current = {}, None
    for chapter in ("09", "19"):
        for section, code in examples(next(Path(manual).glob(f"{chapter}-*")).read_text()):
            # The sections of 9.2 are one program.
            program = "9.2." if section.startswith("9.2.") else section
            if program != current:
                names, current = given(section), program
            # The manual says before that all changes of an index need a transaction.
            if section == "19.3.2.2.":
                code = "with db.transaction:\n" + re.sub(r"(?m)^", "    ", code)
            exec(compile(code, f"section {section}", "exec"), names)
            count += 1
            if section == "9.2.2." and "RECIPIENT.incoming" in code:
                print(sorted(link.start["amount"] for link in names["get_customer"]("Acme Inc.").RECIPIENT.incoming))
    print(count)


main(sys.argv[1])
