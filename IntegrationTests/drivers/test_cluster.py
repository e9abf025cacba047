"""A cluster of three behind neo4j://, while it fails and while it is restarted."""

import signal
import threading
import time

import neo4j
import pytest
from harness import Members, temporary
from neo4j import exceptions


@pytest.fixture(scope="module")
def cluster():
    """The members, by number from 1."""
    with temporary(Members) as members:
        yield dict(enumerate(members, 1))


@pytest.fixture
def driver(cluster):
    resolver = lambda _: [neo4j.Address.parse(member.bolt_address) for member in cluster.values()]
    with neo4j.GraphDatabase.driver("neo4j://cluster:7687", auth=("neo4j", "x"), resolver=resolver) as driver:
        yield driver


def table(driver):
    """Addresses by role, as a server says them now."""
    with driver.session() as session:
        session.run("RETURN 1").consume()
    tables = driver._pool.routing_tables
    found = tables.get("neo4j") or next(iter(tables.values()))
    return {role: {str(address) for address in getattr(found, role)} for role in ("readers", "writers", "routers")}


def master(cluster):
    """The number of the member that says it is master."""
    for _ in range(600):
        for member in cluster.values():
            try:
                with neo4j.GraphDatabase.driver(
                    f"neo4j://{member.bolt_address}", auth=None, connection_timeout=2
                ) as driver:
                    writers = table(driver)["writers"]
                    if len(writers) == 1:
                        return next(n for n, other in cluster.items() if other.bolt_address in writers)
            except (exceptions.DriverError, StopIteration):
                pass
        time.sleep(0.05)
    raise AssertionError("there is no master")


def test_the_master_writes_and_the_others_read(cluster, driver):
    found = table(driver)
    addresses = {member.bolt_address for member in cluster.values()}
    assert found["routers"] == addresses
    assert found["writers"] == {cluster[master(cluster)].bolt_address}
    assert found["readers"] == addresses - found["writers"]


@pytest.mark.parametrize("options", [{}, {"user_agent": "an application"}])
def test_the_driver_connects_to_its_second_router_at_once(cluster, options):
    first = cluster[master(cluster)].bolt_address
    with neo4j.GraphDatabase.driver(f"neo4j://{first}", auth=None, **options) as driver:
        lifetimes = []
        for _ in range(3):
            driver.execute_query("RETURN 1", database_="neo4j")
            lifetimes.append(driver._pool.routing_tables["neo4j"].ttl)
        assert lifetimes == [0, 0, 10]
        assert len(driver._pool.connections) == 2


def test_bookmarks_hold_on_every_member(cluster, driver, label):
    for number in range(30):
        with driver.session() as session:
            session.execute_write(lambda transaction: transaction.run(f"CREATE (:{label})").consume())
            bookmarks = session.last_bookmarks()
        with driver.session(bookmarks=bookmarks) as session:
            count = session.execute_read(
                lambda transaction: transaction.run(f"MATCH (n:{label}) RETURN count(*)").single()[0]
            )
            assert count == number + 1


def test_a_slave_passes_writes_on(cluster, label):
    slave = cluster[next(number for number in cluster if number != master(cluster))]
    with neo4j.GraphDatabase.driver(f"bolt://{slave.bolt_address}", auth=None) as driver, driver.session() as session:
        session.run(f"CREATE (:{label})").consume()
        session.execute_write(lambda transaction: transaction.run(f"CREATE (:{label})").consume())
        assert session.run(f"MATCH (n:{label}) RETURN count(*)").single()[0] == 2


def test_a_slave_passes_on_each_part_of_a_large_change(cluster, label):
    slave = cluster[next(number for number in cluster if number != master(cluster))]
    with neo4j.GraphDatabase.driver(f"bolt://{slave.bolt_address}", auth=None) as driver, driver.session() as session:
        text = f"UNWIND range(1, 100) AS i CALL (i) {{ MERGE (:{label} {{i: i % 30}}) }} IN TRANSACTIONS OF 7 ROWS"
        assert session.run(text).consume().counters.nodes_created == 30
        assert session.run(f"MATCH (n:{label}) RETURN count(*)").single()[0] == 30


class Load:
    """Managed transactions on some threads; knows what was acknowledged and what reached the program."""

    def __init__(self, driver, label, count=4):
        self.driver, self.label = driver, label
        self.acknowledged, self.unknown, self.errors = [], [], []
        self.ends = threading.Event()
        self.threads = [threading.Thread(target=self.work, args=(number,)) for number in range(count)]

    def work(self, number):
        step = 0
        while not self.ends.is_set():
            key = f"{number}-{step}"
            step += 1
            try:
                with self.driver.session() as session:
                    session.execute_write(self.write, key)
                    self.acknowledged.append(key)
                    session.execute_read(lambda transaction: transaction.run("RETURN 1").consume())
            except exceptions.IncompleteCommit:
                # The connection broke after COMMIT was sent: nobody can know.
                self.unknown.append(key)
            except Exception as error:
                self.errors.append(f"{type(error).__name__}: {error}")

    def write(self, transaction, key):
        transaction.run(f"CREATE (:{self.label} {{key: $key}})", key=key).consume()

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        self.until(len(self.acknowledged) + 50)
        return self

    def until(self, count):
        while len(self.acknowledged) < count and not self.errors:
            time.sleep(0.01)

    def __exit__(self, *_):
        self.ends.set()
        for thread in self.threads:
            thread.join()

    def check(self):
        assert self.errors == []
        with self.driver.session() as session:
            found = [record[0] for record in session.run(f"MATCH (n:{self.label}) RETURN n.key")]
        assert set(self.acknowledged) <= set(found)
        assert len(found) == len(set(found))
        assert set(found) <= set(self.acknowledged) | set(self.unknown)


def test_the_master_dies(cluster, driver, label):
    with Load(driver, label) as load:
        victim = cluster[master(cluster)]
        victim.end(signal.SIGKILL)
        began = time.monotonic()
        load.until(len(load.acknowledged) + 200)
        print(f"writes went on after {time.monotonic() - began:.1f} s")
        victim.start().ready()
        load.until(len(load.acknowledged) + 50)
    load.check()
    # No more than those whose commits were under way.
    assert len(load.unknown) <= len(load.threads)


def test_all_members_are_restarted_one_after_the_other(cluster, driver, label):
    with Load(driver, label) as load:
        for member in cluster.values():
            member.end(signal.SIGTERM)
            member.start().ready()
            load.until(len(load.acknowledged) + 50)
    load.check()
    assert load.unknown == []


def test_sessions_without_a_database_outlive_the_member_of_their_address():
    with temporary(Members) as members:
        slave = next(member for member in members if member is not members.master())
        with neo4j.GraphDatabase.driver(f"neo4j://{slave.bolt_address}", auth=None) as driver:
            driver.execute_query("CREATE ()")
            slave.end(signal.SIGKILL)
            for _ in range(5):
                driver.execute_query("CREATE ()")
            assert driver.execute_query("MATCH (n) RETURN count(n)").records[0][0] == 6
