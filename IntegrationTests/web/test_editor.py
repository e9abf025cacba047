"""The editor, the three tabs of a result, and the panel beside them."""

import itertools
import math
import re

from playwright.sync_api import expect
from query_view import drawing, editor_lines, latest, picture_at_rest, run, write


def test_statements_are_coloured(cluster, open_page):
    page = open_page(cluster.master, "#/query")
    write(page, "MATCH (n:Person) /* not\nRETURN */ WHERE n.end = 'it\\'s\nLIMIT' // SKIP\nRETURN 42")
    colours = {
        "keyword": ["MATCH", "WHERE", "RETURN"],
        "name": [":Person"],
        "remark": ["/* not", "RETURN */", "// SKIP"],
        "text": ["'it\\'s", "LIMIT'"],
        "digits": ["42"],
    }
    for kind, parts in colours.items():
        expect(editor_lines(page).locator(f".cm-{kind}")).to_have_text(parts)
    plain = editor_lines(page).first.evaluate("line => getComputedStyle(line).color")
    expect(editor_lines(page).locator(".cm-keyword").first).not_to_have_css("color", plain)


def test_words_are_completed(cluster, open_page):
    page = open_page(cluster.master, "#/query")
    field = page.get_by_label("Statement")
    for before, typed, offered, after in [
        ("MATCH (n", ":Pers", "Person label", "MATCH (n:Person"),
        ("MATCH ()-[r", ":KN", "KNOWS type", "MATCH ()-[r:KNOWS"),
        ("MATCH (n) WHERE n", ".bo", "born property", "MATCH (n) WHERE n.born"),
        ("MATCH (n {", "bo", "born property", "MATCH (n {born"),
        ("MATCH (friend) RETURN ", "fri", "friend variable", "MATCH (friend) RETURN friend"),
        ("", "unw", "UNWIND keyword", "UNWIND"),
        ("RETURN ", "toUpp", "toUpper( function", "RETURN toUpper("),
        ("RETURN vector.similarity", ".co", "vector.similarity.cosine( function", "RETURN vector.similarity.cosine("),
        ("CALL db", ".lab", "db.labels( procedure", "CALL db.labels("),
    ]:
        write(page, f" {before}")
        field.press_sequentially(typed)
        expect(page.get_by_role("listbox").get_by_role("option").first).to_have_accessible_name(offered)
        field.press("Tab")
        expect(editor_lines(page)).to_have_text([after])


def test_enter_runs_unless_a_word_was_chosen(cluster, open_page):
    page = open_page(cluster.master, "#/query")
    field = page.get_by_label("Statement")
    write(page, "MATCH (n:Person {born: 1815}) RETURN n")
    field.press_sequentially(".nam")
    expect(page.get_by_role("option", name="name property")).to_be_visible()
    field.press("ArrowDown")
    field.press("Enter")
    field.press_sequentially(" AS un")
    expect(page.get_by_role("option", name="UNWIND")).to_be_visible()
    field.press("Enter")
    expect(page.get_by_role("columnheader")).to_have_text("un")
    expect(page.get_by_role("cell", name="Ada Lovelace")).to_be_visible()


def test_statements_are_remembered(cluster, open_page):
    page = open_page(cluster.master, "#/query")
    for text in ("RETURN 1", "RETURN 2"):
        run(page, text)
    page.reload()
    write(page, "draft")
    for key, text in [("Up", "RETURN 2"), ("Up", "RETURN 1"), ("Down", "RETURN 2"), ("Down", "draft")]:
        page.keyboard.press(f"Arrow{key}")
        expect(editor_lines(page)).to_have_text([text])


def test_a_result_has_a_picture_a_table_and_a_plan(cluster, open_page):
    page = open_page(cluster.slave, "#/query")
    run(page, ":param year => 1815\nMATCH (a:Person {born: $year})-[r:KNOWS]->(b) RETURN a, r, b")
    assert {node.caption for node in drawing(page)} == {"Ada Lovelace", "Charles Babbage", "Mary Somerville"}
    result = latest(page)

    result.get_by_role("tab", name="Plan").click()
    last_step = result.locator("li .step").last
    expect(last_step.locator("strong")).to_have_text(re.compile(r"\w"))
    expect(last_step.locator(".estimate")).to_have_text(re.compile(r"^[\d,]+$"))
    expect(last_step.locator(".rows")).to_have_text("2")
    expect(last_step.locator(".time")).to_have_text(re.compile(r"\d (µs|ms|s)$"))
    expect(result.locator("li code", has_text="KNOWS").first).to_be_visible()

    result.get_by_role("tab", name="Table").click()
    expect(result.get_by_role("columnheader")).to_have_text(["a", "r", "b"])
    result.get_by_role("button", name="Charles Babbage").click()
    expect(result.get_by_role("tab", name="Picture")).to_have_attribute("aria-selected", "true")
    expect(result.get_by_role("heading", name="Charles Babbage")).to_be_visible()

    run(page, "MATCH (n:Person) RETURN n", "Explain")
    expect(result).to_contain_text("It was not run.")
    expect(result.locator(".estimate").first).to_have_text(re.compile(r"^\d+$"))
    expect(result.get_by_role("tab", name="Table")).to_be_disabled()


def test_a_plan_does_not_write_once_more(cluster, open_page):
    page = open_page(cluster.master, "#/query")
    call = "CALL apoc.create.node(['Once'], {})"
    run(page, call, "Measure")
    expect(latest(page)).to_contain_text("The query may write")
    run(page, call)
    expect(latest(page)).to_contain_text("created 1 node")
    latest(page).get_by_role("tab", name="Plan").click()
    expect(latest(page)).to_contain_text("The query may write")
    assert cluster.master.query("MATCH (n:Once) RETURN count(n)") == [[1]]


def test_steps_are_put_into_words(cluster, open_page):
    steps = [
        {"operator": "NodeByLabelScan", "details": "n :Person"},
        {"operator": "NodeByLabelScan", "details": "(n:Person)", "description": "The server's words."},
        {"operator": "Expand(All)", "details": "m<-[#4:ACTED_IN]-a"},
        {"operator": "Expand(All)", "details": "(m)<-[anon_4:ACTED_IN]-(a:Person)"},
        {"operator": "Novel", "details": "", "description": "The server's words."},
    ]
    sentences = open_page(cluster.master).evaluate(
        "async steps => steps.map((await import('./query/advice.js')).meaning)", steps
    )
    scan, expansion = "read every node with the label Person", "follow relationships of the type ACTED_IN"
    assert sentences == [scan, scan, expansion, expansion, "The server's words."]


def test_the_side_panel_lists_the_names_of_the_graph(site, open_page):
    site.query("CREATE (:`Odd one` {size: 7})-[:HOLDS {since: 1999}]->(:Thing {name: 'cup'})")
    page = open_page(site, "#/query")
    side = page.get_by_role("complementary", name="In this graph")
    side.get_by_role("button", name="Odd one 1").click()
    expect(latest(page).get_by_label("Details")).to_contain_text("size7")
    side.get_by_role("button", name="HOLDS").click()
    assert len(drawing(page)) == 2
    side.get_by_role("button", name="since").click()
    expect(latest(page).get_by_role("cell")).to_have_text(["HOLDS", "1999"])
    run(page, "CREATE (:Fresh)")
    expect(side.get_by_role("button", name="Fresh 1")).to_be_visible()
    expect(side.get_by_role("button", name="Load the sample graph")).to_be_visible()


def test_the_sample_graph_is_loaded_and_drawn(site, open_page):
    page = open_page(site, "#/query")
    expect(page.get_by_text("This graph is empty")).to_be_visible()
    page.get_by_role("button", name="Load the sample graph").click()
    assert "Peregrine" in {node.caption for node in drawing(page)}
    expect(page.get_by_label("Labels", exact=True)).to_contain_text("Bird")
    # The page has not brought about the reference node.
    assert site.query("MATCH (n) WHERE n.sample IS NULL RETURN n") == []

    run(page, "CALL db.schema.visualization()")
    labels = {label for [label] in site.query("CALL db.labels()")}
    assert {node.caption for node in drawing(page)} == labels

    run(page, "MATCH (a)-[r]->(b) RETURN a, r, b")
    nodes = drawing(page)
    assert [[len(nodes)]] == site.query("MATCH (n) RETURN count(n)")
    assert all(node.caption for node in nodes)
    assert_apart_and_spread(nodes, picture_at_rest(page))


def test_the_neighbours_of_a_hub_do_not_overlap_in_a_narrow_window(cluster, open_page):
    cluster.master.query("CREATE (hub:Hub) FOREACH (_ IN range(1, 150) | CREATE (hub)-[:SPOKE]->(:Rim))")
    page = open_page(cluster.master, "#/query")
    page.set_viewport_size({"width": 390, "height": 800})
    run(page, "MATCH path = (:Hub)-->() RETURN path")
    assert_apart_and_spread(drawing(page), picture_at_rest(page))
    assert page.evaluate("document.querySelector('main').scrollWidth <= innerWidth")


def assert_apart_and_spread(nodes, picture):
    """No node lies on another one, and together they have about the shape of the picture, which they are scaled to fit."""
    for one, other in itertools.combinations(nodes, 2):
        assert math.dist((one.x, one.y), (other.x, other.y)) >= one.radius + other.radius, (one, other)
    width = max(node.x for node in nodes) - min(node.x for node in nodes)
    height = max(node.y for node in nodes) - min(node.y for node in nodes)
    box = picture.bounding_box()
    assert 0.75 < (width / height) / (box["width"] / box["height"]) < 1 / 0.75


def test_long_vectors_are_abbreviated(cluster, open_page):
    cluster.master.query("CREATE (:Embedded {short: [1, 2, 3], long: [i IN range(1, 768) | i / 7.0]})")
    page = open_page(cluster.master, "#/query")
    run(page, "MATCH (n:Embedded) RETURN n, n.long")
    brief, last = "[0.1429, 0.2857, 0.4286, 0.5714, … 768 values]", repr(768 / 7)
    for tab in ("Picture", "Table"):
        page.get_by_role("tab", name=tab).click()
        panel = page.get_by_role("tabpanel", name=tab)
        expect(panel).to_contain_text(brief)
        expect(panel).to_contain_text("[1, 2, 3]")
        expect(panel).not_to_contain_text(last)
        panel.get_by_role("button", name="Show all", expanded=False).click()
        expect(panel).to_contain_text(last)


def test_former_addresses_lead_to_the_views(cluster, open_page):
    page = open_page(cluster.master)
    [[ada]] = cluster.master.query("MATCH (n {name: 'Ada Lovelace'}) RETURN id(n)")
    for address, title in [
        ("console", "Query"),
        ("console/http", "Consoles"),
        ("console/cypher", "Query"),
        ("console/running", "Server"),
        ("data", "Query"),
        ("index", "Indexes"),
        (f"graph/node/{ada}", "Query"),
    ]:
        page.goto(f"{page.url.partition('#')[0]}#/{address}")
        expect(page).to_have_title(f"{title} – Martlet")
    expect(page.get_by_label("Details").get_by_role("heading", name="Ada Lovelace")).to_be_visible()
