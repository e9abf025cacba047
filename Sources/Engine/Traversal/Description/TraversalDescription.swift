public import GraphModel
public import Storage

/// Describes a traversal: which relationships to follow, in which order, which positions to include, and where to stop.
/// This is the traversal framework of the Neo4j 1.8 manual, chapter 6.
///
/// A description is a value. Each method returns a changed copy, so one description can be the template for many.
///
/// ```swift
/// let friends = TraversalDescription().breadthFirst().relationships("KNOWS", .outgoing)
///     .evaluator(.excludeStartPosition)
/// for path in friends.traverse(from: joe, in: transaction) { … }
/// ```
public struct TraversalDescription: Sendable {
    private(set) var ordering = BranchOrdering.preorderDepthFirst
    private(set) var uniqueness = Uniqueness.nodeGlobal
    private(set) var expander = PathExpander()
    private(set) var evaluators: [Evaluator] = []

    /// Follows all relationships in both directions, depth first, visits each node once and includes every position.
    public init() {}

    private func with(_ change: (inout TraversalDescription) -> Void) -> TraversalDescription {
        var copy = self
        change(&copy)
        return copy
    }

    /// Also follows relationships of this type. Once a type was added, only the added ones are followed.
    public func relationships(_ type: String, _ direction: Direction = .both) -> TraversalDescription {
        with { $0.expander = expander.adding(type, direction) }
    }

    /// Uses this expander. It replaces the earlier one, and all types that were added.
    public func expand(_ expander: PathExpander) -> TraversalDescription { with { $0.expander = expander } }

    /// Adds an evaluator. A position is included only if all evaluators include it. The traversal continues only where
    /// all of them do.
    public func evaluator(_ evaluator: Evaluator) -> TraversalDescription { with { $0.evaluators.append(evaluator) } }

    public func uniqueness(_ uniqueness: Uniqueness) -> TraversalDescription { with { $0.uniqueness = uniqueness } }

    public func order(_ ordering: BranchOrdering) -> TraversalDescription { with { $0.ordering = ordering } }
    /// The order ``BranchOrdering/preorderDepthFirst``.
    public func depthFirst() -> TraversalDescription { order(.preorderDepthFirst) }
    /// The order ``BranchOrdering/preorderBreadthFirst``.
    public func breadthFirst() -> TraversalDescription { order(.preorderBreadthFirst) }

    /// Makes a traversal from one or more nodes. Nothing is searched before its first result is needed.
    public func traverse(
        from nodes: NodeID..., in transaction: Transaction, control: TraversalControl = TraversalControl()
    ) -> Traverser { Traverser(self, from: nodes, in: transaction, control: control) }

    /// The same from a list of nodes.
    public func traverse(
        from nodes: [NodeID], in transaction: Transaction, control: TraversalControl = TraversalControl()
    ) -> Traverser { Traverser(self, from: nodes, in: transaction, control: control) }
}
