package import GraphModel

// What a transaction depends on although its commands do not show it. It travels as claims with reserved rule numbers,
// which masters of all releases accept.

/// The ends of a merged relationship that had a value before the clause.
package struct MergeBinding: OptionSet, Sendable {
    package let rawValue: UInt32
    package init(rawValue: UInt32) { self.rawValue = rawValue }

    package static let start = MergeBinding(rawValue: 1)
    package static let end = MergeBinding(rawValue: 2)
    /// The pattern also matches a relationship in the other direction.
    package static let undirected = MergeBinding(rawValue: 4)

    package init(start: Bool, end: Bool, undirected: Bool) {
        self = [start ? .start : [], end ? .end : [], undirected ? .undirected : []]
    }
}

extension Transaction {
    /// Beyond so many, a write without effect is part of a bulk update, and does not count as a change.
    private static let touchedCountMaximum = 10_000

    /// Notes that a relationship was created because none matched its pattern. The commit conflicts with any transaction
    /// that has created a matching one since the snapshot.
    package func noteMerged(_ id: RelationshipID, _ binding: MergeBinding) {
        guard !binding.isDisjoint(with: [.start, .end]) else { return }
        writes?.claims.append(WriteSet.Claim(merging: id, binding))
    }

    /// Locks an entity at which a write has no effect, and lets it conflict as if it were changed. Programs for Neo4j
    /// use such writes as locks.
    package func touch(_ entity: EntityID) throws(GraphError) {
        try requireWritable()
        if writes?.touched.count ?? 0 < Self.touchedCountMaximum { try lockAsIfChanged(entity) }
    }

    /// Whether a write has had no effect on what this transaction sees.
    package var hasTouchedEntities: Bool { writes?.touched.isEmpty == false }

    /// As ``touch(_:)``, for any number of entities.
    package func lockAsIfChanged(_ entity: EntityID) throws(GraphError) {
        try requireWritable()
        switch entity {
        case .node(let id):
            guard view.nodeExists(id.rawValue, at: at) else { return }
            try lock(id, .exclusive)
        case .relationship(let id):
            guard view.relationship(id.rawValue, at: at) != nil else { return }
            try lock(id, .exclusive)
        }
        if writes?.touched.insert(entity).inserted == true {
            writes?.claims.append(WriteSet.Claim(touching: entity))
        }
    }
}

extension WriteSet.Claim {
    private static let touchedNode: UInt32 = 0xFFFF_FFF0
    private static let touchedRelationship: UInt32 = 0xFFFF_FFF1
    private static let merged: UInt32 = 0xFFFF_FFF8

    /// Every serializable transaction claims this key. So none is ordered between the validation and the commit of another.
    static let serializable = Self(rule: SchemaRuleID(0xFFFF_FFF2), keyHash: 0)

    fileprivate init(merging id: RelationshipID, _ binding: MergeBinding) {
        self.init(rule: SchemaRuleID(Self.merged | binding.rawValue), keyHash: id.rawValue)
    }

    fileprivate init(touching entity: EntityID) {
        let rule = entity.kind == .node ? Self.touchedNode : Self.touchedRelationship
        self.init(rule: SchemaRuleID(rule), keyHash: entity.number)
    }

    /// Set when `keyHash` is the id of a merged relationship.
    var mergeBinding: MergeBinding? {
        rule.rawValue >= Self.merged ? MergeBinding(rawValue: rule.rawValue - Self.merged) : nil
    }

    var touchedEntity: Sequencer.EntityKey? {
        guard Self.touchedNode...Self.touchedRelationship ~= rule.rawValue else { return nil }
        return Sequencer.EntityKey(id: keyHash, isNode: rule.rawValue == Self.touchedNode)
    }
}
