internal import GraphModel
internal import Storage

/// The ends of walks up a forest, as linked lists that share their tails. Each node is expanded and tested once, however many
/// walks pass it.
///
/// For a batch of starts:
/// 1. Give each unknown start an entry.
/// 2. Expand the new entries, a level at a time, and link each to its parent. An unknown parent is new in the next level.
/// 3. Test the new nodes against the conditions on a walk's end.
/// 4. Give each new entry its *match*: the nearest entry that passes, itself included. Parents get theirs first.
///
/// A walk's ends are then the match of its start, the match of that one's parent, and so on. That is right as long as no node
/// has two parents and no cycle exists: each start then has one path of each length, and none repeats a relationship. Steps 2
/// and 4 check both. Otherwise, and without memory, the lists give up for the rest of the execution.
final class AncestorLists {
    private struct Entry {
        var parent = AncestorLists.noEntry
        var match = AncestorLists.unresolved
        var passes = false
    }

    private static var noEntry: Int32 { -1 }
    private static var unresolved: Int32 { -2 }
    /// The match of an entry that waits for its parent's.
    private static var waiting: Int32 { -3 }
    /// With its node, and its share of the hash table.
    private static let entryByteCount = 96
    private static let byteCountMaximum = 64 << 20
    /// So many nodes are expanded at a time. A hub among them is copied once before the lists give up.
    private static let blockSize = 32

    private let frame: Frame
    private let direction: Direction
    private let end: Slot
    private let conditions: [CompiledPredicate]
    private var numbers = IntegerTable()
    private var nodes: ContiguousArray<UInt64> = []
    private var entries: ContiguousArray<Entry> = []
    /// The entry of each start of the last batch.
    private var starts: ContiguousArray<Int32> = []
    private var heldByteCount = 0
    private var hasGivenUp = false
    /// The state of the graph in which the entries hold.
    private var version: (snapshot: TransactionID, changeCount: Int)?

    private let tested: Batch
    private var filter = RowFilter()
    private var parents: ContiguousArray<UInt64> = []
    private var parentCounts: ContiguousArray<Int> = []
    private var stack: ContiguousArray<Int> = []

    init(_ expansion: Step.Expansion, _ walk: Step.SharedWalk, _ frame: Frame) {
        self.frame = frame
        direction = expansion.direction
        end = expansion.to
        conditions = walk.conditions
        tested = Batch(slotCount: frame.slotCount)
    }

    private var entryCountMaximum: Int {
        min(Self.byteCountMaximum, frame.control.byteCountMaximum / 8) / Self.entryByteCount
    }

    /// Prepares the lists of these starts. Returns false when their walks have to go one by one.
    func add(_ ids: ContiguousArray<UInt64>, types: [TokenID]) throws(GraphError) -> Bool {
        guard !hasGivenUp, ids.count >= frame.vectorRowCountMinimum else { return false }
        let current = (frame.transaction.snapshotTransactionID, frame.transaction.changeCount)
        if version.map({ $0 != current }) ?? false || entries.count > entryCountMaximum / 2 { removeAll() }
        version = current

        let firstNew = entries.count
        numbers.expect(ids.count)
        numbers.prefetch(count: ids.count) { Int64(bitPattern: ids[$0]) }
        starts.removeAll(keepingCapacity: true)
        for id in ids { starts.append(id == noID ? Self.noEntry : number(of: id)) }
        if try linkParents(from: firstNew, types), holdEntries() {
            try test(from: firstNew)
            if findMatches(from: firstNew) { return true }
        }
        removeAll()
        hasGivenUp = true
        return false
    }

    /// Calls `body` with the ends of a start's walks that pass the conditions, the nearest first, until it returns false.
    ///
    /// - Parameter row: the position of the start in the last batch.
    @inline(__always)
    func allEnds(_ row: Int, includesStart: Bool, _ body: (UInt64) throws(GraphError) -> Bool) throws(GraphError)
        -> Bool
    {
        guard starts[row] != Self.noEntry else { return true }
        var next = match(of: includesStart ? starts[row] : entries[Int(starts[row])].parent)
        while next != Self.noEntry {
            invariant(next >= 0 && entries[Int(next)].passes, "entry \(next) is no match")
            guard try body(nodes[Int(next)]) else { return false }
            next = match(of: entries[Int(next)].parent)
        }
        return true
    }

    private func match(of entry: Int32) -> Int32 { entry == Self.noEntry ? Self.noEntry : entries[Int(entry)].match }

    @inline(__always)
    private func number(of node: UInt64) -> Int32 {
        let known = numbers.find(Int64(bitPattern: node))
        if known >= 0 { return Int32(known) }
        numbers.insert(Int64(bitPattern: node), nodes.count)
        nodes.append(node)
        entries.append(Entry())
        return Int32(nodes.count - 1)
    }

    /// Step 2. Returns false at a node with several parents, and when there are too many entries.
    private func linkParents(from first: Int, _ types: [TokenID]) throws(GraphError) -> Bool {
        let countMaximum = entryCountMaximum
        var next = first
        while next < nodes.count {
            guard nodes.count <= countMaximum else { return false }
            let block = next..<min(next + Self.blockSize, nodes.count)
            try frame.step(block.count)
            parents.removeAll(keepingCapacity: true)
            parentCounts.removeAll(keepingCapacity: true)
            let limit = ExpansionLimit(neighbourCount: .max, degree: Hubs.degree(frame))
            frame.transaction.expand(
                nodes[block], direction, types: types, limit: limit, neighbours: &parents, counts: &parentCounts)
            guard parentCounts.count == block.count, parentCounts.allSatisfy({ $0 <= 1 }) else { return false }
            numbers.prefetch(count: parents.count) { Int64(bitPattern: parents[$0]) }
            var taken = 0
            for (entry, count) in zip(block, parentCounts) where count == 1 {
                let parent = number(of: parents[taken])
                entries[entry].parent = parent
                taken += 1
            }
            next = block.upperBound
        }
        return true
    }

    /// Returns false when the query has no room for them.
    private func holdEntries() -> Bool {
        let moreByteCount = entries.count * Self.entryByteCount - heldByteCount
        // The frame counts the bytes even when it refuses them.
        heldByteCount += moreByteCount
        return (try? frame.hold(moreByteCount)) != nil
    }

    /// Step 3.
    private func test(from first: Int) throws(GraphError) {
        if conditions.isEmpty {
            for entry in first..<entries.count { entries[entry].passes = true }
            return
        }
        let outer = frame.batch
        defer { frame.batch = outer }
        for start in stride(from: first, to: nodes.count, by: frame.batchRowCount) {
            try frame.checkControl()
            let part = nodes[start..<min(start + frame.batchRowCount, nodes.count)]
            tested.columns[end.index].ids.replaceSubrange(0..., with: part)
            tested.rowCount = part.count
            for condition in conditions where tested.rowCount > 0 {
                try filter.keep(tested, [end], where: condition, isLenient: true, frame)
            }
            // The nodes that stay are in the order of their entries.
            var entry = start
            for node in tested.columns[end.index].ids {
                while nodes[entry] != node { entry += 1 }
                entries[entry].passes = true
            }
        }
    }

    /// Step 4. Returns false at a cycle.
    private func findMatches(from first: Int) -> Bool {
        for new in first..<entries.count {
            var above = Int32(new)
            while match(of: above) == Self.unresolved {
                entries[Int(above)].match = Self.waiting
                stack.append(Int(above))
                above = entries[Int(above)].parent
            }
            var nearest = match(of: above)
            if nearest == Self.waiting { return false }
            while let entry = stack.popLast() {
                if entries[entry].passes { nearest = Int32(entry) }
                entries[entry].match = nearest
            }
        }
        return true
    }

    private func removeAll() {
        frame.release(heldByteCount)
        forgetEntries()
    }

    private func forgetEntries() {
        heldByteCount = 0
        numbers.removeAll()
        nodes = []
        entries = []
        stack = []
        parents = []
    }

    /// Forgets the execution, whose end releases the memory in the frame.
    func reset() {
        if version == nil { return }
        forgetEntries()
        version = nil
        hasGivenUp = false
        tested.trim()
        filter.reset()
    }
}
