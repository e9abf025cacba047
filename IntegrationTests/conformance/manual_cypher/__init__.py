"""Runs the examples of Cypher in the manual of Neo4j 1.8, over its REST API. Each begins with an empty database.

graphs.json has graphs by name. Their ids are the manual's; the server may give any.
    nodes                [{id, properties}]
    relationships        [{id, start, end, type, properties}]
    node_index           [{name, entries: [{node, key, value}]}], and relationship_index likewise
    auto_index           the keys of nodes that are indexed automatically

cases.json has a list of cases.
    id, graph, query, params   the query is sent with the server's ids in place of the manual's
    id_params            the parameters that hold ids: "node" or "rel" by name
    endpoint             another resource below /db/data/ than cypher
    columns, rows        the expected answer. Rows may have any order, unless `ordered` is true
    columns_unordered    the order of the columns is not promised
    unordered_lists      the columns with lists whose order is not promised
    accept_any           further right lists of rows, where the manual leaves a choice
    own_nodes_only       rows with a node that is not of the graph do not count
    loose_numbers        3 and 3.0 are the same
    stats                what the manual says was created, set and deleted
    after                the whole graph afterwards. A created node has {"new": name}, and a created relationship
                         `undirected` if its direction is not promised
    error, status        the query must fail: "any", or a part of the message; and the status of HTTP
    dubious              probably a slip of the manual

Values are as in JSON, or one of these, in which what was just created has no id or null:
    {"node": {id, properties}}                {"rel": {id, type, start, end, properties}}
    {"path": {nodes: [id], rels: [id]}}       {"id_of": {"node": id}}, the number that the server gave it
"""
