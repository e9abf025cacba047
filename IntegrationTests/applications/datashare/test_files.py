"""The import of files, in batches that are committed one by one."""

import datetime

import pytest
from conftest import created, graph
from neo4j import exceptions

IMPORT = """
UNWIND $rows AS row
WITH row
CALL {
    WITH row
    MERGE (f:File {id: row.id})
    SET f.path = row.path, f.size = toInteger(row.size), f.kind = row.kind,
        f.indexed = datetime(row.indexed),
        f.modified = datetime(coalesce(row.about.changed, row.about.saved, row.about.sent)),
        f.title = row.about.title
    WITH f, row
    WHERE row.top IS NOT NULL
    MERGE (top:File {id: row.top})
    WITH f, top
    WHERE f <> top
    MERGE (f)-[:PART_OF]->(top)
} IN TRANSACTIONS OF $batch ROWS
"""
FIND = "MATCH (f:File {id: $id}) RETURN f"


def rows(count):
    """Files of which every fifth holds the four after it; it names itself as the top one."""
    return [
        {
            "id": f"file-{number}",
            "path": f"/reports/{number}",
            "size": str(number * 10),
            "kind": None if number % 7 == 0 else "text/plain",
            "indexed": "2023-02-06T13:48:22.386Z",
            "about": None if number % 3 == 0 else {"saved": f"2020-01-{number % 28 + 1:02}T00:00:00Z", "title": "T"},
            "top": f"file-{number // 5 * 5}",
        }
        for number in range(count)
    ]


@pytest.mark.parametrize("batch", [1, 7, 40, 1000])
def test_batches_of_any_size_make_the_same_graph(migrated, batch):
    assert created(migrated.run(IMPORT, rows=rows(40), batch=batch)) == (40, 32)
    assert migrated.run("MATCH (f:File) RETURN count(*)").single()[0] == 40
    assert sorted(migrated.run("MATCH (f:File) RETURN collect(f.id)").single()[0]) == sorted(
        row["id"] for row in rows(40)
    )
    tops = migrated.run("MATCH (f:File)-[:PART_OF]->(top) RETURN top.id AS top, count(f) AS files").data()
    assert sorted((one["top"], one["files"]) for one in tops) == sorted(
        (f"file-{number}", 4) for number in range(0, 40, 5)
    )


def test_values_are_kept_and_null_stays_null(migrated):
    migrated.run(IMPORT, rows=rows(10), batch=3).consume()
    file = migrated.run(FIND, id="file-4").single()["f"]
    assert (file["path"], file["size"], file["kind"], file["title"]) == ("/reports/4", 40, "text/plain", "T")
    indexed = datetime.datetime(2023, 2, 6, 13, 48, 22, 386000, datetime.timezone.utc)
    assert file["indexed"].to_native() == indexed
    assert file["modified"].to_native() == datetime.datetime(2020, 1, 5, tzinfo=datetime.timezone.utc)
    assert set(migrated.run(FIND, id="file-0").single()["f"]) == {"id", "path", "size", "indexed"}


def test_the_top_file_may_come_later(migrated):
    later = list(reversed(rows(10)))
    assert created(migrated.run(IMPORT, rows=later, batch=2)) == (10, 8)


def test_a_second_import_changes_nothing(migrated):
    migrated.run(IMPORT, rows=rows(40), batch=7).consume()
    before = graph(migrated)
    assert created(migrated.run(IMPORT, rows=rows(40), batch=11)) == (0, 0)
    assert graph(migrated) == before


def test_a_second_import_changes_what_differs_and_deletes_nothing(migrated):
    migrated.run(IMPORT, rows=rows(40), batch=7).consume()
    before = graph(migrated)
    again = rows(43)[10:]
    again[5]["path"] = "/moved"
    again[6]["kind"] = "text/html"
    counters = migrated.run(IMPORT, rows=again, batch=10).consume().counters
    assert (counters.nodes_created, counters.relationships_created) == (3, 2)
    assert (counters.nodes_deleted, counters.relationships_deleted) == (0, 0)
    after = graph(migrated)
    assert len(set(before[0]) - set(after[0])) == 2 and set(before[1]) <= set(after[1])
    assert migrated.run(FIND, id="file-15").single()["f"]["path"] == "/moved"
    assert migrated.run(FIND, id="file-16").single()["f"]["kind"] == "text/html"
    assert migrated.run(FIND, id="file-3").single()["f"]["path"] == "/reports/3"


def test_a_result_that_nobody_reads_is_done_all_the_same(driver, migrated):
    with driver.session() as importing:
        importing.run(IMPORT, rows=rows(500), batch=50)
    assert migrated.run("MATCH (f:File) RETURN count(*)").single()[0] == 500


def test_batches_before_a_failure_stay(migrated):
    broken = rows(40)
    broken[25]["indexed"] = "yesterday"
    with pytest.raises(exceptions.ClientError):
        migrated.run(IMPORT, rows=broken, batch=10).consume()
    assert migrated.run("MATCH (f:File) RETURN count(*)").single()[0] == 20
