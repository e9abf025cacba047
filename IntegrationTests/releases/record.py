"""Makes the directory of a new release: what its program writes and offers, for the questions of an earlier one."""

import json
import lzma
import os
import re
import shutil
import tarfile

from faults.checks import settle
from faults.cluster import Cluster, wait_until
from harness import ROOT, environments, wheel

from . import accounts, bolt, bucket, exports, interfaces, large, library
from .common import Failed, Server, ask, run
from .stores import SETTINGS

COPIED = ("queries.json", "writes.json", "backup-queries.json", "cluster-queries.json", "fill.json")
EARLY = "martlet.checkpoint.threshold=1"
# A recorded export has what fill.json and writes.json have left in its store, and they are about to run again.
WITHOUT_EARLIER_FILLING = {
    "name": "the graph before it was filled",
    "query": "CYPHER 9 MATCH (n) WHERE n:Once OR n.indexed IS NOT NULL OR (n)-[:INDEXED]-() DETACH DELETE n",
    "status": 200,
}


def record(case, to):
    """`case` has the earlier release; `to` is the new directory."""
    if case.modules is None:
        raise Failed("the modules of the program's build are needed: name them with --modules")
    os.makedirs(to)
    for name in COPIED:
        shutil.copy(case.release.path(name), to)
    _interfaces(case, to)
    _stores(case, to)
    for directory in large.record(case, to):
        _pack(to, directory)
    _services(case, to)
    _cluster(case, to)
    _library(case, to)
    _python_and_c(to)
    # As it is installed: its symbols are of no use here, and most of it.
    program = os.path.join(case.directory, "martlet")
    run("strip", "-o", program, case.program)
    with open(program, "rb") as source, lzma.open(os.path.join(to, "martlet.xz"), "wb") as target:
        shutil.copyfileobj(source, target)


def _write(to, name, text):
    with open(os.path.join(to, name), "w") as file:
        file.write(text)


def _pack(to, directory, name=None):
    """Packs a directory, under another name if one is given."""
    name = name or os.path.basename(directory)
    with tarfile.open(os.path.join(to, name + ".tar.xz"), "w:xz") as archive:
        archive.add(directory, name)


def _interfaces(case, to):
    pages, waiting = [], [[]]
    while waiting:
        words = waiting.pop(0)
        page = run(case.program, *words, "--help")
        pages.append(f"=== martlet {' '.join(words)} --help\n{page}\n")
        waiting += [words + [name] for name in sorted(interfaces.Command(page).subcommands)]
    _write(to, "version.txt", run(case.program, "--version").split()[0] + "\n")
    _write(to, "help.txt", "".join(pages))
    _write(to, "configuration.txt", run(case.program, "server", "config", "--dump"))
    with Server(case.program, os.path.join(case.directory, "new.db")) as server:
        for name, path in interfaces.ANSWERS.items():
            _write(to, name, server.get(path).body.decode())
        types = re.findall(r"^# TYPE .*\n", server.get("/metrics").body.decode(), re.M)
        _write(to, "metrics.txt", "".join(types))


def _stores(case, to):
    """The graph of the earlier release: its statements, and what no export has."""
    store = os.path.join(case.directory, "store")
    questions = case.release.json("queries.json")
    server = Server(case.program, store, *SETTINGS)
    wrong = ask(server.client, [exports.EMPTY]) + exports.run_statements(server, case.release.path("graph.cypher.gz"))
    wrong += ask(server.client, [WITHOUT_EARLIER_FILLING] + case.release.json("fill.json") + questions)
    backup = os.path.join(case.directory, "backup-with-incremental")
    _backup(case, server, "-full", backup)
    wrong += ask(server.client, case.release.json("writes.json"))
    _backup(case, server, "-incremental", backup)
    server.kill()
    _pack(to, backup)
    _pack(to, store, "store-after-kill")
    with Server(case.program, store, *SETTINGS) as server:
        wrong += ask(server.client, questions)
    _pack(to, store, "store-after-stop")
    _exports(case, to, store)
    with Server(case.program, store, *SETTINGS, EARLY) as server:
        wait_until("a checkpoint has everything", server.is_checkpointed)
    server = Server(case.program, store, *SETTINGS)
    backup = os.path.join(case.directory, "backup-after-checkpoint")
    _backup(case, server, "-full", backup)
    wrong += ask(server.client, case.release.json("writes.json"))
    _backup(case, server, "-incremental", backup)
    server.kill()
    _pack(to, backup)
    _pack(to, store, "store-after-checkpoint")
    if wrong:
        raise Failed("the program does not answer as the earlier release: " + "\n".join(wrong))


def _backup(case, server, kind, to):
    run(case.program, "backup", kind, "-from", "single://" + server.backup_address, "-to", to)


def _services(case, to):
    _pack(to, accounts.record(case))
    _pack(to, bucket.record(case))
    _write(to, bolt.NAME, json.dumps(bolt.responses(case), indent=1, ensure_ascii=False) + "\n")


def _exports(case, to, store):
    for name, form in (("graph.jsonl.gz", "jsonl"), ("graph.cypher.gz", "cypher")):
        run(case.program, "export", "--store", store, "--format", form, "--gzip", "--to", os.path.join(to, name))
    directory = os.path.join(case.directory, "export-csv")
    run(case.program, "export", "--store", store, "--format", "csv", "--to", directory)
    _pack(to, directory)


def _cluster(case, to):
    """Three members, killed at the same moment."""
    case.network.reset()
    directory = os.path.join(case.directory, "cluster-after-kill")
    os.makedirs(directory)
    # Without the keys that HTTPS makes for itself.
    cluster = Cluster(
        directory, case.program, case.network, settings={"org.neo4j.server.webserver.https.enabled": "false"}
    )
    try:
        cluster.start()
        client = cluster.wait_for_master().client()
        for row in case.release.json("cluster-queries.json")[0]["answer"]["data"]:
            client.cypher(f"CYPHER 9 CREATE (n {{no: {row[0]}}})")
        client.close()
        settle(cluster)
    finally:
        cluster.close(keep=True)
    for name in os.listdir(directory):
        path = os.path.join(directory, name)
        if not os.path.isdir(path):
            os.remove(path)
    _pack(to, directory)


def _python_and_c(to):
    """IntegrationTests/python/test_released.py compares these."""
    shutil.copy(f"{ROOT}/Sources/Server/CHeader/martlet.h", to)
    script = f"{ROOT}/IntegrationTests/python/public_api.py"
    with wheel.installed("python"):
        _write(to, "python-api.json", run(environments.python_for("python"), script))


def _library(case, to):
    """Of the modules that the earlier release had."""
    before = case.release.unpack("swift-api.tar.xz", os.path.join(case.directory, "before"))
    with tarfile.open(os.path.join(to, "swift-api.tar.xz"), "w:xz") as archive:
        for name in sorted(os.listdir(os.path.dirname(before))):
            path = os.path.join(case.directory, name)
            library.dump(name[len("api-") : -len(".json")], case.modules, path)
            archive.add(path, name)
