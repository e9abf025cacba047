"""A cluster of three with a small graph, and a browser. IntegrationTests/run web runs these tests."""

import json
import os
import threading
import urllib.request

import dev_server
import pytest
from harness import Instance, Members, temporary
from playwright.sync_api import expect, sync_playwright

expect.set_options(timeout=15_000)
# Markup as a name: it must be seen as it is, everywhere.
MARKUP = "<img src=x onerror=document.title='broken'><b>Eve</b>"


class Site:
    """One member: its address, and that of its page."""

    def __init__(self, address):
        self.address = address
        self.page = address + "webadmin/"
        if os.environ.get("MARTLET_PAGE") == "tree":
            self.page = front(address)

    def ask(self, path, body=None, method=None):
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.address + path, data, {"Content-Type": "application/json"}, method=method)
        with urllib.request.urlopen(request, timeout=30) as answer:
            content = answer.read()
        return json.loads(content) if content else None

    def query(self, text, **parameters):
        """The rows of a statement."""
        body = {"statements": [{"statement": text, "parameters": parameters}]}
        answer = self.ask("db/neo4j/tx/commit", body)
        assert not answer["errors"], answer["errors"]
        return [entry["row"] for entry in answer["results"][0]["data"]]


def front(address, prefix=""):
    """The page's files from the working tree, before the server at this address. It answers below `prefix`."""
    server = dev_server.start(address, prefix)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_address[1]}{prefix}/webadmin/"


class Sites:
    """The pages of a cluster, by role."""

    def __init__(self, members):
        self.members = members

    @property
    def master(self):
        return Site(self.members.master().url + "/")

    @property
    def slave(self):
        return Site(self.members.slave().url + "/")


@pytest.fixture(scope="session")
def cluster():
    with temporary(Members) as members:
        fill(Sites(members).master)
        yield Sites(members)


@pytest.fixture
def site():
    """A single server with an empty graph."""
    with temporary(Instance) as server:
        yield Site(server.url + "/")


def fill(server):
    server.query(
        """CREATE (a:Person {name: 'Ada Lovelace', born: 1815}), (c:Person {name: 'Charles Babbage'}),
           (m:Person {name: 'Mary Somerville'}), (f:Person {name: 'Michael Faraday'}), (e:Person {name: $markup}),
           (a)-[:KNOWS {since: 1833}]->(c), (a)-[:KNOWS]->(m), (f)-[:KNOWS]->(a), (e)-[:`<i>LIKES</i>`]->(f)""",
        markup=MARKUP,
    )
    server.query("UNWIND range(1, 20000) AS number CREATE (:Part {number: number, name: 'part ' + number})")


@pytest.fixture(scope="session")
def browser():
    with sync_playwright() as playwright:
        # So tests can serve the pages of other sites.
        rules = "--host-resolver-rules=MAP *.test 127.0.0.1"
        program = os.environ.get("CHROMIUM", "/usr/bin/chromium")
        browser = playwright.chromium.launch(executable_path=program, args=[rules])
        yield browser
        browser.close()


@pytest.fixture
def open_page(browser, request):
    """Opens an address of a server's page. Whatever goes wrong in the page, or leaves this machine, fails the test."""
    contexts, problems = [], []

    def open_page(server, address="", others=(), **options):
        context = browser.new_context(viewport={"width": 1280, "height": 800}, accept_downloads=True, **options)
        context.set_default_timeout(20_000)
        page = context.new_page()
        contexts.append((context, page))
        page.on("pageerror", lambda error: problems.append(f"{error}\n{error.stack}"))
        page.on("console", lambda message: problems.append(message.text) if message.type == "error" else None)
        page.on("request", lambda made: problems.append(made.url) if not is_own(made.url, server, others) else None)
        page.goto(server.page + address)
        return page

    yield open_page
    pictures = os.environ.get("MARTLET_PICTURES")
    for number, (context, page) in enumerate(contexts):
        if pictures:
            page.screenshot(path=os.path.join(pictures, f"{request.node.name}{number or ''}.png"))
        context.close()
    # A browser notes every answer that is an error, also one that the page expects.
    assert [problem for problem in problems if "Failed to load resource" not in problem] == []


def is_own(address, server, others):
    return address.startswith((server.page[: -len("webadmin/")], "blob:", "data:", *others))


def enter_password(page, name, password):
    page.get_by_label("User", exact=True).fill(name)
    page.get_by_label("Password", exact=True).fill(password)
    page.keyboard.press("Enter")
    return page
