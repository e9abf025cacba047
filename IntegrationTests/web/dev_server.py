#!/usr/bin/env python3
"""Serves the web administration from this working tree, and passes everything else on to a server: for work on the page.

    IntegrationTests/web/dev_server.py http://127.0.0.1:7474/

Prints the address of the page. A change to a file is there after a reload; nothing has to be built.
"""

import argparse
import http.client
import http.server
import os
import re
import sys
import urllib.parse

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PAGE = os.path.join(ROOT, "Sources", "Server", "CWebAdmin", "page")
ROUTES = os.path.join(ROOT, "Sources", "Server", "RESTServer", "WebAdmin", "WebAdminRoutes.swift")
TYPES = {
    ".html": "text/html",
    ".css": "text/css",
    ".js": "text/javascript",
    ".svg": "image/svg+xml",
    ".cypher": "text/plain",
}
# Of one connection only.
HOP_BY_HOP = {"connection", "keep-alive", "transfer-encoding", "content-length"}


def policy():
    """The content security policy that the program sends with the page."""
    with open(ROUTES, encoding="utf-8") as file:
        return " ".join(re.search(r'"(default-src [^"]*)"', file.read()).group(1).split())


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    # Head and body are written apart: the body would wait for the head's acknowledgement.
    disable_nagle_algorithm = True
    target = None
    # What a proxy has before the server's own paths.
    prefix = ""

    def parse_request(self):
        if not super().parse_request():
            return False
        if self.path.startswith(self.prefix + "/"):
            self.path = self.path[len(self.prefix) :]
            return True
        self.send_error(404)
        return False

    def do_GET(self):
        path = urllib.parse.urlsplit(self.path).path
        if path.startswith("/webadmin/"):
            return self.send_file(path[len("/webadmin/") :] or "index.html")
        return self.pass_on()

    def send_file(self, name):
        path = os.path.join(PAGE, *name.split("/"))
        if ".." in name or not os.path.isfile(path):
            return self.reply(404, [("Content-Type", "text/plain")], b"there is no such file")
        with open(path, "rb") as file:
            content = file.read()
        headers = [
            ("Content-Type", TYPES[os.path.splitext(name)[1]] + "; charset=utf-8"),
            ("Cache-Control", "no-cache"),
        ]
        headers += [("Content-Security-Policy", policy()), ("X-Content-Type-Options", "nosniff")]
        return self.reply(200, headers, content)

    def pass_on(self):
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        connection = http.client.HTTPConnection(self.target, timeout=600)
        try:
            headers = {name: value for name, value in self.headers.items() if name.lower() not in HOP_BY_HOP}
            connection.request(self.command, self.path, body or None, headers)
            answer = connection.getresponse()
            kept = [(name, value) for name, value in answer.getheaders() if name.lower() not in HOP_BY_HOP]
            self.reply(answer.status, kept, answer.read())
        except OSError as problem:
            self.reply(502, [("Content-Type", "text/plain")], str(problem).encode())
        finally:
            connection.close()

    do_POST = do_PUT = do_DELETE = do_HEAD = do_OPTIONS = pass_on

    def reply(self, status, headers, content):
        self.send_response(status)
        for name, value in headers:
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(content)

    def log_message(self, *_):
        pass


def start(server, prefix=""):
    """A front for the server at this address, at a port that the kernel chooses. Whoever asks for it has to run it."""
    handler = type("Handler", (Handler,), {"target": urllib.parse.urlsplit(server).netloc, "prefix": prefix})
    front = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    front.daemon_threads = True
    return front


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("server", help="address of a running server")
    front = start(parser.parse_args().server)
    print(f"http://127.0.0.1:{front.server_address[1]}/webadmin/", flush=True)
    try:
        front.serve_forever()
    except KeyboardInterrupt:
        pass


if __name__ == "__main__":
    sys.exit(main())
