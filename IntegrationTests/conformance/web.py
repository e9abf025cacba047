"""HTTP requests to a server under test, over one kept connection."""

import http.client
import json
from dataclasses import dataclass
from urllib.parse import quote

from verdicts import Failed

# What an address may have without an escape.
UNESCAPED = "/?%!$&'()*+,;=:@"


@dataclass
class Response:
    status: int
    headers: http.client.HTTPMessage
    content: bytes

    @property
    def text(self):
        return self.content.decode(self.headers.get_content_charset("utf-8"), errors="replace")

    def json(self):
        return json.loads(self.content.decode())


class Client:
    def __init__(self, server):
        self.url = server.url
        self.connection = http.client.HTTPConnection("127.0.0.1", server.http, timeout=60)

    def send(self, method, address, headers, data=None):
        """The address is a path, or begins with the server's URL."""
        path = address.removeprefix(self.url)
        if not path.startswith("/"):
            raise Failed(f"{address} is no address of the server")
        try:
            self.connection.request(method, quote(path, safe=UNESCAPED), data, headers)
            response = self.connection.getresponse()
            return Response(response.status, response.headers, response.read())
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise Failed(f"no answer to {method} {path}: {error!r}") from error

    def call(self, method, address, body=None, media_type="application/json"):
        """Sends and accepts JSON."""
        if body is None:
            return self.send(method, address, {"Accept": media_type})
        return self.send(method, address, {"Accept": media_type, "Content-Type": media_type}, json.dumps(body).encode())

    def close(self):
        self.connection.close()
