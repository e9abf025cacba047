"""The page on a server with several databases."""

import signal

from conftest import Site
from harness import Members, temporary
from playwright.sync_api import expect
from query_view import latest, run


def test_the_page_works_in_the_chosen_database(site, open_page):
    site.query("CREATE (:OfDefault)")
    page = open_page(site, "#/query")
    choice, names = page.get_by_label("Database", exact=True), page.get_by_role("region", name="Labels")
    expect(names).to_contain_text("OfDefault")
    expect(choice).to_be_hidden()

    run(page, "CREATE DATABASE shop")
    expect(choice.locator("option")).to_have_text(["neo4j", "shop"])
    run(page, "// elsewhere\nUSE `Shop` CREATE (n:Stray) RETURN n")
    expect(latest(page)).to_contain_text("choose shop in the list")
    choice.select_option("shop")
    expect(names).to_contain_text("None yet")
    expect(choice).to_have_value("shop")
    run(page, "CREATE (:OfShop)")
    expect(names).to_contain_text("OfShop")
    assert site.query("MATCH (n) RETURN labels(n)") == [[["OfDefault"]]]

    run(page, "STOP DATABASE shop")
    expect(choice.locator("option")).to_have_text(["neo4j", "shop (offline)"])
    run(page, "RETURN 1")
    expect(latest(page)).to_contain_text("it is stopped")
    choice.select_option("neo4j")
    expect(names).to_contain_text("OfDefault")


def test_the_page_names_a_database_without_a_master(open_page):
    with temporary(Members) as members:
        first = Site(members[0].url + "/")
        first.query("CREATE DATABASE shop TOPOLOGY 1 PRIMARY")
        [[holder]] = first.query("SHOW DATABASE shop YIELD serverID")
        lost = members[int(holder) - 1]
        page = open_page(Site(next(member for member in members if member is not lost).url + "/"), "#/cluster")
        shop = page.get_by_role("region", name="Databases").get_by_role("row").filter(has_text="shop")
        expect(shop.get_by_role("cell")).to_have_text(["shop", "online", holder, holder])
        lost.end(signal.SIGKILL)
        expect(shop).to_contain_text("no master", timeout=60_000)
        page.get_by_role("link", name="Overview").click()
        expect(page.get_by_text("Writes are stopped in shop")).to_be_visible(timeout=60_000)
