internal import GraphModel

/// The rows that threads share. A *morsel* is a range of them.
enum MorselSource: Sendable {
    /// Ranges of ids.
    case scan(ScanPlan)
    /// Ranges of rows.
    case rows([(slot: Slot, column: Column)])

    /// The longest morsel out of so many ids or rows. Ids that a scan passes over take no time, so time does not bound these.
    func morselLengthMaximum(of count: Int, _ frame: Frame) -> Int {
        guard case .scan = self else { return max(1, count) }
        return max(frame.batchRowCount, min(1 << 14, count / 64))
    }

    /// Pushes a morsel through some operators, and leaves no row in their buffers.
    ///
    /// - Parameter batch: memory for the rows.
    func feed(_ morsel: Range<Int>, to head: Operator, in batch: Batch) throws(GraphError) {
        let frame = head.frame
        switch self {
        case .scan(let scan):
            var cursor = UInt64(morsel.lowerBound)
            var hasMore = true
            while hasMore {
                try frame.checkControl()
                batch.columns[scan.slot.index].ids.removeAll(keepingCapacity: true)
                hasMore = scan.find(
                    frame, cursor: &cursor, below: UInt64(morsel.upperBound), limit: frame.batchRowCount,
                    into: &batch.columns[scan.slot.index].ids)
                batch.rowCount = batch.columns[scan.slot.index].ids.count
                if batch.rowCount > 0 { _ = try head.push(batch) }
            }
        case .rows(let columns):
            for start in stride(from: morsel.lowerBound, to: morsel.upperBound, by: frame.batchRowCount) {
                try frame.checkControl()
                Self.copy(morsel[start...].prefix(frame.batchRowCount), of: columns, to: batch)
                _ = try head.push(batch)
            }
        }
        _ = try head.drain()
    }

    private static func copy(_ rows: Range<Int>, of columns: [(slot: Slot, column: Column)], to batch: Batch) {
        for (slot, column) in columns {
            if slot.isID {
                batch.columns[slot.index].ids.removeAll(keepingCapacity: true)
                batch.columns[slot.index].ids += column.ids[rows]
            } else {
                batch.columns[slot.index].values.removeAll(keepingCapacity: true)
                batch.columns[slot.index].values += column.values[rows]
            }
        }
        batch.rowCount = rows.count
    }
}

/// A range that one thread works through from its front, in morsels that take about the same time.
struct MorselCursor {
    private(set) var rest: Range<Int>
    private var length: Int
    private let lengthMaximum: Int

    /// Long enough to hide the cost of a lock and of emptying the operators. Threads wait for each other no longer than this.
    private static let morselNanoseconds: UInt64 = 500_000
    private static let growthMaximum = 8

    init(_ range: Range<Int>, lengthMaximum: Int) {
        rest = range
        self.lengthMaximum = lengthMaximum
        length = max(1, min(range.count / 256, 64, lengthMaximum))
    }

    var isWorthSplitting: Bool { rest.count >= 2 * length }

    mutating func take() -> Range<Int>? {
        guard !rest.isEmpty else { return nil }
        let morsel = rest.prefix(length)
        rest = morsel.upperBound..<rest.upperBound
        return morsel
    }

    /// Lets the time that a morsel took decide the length of the next one.
    mutating func note(_ morsel: Range<Int>, nanoseconds: UInt64) {
        let fitting = Int(UInt64(morsel.count) * Self.morselNanoseconds / max(1, nanoseconds))
        length = max(1, min(fitting, Self.growthMaximum * morsel.count, lengthMaximum))
    }

    /// Gives away the second half of the rest.
    mutating func split() -> MorselCursor {
        let middle = rest.lowerBound + rest.count / 2
        var back = self
        back.rest = middle..<rest.upperBound
        rest = rest.lowerBound..<middle
        return back
    }

    /// Gives away all of the rest.
    mutating func handOver() -> MorselCursor {
        defer { rest = rest.lowerBound..<rest.lowerBound }
        return self
    }
}
