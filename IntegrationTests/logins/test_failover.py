"""The official driver with a real identity provider and a real directory, at a cluster that loses its master."""

import signal

import neo4j
from conftest import CHEAP, PASSWORD, WHO, driver_of, rows
from harness import PROGRAM, Members, identity, until
from neo4j.auth_management import AuthManagers, ExpiringAuth


def test_drivers_renew_their_logins_and_go_on(tmp_path, directory):
    with identity.provider(token_seconds=4) as provider:
        provider.set_groups("grace", "publisher")
        settings = CHEAP | directory.settings() | provider.settings
        settings["dbms.security.authentication_providers"] = "native,ldap,oidc-firm"
        settings["dbms.security.auth_cache_ttl"] = "1s"
        tokens = []

        def next_token():
            # As in the manual. The driver would not renew a token with which a new connection is refused.
            tokens.append(provider.token("grace"))
            return ExpiringAuth(neo4j.bearer_auth(tokens[-1])).expires_in(1)

        with (
            Members(PROGRAM, str(tmp_path), settings, PASSWORD) as members,
            driver_of(members.slave(), AuthManagers.bearer(next_token), "neo4j") as by_token,
            driver_of(members.slave(), ("ada", "planted ada"), "neo4j") as by_directory,
        ):
            written = []

            def write_until_renewed():
                token_count = len(tokens) or 1

                def write():
                    for driver in (by_token, by_directory):
                        driver.execute_query("CREATE (:Entry {number: $number})", number=len(written))
                        written.append(len(written))
                    return len(tokens) > token_count

                until("the token is renewed", write)

            write_until_renewed()
            members.master().end(signal.SIGKILL)
            write_until_renewed()
            # A table from the failover names slaves as writers. Only this driver's bookmark covers the last write.
            found = by_directory.execute_query("MATCH (n:Entry) RETURN n.number ORDER BY n.number").records
            assert [record[0] for record in found] == written


def test_a_member_passes_their_roles_on(tmp_path, directory):
    with identity.provider() as provider:
        provider.set_groups("grace", "reader", "limited")
        settings = CHEAP | directory.settings() | provider.settings
        settings["dbms.security.authentication_providers"] = "native,ldap,oidc-firm"
        with Members(PROGRAM, str(tmp_path), settings, PASSWORD) as members:
            admin = members[0].connect()
            admin.rows("CREATE DATABASE sales TOPOLOGY 1 PRIMARY")
            admin.rows("USE sales CREATE (:Open), (:Vault)")
            admin.rows("CREATE ROLE limited")
            admin.rows("DENY TRAVERSE ON GRAPH * NODES Vault TO limited")
            admin.rows(f"CREATE USER local SET PASSWORD '{PASSWORD}'")
            admin.rows("GRANT ROLE reader, limited TO local")
            for member in members:
                roles = lambda member=member: member.connect().rows("SHOW USERS YIELD roles")
                until("it knows the roles", lambda roles=roles: [["reader", "limited"]] in roles())
            token = provider.token("grace")
            count = "MATCH (n) RETURN count(n)"
            for member in members:
                assert member.connect(f"Bearer {token}").rows(f"USE sales {count}") == [[1]]
                with driver_of(member, neo4j.bearer_auth(token)) as driver:
                    assert rows(driver, count, database="sales") == [[1]]
                    assert rows(driver, WHO) == [["grace", ["reader", "limited"]]]
                with driver_of(member, ("bo", "planted bo")) as driver:
                    assert rows(driver, count, database="sales") == [[2]]
                with driver_of(member, ("neo4j", PASSWORD)) as driver:
                    assert rows(driver, count, database="sales", impersonated_user="local") == [[1]]
