"""Users belong to the database: they are wherever its data is."""

import shutil
import signal
import statistics
import time

import neo4j
from conftest import PASSWORD, make_user, martlet
from harness import PROGRAM, Instance, until


def is_reader(instance, authorization):
    user = instance.connect(authorization)
    return [user.cypher(text)[0] for text in ("MATCH (n) RETURN count(n)", "CREATE ()")] == [200, 403]


def test_a_suspension_holds_on_every_member_at_once(cluster):
    reader = make_user(cluster[0], "reader")
    connections = [member.connect(reader) for member in cluster]
    delays = []
    for admin in [member.connect() for member in cluster] * 10:
        admin.rows("ALTER USER reader SET STATUS ACTIVE")
        until("all answer her", lambda: all(one.cypher("RETURN 1")[0] == 200 for one in connections))
        admin.rows("ALTER USER reader SET STATUS SUSPENDED")
        acknowledged = last_answered = time.monotonic()
        for one in connections:
            while (sent := time.monotonic()) and one.cypher("RETURN 1")[0] != 401:
                last_answered = sent
                assert sent < acknowledged + 10
        delays.append(last_answered - acknowledged)
    print(f"last answer after a suspension: median {statistics.median(delays):.4f} s, most {max(delays):.4f} s")
    # Other tests share the machine, and may hold a member up once.
    assert sorted(delays)[-2] < 0.1


def test_users_survive_failover_store_copy_and_restore(cluster, tmp_path):
    lost = cluster.master()
    reader = make_user(lost, "reader")
    lost.end(signal.SIGKILL)
    assert is_reader(cluster.master(), reader)

    shutil.rmtree(lost.store)
    assert is_reader(lost.start().ready(), reader)

    source = "ha://" + ",".join(f"127.0.0.1:{member.backup}" for member in cluster)
    code, said = martlet("backup", "--full", "--from", source, "--to", tmp_path / "b", "--secret-file", cluster.secret)
    assert code == 0, said
    restored = Instance(PROGRAM, tmp_path / "restored", {"dbms.security.auth_enabled": "true"})
    code, said = martlet("restore", "--from", tmp_path / "b", "--to", restored.store)
    assert code == 0, said
    with restored:
        assert is_reader(restored, reader)


def test_users_survive_when_members_are_replaced_one_after_the_other(cluster):
    reader = make_user(cluster[0], "reader")
    for member in cluster:
        member.end()
        member.start()
        cluster.whole()
    assert all(is_reader(member, reader) for member in cluster)


def test_a_driver_finds_all_members(cluster):
    with neo4j.GraphDatabase.driver(f"neo4j://127.0.0.1:{cluster[0].bolt}", auth=("neo4j", PASSWORD)) as driver:
        assert driver.execute_query("CREATE ()").summary.server.address.port == cluster.master().bolt
        addresses = {record["address"] for record in driver.execute_query("SHOW DATABASE neo4j").records}
        assert addresses == {f"127.0.0.1:{member.bolt}" for member in cluster}
