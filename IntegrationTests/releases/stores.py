"""Stores, the directories of a cluster, and backups, as a release left them."""

import json
import os

from faults.checks import settle
from faults.cluster import Cluster, NotInTime

from .common import Server, ask, run

# With what the release's own server ran when it wrote the store.
SETTINGS = ("node_auto_indexing=true", "node_keys_indexable=name")
ONE_MORE = {
    "name": "a write",
    "query": "CYPHER 9 CREATE (n {later: 1}) RETURN n.later",
    "status": 200,
    "answer": {"data": [[1]]},
}
IS_THERE = {
    "name": "the write is there",
    "query": "CYPHER 9 MATCH (n {later: 1}) RETURN count(*)",
    "status": 200,
    "answer": {"data": [[1]]},
}


def store(case, file):
    """Answers all questions, takes writes, is sound, and does so again after an orderly stop."""
    store, questions = case.release.unpack(file, case.directory), case.release.json("queries.json")
    found = []
    run(case.program, "log", "dump", store)
    run(case.program, "check", store)
    before = None
    for when in ("first", "second"):
        with Server(case.program, store, *SETTINGS) as server:
            answered = ask(server.client, questions)
            answered += ask(server.client, case.release.json("writes.json"))
            answered += [text + ", after the writes" for text in ask(server.client, questions)]
        found += [f"opened the {when} time: {text}" for text in answered]
        report = json.loads(run(case.program, "check", store, "--json"))
        counts = (report["nodes"], report["relationships"])
        if before not in (None, counts):
            found.append(f"{counts} nodes and relationships, {before} before")
        before = counts
    return found


def backup(case, file):
    """Sound, restored, opened, and gone on from."""
    found = []
    kept = case.release.unpack(file, case.directory)
    questions = case.release.json("queries.json") + case.release.json("backup-queries.json")
    run(case.program, "check", kept)
    restored = os.path.join(case.directory, "restored.db")
    run(case.program, "restore", "--from", kept, "--to", restored)
    with Server(case.program, restored, *SETTINGS) as server:
        found += ask(server.client, questions + [ONE_MORE])
        run(case.program, "backup", "-incremental", "-from", "single://" + server.backup_address, "-to", kept)
    again = os.path.join(case.directory, "again.db")
    run(case.program, "restore", "--from", kept, "--to", again)
    with Server(case.program, again, *SETTINGS) as server:
        found += ["after a further incremental backup: " + text for text in ask(server.client, questions + [IS_THERE])]
    return found


def cluster(case):
    """Members that were killed at the same moment go on as one cluster, with all that it had acknowledged."""
    found = []
    directory = case.release.unpack("cluster-after-kill.tar.xz", case.directory)
    count = sum(name.startswith("member") for name in os.listdir(directory))
    questions = case.release.json("cluster-queries.json")
    case.network.reset()
    members = Cluster(directory, case.program, case.network, count)
    try:
        members.start()
        found += _ask_everybody(members, questions)
        client = members.wait_for_master().client()
        found += ask(client, [ONE_MORE])
        client.close()
        found += _ask_everybody(members, questions + [IS_THERE])
        late = members.stop()
        found += [f"{name} did not stop within 20 s of TERM" for name in late]
        for member in members.members:
            run(case.program, "check", member.store)
    except NotInTime as error:
        raise NotInTime(
            f"{error}; " + "; ".join(f"{member.name}: {member.log_lines()[-3:]}" for member in members.members)
        ) from None
    finally:
        members.close(keep=True)
    return found


def _ask_everybody(cluster, questions):
    settle(cluster)
    found = []
    for member in cluster.members:
        client = member.client()
        found += [f"{member.name}: {text}" for text in ask(client, questions)]
        client.close()
    return found
