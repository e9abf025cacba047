"""An issuer whose keys and tokens are as a test wants them. Another library than the server's signs them."""

import base64
import http.server
import json
import threading
import time

from harness import basic
from joserfc import jwk, jws

CURVES = {"ES256": "P-256", "ES384": "P-384", "ES512": "P-521"}
ALGORITHMS = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", *CURVES, "EdDSA"]


def make_key(name, algorithm="RS256", bits=2048):
    if algorithm in CURVES:
        return jwk.ECKey.generate_key(CURVES[algorithm], {"kid": name})
    if algorithm == "EdDSA":
        return jwk.OKPKey.generate_key("Ed25519", {"kid": name})
    return jwk.RSAKey.generate_key(bits, {"kid": name})


def encoded(value):
    data = value if isinstance(value, bytes) else json.dumps(value).encode()
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Issuer:
    def __init__(self):
        self.keys, self.fetch_count, self.status = [make_key("first")], 0, 200
        # Its one document has the keys, and also serves for discovery.
        self.discovered, self.redemption_count = {}, 0
        self.is_answering = threading.Event()
        self.is_answering.set()
        issuer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                issuer.fetch_count += 1
                issuer.is_answering.wait()
                self.reply(
                    issuer.status, {"keys": [key.as_dict(private=False) for key in issuer.keys]} | issuer.discovered
                )

            def do_POST(self):
                """Redeems any code, for a client that shows its secret by the Basic scheme only."""
                form = self.rfile.read(int(self.headers["Content-Length"]))
                issuer.redemption_count += 1
                is_known = self.headers["Authorization"] == basic("martlet", "a%3Ab") and b"client_secret" not in form
                self.reply(
                    200 if is_known else 401,
                    {"access_token": issuer.token()} if is_known else {"error": "invalid_client"},
                )

            def reply(self, status, content):
                body = json.dumps(content).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def close(self):
        self.is_answering.set()
        self.server.shutdown()

    def settings(self, **more):
        keys = {"issuer": "us", "jwks_uri": f"http://127.0.0.1:{self.server.server_port}/keys", "audience": "martlet"}
        keys |= {"claims.groups": "groups"} | more
        return {f"dbms.security.oidc.own.{key}": value for key, value in keys.items()} | {
            "dbms.security.authentication_providers": "oidc-own,native"
        }

    def claims(self, **changes):
        """None leaves a claim out."""
        usual = {"iss": "us", "aud": "martlet", "sub": "ada", "exp": time.time() + 3600, "groups": ["reader"]}
        return {name: value for name, value in (usual | changes).items() if value is not None}

    def token(self, key=None, algorithm="RS256", header=(), **changes):
        key = key or self.keys[0]
        registry = jws.JWSRegistry(algorithms=[algorithm], strict_check_header=False)
        registry.check_header = lambda _: None
        return jws.serialize_compact(
            {"alg": algorithm, "kid": key.kid} | dict(header),
            json.dumps(self.claims(**changes)),
            key,
            registry=registry,
        )
