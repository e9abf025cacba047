public import GraphModel
public import Storage

/// Finds paths between two nodes with one algorithm. ``GraphAlgorithms`` makes path finders. They are values: one can
/// be used any number of times, on any thread.
public protocol PathFinder<Found>: Sendable {
    /// The type of the paths: ``Path`` or ``WeightedPath``.
    associatedtype Found: Sendable

    /// Calls `body` with each path until it returns false. Paths are made one at a time.
    ///
    /// - Throws: `.entityNotFound` when one of the nodes does not exist, `.argumentError` for a negative depth or an
    ///   invalid cost, `.queryMemory` when the search takes too much memory, and the errors of the control, of closures
    ///   and of `body`.
    func forEachPath(
        from start: NodeID, to end: NodeID, in transaction: Transaction, control: TraversalControl,
        _ body: (Found) throws(GraphError) -> Bool
    ) throws(GraphError)

    /// One of the paths; nil when there is none.
    func findSinglePath(
        from start: NodeID, to end: NodeID, in transaction: Transaction, control: TraversalControl
    ) throws(GraphError) -> Found?
}

extension PathFinder {
    public func findSinglePath(
        from start: NodeID, to end: NodeID, in transaction: Transaction, control: TraversalControl = TraversalControl()
    ) throws(GraphError) -> Found? {
        var found: Found?
        try forEachPath(from: start, to: end, in: transaction, control: control) { path in
            found = path
            return false
        }
        return found
    }

    /// All paths as an array.
    public func findAllPaths(
        from start: NodeID, to end: NodeID, in transaction: Transaction, control: TraversalControl = TraversalControl()
    ) throws(GraphError) -> [Found] {
        var found: [Found] = []
        try forEachPath(from: start, to: end, in: transaction, control: control) { path in
            found.append(path)
            return true
        }
        return found
    }
}

/// A path with the sum of its costs.
public struct WeightedPath: Sendable, Hashable {
    public let path: Path
    public let weight: Double

    public init(_ path: Path, weight: Double) {
        self.path = path
        self.weight = weight
    }
}

/// Gives relationships their costs.
public struct CostEvaluator: Sendable {
    enum Kind: Sendable {
        case property(String, defaultCost: Double?)
        case custom(@Sendable (RelationshipID, Transaction) throws(GraphError) -> Double)
    }
    let kind: Kind

    /// Takes the cost from a property of the relationship: a number, or a string that contains one.
    ///
    /// - Parameter defaultCost: the cost of relationships without the property. When it is nil, such a relationship is
    ///   an error.
    public static func property(_ key: String, default defaultCost: Double? = nil) -> CostEvaluator {
        CostEvaluator(kind: .property(key, defaultCost: defaultCost))
    }

    /// Lets a closure return the cost, which must be at least 0.
    public static func custom(
        _ body: @escaping @Sendable (RelationshipID, Transaction) throws(GraphError) -> Double
    ) -> CostEvaluator { CostEvaluator(kind: .custom(body)) }
}

/// Estimates the least cost of the way from a node to the goal. The result must be at least 0.
public typealias EstimateEvaluator =
    @Sendable (_ node: NodeID, _ goal: NodeID, _ transaction: Transaction) throws(GraphError) -> Double

/// The algorithms for finding paths, as in chapter 16 of the Neo4j 1.8 manual.
public enum GraphAlgorithms {
    /// Finds the paths with the fewest relationships, if that is at most `maxDepth`.
    public static func shortestPath(
        _ expander: PathExpander = PathExpander(), maxDepth: Int
    ) -> ShortestPath { ShortestPath(expander, maxDepth: maxDepth) }

    /// Finds all paths with at most `maxDepth` relationships. A node may occur several times in a path, a relationship
    /// only once.
    public static func allPaths(_ expander: PathExpander = PathExpander(), maxDepth: Int) -> AllPaths {
        AllPaths(expander, maxDepth: maxDepth, isSimple: false)
    }

    /// Finds all paths with at most `maxDepth` relationships in which no node occurs twice.
    public static func allSimplePaths(_ expander: PathExpander = PathExpander(), maxDepth: Int) -> AllPaths {
        AllPaths(expander, maxDepth: maxDepth, isSimple: true)
    }

    /// Finds the cheapest paths.
    public static func dijkstra(_ expander: PathExpander = PathExpander(), cost: CostEvaluator) -> CheapestPath {
        CheapestPath(expander, cost, estimate: nil)
    }

    /// Finds the cheapest paths. The costs are in a property of the relationships.
    public static func dijkstra(
        _ expander: PathExpander = PathExpander(), costProperty: String, defaultCost: Double? = nil
    ) -> CheapestPath { dijkstra(expander, cost: .property(costProperty, default: defaultCost)) }

    /// Finds the cheapest paths, and searches first where the estimate promises them.
    ///
    /// - Parameter estimate: must never be more than the real cost.
    public static func aStar(
        _ expander: PathExpander = PathExpander(), cost: CostEvaluator, estimate: @escaping EstimateEvaluator
    ) -> CheapestPath { CheapestPath(expander, cost, estimate: estimate) }
}

/// Throws `.entityNotFound` when one of the nodes does not exist.
func requireNodes(_ nodes: NodeID..., in transaction: Transaction) throws(GraphError) {
    for node in nodes where !transaction.nodeExists(node) {
        throw GraphError(.entityNotFound, "Node \(node.rawValue) not found: no path can begin or end there")
    }
}

/// Throws `.argumentError` when a depth is negative.
func requireDepth(_ depth: Int) throws(GraphError) {
    if depth < 0 { throw GraphError(.argumentError, "the maximum depth is \(depth): it must be at least 0") }
}
