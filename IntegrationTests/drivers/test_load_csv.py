"""LOAD CSV from a directory and from web servers, and from nowhere else."""

import gzip
import http.server
import os
import ssl
import subprocess
import threading

import pytest
from harness import Instance, temporary
from neo4j import GraphDatabase, Query
from neo4j.exceptions import Neo4jError

PEOPLE = 'name,born\nAda,1815\n"Babbage, ""Charles""\nFRS",\n\nname,born\n,\n"",1,2\nZoë\n'
ROWS = [["Ada", "1815"], ['Babbage, "Charles"\nFRS', None], ["name", "born"], [None, None], ["", "1"], ["Zoë", None]]
READ = "LOAD CSV WITH HEADERS FROM $address AS row RETURN row.name, row.born"


class Documents(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.asked.append(self.path)
        name, _, query = self.path[1:].partition("?")
        if name == "silent":
            self.rfile.read()
            return
        body = b"1,2\n" * 300_000 if name == "long" else PEOPLE.encode()
        guarded = 200 if self.headers["Cookie"] == "visit=1" else 403
        self.send_response({"moved": 302, "missing": 404, "guarded": guarded}.get(name, 200))
        self.send_header("Set-Cookie", "visit=1; Path=/; HttpOnly")
        self.send_header("Set-Cookie", "foreign=1; Domain=example.org")
        self.send_header("Location", query or "moved")
        self.send_header("Content-Length", str(len(body) + (name == "cut")))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def directory(tmp_path_factory):
    home = tmp_path_factory.mktemp("load")
    (home / "import").mkdir()
    (home / "important.csv").write_text("secret\n")
    (home / "import" / "link.csv").symlink_to(home / "important.csv")
    os.mkfifo(home / "import" / "pipe.csv")
    return home / "import"


@pytest.fixture(scope="module")
def sites(directory):
    """Web servers by name. Martlet may ask all but `other`, and does not trust the certificate of `forged`."""
    sites = {}
    for name in ("plain", "other", "secure", "forged"):
        site = sites[name] = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Documents)
        site.asked, site.url = [], f"http://127.0.0.1:{site.server_port}"
        if name in ("secure", "forged"):
            site.certificate, key = (str(directory.parent / f"{name}.{kind}") for kind in ("pem", "key"))
            words = f"openssl req -x509 -newkey ed25519 -nodes -subj /CN={name} -addext subjectAltName=IP:127.0.0.1"
            subprocess.run([*words.split(), "-out", site.certificate, "-keyout", key], check=True, capture_output=True)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(site.certificate, key)
            site.socket = context.wrap_socket(site.socket, server_side=True)
            site.url = site.url.replace("http", "https")
        threading.Thread(target=site.serve_forever, args=(0.05,), daemon=True).start()
    yield sites
    for site in sites.values():
        site.shutdown()


@pytest.fixture(scope="module")
def loader(directory, sites):
    sources = ",".join(f"127.0.0.1:{site.server_port}" for name, site in sites.items() if name != "other")
    settings = {
        "server.directories.import": directory,
        "martlet.load_csv.sources": sources,
        "martlet.query.memory": "4M",
    }
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("SSL_CERT_FILE", sites["secure"].certificate)
        with (
            temporary(Instance, settings) as server,
            GraphDatabase.driver(f"bolt://{server.bolt_address}") as driver,
            driver.session() as session,
        ):
            yield session


def refusal(session, address):
    with pytest.raises(Neo4jError) as refused:
        session.run(READ, address=address).values()
    assert refused.value.code == "Neo.ClientError.Statement.ExternalResourceFailed"
    return refused.value.message


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("pack", [bytes, gzip.compress])
def test_files_as_people_save_them(loader, directory, encoding, pack):
    (directory / "the people.csv").write_bytes(pack(PEOPLE.encode(encoding)))
    assert loader.run(READ, address="file:///the%20people.csv").values() == ROWS


def test_a_redirect_may_set_a_cookie(loader, sites):
    assert loader.run(READ, address=sites["plain"].url + "/moved?guarded").values() == ROWS
    assert "403" in refusal(loader, sites["plain"].url + "/guarded")


@pytest.mark.parametrize("mark", "¦→😀")
def test_any_character_separates_fields(loader, directory, mark):
    (directory / "marks.csv").write_text("".join(f'{i}{mark}§{mark}{mark}"a{mark}b"\n{mark}x\n' for i in range(20_000)))
    query = f"LOAD CSV FROM 'file:///marks.csv' AS row FIELDTERMINATOR '{mark}' RETURN row[1..], count(*)"
    assert loader.run(query).values() == [[["§", None, f"a{mark}b"], 20_000], [["x"], 20_000]]


def test_periodic_commit_names_its_successor(loader):
    with pytest.raises(Neo4jError, match="IN TRANSACTIONS"):
        loader.run("USING PERIODIC COMMIT 1 " + READ, address="file:///a.csv")


def test_rows_without_a_header_are_lists(loader, directory):
    (directory / "a.csv").write_bytes(b"a;b,c\r\n\r\nd")
    load = "LOAD CSV FROM 'file:///a.csv' AS row FIELDTERMINATOR ';'"
    assert loader.run(f"{load} WITH row RETURN row, linenumber()").values() == [[["a", "b,c"], 1], [["d"], 3]]
    assert loader.run(f"{load} RETURN DISTINCT file()").value() == ["file:///a.csv"]
    assert loader.run(f"{load} WITH count(*) AS rows RETURN rows, file()").values() == [[2, None]]


@pytest.mark.parametrize("clause", ["CREATE (:N)", "CALL (row) { MERGE (:M {a: row[0]}) } IN TRANSACTIONS"])
def test_rows_do_not_gather_in_memory(loader, directory, clause):
    (directory / "wide.csv").write_text(("x" * 500 + "\n") * 20_000)
    assert loader.run(f"LOAD CSV FROM 'file:///wide.csv' AS row {clause} RETURN count(row)").value() == [20_000]


@pytest.mark.parametrize(
    "content, message",
    [
        (b'a\nb\n"c\nd', "line 3: the closing quote is missing"),
        (b"a\nZo\xeb\n", "line 2: field 1 is not UTF-8"),
        (gzip.compress(b"a\nb\n")[:-5], "ends too early"),
        (gzip.compress(b"a" * 20_000_000), "the row has more than"),
    ],
    ids=["quote", "latin-1", "cut", "long"],
)
def test_damaged_files_are_refused(loader, directory, content, message):
    (directory / "bad.csv").write_bytes(content)
    assert message in refusal(loader, "file:///bad.csv")


def test_nothing_outside_of_the_directory_is_read(loader, directory):
    outside = directory.parent / "important.csv"
    for path in ["../important.csv", "%2e%2e/important.csv", "link.csv", "pipe.csv", "", "a.csv%00", outside]:
        assert "no such file within" in refusal(loader, f"file:///{path}")


def test_by_default_nothing_is_read(session, sites):
    assert "server.directories.import" in refusal(session, "file:///a.csv")
    assert "martlet.load_csv.sources" in refusal(session, sites["other"].url)


@pytest.mark.parametrize("site", ["plain", "secure"])
def test_named_servers_are_asked(loader, sites, site):
    url = sites[site].url
    for path in ["people", "moved?people", "moved?/people", f"moved?{sites['secure'].url}/people"]:
        assert loader.run(READ, address=f"{url}/{path}").values() == ROWS
    assert loader.run(f"LOAD CSV FROM '{url}/long' AS row RETURN count(*)").value() == [300_000]
    assert refusal(loader, f"{url}/missing?signature=x").startswith(
        f"{url}/missing is not loaded: the response status was 404"
    )
    assert "redirections" in refusal(loader, f"{url}/moved")
    assert "is not loaded" in refusal(loader, f"{url}/cut")


def test_other_servers_are_not_asked(loader, sites):
    plain, other = sites["plain"].url, sites["other"].url
    for address in [other, f"{plain}/moved?{other}/", f"{plain}@{other[7:]}/", sites["forged"].url]:
        refusal(loader, address)
    assert sites["other"].asked == sites["forged"].asked == []
    assert "not https://" in refusal(loader, f"{sites['secure'].url}/moved?{plain}/people")


def test_the_time_limit_ends_the_wait_for_a_server(loader, sites):
    with pytest.raises(Neo4jError, match="time limit"):
        loader.run(Query(READ, timeout=0.2), address=sites["plain"].url + "/silent").values()
