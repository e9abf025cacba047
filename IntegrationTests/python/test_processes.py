"""Threads, signals, forks and kills."""

import concurrent.futures
import os
import pickle
import signal
import threading

import martlet
import pytest
from harness import until
from test_statements import ENDLESS, MANY


def runs_endlessly(db):
    return any(text == ENDLESS for (text,) in db.query("SHOW TRANSACTIONS YIELD currentQuery"))


def test_threads_share_a_database_and_lose_no_update(db):
    db.query("UNWIND range(0, 3) AS i CREATE (:Account {id: i, balance: 100})")

    def transfer(number):
        def work(transaction):
            for account, change in ((number % 4, -1), (number // 4 % 4, 1)):
                balance = transaction.query("MATCH (a {id: $id}) RETURN a.balance", id=account).value()
                transaction.query("MATCH (a {id: $id}) SET a.balance = $new", id=account, new=balance + change)

        db.run_transaction(work)
        db.query("MATCH (a {id: 0}) SET a.visits = coalesce(a.visits, 0) + 1")
        return db.query("MATCH (a) RETURN sum(a.balance)").value()

    with concurrent.futures.ThreadPoolExecutor(8) as threads:
        assert set(threads.map(transfer, range(160))) == {400}
    assert db.query("MATCH (a) RETURN collect(a.balance), sum(a.visits)").single() == ([100] * 4, 160)


def test_a_query_releases_the_gil_and_ends_at_close(embedded):
    stream = embedded.stream(MANY)
    with concurrent.futures.ThreadPoolExecutor(1) as threads:
        endless = threads.submit(embedded.query, ENDLESS)
        until("it runs", lambda: runs_endlessly(embedded))
        embedded.close()
        assert isinstance(endless.exception(), martlet.ClosedError)
    with pytest.raises(martlet.ClosedError):
        list(stream)


def test_close_meets_threads_at_work_and_keeps_what_they_were_told(tmp_path):
    db = martlet.open(tmp_path)
    acknowledged = []

    def write():
        with pytest.raises(martlet.ClosedError):
            while True:
                db.run_transaction(lambda transaction: transaction.query("CREATE ()"))
                acknowledged.append(1)

    with concurrent.futures.ThreadPoolExecutor(4) as threads:
        writers = [threads.submit(write) for _ in range(4)]
        until("they write", lambda: len(acknowledged) > 50)
        db.close()
        for writer in writers:
            writer.result()
    with martlet.open(tmp_path) as db:
        assert db.query("MATCH (n) RETURN count(n)").value() == len(acknowledged)


def test_a_thread_with_a_small_stack_gets_an_answer_or_an_error(embedded):
    deep = "RETURN reduce(x = [], i IN range(1, $depth) | [x])"
    outcomes = []

    def ask():
        for depth in (1, 1, 1, 90, 900, 90000):
            try:
                outcomes.append(len(embedded.query(deep, depth=depth)))
            except (martlet.ClientError, RecursionError):
                outcomes.append(None)

    earlier = threading.stack_size(512 << 10)
    thread = threading.Thread(target=ask)
    thread.start()
    threading.stack_size(earlier)
    thread.join()
    assert outcomes[:4] == [1] * 4 and len(outcomes) == 6


@pytest.mark.parametrize(
    "call",
    [
        "db.query(ENDLESS)",
        "db.run_transaction(lambda transaction: (transaction.query('CREATE ()'), transaction.query(ENDLESS)))",
        "db.query('CREATE () WITH 1 AS one ' + ENDLESS)",
        "db.stream('UNWIND range(1, 70000) AS a RETURN a UNION ALL ' + ENDLESS).to_arrow_reader(schema).read_all()",
    ],
)
def test_ctrl_c_cancels_a_query(program, call):
    process = program(f"""
        import os, signal, threading, martlet, pyarrow
        signal.signal(signal.SIGINT, signal.default_int_handler)
        ENDLESS = {ENDLESS!r}
        schema = pyarrow.schema({{"a": pyarrow.int64()}})
        db = martlet.open()
        running = lambda: any(ENDLESS in text for (text,) in db.query("SHOW TRANSACTIONS YIELD currentQuery"))
        def interrupt():
            while not running():
                pass
            os.kill(os.getpid(), signal.SIGINT)
        threading.Thread(target=interrupt).start()
        try:
            {call}
        except KeyboardInterrupt:
            print("interrupted")
        while running():
            pass
        print(db.query("MATCH (n) RETURN count(n)").value())
    """)
    assert process.communicate(timeout=120)[0] == "interrupted\n0\n"


def test_a_store_opens_once(tmp_path, output_of):
    with martlet.open(tmp_path / "store") as db:
        db.query("CREATE ()")
        with pytest.raises(martlet.StoreLockedError, match="Share the open database"):
            martlet.open(tmp_path / "store")
        script = (
            "import martlet\ntry: martlet.open('store')\nexcept martlet.Error as error: print(type(error).__name__)"
        )
        assert output_of(script) == "StoreLockedError\n"
        with pytest.raises(TypeError, match="stays in its process"):
            pickle.dumps(db)
    with martlet.open(tmp_path / "store", read_only=True) as db:
        assert db.run_transaction(lambda transaction: transaction.query("MATCH (n) RETURN count(n)").value()) == 1
        with pytest.raises(martlet.ClientError, match="ReadOnly"):
            db.query("CREATE ()")
    assert os.listdir(tmp_path) == ["store"]


def test_a_database_that_nobody_has_is_closed_and_a_stream_keeps_its_own(tmp_path):
    martlet.open(tmp_path).query("CREATE ()")
    assert sum(1 for _ in martlet.open(tmp_path).stream("UNWIND range(1, 400000) AS i RETURN i")) == 400000
    martlet.open(tmp_path).close()


def test_what_cannot_be_opened_says_why(tmp_path, capfd):
    (tmp_path / "other").mkdir()
    (tmp_path / "other/notes.txt").touch()
    (tmp_path / "graph.db.member").touch()
    for path, settings, message in [
        (tmp_path / "other", {}, "notes.txt"),
        (tmp_path / "graph.db", {}, "belongs to a cluster"),
        ("", {}, "path is empty"),
        (None, {"martlet.memory.budget": "much"}, "martlet.memory.budget=much is not valid"),
        (None, {"org.neo4j.server.database.mode": "HA"}, "cannot join a cluster"),
    ]:
        with pytest.raises(martlet.Error, match=message):
            martlet.open(path, settings=settings)
    martlet.open(settings={"martlet.memory.budgt": "1G"}).close()
    assert "Did you mean martlet.memory.budget" in capfd.readouterr().err


def test_a_forked_child_gets_an_exception_and_harms_nothing(output_of):
    script = f"""
        import os, sys, warnings, martlet
        warnings.simplefilter("ignore")
        db = martlet.open("store", settings={{"martlet.log.level": "error"}})
        connected = martlet.connect(db.serve(bolt_port=0, http_port=0).bolt)
        transaction = db.transaction()
        transaction.query("CREATE ()")
        stream, result = db.stream({MANY!r}), db.query("RETURN 7")
        if os.fork() == 0:
            for call in (lambda: db.query("RETURN 1"), transaction.commit, lambda: list(stream), martlet.open, connected.transaction):
                try:
                    call()
                except martlet.ForkError:
                    print("refused")
            print(result.value())
            connected.close()
            sys.exit()
        assert os.wait()[1] == 0
        transaction.commit()
        print(connected.query("MATCH (n) RETURN count(n)").value())
        try:
            martlet.open("store")
        except martlet.StoreLockedError:
            print("still locked")
    """
    assert output_of(script).splitlines() == ["refused"] * 5 + ["7", "1", "still locked"]


def test_the_interpreter_ends_with_work_left_open(output_of):
    script = f"""
        import threading, martlet
        db = martlet.open("store")
        transaction = db.transaction()
        transaction.query("CREATE ()")
        stream = db.stream({MANY!r})
        def work():
            try:
                db.query({ENDLESS!r})
            except martlet.ClosedError:
                pass
        threading.Thread(target=work, daemon=True).start()
    """
    assert output_of(script) == ""


def test_a_killed_process_loses_no_committed_transaction(program, tmp_path):
    script = """
        import itertools, os, sys, threading, martlet
        db = martlet.open("store", settings={"martlet.checkpoint.threshold": "1M"})
        def write(name):
            for number in itertools.count():
                key = f"{sys.argv[1]}-{name}-{number}"
                with db.transaction() as transaction:
                    transaction.query("CREATE (:First {key: $key, text: $text})", key=key, text="x" * 20000)
                    transaction.query("CREATE (:Second {key: $key})", key=key)
                os.write(1, key.encode() + b"\\n")
        for name in range(3):
            threading.Thread(target=write, args=[name]).start()
    """
    acknowledged = set()
    for turn, count in enumerate((1, 70, 230)):
        process = program(script, turn)
        lines = [process.stdout.readline() for _ in range(count)]
        process.send_signal(signal.SIGKILL)
        acknowledged.update("".join(lines).split(), process.stdout.read().split())
        assert process.wait() == -signal.SIGKILL
        with martlet.open(tmp_path / "store") as db:
            first, second = (
                {key for (key,) in db.query(f"MATCH (n:{label}) RETURN n.key")} for label in ("First", "Second")
            )
        assert acknowledged <= first == second


def test_large_work_under_a_memory_limit_is_refused_or_spills_and_the_process_lives(output_of):
    """With default settings. Each kind of work would take more than the limit."""
    script = """
        import concurrent.futures, resource, martlet
        resource.setrlimit(resource.RLIMIT_DATA, (800 << 20, 800 << 20))
        db = martlet.open("store", settings={"martlet.log.level": "error"})
        db.query("CREATE (:Large {text: $text})", text="x" * (4 << 20))
        rows = "UNWIND range(1, 100000) AS i WITH i, toString(i) + $text AS text"
        works = [
            lambda: db.query(f"{rows} RETURN text", text="x" * 10000),
            lambda: db.query("MATCH (n:Large) UNWIND range(1, 2000) AS i RETURN n.text"),
            lambda: db.query(f"{rows} CREATE (:Row {{text: text}})", text="x" * 10000),
            lambda: sum(1 for _ in db.stream("MATCH (n:Large) UNWIND range(1, 300) AS i RETURN n.text")),
            lambda: sum(1 for _ in db.stream("MATCH (n:Large) UNWIND range(1, 300) AS i RETURN n")),
            lambda: sum(1 for _ in db.stream(f"{rows} RETURN text ORDER BY -i", text="x" * 10000)),
        ]
        def outcome(work):
            try:
                return work()
            except martlet.Error as error:
                assert "Memory" in error.code or "TooLarge" in error.code, error
                return "refused"
        print(*map(outcome, works))
        with concurrent.futures.ThreadPoolExecutor(3) as threads:
            print(*threads.map(outcome, works[:3]))
        print(db.query("MATCH (n) RETURN count(n)").value())
    """
    assert output_of(script).splitlines() == ["refused refused refused 300 300 100000", "refused refused refused", "1"]


def test_the_process_keeps_to_the_budget_and_gets_its_memory_back(output_of):
    script = """
        import ctypes, martlet
        def own():
            return next(int(line.split()[1]) >> 10 for line in open("/proc/self/status") if "RssAnon" in line)
        # With huge pages, a few bytes that stay in the heap of a thread keep 2 MiB, and their number varies.
        PR_SET_THP_DISABLE = 41
        assert ctypes.CDLL(None).prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0) == 0
        before, peak = own(), 0
        with martlet.open("store", settings={"martlet.memory.budget": "256M"}) as db:
            for first in range(0, 1_000_000, 20_000):
                db.query("UNWIND range($i, $i + 19999) AS i CREATE (:X {i: i, s: $s + i})", i=first, s="x" * 300)
                peak = max(peak, own())
        print(peak - before, own() - before)
    """
    peak, left = map(int, output_of(script).split())
    assert peak < 1.3 * 256
    assert left < 64


def test_a_closed_database_holds_no_memory_while_the_program_keeps_its_objects(output_of):
    script = """
        import ctypes, martlet
        def own():
            return next(int(line.split()[1]) >> 10 for line in open("/proc/self/status") if "RssAnon" in line)
        PR_SET_THP_DISABLE = 41
        assert ctypes.CDLL(None).prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0) == 0
        before = own()
        with martlet.open() as db:
            for first in range(0, 10_000, 1_000):
                with db.transaction() as ended:
                    ended.query("UNWIND range($i, $i + 999) AS i CREATE (:X {s: $s + i})", i=first, s="x" * 10_000)
            read = db.stream("UNWIND range(1, 100000) AS i RETURN i")
            assert sum(1 for _ in read) == 100_000
            held = own()
        print(held - before, own() - before)
    """
    held, left = map(int, output_of(script).split())
    assert held > 90
    assert left < 40
