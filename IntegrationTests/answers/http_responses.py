"""Brings an HTTP response into the form of the recording: without addresses, ids, bookmarks, times and messages."""

import json
import re

from fields import placeholder

ONLY_TYPE_COUNTS = {
    "id",
    "elementId",
    "_element_id",
    "_start_node_element_id",
    "_end_node_element_id",
    "startNode",
    "endNode",
    "startNodeElementId",
    "endNodeElementId",
    "message",
    "title",
    "description",
    "neo4j_version",
    "neo4j_edition",
    "resultAvailableAfter",
    "resultConsumedAfter",
}
# Where Jolt's lists for nodes and relationships have ids.
PLACES_OF_IDS = {"()": [0], "->": [0, 1, 3], "<-": [0, 1, 3]}
UNORDERED = {"labels", "_labels", "nodes", "relationships"}
PLANS = {"plan", "queryPlan", "profiledQueryPlan"}
FIELDS_OF_OPERATORS = set(
    "operatorType identifiers children arguments EstimatedRows rows records dbHits DbHits Rows".split()
)
RECORD_SEPARATOR = "\x1e"


def is_sequence(media_type):
    return "jolt" in media_type or "jsonl" in media_type


def parsed(text, media_type):
    try:
        if is_sequence(media_type):
            return [json.loads(line.strip(RECORD_SEPARATOR)) for line in text.split("\n") if line]
        return json.loads(text)
    except ValueError:
        return "not JSON"


def is_refusal(answer):
    body = answer.get("body")
    events = body if isinstance(body, list) else [body]
    return answer.get("status", 0) >= 400 or any(map(tells_of_error, events))


def tells_of_error(event):
    if not isinstance(event, dict):
        return False
    return bool(event.get("errors") or event.get("error")) or event.get("$event") == "Error"


def neutral(value, key=None):
    if isinstance(value, dict):
        return neutral_object(value, key)
    if isinstance(value, list):
        return neutral_list(value, key)
    if key in ONLY_TYPE_COUNTS:
        return placeholder(value)
    if key == "expires":
        without_numbers = re.sub(r"\d+", "0", value)
        return re.sub(r"\b(?!GMT)[A-Z][a-z]{2}\b", "a", without_numbers)
    return neutral_address(value) if isinstance(value, str) else value


def neutral_object(fields, key):
    if key in PLANS:
        return form_of_plan(fields)
    if key == "position":
        return {name: placeholder(value) for name, value in fields.items()}
    return {name: neutral(value, name) for name, value in fields.items()}


def neutral_list(items, key):
    if key in ("bookmarks", "lastBookmarks"):
        return sorted(set(map(placeholder, items)))
    places_of_ids = PLACES_OF_IDS.get(key, ())
    items = [placeholder(item) if place in places_of_ids else neutral(item) for place, item in enumerate(items)]
    if key in UNORDERED:
        items.sort(key=lambda item: json.dumps(item, sort_keys=True))
    return items


def neutral_address(text):
    text = re.sub(r"//(127\.0\.0\.1|localhost):\d+", "//{host}", text)
    if "{host}" not in text:
        return text
    text = re.sub(r"/(node|relationship|tx)/\d+", r"/\1/{id}", text)
    return text.replace("/db/data/", "/db/neo4j/")


def form_of_plan(operator):
    """Only the form of the root operator: which operators a plan has is the server's own matter."""
    # Martlet has fields of its own beside the root.
    if "root" in operator:
        return {"root": form_of_plan(operator["root"])}
    return {name: placeholder(value) for name, value in operator.items() if name in FIELDS_OF_OPERATORS}
