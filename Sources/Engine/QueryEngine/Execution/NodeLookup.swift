internal import GraphModel
internal import Storage

/// The nodes of a scan by the hash of some of their properties. It follows the changes of the transaction. So MERGE
/// without an index does not have to scan for each row.
final class NodeLookup {
    /// One for each node that has ever had a hash. Those with the same hash form a chain, linked by their places.
    private struct Entry {
        let node: UInt64
        /// -1 while the node is not in the scan, or lacks a property.
        var chain = -1
        var before = -1
        var after = -1
    }

    private var entries: ContiguousArray<Entry> = []
    private var places = IntegerTable()
    /// The number of each hash's chain, and the place of each chain's first entry.
    private var chains = IntegerTable()
    private var heads: ContiguousArray<Int> = []
    /// The changes of the transaction that it has followed; nil before it has any nodes.
    private var changeCount: Int?
    /// How often the join has found the graph changed.
    fileprivate var restartCount = 0
    /// What the frame counts for it.
    private var countedByteCount = 0

    /// To find the nodes costs about as much as so many scans.
    fileprivate static let restartCountMaximum = 24
    /// The memory for a node that has a hash of its own, roughly.
    private static let entryByteCount = 112

    /// The hash of some values. Equal values have the same one. nil when a value is null, which equals nothing.
    @inline(__always)
    static func hash<Failure>(_ count: Int, _ value: (Int) throws(Failure) -> Value) throws(Failure) -> Int64? {
        var hasher = Hasher()
        for index in 0..<count {
            let value = try value(index)
            if value.isNull { return nil }
            hasher.combine(value)
        }
        return Int64(hasher.finalize())
    }

    /// The nodes with a hash, in the order of a scan.
    func nodes(_ hash: Int64) -> ContiguousArray<UInt64> {
        var nodes: ContiguousArray<UInt64> = []
        let chain = chains.find(hash)
        var place = chain < 0 ? -1 : heads[chain]
        while place >= 0 {
            nodes.append(entries[place].node)
            place = entries[place].after
        }
        if nodes.count > 1 { nodes.sort() }
        return nodes
    }

    /// Finds all nodes the first time, and later those that have changed.
    ///
    /// - Throws: `.queryMemory`, and the errors that end a query.
    fileprivate func update(_ plan: JoinedScanPlan, _ frame: Frame) throws(GraphError) {
        let transaction = frame.transaction
        if changeCount == transaction.changeCount { return }
        let (label, keys) = (plan.scan.name.map(frame.token), plan.keys.map(frame.token))
        func put(_ id: UInt64) {
            let node = NodeID(id)
            let isFound = label.map { transaction.hasLabel($0, node) } ?? true
            move(
                id, to: isFound ? Self.hash(keys.count) { transaction.property(keys[$0], ofNode: node) ?? .null } : nil)
        }
        if let changeCount {
            transaction.forEachChange(since: changeCount, .node, label, keys, put)
        } else {
            var (cursor, hasMore, ids) = (0 as UInt64, true, ContiguousArray<UInt64>())
            while hasMore {
                try frame.checkControl()
                ids.removeAll(keepingCapacity: true)
                hasMore = plan.scan.find(frame, cursor: &cursor, limit: 1024, into: &ids)
                ids.forEach(put)
                try count(in: frame)
            }
        }
        changeCount = transaction.changeCount
        try count(in: frame)
    }

    /// Tells the frame how much memory it takes now. Throws `.queryMemory` when the look-ups take more than half of what
    /// the query may hold.
    private func count(in frame: Frame) throws(GraphError) {
        let byteCount = max(entries.count, heads.count) * Self.entryByteCount
        frame.lookupByteCount += byteCount - countedByteCount
        countedByteCount = byteCount
        try frame.requireRoom(forValueOf: 2 * frame.lookupByteCount)
    }

    private func move(_ node: UInt64, to hash: Int64?) {
        var place = places.find(Int64(node))
        if place >= 0 { unlink(place) }
        guard let hash else { return }
        if place < 0 {
            place = entries.count
            places.insert(Int64(node), place)
            entries.append(Entry(node: node))
        }
        var chain = chains.find(hash)
        if chain < 0 {
            chain = heads.count
            chains.insert(hash, chain)
            heads.append(-1)
        }
        entries[place] = Entry(node: node, chain: chain, after: heads[chain])
        if heads[chain] >= 0 { entries[heads[chain]].before = place }
        heads[chain] = place
    }

    private func unlink(_ place: Int) {
        let entry = entries[place]
        guard entry.chain >= 0 else { return }
        if entry.before < 0 { heads[entry.chain] = entry.after } else { entries[entry.before].after = entry.after }
        if entry.after >= 0 { entries[entry.after].before = entry.before }
        entries[place].chain = -1
    }
}

extension Frame {
    /// The nodes of a join as they are now. nil until the graph has changed often enough, and when they take too much
    /// memory.
    ///
    /// - Parameter hasGraphChanged: whether the graph has changed since the join has run last.
    func lookup(for plan: JoinedScanPlan, hasGraphChanged: Bool) -> NodeLookup? {
        guard let lookup = lookups.map({ $0[plan.number] ?? NodeLookup() }) else { return nil }
        if lookup.restartCount == 0 { lookups?[plan.number] = lookup }
        if hasGraphChanged { lookup.restartCount += 1 }
        guard lookup.restartCount > NodeLookup.restartCountMaximum else { return nil }
        do throws(GraphError) { try lookup.update(plan, self) } catch { giveUpLookups() }
        return lookups == nil ? nil : lookup
    }

    /// Frees the memory of all look-ups. The joins scan from now on.
    func giveUpLookups() { (lookups, lookupByteCount) = (nil, 0) }
}
