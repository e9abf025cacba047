internal import GraphModel

/// Collects the entries that a transaction adds to one layer or removes from it, and changes the layer in one sorted run. So
/// each entry lands close to the one before. Meanwhile the memory for later entries is being loaded.
struct PendingEntries {
    private struct Entry: Ranked {
        /// The first bytes after those that all keys have in common, as a number with the same order.
        var rank: UInt64
        /// Twice the id, and 1 for an addition.
        let idAndKind: UInt64
        let hash: UInt64
        /// Where its key begins. It also tells which of two entries came first.
        let offset: UInt32
        let byteCount: UInt32

        var id: UInt64 { idAndKind >> 1 }
        var isPresent: Bool { idAndKind & 1 == 1 }
    }
    private var bytes: [UInt8] = []
    private var entries: [Entry] = []
    /// How many bytes all keys have in common at their beginning.
    private var commonByteCount = 0
    private static var lookAhead: Int { 8 }
    /// In a layer that is larger than the caches, so many searches go on at once.
    private static var searchCount: Int { 16 }
    private static var cachedEntryCount: Int { 16_000 }
    /// Sorting more together gains nothing, and takes memory.
    private static var byteCountMaximum: Int { 8 << 20 }

    /// Whether the caller must ``put(into:transaction:)`` them before it adds more.
    var isFull: Bool { bytes.count + entries.count * MemoryLayout<Entry>.stride >= Self.byteCountMaximum }

    mutating func set(_ isPresent: Bool, _ key: UnsafeRawBufferPointer, id: UInt64) {
        if entries.isEmpty {
            commonByteCount = key.count
        } else if commonByteCount > 0 {
            bytes.withUnsafeBytes { bytes in
                let shared = UnsafeRawBufferPointer(rebasing: bytes[..<commonByteCount])
                commonByteCount = IndexKey.commonByteCount(shared, key)
            }
        }
        entries.append(
            Entry(
                rank: 0, idAndKind: id << 1 | (isPresent ? 1 : 0), hash: IndexKey.hash(key),
                offset: UInt32(bytes.count), byteCount: UInt32(key.count)))
        bytes.append(contentsOf: key)
    }

    /// Changes the layer, and forgets the entries. Changes of the same entry keep their order.
    mutating func put(into layer: IndexLayer, transaction: UInt64) {
        bytes.withUnsafeBytes { bytes in
            func key(_ entry: Entry) -> UnsafeRawBufferPointer {
                UnsafeRawBufferPointer(rebasing: bytes[Int(entry.offset)..<Int(entry.offset) + Int(entry.byteCount)])
            }
            for index in entries.indices {
                entries[index].rank = IndexKey.head(
                    UnsafeRawBufferPointer(rebasing: key(entries[index])[commonByteCount...]))
            }
            entries.sortByRank()
            entries.forEachTie { tie in
                tie.sort { a, b in
                    let order = IndexKey.order(key(a), a.id, key(b), b.id)
                    return order == 0 ? a.offset < b.offset : order < 0
                }
            }
            invariant(
                zip(entries, entries.dropFirst()).allSatisfy { IndexKey.order(key($0), $0.id, key($1), $1.id) <= 0 },
                "the order of ranks is not that of the keys")
            let areFarApart = layer.count > max(Self.cachedEntryCount, 4 * entries.count)
            for (index, entry) in entries.enumerated() {
                if areFarApart, index.isMultiple(of: Self.searchCount) {
                    layer.prefetchPaths(count: min(Self.searchCount, entries.count - index)) {
                        (key(entries[index + $0]), entries[index + $0].id)
                    }
                }
                if index + Self.lookAhead < entries.count { layer.prefetch(hash: entries[index + Self.lookAhead].hash) }
                layer.set(entry.isPresent, key(entry), hash: entry.hash, id: entry.id, transaction: transaction)
            }
        }
        bytes.removeAll(keepingCapacity: true)
        entries.removeAll(keepingCapacity: true)
    }
}
