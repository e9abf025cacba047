internal import GraphModel

/// The relationships that the latest transactions have created at existing nodes.
///
/// MERGE creates a relationship because its snapshot has none that fits. The ``Sequencer`` validates that read by precision
/// locking (Jordan, Banerjee and Batman 1981): it tests the pattern against all relationships that were ordered since the
/// snapshot. The pattern need not be sent, because the commands that create it have exactly its type, labels and
/// properties. Whatever the commands do not tell counts as a match, which costs a retry.
struct RecentRelationships {
    private var entries = ReleasingQueue<LogRecord>()
    private var byteCount = 0
    /// The last transaction that is forgotten.
    private var floor = TransactionID.zero
    /// The bound for the log entries that are remembered. The oldest go first.
    private static let byteCountMaximum = 8 << 20

    mutating func record(_ entry: LogRecord) {
        entries.append(entry)
        byteCount += entry.bytes.count
        while byteCount > Self.byteCountMaximum, let oldest = entries.removeFirst() {
            floor = oldest.position.transactionID
            byteCount -= oldest.bytes.count
        }
    }

    /// The last transaction after a snapshot that may have created one of the patterns.
    func lastCreator(of patterns: MergedPatterns, after snapshot: TransactionID) -> TransactionID? {
        for index in (0..<entries.count).reversed() {
            guard let entry = entries[index], entry.position.transactionID > snapshot else { break }
            let commands = Array(DecodedCommands(entry.bytes[LogEntryHeader.byteCount...]))
            if patterns.mayBeCreated(by: commands) { return entry.position.transactionID }
        }
        return snapshot < floor ? floor : nil
    }
}

/// The one-hop patterns that a write set has merged, hashed so that a relationship is tested against all at once.
struct MergedPatterns {
    /// An end is nil where the pattern does not bind it.
    private struct Hop: Hashable {
        let type: TokenID
        let start: UInt64?
        let end: UInt64?
    }

    /// What patterns ask of the relationship and of the unbound node, apart from the values.
    private struct Shape: Hashable {
        let relationshipKeys: [TokenID]
        let labels: [TokenID]
        let nodeKeys: [TokenID]
    }

    private var values: [Hop: [Shape: Set<[Value]>]] = [:]

    var isEmpty: Bool { values.isEmpty }

    mutating func add(_ relationship: CreatedRelationship, _ binding: MergeBinding) {
        let start = binding.contains(.start) ? relationship.start : nil
        let end = binding.contains(.end) ? relationship.end : nil
        let node = start == nil ? relationship.newStart : end == nil ? relationship.newEnd : nil
        let nodeProperties = node?.properties ?? []
        let shape = Shape(
            relationshipKeys: relationship.properties.map(\.key), labels: node?.labels ?? [],
            nodeKeys: nodeProperties.map(\.key))
        let wanted = (relationship.properties + nodeProperties).map(\.value)
        for (start, end) in [(start, end), (end, start)].prefix(binding.contains(.undirected) ? 2 : 1) {
            values[Hop(type: relationship.type, start: start, end: end), default: [:]][shape, default: []]
                .insert(wanted)
        }
    }

    fileprivate func mayBeCreated(by commands: [Command]) -> Bool {
        CreatedRelationship.all(in: commands).contains { new in
            mayMatch(Hop(type: new.type, start: new.start, end: new.end), new.properties, nil)
                || mayMatch(Hop(type: new.type, start: new.start, end: nil), new.properties, new.newEnd)
                || mayMatch(Hop(type: new.type, start: nil, end: new.end), new.properties, new.newStart)
        }
    }

    private func mayMatch(_ hop: Hop, _ properties: [Property], _ node: CreatedRelationship.Node?) -> Bool {
        values[hop]?.contains { shape, wanted in
            if let node, !shape.labels.allSatisfy(node.labels.contains) { return false }
            let found =
                shape.relationshipKeys.compactMap { properties.value($0) }
                + shape.nodeKeys.compactMap { node?.properties.value($0) }
            return found.count < shape.relationshipKeys.count + shape.nodeKeys.count || wanted.contains(found)
        } ?? false
    }
}

/// A relationship as a write set creates it, with those of its nodes that the same write set creates.
struct CreatedRelationship {
    typealias Node = (labels: [TokenID], properties: [Property])

    let id: UInt64
    let type: TokenID
    let start: UInt64
    let end: UInt64
    let properties: [Property]
    let newStart: Node?
    let newEnd: Node?

    /// - Parameter withAddedLabels: whether nodes also have the labels that later commands add.
    static func all(in commands: [Command], withAddedLabels: Bool = true) -> [CreatedRelationship] {
        var nodes: [UInt64: Node] = [:]
        for command in commands {
            switch command {
            case .createNode(let id, let labels, let properties): nodes[id] = (labels, properties.settled())
            case .addLabel(let id, let label) where withAddedLabels: nodes[id]?.labels.append(label)
            default: break
            }
        }
        return commands.compactMap { command in
            guard case .createRelationship(let id, let type, let start, let end, let properties) = command else {
                return nil
            }
            return CreatedRelationship(
                id: id, type: type, start: start, end: end, properties: properties.settled(), newStart: nodes[start],
                newEnd: nodes[end])
        }
    }
}
