internal import GraphModel
internal import SearchIndex

/// Remembers which transaction last claimed a key. The ``Sequencer`` finds conflicts of unique values with it.
///
/// The claims of most transactions go into a hash table. Those of a very large one stay a sorted run, which takes a
/// fifth of the memory, and which others search. The sequencer remembers so few keys that there are only a few runs.
struct RecentClaims {
    private var table = IDMap<TransactionID>()
    /// The oldest first.
    private var runs: [(transaction: TransactionID, keys: [UInt64])] = []

    static var runCountMinimum: Int { 1 << 15 }

    /// The last transaction after a snapshot that has claimed a key.
    func lastClaim(of key: LockTable.Key, after snapshot: TransactionID) -> TransactionID? {
        let hashed = table[key.bits] ?? .zero
        for run in runs.reversed() {
            if run.transaction <= max(hashed, snapshot) { break }
            let place = run.keys.indices.lowerBound { run.keys[$0] < key.bits }
            if place < run.keys.count, run.keys[place] == key.bits { return run.transaction }
        }
        return hashed > snapshot ? hashed : nil
    }

    /// - Parameter keys: see ``WriteSet/claimedKeys``.
    mutating func record(_ keys: [UInt64], _ transaction: TransactionID) {
        invariant(runs.last?.transaction ?? .zero < transaction, "the claims of \(transaction) come after later ones")
        guard keys.count >= Self.runCountMinimum else {
            for key in keys { table.set(key, transaction) }
            return
        }
        invariant(zip(keys, keys.dropFirst()).allSatisfy(<=), "the claims of \(transaction) are not sorted")
        runs.append((transaction, keys))
    }

    mutating func removeAll() {
        runs = []
        table.removeAll()
    }
}
