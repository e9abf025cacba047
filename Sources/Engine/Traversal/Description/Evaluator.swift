public import GraphModel

/// Decides about each position that a traversal reaches, including the start nodes: whether it belongs to the result,
/// and whether the traversal goes on from there.
public struct Evaluator: Sendable {
    enum Kind: Sendable {
        /// Includes depths from `minimum` to `maximum`, and continues from depths below `continuesBelow`.
        case depth(minimum: Int, maximum: Int, continuesBelow: Int)
        case lastRelationshipType([String], matching: Evaluation, otherwise: Evaluation)
        case endNode(Set<NodeID>, matching: Evaluation, otherwise: Evaluation)
        case containsAll(Set<NodeID>)
        case acceptedByAny([Evaluator])
        case custom(@Sendable (TraversalPosition) throws(GraphError) -> Evaluation)
    }
    let kind: Kind

    private init(_ kind: Kind) { self.kind = kind }

    // MARK: With closures

    /// Lets a closure decide. It must not keep the position after it has returned.
    public static func evaluating(
        _ body: @escaping @Sendable (TraversalPosition) throws(GraphError) -> Evaluation
    ) -> Evaluator { Evaluator(.custom(body)) }

    /// Includes the positions for which a closure returns true, and continues everywhere.
    public static func including(
        where isIncluded: @escaping @Sendable (TraversalPosition) throws(GraphError) -> Bool
    ) -> Evaluator {
        .evaluating { position throws(GraphError) in
            Evaluation(includes: try isIncluded(position), continues: true)
        }
    }

    /// Includes every position, and does not continue where a closure returns true.
    public static func pruning(
        where isPruned: @escaping @Sendable (TraversalPosition) throws(GraphError) -> Bool
    ) -> Evaluator {
        .evaluating { position throws(GraphError) in
            Evaluation(includes: true, continues: !(try isPruned(position)))
        }
    }

    // MARK: By depth

    /// Includes every position, and continues everywhere.
    public static let all = Evaluator(.depth(minimum: 0, maximum: .max, continuesBelow: .max))
    /// Includes every position but the start nodes.
    public static let excludeStartPosition = fromDepth(1)

    /// Includes paths of at most this many relationships, and goes no further.
    public static func toDepth(_ depth: Int) -> Evaluator { includingDepths(from: 0, to: depth) }
    /// Includes paths of at least this many relationships.
    public static func fromDepth(_ depth: Int) -> Evaluator {
        Evaluator(.depth(minimum: depth, maximum: .max, continuesBelow: .max))
    }
    /// Includes paths of exactly this many relationships, and goes no further.
    public static func atDepth(_ depth: Int) -> Evaluator { includingDepths(from: depth, to: depth) }
    /// Includes paths whose length is in a range, and goes no further.
    public static func includingDepths(from minimum: Int, to maximum: Int) -> Evaluator {
        Evaluator(.depth(minimum: minimum, maximum: maximum, continuesBelow: maximum))
    }

    // MARK: By the last relationship

    /// Decides by the type of the last relationship. A start node has none, so `otherwise` holds for it.
    public static func lastRelationshipType(
        isOneOf types: [String], matching: Evaluation, otherwise: Evaluation
    ) -> Evaluator { Evaluator(.lastRelationshipType(types, matching: matching, otherwise: otherwise)) }

    /// Includes positions whose last relationship has one of these types, and continues everywhere.
    public static func includeWhereLastRelationshipTypeIs(_ types: String...) -> Evaluator {
        lastRelationshipType(isOneOf: types, matching: .includeAndContinue, otherwise: .excludeAndContinue)
    }
    /// The same, but goes no further where it includes.
    public static func pruneWhereLastRelationshipTypeIs(_ types: String...) -> Evaluator {
        lastRelationshipType(isOneOf: types, matching: .includeAndPrune, otherwise: .excludeAndContinue)
    }

    // MARK: By nodes

    /// Decides by the last node of the path.
    public static func endNode(
        isOneOf nodes: Set<NodeID>, matching: Evaluation, otherwise: Evaluation
    ) -> Evaluator { Evaluator(.endNode(nodes, matching: matching, otherwise: otherwise)) }

    /// Includes paths that end at one of these nodes, and continues everywhere.
    public static func includeWhereEndNodeIs(_ nodes: NodeID...) -> Evaluator {
        endNode(isOneOf: Set(nodes), matching: .includeAndContinue, otherwise: .excludeAndContinue)
    }
    /// The same, but goes no further where it includes.
    public static func pruneWhereEndNodeIs(_ nodes: NodeID...) -> Evaluator {
        endNode(isOneOf: Set(nodes), matching: .includeAndPrune, otherwise: .excludeAndContinue)
    }
    /// Includes paths that contain all of these nodes, in any order.
    public static func includeIfContainsAll(_ nodes: NodeID...) -> Evaluator { Evaluator(.containsAll(Set(nodes))) }
    /// Includes a position if at least one of these evaluators does, and continues everywhere.
    public static func includeIfAcceptedByAny(_ evaluators: Evaluator...) -> Evaluator {
        Evaluator(.acceptedByAny(evaluators))
    }
}
