"""Which tokens of an identity provider are taken, and what they give."""

import hmac
import json
import random
import time
from concurrent.futures import ThreadPoolExecutor

import neo4j
import pytest
from conftest import COUNT, WHO, audit_lines, bearer, code_of, driver_of, make_user, refusal_to_start, rows
from harness import Connection, until
from issuer import ALGORITHMS, encoded, make_key
from neo4j.auth_management import AuthManagers, ExpiringAuth

pytestmark = pytest.mark.filterwarnings("ignore::joserfc.errors.SecurityWarning")
OWN = "martlet.security.oidc.own."


def outcomes(server, token):
    """The last part of the error's code over HTTP and over Bolt, and the message."""
    status, answer = bearer(server, token).ask("/db/neo4j/query/v2", {"statement": "RETURN 1"})
    assert status >= 400
    with driver_of(server, neo4j.bearer_auth(token)) as driver:
        [error] = json.loads(answer)["errors"]
        return error["code"].split(".")[-1], code_of(lambda: rows(driver, "RETURN 1")), error["message"]


def test_wrong_tokens_are_refused(start, issuer):
    weak = make_key("weak", bits=1024)
    curve = make_key("curve", "ES256")
    issuer.keys += [weak, curve]
    server = start(issuer.settings())
    right = issuer.token()
    header, claims, signature = right.split(".")
    assert bearer(server, right).rows(WHO) == [["ada", ["reader"]]]

    shared = f"{encoded({'alg': 'HS256', 'kid': 'first'})}.{claims}"
    public_key_as_secret = hmac.digest(issuer.keys[0].as_pem(private=False), shared.encode(), "sha256")
    stranger = make_key("first")
    wrong = [
        (f"{encoded({'alg': 'none'})}.{claims}.", "not signed with a private key"),
        (f"{shared}.{encoded(public_key_as_secret)}", "not signed with a private key"),
        (f"{header}.{claims}", "no signed JSON Web Token"),
        (f"{header}.{claims}.", "not signed by a key of its issuer"),
        (f"{header}.{encoded(issuer.claims(groups=['admin']))}.{signature}", "not signed by a key"),
        (issuer.token(stranger, header={"jwk": stranger.as_dict(private=False)}), "not signed by a key"),
        (issuer.token(weak), "not signed by a key"),
        (issuer.token(curve, "ES256"), "not among the provider's algorithms"),
        (issuer.token(header={"crit": ["exp"]}), "critical"),
        (issuer.token(iss="them"), "issuer that is not configured"),
        (issuer.token(iss=None), "issuer that is not configured"),
        (issuer.token(aud="other"), "another audience"),
        (issuer.token(aud=None), "another audience"),
        (issuer.token(exp=None), "does not expire"),
        (issuer.token(exp=1e300), "does not expire"),
        (issuer.token(nbf=time.time() + 600), "not valid yet"),
        (issuer.token(sub=None), "has no name"),
        (issuer.token(sub="a\nb"), "has no name"),
        (issuer.token(groups=["reader", 1]), "something else than strings"),
        (issuer.token(sub="neo4j", groups=["admin"]), "unauthorized"),
    ]
    # Those that fit no key wait for a fetch.
    with ThreadPoolExecutor(len(wrong)) as pool:
        found = list(pool.map(lambda case: outcomes(server, case[0]), wrong))
    for (_, reason), (over_http, over_bolt, message) in zip(wrong, found):
        assert over_http == over_bolt == "Unauthorized" and reason in message, (reason, message)
    assert outcomes(server, issuer.token(exp=time.time() - 1))[:2] == ("TokenExpired", "TokenExpired")
    assert signature not in server.log() + json.dumps(audit_lines(server))


def test_no_changed_token_is_taken(start, issuer):
    server = start(issuer.settings())
    right, chance = issuer.token(), random.Random(1)

    def changed():
        place = chance.randrange(len(right))
        return right[:place] + chance.choice(["", ".", "=", "_", "e30", right[place] * 2]) + right[place + 1 :]

    tokens = {changed() for _ in range(200)} - {right}
    with ThreadPoolExecutor(len(tokens)) as pool:
        assert set(pool.map(lambda token: bearer(server, token).cypher("RETURN 1")[0], tokens)) == {401}
    # They have shared their fetches.
    assert issuer.fetch_count < len(tokens) / 5


def test_every_algorithm_works_where_it_is_configured(start, issuer):
    keys = {name: make_key(name, name) if name[0] == "E" else issuer.keys[0] for name in ALGORITHMS}
    issuer.keys += [key for name, key in keys.items() if name[0] == "E"]
    server = start(issuer.settings() | {OWN + "algorithms": ",".join(ALGORITHMS)})
    tokens = [issuer.token(key, name, aud=["other", "martlet"]) for name, key in keys.items()]
    assert [bearer(server, token).cypher(COUNT)[0] for token in tokens] == [200] * len(tokens)
    forged = [f"{token.split('.')[0]}.{encoded(issuer.claims(sub='eve'))}.{token.split('.')[2]}" for token in tokens]
    with ThreadPoolExecutor(len(forged)) as pool:
        assert set(pool.map(lambda token: bearer(server, token).cypher(COUNT)[0], forged)) == {401}


def test_keys_come_at_once_and_go_after_a_while(start, issuer):
    server = start(issuer.settings())
    old = issuer.token()
    assert bearer(server, old).cypher(COUNT)[0] == 200
    issuer.keys.insert(0, make_key("second"))
    new = issuer.token()
    assert [bearer(server, token).cypher(COUNT)[0] for token in (new, old)] == [200, 200]

    server.end()
    server.configure({OWN + "keys_refresh_interval": "1s"})
    server.start().ready()
    assert bearer(server, old).cypher(COUNT)[0] == 200
    issuer.keys.pop()
    until("the withdrawn key is refused", lambda: bearer(server, old).cypher(COUNT)[0] == 401)


def test_a_provider_that_fails_stops_only_tokens_of_unknown_keys(start, issuer):
    issuer.status = 500
    server = start(issuer.settings())
    token = issuer.token()
    assert outcomes(server, token)[:2] == ("AuthProviderFailed", "AuthProviderFailed")
    assert server.log().count("answers with status 500") == 1
    issuer.status = 200
    assert bearer(server, token).cypher(COUNT)[0] == 200

    issuer.is_answering.clear()
    fetch_count = issuer.fetch_count
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(bearer(server, issuer.token(make_key("unknown"))).cypher, COUNT)
        until("the provider is asked", lambda: issuer.fetch_count > fetch_count)
        assert [one.cypher(COUNT)[0] for one in (bearer(server, token), server.connect())] == [200, 200]
        assert not waiting.done()
        assert waiting.result()[0] == 503


def test_groups_give_roles(start, issuer):
    mapping = 'staff=reader; "a,b",temps=limited,absent'
    claims = {
        "claims.username": "email",
        "claims.groups": "realm.roles",
        "authorization.group_to_role_mapping": mapping,
    }
    server = start(issuer.settings(**claims))
    admin = server.connect()
    for text in ("CREATE (:Vault), (:Open)", "CREATE ROLE limited", "DENY TRAVERSE ON GRAPH * NODES Vault TO limited"):
        admin.rows(text)
    as_member = lambda *groups, **more: bearer(
        server, issuer.token(email="ada@example.com", realm={"roles": groups}, **more)
    )
    assert as_member("admin").cypher(COUNT)[0] == 403
    assert as_member("staff", email_verified=False).cypher(COUNT)[0] == 401

    ada = as_member("staff", "a,b")
    assert ada.rows(WHO) == [["ada@example.com", ["reader", "limited"]]]
    assert ada.rows("CALL dbms.showCurrentUser() YIELD roles RETURN roles") == [[["reader", "limited"]]]
    assert ada.rows("SHOW USER PRIVILEGES YIELD access, role WHERE access = 'DENIED' RETURN DISTINCT role") == [
        ["limited"]
    ]
    assert ada.rows("MATCH (n:Vault) RETURN count(n)") == [[0]]
    admin.rows("REVOKE TRAVERSE ON GRAPH * NODES Vault FROM limited")
    assert ada.rows("MATCH (n:Vault) RETURN count(n)") == [[1]]
    assert "has no password here" in ada.cypher("ALTER CURRENT USER SET PASSWORD FROM 'a' TO 'long enough'")[1]


def test_an_account_takes_its_name_from_an_open_connection(start, issuer):
    server = start(issuer.settings())
    token = issuer.token(groups=["publisher"])
    with driver_of(server, neo4j.bearer_auth(token)) as driver:
        rows(driver, "UNWIND [1, 2] AS k CALL { CREATE (:Part) } IN TRANSACTIONS OF 1 ROW")
        make_user(server, "ada", "admin")
        assert code_of(lambda: rows(driver, COUNT)) == "AuthorizationExpired"
    assert bearer(server, token).ask("/user/ada/token", {})[0] == 401


def test_a_token_ends_within_a_connection_but_lets_a_transaction_finish(start, issuer):
    server = start(issuer.settings())
    token = issuer.token(groups=["publisher"], exp=time.time() + 3)
    ada = bearer(server, token)
    with driver_of(server, neo4j.bearer_auth(token)) as driver, driver.session() as session:
        transaction = session.begin_transaction()
        transaction.run("CREATE (:Late)").consume()
        until("it has expired for look-ups", lambda: ada.ask("/db/data/node/0")[0] == 401)
        transaction.run("CREATE (:Late)").consume()
        transaction.commit()
        with pytest.raises(neo4j.exceptions.TokenExpired):
            session.run(COUNT).consume()
    assert server.connect().rows("MATCH (n:Late) RETURN count(n)") == [[2]]


def test_a_driver_renews_a_token_that_ends_within_its_connection(start, issuer):
    tokens = []

    def next_token():
        # Without a time of expiry, only the server's refusal makes the driver ask again.
        tokens.append(issuer.token(groups=["reader"], exp=time.time() + (600 if tokens else 3)))
        return ExpiringAuth(neo4j.bearer_auth(tokens[-1]))

    with driver_of(start(issuer.settings()), AuthManagers.bearer(next_token)) as driver:
        until("the token is renewed", lambda: driver.execute_query(COUNT) and len(tokens) == 2)


def test_without_native_no_account_logs_in(start, issuer):
    server = start(issuer.settings() | {"dbms.security.authentication_providers": "oidc-own"})
    assert server.connect().cypher(COUNT)[0] == 401
    assert bearer(server, issuer.token(groups="admin")).rows("SHOW USERS YIELD user") == [["neo4j"]]


def test_anybody_may_send_only_a_short_code(start):
    body = {"code": "x" * 20_000, "code_verifier": "", "redirect_uri": ""}
    assert Connection(start().http).ask("/login/any", body)[0] == 413


def test_a_provider_without_logins_ends_the_start(tmp_path, issuer):
    assert "dbms.security.auth_enabled=true" in refusal_to_start(tmp_path, issuer.settings())
