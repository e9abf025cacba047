"""What somebody sees who looks after the server: overview, cluster, server info."""

import os
import re
import signal
from types import SimpleNamespace

from conftest import front
from playwright.sync_api import expect
from query_view import run

PAGE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "Sources", "Server", "CWebAdmin")


def test_every_file_of_the_page_is_in_the_program():
    with open(os.path.join(PAGE, "web_admin.c")) as file:
        embedded = re.findall(r'#embed "page/([^"]+)"', file.read())
    there = [
        os.path.relpath(os.path.join(directory, name), os.path.join(PAGE, "page"))
        for directory, _, names in os.walk(os.path.join(PAGE, "page"))
        for name in names
    ]
    assert sorted(embedded) == sorted(there)


def test_the_overview_names_the_master(cluster, open_page):
    for server in (cluster.master, cluster.slave):
        page = open_page(server)
        number = server.ask("hastatus")["master_id"]
        expect(page.get_by_role("heading", level=1)).to_have_text(f"Member {number} is master")
        expect(page.get_by_role("article")).to_have_count(3)
        expect(page.locator(".tag.master")).to_have_count(1)
        expect(page.get_by_text("Nodes").first).to_be_visible()
        expect(page.locator("path.line").first).to_be_attached()
        expect(page.get_by_text("Martlet " + server.ask("hastatus")["version"])).to_be_visible()


def test_the_overview_fits_a_phone_and_large_letters(cluster, open_page):
    for width, height in ((390, 800), (640, 400)):
        page = open_page(cluster.master)
        page.set_viewport_size({"width": width, "height": height})
        expect(page.get_by_role("heading", level=1)).to_be_visible()
        expect(page.get_by_role("article")).to_have_count(3)
        assert page.evaluate("document.documentElement.scrollWidth <= innerWidth"), width
        assert page.evaluate("document.querySelector('main').scrollWidth <= innerWidth"), width


def test_states_are_told_in_words(cluster, open_page):
    page = open_page(cluster.master)
    notes = page.evaluate(
        """async () => {
            const { assess } = await import('./overview/assessment.js');
            const member = (id, role, rest) => ({ id, role, in_sync_set: role !== 'unreachable', slave_only: false, ...rest });
            const status = (...members) => ({ mode: 'HA', readable: true, slave: false, server_id: 1, last: { tx: 9 }, members });
            const now = Date.parse('2026-01-01T00:04:00Z');
            const away = { unreachable_since: '2026-01-01T00:00:00Z' };
            const text = (...given) => assess(...given, now).notes.map(({ text }) => text);
            const others = [member(2, 'slave'), member(4, 'slave'), member(5, 'slave')];
            return [
                text(status(member(1, 'master'), member(2, 'slave'), member(3, 'unreachable', away)), 3),
                text(status(member(1, 'master'), ...others, member(3, 'unreachable', away)), 5),
                text(status(member(1, 'master'), member(2, 'slave')), 2),
                text(status(member(1, 'pending'), member(2, 'slave')), 2),
                text({ mode: 'SINGLE', readable: false, members: [] }),
                text({ mode: 'SINGLE', readable: true, members: [], standbys: [{ name: 'far', lag_tx: 2, lag_ms: 300 }] }),
                text({
                    mode: 'SINGLE', readable: true, members: [], problem: 'No link', obstacle: { code: 'standby' },
                    standby: { lag_tx: 0, lag_ms: 120000 },
                }),
                text({
                    ...status(member(1, 'slave'), member(2, 'unreachable', away)),
                    standby: { lag_tx: 0, lag_ms: 30, leader: 1 },
                }),
            ];
        }"""
    )
    assert notes == [
        ["Member 3 has been away for 4 minutes. One more failure stops writes."],
        ["Member 3 has been away for 4 minutes. Two more failures stop writes."],
        [],
        ["Writes wait until the members have elected a master."],
        ["This server answers no queries now."],
        ["The standby far is behind by 2 transactions, and 300 ms at most."],
        ["No link.", "This standby is behind by 0 transactions, and 2 min 0 s at most."],
        [
            "Member 2 is away.",
            "Member 1 follows the primary, and the others follow it.",
            "This standby is behind by 0 transactions, and 30 ms at most.",
        ],
    ]


def test_a_proxy_may_add_to_the_path(cluster, open_page):
    page = open_page(SimpleNamespace(page=front(cluster.slave.address, "/behind/a/proxy")))
    expect(page.get_by_role("article")).to_have_count(3)
    page.get_by_role("link", name="Query").click()
    run(page, "RETURN 'through the proxy' AS text")
    expect(page.get_by_role("cell", name="through the proxy")).to_be_visible()


def test_the_page_is_served_over_https(cluster, open_page):
    address = f"127.0.0.1:{cluster.members[0].https}"
    page = open_page(SimpleNamespace(page=f"https://{address}/webadmin/"), ignore_https_errors=True)
    expect(page).to_have_title(re.compile("Martlet"))
    status = page.evaluate(
        """() => fetch('../db/data/cypher', {
            method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"query": "RETURN 1"}',
        }).then(answer => answer.status)"""
    )
    assert status == 200


def test_the_server_view_shows_its_load(site, open_page):
    site.query("CALL dbms.setConfigValue('martlet.query.log_threshold', '2s')")
    site.query("CREATE (:Written)")
    site.ask("db/neo4j/tx", {"statements": [{"statement": "CREATE (:Pending)"}]})
    site.query("CALL apoc.util.sleep(150)")
    page = open_page(site, "#/info")
    memory = page.get_by_role("region", name="Memory budget")
    expect(memory).to_contain_text(re.compile(r"B of [\d.]+ [MGT]B in use"))
    expect(memory.get_by_role("rowheader", name="Open transactions")).to_be_visible()
    checkpoints = page.get_by_role("region", name="Checkpoints")
    last = site.ask("hastatus")["applied"]["tx"]
    expect(checkpoints.get_by_role("row", name=f"Last transaction {last}", exact=True)).to_be_visible()
    expect(checkpoints.get_by_role("row", name="martlet.checkpoint.threshold")).to_contain_text("64M")
    slow = page.get_by_role("region", name="Query times")
    expect(slow).to_contain_text("Queries that take 2s or longer are listed below, and in the server's log")
    expect(slow.get_by_role("row", name="Over 0.1 s").get_by_role("cell")).to_have_text(["0", re.compile("^[1-9]")])
    running = page.get_by_role("region", name="Running transactions")
    expect(running.get_by_role("button", name="End")).to_have_count(1)
    expect(page.get_by_role("navigation", name="Management beans")).to_be_hidden()
    page.get_by_text("Management beans of Neo4j 1.8").click()
    expect(page.get_by_role("heading", name="Kernel")).to_be_visible()


def test_the_server_view_lists_slow_queries_and_the_last_checkpoint(site, open_page):
    site.query("CALL dbms.setConfigValue('martlet.query.log_threshold', '100ms')")
    page = open_page(site, "#/info")
    slow = page.get_by_role("region", name="Slow queries")
    site.query("CALL apoc.util.sleep(150) RETURN '<b>late</b>'")
    expect(slow.get_by_role("row").filter(has_text="'<b>late</b>'")).to_contain_text(re.compile(r"\d m?s$"))
    site.query("CREATE (:Written)")
    site.query("CALL db.checkpoint()")
    checkpoints = page.get_by_role("region", name="Checkpoints")
    expect(checkpoints.get_by_role("row", name="Checkpoints since the start")).to_contain_text(re.compile(r"[1-9]\d*$"))
    expect(checkpoints.get_by_role("row", name="It took")).to_contain_text(re.compile(r"\d [µm]?s$"))


def test_server_info_shows_every_bean(cluster, open_page):
    page = open_page(cluster.slave, "#/info/org.neo4j/High%20Availability/")
    expect(page.get_by_role("heading", name="High Availability")).to_be_visible()
    expect(page.locator("tr", has_text="InstancesInCluster").first).to_contain_text("instanceId")
    expect(page.get_by_role("navigation", name="Management beans").get_by_role("link")).to_have_count(13)
    page.get_by_label("Filter").fill("ha.server_id")
    page.get_by_role("link", name="Configuration").click()
    expect(page.locator("tr", has_text="ha.server_id").first).to_be_visible()


def test_another_member_becomes_master(cluster, open_page):
    old, new = cluster.master, cluster.slave
    number = new.ask("hastatus")["server_id"]
    page = open_page(old, "#/cluster")
    line = page.get_by_role("row").filter(has=page.get_by_role("cell", name=str(number), exact=True))
    line.get_by_role("button", name="Make master").click()
    expect(page.get_by_text(f"Member {number} is master now.")).to_be_visible()
    expect(page.get_by_role("link", name=f"the master, member {number}")).to_be_visible()
    page = open_page(new, "#/cluster")
    expect(page.locator("#state")).to_have_text(f"Member {number} · master")
    page.get_by_role("button", name="Compare now").click()
    expect(page.get_by_text("All 3 graphs are equal.")).to_be_visible()


def test_zz_a_lost_member_is_missed(cluster, open_page):
    """The last test: the member stays away."""
    master, lost = cluster.master, cluster.slave.ask("hastatus")["server_id"]
    cluster.members[lost - 1].end(signal.SIGKILL)
    page = open_page(master)
    expect(
        page.get_by_text(re.compile(f"Member {lost} has been away for .* One more failure stops writes"))
    ).to_be_visible()
    page.get_by_role("link", name="Cluster").click()
    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_role("button", name="Remove").click()
    expect(page.get_by_text(f"Member {lost} is out of the cluster.")).to_be_visible()
