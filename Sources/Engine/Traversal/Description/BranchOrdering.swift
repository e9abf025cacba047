public import GraphModel
public import Storage

/// The order in which a traversal visits the branches of its tree.
public struct BranchOrdering: Sendable {
    enum Kind: Sendable {
        case preorderDepthFirst
        case postorderDepthFirst
        case preorderBreadthFirst
        case postorderBreadthFirst
        case custom(@Sendable () -> any BranchSelector)
    }
    let kind: Kind

    /// Depth first. Each position comes before the ones that are reached from it.
    public static let preorderDepthFirst = BranchOrdering(kind: .preorderDepthFirst)
    /// Depth first. Each position comes after the ones that are reached from it.
    public static let postorderDepthFirst = BranchOrdering(kind: .postorderDepthFirst)
    /// Level by level from the start. All branches are kept in memory.
    public static let preorderBreadthFirst = BranchOrdering(kind: .preorderBreadthFirst)
    /// Level by level, from the deepest one back. The whole tree is searched before the first result.
    public static let postorderBreadthFirst = BranchOrdering(kind: .postorderBreadthFirst)

    /// An order that a selector decides. The closure makes a new selector for each traversal.
    public static func custom(_ makeSelector: @escaping @Sendable () -> any BranchSelector) -> BranchOrdering {
        BranchOrdering(kind: .custom(makeSelector))
    }

    /// The position with the lowest value comes first, as in Dijkstra's algorithm and A*. With a global uniqueness a
    /// node counts as visited as soon as the traversal meets it, not when it is returned.
    public static func bestFirst(
        _ value: @escaping @Sendable (TraversalPosition) throws(GraphError) -> Double
    ) -> BranchOrdering { .custom { BestFirstSelector(value: value) } }
}

/// Selects the branch that a traversal visits next. Each traversal has a selector of its own, which may keep state from
/// call to call.
public protocol BranchSelector: Sendable {
    /// The next branch to visit; nil at the end. Each branch that ``BranchTree/next(of:in:)`` returns should be
    /// returned once.
    mutating func next(_ tree: inout BranchTree, in transaction: Transaction) throws(GraphError) -> TraversalBranch?
}

/// A branch of a ``BranchTree``, by its index.
public struct TraversalBranch: Sendable, Hashable {
    let index: Int
    /// The root, from which the start nodes branch off. It is not a position itself.
    public static let root = TraversalBranch(index: -1)
}

private struct BestFirstSelector: BranchSelector {
    let value: @Sendable (TraversalPosition) throws(GraphError) -> Double
    var waiting = MinimumHeap()
    var current: TraversalBranch? = .root

    mutating func next(
        _ tree: inout BranchTree, in transaction: Transaction
    ) throws(GraphError) -> TraversalBranch? {
        if let current {
            while let child = try tree.next(of: current, in: transaction) {
                waiting.push(try value(tree.position(of: child, in: transaction)), child.index)
            }
        }
        current = waiting.pop().map { TraversalBranch(index: $0.item) }
        return current
    }
}
