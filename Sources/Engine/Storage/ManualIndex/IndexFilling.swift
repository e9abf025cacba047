/// Collects what a running transaction adds to one named index. Additions are kept in a plain list, which is fast. They
/// are put into the transaction's own layer only when the transaction reads the index.
final class IndexFilling {
    let index: ManualIndex
    private let below: IndexView
    /// The last transaction whose changes the snapshot sees.
    private let base: UInt64
    /// The layer with the transaction's own changes; nil while there is none.
    var own: IndexLayer?
    private var added: [(id: UInt64, key: String, value: IndexedValue)] = []
    /// Hashes of the pairs in `added`, and some others. A pair whose hash is missing here is certainly not in `added`.
    private var marks: Set<UInt64> = []
    /// Reused for building keys.
    private var memory: [UInt8] = []

    init(_ index: ManualIndex, below: IndexView, at base: UInt64, own: IndexLayer?) {
        self.index = index
        self.below = below
        self.base = base
        self.own = own
    }

    enum Place { case nowhere, below, perhapsAdded }

    /// Finds out whether the index has a pair already. `.perhapsAdded` means that only the sorted entries can tell.
    func find(_ id: UInt64, _ key: String, _ value: IndexedValue) -> Place {
        ManualIndexKey.write(entity: id, key, value, into: &memory)
        return memory.withUnsafeBytes { bytes in
            let hash = IndexKey.hash(bytes)
            // The hash is recorded even when the pair turns out to be in the index below. Asking for it again then only
            // leads to unnecessary sorting.
            if !marks.insert(hash).inserted { return .perhapsAdded }
            return below.containsPair(bytes, hash: hash, at: base, own: own) ? .below : .nowhere
        }
    }

    /// Adds a pair that ``find(_:_:_:)`` has not found.
    func add(_ id: UInt64, _ key: String, _ value: IndexedValue) { added.append((id, key, value)) }

    /// Puts the collected pairs into the transaction's own layer.
    func layer(into layer: IndexLayer) {
        for entry in added {
            index.forEachKey(entry.id, entry.key, entry.value, in: &memory) {
                layer.set(true, $0, id: entry.id, transaction: 1)
            }
        }
        added = []
        marks = []
    }

    var isLayered: Bool { added.isEmpty }
}
