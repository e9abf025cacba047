"""Backups in a bucket, and what may go wrong there."""

import concurrent.futures
import hashlib
import hmac
import os
import shutil
import ssl
import subprocess
import threading
import time
import urllib.parse

import pytest
from conftest import Backups, ask
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from harness import PROGRAM, Instance, until

PREFIX = "a b&ü/graph/"


@pytest.fixture
def server(tmp_path, bucket):
    """Its graph has a segment of three parts."""
    (tmp_path / "nodes.csv").write_text("text\n" + "".join(f"planted {os.urandom(10_000).hex()}\n" for _ in range(900)))
    words = [PROGRAM, "import", "--into", tmp_path / "graph.db", "--nodes", tmp_path / "nodes.csv"]
    subprocess.run(words, check=True, capture_output=True)
    with Instance(PROGRAM, str(tmp_path)) as server:
        bucket.source = f"single://127.0.0.1:{server.backup}"
        yield server


def objects(store, below=""):
    return {one.key[len(PREFIX) :]: one for one in store.bucket.objects.filter(Prefix=PREFIX + below)}


def parts_sent(store):
    return [int(request.partition("partNumber=")[2][0]) for request in store.requests if "partNumber=" in request]


def require_whole(bucket, summary):
    assert isinstance(summary, dict), summary
    assert bucket.restore()["graph_checksum"] == summary["graph_checksum"]


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_generations_share_files_and_the_oldest_go(server, bucket, store, tmp_path, is_encrypted):
    bucket.options = bucket.options * is_encrypted
    assert "begin with -full" in bucket.run("--incremental")
    made = []
    for number in range(4):
        server.connect().rows("CREATE (:N)")
        if number == 2:
            shutil.rmtree(tmp_path / "cache")
        made.append(bucket.make(keep=2))
        require_whole(bucket, made[-1])
    assert [(one["kind"], one.get("transactions")) for one in made] == [("full", None)] + [("incremental", 1)] * 3
    assert parts_sent(store) == [1, 2, 3]
    assert len(objects(store, "generations/")) == 2 and not objects(store, "locks/")
    # One segment, one manifest, and a log for each.
    assert len(objects(store, "files/")) == 4
    assert "say --keep" in bucket.run("--incremental")
    assert ask(made[2]["directory"], "MATCH (n:N) RETURN count(n)", *bucket.options) == [3]
    assert any(b"planted" in one.get()["Body"].read() for one in objects(store).values()) != is_encrypted


def test_a_single_backup_replaces_itself(server, bucket, store):
    require_whole(bucket, bucket.run("--full"))
    assert "holds a backup already" in bucket.run("--full")
    server.connect().rows("CREATE (:N)")
    require_whole(bucket, bucket.run("--incremental"))
    assert len(objects(store, "generations/")) == 1


def test_keys_and_places_are_checked(server, bucket, store, tmp_path):
    bucket.make()
    key = bytes.fromhex((tmp_path / "key").read_text())
    ((name, index),) = objects(store, "generations/").items()
    sealed, cipher = index.get()["Body"].read(), AESGCM(hmac.digest(key, b"martlet backup content\1", hashlib.sha256))
    assert b"martlet backup 1" in cipher.decrypt(sealed[:12], sealed[12:], f"{name} 0".encode())
    (tmp_path / "key").write_text("ab" * 32)
    assert "another key" in bucket.restore() and "another key" in bucket.run("--full", "--keep", "2")
    (tmp_path / "key").write_text("a password")
    assert "64 hexadecimal digits" in bucket.restore()
    bucket.options = []
    assert "name its key" in bucket.restore()
    bucket.path = f"s3://{store.name}"
    assert "something else than backups" in bucket.run("--full")
    bucket.path = "s3://missing/graph"
    assert "NoSuchBucket" in bucket.run("--full")
    (tmp_path / "credentials").unlink()
    assert "AWS_ACCESS_KEY_ID" in bucket.restore()


def test_an_upload_goes_on_after_its_process_was_killed(server, bucket, store):
    def kill(gate):
        if "partNumber=3" in gate.path:
            process.kill()
            return gate.hang_up()

    store.fault = kill
    process = subprocess.Popen(bucket.words("--full"))
    process.wait()
    assert "holds no backup" in bucket.restore()
    store.fault = lambda gate: False
    require_whole(bucket, bucket.run("--full"))
    assert parts_sent(store) == [1, 2, 3, 3]


def test_a_store_that_is_away_is_waited_for(server, bucket, store):
    def vanish(gate):
        if "uploadId" in gate.path and gate.path not in seen:
            seen.add(gate.path)
            # The request is carried out, and its answer is lost.
            store.is_down = True
            threading.Timer(0.3, setattr, [store, "is_down", False]).start()

    seen, store.fault = set(), vanish
    require_whole(bucket, bucket.run("--full"))
    store.is_down = True
    assert "gave up after 1 s" in bucket.run("--incremental", "--s3-retry-for", "1")


@pytest.mark.parametrize("is_renewed", [False, True])
def test_credentials_expire(server, bucket, store, is_renewed):
    def expire(gate):
        if gate.key == "first" and 2 in parts_sent(store):
            if is_renewed:
                store.log_on("second")
            return gate.refuse(400, "ExpiredToken")

    store.fault = expire
    summary = bucket.run("--full")
    if not is_renewed:
        assert "ExpiredToken" in summary and not objects(store, "generations/")
        store.log_on("second")
        summary = bucket.run("--full")
    require_whole(bucket, summary)


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_a_part_is_damaged(server, bucket, store, is_encrypted):
    def damage(gate):
        if "partNumber=2" in gate.path and parts_sent(store).count(2) <= count:
            gate.body = gate.body[:99] + bytes([gate.body[99] ^ 1]) + gate.body[100:]

    bucket.options, store.fault, count = bucket.options * is_encrypted, damage, 3
    assert "came back damaged" in bucket.run("--full", "--keep", "2") and not objects(store, "generations/")
    count = 4
    require_whole(bucket, bucket.run("--full", "--keep", "2"))

    largest = max(objects(store).values(), key=lambda one: one.size)
    whole = largest.get()["Body"].read()
    for damaged in [whole[:9_000_000] + b"xx" + whole[9_000_002:], whole[:-1]]:
        largest.put(Body=damaged)
        assert "error" in bucket.restore()
    largest.put(Body=whole[::-1])
    require_whole(bucket, bucket.run("--full", "--keep", "2"))


@pytest.mark.parametrize("status, code", [(403, "QuotaExceeded"), (507, "XMinioStorageFull")])
def test_the_bucket_is_full(server, bucket, store, status, code):
    before = bucket.make(keep=1)
    server.connect().rows("CREATE (:N)")
    store.fault = lambda gate: gate.command == "PUT" and gate.body and gate.refuse(status, code)
    assert code in bucket.run("--incremental", "--keep", "1")
    require_whole(bucket, before)
    store.fault = lambda gate: False
    assert bucket.make(keep=1)["transactions"] == 1


def test_two_backups_write_to_one_path(server, bucket, store, tmp_path):
    def hold(gate):
        if "partNumber=2" in gate.path:
            until("the other backups have ended", lambda: refusals)

    store.fault, refusals = hold, []
    with concurrent.futures.ThreadPoolExecutor() as pool:
        first = pool.submit(bucket.make)
        until("the first one uploads", lambda: 2 in parts_sent(store))
        refusals += [bucket.run("--full", "--keep", "1", *more) for more in [[], ["--work-dir", tmp_path / "other"]]]
        require_whole(bucket, first.result())
        assert all("another backup" in refusal for refusal in refusals)
        for _ in range(3):
            server.connect().rows("CREATE (:N)")
            run = lambda name: bucket.run("--incremental", "--keep", "1", "--work-dir", tmp_path / name)
            assert all(isinstance(one, dict) or "another backup" in one for one in pool.map(run, "abc"))
            assert bucket.restore()["consistent"]


def test_the_lock_of_a_dead_writer_ends(server, bucket, store):
    from moto.s3.models import s3_backends

    store.bucket.put_object(Key=PREFIX + "locks/backup.dead")
    assert "its lock ends after" in bucket.run("--full")
    (backend,) = [
        backend for account in s3_backends.values() for backend in account.values() if store.name in backend.buckets
    ]
    lock = backend.buckets[store.name].keys[PREFIX + "locks/backup.dead"]
    lock.last_modified = lock.last_modified.replace(year=2020)
    require_whole(bucket, bucket.run("--full"))
    assert not objects(store, "locks/")


def test_the_log_is_in_the_bucket_within_a_second_and_is_pruned(server, bucket, store, tmp_path):
    bucket.make(keep=1)
    bucket.follow()
    bucket.catch_up(server)
    assert "another follower" in bucket.run("--follow", "--work-dir", tmp_path / "other")
    times, delays = [], []
    for _ in range(7):
        store.requests.clear()
        server.connect().rows("CREATE (:N {text: $long})", long="x" * 200_000)
        start = time.monotonic()
        until("it is sent", lambda: any(request.startswith("PUT") and "/log/" in request for request in store.requests))
        delays.append(time.monotonic() - start)
        times.append(time.strftime("%FT%T", time.gmtime(now := time.time())) + f"{now % 1:.6f}Z"[1:])
        bucket.catch_up(server)
    assert sorted(delays)[3] < 1
    for count in (1, 2, 5):
        assert ask(bucket.path, "MATCH (n:N) RETURN count(n)", "--at", times[count - 1], *bucket.options) == [count]
    assert len(objects(store, "log/")) == 4
    latest = bucket.make(keep=1)
    until("the old log is gone", lambda: len(objects(store, "log/")) == 2)
    require_whole(bucket, latest)


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_a_pipe(server, bucket, key, tmp_path, is_encrypted, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path / "scratch"))
    (tmp_path / "scratch").mkdir()
    pipe = Backups(tmp_path, "-", key * is_encrypted)
    pipe.source = bucket.source
    stream = subprocess.run(pipe.words("--full"), capture_output=True, check=True).stdout
    assert pipe.restore(input=stream)["graph_checksum"] == bucket.make()["graph_checksum"]
    assert (b"planted" in stream) != is_encrypted
    for damaged in [stream[:-1500], stream[: 67 + (8 << 20) + 28], stream[:9999] + b"xx" + stream[10001:], b""]:
        assert "error" in pipe.restore(input=damaged)
    if not is_encrypted:
        (tmp_path / "unpacked").mkdir()
        subprocess.run(["tar", "x", "-C", tmp_path / "unpacked"], input=stream, check=True)
        assert ask(tmp_path / "unpacked", "MATCH (n) RETURN count(n)") == [900]
    with subprocess.Popen(pipe.words("--full"), stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        process.stdout.close()
        assert b"takes no more" in process.stderr.read() and process.wait() == 1
    assert not list((tmp_path / "scratch").iterdir())


def test_https_and_a_bucket_in_the_name_of_the_host(store, tmp_path, monkeypatch):
    words = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=s3 -keyout s3.key -out s3.pem"
    )
    subprocess.run(
        [*words.split(), "-addext", "subjectAltName=IP:127.0.0.1"], cwd=tmp_path, check=True, capture_output=True
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "s3.pem", tmp_path / "s3.key")
    store.gate.socket = context.wrap_socket(store.gate.socket, server_side=True)
    store.fault = lambda gate: gate.refuse(403, "AccessDenied")
    # The bucket and the endpoint make the address 127.0.0.1 together.
    options = [
        "--s3-endpoint",
        f"https://0.0.1:{store.gate.server_port}",
        "--s3-addressing",
        "virtual",
        "--s3-retry-for",
        "0",
    ]
    backups = Backups(tmp_path, "s3://127/graph", options)
    assert "certificate" in backups.restore() and not store.requests
    monkeypatch.setenv("AWS_CA_BUNDLE", str(tmp_path / "s3.pem"))
    assert "AccessDenied" in backups.restore()
    assert store.requests == ["GET /?list-type=2&prefix=graph%2Fformat"]


def test_a_pipe_with_a_work_directory_asks_only_for_what_is_new(server, bucket, tmp_path):
    pipe = Backups(tmp_path, "-")
    pipe.source = bucket.source
    assert "--work-dir" in pipe.run("--incremental")
    for kind in ["--full", "--incremental"]:
        server.connect().rows("CREATE (:N)")
        done = subprocess.run(pipe.words(kind, "--work-dir", tmp_path / "work"), capture_output=True, check=True)
    assert b"1 more than in the backup before" in done.stderr
    assert pipe.restore(input=done.stdout)["nodes"] == 902


def test_a_late_put_does_not_shorten_the_log(server, bucket, store):
    def delay(gate):
        if gate.command == "PUT" and "/log/" in gate.path and not late:
            late.update(Key=urllib.parse.unquote(gate.path).split("/", 2)[2], Body=gate.body)
            return gate.refuse(504, "GatewayTimeout")

    late = {}
    bucket.make()
    bucket.follow()
    bucket.catch_up(server)
    store.fault = delay
    for length in (1, 300_000, 1):
        server.connect().rows("CREATE (:N {text: $long})", long="x" * length)
        last = bucket.catch_up(server)
    store.bucket.put_object(**late)
    assert ask(bucket.path, "MATCH (n:N) RETURN count(n)", "--at", str(last), *bucket.options) == [3]


def test_a_restore_reads_a_log_that_grows(server, bucket, store):
    def append(gate):
        if gate.command == "GET" and "/log/log" in gate.path:
            store.fault = lambda gate: False
            server.connect().rows("CREATE (:N)")
            bucket.catch_up(server)

    bucket.make()
    bucket.follow()
    server.connect().rows("CREATE (:N)")
    last = bucket.catch_up(server)
    store.fault = append
    assert ask(bucket.path, "MATCH (n:N) RETURN count(n)", "--at", str(last), *bucket.options) == [1]


def test_transient_refusals_are_retried(server, bucket, store):
    refusals = [(307, "TemporaryRedirect"), (409, "OperationAborted"), (400, "ThrottlingException")]
    store.fault = lambda gate: gate.command == "PUT" and refusals and gate.refuse(*refusals.pop())
    require_whole(bucket, bucket.run("--full"))
    assert not refusals


def test_no_right_to_list_uploads_is_a_warning(server, bucket, store):
    store.fault = lambda gate: gate.command == "GET" and "uploads" in gate.path and gate.refuse(403, "AccessDenied")
    require_whole(bucket, summary := bucket.run("--full"))
    assert "s3:ListBucketMultipartUploads" in summary["notes"]


def test_all_databases_go_into_one_bucket(bucket, tmp_path):
    with Instance(PROGRAM, str(tmp_path / "server")) as server:
        bucket.source = f"single://127.0.0.1:{server.backup}"
        nightly = bucket.words("--all-databases", "--incremental", "--fallback-full", "--keep", "2")
        for number, statements in enumerate(
            (["CREATE (:Order)"], ["CREATE DATABASE shop", "USE shop CREATE (:Order)"])
        ):
            for text in statements:
                server.connect().rows(text)
            subprocess.run(nightly, check=True)
            restored = Instance(PROGRAM, str(tmp_path / f"restored{number}"))
            words = [PROGRAM, "restore", "--all-databases", "--from", bucket.path, "--to", restored.store]
            subprocess.run([*words, *bucket.options], check=True)
    with restored:
        for name in ("neo4j", "shop"):
            assert restored.connect().rows(f"USE {name} MATCH (n:Order) RETURN count(n)") == [[1]]
