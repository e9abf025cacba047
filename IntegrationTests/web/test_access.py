"""Users, passwords, and consoles that are switched off."""

import pytest
from conftest import Site, enter_password
from harness import PROGRAM, Instance, basic, until
from playwright.sync_api import expect
from query_view import write

PASSWORD = "correct horse"


@pytest.fixture
def server(tmp_path):
    with Instance(PROGRAM, str(tmp_path), {"org.neo4j.server.manage.console_engines": "shell"}, PASSWORD) as instance:
        yield instance


@pytest.fixture
def visit(server, open_page):
    place = Site(f"http://127.0.0.1:{server.http}/")
    return lambda name, address="": enter_password(open_page(place, address), name, PASSWORD)


def test_an_open_server_says_so(cluster, open_page):
    expect(open_page(cluster.master).get_by_text("Nobody is asked for a password")).to_be_visible()
    expect(open_page(cluster.master, "#/users").get_by_text("Nobody has to log in")).to_be_visible()


def test_a_user_comes_and_goes(server, visit):
    page = visit("neo4j", "#/users")
    page.get_by_label("Name").fill("ada")
    page.get_by_label("First password").fill(PASSWORD)
    page.get_by_role("button", name="Add user").click()
    page.get_by_label("ada: reader").check()

    own = visit("ada")
    expect(own.get_by_text("Choose a password of your own")).to_be_visible()
    expect(own.get_by_text("All users")).to_be_hidden()
    for label, text in [("Present", PASSWORD), ("New", "battery staple"), ("Once more", "battery staple")]:
        own.get_by_label(label, exact=True).fill(text)
    own.keyboard.press("Enter")
    expect(own.get_by_text("Your password is changed")).to_be_visible()
    own.reload()
    expect(own.locator("#user")).to_have_attribute("title", "Roles: reader")

    ada = server.connect(basic("ada", "battery staple"))
    until("she reads", lambda: ada.ask("/db/data/node/0")[0] == 200)
    for command in ("CREATE ROLE `<i>own`", "GRANT ROLE `<i>own` TO ada"):
        server.connect().rows(command)
    page.get_by_label("ada: suspended").check()
    expect(page.get_by_label("ada: <i>own")).to_be_checked()
    expect(own.get_by_role("heading", name="Log in")).to_be_visible()
    until("she is refused", lambda: ada.ask("/db/data/node/0")[0] == 401)
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_role("row", name="ada").get_by_role("button", name="Delete").click()
    expect(page.get_by_role("rowheader")).to_have_text(["neo4j"])


def test_a_login_lasts_until_the_user_logs_out(server, open_page):
    page = enter_password(open_page(Site(server.url + "/"), "#/users"), "neo4j", "a guess")
    expect(page.get_by_role("alert")).to_have_text("The name or the password is wrong.")
    enter_password(page, "neo4j", PASSWORD)
    expect(page.get_by_text("All users")).to_be_visible()
    page.reload()
    expect(page.locator("#user")).to_have_text("neo4j")
    page.get_by_role("button", name="Log out").click()
    expect(page.get_by_role("heading", name="Log in")).to_be_visible()
    assert page.evaluate("sessionStorage.length") == 0
    assert page.context.request.get(server.url + "/hastatus").status == 401


def test_a_role_comes_and_goes(server, visit):
    name, admin = "<i>`own", server.connect()
    admin.rows(f"CREATE USER ada SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED")
    admin.rows("CREATE (:Vault), (:Open)")
    count = lambda: server.connect(basic("ada", PASSWORD)).rows("MATCH (n) WHERE n:Vault OR n:Open RETURN count(n)")
    page = visit("neo4j", "#/users")
    page.get_by_label("New role").fill(name)
    page.get_by_label("as a copy of").select_option("reader")
    page.get_by_role("button", name="Create role").click()
    page.get_by_label(f"ada: {name}").check()
    until("she has it", lambda: [[name]] in admin.rows("SHOW USERS YIELD roles"))

    page.get_by_label("Grant or deny").select_option("DENY")
    page.get_by_label("Privilege", exact=True).fill("TRAVERSE ON GRAPH * NODES Vault")
    expect(page.get_by_label("Statement")).to_have_text("DENY TRAVERSE ON GRAPH * NODES Vault TO `<i>``own`")
    page.keyboard.press("Enter")
    revoke = page.get_by_role("button", name="Revoke DENY TRAVERSE ON GRAPH * NODE Vault", exact=True)
    expect(revoke).to_be_visible()
    assert count() == [[1]]
    revoke.click()
    expect(revoke).to_be_hidden()
    assert count() == [[2]]

    page.get_by_label("Grant or deny").select_option("GRANT")
    page.get_by_label("Privilege", exact=True).fill("DELETE ON GRAPH * NODES Open")
    page.keyboard.press("Enter")
    expect(page.get_by_text("writes_need_every_label")).to_be_visible()
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_role("button", name="Drop role").click()
    expect(page.get_by_label(f"ada: {name}")).to_be_hidden()


def test_the_browser_remembers_no_password(visit):
    page = visit("neo4j", "#/query")
    for text in ("CREATE USER bob SET PASSWORD 'planted secret'", "RETURN 4711"):
        write(page, text)
        page.keyboard.press("Control+Enter")
    kept = page.evaluate("JSON.stringify(localStorage)")
    assert "4711" in kept and "planted" not in kept


def test_a_console_that_is_off_is_absent_and_refused(server, visit):
    page = visit("neo4j", "#/consoles/gremlin")
    expect(page.get_by_label("Address")).to_be_visible()
    expect(page.get_by_text("Gremlin")).to_be_hidden()
    assert server.connect().ask("/db/manage/server/console", {"engine": "gremlin", "command": "1"})[0] == 403
