"""The ways of the large identity providers, and mappings of groups in each form."""

import json
import os
import re

import neo4j
import pytest
from conftest import CHEAP, COUNT, PASSWORD, WHO, bearer, driver_of, make_user, rows
from harness import PROGRAM, ROOT, Instance, Members, identity, until

MAPPING = "staff=reader; \\\n owners=editor\n"


@pytest.mark.parametrize(
    "variable",
    [
        "MARTLET_DBMS_SECURITY_OIDC_OWN_AUTHORIZATION_GROUP_TO_ROLE_MAPPING",
        "NEO4J_dbms_security_oidc_own_authorization_group__to__role__mapping",
        "NEO4J_dbms_security_oidc_own_authorization_group__to__role__mapping_FILE",
    ],
)
def test_a_mapping_in_the_environment_is_obeyed(tmp_path, issuer, variable):
    (tmp_path / "mapping").write_text(MAPPING)
    server = Instance(PROGRAM, str(tmp_path / "server"), CHEAP | issuer.settings(), PASSWORD)
    server.environment = os.environ | {variable: str(tmp_path / "mapping") if variable.endswith("_FILE") else MAPPING}
    with server:
        assert bearer(server, issuer.token(groups=["admin", "staff", "owners"])).rows(WHO) == [
            ["ada", ["reader", "editor"]]
        ]


def test_renaming_gives_no_role_without_the_privilege_to_assign_it(start, issuer):
    server = start(issuer.settings())
    admin, ada = server.connect(), bearer(server, issuer.token(groups=["renamers", "hers"]))
    for text in ("CREATE ROLE big AS COPY OF admin", "CREATE ROLE renamers", "GRANT RENAME ROLE ON DBMS TO renamers"):
        admin.rows(text)
    assert "ASSIGN ROLE" in ada.cypher("RENAME ROLE big TO hers")[1]
    admin.rows("GRANT ROLE MANAGEMENT ON DBMS TO renamers")
    ada.rows("RENAME ROLE big TO hers")


@pytest.mark.parametrize("name", ["f:1234:ada", "john smith", "Zoë"])
def test_a_suspended_account_shuts_out_any_name(start, issuer, name):
    server = start(issuer.settings())
    admin, user = server.connect(), bearer(server, issuer.token(sub=name))
    assert user.cypher(COUNT)[0] == 200
    create = "CREATE USER $name SET PASSWORD 'never used'"
    assert admin.cypher(create, name=name)[0] == 400
    admin.rows(create + " SET STATUS SUSPENDED", name=name)
    assert user.cypher(COUNT)[0] == 401
    assert admin.cypher("ALTER USER $name SET STATUS ACTIVE", name=name)[0] == 400
    admin.rows("DROP USER $name", name=name)
    assert user.cypher(COUNT)[0] == 200


def test_an_address_gives_roles_only_if_it_is_verified(start, issuer):
    server = start(
        issuer.settings(**{"claims.groups": "email", "authorization.group_to_role_mapping": "ada@example.com=reader"})
    )
    status = lambda verified: bearer(server, issuer.token(email="ada@example.com", email_verified=verified)).cypher(
        COUNT
    )[0]
    assert [status(verified) for verified in (True, "true", False, "false")] == [200, 200, 401, 401]


def test_groups_that_do_not_fit_the_token_refuse_the_login(start, issuer):
    server = start(issuer.settings())
    for claims in ({"_claim_names": {"groups": "src1"}}, {"hasgroups": True}):
        status, answer = bearer(server, issuer.token(groups=None, **claims)).cypher(COUNT)
        assert status == 401 and "too long" in answer


def test_accounts_give_the_roles_where_the_settings_say_so(tmp_path, issuer):
    settings = CHEAP | issuer.settings() | {"dbms.security.authorization_providers": "native"}
    with Members(PROGRAM, str(tmp_path), settings, PASSWORD) as members:
        token, admin = issuer.token(groups=["admin"]), members.master().connect()
        assert bearer(members.master(), token).cypher(COUNT)[0] == 401
        make_user(members.master(), "ada", "reader")
        admin.rows("CREATE DATABASE sales TOPOLOGY 1 PRIMARY")
        for member in members:
            with driver_of(member, neo4j.bearer_auth(token)) as driver:
                assert rows(driver, WHO) == [["ada", ["reader"]]]
                assert rows(driver, COUNT, database="sales") == [[0]]
        assert bearer(members[0], token).ask("/user/ada/token", {})[0] == 403
        admin.rows("ALTER USER ada SET STATUS SUSPENDED")
        until("she is refused", lambda: bearer(members[0], token).cypher(COUNT)[0] == 401)


@pytest.mark.parametrize(
    "methods, count", [(["client_secret_basic"], 1), (["client_secret_basic", "client_secret_post"], 2)]
)
def test_a_clients_secret_goes_the_way_that_the_provider_takes(start, issuer, methods, count):
    address = f"http://127.0.0.1:{issuer.server.server_port}/"
    issuer.discovered = {"token_endpoint": address, "token_endpoint_auth_methods_supported": methods}
    settings = issuer.settings(well_known_discovery_uri=address, params="client_id=martlet")
    server = start(settings | {"martlet.security.oidc.own.client_secret": "a:b"})
    # A login waits for the discovery.
    assert bearer(server, issuer.token()).cypher(COUNT)[0] == 200
    answer = server.connect().ask("/login/own", {"code": "any", "code_verifier": "any", "redirect_uri": address})[1]
    assert bearer(server, json.loads(answer)["token"]).cypher(COUNT)[0] == 200
    assert issuer.redemption_count == count


def test_the_manuals_driver_logs_in_anew_after_its_token_has_expired(start):
    with open(f"{ROOT}/docs/operating/single-sign-on.md") as page:
        example = re.sub(r"(?m)^   ", "", re.search(r"```python\n(.*?)```", page.read(), re.DOTALL)[1])
    seconds = 3
    with identity.provider(token_seconds=seconds) as provider:
        server, tokens = start(provider.settings), []

        def get_token_from_your_provider():
            tokens.append(provider.token("grace"))
            return tokens[-1], seconds

        names = {"get_token_from_your_provider": get_token_from_your_provider}
        # Each use gets a new connection, as after a failover.
        exec(
            example.replace(
                '"neo4j+s://db.example.com"', f'"neo4j://{server.bolt_address}", max_connection_lifetime=0.01'
            ),
            names,
        )
        with names["driver"] as driver:
            last = tokens[-1]
            until("the token has expired", lambda: bearer(server, last).cypher("RETURN 1")[0] == 401)
            assert driver.execute_query("SHOW CURRENT USER").records[0]["user"] == "grace"
