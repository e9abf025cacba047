internal import GraphModel
internal import Synchronization

/// The changes of one node in an overlay. It lies in the overlay's arena.
struct NodeEntry: ~Copyable {
    /// The address of the newest ``EntityVersion``; 0 when only relationships of the node have changed.
    let newestVersion = Atomic<UInt>(0)
    let outgoing = NodeDelta()
    let incoming = NodeDelta()
    /// The types in the lists of each direction. An expansion of other types reads the base alone.
    let outgoingTypes = TypeMask.Shared()
    let incomingTypes = TypeMask.Shared()

    @inline(__always)
    func hasChanged(_ types: TypeMask, isIncoming: Bool) -> Bool {
        types.meets(isIncoming ? incomingTypes.value : outgoingTypes.value)
    }

    /// Whether the mask of a direction has the types of the newest entries in its lists. The writer marks a type before it
    /// publishes an entry, and this reads in the opposite order.
    func maskCoversLists(isIncoming: Bool) -> Bool {
        withDelta(isIncoming: isIncoming) { delta in
            let added = delta.added.elements
            let removed = delta.removed.elements
            var types: [TokenID] = []
            if added.count > 0 { types.append(added[added.count - 1].pointee.type) }
            if removed.count > 0 { types.append(removed[removed.count - 1].pointee.type) }
            return types.allSatisfy { hasChanged(TypeMask([$0]), isIncoming: isIncoming) }
        }
    }

    @inline(__always)
    func version(at transactionID: UInt64) -> EntityVersion? {
        EntityVersion(address: newestVersion.load(ordering: .acquiring))?.visible(at: transactionID)
    }

    @inline(__always)
    func withDelta<R>(isIncoming: Bool, _ body: (borrowing NodeDelta) -> R) -> R {
        isIncoming ? body(incoming) : body(outgoing)
    }
}

/// The changes to a node's relationships in one direction.
struct NodeDelta: ~Copyable {
    let added = DeltaList<AddedEdge>()
    /// Relationships that were removed in this overlay but created before it.
    let removed = DeltaList<RemovedEdge>()

    @inline(__always)
    var isEmpty: Bool { added.isEmpty && removed.isEmpty }

    /// By how many relationships a snapshot has more than what is below the overlay.
    ///
    /// - Parameter type: nil for all.
    @inline(__always)
    func degreeChange(type: TokenID?, at transaction: UInt64) -> Int {
        let newEdges = added.elements
        let lostEdges = removed.elements
        var change = 0
        for index in 0..<newEdges.count where newEdges[index].pointee.isVisible(at: transaction) {
            if type == nil || type == newEdges[index].pointee.type { change += 1 }
        }
        for index in 0..<lostEdges.count where lostEdges[index].pointee.deletedBy <= transaction {
            if type == nil || type == lostEdges[index].pointee.type { change -= 1 }
        }
        return change
    }

    /// Starts loading both lists.
    @inline(__always)
    func prefetch() {
        added.prefetch()
        removed.prefetch()
    }
}

/// One relationship that was created, changed or deleted in an overlay.
///
/// During a ``Migration`` the id of a deleted relationship may be given to another one. Each has an entry, and the overlay's
/// table leads to the newest.
struct RelationshipEntry: ~Copyable {
    /// The address of the entry of the relationship that had this id before; 0 when this overlay has none.
    let earlierAddress: UInt
    let start: UInt64
    let end: UInt64
    let type: TokenID
    /// The transaction that created the relationship; 0 when it was created before this overlay.
    let createdBy: UInt64
    /// The places of the relationship in the lists of its two nodes; -1 when it was created before this overlay.
    let outgoingIndex: Int
    let incomingIndex: Int
    /// The transaction that deleted the relationship; `UInt64.max` while it exists.
    let deletedBy = Atomic<UInt64>(.max)
    let newestVersion = Atomic<UInt>(0)

    @inline(__always)
    var earlier: UnsafeMutablePointer<RelationshipEntry>? { UnsafeMutablePointer(bitPattern: earlierAddress) }

    @inline(__always)
    func version(at transactionID: UInt64) -> EntityVersion? {
        EntityVersion(address: newestVersion.load(ordering: .acquiring))?.visible(at: transactionID)
    }
}

/// A new relationship, in the list of one of its two nodes.
struct AddedEdge: ~Copyable {
    let neighbour: UInt64
    let relationship: UInt64
    let createdBy: UInt64
    let deletedBy = Atomic<UInt64>(.max)
    let type: TokenID

    @inline(__always)
    func isVisible(at transaction: UInt64) -> Bool {
        createdBy <= transaction && deletedBy.load(ordering: .relaxed) > transaction
    }
}

/// A removed relationship, in the list of one of its two nodes. It hides the relationship that is in the base or in an
/// older overlay.
struct RemovedEdge: ~Copyable {
    let relationship: UInt64
    let deletedBy: UInt64
    let type: TokenID
    /// The relationship's place in a run of the base; `noPlace` when it is not there.
    let place: UInt32
    /// The base to which `place` belongs; see ``Base/generation``.
    let generation: UInt32

    static let noPlace = UInt32.max
}
