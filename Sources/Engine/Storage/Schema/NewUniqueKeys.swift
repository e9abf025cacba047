internal import GraphModel

/// Finds the keys that a transaction adds to the index of a uniqueness constraint, and whether any of them may be taken.
///
/// 1. Each entity that the commands concern gives its present key, unless it had that in the snapshot.
/// 2. The keys are looked up in the snapshot, a few dozen at a time. A key is taken if an entity there still has it.
/// 3. Their hashes are sorted. Two entities with the same hash may have the same key.
///
/// A duplicate has at least one entity with a new key. The other has either kept its key, which step 2 finds, or has a new
/// one too, which step 3 finds. So no ordered index of the transaction's own is needed unless there is a suspicion.
struct NewUniqueKeys {
    private struct Entry: Ranked {
        /// See ``WriteSet/Claim/salted(_:by:)``.
        let saltedHash: UInt64
        let id: UInt64

        /// The order in which the sequencer keeps them.
        var rank: UInt64 { WriteSet.Claim.mixed(saltedHash) }
    }

    private let transaction: Transaction
    private let index: IndexView
    private var entries: [Entry] = []
    /// The keys of the last entries, which have not been looked up yet.
    private var keyEnds: [Int] = []
    private var keyBytes: [UInt8] = []
    private var holders: ContiguousArray<UInt64> = []
    /// False only if no two entities have the same key.
    private(set) var mayHaveDuplicate = false

    private static var blockCount: Int { 32 }

    init(of transaction: Transaction, in index: IndexView) {
        self.transaction = transaction
        self.index = index
        keyBytes = transaction.takeScratch()
        if let writes = transaction.writes, writes.undraftedNodes.count == writes.commands.count, index.entity == .node
        {
            entries.reserveCapacity(writes.commands.count)
            writes.forEachEntityCommand { add(untouched: $0) }
        } else {
            transaction.forEachChange(since: 0, index.entity, index.token, index.keys) { add($0) }
        }
        lookUpBlock()
        transaction.giveBack(exchange(&keyBytes, with: []))
        entries.sortByRank()
        var hasTie = false
        entries.forEachTie { tie in
            let first = tie[0].id
            if tie.contains(where: { $0.id != first }) { hasTie = true }
        }
        if hasTie { mayHaveDuplicate = true }
        entries.removeRepeatedRanks()
    }

    var claims: some Collection<WriteSet.Claim> {
        entries.lazy.map { [rule = index.id] in
            WriteSet.Claim(rule: rule, keyHash: WriteSet.Claim.salted($0.saltedHash, by: rule))
        }
    }

    private mutating func add(_ id: UInt64) {
        if entries.last?.id == id { return }
        let start = keyBytes.count
        transaction.appendKey(of: id, in: index, to: &keyBytes)
        let end = keyBytes.count
        if end == start { return }
        if transaction.isBelowSnapshotEnd(id, index.entity) {
            transaction.view.appendKey(of: id, in: index, at: transaction.at, to: &keyBytes)
            let isKept = keyBytes[start..<end] == keyBytes[end...]
            keyBytes.removeLast(keyBytes.count - (isKept ? start : end))
            if isKept { return }
        }
        addEntry(id, keyStart: start)
    }

    /// Takes the key of a new node from its command, which has each property once.
    @inline(__always)
    private mutating func add(untouched creation: EntityCommand) {
        guard case .createNode(let id, let labels, let properties) = creation, labels.contains(index.token) else {
            return
        }
        let start = keyBytes.count
        index.appendKey(to: &keyBytes, packed: { key in properties.first { $0.key == key } })
        if keyBytes.count > start { addEntry(id, keyStart: start) }
    }

    private mutating func addEntry(_ id: UInt64, keyStart start: Int) {
        let hash = keyBytes.withUnsafeBytes { IndexKey.hash(UnsafeRawBufferPointer(rebasing: $0[start...])) }
        entries.append(Entry(saltedHash: WriteSet.Claim.salted(hash, by: index.id), id: id))
        keyEnds.append(keyBytes.count)
        if keyEnds.count == Self.blockCount { lookUpBlock() }
    }

    private mutating func lookUpBlock() {
        var bytes = exchange(&keyBytes, with: [])
        bytes.withUnsafeBytes { bytes in
            func key(_ number: Int) -> UnsafeRawBufferPointer {
                UnsafeRawBufferPointer(rebasing: bytes[(number == 0 ? 0 : keyEnds[number - 1])..<keyEnds[number]])
            }
            let first = entries.count - keyEnds.count
            func hash(_ number: Int) -> UInt64 {
                WriteSet.Claim.salted(entries[first + number].saltedHash, by: index.id)
            }
            let known = index.knownKeys(count: keyEnds.count, key: key, hash: hash)
            for number in keyEnds.indices where known &>> number & 1 != 0 && isTaken(key(number)) {
                mayHaveDuplicate = true
            }
        }
        bytes.removeAll(keepingCapacity: true)
        keyBytes = bytes
        keyEnds.removeAll(keepingCapacity: true)
    }

    private mutating func isTaken(_ key: UnsafeRawBufferPointer) -> Bool {
        holders.removeAll(keepingCapacity: true)
        transaction.seek(index, key, seesOwnChanges: false, into: &holders)
        return holders.contains { holder in
            var present: [UInt8] = []
            transaction.appendKey(of: holder, in: index, to: &present)
            return present.elementsEqual(key)
        }
    }
}

extension IndexView {
    /// A bit for each of at most 64 keys that the run or a layer has ever had. Their look-ups wait for memory together.
    @inline(__always)
    fileprivate func knownKeys(count: Int, key: (Int) -> UnsafeRawBufferPointer, hash: (Int) -> UInt64) -> UInt64 {
        var known: UInt64 = 0
        for layer in layers where layer.count > 0 {
            for number in 0..<count { layer.prefetch(hash: hash(number)) }
            for number in 0..<count { layer.forEach(key(number), hash: hash(number)) { _ in known |= 1 &<< number } }
        }
        guard let run, run.chunkCount > 0 else { return known }
        withUnsafeTemporaryAllocation(of: Int.self, capacity: count) { chunks in
            for number in 0..<count {
                chunks.initializeElement(at: number, to: run.chunk(for: key(number), id: 0))
                run[chunks[number]].prefetch(hash: hash(number), stage: 0)
            }
            for number in 0..<count {
                run.forEachRun(key(number), hash: hash(number), from: chunks[number]) { _, _ in known |= 1 &<< number }
            }
        }
        return known
    }
}
