"""Runs the examples of the REST API in the manual of Neo4j 1.8. Each begins with an empty database.

cases.json has a list of cases.
    setup      steps, which run in order:
                   {"node": "A", "properties": {..}}
                   {"rel": "r", "start": "A", "end": "B", "type": "T", "properties": {..}}
                   {"chain": "n", "count": 33, "type": "NEXT", "property": "name"}    n0-NEXT->n1.., named "0", "1"..
                   {"index": "name", "on": "node" or "relationship", "config": {..}}
                   {"index_add": "name", "on": .., "key": .., "value": .., "entity": "A"}
                   {"auto_index": "node" or "relationship", "properties": [..]}
                   {"reference_node": "R"}
                   {"request": {..}, "response": {..}}
                   {"sleep": seconds}
    request    method, path, headers, body; `follow` for redirections. A body {"$raw": "text"} is sent as it is
    response   status, headers, and body or text. A body that is left out is not compared, except that 204 has none
    then       further steps, which must hold afterwards
    fixtures   files by name, which the server may load
    requires   what the server must be set up with. Such cases are left out, and so are those of the kind `inferred`

Placeholders in strings and keys:
    {base}, {fixtures}   the URLs of the server and of the case's files
    {A}                  the id that is bound to A. Any other {word} stays, such as a parameter of Cypher
    {A:=id}              in a response: digits, which are bound to A, or must agree with it
    {A:=token}           the same for letters, digits, - and _

Markers in responses. Everything else is compared exactly: the keys, the order, integer or float.
    {"$any": true}              anything
    {"$absent": true}           the key or header is missing
    {"$type": "string"}         string, int, float, number, boolean, null, list or object
    {"$regex": ".."}            a string that matches as a whole
    {"$int": "{A}"}             the id as a number; also in requests
    {"$in": [..]}               one of these plain values
    {"$oneof": [t, ..]}         one of these templates
    {"$all": [t, ..]}           all of them
    {"$unordered": [t, ..]}     a list in any order
    {"$groups": [[t, ..], ..]}  a list with these groups in order, each in any order
    {"$contains": [t, ..]}      a list with at least these elements
    {"$list_of": t}             a list whose elements are all like t; with "$min", at least so many
    {"$superset": {..}}         an object that may have further keys
    {"$somewhere": t}           some value within, at any depth
    {"$xml": "<..>"}            a string with this XML, whose children may have any order
    {"$body_bytes": true}       for Content-Length: the size of the body
"""
