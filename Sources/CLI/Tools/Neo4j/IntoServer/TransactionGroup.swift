internal import Neo4jStore
internal import Storage

/// Whole transactions of Neo4j that become one of Martlet.
struct TransactionGroup {
    /// Several only if a transaction is too large for one message.
    private(set) var parts: [MigrationBatch] = [MigrationBatch()]
    /// Behind its last transaction; nil while it has none.
    private(set) var mark: LogMark?
    /// The indexes and constraints of kinds that Martlet lacks.
    private(set) var omissions: [Omission] = []

    private var deletedNodes: Set<UInt64> = []
    private var deletedRelationships: Set<UInt64> = []
    private var changesSchema: Bool = false
    private var transactionCount: Int = 0

    private static let byteCountMaximum: Int = 1 << 20
    private static let transactionCountMaximum: Int = 10_000
    private static let partByteCountMaximum: Int = 4 << 20

    var isFull: Bool {
        changesSchema || transactionCount >= Self.transactionCountMaximum || parts[0].byteCount >= Self.byteCountMaximum
    }

    /// One transaction of Martlet cannot give an id to two entities. It is held to the constraints of its beginning, and should
    /// be large only where Neo4j's was.
    func admits(_ changes: [Neo4jChange]) -> Bool {
        if mark == nil { return true }
        return changes.count <= Self.transactionCountMaximum
            && changes.allSatisfy { change in
                switch change {
                case .createdNode(let node): !deletedNodes.contains(node.id)
                case .createdRelationship(let link): !deletedRelationships.contains(link.id)
                case .createdRule, .droppedRule: false
                case .changedNode, .deletedNode, .changedRelationship, .deletedRelationship: true
                }
            }
    }

    mutating func add(_ changes: [Neo4jChange], upTo mark: LogMark, _ names: Names) {
        for change in changes {
            note(change)
            if parts[parts.count - 1].byteCount >= Self.partByteCountMaximum { parts.append(MigrationBatch()) }
            parts[parts.count - 1].append(change, names)
        }
        self.mark = mark
        transactionCount += 1
    }

    private mutating func note(_ change: Neo4jChange) {
        switch change {
        case .deletedNode(let id): deletedNodes.insert(id)
        case .deletedRelationship(let id): deletedRelationships.insert(id)
        case .createdRule(let entry):
            changesSchema = true
            if entry.rules.isEmpty { omissions.append(Omission(ofKindThatIsLacking: entry)) }
        case .droppedRule: changesSchema = true
        case .createdNode, .changedNode, .createdRelationship, .changedRelationship: break
        }
    }
}
