"""Certificates of clients, and when certificates end."""

import contextlib
import http.client
import os
import re
import shutil
import ssl
import subprocess
import time

import neo4j
import pytest
from conftest import COUNT, PASSWORD, Authority, driver_of, refusal_to_start, rows
from harness import PROGRAM, basic, until
from neo4j.auth_management import ClientCertificate

CLIENT_AUTHORITY = "martlet.security.client_ca_file"
DAY = 86400


def own_certificate(identity):
    return dict(zip((f"org.neo4j.server.webserver.https.{kind}.location" for kind in ("cert", "key")), identity))


def status_over_https(server, authority, identity, password=PASSWORD):
    """0 without an answer."""
    context = ssl.create_default_context(cafile=authority.file)
    if identity:
        context.load_cert_chain(*identity)
    with contextlib.closing(
        http.client.HTTPSConnection("127.0.0.1", server.https, context=context, timeout=60)
    ) as connection:
        try:
            connection.request("GET", "/db/data/", headers={"Authorization": basic("neo4j", password)})
            return connection.getresponse().status
        except OSError:
            return 0


def test_a_client_needs_a_certificate_and_a_login(start, authority, tmp_path):
    server = start(own_certificate(authority.issue("server")) | {CLIENT_AUTHORITY: authority.file})
    right, foreign = authority.issue("client"), Authority(tmp_path, "other").issue("foreign")
    assert [status_over_https(server, authority, one) for one in (right, foreign, None)] == [200, 0, 0]
    assert status_over_https(server, authority, right, "a guess") == 401

    def count_over_bolt(**options):
        with driver_of(server, ("neo4j", PASSWORD), **options) as driver:
            return rows(driver, COUNT)

    secure = {"encrypted": True, "trusted_certificates": neo4j.TrustCustomCAs(authority.file)}
    assert len(count_over_bolt(**secure, client_certificate=ClientCertificate(*right))) == 1
    for options in (secure | {"client_certificate": ClientCertificate(*foreign)}, secure, {}):
        with pytest.raises(neo4j.exceptions.DriverError):
            count_over_bolt(**options)


def test_the_commands_show_one(start, authority, tmp_path):
    server = start(own_certificate(authority.issue("server")) | {CLIENT_AUTHORITY: authority.file})
    login = os.environ | {"NEO4J_USERNAME": "neo4j", "NEO4J_PASSWORD": PASSWORD}
    identity = dict(zip(("MARTLET_CLIENT_CERTIFICATE", "MARTLET_CLIENT_KEY"), authority.issue("client")))
    for words in (
        ["shell", "--address", f"bolt+ssc://{server.bolt_address}", "-c", "RETURN 1"],
        ["shell", "--address", server.bolt_address, "--tls-ca", authority.file, "-c", "RETURN 1"],
        ["cluster", "status", "--from", f"https://127.0.0.1:{server.https}", "--tls-ca", authority.file],
    ):
        without, shown = (
            subprocess.run([PROGRAM, *words], env=login | more, capture_output=True, timeout=120)
            for more in ({}, identity)
        )
        assert without.returncode != 0 and shown.returncode == 0, shown.stderr


@pytest.mark.parametrize("key", [CLIENT_AUTHORITY, "martlet.security.require_https"])
def test_plain_http_tells_other_machines_only_the_health(start, authority, key):
    server = start({key: authority.file if key == CLIENT_AUTHORITY else "true"})
    elsewhere = server.connect()
    elsewhere.source_address = ("127.0.0.2", 0)
    assert elsewhere.ask("/hastatus/master")[0] == 200
    for status, answer in (elsewhere.cypher(COUNT), elsewhere.ask("/metrics"), elsewhere.ask("/login/any", {})):
        assert status == 403 and f"use its port {server.https}" in answer
    assert server.connect().cypher(COUNT)[0] == 200


def test_no_way_leads_around_the_certificates(tmp_path, authority):
    for key, value in {
        "server.bolt.tls_level": "OPTIONAL",
        "org.neo4j.server.webserver.https.enabled": "false",
    }.items():
        assert key in refusal_to_start(tmp_path / key, {CLIENT_AUTHORITY: authority.file, key: value})


def test_the_metric_follows_the_certificate_in_use(start, authority):
    identity = authority.issue("server", days=10)
    server = start(own_certificate(identity) | {CLIENT_AUTHORITY: authority.file})

    def days_left():
        found = re.findall(
            r'expiry_timestamp_seconds\{use="clients",kind="(\w+)"\} (\d+)', server.connect().ask("/metrics")[1]
        )
        return {kind: round((int(seconds) - time.time()) / DAY) for kind, seconds in found}

    assert days_left() == {"own": 10, "authority": 20}
    for new, old in zip(authority.issue("renewed", days=15), identity):
        shutil.copy(new, old)
    until("it has the new one", lambda: days_left()["own"] == 15)
