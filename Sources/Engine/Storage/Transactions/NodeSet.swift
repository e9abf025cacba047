public import GraphModel

/// A set of nodes that keeps the order in which they were added. Used to expand a graph level by level.
///
/// It has a bit for each node of the store, and a list of the nodes that are in the set. Emptying it costs only as much
/// as its content, so use one set for many walks.
public struct NodeSet: ~Copyable {
    private var words: ContiguousArray<UInt64> = []
    private var members: ContiguousArray<UInt64> = []
    /// The number of nodes in the set. `members` may be longer; the rest of it is spare room.
    public private(set) var count = 0

    public init() {}

    public var isEmpty: Bool { count == 0 }

    /// The node at a place in the order in which they were added.
    public subscript(place: Int) -> UInt64 {
        precondition(place < count)
        return members[place]
    }

    /// Appends the nodes at these places to an array.
    public func append(_ places: Range<Int>, to nodes: inout ContiguousArray<UInt64>) {
        precondition(places.upperBound <= count)
        nodes.append(contentsOf: members[places])
    }

    /// Removes all nodes for whose places `isKept` returns false. The others stay in order.
    public mutating func filter(_ isKept: (Int) -> Bool) {
        var kept = 0
        for place in 0..<count {
            let node = members[place]
            if isKept(place) {
                members[kept] = node
                kept += 1
            } else {
                words[Int(node >> 6)] &= ~(1 << (node & 63))
            }
        }
        count = kept
    }

    /// Empties the set. Frees its memory when that is more than `byteCount` bytes.
    public mutating func removeAll(keepingAtMost byteCount: Int) {
        if (words.count + members.count) * 8 > byteCount { self = NodeSet() } else { removeAll() }
    }

    /// Makes room for all nodes up to this id.
    mutating func reserve(upTo end: UInt64) {
        let wordCount = Int(end >> 6) + 1
        if words.count < wordCount { words.append(contentsOf: repeatElement(0, count: wordCount - words.count)) }
    }

    public func contains(_ node: NodeID) -> Bool {
        let word = Int(node.rawValue >> 6)
        return word < words.count && words[word] & (1 << (node.rawValue & 63)) != 0
    }

    /// Adds a node. Returns whether it is new in the set.
    @discardableResult
    public mutating func insert(_ node: NodeID) -> Bool {
        reserve(upTo: node.rawValue)
        let before = count
        insert(node.rawValue)
        return count > before
    }

    /// Adds a node. ``reserve(upTo:)`` must have made room for it.
    @inline(__always)
    mutating func insert(_ node: UInt64) {
        let word = Int(truncatingIfNeeded: node >> 6)
        let old = words[word]
        let bit = (1 as UInt64) << (node & 63)
        if old & bit != 0 { return }
        words[word] = old | bit
        if count == members.count { members.append(node) } else { members[count] = node }
        count += 1
    }

    /// Adds the nodes of a run. ``reserve(upTo:)`` must have made room for them.
    @inline(__always)
    mutating func insert(_ run: NeighbourRun) {
        if run.isWide {
            insert(run.base.assumingMemoryBound(to: UInt64.self), run.count)
        } else {
            insert(run.base.assumingMemoryBound(to: UInt32.self), run.count)
        }
    }

    /// Adds nodes without a branch for each. Whether a node is new is nearly random, so the processor would often
    /// predict the branch wrongly.
    @inline(__always)
    private mutating func insert<ID: FixedWidthInteger & UnsignedInteger>(_ nodes: UnsafePointer<ID>, _ nodeCount: Int)
    {
        if members.count < count + nodeCount {
            members.append(
                contentsOf: repeatElement(0, count: max(members.count, count + nodeCount - members.count, 64)))
        }
        var end = count
        let wordCount = words.count
        words.withUnsafeMutableBufferPointer { words in
            members.withUnsafeMutableBufferPointer { members in
                for index in 0..<nodeCount {
                    let node = UInt64(nodes[index])
                    let word = Int(truncatingIfNeeded: node >> 6)
                    // The verification of a segment ensures that its ids are below the store's highest id.
                    assert(word < wordCount)
                    let old = words[word]
                    words[word] = old | (1 as UInt64) << (node & 63)
                    members[end] = node
                    end &+= 1 &- Int(truncatingIfNeeded: old >> (node & 63) & 1)
                }
            }
        }
        count = end
    }

    public mutating func removeAll() {
        if count * 4 > words.count {
            for index in words.indices { words[index] = 0 }
        } else {
            for index in 0..<count { words[Int(members[index] >> 6)] = 0 }
        }
        count = 0
    }

    /// Calls `body` with the nodes, in the order in which they were added.
    public func forEach(_ body: (UInt64) -> Void) { for index in 0..<count { body(members[index]) } }

    func withNodes<R>(_ body: (UnsafeBufferPointer<UInt64>) -> R) -> R {
        members.withUnsafeBufferPointer { body(UnsafeBufferPointer(rebasing: $0[..<count])) }
    }
}
