"""Plays scenarios of Bolt's messages, and compares the metadata of the replies."""

import contextlib

import fields
from connection import AGENT, NO_LOGIN, Connection
from fields import placeholder
from harness.bolt import FAILURE, IGNORED, SUCCESS, message

TAGS = {
    "HELLO": 0x01,
    "RESET": 0x0F,
    "RUN": 0x10,
    "BEGIN": 0x11,
    "COMMIT": 0x12,
    "ROLLBACK": 0x13,
    "DISCARD": 0x2F,
    "PULL": 0x3F,
    "TELEMETRY": 0x54,
    "ROUTE": 0x66,
    "LOGON": 0x6A,
    "LOGOFF": 0x6B,
}
REPLIES = {SUCCESS: "SUCCESS", IGNORED: "IGNORED", FAILURE: "FAILURE"}
ONLY_TYPE_COUNTS = {
    *"t_first t_last qid bookmark connection_id server ttl addresses hints advertised_address".split(),
    *"message title description status_description".split(),
}
FIELDS_OF_OPERATORS = {
    *"operatorType identifiers children args rows dbHits pageCacheHits pageCacheMisses".split(),
    *"EstimatedRows planner runtime version string-representation Details".split(),
}
NOT_COMPARED = {"_status_parameters", "_position", "position"}


class MessagePlayer:
    def __init__(self, server, session, header):
        self.port = server.bolt
        self.session = session
        self.graph = header["graph"]
        self.is_loaded = False

    def differences(self, scenario):
        for number, (step, found) in enumerate(zip(scenario["steps"], self.play(scenario)), 1):
            yield from fields.compare(f"step {number}, {step['send']}", step["answer"], found, is_refusal)

    def play(self, scenario):
        if scenario.get("writes") or not self.is_loaded:
            self.session.wipe()
            self.session.ask(self.graph)
        self.is_loaded = not scenario.get("writes")
        answers = []
        # To close the connection is an answer, too.
        with Connection(self.port) as connection, contextlib.suppress(ConnectionError):
            greet(connection, scenario)
            for step in scenario["steps"]:
                answer = ask(connection, *step["send"])
                # Whether RUN or PULL tells of a failure is the server's own matter.
                if step["send"][0] == "PULL" and is_refusal(answer):
                    answers[-1] = answer | {"records": 0}
                    answer = {"reply": "IGNORED", "records": 0}
                answers.append(answer)
            ask(connection, "RESET")
        return answers + [{"reply": "closed"}] * (len(scenario["steps"]) - len(answers))


def greet(connection, scenario):
    version = tuple(map(int, scenario["version"].split(".")))
    connection.agree_on(*version)
    if scenario["steps"][0]["send"][0] == "HELLO":
        return
    hello = AGENT | scenario.get("hello", {})
    if version < (5, 1):
        ask(connection, "HELLO", hello | NO_LOGIN)
    else:
        ask(connection, "HELLO", hello)
        ask(connection, "LOGON", NO_LOGIN)


def ask(connection, name, *arguments):
    connection.send(message(TAGS[name], *arguments))
    rows, tag, metadata = connection.response()
    return {"reply": REPLIES[tag], "records": len(rows)} | neutral(metadata)


def is_refusal(answer):
    return answer["reply"] in ("FAILURE", "closed")


def neutral(value, key=None):
    """Metadata in the form of the recording."""
    if key in ONLY_TYPE_COUNTS:
        return placeholder(value)
    if key in ("plan", "profile"):
        return form_of_operator(value)
    if isinstance(value, dict):
        return {name: neutral(item, name) for name, item in value.items() if name not in NOT_COMPARED}
    if isinstance(value, list):
        items = [neutral(item) for item in value]
        return sorted(items, key=lambda server: server["role"]) if key == "servers" else items
    return value


def form_of_operator(operator):
    form = {}
    for name in operator.keys() & FIELDS_OF_OPERATORS:
        form[name] = form_of_operator(operator[name]) if name == "args" else placeholder(operator[name])
    return form
