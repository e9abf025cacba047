"""Sends the request of a step, and checks the response."""

import json
from urllib.parse import urljoin

from verdicts import Failed, short

from .templates import MISSING, Mismatch, expect

REDIRECTIONS = (301, 302, 303, 307, 308)
MOST_REDIRECTIONS = 10


def send(client, request, bindings):
    address = bindings.fill(request["path"])
    headers = {"Accept": "*/*"} | bindings.fill_json(request.get("headers", {}))
    response = client.send(request["method"], address, headers, body_of(request, bindings))
    for _ in range(MOST_REDIRECTIONS if request.get("follow") else 0):
        if response.status in REDIRECTIONS:
            address = urljoin(address, response.headers["Location"])
            response = client.send("GET", address, headers)
    return response


def body_of(request, bindings):
    match request:
        case {"body": {"$raw": text}}:
            return bindings.fill(text).encode()
        case {"body": value}:
            return json.dumps(bindings.fill_json(value), ensure_ascii=False).encode()
    return None


def expect_response(wanted, response, bindings):
    if "status" in wanted:
        statuses = wanted["status"] if isinstance(wanted["status"], list) else [wanted["status"]]
        expect_status(statuses, response)
    for name, template in wanted.get("headers", {}).items():
        expect_header(name, template, response, bindings)
    if "text" in wanted:
        expect(wanted["text"], response.text, "text", bindings)
    if "body" in wanted:
        expect(wanted["body"], strict_json(response), "body", bindings)
    elif response.status == 204 and response.content:
        raise Mismatch("body", MISSING, response.text)


def expect_status(statuses, response):
    if response.status not in statuses:
        raise Failed(f"expected the status {statuses}, not {response.status} {short(response.text, 200)}")


def expect_header(name, template, response, bindings):
    values = response.headers.get_all(name)
    value = ", ".join(values) if values else MISSING
    if template == {"$body_bytes": True}:
        template = str(len(response.content))
    if name.lower() != "content-type" or not isinstance(template, str) or value is MISSING:
        expect(template, value, name, bindings)
    elif media_type(template) != media_type(value):
        raise Mismatch(name, template, value)


def media_type(text):
    """The type and the set of its parameters, whatever their case, spaces and quotes."""
    name, *parameters = text.lower().replace('"', "").replace(" ", "").split(";")
    return name, set(parameters) - {""}


def strict_json(response):
    """Refuses what Python's parser lets pass: a key that comes twice, NaN and Infinity."""

    def make_object(pairs):
        fields = dict(pairs)
        if len(fields) < len(pairs):
            raise ValueError("an object has a key twice")
        return fields

    def refuse_constant(name):
        raise ValueError(f"{name} is not JSON")

    try:
        return json.loads(response.content.decode(), object_pairs_hook=make_object, parse_constant=refuse_constant)
    except ValueError as error:
        raise Failed(f"the body is not JSON ({error}): {short(response.text, 200)}") from error
