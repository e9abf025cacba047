"""What the pages of other sites can do, over Bolt and over HTTP."""

import http.server
import threading

import pytest
from harness import PROGRAM, Instance, Members, basic, bolt

PASSWORD = "correct horse"
OVER_BOLT = """([address, request, count]) => new Promise((resolve, reject) => {
  const socket = Object.assign(new WebSocket(`ws://${address}`), { binaryType: "arraybuffer" });
  let received;
  socket.onerror = reject;
  socket.onopen = () => socket.send(new Uint8Array([0x60, 0x60, 0xb0, 0x17, 0, 0, 4, 4, ...Array(12).fill(0)]));
  socket.onmessage = ({ data }) => {
    if (!received) {
      received = [];
      return socket.send(new Uint8Array(request));
    }
    received.push(...new Uint8Array(data));
    let summaryCount = 0;
    for (let at = 0; at + 3 < received.length; at += 2 + received[at] * 256 + received[at + 1]) {
      const isChunk = received[at] + received[at + 1] > 0;
      if (isChunk && received[at + 3] !== 0x71) summaryCount += 1;
    }
    if (summaryCount < count) return;
    socket.close();
    resolve(String.fromCharCode(...received));
  };
})"""
OVER_HTTP = """([address, options]) =>
  fetch(address, options).then(async answer => [answer.status, await answer.text()], () => [0, "blocked"])"""


class Blank(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def port():
    """Of a web server that has an empty page under any name."""
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Blank) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_port
        server.shutdown()


@pytest.fixture
def page_of(browser, port):
    context = browser.new_context()

    def page_of(host):
        page = context.new_page()
        page.goto(f"http://{host}:{port}/")
        return page

    yield page_of
    context.close()


def over_bolt(page, server, text, login=None, **extra):
    """The bytes of the answers, as a text."""
    hello = {"user_agent": "page/1"} | (login or {"scheme": "none"})
    request = (
        bolt.message(bolt.HELLO, hello) + bolt.message(bolt.RUN, text, {}, extra) + bolt.message(bolt.PULL, {"n": -1})
    )
    return page.evaluate(OVER_BOLT, [server.bolt_address, list(request), 3])


def post(page, server, text, headers=()):
    body = f'{{"statement": "{text}"}}'
    options = {"method": "POST", "headers": {"Content-Type": "application/json", **dict(headers)}, "body": body}
    return page.evaluate(OVER_HTTP, [server.url + "/db/neo4j/query/v2", options])


def test_without_logins_only_local_and_allowed_pages_write_over_bolt(tmp_path, page_of, port):
    settings = {"martlet.http.allowed_origins": f"http://allowed.test:{port}/"}
    with Instance(PROGRAM, tmp_path, settings) as server:
        admin = server.connect()
        admin.rows("CREATE (:Kept {text: 'readable'})")
        admin.rows("CALL gds.graph.project('kept', 'Kept', '*')")
        changes = ["MATCH (n) DETACH DELETE n", "CREATE DATABASE other", "CALL apoc.cypher.doIt('CREATE ()', {})"]
        for host in ("foreign.test", "localhost.test", "127.0.0.1.test"):
            page = page_of(host)
            assert "readable" in over_bolt(page, server, "MATCH (n:Kept) RETURN n.text")
            for text in changes:
                answer = over_bolt(page, server, text, {"scheme": "basic", "principal": "neo4j", "credentials": "any"})
                assert "Forbidden" in answer and "martlet.http.allowed_origins" in answer, text
            assert "does not exist" in over_bolt(page, server, "CALL gds.graph.drop('kept')")
        for host in ("allowed.test", "127.0.0.1", "localhost"):
            assert "nodes-created" in over_bolt(page_of(host), server, "CREATE (:Kept)")
        assert admin.rows("MATCH (n:Kept) RETURN count(n)") == [[4]]


def test_a_member_passes_a_page_on_as_a_page(tmp_path, page_of, port):
    with Members(
        PROGRAM,
        tmp_path,
        {"martlet.http.cors_origins": "*", "martlet.http.allowed_origins": f"http://allowed.test:{port}"},
    ) as members:
        members[0].connect().rows("CREATE DATABASE sales TOPOLOGY 1 PRIMARY")
        members[0].connect().rows("USE sales CREATE ({text: 'readable'})")
        foreign, allowed = page_of("foreign.test"), page_of("allowed.test")
        for member in members:
            assert "allowed_origins" in over_bolt(foreign, member, "MATCH (n) DELETE n", db="sales")
            assert "readable" in over_bolt(foreign, member, "MATCH (n) RETURN n.text", db="sales")
            assert "readable" in post(allowed, member, "USE sales MATCH (n) RETURN n.text")[1]


def test_with_logins_any_page_is_its_user_and_cors_is_for_named_ones(tmp_path, page_of, port):
    reading, writing = f"http://reading.test:{port}", f"http://writing.test:{port}"
    settings = {"martlet.http.cors_origins": f"{reading},{writing}", "martlet.http.allowed_origins": writing}
    with Instance(PROGRAM, tmp_path, settings, PASSWORD) as server:
        pages = {name: page_of(f"{name}.test") for name in ("foreign", "reading", "writing")}
        login = {"scheme": "basic", "principal": "neo4j", "credentials": PASSWORD}
        assert "nodes-created" in over_bolt(pages["foreign"], server, "CREATE ()", login)

        header = {"Authorization": basic("neo4j", PASSWORD)}
        get = lambda name, **options: pages[name].evaluate(OVER_HTTP, [server.url + "/db/data/node/0", options])[0]
        assert [get(name, headers=header) for name in ("foreign", "reading", "reading", "writing")] == [
            0,
            200,
            200,
            200,
        ]
        assert [get("reading"), get("reading", headers=header, credentials="include")] == [401, 0]
        assert [post(page, server, "CREATE (:Posted)", header)[0] for page in pages.values()] == [0, 403, 202]
        assert server.connect().rows("MATCH (n:Posted) RETURN count(n)") == [[1]]
