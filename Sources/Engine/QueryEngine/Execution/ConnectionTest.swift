internal import GraphModel
internal import Storage

/// A relationship that a row has already, by its ends. A pattern may not use it again. So it does not count for a degree,
/// and an expansion leaves out one of the relationships between these nodes.
struct UsedRelationship {
    let near: Slot
    let far: Slot

    /// Whether it is one of the relationships of a node that lead to nodes with these labels.
    func isAmongThose(of node: Slot, _ labels: [Int], _ frame: Frame, _ row: Int) -> Bool {
        func id(_ slot: Slot) -> UInt64 { frame.batch.columns[slot.index].ids[row] }
        return id(node) == id(near)
            && labels.allSatisfy { frame.transaction.hasLabel(frame.token($0), NodeID(id(far))) }
    }

    /// Takes 1 from the degree of each row where it is.
    func subtract(from degrees: Vector, of node: Slot, _ labels: [Int], _ frame: Frame) {
        let (nodes, ends) = (frame.batch.columns[node.index].ids, frame.batch.columns[near.index].ids)
        let (cells, rows) = (degrees.cells, 0..<min(nodes.count, ends.count, degrees.cells.count))
        if labels.allSatisfy(frame.isLabelOfAll) {
            for row in rows { cells.words[row] &-= nodes[row] == ends[row] ? 1 : 0 }
        } else {
            for row in rows where nodes[row] == ends[row] && isAmongThose(of: node, labels, frame, row) {
                cells.words[row] &-= 1
            }
        }
    }
}

/// Tests whether two nodes are connected, for conditions such as `(a)-[:T]->(b)`.
///
/// It is called for one row after the other. When consecutive rows have a node in common, it builds a table of that
/// node's neighbours.
struct ConnectionTest {
    private var types: TypeNumbers
    private let direction: Direction
    private var table = NeighbourTable()
    /// The node whose neighbours are in the table; `noID` when there is none.
    private var tableNode = noID
    /// Whether that node is the start of the pattern, not its end.
    private var isTableOfFrom = false
    /// The nodes of the row before, and for how many rows each of them has stayed the same.
    private var lastFrom = noID
    private var lastTo = noID
    private var fromCount = 0
    private var toCount = 0
    private var neighbours: ContiguousArray<UInt64> = []
    private lazy var hasLabel = Vector()
    /// The degree of each node by its id, or -1. Empty until four degrees have been asked for each node: a scan alone may
    /// ask two or three times, and gains nothing from it.
    private var knownDegrees: ContiguousArray<Int32> = []
    private var askedCount = 0

    init(_ direction: Direction, _ types: [Int]) {
        self.direction = direction
        self.types = TypeNumbers(types)
    }

    /// Whether a node has any relationship of this kind.
    mutating func holds(_ frame: Frame, from: UInt64) -> Bool {
        guard from != noID, let types = types.resolve(frame) else { return false }
        let transaction = frame.transaction
        if direction == .both {
            return transaction.degree(NodeID(from), .outgoing, types: types) > 0
                || transaction.degree(NodeID(from), .incoming, types: types) > 0
        }
        return transaction.degree(NodeID(from), direction, types: types) > 0
    }

    /// The number of a node's relationships of this kind. Without a direction, one from the node to itself counts once.
    ///
    /// - Parameter labels: only relationships to nodes that have all of them count.
    mutating func degree(_ frame: Frame, of node: UInt64, _ labels: [Int]) -> Int {
        guard node != noID, let types = types.resolve(frame) else { return 0 }
        if labels.allSatisfy(frame.isLabelOfAll) {
            return frame.transaction.degree(NodeID(node), direction, types: types)
        }
        var count = 0
        var pieces = Hubs.pieces(of: node, direction, types, frame)
        while pieces.next(&neighbours) {
            for label in labels.dropFirst() {
                neighbours.removeAll { !frame.transaction.hasLabel(frame.token(label), NodeID($0)) }
            }
            frame.transaction.test(frame.token(labels[0]), of: neighbours, into: hasLabel)
            let cells = hasLabel.cells
            count = cells.rows.reduce(count) { $0 &+ Int(cells.words[$1]) }
        }
        return count
    }

    /// The same for many nodes.
    mutating func degrees(_ frame: Frame, of nodes: ContiguousArray<UInt64>, _ labels: [Int], into result: Vector) {
        askedCount += nodes.count
        let end = Int(frame.transaction.nodeIDEnd)
        if askedCount > 4 * end, end <= CodeMemory.nodeCountMaximum, frame.transaction.isReadOnly {
            if knownDegrees.isEmpty { beginRemembering(frame, end, labels, using: result) }
            return rememberedDegrees(frame, of: nodes, labels, into: result)
        }
        guard labels.allSatisfy(frame.isLabelOfAll), direction != .both, let types = types.resolve(frame) else {
            // These go through the neighbours, and an expansion repeats its nodes.
            var last = (node: noID, degree: 0)
            return result.produce(.integer, nodes.count) { row in
                if nodes[row] != last.node { last = (nodes[row], degree(frame, of: nodes[row], labels)) }
                return Int64(last.degree)
            }
        }
        frame.transaction.degrees(of: nodes, direction, types: types, into: result)
    }

    /// Degrees for which no neighbour has to be tested take so little time that it reads those of all nodes.
    private mutating func beginRemembering(_ frame: Frame, _ end: Int, _ labels: [Int], using vector: Vector) {
        knownDegrees = ContiguousArray(repeating: -1, count: end)
        guard labels.allSatisfy(frame.isLabelOfAll), direction != .both, let types = types.resolve(frame),
            types.count <= 1
        else { return }
        for start in stride(from: 0, to: end, by: 1024) {
            let nodes = ContiguousArray(UInt64(start)..<UInt64(min(start + 1024, end)))
            frame.transaction.degrees(of: nodes, direction, types: types, into: vector)
            let cells = vector.cells
            for row in cells.rows { knownDegrees[start + row] = Int32(exactly: cells.words[row]) ?? -1 }
        }
    }

    private mutating func rememberedDegrees(
        _ frame: Frame, of nodes: ContiguousArray<UInt64>, _ labels: [Int], into result: Vector
    ) {
        result.begin(.integer, count: nodes.count)
        let words = result.cells.words
        var row = 0
        while row < nodes.count {
            knownDegrees.withUnsafeBufferPointer { known in
                while row < nodes.count, nodes[row] < known.count, case let degree = known[Int(nodes[row])], degree >= 0
                {
                    (words[row], row) = (Int64(degree), row &+ 1)
                }
            }
            if row == nodes.count { return }
            let degree = degree(frame, of: nodes[row], labels)
            if nodes[row] < knownDegrees.count { knownDegrees[Int(nodes[row])] = Int32(exactly: degree) ?? -1 }
            (words[row], row) = (Int64(degree), row + 1)
        }
    }

    mutating func holds(_ frame: Frame, from: UInt64, to: UInt64) -> Bool {
        guard from != noID, to != noID, let types = types.resolve(frame) else { return false }
        guard frame.transaction.isReadOnly else { return look(frame, from, to, types) }
        if tableNode != noID {
            if isTableOfFrom && tableNode == from { return table.first(to) >= 0 }
            if !isTableOfFrom && tableNode == to { return table.first(from) >= 0 }
        }
        fromCount = from == lastFrom ? fromCount + 1 : 0
        toCount = to == lastTo ? toCount + 1 : 0
        (lastFrom, lastTo) = (from, to)
        let count = max(fromCount, toCount)
        if count == 0 { return look(frame, from, to, types) }
        // The node will probably come as many times again. So a table is worthwhile if the node has about that many
        // relationships.
        let isOfFrom = fromCount >= toCount
        let (node, end) = isOfFrom ? (from, to) : (to, from)
        let seen = isOfFrom ? direction : direction.reversed
        if frame.transaction.expansionCost(node, seen, types: types) > 64 * count {
            return look(frame, from, to, types)
        }
        table.fill(frame.transaction, node, seen, types, withRelationships: false)
        tableNode = node
        isTableOfFrom = isOfFrom
        return table.first(end) >= 0
    }

    /// The same for many pairs: 1 for those that are connected, else 0.
    mutating func test(_ frame: Frame, from: ContiguousArray<UInt64>, to: ContiguousArray<UInt64>, into result: Vector)
    {
        result.produce(.integer, from.count) { row in
            let (node, end) = isTableOfFrom ? (from[row], to[row]) : (to[row], from[row])
            let isInTable = node == tableNode && node != noID
            return (isInTable ? table.first(end) >= 0 : holds(frame, from: from[row], to: to[row])) ? 1 : 0
        }
    }

    /// Searches the relationships of the node that has fewer of them.
    private mutating func look(_ frame: Frame, _ from: UInt64, _ to: UInt64, _ types: [TokenID]) -> Bool {
        let search = frame.transaction.search(from: from, to: to, direction, types: types)
        var pieces = Hubs.pieces(of: search.near.rawValue, search.direction, types, frame)
        while pieces.next(&neighbours) {
            if neighbours.contains(search.far) { return true }
        }
        return false
    }

    /// Forgets everything about the execution.
    mutating func reset() {
        tableNode = noID
        (lastFrom, lastTo) = (noID, noID)
        (fromCount, toCount) = (0, 0)
        table.reset()
        if askedCount > 0 { (knownDegrees, askedCount) = ([], 0) }
        if neighbours.capacity > 1 << 14 { (neighbours, hasLabel) = ([], Vector()) }
    }
}
