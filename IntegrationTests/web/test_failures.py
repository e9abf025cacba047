"""Pages while members die."""

import signal

from conftest import Site
from harness import PROGRAM, Members
from playwright.sync_api import expect


def test_no_page_shows_a_dead_member_as_alive(browser, tmp_path):
    with Members(PROGRAM, str(tmp_path)) as members, browser.new_context() as context:
        pages = {member: context.new_page() for member in members}
        for member, page in pages.items():
            page.goto(Site(f"http://127.0.0.1:{member.http}/").page + "#/cluster")
            expect(page.get_by_role("cell", name="leads", exact=True).first).to_be_visible(timeout=60_000)
            expect(page.get_by_role("cell", name=member.bolt_address, exact=True)).to_be_visible()
        for _ in range(2):
            dead = members.master()
            dead.end(signal.SIGKILL)
            own = pages.pop(dead)
            expect(own.get_by_role("link", name="Open the page of member")).to_have_count(2, timeout=60_000)
            expect(own.get_by_role("button", name="Make master")).to_have_count(0)
            for page in pages.values():
                row = page.get_by_role("row").filter(has_text=f":{dead.http}")
                expect(row).to_contain_text("unreachable", timeout=60_000)
        (survivor,) = pages.values()
        expect(survivor.get_by_role("cell", name="no response")).to_have_count(2, timeout=60_000)
        expect(survivor.get_by_role("cell", name="in step")).to_have_count(0, timeout=60_000)
