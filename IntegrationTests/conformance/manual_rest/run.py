"""Runs each case, and serves the files that it lets the server load."""

import contextlib
import http.server
import json
import threading
from functools import partial

from verdicts import Failed, LeftOut

from .bindings import Bindings
from .steps import Steps


def cases(directory, client):
    all_cases = json.loads((directory / "cases.json").read_text(encoding="utf-8"))
    # The others delete the reference node.
    all_cases.sort(key=lambda case: case.get("reference_node") is not True)
    files = {name: text for case in all_cases for name, text in case.get("fixtures", {}).items()}
    with serving(files) as url_of_files:
        for case in all_cases:
            yield case["id"], partial(run_case, case, client, url_of_files)


def run_case(case, client, url_of_files):
    if case.get("requires"):
        raise LeftOut("it needs a server with other settings")
    if case["kind"] == "inferred":
        raise LeftOut("the manual does not state it")
    steps = Steps(client, Bindings(base=client.url, fixtures=url_of_files))
    if case.get("clean", True):
        steps.empty_database(keeps_reference_node=case.get("reference_node") is True)
    own_step = {"request": case["request"], "response": case["response"]}
    for number, step in enumerate([*case.get("setup", []), own_step, *case.get("then", [])], 1):
        try:
            steps.perform(step)
        except Failed as failure:
            raise Failed(f"step {number}: {failure}") from failure


@contextlib.contextmanager
def serving(files):
    """Yields the URL of the files."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            name = self.path.lstrip("/")
            self.send_response(200 if name in files else 404)
            self.send_header("Content-Type", "application/xml")
            self.end_headers()
            self.wfile.write(files.get(name, "").encode())

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
