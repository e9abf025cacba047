"""Builds a second graph from the stream of changes, until it is killed: change_consumer.py TARGET_PORT SOURCE_PORT…

The id of the last change is stored in the same transaction as the changes, so each is carried out once. After each
commit it prints the number of changes, and that id.
"""

import http.client
import itertools
import json
import sys

from harness import Connection


def statement(change):
    """Entities are found by the property `key`, which the writers give to each."""
    event, state = change["event"], change["event"]["state"]
    after = state["after"] or {}
    parameters = {"key": (state["before"] or after)["properties"].get("key"), "new": after.get("properties")}
    if event["eventType"] == "n":
        parameters["key"] = parameters["key"] or event["keys"]["Item"][0]["key"]
        removed = "".join(f" REMOVE e:{label}" for label in (state["before"] or {}).get("labels", []))
        labels = removed + "".join(f" SET e:{label}" for label in after.get("labels", []))
        found, made = "MATCH (e:Item {key: $key})", "CREATE (e)"
    else:
        parameters |= {
            "key": event["keys"][0]["key"],
            **{end: event[end]["keys"]["Item"][0]["key"] for end in ("start", "end")},
        }
        labels, found = "", "MATCH (:Item {key: $start})-[e {key: $key}]->()"
        made = f"MATCH (a:Item {{key: $start}}), (b:Item {{key: $end}}) CREATE (a)-[e:{event['type']}]->(b)"
    text = {"c": f"{made} SET e = $new{labels}", "u": f"{found} SET e += $new{labels}", "d": f"{found} DELETE e"}
    return {"statement": text[event["operation"]], "parameters": parameters}


def consume(target, source):
    ((position,),) = target.rows("MATCH (p:Position) RETURN p.id")
    source.request("GET", f"/db/neo4j/changes?from={position}")
    answer = source.getresponse()
    assert answer.status != 400, answer.read()
    waiting = []
    for line in answer if answer.status == 200 else []:
        if not line.endswith(b"\n") or "id" not in (change := json.loads(line)):
            return
        if "event" in change:
            waiting.append(statement(change))
        # Some commits fall into the middle of the source's transactions.
        if "event" not in change or len(waiting) == 17:
            moved = "MATCH (p:Position) WHERE p.id = $old SET p.id = $new RETURN 1 / count(p)"
            waiting.insert(0, {"statement": moved, "parameters": {"old": position, "new": change["id"]}})
            errors = json.loads(target.ask("/db/neo4j/tx/commit", {"statements": waiting})[1])["errors"]
            # The last commit of a killed consumer may have come after this one had looked.
            if errors and "Arithmetic" in errors[0]["code"]:
                return
            assert not errors, errors
            print(len(waiting) - 1, change["id"], flush=True)
            position, waiting = change["id"], []


if __name__ == "__main__":
    for port in itertools.cycle(sys.argv[2:]):
        try:
            consume(Connection(int(sys.argv[1])), Connection(int(port)))
        except (OSError, http.client.HTTPException):
            pass
