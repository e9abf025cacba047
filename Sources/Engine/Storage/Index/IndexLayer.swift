internal import Synchronization

/// The changes that transactions have made to one index since the last checkpoint, or since a transaction began. It is
/// an ordered list of entries (key, entity id). Each has the transactions that added or removed it, so readers see the
/// index as of their snapshot.
///
/// One thread writes. Any number of threads read, and never wait. This works because entries are in a skip list within
/// the layer's own memory. An entry is complete before a releasing store links it in, and it stays until the whole
/// layer is freed. Large layers also have a hash table, for look-ups by equality.
///
/// A change costs O(log n) in the size of the layer, however large the index is.
final class IndexLayer: @unchecked Sendable {
    // Safety: `memory` and `fingers` belong to the writer: the thread that holds the store's `applying` lock, or the
    // owner of a transaction. Everything that readers reach is immutable or atomic, and is published by a releasing
    // store.
    private var memory: Arena
    private let head: Node
    /// Where the last change was, on every level of the skip list. The next change is often close behind. There is one
    /// such place for each kind of key, told apart by the key's first byte.
    private let fingers: UnsafeMutablePointer<Node>
    /// Not an object, because each look-up would count a reference to it.
    private let byHash: UnsafeMutablePointer<IDTable>?
    private let nodeCount = Atomic<Int>(0)
    private let balance = Atomic<Int>(0)
    private let lastTransaction = Atomic<UInt64>(0)
    private static let heightMaximum = 12
    private static let fingerCount = 4

    /// - Parameter isLarge: whether many entries may come, and many look-ups.
    init(isLarge: Bool = true) {
        var memory = Arena(firstChunkByteCount: isLarge ? 1 << 14 : 1 << 10)
        head = Node.make(
            in: &memory, UnsafeRawBufferPointer(start: nil, count: 0), id: 0, stamp: 0, height: Self.heightMaximum,
            sameHash: 0)
        self.memory = memory
        fingers = .allocate(capacity: Self.fingerCount * Self.heightMaximum)
        fingers.initialize(repeating: head, count: Self.fingerCount * Self.heightMaximum)
        byHash = isLarge ? .allocate(capacity: 1) : nil
        byHash?.initialize(to: IDTable(minimumCapacity: 64, hasMarks: false))
    }

    deinit {
        fingers.deallocate()
        byHash?.deinitialize(count: 1).deallocate()
    }

    /// The number of entries that were ever changed in this layer.
    var count: Int { nodeCount.load(ordering: .relaxed) }
    /// The entries added less the entries removed: roughly by how many the index has grown.
    var netCount: Int { balance.load(ordering: .relaxed) }
    /// The same, exactly, as of a transaction; nil when a later one has changed the layer.
    func netCount(at transaction: UInt64) -> Int? {
        let count = balance.load(ordering: .acquiring)
        return lastTransaction.load(ordering: .relaxed) <= transaction ? count : nil
    }
    /// Memory of the layer, in bytes.
    var byteCount: Int { memory.byteCount + (byHash?.pointee.byteCount ?? 0) }

    // MARK: Reading, any thread

    /// The first entry at (key, id) or after it.
    func first(from key: UnsafeRawBufferPointer, id: UInt64) -> Node? {
        lastOrHead(before: key, id: id).next
    }

    /// The last entry before (key, id); nil when there is none. With a nil `key` the last entry of all.
    func last(before key: UnsafeRawBufferPointer?, id: UInt64) -> Node? {
        let node: Node
        if let key {
            node = lastOrHead(before: key, id: id)
        } else {
            var last = head
            for level in (0..<Self.heightMaximum).reversed() {
                while let next = last.next(level) { last = next }
            }
            node = last
        }
        return node == head ? nil : node
    }

    private func lastOrHead(before key: UnsafeRawBufferPointer, id: UInt64) -> Node {
        let keyHead = IndexKey.head(key)
        var node = head
        for level in (0..<Self.heightMaximum).reversed() {
            while let next = node.next(level), next.order(key, keyHead, id) < 0 { node = next }
        }
        return node
    }

    /// Calls `body` with every entry that has exactly this key, in no particular order.
    @inline(__always)
    func forEach(_ key: UnsafeRawBufferPointer, hash: UInt64, _ body: (Node) -> Void) {
        if let byHash {
            var node = byHash.pointee.lookUp(Self.slotKey(hash)).flatMap { Node($0) }
            while let current = node {
                if IndexKey.areEqual(current.key, key) { body(current) }
                node = current.sameHash
            }
            return
        }
        var node = first(from: key, id: 0)
        while let current = node, IndexKey.areEqual(current.key, key) {
            body(current)
            node = current.next
        }
    }

    /// Calls `body` with every entry, in ascending order.
    func forEach(_ body: (Node) -> Void) {
        var node = head.next
        while let current = node {
            body(current)
            node = current.next
        }
    }

    // An ``IDTable`` reserves one value for its own use, so one bit of the hash is dropped.
    private static func slotKey(_ hash: UInt64) -> UInt64 { hash >> 1 }

    // MARK: Writing, one thread

    /// Starts loading the memory that ``set(_:_:hash:id:transaction:)`` will read first.
    @inline(__always)
    func prefetch(hash: UInt64) { byHash?.pointee.prefetch(Self.slotKey(hash)) }

    /// Loads the entries that the searches for some ascending keys will pass. One search waits for memory at each step; these take
    /// their steps in turns, and so wait together.
    @inline(__always)
    func prefetchPaths(count: Int, entry: (Int) -> (key: UnsafeRawBufferPointer, id: UInt64)) {
        withUnsafeTemporaryAllocation(of: (node: Node, level: Int).self, capacity: count) { searches in
            searches.initialize(repeating: commonStart(entry(0), entry(count - 1)))
            var isUnderWay = true
            while exchange(&isUnderWay, with: false) {
                for number in 0..<count where searches[number].level >= 0 {
                    var (node, level) = searches[number]
                    let (key, id) = entry(number)
                    if let next = node.next(level), next.order(key, IndexKey.head(key), id) < 0 {
                        node = next
                    } else {
                        level -= 1
                    }
                    if level >= 0 { node.next(level)?.prefetch() }
                    searches[number] = (node, level)
                    isUnderWay = true
                }
            }
        }
    }

    /// Where the searches for all entries between two part. The level is -1 if they do not.
    private func commonStart(
        _ first: (key: UnsafeRawBufferPointer, id: UInt64), _ last: (key: UnsafeRawBufferPointer, id: UInt64)
    ) -> (node: Node, level: Int) {
        var node = head
        for level in (0..<Self.heightMaximum).reversed() {
            while let next = node.next(level), next.order(first.key, IndexKey.head(first.key), first.id) < 0 {
                node = next
            }
            if let next = node.next(level), next.order(last.key, IndexKey.head(last.key), last.id) < 0 {
                return (node, level)
            }
        }
        return (node, -1)
    }

    /// Makes room for so many more keys.
    func reserve(_ keyCount: Int) { byHash?.pointee.reserve(IDSpan(count: keyCount)) }

    /// Records that a transaction has added an entry to the index (`isPresent`) or removed it.
    func set(_ isPresent: Bool, _ key: UnsafeRawBufferPointer, id: UInt64, transaction: UInt64) {
        set(isPresent, key, hash: IndexKey.hash(key), id: id, transaction: transaction)
    }

    /// Records that the key of an entity has changed. An empty key stands for no entry.
    func move(_ id: UInt64, from old: UnsafeRawBufferPointer, to new: UnsafeRawBufferPointer, transaction: UInt64) {
        if IndexKey.areEqual(old, new) { return }
        if !old.isEmpty { set(false, old, id: id, transaction: transaction) }
        if !new.isEmpty { set(true, new, id: id, transaction: transaction) }
    }

    /// Like ``set(_:_:id:transaction:)``, for a key whose ``IndexKey/hash(_:)`` is known.
    func set(_ isPresent: Bool, _ key: UnsafeRawBufferPointer, hash: UInt64, id: UInt64, transaction: UInt64) {
        let before = change(isPresent, key, hash, id, transaction)
        if before != isPresent {
            // When the first change of an entry removes it, the entry is in a layer below or in the base.
            lastTransaction.store(transaction, ordering: .relaxed)
            balance.store(netCount + (isPresent ? 1 : -1), ordering: .releasing)
        }
    }

    /// Returns whether the entry was present before; nil when this is its first change.
    private func change(
        _ isPresent: Bool, _ key: UnsafeRawBufferPointer, _ hash: UInt64, _ id: UInt64, _ transaction: UInt64
    ) -> Bool? {
        let keyHead = IndexKey.head(key)
        // One entry in four is on the next higher level too. This is drawn from the entry itself, so that a run can be
        // repeated exactly.
        let draw = (hash ^ id &* 0x9E37_79B9_7F4A_7C15) &* 0xBF58_476D_1CE4_E5B9
        let height = min(Self.heightMaximum, 1 + (draw | 1).leadingZeroBitCount / 2)
        let newest = byHash?.pointee.lookUp(Self.slotKey(hash)).flatMap { Node($0) }
        let stamp = Node.stamp(isPresent, transaction)
        func make() -> Node {
            Node.make(in: &memory, key, id: id, stamp: stamp, height: height, sameHash: newest?.bits ?? 0)
        }
        func publish(_ node: Node) {
            byHash?.pointee.insert(Self.slotKey(hash), node.bits)
            nodeCount.store(count + 1, ordering: .relaxed)
        }
        // Entities are mostly added in the order of their ids. Then the place is right behind the last entry with this
        // key, and no search is needed.
        if height == 1, let newest, newest.id < id, IndexKey.areEqual(newest.key, key),
            newest.next.map({ $0.order(key, keyHead, id) > 0 }) ?? true
        {
            let node = make()
            node.setNext(newest.next, 0)
            newest.setNext(node, 0)
            publish(node)
            return nil
        }
        let finger = fingers + Int(key.first ?? 0) % Self.fingerCount * Self.heightMaximum
        seek(key, keyHead, id, finger)
        if let known = finger[0].next, known.order(key, keyHead, id) == 0 {
            return known.add(stamp, in: &memory)
        }
        let node = make()
        for level in 0..<height {
            // On the higher levels entries may have been added since the finger was there.
            while let next = finger[level].next(level), next.order(key, keyHead, id) < 0 { finger[level] = next }
            node.setNext(finger[level].next(level), level)
        }
        for level in 0..<height {
            finger[level].setNext(node, level)
            finger[level] = node
        }
        publish(node)
        return nil
    }

    /// Moves a finger forward to the place right before (key, id). On higher levels than necessary it may stay further
    /// back.
    private func seek(
        _ key: UnsafeRawBufferPointer, _ keyHead: UInt64, _ id: UInt64, _ finger: UnsafeMutablePointer<Node>
    ) {
        var level = 0
        if finger[0] == head || finger[0].order(key, keyHead, id) < 0 {
            // Climbs only as far as the distance requires.
            while level < Self.heightMaximum - 1, let next = finger[level].next(level), next.order(key, keyHead, id) < 0
            {
                level += 1
            }
        } else {
            level = Self.heightMaximum - 1
            finger.update(repeating: head, count: Self.heightMaximum)
        }
        var moved: Node?
        while true {
            var node = moved ?? finger[level]
            while let next = node.next(level), next.order(key, keyHead, id) < 0 {
                node = next
                moved = next
            }
            finger[level] = node
            if level == 0 { return }
            level -= 1
        }
    }
}
