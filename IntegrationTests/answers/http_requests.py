"""Plays scenarios of HTTP requests. `{tx}` and `{bookmark}` in a request are those that the scenario got last."""

import contextlib
import http.client
import json

import fields
from connection import PATIENCE_SECONDS
from http_responses import RECORD_SEPARATOR, is_refusal, is_sequence, neutral, parsed

NO_TRANSACTION = "0"


class RequestPlayer:
    def __init__(self, server, session, header):
        self.port = server.http
        self.session = session
        self.graph = header["graph"]

    def differences(self, scenario):
        for number, (step, found) in enumerate(zip(scenario["steps"], self.play(scenario)), 1):
            yield from fields.compare(f"step {number}, {step['path']}", step["answer"], found, is_refusal)

    def play(self, scenario):
        self.session.ask("MATCH (n) DETACH DELETE n")
        self.session.ask(self.graph)
        client = Client(self.port)
        answers = [client.ask(step) for step in scenario["steps"]]
        client.roll_back()
        if scenario.get("schema"):
            self.session.wipe()
        return answers


class Client:
    def __init__(self, port):
        self.port = port
        self.transaction = NO_TRANSACTION
        self.bookmark = ""

    def ask(self, step):
        response, text = self.send(step)
        answer = {"status": response.status}
        if text:
            media_type = response.getheader("Content-Type", "").split(";")[0].replace(".v1.0", "")
            body = parsed(text, media_type)
            answer |= {"type": media_type, "body": neutral(body)}
            if is_sequence(media_type):
                answer["separator"] = "RS" if text.startswith(RECORD_SEPARATOR) else "LF"
            # The root's `transaction` is a template of addresses.
            if isinstance(body, dict) and step["path"] != "/":
                self.remember(body)
        location = response.getheader("Location")
        if response.status == 201 and location:
            answer["location"] = neutral(location)
            self.transaction = location.rpartition("/")[2]
        return {key: value for key, value in answer.items() if key not in step.get("ignore", ())}

    def send(self, step):
        text = json.dumps(step["body"]) if "body" in step else step.get("text")
        headers = {"Accept": "application/json"}
        if text is not None:
            headers["Content-Type"] = "application/json"
        headers |= step.get("headers", {})
        headers = {name: self.filled(value) for name, value in headers.items() if value}
        body = text and self.filled(text).encode()
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE_SECONDS)
        with contextlib.closing(connection):
            connection.request(step.get("method", "POST"), self.filled(step["path"]), body, headers)
            response = connection.getresponse()
            return response, response.read().decode(errors="replace")

    def filled(self, text):
        return text.replace("{tx}", self.transaction).replace("{bookmark}", self.bookmark)

    def remember(self, body):
        if bookmarks := body.get("bookmarks") or body.get("lastBookmarks"):
            self.bookmark = bookmarks[0]
        self.transaction = str(body.get("transaction", {}).get("id", self.transaction))

    def roll_back(self):
        """Ends the transaction that the scenario may have left open, at either interface."""
        if self.transaction != NO_TRANSACTION:
            self.send({"method": "DELETE", "path": "/db/neo4j/tx/{tx}"})
            self.send({"method": "DELETE", "path": "/db/neo4j/query/v2/tx/{tx}"})
