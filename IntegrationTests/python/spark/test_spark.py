"""The data source for Spark, in local mode, on a cluster of three. IntegrationTests/run python --spark runs it."""

import concurrent.futures
import datetime
import os
import signal
import sys
import threading

import martlet
import martlet.spark
import pyarrow
import pytest
from harness import PROGRAM, Members, until
from pyspark.sql import SparkSession, datasource, functions

PERSON_COUNT = 60_000
ENDS = {"start.label": "Person", "start.key": "id", "end.label": "Person", "end.key": "id"}


@pytest.fixture(scope="module")
def spark(tmp_path_factory):
    os.environ.update(SPARK_LOCAL_IP="127.0.0.1", PYSPARK_PYTHON=sys.executable, TZ="UTC")
    settings = {"spark.ui.enabled": "false", "spark.sql.shuffle.partitions": "4", "spark.sql.session.timeZone": "UTC"}
    settings["spark.sql.warehouse.dir"] = str(tmp_path_factory.mktemp("warehouse"))
    # Each task has three tries.
    with SparkSession.builder.master("local[2,3]").config(map=settings).getOrCreate() as session:
        martlet.spark.register(session)
        yield session


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Members(PROGRAM, str(tmp_path_factory.mktemp("cluster"))) as members:
        with martlet.connect(f"neo4j://{members[0].bolt_address}") as db:
            ids = range(PERSON_COUNT)
            people = pyarrow.table({"id": ids, "name": [f"person {i} " + "x" * 200 for i in ids]})
            knows = pyarrow.table(
                {"a": [i for i in ids for _ in range(i % 3)], "b": [i // 2 for i in ids for _ in range(i % 3)]}
            )
            links = martlet.Relationships(knows, "KNOWS", start=("Person", "id", "a"), end=("Person", "id", "b"))
            db.load(martlet.Nodes(people, "Person", key="id"), links)
        yield members


@pytest.fixture
def url(cluster):
    """All members, because any may be gone when a task begins."""
    return ",".join(f"neo4j://{member.bolt_address}" for member in cluster)


@pytest.fixture
def db(cluster):
    with martlet.connect(f"neo4j://{cluster.slave().bolt_address}") as database:
        yield database


def test_a_job_reads_and_writes_while_the_master_is_killed(spark, cluster, url, db):
    knows = spark.read.format("martlet").load(url=url, type="KNOWS", partitions=4, **ENDS)
    degrees = knows.groupBy(functions.col("start").alias("id")).agg(functions.count("*").alias("degree")).repartition(4)
    expected_count = PERSON_COUNT * 2 // 3
    jobs = {
        "MATCH (n:Degree) RETURN count(n)": lambda write: write(degrees, label="Degree", key="id"),
        "MATCH ()-[r:KNOWN_BY]->() RETURN count(r)": lambda write: write(
            knows.select(functions.col("end").alias("start"), functions.col("start").alias("end")),
            type="KNOWN_BY",
            **ENDS,
        ),
    }

    def write(frame, **options):
        frame.write.format("martlet").mode("append").option("batch.size", 100).save(url=url, **options)

    def kill_master(counting):
        written_count = until("the job writes", lambda: has_ended.is_set() or db.query(counting).value(), seconds=300)
        master = cluster.master()
        master.end(signal.SIGKILL)
        return master, not has_ended.is_set() and written_count < expected_count

    for counting, job in jobs.items():
        has_ended = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(1) as threads:
            killing = threads.submit(kill_master, counting)
            try:
                job(write)
            finally:
                has_ended.set()
        master, was_in_time = killing.result()
        master.start()
        cluster.whole()
        assert was_in_time
        assert db.query(counting).value() == expected_count
    assert db.query("MATCH (n:Degree) WHERE n.degree <> n.id % 3 RETURN count(n)").value() == 0
    assert db.query("MATCH (a)-[:KNOWN_BY]->(b) WHERE a.id <> b.id / 2 RETURN count(*)").value() == 0


def test_a_partition_goes_on_at_another_member(cluster, url):
    from martlet.spark import MartletDataSource

    source = MartletDataSource({"url": url, "label": "Person", "partitions": "1"})
    reader = source.reader(source.schema())
    (partition,) = reader.partitions()
    batches = reader.read(partition)
    ids = next(batches)["id"].to_pylist()
    showing = "SHOW TRANSACTIONS YIELD currentQuery WHERE currentQuery ENDS WITH 'ORDER BY id' RETURN 1"
    (serving,) = [member for member in cluster if member.connect().rows(showing)]
    assert serving is not cluster.master()
    serving.end(signal.SIGKILL)
    ids += [number for batch in batches for number in batch["id"].to_pylist()]
    serving.start()
    cluster.whole()
    assert sorted(ids) == list(range(PERSON_COUNT))


def test_a_task_that_is_retried_changes_nothing_twice(spark, url, db):
    def failing_once(batches):
        from pyspark import TaskContext

        yield from batches
        if TaskContext.get().attemptNumber() == 0:
            raise RuntimeError("the first try fails")

    rows = spark.range(30000, numPartitions=2).mapInArrow(failing_once, "id long")
    rows.write.format("martlet").mode("append").save(url=url, label="Retried", key="id")
    assert db.query("MATCH (n:Retried) RETURN count(n), count(DISTINCT n.id)").single() == (30000, 30000)


def test_types_filters_and_columns(spark, url, db):
    db.query(
        """
        UNWIND range(0, 5) AS i
        CREATE (:Thing {i: i, f: [0.5, 1, 0.0 / 0.0, null, -1.5, 7.0][i], s: ['a', 'ab', 'é', null, 'B', ''][i], mixed: [1, '1'][i % 2],
            d: date('2020-01-01') + duration({days: i}), at: datetime('2020-01-01T01:00+01:00'), tags: ['x', 'y'][..i],
            v: vector([i, 1], 2, FLOAT32), span: duration('P1M'), flag: i > 2, raw: $raw})
    """,
        raw=b"raw",
    )
    things = spark.read.format("martlet").load(url=url, label="Thing", partitions=2)
    assert dict(things.dtypes) == {
        **{
            "_id": "bigint",
            "i": "bigint",
            "f": "double",
            "s": "string",
            "mixed": "string",
            "d": "date",
            "at": "timestamp",
        },
        **{"tags": "array<string>", "v": "array<double>", "span": "string", "flag": "boolean", "raw": "binary"},
    }
    rows = things.collect()
    last = max(rows, key=lambda row: row.i)
    assert (last.mixed, last.d, last.tags, last.v, last.span) == (
        "1",
        datetime.date(2020, 1, 6),
        ["x", "y"],
        [5.0, 1.0],
        "P1M",
    )
    local = spark.createDataFrame(rows, things.schema)
    conditions = [
        "f > 0.7",
        "not (f <= 1)",
        "f != 0.5",
        "s >= 'a' and i in (1, 2, 3)",
        "not (s like 'a%')",
        "s is null",
    ]
    conditions += ["mixed = '1' and flag", "d < date'2020-01-03'", "i % 2 = 0", "i > 9"]
    if hasattr(datasource, "Filter"):
        pushing = spark.read.format("martlet").schema(things.schema).option("push.filters", True)
        for condition in conditions:
            pushed = pushing.load(url=url, label="Thing").where(condition)
            assert sorted(pushed.select("i").collect()) == sorted(local.where(condition).select("i").collect()), (
                condition
            )
        for condition, is_left_to_spark in (("i = 1", False), ("i % 2 = 0", True)):
            plan = pushing.load(url=url, label="Thing").where(condition)._jdf.queryExecution().executedPlan().toString()
            assert (" Filter " in plan) == is_left_to_spark, plan
    # With pushed filters, Spark would give each of these the filter of the last one.
    assert things.where("i = 1").union(things.where("i > 0")).count() == things.count() == 6
    typed = spark.read.format("martlet").schema("i int, v array<float>").load(url=url, label="Thing")
    assert max(typed.collect()) == (5, [5.0, 1.0])
    chosen = spark.read.format("martlet").load(url=url, label="Thing", columns="s, i, raw", where="x.i = 1 OR x.i > 9")
    assert chosen.collect() == [("ab", 1, b"raw")]


def test_what_cannot_be_written_is_refused_before_any_row(spark, url, db):
    rows = spark.range(3)
    for frame, options, mode, message in [
        (rows.withColumn("odd", functions.struct("id")), {"key": "id"}, "append", "column 'odd'"),
        (rows, {}, "append", "option 'key'"),
        (rows, {"key": "id", "batchsize": 1}, "append", "no option 'batchsize'"),
        (rows, {"key": "id"}, "overwrite", "removes nothing"),
    ]:
        with pytest.raises(Exception, match=message):
            frame.write.format("martlet").mode(mode).save(url=url, label="Refused", **options)
    assert db.query("MATCH (n:Refused) RETURN count(n)").value() == 0
