"""Statements and scripts, the other consoles, and indexes."""

import threading
import urllib.error

from playwright.sync_api import expect
from query_view import editor_lines, run


def test_statements_run_one_after_the_other(cluster, open_page):
    page = open_page(cluster.slave, "#/query")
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
    expect(page.get_by_text("The query may write, so it was not run")).to_be_visible()
    assert cluster.master.query("MATCH (n:Counted) RETURN count(n)") == [[0]]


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
    line = page.get_by_label("Running transactions").locator("tr", has_text="a.number + b.number")
    expect(line).to_contain_text("127.0.0.1")
    line.get_by_role("button", name="End").click()
    expect(page.get_by_text("No transaction runs on this server now.")).to_be_visible()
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


def test_search_indexes_are_made(site, open_page):
    site.query("CREATE (:Note {text: 'singing birds', place: [1.0, 0.0]})-[:CITES {why: 'old songs'}]->(:Note)")
    page = open_page(site, "#/indexes")
    form = page.get_by_role("form", name="New index")

    def create(name, choices, texts):
        for label, value in choices.items():
            form.get_by_label(label, exact=True).select_option(value)
        for label, value in (texts | {"Name of the index": name}).items():
            form.get_by_label(label, exact=True).fill(value)
        form.get_by_role("button", name="Create").click()
        expect(page.get_by_role("row").filter(has_text=name)).to_contain_text("online")

    create("by words", {"Kind": "fulltext", "Analyzer": "english"}, {"Label": "Note", "Property": "text"})
    create("reasons", {"Kind": "fulltext", "On": "relationship"}, {"Relationship type": "CITES", "Property": "why"})
    create(
        "near", {"Kind": "vector", "Similarity": "euclidean"}, {"Label": "Note", "Property": "place", "Dimensions": "2"}
    )
    # Only the English analyzer finds "birds" by "bird".
    assert site.query("CALL db.index.fulltext.queryNodes('by words', 'bird') YIELD node RETURN count(*)") == [[1]]
    assert site.query("CALL db.index.fulltext.queryRelationships('reasons', 'songs') YIELD score RETURN count(*)") == [
        [1]
    ]
    [[config]] = site.query("SHOW VECTOR INDEXES YIELD options RETURN options.indexConfig")
    assert config["vector.dimensions"] == 2
    assert config["vector.similarity_function"].lower() == "euclidean"


def test_named_and_automatic_indexes(cluster, open_page):
    server = cluster.master
    page = open_page(server, "#/indexes")
    page.on("dialog", lambda dialog: dialog.accept())
    expect(page.get_by_role("heading", name="Named indexes")).to_be_hidden()
    page.get_by_text("Named and automatic indexes of Neo4j 1.8").click()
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
    expect(page.get_by_role("button", name="HTTP", exact=True)).to_be_visible()
    if "gremlin" not in engines:
        expect(page.get_by_role("button", name="Gremlin")).to_be_hidden()
        return
    page.get_by_label("Script").fill("g.V.has('name', 'Ada Lovelace').out('KNOWS').name.toList().sort()")
    page.get_by_role("button", name="Run", exact=True).click()
    expect(page.locator("pre.result")).to_contain_text("Charles Babbage")


def test_a_script_with_parameters_stops_at_its_first_error(cluster, open_page):
    page = open_page(cluster.master, "#/query")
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
    expect(editor_lines(page)).to_have_text(["RETURN nothing;", "CREATE (:Never)"])
    assert cluster.master.query("MATCH (n:Never) RETURN n") == []


def test_a_query_is_saved(cluster, open_page):
    page = open_page(cluster.master, "#/query")
    run(page, "// All rivers\nMATCH (r:River) RETURN r", "Save")
    page.reload()
    page.get_by_role("button", name="All rivers", exact=True).click()
    expect(editor_lines(page)).to_have_text(["// All rivers", "MATCH (r:River) RETURN r"])


def test_a_statement_with_a_password_is_not_saved(site, open_page):
    page = open_page(site, "#/query")
    run(page, "CREATE USER ann SET PASSWORD 'opensesame'", "Save")
    expect(page.get_by_text("It is not saved")).to_be_visible()
    assert "opensesame" not in page.evaluate("JSON.stringify(localStorage)")
