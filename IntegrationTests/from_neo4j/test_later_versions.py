"""Published stores and dumps of Neo4j 2 to 5."""

import gzip
import io
import resource
import tarfile

import pytest
from conftest import Import, content, published


def imported(name, tmp_path):
    return Import(tmp_path, "--neo4j", published(name, tmp_path))


@pytest.mark.parametrize(
    "names, counts",
    [
        (["movies-35.dump", "movies-40.dump", "movies-50.dump"], (171, 253)),
        (["northwind-43.dump", "northwind-50.dump"], (1035, 3139)),
        (["0.A.3", "0.A.6"], (174, 254)),
    ],
)
def test_versions_of_one_data_set_are_equal(names, counts, tmp_path):
    contents = []
    for name in names:
        done = imported(name, tmp_path)
        assert done.counts == counts
        with done.served() as server:
            contents.append(content(server))
    assert all(other == contents[0] for other in contents)


def test_points_times_and_schema(tmp_path):
    done = imported("fincen-50.dump", tmp_path)
    assert done.counts == (7524, 40835) and done.report["labels"]["Filing"] == 4507
    with done.served() as server:
        assert (
            server.ask("MATCH (f:Filing) WHERE f.begin <= f.end AND f.begin.year > 1990 RETURN count(f)")[0][0] > 4400
        )
        ((latitude,),) = server.ask("MATCH (c:Country {code: 'CHE'}) RETURN c.location.latitude")
        assert 45 < latitude < 48
        rules = server.ask("SHOW INDEXES YIELD state")
        assert rules == [["ONLINE"]] * len(done.report["schema"]) != []


@pytest.mark.parametrize("name, counts", [("cyber-ad-44.dump", (953, 4728)), ("SF4.0.0", (110, 0))])
def test_counts(name, counts, tmp_path):
    done = imported(name, tmp_path)
    assert done.counts == counts
    done.check()


@pytest.mark.parametrize("name", ["0.A.1", "0.A.3", "0.A.6", "0.A.9"])
def test_stores_of_versions_2_and_3(name, tmp_path):
    store = published(name, tmp_path)
    node, relationship = {"0.A.1": (14, 33)}.get(name, (15, 34))

    def in_use(file, length):
        records = (
            (store / f"neostore.{file}.db").read_bytes().partition(file[:-5].capitalize().encode() + b"Store v0")[0]
        )
        return sum(flags & 1 for flags in records[::length])

    done = Import(tmp_path, "--neo4j", store)
    assert done.counts == (in_use("nodestore", node), in_use("relationshipstore", relationship))
    done.check()


def test_stores_that_were_not_shut_down_are_refused(tmp_path):
    assert "start it once" in imported("0.A.5-crashed", tmp_path).error
    store = published("0.A.9", tmp_path)
    with open(store / "neostore.transaction.db.3", "ab") as log:
        log.write(bytes(30))
    assert "checkpoint" in Import(tmp_path, "--neo4j", store).error
    store = published("SF4.0.0", tmp_path)
    assert Import(tmp_path, "--neo4j", ".", cwd=store / "data/databases/neo4j").report
    with open(store / "data/transactions/neo4j/neostore.transaction.db.0", "r+b") as log:
        log.seek(0xAED5)
        log.write(b"\1")
    assert "checkpoint" in Import(tmp_path, "--neo4j", store).error
    assert Import(tmp_path, "--neo4j", store, "--database", "system").report


def test_a_dump_costs_no_room_for_its_log_and_makes_no_paths_of_its_names(tmp_path):
    store = published("SF4.0.0", tmp_path) / "data/databases/neo4j"
    with open(tmp_path / "a.dump", "wb") as dump:
        dump.write(b"DGV1")
        with gzip.open(dump, "wb", 1) as packed, tarfile.open(fileobj=packed, mode="w|") as archive:
            archive.add(store, ".")
            for name, length in [("./neostore.transaction.db.0", 256 << 20), ("../../../escaped", 1)]:
                entry = tarfile.TarInfo(name)
                entry.size = length
                archive.addfile(entry, io.BytesIO(bytes(length)))
    small_files = lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (16 << 20, 16 << 20))
    done = Import(tmp_path, "--neo4j", tmp_path / "a.dump", preexec_fn=small_files)
    assert done.counts == (110, 0) and not list(tmp_path.rglob("escaped"))
