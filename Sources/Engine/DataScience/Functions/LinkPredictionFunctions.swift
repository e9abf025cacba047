internal import Glibc
internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// How likely two nodes of the database are to be linked, by their neighbours (Liben-Nowell and Kleinberg, 2007).
enum LinkPredictionFunctions {
    private typealias Score = @Sendable (Neighbourhoods, NodeID, NodeID) throws(GraphError) -> Double

    /// The manual has them under `gds.alpha`, and newer clients call them without.
    static let all: [GraphFunction] = ["gds.alpha.linkprediction", "gds.linkprediction"].flatMap { prefix in
        scores.map { function("\(prefix).\($0.name)", $0.summary, $0.score) } + [
            sameCommunity("\(prefix).sameCommunity")
        ]
    }

    private static let scores: [(name: String, summary: String, score: Score)] = [
        (
            "commonNeighbors", "The number of neighbours that two nodes share.",
            { graph, left, right throws(GraphError) in Double(try graph.shared(left, right).count) }
        ),
        (
            "totalNeighbors", "The number of neighbours of either node.",
            { graph, left, right throws(GraphError) in
                Double(try graph.neighbours(left).union(graph.neighbours(right)).count)
            }
        ),
        (
            "preferentialAttachment", "The product of the degrees of two nodes.",
            { graph, left, right in graph.degree(left) * graph.degree(right) }
        ),
        (
            "adamicAdar", "The sum of 1 by the logarithm of the degree, over the shared neighbours.",
            { graph, left, right throws(GraphError) in
                try graph.shared(left, right).reduce(0) { $0 + 1 / log(graph.degree($1)) }
            }
        ),
        (
            "resourceAllocation", "The sum of 1 by the degree, over the shared neighbours.",
            { graph, left, right throws(GraphError) in
                try graph.shared(left, right).reduce(0) { $0 + 1 / graph.degree($1) }
            }
        ),
    ]

    private enum Way: String, CaseIterable {
        case outgoing = "OUTGOING"
        case incoming = "INCOMING"
        case both = "BOTH"
    }

    /// The relationships that the options choose.
    private struct Neighbourhoods {
        private static let byteCountOfNeighbour: Int = 48

        private let context: any ProcedureContext
        private let direction: Direction
        /// Empty for all; nil for one that the database does not have.
        private let types: [TokenID]?

        init(_ given: Value, _ context: any ProcedureContext) throws(GraphError) {
            let options = try Configuration(given)
            let type = try options.string("relationshipQuery")
            direction =
                switch try options.choice("direction", Way.both) {
                case .outgoing: .outgoing
                case .incoming: .incoming
                case .both: .both
                }
            try options.finish()
            types = if let type { context.transaction.token(.relationshipType, type).map { [$0] } } else { [] }
            self.context = context
        }

        func degree(_ node: NodeID) -> Double {
            Double(types.map { context.transaction.degree(node, direction, types: $0) } ?? 0)
        }

        /// Without the node itself.
        func neighbours(_ node: NodeID) throws(GraphError) -> Set<UInt64> {
            guard let types else { return [] }
            let count = context.transaction.expansionCost(node.rawValue, direction, types: types)
            try context.reserve(scratchByteCount: count * Self.byteCountOfNeighbour)
            try context.step(count)
            var found: ContiguousArray<UInt64> = []
            context.transaction.expand(node, direction, types: types, neighbours: &found)
            return Set(found).subtracting([node.rawValue])
        }

        /// In rising order, so that sums are the same each time. A node shares none with itself.
        func shared(_ left: NodeID, _ right: NodeID) throws(GraphError) -> [NodeID] {
            left == right ? [] : try neighbours(left).intersection(neighbours(right)).sorted().map { NodeID($0) }
        }
    }

    private static let pair: [Parameter] = [.any("node1"), .any("node2")]

    /// nil unless both are there.
    private static func nodes(_ arguments: Arguments, _ context: any ProcedureContext) throws(GraphError) -> (
        NodeID, NodeID
    )? {
        guard !arguments[1].isNull, let left = try UtilityFunctions.node(arguments[0], arguments, 0, context),
            let right = try UtilityFunctions.node(arguments[1], arguments, 1, context)
        else { return nil }
        return (left, right)
    }

    private static func function(_ name: String, _ summary: String, _ score: @escaping Score) -> GraphFunction {
        GraphFunction(
            name, pair + [.config], .float, traits: .searchesGraph, summary,
            .plain { context, arguments throws(GraphError) in
                guard let (left, right) = try nodes(arguments, context) else { return .null }
                return .float(try score(try Neighbourhoods(arguments[2], context), left, right))
            })
    }

    private static func sameCommunity(_ name: String) -> GraphFunction {
        GraphFunction(
            name, pair + [.string("communityProperty", "community")], .float, traits: .searchesGraph,
            "1 if two nodes have the same value of a property, otherwise 0.",
            .plain { context, arguments throws(GraphError) in
                guard let (left, right) = try nodes(arguments, context) else { return .null }
                let transaction = context.transaction
                guard let key = transaction.token(.propertyKey, try arguments.string(2)),
                    let community = transaction.property(key, ofNode: left)
                else { return .float(0) }
                return .float(community == transaction.property(key, ofNode: right) ? 1 : 0)
            })
    }
}
