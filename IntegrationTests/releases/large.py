"""A store and a backup that are large enough for deltas and typed columns, with indexes of every kind."""

import json
import os
import shutil
from typing import Any

from harness import until
from harness.bolt import BoltClient, BoltError

from .common import Failed, Server, run

STORE, BACKUP, QUERIES = "large-store", "large-backup", "large-queries.json"
# These touch a fiftieth of the nodes, and change no answer.
CHANGE = "MATCH (n:Doc) WHERE n.k % 50 = 1 SET n.revision = coalesce(n.revision, 0) + 1"
CHECKPOINT = "CALL db.checkpoint()"


def _rows(server: Server, statement: str) -> list[Any]:
    host, port = server.bolt_address.split(":")
    client = BoltClient(host, int(port))
    with client.socket:
        return client.rows(client.ask(statement, {}))


def _ask(case: Any, server: Server, when: str, questions: str = QUERIES) -> list[str]:
    found = []
    for question in case.release.json(questions):
        try:
            given = json.dumps(_rows(server, question["query"]))
        except BoltError as error:
            given = str(error)
        if given != json.dumps(question["rows"]):
            found.append(f"{when}: {question['query']}: {given[:300]} in place of {json.dumps(question['rows'])[:300]}")
    return found


def _await_other_analyzers(case: Any, server: Server) -> None:
    """An index may be built anew for one reason: the stemmer or the Unicode tables here are not those of the release."""
    for [name] in _rows(server, "SHOW INDEXES YIELD name, state WHERE state = 'POPULATING' RETURN name"):
        _rows(server, f"CALL db.awaitIndex('{name}')")
        reason = f'rebuilds the full-text index "{name}": it was built with another stemmer or Unicode version'
        until(f"the log says why {name} was built anew", lambda: reason in server.log(), 30)
        case.note = "after a rebuild of its full-text indexes"


def _check(case: Any, store: str, file: str) -> list[str]:
    """The answers stay when this build has put files of its own on top of the release's.

    The questions for NAME-store and NAME-backup are in NAME-queries.json.
    """
    questions = file.partition("-")[0] + "-queries.json"
    run(case.program, "check", store)
    with Server(case.program, store) as server:
        _await_other_analyzers(case, server)
        found = _ask(case, server, "as it was", questions)
        _rows(server, CHANGE)
        _rows(server, CHECKPOINT)
    with Server(case.program, store) as server:
        found += _ask(case, server, "after a checkpoint", questions)
    run(case.program, "check", store)
    return found


def store(case: Any, file: str) -> list[str]:
    return _check(case, case.release.unpack(file, case.directory), file)


def backup(case: Any, file: str) -> list[str]:
    restored = os.path.join(case.directory, "restored.db")
    run(case.program, "restore", "--from", case.release.unpack(file, case.directory), "--to", restored)
    return _check(case, restored, file)


def record(case: Any, to: str) -> list[str]:
    """Continues the earlier release's store with deltas and a log of this program. Returns the directories to keep."""
    if not os.path.exists(case.release.path(QUERIES)):
        return []
    shutil.copy(case.release.path(QUERIES), to)
    store = case.release.unpack(STORE + ".tar.xz", case.directory)
    backup = os.path.join(case.directory, BACKUP)
    server = Server(case.program, store)
    try:
        source = "single://" + server.backup_address
        _rows(server, CHANGE)
        _rows(server, CHECKPOINT)
        run(case.program, "backup", "-full", "-from", source, "-to", backup)
        wrong = _ask(case, server, "the large store")
        _rows(server, CHANGE)
        run(case.program, "backup", "-incremental", "-from", source, "-to", backup)
    finally:
        server.kill()
    if wrong:
        raise Failed("the program does not answer as the earlier release: " + "\n".join(wrong))
    return [store, backup]
