internal import FileSystem
package import GraphModel

/// Derives from commands and claims which locks they need. Entities that the graph does not have yet need none.
struct LockDerivation {
    private let view: StoreView
    private let at: UInt64
    private(set) var requests: [LockBatch.Request] = []

    init(over state: AppliedState) { (view, at) = (state.view, state.position.transactionID.rawValue) }

    /// Everything that a write set needs.
    init(_ writeSet: WriteSet, over state: AppliedState) {
        self.init(over: state)
        writeSet.commands.forEachEntityCommand { add($0) }
        addClaims(writeSet.claims[...]) { writeSet.commands.decoded }
        for bits in writeSet.claimedKeys { add(LockBatch.Request(LockTable.Key(bits: bits))) }
    }

    mutating func add(_ request: LockBatch.Request) { if requests.last != request { requests.append(request) } }

    private mutating func add(node id: UInt64, _ mode: LockMode) {
        if view.nodeExists(id, at: at) { add(LockBatch.Request(LockTable.Key(NodeID(id)), mode)) }
    }

    @discardableResult
    private mutating func add(relationship id: UInt64) -> RelationshipRecord? {
        let record = view.relationship(id, at: at)
        if let record { add(LockBatch.Request(LockTable.Key(record.id))) }
        return record
    }

    mutating func add(_ command: EntityCommand) {
        switch command {
        case .createRelationship(_, _, let start, let end, _):
            add(node: start, .attaching)
            add(node: end, .attaching)
        case .setNodeProperty(let id, _), .addLabel(let id, _), .removeLabel(let id, _), .deleteNode(let id):
            add(node: id, .exclusive)
        case .setRelationshipProperty(let id, _): add(relationship: id)
        case .deleteRelationship(let id):
            guard let record = add(relationship: id) else { return }
            add(node: record.start.rawValue, .attaching)
            add(node: record.end.rawValue, .attaching)
        case .createNode: break
        }
    }

    /// - Parameter commands: asked only for merged relationships.
    mutating func addClaims(_ claims: ArraySlice<WriteSet.Claim>, commands: () -> DecodedCommands) {
        var merged = IDMap<MergeBinding>()
        for claim in claims {
            if let binding = claim.mergeBinding {
                merged.set(claim.keyHash, binding)
            } else if let entity = claim.touchedEntity {
                if entity.isNode { add(node: entity.id, .exclusive) } else { add(relationship: entity.id) }
            } else {
                add(LockBatch.Request(claim.lockKey))
            }
        }
        if merged.isEmpty { return }
        var scratch: [UInt8] = []
        for new in CreatedRelationship.all(in: Array(commands()), withAddedLabels: false) {
            if let binding = merged[new.id] { addPattern(new, binding, &scratch) }
        }
    }

    /// The key is a sum over bound nodes and values. So it depends neither on direction nor on provisional tokens.
    private mutating func addPattern(_ new: CreatedRelationship, _ binding: MergeBinding, _ scratch: inout [UInt8]) {
        let (hasStart, hasEnd) = (binding.contains(.start), binding.contains(.end))
        if hasStart && !view.nodeExists(new.start, at: at) || hasEnd && !view.nodeExists(new.end, at: at) { return }
        var sum: UInt64 = 0
        func hash(_ value: Value, weight: UInt64 = 1) {
            scratch.removeAll(keepingCapacity: true)
            _ = IndexKey.append(value, to: &scratch)
            sum &+= scratch.withUnsafeBytes { IndexKey.hash($0) } &* weight
        }
        func hash(end id: UInt64, isBound: Bool, _ node: CreatedRelationship.Node?) {
            if isBound { return hash(.integer(Int64(id)), weight: 3) }
            for property in node?.properties ?? [] { hash(property.value) }
        }
        hash(end: new.start, isBound: hasStart, new.newStart)
        hash(end: new.end, isBound: hasEnd, new.newEnd)
        for property in new.properties { hash(property.value) }
        add(LockBatch.Request(LockTable.Key(predicate: sum)))
        let node = NodeID(hasStart ? new.start : new.end)
        add(LockBatch.Request(key: LockTable.Key(node), mode: .attaching, dependsOnRelationships: true))
    }
}

extension WriteSet.Claim {
    var lockKey: LockTable.Key { .init(predicate: Self.mixed(Self.salted(keyHash, by: rule))) }

    /// Tells the same key of different rules apart. It is its own inverse.
    static func salted(_ hash: UInt64, by rule: SchemaRuleID) -> UInt64 { hash ^ UInt64(rule.rawValue) << 32 }

    /// Different hashes stay different.
    static func mixed(_ hash: UInt64) -> UInt64 { hash &* 0x9E37_79B9_7F4A_7C15 }
}

extension Store {
    /// The locks on entities that a write set needs. A master takes them when it orders a write set from another member.
    /// Returns nil when the bytes are not a write set.
    package func locksNeeded(by submission: Submission) -> [(key: LockTable.Key, mode: LockMode)]? {
        guard let writeSet = try? submission.writeSet() else { return nil }
        var derivation = LockDerivation(over: state)
        writeSet.commands.forEachEntityCommand { derivation.add($0) }
        return derivation.requests.map { ($0.key, $0.mode) }
    }

    /// Throws `.conflict` when a write set that was made without locks would overtake the holder of one.
    ///
    /// - Parameter own: holds the locks that the write set's transaction has after all, such as explicit ones.
    package func requireUnlocked(_ writeSet: WriteSet, besides own: LockSessionID?) throws(GraphError) {
        guard locks.hasDeferringSessions else { return }
        for request in LockDerivation(writeSet, over: state).requests
        where locks.isBlocked(request.key, request.mode, for: own) {
            throw GraphError(.conflict, "another transaction holds the lock of \(request.key): run it again")
        }
    }
}
