internal import GraphModel

/// The labels of a node. All nodes of an overlay or of a transaction that have the same share one.
final class LabelSet: Sendable {
    let tokens: [TokenID]

    fileprivate init(_ tokens: [TokenID]) { self.tokens = tokens }
}

/// Makes and keeps ``LabelSet``s, so that versions can refer to them without counting references.
struct LabelSets {
    /// Most transactions have no more than these, and need no hash table.
    private var first: [LabelSet] = []
    private var rest: [[TokenID]: LabelSet] = [:]
    private(set) var byteCount = 0
    /// The last answers. Nodes that follow each other mostly have the same labels.
    private var lastSingle: (label: TokenID, set: Unmanaged<LabelSet>)?
    private var lastStored: (generation: UInt32, range: Int, number: UInt16, set: Unmanaged<LabelSet>?)?

    private static var firstCountMaximum: Int { 8 }
    /// The object, its array and its place.
    private static var setByteCount: Int { 128 }

    /// The set of these labels in this order; nil for none.
    @inline(__always)
    mutating func set(of labels: some Collection<TokenID>) -> Unmanaged<LabelSet>? {
        guard let label = labels.first else { return nil }
        if labels.count > 1 { return findOrAdd(labels) }
        if lastSingle?.label != label { lastSingle = (label, findOrAdd(labels)) }
        return lastSingle?.set
    }

    /// The set of the labels that a node has in a snapshot.
    mutating func set(ofNode id: UInt64, in view: StoreView, at transaction: UInt64) -> Unmanaged<LabelSet>? {
        if let version = view.version(ofNode: id, at: transaction) { return set(of: version.labels) }
        guard let (range, number) = view.base.labelSet(ofNode: id) else { return nil }
        let generation = view.base.generation
        if let last = lastStored, last.generation == generation, last.range == range, last.number == number {
            return last.set
        }
        let found = set(of: view.labels(ofNode: id, at: transaction))
        lastStored = (generation, range, number, found)
        return found
    }

    /// Goes through the labels of all sets, in no particular order.
    func forEachLabel(_ body: (TokenID) -> Void) {
        for set in first { set.tokens.forEach(body) }
        for tokens in rest.keys { tokens.forEach(body) }
    }

    private mutating func findOrAdd(_ labels: some Collection<TokenID>) -> Unmanaged<LabelSet> {
        for set in first where set.tokens.elementsEqual(labels) { return .passUnretained(set) }
        let tokens = Array(labels)
        if let known = rest[tokens] { return .passUnretained(known) }
        let set = LabelSet(tokens)
        if first.count < Self.firstCountMaximum { first.append(set) } else { rest[tokens] = set }
        byteCount += Self.setByteCount + tokens.count * MemoryLayout<TokenID>.stride
        return .passUnretained(set)
    }
}
