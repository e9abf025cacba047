"""Users of an LDAP directory."""

import json
import socket
from concurrent.futures import ThreadPoolExecutor

import neo4j
import pytest
from active_directory import ActiveDirectory
from conftest import COUNT, WHO, Authority, audit_lines, code_of, driver_of, refusal_to_start, rows
from harness import basic, free_ports, until
from slapd import BASE, SYSTEM, group_of

ADA = ("ada", "planted ada")
SYSTEM_ACCOUNT = {"authorization.system_username": SYSTEM, "authorization.system_password": "planted system"}
UNLIMITED_TRIES = {"dbms.security.auth_max_failed_attempts": 0}


def status_of(server, name, password=None):
    return server.connect(basic(name, f"planted {name}" if password is None else password)).cypher(COUNT)[0]


def test_groups_give_roles(start, directory):
    server = start(directory.settings())
    with driver_of(server, ("ADA", "planted ada")) as driver:
        assert rows(driver, WHO) == [["ada", ["reader", "publisher"]]]
        rows(driver, "CREATE (:Own)")
    with driver_of(server, ("bo", "planted bo")) as driver:
        assert code_of(lambda: rows(driver, "CREATE ()")) == "Forbidden"
    assert [status_of(server, name) for name in ("bo", "cy", "nobody")] == [200, 403, 401]
    # The directory knows a neo4j too.
    assert [status_of(server, name, "planted neo4j") for name in ("neo4j", "NEO4J")] == [401, 401]
    assert "planted" not in server.log() + json.dumps(audit_lines(server))


@pytest.mark.parametrize("searches", [False, True])
def test_empty_passwords_and_names_with_marks_are_refused(start, directory, searches):
    search = {"authentication.search_for_attribute": "true", "authentication.attribute": "uid"} | SYSTEM_ACCOUNT
    server = start(directory.settings(**(search if searches else {})) | UNLIMITED_TRIES)
    assert status_of(server, *ADA) == 200
    names = [
        "",
        "*",
        "a*",
        "ad*a",
        "ada)(uid=*",
        "ada)(|(cn=*",
        "\\61da",
        "ada,ou=users",
        "ada+cn=ada",
        "ada\0",
        " ada",
        "ada ",
        "\uff41da",
    ]
    wrong = [("ada", ""), ("ada", "planted bo"), ("ada", "planted ada\0more"), ("ada", "*")] + [
        (name, "planted ada") for name in names
    ]
    for credentials in wrong:
        assert status_of(server, *credentials) == 401, credentials
        with driver_of(server, credentials) as driver:
            assert code_of(lambda driver=driver: rows(driver, COUNT)) == "Unauthorized", credentials


def test_a_mapping_may_take_several_lines(start, directory):
    lines = f'\\\n  "{group_of("staff")}" = reader; \\\n  "{group_of("writers")}" = editor'
    server = start(directory.settings(**{"authorization.group_to_role_mapping": lines}))
    assert server.connect(basic(*ADA)).rows(WHO) == [["ada", ["reader", "editor"]]]


def test_guesses_are_counted_for_all_spellings(start, directory):
    server = start(directory.settings() | {"dbms.security.auth_lock_time": "1h"})
    assert [status_of(server, name, "a guess") for name in ("ada", "Ada", "aDa", "adA")] == [401, 401, 401, 429]


def test_a_system_account_searches_for_users_and_groups(start, directory):
    searches = {
        "authentication.search_for_attribute": "true",
        "authentication.attribute": "mail",
        "authorization.user_search_base": BASE,
        "authorization.user_search_filter": "(mail={0})",
        "authorization.group_membership_attributes": "none",
        "authorization.nested_groups_enabled": "true",
        "authorization.nested_groups_search_filter": "(member={0})",
        "authorization.access_permitted_group": group_of("writers"),
    }
    server = start(directory.settings(**searches | SYSTEM_ACCOUNT))
    ada = server.connect(basic("ada@example.com", "planted ada"))
    assert ada.rows(WHO) == [["ada@example.com", ["reader", "publisher"]]]
    assert status_of(server, "bo@example.com", "planted bo") == 401
    assert "planted" not in server.connect().cypher("SHOW SETTINGS")[1]

    server.end()
    server.configure({"dbms.security.ldap.authorization.system_password": "another"})
    assert status_of(server.start().ready(), "ada@example.com", "planted ada") == 503
    assert "password of the system account" in server.log()


@pytest.mark.parametrize("starts_tls", [False, True])
def test_tls_needs_the_right_certificate(start, directory, authority, tmp_path, starts_tls):
    way = {"use_starttls": "true"} if starts_tls else {"host": directory.secure_url}
    server = start(directory.settings(**way) | {"martlet.security.ldap.ca_file": authority.file})
    assert status_of(server, *ADA) == 200
    for identity in (
        authority.issue("elsewhere", address="IP:10.1.2.3"),
        Authority(tmp_path, "other").issue("untrusted"),
    ):
        directory.end()
        directory.identity = identity
        directory.start()
        assert status_of(server, "bo") == 503
    assert "its certificate must name 127.0.0.1" in server.log()


def test_a_missing_authority_ends_the_start(tmp_path, directory):
    settings = directory.settings() | {
        "martlet.security.ldap.ca_file": "absent.pem",
        "dbms.security.auth_enabled": "true",
    }
    assert "absent.pem" in refusal_to_start(tmp_path / "server", settings)


def test_the_next_host_is_asked_when_one_refuses_or_is_silent(start, directory, authority):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        hosts = f"127.0.0.1:{free_ports(1)[0]}, ldaps://127.0.0.1:{silent.getsockname()[1]}, {directory.url}"
        server = start(directory.settings(host=hosts, read_timeout="2s"))
        assert [status_of(server, "ada"), status_of(server, "bo")] == [200, 200]
        silent.setblocking(False)
        silent.accept()[0].close()
        # The second login has begun with the host that answers.
        with pytest.raises(BlockingIOError):
            silent.accept()


def test_a_directory_that_stands_still_delays_only_those_who_need_it(start, directory):
    server = start(directory.settings(read_timeout="5m"))
    assert status_of(server, *ADA) == 200
    server.connect().rows("CREATE USER local SET PASSWORD 'planted local' CHANGE NOT REQUIRED")
    server.connect().rows("GRANT ROLE admin TO local")
    directory.freeze()
    # So many from one address would lock that address out, if the accounts counted them.
    count = 100
    with ThreadPoolExecutor(count) as pool:
        waiting = [pool.submit(status_of, server, f"user{number}") for number in range(count)]
        in_flight = lambda: (
            server.connect().ask("/metrics")[1].split("\nmartlet_http_requests_in_flight ")[1].split()[0]
        )
        until("all wait", lambda: int(in_flight()) > count)
        assert status_of(server, "local") == 200
        assert not any(one.done() for one in waiting)
        directory.end()
        assert {one.result() for one in waiting} == {503}
    assert status_of(server, *ADA) == 200


def test_an_open_connection_follows_the_directory(start, directory):
    server = start(directory.settings() | {"dbms.security.auth_cache_ttl": "1s"})
    with driver_of(server, ADA) as driver, driver.session() as session:
        connection = lambda: session.run("SHOW TRANSACTIONS YIELD connectionId").value()
        first = connection()
        directory.end()
        directory.start({"Staff": ["ada"]})
        until("she has lost a role", lambda: session.run(WHO).values() == [["ada", ["reader"]]])
        assert connection() == first

        directory.end()
        over_http = server.connect(basic(*ADA))
        until("the login has expired", lambda: over_http.cypher(COUNT)[0] == 503)

        def is_refused():
            try:
                session.run(COUNT).consume()
            except neo4j.exceptions.TransientError as error:
                return error.code.endswith("AuthProviderFailed")

        until("the same holds over Bolt", is_refused)
        directory.start()
        assert session.run(WHO).values() == [["ada", ["reader", "publisher"]]]


def test_groups_are_compared_by_meaning_and_missing_roles_are_named(start, directory):
    mapping = '"CN=staff, OU=Groups, DC=example, DC=com"=reader,contractor; writers=editor'
    server = start(
        directory.settings(**{"authorization.group_to_role_mapping": mapping})
        | {"martlet.security.role.suport.query_timeout": "1s"}
    )
    assert server.connect(basic(*ADA)).rows(WHO) == [["ada", ["reader"]]]
    warning = lambda: json.loads(server.connect().ask("/hastatus")[1]).get("warning")
    assert "contractor, suport" in warning() and "contractor, suport" in server.log()
    assert 'no user of the directory is in the group "writers"' in server.log()
    for role in ("contractor", "suport"):
        server.connect().rows(f"CREATE ROLE {role}")
    assert warning() is None
    assert "still name" in server.connect().ask("/db/neo4j/query/v2", {"statement": "DROP ROLE contractor"})[1]


def test_groups_are_read_in_ranges_or_the_login_is_refused(start):
    with ActiveDirectory([f"CN=g{number},DC=example" for number in range(3200)]) as directory:
        server = start(directory.settings('"cn=g0,dc=example"=reader; "cn=g3199,dc=example"=editor'))
        assert server.connect(basic(*ADA)).rows(WHO) == [["ada", ["reader", "editor"]]]
        directory.withholds = True
        assert status_of(server, "bo") == 503
        assert "it does not send memberof;range=1500-*" in server.log()


def test_groups_are_searched_in_pages(start, directory):
    directory.end()
    directory.start({f"g{number}": ["ada"] for number in range(520)} | {"Staff": ["ada"]})
    searches = {
        "authorization.user_search_base": BASE,
        "authorization.nested_groups_enabled": "true",
        "authorization.nested_groups_search_filter": "(member={0})",
    }
    assert start(directory.settings(**searches)).connect(basic(*ADA)).rows(WHO) == [["ada", ["reader"]]]


def test_a_burst_of_right_passwords_waits(start):
    with ActiveDirectory(["CN=staff,DC=example"]) as directory, ThreadPoolExecutor(150) as pool:
        directory.delay = 0.2
        server = start(directory.settings('"cn=staff,dc=example"=reader') | {"dbms.security.ldap.read_timeout": "3s"})
        assert set(pool.map(lambda number: status_of(server, f"user{number}"), range(150))) == {200}


@pytest.mark.parametrize("name", ["localhost", socket.getfqdn()])
def test_localhost_is_checked_by_its_own_name_or_by_the_machines(start, directory, authority, name):
    directory.end()
    directory.identity = authority.issue(
        "named", address=f"DNS:{name},DNS:{name if name == 'localhost' else socket.gethostname()}"
    )
    directory.start()
    settings = directory.settings(host=f"ldaps://localhost:{directory.secure_port}")
    assert status_of(start(settings | {"martlet.security.ldap.ca_file": authority.file}), *ADA) == 200


def test_a_removed_user_is_forgotten_on_command_or_never_remembered(start, directory):
    server = start(directory.settings())
    kept = server.connect(basic(*ADA))
    with driver_of(server, ADA) as driver:
        assert rows(driver, WHO) == kept.rows(WHO) == [["ada", ["reader", "publisher"]]]
        directory.end()
        directory.start({"Staff": ["bo"]})
        assert status_of(server, *ADA) == 200
        server.connect().rows("CALL dbms.security.clearAuthCache()")
        assert rows(driver, WHO) == kept.rows(WHO) == [["ada", []]]

    server.end()
    server.configure({"dbms.security.ldap.authentication.cache_enabled": "false"})
    assert status_of(server.start().ready(), "bo") == 200
    directory.end()
    directory.start({})
    assert status_of(server, "bo") == 403
