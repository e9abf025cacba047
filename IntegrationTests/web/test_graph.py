"""The graph: what people find, and what they change."""

import json
import re
import time

import pytest
from conftest import MARKUP
from playwright.sync_api import expect
from query_view import drawing, exported, latest, picture_at_rest, run


def test_the_friends_of_ada(cluster, open_page):
    page = open_page(cluster.slave)
    page.get_by_label("Find a node").fill("Ada")
    page.keyboard.press("Enter")
    details = page.get_by_label("Details")
    expect(details.get_by_role("heading", name="Ada Lovelace")).to_be_visible()
    expect(page.get_by_text('1 node with "Ada"')).to_be_visible()
    for friend in ("Charles Babbage", "Mary Somerville", "Michael Faraday"):
        expect(details.get_by_role("button", name=friend)).to_be_visible()
    details.get_by_role("button", name="Charles Babbage").click()
    expect(details.get_by_role("heading", name="Charles Babbage")).to_be_visible()


def test_a_relationship_is_added(cluster, open_page):
    page = open_page(cluster.slave, "#/query/find/Somerville")
    page.get_by_role("button", name="Add relationship", exact=True).click()
    dialog = page.get_by_role("dialog")
    send = dialog.get_by_role("button", name="Add relationship")
    expect(send).to_be_disabled()
    dialog.get_by_label("Other node").fill("babb")
    dialog.get_by_role("option", name="Charles Babbage").click()
    dialog.get_by_label("Type").fill("TEACHES")
    dialog.get_by_role("button", name="Property", exact=True).click()
    dialog.get_by_label("Name of the property").fill("since")
    dialog.get_by_label("Value", exact=True).fill("1834")
    expect(dialog.get_by_label("Cypher that will be run")).to_contain_text("CREATE (a)-[r:TEACHES {since: 1834}]->(b)")
    send.click()
    expect(page.get_by_label("Details").get_by_role("heading", name="TEACHES")).to_be_visible()
    found = cluster.master.query("MATCH (a)-[r:TEACHES]->(b) RETURN a.name, r.since, b.name")
    assert found == [["Mary Somerville", 1834, "Charles Babbage"]]


def test_a_relationship_is_drawn(cluster, open_page):
    server = cluster.master
    server.query("CREATE (:Dot {name: 'left dot'}), (:Dot {name: 'right dot'})")
    page = open_page(server, "#/query")
    run(page, "MATCH (n:Dot) RETURN n")
    expect(page.get_by_text("2 rows in")).to_be_visible()
    picture_at_rest(page).focus()
    # The keys choose the first node, a pointer draws from it to where the other one is.
    page.keyboard.press("ArrowRight")
    handle = page.get_by_role("button", name="Add a relationship: drag")
    expect(handle).to_be_visible()
    start = handle.bounding_box()
    picture = page.get_by_label("Graph", exact=True).bounding_box()
    chosen = page.get_by_label("Details").get_by_role("heading", level=2).inner_text().strip()
    page.mouse.move(start["x"] + 8, start["y"] + 8)
    page.mouse.down()
    # Both nodes lie opposite each other, as far from the middle.
    middle = (picture["x"] + picture["width"] / 2, picture["y"] + picture["height"] / 2)
    node = (start["x"] + 8 - 32, start["y"] + 8 + 42)
    page.mouse.move(2 * middle[0] - node[0], 2 * middle[1] - node[1], steps=5)
    page.mouse.up()
    dialog = page.get_by_role("dialog")
    other = "right dot" if chosen == "left dot" else "left dot"
    expect(dialog).to_contain_text(f"{chosen} → {other}")
    dialog.get_by_label("Type").fill("BESIDE")
    dialog.get_by_label("Type").press("Enter")
    expect(page.get_by_label("Details").get_by_role("heading", name="BESIDE")).to_be_visible()
    assert server.query("MATCH (a)-[:BESIDE]->(b) RETURN a.name, b.name") == [[chosen, other]]


def test_properties_keep_their_types(cluster, open_page):
    server = cluster.master
    server.query(
        "CREATE (:Typed {name: 'typed', whole: 9007199254740993, part: 1.0, day: date('2026-01-02'), list: [1.0, 2.5], gone: true})"
    )
    page = open_page(server, "#/query/find/typed")
    page.get_by_role("button", name="Edit", exact=True).click()
    dialog = page.get_by_role("dialog")
    values = dialog.get_by_label("Value", exact=True)
    expect(values).to_have_count(6)
    shown = values.evaluate_all("fields => fields.map(field => field.value)")
    assert sorted(shown) == sorted(["typed", "9007199254740993", "1.0", "2026-01-02", "[1.0, 2.5]", "true"])
    values.nth(shown.index("2026-01-02")).fill("2026-01-03")
    names = dialog.get_by_label("Name of the property").evaluate_all("fields => fields.map(field => field.value)")
    dialog.get_by_role("button", name="Remove this property").nth(names.index("gone")).click()
    dialog.get_by_label("Labels").fill("Typed, Kept")
    expect(dialog.get_by_label("Cypher that will be run")).to_have_text(
        re.compile(r"REMOVE n\.gone\s+SET n\.day = date\('2026-01-03'\), n:Kept\s+RETURN n")
    )
    dialog.get_by_role("button", name="Save").click()
    expect(page.get_by_label("Details")).to_contain_text("2026-01-03")
    types = "valueType(n.whole), valueType(n.part), valueType(n.day), n.gone, labels(n)"
    [row] = server.query(f"MATCH (n:Typed) RETURN {types}")
    assert row == ["INTEGER NOT NULL", "FLOAT NOT NULL", "DATE NOT NULL", None, ["Typed", "Kept"]]


def test_the_form_writes_only_what_was_changed(cluster, open_page):
    server = cluster.master
    texts = {"lines": "a\nb", "windows": "a\r\nb", "padded": "\n a\t", "empty": "", " odd\nkey": "1", "list": ["a\nb"]}
    server.query(
        "CREATE (n:`A,B`:` c:d`:Untouched {name: 'untouched', at: datetime('2020-01-01T00:00[Europe/Oslo]'), none: [],"
        " span: duration('P1D'), place: point({x: 1, y: 2}), huge: 1e300, on: false}) SET n += $texts",
        texts=texts,
    )
    read = lambda: server.query("MATCH (n:Untouched) RETURN labels(n), properties(n)")[0]
    labels, properties = read()
    page = open_page(server, "#/query/find/untouched")
    page.get_by_role("button", name="Edit", exact=True).click()
    dialog = page.get_by_role("dialog")
    values, preview = dialog.get_by_label("Value", exact=True), dialog.get_by_label("Cypher that will be run")
    expect(values).to_have_count(len(properties))
    expect(preview).not_to_contain_text(re.compile("SET|REMOVE"))
    values.nth(values.evaluate_all("fields => fields.findIndex(field => field.value === 'untouched')")).fill(
        "two\nlines"
    )
    dialog.get_by_role("button", name="Save").click()
    expect(dialog).to_be_hidden()
    assert read() == [labels, properties | {"name": "two\nlines"}]


@pytest.mark.parametrize("kind", ["FLOAT32", "INTEGER8"])
def test_an_edited_vector_keeps_its_type(site, open_page, kind):
    site.query(f"CREATE (:{kind} {{name: '{kind}', v: vector([1, 7], 2, {kind})}})")
    read = lambda: site.query(f"MATCH (n:{kind}) RETURN valueType(n.v), n.v")[0]
    stored_type, _ = read()
    page = open_page(site, f"#/query/find/{kind}")
    page.get_by_role("button", name="Edit", exact=True).click()
    dialog = page.get_by_role("dialog")
    values = dialog.get_by_label("Value", exact=True)
    expect(values).to_have_count(2)
    field = next(field for field in values.all() if "7" in field.input_value())
    field.fill(field.input_value().replace("7", "9"))
    dialog.get_by_role("button", name="Save").click()
    expect(dialog).to_be_hidden()
    assert read() == [stored_type, [1, 9]]


def test_nodes_come_and_go(cluster, open_page):
    server = cluster.master
    page = open_page(server, "#/query")
    page.get_by_role("button", name="Node", exact=True).click()
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Label").fill("Odd label")
    dialog.get_by_label("Value", exact=True).fill("it's \\ new")
    dialog.get_by_role("button", name="Add node").click()
    expect(page.get_by_label("Details").get_by_role("heading", level=2)).to_contain_text("it's \\ new")
    assert server.query("MATCH (n:`Odd label`) RETURN n.name") == [["it's \\ new"]]
    page.get_by_label("Graph", exact=True).focus()
    page.keyboard.press("Delete")
    dialog.get_by_role("button", name="Delete").click()
    expect(page.get_by_text("deleted 1 node")).to_be_visible()
    assert server.query("MATCH (n:`Odd label`) RETURN count(n)") == [[0]]


def test_texts_stay_texts(cluster, open_page):
    server = cluster.master
    page = open_page(server, "#/query/find/Eve")
    expect(page.get_by_label("Details").get_by_role("heading", name="<b>Eve</b>")).to_be_visible()
    expect(page.get_by_label("Details")).to_contain_text("<i>LIKES</i>")
    assert any("<img" in node.caption for node in drawing(page))
    page.get_by_role("tab", name="Table").click()
    expect(page.get_by_role("cell", name="<b>Eve</b>")).to_be_visible()
    run(page, "MATCH (n {name: $none}) RETURN '<b>'")
    expect(page.get_by_role("alert")).to_be_visible()
    run(page, "MATCH p = (n)-[:`<i>LIKES</i>`]->() RETURN p, n.name, {`<u>`: n.name}")
    picture_at_rest(page)
    latest(page).get_by_role("tab", name="Table").click()
    expect(page.get_by_role("cell", name=MARKUP, exact=True)).to_be_visible()
    latest(page).get_by_role("tab", name="Plan").click()
    expect(latest(page).get_by_role("tabpanel")).to_contain_text("<i>LIKES</i>")
    expect(page.get_by_label("Relationship types")).to_contain_text("<i>LIKES</i>")
    page.get_by_label("Statement").press_sequentially("MATCH ()-[:")
    expect(page.get_by_role("option", name="`<i>LIKES</i>`")).to_be_visible()
    assert page.title() == "Query – Martlet"
    assert page.locator("main img, i, u, b").count() == 0


def test_addresses_run_no_statements(cluster, open_page):
    statement = "CREATE%20(n%3AFromAddress)%20RETURN%20n"
    for address in ("query/find/", "query/node/", "console/cypher/"):
        page = open_page(cluster.master, f"#/{address}{statement}")
        expect(page.get_by_role("button", name="Run", exact=True)).to_be_visible()
        page.wait_for_load_state("networkidle")
    assert cluster.master.query("MATCH (n:FromAddress) RETURN count(n)") == [[0]]


def test_large_results_are_drawn_as_groups(cluster, open_page):
    page = open_page(cluster.master, "#/query")
    page.get_by_label("Row limit").select_option("10000")
    run(page, "MATCH (n:Part) RETURN n LIMIT 3000")
    expect(page.get_by_text("3,000 elements, drawn as groups")).to_be_visible()
    page.get_by_role("button", name="Draw all").click()
    expect(page.get_by_label("Details")).to_contain_text("3,000")


def test_two_thousand_elements_are_drawn(cluster, open_page):
    page = open_page(cluster.master, "#/query")
    expect(page.get_by_text("This graph has")).to_be_visible()
    # The processor time of the page's thread, to which other tests add nothing.
    browser = page.context.new_cdp_session(page)
    browser.send("Performance.enable", {"timeDomain": "threadTicks"})
    page.evaluate(
        """async () => {
            const { Scene } = await import('./graph/scene.js');
            const { board } = await import('./graph/board.js');
            const nodes = Array.from({ length: 1000 }, (_, id) => ({ id: String(id), labels: ['A'], properties: { name: 'node ' + id } }));
            const links = nodes.map(({ id }) => ({ id, type: 'T', properties: {}, startNode: id, endNode: String((id * 7) % 100) }));
            const scene = new Scene();
            const picture = board(scene, { select() {} });
            picture.element.style.height = '500px';
            document.querySelector('.feed').prepend(picture.element);
            scene.add(nodes, links);
            picture.arrange({ isNew: true });
            await new Promise(requestAnimationFrame);
            await new Promise(requestAnimationFrame);
        }"""
    )
    metrics = {metric["name"]: metric["value"] for metric in browser.send("Performance.getMetrics")["metrics"]}
    # A second is what people wait for; a test machine may be four times slower.
    assert 0 < metrics["TaskDuration"] < 4


@pytest.mark.parametrize("kind", ["PNG", "SVG", "JSON", "CSV"])
def test_results_are_saved(cluster, open_page, kind):
    server = cluster.master
    server.query("MERGE (a:Cell {name: '=1+1'}) MERGE (b:Cell {name: 'a, \"b\"'}) MERGE (a)-[:R]->(b)")
    page = open_page(server, "#/query")
    run(page, "MATCH (a:Cell)-[r]->(b) RETURN a.name, b.name, -1 AS number, a, r, b")
    expect(page.get_by_text("1 row in")).to_be_visible()
    picture_at_rest(page)
    content = exported(page, kind)
    if kind == "PNG":
        assert content.startswith(b"\x89PNG") and len(content) > 2000
    elif kind == "SVG":
        assert content.count(b"<circle") == 2 and b"=1+1" in content
    elif kind == "JSON":
        assert len(json.loads(content)["nodes"]) == 2
    else:
        # A spreadsheet would compute what begins with an equals sign.
        assert content.decode().splitlines()[1].startswith('\'=1+1,"a, ""b""",-1,')


def test_a_property_sizes_and_colours_nodes(cluster, open_page):
    server = cluster.master
    server.query("UNWIND range(0, 3) AS k CREATE (:Ranked {name: 'r' + k, rank: k / 2.0, part: k % 2})")
    page = open_page(server, "#/query")
    run(page, "MATCH (n:Ranked) RETURN n ORDER BY n.name")
    picture_at_rest(page)
    for field, key, colour_count in (("Size by", "rank", 1), ("Colour by", "part", 2), ("Colour by", "rank", 4)):
        latest(page).locator("summary", has_text="Ranked").click()
        latest(page).get_by_label(field).select_option(key)
        radii = [node.radius for node in drawing(page)]
        assert radii == sorted(set(radii)) and radii[-1] == 3 * radii[0]
        assert len(set(re.findall(rb'<circle[^>]* fill="([^"]+)"', exported(page, "SVG")))) == colour_count


def test_a_slow_query_explains_itself(cluster, open_page):
    server = cluster.master
    page = open_page(server, "#/query")
    run(page, "MATCH (p:Part) WHERE p.name = 'part 77' RETURN p")
    expect(page.get_by_text("1 row in")).to_be_visible()
    page.get_by_role("tab", name="Plan").click()
    expect(page.get_by_text("It reads 20,000 nodes and keeps 1.")).to_be_visible()
    page.get_by_role("button", name="Create this index").click()
    expect(latest(page).get_by_text("Look into the index :Part(name)")).to_be_visible()
    assert server.query("SHOW INDEXES YIELD properties") == [[["name"]]]
    began = time.monotonic()
    run(page, "MATCH (p:Part) WHERE p.name = 'part 78' RETURN p")
    expect(latest(page).get_by_role("heading", name="part 78")).to_be_visible()
    assert time.monotonic() - began < 20
