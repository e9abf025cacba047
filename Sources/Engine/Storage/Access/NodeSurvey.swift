internal import GraphModel

/// Where the hidden nodes of a snapshot may be, and which types of relationships they may have.
///
/// 1. Scan the candidates: the nodes with a denied label, or all nodes where others can be hidden too.
/// 2. For each hidden one, mark the block of ids that it lies in.
/// 3. Add the types of its relationships, from the base and from every overlay.
///
/// Both sets can only be too large: a block has other nodes too, a mask stands for several types, and an overlay also has
/// later commits. So a node outside the blocks is visible, and so are both nodes of a relationship of another type.
struct NodeSurvey {
    /// One bit for each block.
    private var marks: ContiguousArray<UInt64> = []
    /// Nothing is known of the blocks from this one on.
    private var blockCount: UInt64 = 0
    /// A block has two to the power of this many ids.
    private var blockShift: UInt64 = 0
    /// The types that hidden nodes may have.
    private(set) var types: TypeMask = TypeMask([])

    /// There are at most two to the power of this many blocks, so the marks stay in the processor's first cache.
    private static let blockBitCount: Int = 15
    private static let scanCountMaximum: Int = 4096

    /// One that rules nothing out.
    init() {}

    /// - Parameter labels: every hidden node has one of them; nil stands for all nodes.
    init(of state: AppliedState, labels: [TokenID?], isHidden: (UInt64) -> Bool) {
        let idBitCount = UInt64.bitWidth - state.nextNodeID.leadingZeroBitCount
        blockShift = UInt64(max(0, idBitCount - Self.blockBitCount))
        blockCount = state.nextNodeID >> blockShift + 1
        marks = ContiguousArray(repeating: 0, count: Int(blockCount) / UInt64.bitWidth + 1)
        types = TypeMask()
        // The transaction that asks may have changes of its own, and may track its reads.
        let snapshot = Transaction(reading: state)
        var ids: ContiguousArray<UInt64> = []
        for label in labels {
            var cursor: UInt64 = 0
            var hasMore = true
            while hasMore {
                ids.removeAll(keepingCapacity: true)
                hasMore = snapshot.scanNodes(label: label, cursor: &cursor, limit: Self.scanCountMaximum, into: &ids)
                for id in ids where isHidden(id) { add(id, in: state.view) }
            }
        }
    }

    /// Whether it rules anything out.
    var isTaken: Bool { blockCount > 0 }

    @inline(__always)
    func mayHide(node id: UInt64) -> Bool {
        let block = id &>> blockShift
        return block >= blockCount || marks[Int(truncatingIfNeeded: block / 64)] &>> block & 1 != 0
    }

    private mutating func add(_ id: UInt64, in view: StoreView) {
        let block = id >> blockShift
        invariant(block < blockCount, "a snapshot has a node beyond its last id")
        marks[Int(block / 64)] |= 1 &<< block
        addStoredTypes(of: id, isIncoming: false, in: view.base)
        addStoredTypes(of: id, isIncoming: true, in: view.base)
        for layer in view.layers {
            guard let entry = layer.node(id) else { continue }
            types = types.union(entry.pointee.outgoingTypes.value).union(entry.pointee.incomingTypes.value)
        }
        invariant(mayHide(node: id), "a hidden node lies outside the marked blocks")
    }

    private mutating func addStoredTypes(of id: UInt64, isIncoming: Bool, in base: Base) {
        guard let (adjacency, slot) = base.adjacency(id, isIncoming: isIncoming) else { return }
        adjacency.pointee.forEachGroup(slot, types: []) { type, _ in types = types.union(TypeMask(type: type)) }
    }
}
