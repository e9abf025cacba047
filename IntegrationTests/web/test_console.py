"""Consoles and indexes."""

import threading
import urllib.error

from harness import until
from playwright.sync_api import expect


def run(page, text, button="Run"):
    page.get_by_label("Statement").fill(text)
    page.get_by_role("button", name=button, exact=True).click()


def test_statements_run_one_after_the_other(cluster, open_page):
    page = open_page(cluster.slave, "#/console")
    run(page, "UNWIND range(1, 450) AS number RETURN number, 1.0 AS one, 9007199254740993 AS large")
    expect(page.get_by_text("450 rows in")).to_be_visible()
    expect(page.get_by_role("row")).to_have_count(201)
    expect(page.get_by_role("cell", name="9007199254740993").first).to_be_visible()
    expect(page.get_by_role("cell", name="1.0", exact=True).first).to_be_visible()
    page.get_by_role("button", name="Show more of 450 rows").click()
    expect(page.get_by_role("row")).to_have_count(401)
    run(page, "RETURN 1 +")
    expect(page.get_by_role("alert")).to_contain_text("line 1")
    run(page, "MERGE (n:Counted {name: 'x'}) RETURN n", "Measure")
    expect(page.get_by_text("The query writes, so it was not run")).to_be_visible()
    assert cluster.master.query("MATCH (n:Counted) RETURN count(n)") == [[0]]


def test_words_are_completed_and_remembered(cluster, open_page):
    page = open_page(cluster.master, "#/console")
    field = page.get_by_label("Statement")
    field.press_sequentially("MATCH (n:Pers")
    expect(page.get_by_role("option", name="Person")).to_be_visible()
    field.press("Tab")
    field.press_sequentially(") WHERE n.bo")
    expect(page.get_by_role("option", name="born")).to_be_visible()
    field.press("Tab")
    field.press_sequentially(" = 1815 RETURN n.name")
    field.press("Escape")
    field.press("Enter")
    expect(page.get_by_role("cell", name="Ada Lovelace")).to_be_visible()
    page.reload()
    field.press("ArrowUp")
    expect(field).to_have_value("MATCH (n:Person) WHERE n.born = 1815 RETURN n.name")


def test_a_running_query_is_ended(cluster, open_page):
    server = cluster.master
    endless = "MATCH (a:Part), (b:Part), (c:Part) WHERE a.number + b.number + c.number < 0 RETURN count(*)"
    outcome = []

    def work():
        body = {"statements": [{"statement": endless}]}
        outcome.append(server.ask("db/neo4j/tx/commit", body)["errors"][0]["message"])

    thread = threading.Thread(target=work)
    thread.start()
    page = open_page(server, "#/console/running")
    page.locator("tr", has_text="a.number + b.number").get_by_role("button", name="End").click()
    expect(page.get_by_text("No statement runs on this server now.")).to_be_visible()
    thread.join(timeout=30)
    assert outcome == ["the query was cancelled"]


def test_requests_over_http(cluster, open_page):
    page = open_page(cluster.master, "#/console/http")
    page.get_by_role("button", name="POST /db/data/node").click()
    page.get_by_label("Body", exact=True).fill('{"name": "over HTTP"}')
    page.get_by_role("button", name="Send").click()
    expect(page.get_by_text("201")).to_be_visible()
    expect(page.locator("pre")).to_contain_text("over HTTP")
    page.get_by_label("Method").select_option("GET")
    page.get_by_label("Address").fill("/db/data/node/999999999")
    page.get_by_role("button", name="Send").click()
    expect(page.get_by_text("404")).to_be_visible()


def test_indexes_come_and_go(cluster, open_page):
    server = cluster.master
    page = open_page(server, "#/indexes")
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_label("Label", exact=True).fill("Part")
    page.get_by_label("Property", exact=True).fill("number")
    page.get_by_label("each value only once").check()
    expect(page.get_by_text("CREATE CONSTRAINT FOR (n:Part) REQUIRE (n.number) IS UNIQUE")).to_be_visible()
    page.get_by_role("button", name="Create").first.click()
    line = page.locator("tr", has_text=":Part(number)")
    expect(line).to_contain_text("uniqueness")
    line.get_by_role("button", name="Drop").click()
    expect(line).to_have_count(0)
    assert server.query("SHOW CONSTRAINTS") == []


def test_named_and_automatic_indexes(cluster, open_page):
    server = cluster.master
    page = open_page(server, "#/indexes")
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_label("Name", exact=True).fill("people")
    page.get_by_label("Type", exact=True).select_option("fulltext")
    page.get_by_role("button", name="Create").nth(1).click()
    line = page.locator("tr", has_text="people")
    expect(line).to_contain_text("fulltext")
    line.get_by_role("button", name="Drop").click()
    expect(line).to_have_count(0)
    page.get_by_label("Follow properties of nodes").check()
    page.get_by_label("Property of nodes").fill("name")
    page.get_by_label("Property of nodes").press("Enter")
    expect(page.get_by_role("button", name="Follow name no longer")).to_be_visible()
    assert server.ask("db/data/index/auto/node/status") is True
    assert server.ask("db/data/index/auto/node/properties") == ["name"]
    page.get_by_role("button", name="Follow name no longer").click()
    expect(page.get_by_role("button", name="Follow name no longer")).to_have_count(0)


def test_gremlin_runs_where_the_server_has_it(cluster, open_page):
    server = cluster.master
    try:
        engines = server.ask("db/manage/server/console")["engines"]
    except urllib.error.HTTPError:
        engines = ["shell"]
    page = open_page(server, "#/console/gremlin")
    expect(page.get_by_role("button", name="Running now")).to_be_visible()
    if "gremlin" not in engines:
        expect(page.get_by_role("button", name="Gremlin")).to_be_hidden()
        return
    page.get_by_label("Script").fill("g.V.has('name', 'Ada Lovelace').out('KNOWS').name.toList().sort()")
    page.get_by_role("button", name="Run", exact=True).click()
    expect(page.locator("pre.result")).to_contain_text("Charles Babbage")


def test_a_script_with_parameters_stops_at_its_first_error(cluster, open_page):
    page = open_page(cluster.master, "#/console")
    script = """// a comment;
        :param a => 9007199254740993
        :param {b: 'x;y',
                c: 1.0}
        RETURN $b + $a + ' ' + $c / 2 AS v; MATCH (n:Persn) RETURN n; :auto UNWIND range(1, 1234) AS i RETURN i;
        RETURN nothing; CREATE (:Never)"""
    run(page, script)
    expect(page.get_by_role("cell", name="x;y9007199254740993 0.5")).to_be_visible()
    expect(page.get_by_text("has no label `Persn`")).to_be_visible()
    expect(page.get_by_text("leaves out 234 more")).to_be_visible()
    expect(page.get_by_label("Statement")).to_have_value("RETURN nothing;\nCREATE (:Never)")
    assert cluster.master.query("MATCH (n:Never) RETURN n") == []


def test_sample_graph_schema_and_saved_queries(site, open_page):
    page = open_page(site, "#/graph")
    page.get_by_role("button", name="Create a small sample graph").click()
    expect(page.get_by_text("River").last).to_be_visible()
    page = open_page(site, "#/console")
    run(page, "// All rivers\nMATCH (r:River) RETURN r", "Save")
    page.reload()
    page.get_by_role("button", name="All rivers", exact=True).click()
    expect(page.get_by_label("Statement")).to_have_value("// All rivers\nMATCH (r:River) RETURN r")
    # The page has not brought about the reference node.
    until("the sample is there", lambda: site.query("RETURN COUNT { () }, COUNT { ()-->() }") == [[8, 8]], 20)
    page.get_by_role("button", name="Schema").click()
    for name in ("City", "River", "LIES_ON", "FLOWS_INTO"):
        expect(page.get_by_role("img", name="Schema")).to_contain_text(name)


def test_a_statement_with_a_password_is_not_saved(site, open_page):
    page = open_page(site, "#/console")
    run(page, "CREATE USER ann SET PASSWORD 'opensesame'", "Save")
    expect(page.get_by_text("It is not saved")).to_be_visible()
    assert "opensesame" not in page.evaluate("JSON.stringify(localStorage)")
