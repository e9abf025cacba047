internal import GraphModel
internal import Storage

/// As in Neo4j, a statement of openCypher passes over changes to the properties of what it has deleted, and such a node has
/// no properties to list. Rows that repeat an entity would otherwise undo the statement.
enum DeletedEntities {
    /// Whether the statement has deleted anything to which this applies.
    @inline(__always)
    static func exist(in frame: Frame) -> Bool {
        let isOfCypher18 = frame.missingPropertyIsError
        return (frame.statistics.nodesDeleted > 0 || frame.statistics.relationshipsDeleted > 0) && !isOfCypher18
    }

    @inline(__always)
    static func include(_ entity: Value, in frame: Frame) -> Bool {
        guard exist(in: frame) else { return false }
        switch entity {
        case .node(let id): return frame.transaction.hasDeleted(id)
        case .relationship(let id): return frame.transaction.hasDeleted(id)
        default: return false
        }
    }

    static func include(node value: Value, in frame: Frame) -> Bool {
        if case .node = value { include(value, in: frame) } else { false }
    }
}
