"""Servers and clusters with several databases, users and roles, and their backups, as a release left them."""

import functools
import json
import os
import subprocess

from harness import Instance, Members, basic, until
from harness.bolt import FAILURE, PULL, RECORD, RUN, BoltClient, message, messages, unpack

from .common import run
from .upgrade import old_program

QUESTIONS = "databases-queries.json"
KILLED = "databases-after-kill.tar.xz"
WITHOUT_HTTPS = {"org.neo4j.server.webserver.https.enabled": "false"}


class _Refusal(Exception):
    """Has the last word of the code."""


class _Client(BoltClient):
    """For one question. A refused login is an answer too."""

    def rows(self, data):
        for tag, body in messages(data):
            if tag == FAILURE:
                self.socket.close()
                raise _Refusal(unpack(body, 2)[0]["code"].rpartition(".")[2])
        return [unpack(body, 2)[0] for tag, body in messages(data) if tag == RECORD]


def _answer(server, question):
    options = {"db": question["database"], "imp_user": question.get("impersonate")}
    try:
        client = _Client("127.0.0.1", server.bolt, (question["user"], question["password"]))
        with client.socket:
            request = message(RUN, question["query"], {}, options) + message(PULL, {"n": -1})
            return client.rows(client.exchange(request, 2))
    except _Refusal as refusal:
        return str(refusal)


def _ask(case, server, kinds):
    """Some questions are `only` for stores that were killed, or only for the cluster among them."""
    found = []
    for question in case.release.json(QUESTIONS)["questions"]:
        if question.get("only") not in (None, *kinds):
            continue
        given = json.dumps(_answer(server, question))
        right = json.dumps(question.get("error", question.get("rows")))
        if given != right:
            found.append(f"{question['user']}: {question['query']}: {given[:300]} in place of {right[:300]}")
    return found


def _settings(case):
    return case.release.json(QUESTIONS)["settings"] | WITHOUT_HTTPS


def _operator(case):
    """A question that has an administrator's login."""
    return case.release.json(QUESTIONS)["questions"][0]


def server(case, file):
    with Instance(case.program, case.release.unpack(file, case.directory), _settings(case)) as instance:
        return _ask(case, instance, ["stores"])


def way_back(case, file):
    """The release serves the installation again after this build has had it."""
    instance = Instance(case.program, case.release.unpack(file, case.directory), _settings(case))
    operator = _operator(case)
    with instance:
        for database in ["neo4j", "sales"]:
            for text in ["CREATE (n:Passing) DELETE n", "CALL db.checkpoint()"]:
                answer = _answer(instance, operator | {"database": database, "query": text})
                assert isinstance(answer, list), answer
    instance.program = old_program(case)
    with instance:
        return _ask(case, instance, ["stores"])


def backup(case, file):
    instance = Instance(case.program, os.path.join(case.directory, "restored"), _settings(case))
    kept = case.release.unpack(file, case.directory)
    run(case.program, "restore", "--all-databases", "--from", kept, "--to", instance.store)
    with instance:
        return _ask(case, instance, [])


def backup_from_members(case):
    """This build's tool learns how far the release's members are with a created database, which is behind the default one."""
    with Members(old_program(case), case.directory, WITHOUT_HTTPS) as members:
        client = members.master().connect()
        client.rows("CREATE DATABASE sales")
        for text in ["USE sales CREATE ()"] + ["CREATE ()"] * 5:
            client.rows(text)
        source = "ha://" + ",".join(f"127.0.0.1:{member.backup}" for member in members)
        words = ["--full", "--database", "sales", "--json", "--from", source, "--to", f"{case.directory}/sales"]
        made = subprocess.run([case.program, "backup", *words], capture_output=True, text=True, timeout=120)
    if made.returncode != 0 or "no member has" in made.stderr:
        return [made.stderr]
    summary = json.loads(made.stdout)
    return [] if summary["nodes"] == 1 and summary["omits_users"] else [made.stdout]


def cluster(case, file):
    directory = case.release.unpack(file, case.directory)
    secret = os.path.join(directory, "cluster.secret")
    with open(secret, "w") as output:
        output.write(os.urandom(24).hex())
    members = Members(case.program, directory, _settings(case) | {"martlet.security.secret_file": secret})
    operator = _operator(case)
    for member in members:
        member.connect = functools.partial(member.connect, basic(operator["user"], operator["password"]))

    def status(member):
        return json.loads(member.connect().ask("/hastatus")[1])

    with members:
        until("every database counts on every member", lambda: not any(status(one)["problem"] for one in members))
        found = _ask(case, members.slave(), ["stores", "cluster"])
        versions = {status(member)["cluster_version"] for member in members}
        return found + ([] if versions == {6} else [f"the cluster has gone from version 6 to {versions}"])
