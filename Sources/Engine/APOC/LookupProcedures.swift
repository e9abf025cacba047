internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Finding entities by their ids, and `apoc.search.*`: nodes by one value in several properties of several labels.
enum LookupProcedures {
    static let all: [UserProcedure] = [
        UserProcedure("apoc.nodes.get", [.any("nodes")], gives: ["node": .node], "The nodes with some ids.") {
            context, arguments throws(GraphError) in try context.entities(arguments[0], areNodes: true).map { [$0] }
        },
        UserProcedure(
            "apoc.nodes.rels", [.any("rels")], gives: ["rel": .relationship], "The relationships with some ids."
        ) { context, arguments throws(GraphError) in try context.entities(arguments[0], areNodes: false).map { [$0] } },
        searchingNodes("node", isDistinct: true, "The nodes in which one of some properties matches a value."),
        searchingNodes("nodeAll", isDistinct: false, "The same, once for each label and property that matches."),
        searchingValues("nodeReduced"), searchingValues("multiSearchReduced"),
        UserProcedure(
            "apoc.search.nodeAllReduced", parameters.dropLast() + [.any("value")], reducedFields, .read,
            "For each match the id of the node, the label and the property.",
            .stream { context, arguments, emit throws(GraphError) in
                try forEachMatch(context, arguments) { match throws(GraphError) in try emit(row(of: [match])) }
            }),
    ]

    private struct Match {
        let node: NodeID
        let label: String
        let property: MapEntry
    }

    private static let parameters: [Parameter] = [.any("labelPropertyMap"), .string("operator"), .string("value")]
    private static let reducedFields: [Field] = Field.list(["id": .integer, "labels": .strings, "values": .map])
    private static let operators: [String] = [
        "=", "<>", "<", "<=", ">", ">=", "=~", "STARTS WITH", "ENDS WITH", "CONTAINS",
    ]
    /// Roughly what a node takes in a set, or a match in a dictionary.
    private static let nodeByteCount: Int = 48
    private static let matchByteCount: Int = 192

    private static func searchingNodes(_ name: String, isDistinct: Bool, _ summary: String) -> UserProcedure {
        UserProcedure(
            "apoc.search.\(name)", parameters, Field.list(["node": .node]), .read, summary,
            .stream { context, arguments, emit throws(GraphError) in
                var seen: Set<NodeID> = []
                defer { context.release(seen.count * nodeByteCount) }
                try forEachMatch(context, arguments) { match throws(GraphError) in
                    if isDistinct {
                        guard seen.insert(match.node).inserted else { return true }
                        try context.hold(nodeByteCount)
                    }
                    return try emit([.node(match.node)])
                }
            })
    }

    private static func searchingValues(_ name: String) -> UserProcedure {
        UserProcedure(
            "apoc.search.\(name)", parameters, reducedFields, .read,
            "For each node that matches, its id with the labels and properties by which it does.",
            .stream { context, arguments, emit throws(GraphError) in
                var matches: [NodeID: [Match]] = [:]
                var heldByteCount = 0
                defer { context.release(heldByteCount) }
                try forEachMatch(context, arguments) { match throws(GraphError) in
                    let byteCount = matchByteCount + match.property.value.byteCount
                    heldByteCount += byteCount
                    try context.hold(byteCount)
                    matches[match.node, default: []].append(match)
                    return true
                }
                for node in matches.keys.sorted() where try !emit(row(of: matches[node] ?? [])) { return }
            })
    }

    /// - Parameter matches: of one node; at least one.
    private static func row(of matches: [Match]) -> [Value] {
        let id = Int64(truncatingIfNeeded: matches[0].node.rawValue)
        return [.integer(id), .list(matches.map { Value.string($0.label) }.distinct), .merged(matches.map(\.property))]
    }

    /// - Parameter take: returns whether it wants more.
    private static func forEachMatch(
        _ context: any ProcedureContext, _ arguments: Arguments, take: (Match) throws(GraphError) -> Bool
    ) throws(GraphError) {
        let written = try arguments.string(1).javaTrimmed.uppercased()
        guard let symbol = written == "EXACT" ? "=" : operators.first(where: { $0 == written }) else {
            throw arguments.invalid(
                "'\(written.prefix(40))' is no operator: there are EXACT, \(operators.joined(separator: ", "))")
        }
        let statement = "MATCH (n:$($label)) WHERE n[$key] \(symbol) $value RETURN n, n[$key] AS value"
        var wantsMore = true
        for (label, keys) in try keysByLabel(arguments, context).entries {
            for key in keys.asList where wantsMore {
                guard case .string(let name) = key else { throw arguments.wrong(0, "names of properties", key) }
                let values: [String: Value] = ["label": .string(label), "key": key, "value": arguments[2]]
                try context.read(.written(statement), values) { row throws(GraphError) in
                    guard case .node(let node) = row.entries[0].value else { return true }
                    wantsMore = try take(Match(node: node, label: label, property: (name.text, row.entries[1].value)))
                    return wantsMore
                }
            }
        }
    }

    /// The first argument is a map, or its JSON.
    private static func keysByLabel(_ arguments: Arguments, _ context: any ProcedureContext) throws(GraphError)
        -> MapValue
    {
        var given = arguments[0]
        if case .string(let json) = given { given = try JSONFunctions.parse(json.text, arguments, context) }
        guard case .map(let map) = given else { throw arguments.wrong(0, "a map of labels and properties", given) }
        return map
    }
}
