internal import GraphModel

/// Nodes by a key that can be lowered, the least first. Each entry has four children, which share a cache line or two.
struct NodeHeap: Sendable {
    private struct Entry {
        let key: Double
        let node: NodeIndex
    }

    private let entries: Buffer<Entry>
    /// Where each node is; `none` outside the heap.
    private let places: Buffer<UInt32>
    private var count: Int = 0

    private static var childCount: Int { 4 }

    init(nodeCount: Int, _ job: Job) throws(GraphError) {
        entries = try job.buffer(uninitializedCount: nodeCount)
        places = try job.buffer(repeating: .none, count: nodeCount)
    }

    /// The node that comes next, unless a lesser key is added.
    var first: NodeIndex? { count > 0 ? entries[0].node : nil }

    /// Adds a node, or gives it a key that is not greater than its present one.
    @inline(__always)
    mutating func lower(_ node: NodeIndex, to key: Double) {
        var place = Int(places[node])
        if places[node] == .none {
            place = count
            count += 1
        }
        while place > 0 {
            let parent = (place &- 1) / Self.childCount
            guard key < entries[parent].key else { break }
            put(entries[parent], at: place)
            place = parent
        }
        put(Entry(key: key, node: node), at: place)
    }

    @inline(__always)
    mutating func popFirst() -> NodeIndex? {
        guard let first else { return nil }
        count -= 1
        let last = entries[count]
        var place = 0
        while let child = leastChild(of: place), entries[child].key < last.key {
            put(entries[child], at: place)
            place = child
        }
        put(last, at: place)
        places[first] = .none
        return first
    }

    mutating func removeAll() {
        for place in 0..<count { places[entries[place].node] = .none }
        count = 0
    }

    @inline(__always)
    private func leastChild(of place: Int) -> Int? {
        let first = place &* Self.childCount &+ 1
        guard first < count else { return nil }
        // By arithmetic, since no branch on these keys can be predicted.
        @inline(__always) func lesser(_ one: Int, _ other: Int) -> Int {
            one &+ (other &- one) &* (entries[other].key < entries[one].key ? 1 : 0)
        }
        if first &+ Self.childCount <= count {
            return lesser(lesser(first, first &+ 1), lesser(first &+ 2, first &+ 3))
        }
        return (first..<count).reduce(first, lesser)
    }

    @inline(__always)
    private func put(_ entry: Entry, at place: Int) {
        entries[place] = entry
        places[entry.node] = UInt32(truncatingIfNeeded: place)
    }
}
