/// Decides when a traversal may visit the same node or relationship again (Neo4j 1.8 manual, section 6.2.4).
public enum Uniqueness: Sendable, Hashable {
    /// Everything may be visited again. If there is a cycle, only an evaluator ends the traversal.
    case none
    /// No node is visited twice. All nodes that the traversal has met are remembered.
    case nodeGlobal
    /// No relationship is visited twice. All relationships that the traversal has met are remembered.
    case relationshipGlobal
    /// No node occurs twice in one path.
    case nodePath
    /// No relationship occurs twice in one path.
    case relationshipPath
    /// No node is visited again while it is remembered. The number of remembered nodes, at least 1, is given; they are
    /// those met last.
    case nodeRecent(Int = recentCount)
    /// The same for relationships.
    case relationshipRecent(Int = recentCount)

    /// The number of nodes or relationships that are remembered by default.
    public static let recentCount = 10_000
}
