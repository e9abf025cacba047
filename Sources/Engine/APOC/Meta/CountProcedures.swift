internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// How often values, degrees and labels occur.
enum CountProcedures {
    static let all: [UserProcedure] = [distinctCount, degrees]

    static let nodeCount: UserFunction = UserFunction(
        "apoc.meta.nodes.count", [.strings("nodes", .list([])), .config], .integer,
        traits: [.searchesGraph, .takesNull],
        "The number of nodes with one of some labels, and with one of the relationships in the option `includeRels`."
    ) { context, arguments throws(GraphError) in
        let transaction = context.transaction
        let names = try arguments.strings(0)
        let labels = names.compactMap { transaction.token(.label, $0) }.distinct
        let relationships = try arguments.options(1, context) { options throws(GraphError) in
            try StatisticsProcedures.requiredRelationships(&options, context)
        }
        if relationships == nil, names.isEmpty { return .count(transaction.nodeCount()) }
        if relationships == nil, labels.count == 1 { return .count(transaction.nodeCount(label: labels[0])) }
        var count = 0
        try context.forEachNode { node in
            guard names.isEmpty || labels.contains(where: { transaction.hasLabel($0, node) }) else { return }
            if relationships?.degree(of: node) != 0 { count += 1 }
        }
        return .count(count)
    }

    private static let distinctCount: UserProcedure = UserProcedure(
        "apoc.schema.properties.distinctCount", [.string("label", ""), .string("key", "")],
        Field.list(["label": .string, "key": .string, "value": .any, "count": .integer]), .read,
        "How many nodes have each value of an indexed property. An empty name stands for all.",
        .stream { context, arguments, emit throws(GraphError) in
            let wanted = try [arguments.stringOrEmpty(0), arguments.stringOrEmpty(1)]
            let statement = "MATCH (n:$($label)) WHERE n[$key] IS NOT NULL RETURN n[$key] AS value, count(*) AS count"
            var wantsMore = true
            for names in indexedProperties(context) where wantsMore {
                guard zip(wanted, names).allSatisfy({ $0.isEmpty || .string($0) == $1 }) else { continue }
                try context.read(.written(statement), ["label": names[0], "key": names[1]]) { row throws(GraphError) in
                    wantsMore = try emit(names + row.entries.map(\.value))
                    return wantsMore
                }
            }
        })

    /// Pairs of a label and a key.
    private static func indexedProperties(_ context: any ProcedureContext) -> [[Value]] {
        let rules = context.transaction.schemaRules.filter {
            $0.entity == .node && $0.kind != .existence && !$0.variant.isSearch
        }
        let texts = rules.map { RuleText($0, context.transaction) }
        return texts.flatMap { text in text.keys.map { [Value.string(text.token), .string($0)] } }.distinct
    }

    private static let degrees: UserProcedure = UserProcedure(
        "apoc.stats.degrees", [.string("relTypes", "")],
        gives: [
            "type": .string, "direction": .string, "total": .integer, "p50": .integer, "p75": .integer, "p90": .integer,
            "p95": .integer, "p99": .integer, "p999": .integer, "max": .integer, "min": .integer, "mean": .float,
        ], "The distribution of the degrees of all nodes, for each of some types and directions."
    ) { context, arguments throws(GraphError) in
        try RelationshipFilter.choices(in: arguments.stringOrEmpty(0)).map { choice throws(GraphError) in
            try degrees(of: choice.type, choice.direction, context)
        }
    }

    /// An empty type stands for all.
    private static func degrees(of type: String, _ direction: Direction, _ context: any ProcedureContext)
        throws(GraphError) -> [Value]
    {
        let transaction = context.transaction
        let token = transaction.token(.relationshipType, type)
        let types = type.isEmpty ? [] : token.map { [$0] }
        var nodeCounts: [Int: Int] = [:]
        try context.forEachNode { node in
            nodeCounts[types.map { transaction.degree(node, direction, types: $0) } ?? 0, default: 0] += 1
        }
        let histogram = nodeCounts.sorted { $0.key < $1.key }
        let nodeCount = histogram.reduce(0) { $0 + $1.value }
        /// By the nearest rank.
        func degree(atThousandths share: Int) -> Value {
            var rank = (nodeCount * share + 500) / 1000
            for (degree, count) in histogram {
                rank -= count
                if rank <= 0 { return .count(degree) }
            }
            return .count(0)
        }
        let mean = Double(histogram.reduce(0) { $0 + $1.key * $1.value }) / Double(max(1, nodeCount))
        let total = type.isEmpty ? transaction.relationshipCount() : token.map(transaction.relationshipCount) ?? 0
        let head: [Value] = [type.isEmpty ? .null : .string(type), .string("\(direction)".uppercased()), .count(total)]
        return head + [500, 750, 900, 950, 990, 999, 1000, 0].map(degree) + [.float(mean)]
    }
}
