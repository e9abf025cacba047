internal import GraphModel
internal import Storage

/// The nodes of a join, sorted by the key of each of its probes. For a row it finds all nodes that meet a probe, and
/// maybe a few others.
struct ProbeTable {
    /// The place is that among the nodes of the join.
    private typealias Entry = (rank: Int64, place: Int)

    private var sorted: [ContiguousArray<Entry>] = []
    private let nodes: ContiguousArray<UInt64>
    /// Whether each key is null or a ``Value/plainNumber``. A formula joins other values in other ways, or fails for them.
    private var hasPlainNumbers = true

    /// To make it costs about as much as to test all nodes for so many rows.
    static let plainRowCountMaximum = 32

    /// Throws what the keys throw, and `.queryMemory`.
    init(_ probes: [Step.Probe], of nodes: ContiguousArray<UInt64>, in slot: Slot, _ frame: Frame) throws(GraphError) {
        self.nodes = nodes
        let (batch, around) = (Batch(slotCount: frame.slotCount), frame.batch)
        defer { frame.batch = around }
        var vectors = VectorEvaluator()
        for probe in probes {
            try frame.hold(nodes.count * MemoryLayout<Entry>.stride)
            var entries: ContiguousArray<Entry> = []
            entries.reserveCapacity(nodes.count)
            for start in stride(from: 0, to: nodes.count, by: 1024) {
                try frame.checkControl()
                batch.columns[slot.index].ids = ContiguousArray(nodes[start...].prefix(1024))
                (batch.rowCount, frame.batch) = (batch.columns[slot.index].ids.count, batch)
                vectors.begin()
                let keys = vectors.evaluate(probe.nodeKey.vector, frame).map { (cells: $0.cells, kind: $0.kind) }
                for row in 0..<batch.rowCount {
                    let key =
                        if let keys { keys.cells.value(row, keys.kind) } else { try probe.nodeKey.evaluate(frame, row) }
                    guard let rank = Self.rank(key) else { continue }
                    entries.append((rank, start + row))
                    if key.plainNumber == nil { hasPlainNumbers = false }
                }
            }
            entries.sort { $0.rank < $1.rank }
            sorted.append(entries)
        }
    }

    /// Equal values have the same rank, and a greater number has no lower one. nil for null, which meets no probe.
    private static func rank(_ value: Value) -> Int64? {
        switch value {
        case .null: nil
        case .integer(let number): Double(number).orderedBits
        case .float(let number): rank(of: number)
        default: Int64(value.hashValue)
        }
    }

    /// -0 has the rank of 0.
    private static func rank(of number: Double) -> Int64 { (number == 0 ? 0 : number).orderedBits }

    /// The nodes for a row of the frame's batch, in the order of the join. nil when all nodes have to be tested, or when
    /// that is as fast.
    func nodes(_ probes: [Step.Probe], _ row: Int, _ frame: Frame) -> ContiguousArray<UInt64>? {
        var places: ContiguousArray<Int> = []
        for (probe, entries) in zip(probes, sorted) {
            // The filter meets the same error if it concerns a node.
            guard let ranges = try? ranks(probe.wanted, row, frame) else { return nil }
            for (lowest, highest) in ranges {
                let start = entries.count(before: { $0.rank >= lowest })
                let end = max(start, entries.count(before: { $0.rank > highest }))
                if places.count + end - start > nodes.count / 16 { return nil }
                places += entries[start..<end].lazy.map(\.place)
            }
        }
        places.sort()
        var found: ContiguousArray<UInt64> = []
        for place in places where nodes[place] != found.last { found.append(nodes[place]) }
        return found
    }

    /// The ranges of ranks that a row wants; nil when ranks cannot tell.
    private func ranks(
        _ wanted: Step.Probe.Wanted, _ row: Int, _ frame: Frame
    ) throws(GraphError) -> [(Int64, Int64)]? {
        switch wanted {
        case .equal(let value): return Self.rank(try value.evaluate(frame, row)).map { [($0, $0)] } ?? []
        case .among(let list):
            switch try list.evaluate(frame, row) {
            case .null: return []
            case .list(let list): return list.elements.compactMap(Self.rank).map { ($0, $0) }
            default: return nil
            }
        case .range(let lower, let upper):
            var bounds = [Int64.min, .max]
            for case (let side, let bound?) in [lower, upper].enumerated() {
                let value = try bound.evaluate(frame, row)
                guard let rank = Self.rank(value) else { return [] }
                switch value {
                case .integer, .float: bounds[side] = rank
                default: return nil
                }
            }
            return [(bounds[0], bounds[1])]
        case .solving(let formula, let operand, let result):
            guard hasPlainNumbers else { return nil }
            let values = (operand: try operand.evaluate(frame, row), result: try result.evaluate(frame, row))
            if values.operand.isNull { return [] }
            guard let operand = values.operand.plainNumber, let result = values.result.plainNumber else { return nil }
            let (lowest, highest) = formula.keys(operand: operand, result: result)
            return [(Self.rank(of: lowest), Self.rank(of: highest))]
        }
    }
}

extension Step.Probe.Formula {
    /// Bounds of the keys that solve it. They leave room for rounding, both here and in the query's own calculation.
    fileprivate func keys(operand: Double, result: Double) -> (lowest: Double, highest: Double) {
        let (middle, radius): (Double, Double) =
            switch self {
            case .distance: (operand, result)
            case .sum: (result - operand, 0)
            case .keyLessOperand: (operand + result, 0)
            case .operandLessKey: (operand - result, 0)
            }
        let reach = radius + (operand.magnitude + result.magnitude) * 0x1p-49
        return (middle - reach, middle + reach)
    }
}

extension Value {
    /// The number, if it is so small that a float holds it exactly, and that the sum of two does not overflow.
    fileprivate var plainNumber: Double? {
        switch self {
        case .integer(let number) where number.magnitude <= 1 << 53: Double(number)
        case .float(let number) where number.magnitude <= 0x1p53: number
        default: nil
        }
    }
}

extension ContiguousArray {
    /// The number of elements before the first one that is behind. All elements after that one must be behind too.
    fileprivate func count(before isBehind: (Element) -> Bool) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if isBehind(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
