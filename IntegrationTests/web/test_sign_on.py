"""Single sign-on, with a real identity provider."""

import pytest
from conftest import Site, enter_password
from harness import PROGRAM, Instance, identity
from playwright.sync_api import expect
from query_view import write

PASSWORD = "correct horse"


@pytest.fixture
def provider():
    with identity.provider() as provider:
        provider.set_groups("grace", "reader")
        yield provider


@pytest.fixture
def server(tmp_path, provider):
    settings = provider.settings | {"martlet.security.oidc.firm.client_secret": "planted"}
    settings["org.neo4j.server.rest.security_rules"] = "/db/manage/* nobody"
    with Instance(PROGRAM, str(tmp_path), settings, PASSWORD) as instance:
        yield instance


@pytest.fixture
def site(server):
    return Site(server.url + "/")


def log_in(page, name):
    page.get_by_role("button", name="Log in with <i>Firm").click()
    page.locator("input[name=sub]").fill(name)
    page.keyboard.press("Enter")


def test_a_login_leads_back_to_where_it_began(server, site, provider, open_page):
    page = open_page(site, "#/query", others=[provider.url])
    sent = []
    page.on("request", lambda request: sent.append(request.url))
    log_in(page, "grace")
    write(page, "SHOW CURRENT USER YIELD user RETURN 'she is ' + user AS who")
    page.keyboard.press("Control+Enter")
    expect(page.get_by_text("she is grace")).to_be_visible()
    expect(page.locator("#user")).to_have_text("grace")
    assert page.url == site.page + "#/query"
    assert any("code_challenge_method=S256" in address for address in sent)
    assert "planted" not in server.connect().ask("/login")[1]

    page.get_by_role("button", name="Log out").click()
    log_in(page, "grace")
    expect(page.get_by_role("button", name="Log out")).to_be_visible()
    # An account takes her name, and her login ends.
    server.connect().rows("CREATE USER grace SET PASSWORD 'long enough'")
    expect(page.get_by_role("alert")).to_contain_text("unauthorized")


def test_a_code_that_this_tab_has_not_asked_for_is_not_used(site, open_page):
    page = open_page(site, "?provider=firm&code=planted&state=any")
    expect(page.get_by_role("alert")).to_contain_text("not begun in this tab")
    enter_password(page, "neo4j", PASSWORD)
    page.get_by_role("link", name="Users").click()
    expect(page.get_by_text("All users")).to_be_visible()
