/// What a transaction may see of concurrent ones. No level shows uncommitted data.
public enum IsolationLevel: String, Sendable, CaseIterable {
    /// Each statement of an explicit transaction reads a new snapshot, as in Neo4j.
    case readCommitted = "read_committed"
    /// All reads agree with one snapshot, and no update is lost. Write skew is possible.
    case snapshot
    /// Transactions of this level have the same effect as if they ran one after the other.
    case serializable

    /// - Parameter source: where the client has named the level, for the error.
    package init(parsing text: String, from source: String) throws(GraphError) {
        guard let level = IsolationLevel(rawValue: text.lowercased()) else {
            throw GraphError(
                .invalidRequest, "\(source) is \"\(text)\"; it must be read_committed, snapshot or serializable")
        }
        self = level
    }
}
