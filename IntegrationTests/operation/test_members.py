"""Addresses, founding, locks and counters."""

import concurrent.futures
import json
import socket

import neo4j
from harness import PROGRAM, Instance, free_ports, until


def member(directory, host, settings):
    """A cluster of one."""
    server, coordinator = (f"{host}:{port}" for port in free_ports(2))
    own = {"ha.server_id": 1, "ha.server": server, "ha.coordinator": coordinator, "ha.coordinators": coordinator}
    return Instance(PROGRAM, str(directory), {"org.neo4j.server.database.mode": "HA"} | own | settings)


def test_it_announces_other_addresses_than_it_listens_at(tmp_path):
    server = member(tmp_path, "127.0.0.2", {"ha.listen_address": "127.0.0.1"})
    for announced in (f"127.0.0.2:{server.http}", f"localhost:{server.http}"):
        with server:
            socket.create_connection(("127.0.0.1", server.settings["ha.server"].split(":")[1])).close()
            until(
                "it is announced",
                lambda text=announced: text in server.connect().ask("/db/manage/server/ha/members")[1],
            )
        server.configure({"server.http.advertised_address": f"localhost:{server.http}"})


def test_it_can_be_kept_from_founding_a_cluster(tmp_path):
    server = member(tmp_path, "127.0.0.1", {"ha.allow_init_cluster": "false"}).start()
    try:
        until("the log says so", lambda: "keeps this member from founding" in server.log())
        assert json.loads(server.connect().ask("/hastatus")[1])["role"] != "master"
    finally:
        server.end()


def test_locks_have_holders_and_waiters_and_transactions_are_counted(tmp_path):
    with (
        Instance(PROGRAM, str(tmp_path), {"martlet.reference_node": "true"}) as server,
        neo4j.GraphDatabase.driver(f"bolt://127.0.0.1:{server.bolt}") as driver,
    ):

        def bean(name):
            attributes = server.connect().rows("CALL dbms.queryJmx($name)", name=f"*:name={name},*")[0][2]
            return {key: attribute["value"] for key, attribute in attributes.items()}

        holding, waiting = "MATCH (n) SET n.a = 1", "MATCH (n) SET n.a = 2"
        with concurrent.futures.ThreadPoolExecutor() as pool, driver.session() as session:
            transaction = session.begin_transaction()
            transaction.run(holding).consume()
            assert bean("Locking")["Locks"][0]["holders"][0]["statement"] == holding
            other = pool.submit(server.connect().rows, waiting)
            assert until("it waits", lambda: bean("Locking")["Locks"][0]["waiters"])[0]["statement"].endswith(waiting)
            transaction.rollback()
            other.result()
            until("both have ended", lambda: bean("Transactions")["NumberOfOpenTransactions"] == 0)
        counts = bean("Transactions")
        assert [counts[f"NumberOf{word}Transactions"] for word in ("Opened", "Committed", "RolledBack")] == [2, 1, 1]
        assert counts["PeakNumberOfConcurrentTransactions"] == 2 and bean("Locking")["Locks"] == []
