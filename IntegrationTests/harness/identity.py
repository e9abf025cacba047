"""A provider of OpenID Connect on loopback: PyPI's oidc-provider-mock."""

import contextlib
import datetime
import http.client
import json
import logging
import re
import threading
import urllib.parse
import warnings
from collections.abc import Iterator
from typing import Any

AUDIENCE = "martlet"


class Provider:
    def __init__(self, port: int) -> None:
        self.port = port
        self.url = f"http://127.0.0.1:{port}"
        keys = {
            "well_known_discovery_uri": f"{self.url}/.well-known/openid-configuration",
            "audience": AUDIENCE,
            "claims.groups": "groups",
            "display_name": "<i>Firm",
            "params": f"client_id={AUDIENCE};scope=openid email",
            "config": "token_type_authentication=id_token",
        }
        self.settings = {f"dbms.security.oidc.firm.{key}": value for key, value in keys.items()}
        self.settings["dbms.security.authentication_providers"] = "native,oidc-firm"

    def _send(self, method: str, path: str, body: str, content_type: str) -> tuple[str, bytes]:
        """Location and body of the answer."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
            connection.request(method, path, body, {"Content-Type": content_type})
            answer = connection.getresponse()
            content = answer.read()
            assert answer.status < 400, content
            return answer.getheader("Location", ""), content

    def _post(self, path: str, **fields: str) -> tuple[str, bytes]:
        return self._send("POST", path, urllib.parse.urlencode(fields), "application/x-www-form-urlencoded")

    def set_groups(self, name: str, *groups: str) -> None:
        self._send("PUT", f"/users/{name}", json.dumps({"groups": groups}), "application/json")

    def token(self, name: str) -> str:
        """The ID token of a login by authorization code."""
        client = {"client_id": AUDIENCE, "redirect_uri": "http://127.0.0.1/back"}
        query = urllib.parse.urlencode(client | {"response_type": "code", "scope": "openid"})
        location, _ = self._post(f"/oauth2/authorize?{query}", sub=name)
        [code] = urllib.parse.parse_qs(urllib.parse.urlsplit(location).query)["code"]
        _, body = self._post("/oauth2/token", grant_type="authorization_code", code=code, client_secret="any", **client)
        return str(json.loads(body)["id_token"])


def _without_links(answer: Any) -> Any:
    if answer.mimetype == "text/html":
        answer.set_data(re.sub(rb"<link[^>]*>", b"", answer.get_data()))
    return answer


@contextlib.contextmanager
def provider(token_seconds: int = 3600) -> Iterator[Provider]:
    import oidc_provider_mock
    import werkzeug.serving

    # It uses parts of authlib that are deprecated.
    warnings.simplefilter("ignore", DeprecationWarning)
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    app = oidc_provider_mock.app(access_token_max_age=datetime.timedelta(seconds=token_seconds))
    # Its pages would load a style sheet from the internet.
    app.after_request(_without_links)
    server = werkzeug.serving.make_server("127.0.0.1", 0, app, threaded=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield Provider(server.server_port)
    finally:
        server.shutdown()
