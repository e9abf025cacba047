extension NamedGraph {
    /// An algorithm with its options. `Element` is the type of one of its results.
    ///
    /// ```swift
    /// let ranks = try graph.run(.pageRank(dampingFactor: 0.9).weighted(by: "length"))
    /// ```
    ///
    /// Each is a procedure `gds.*`, and has its defaults and its errors.
    public struct Algorithm<Element: Sendable>: Sendable {
        private let procedure: String
        private let columns: String
        private var options: [String: Value]
        let decode: @Sendable (Row) throws(GraphError) -> Element

        /// - Parameter options: one that is nil keeps its default.
        init(
            _ procedure: String, yields columns: String, _ options: [String: Value?],
            decode: @escaping @Sendable (Row) throws(GraphError) -> Element
        ) {
            self.procedure = procedure
            self.columns = columns
            self.options = options.compactMapValues { $0 }
            self.decode = decode
        }

        /// The same with a projected property of the relationships as their weight.
        public func weighted(by property: String) -> Algorithm {
            with("relationshipWeightProperty", .string(property))
        }

        /// The same for a part of the graph.
        public func restricted(toLabels labels: [String] = ["*"], types: [String] = ["*"]) -> Algorithm {
            with("nodeLabels", .list(labels.map { .string($0) })).with(
                "relationshipTypes", .list(types.map { .string($0) }))
        }

        /// The same with any option of its procedure, such as `concurrency`.
        public func with(_ option: String, _ value: Value) -> Algorithm {
            var algorithm = self
            algorithm.options[option] = value
            return algorithm
        }

        func streamQuery(on graph: String) -> CypherQuery { query("stream", on: graph, yields: columns) }

        func query(on graph: String, into target: NamedGraph.Target) -> CypherQuery {
            let (mode, property) =
                switch target {
                case .graph(let property): ("mutate", property)
                case .database(let property): ("write", property)
                }
            return with("\(mode)Property", .string(property)).query(mode, on: graph, yields: "nodePropertiesWritten")
        }

        /// Only names of our own become text.
        private func query(_ mode: String, on graph: String, yields columns: String) -> CypherQuery {
            let optionMap: Value = .map(MapValue(options.map { ($0.key, $0.value) }))
            var text = CypherQuery.StringInterpolation(literalCapacity: 0, interpolationCount: 2)
            text.appendLiteral("CALL gds.\(procedure).\(mode)(")
            text.appendInterpolation(graph)
            text.appendLiteral(", ")
            text.appendInterpolation(optionMap)
            text.appendLiteral(") YIELD \(columns)")
            return CypherQuery(stringInterpolation: text)
        }
    }
}

/// What an algorithm says of one node: a score, the number of its community, or a vector.
public struct NodeValue<Score: Sendable & Equatable>: Sendable, Equatable {
    public let node: NodeID
    public let value: Score
}

/// What an algorithm says of two nodes: their similarity or distance, or the weight of their relationship.
public struct NodePairValue: Sendable, Equatable {
    public let first: NodeID
    public let second: NodeID
    public let value: Double
}

/// A way through a named graph.
public struct NodeRoute: Sendable, Equatable {
    public let nodes: [NodeID]
    /// The cost up to each node.
    public let costs: [Double]

    public var totalCost: Double { costs.last ?? 0 }
}
