internal import Database
internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Storage

/// Turns the rows of one run of a statement into chunks.
///
/// Those of a statement that writes are always kept until its end: before that they may never have happened.
struct ChunkCollector: ResultConsumer, Sendable {
    private static let rowCountMaximum: Int = 1 << 16
    private static let byteCountMaximum: Int = 4 << 20
    /// The longest time that streamed rows wait for others.
    private static let pauseNanoseconds: UInt64 = 20_000_000

    private(set) var columns: [String] = []
    /// Those that have not gone through the pipe.
    private(set) var chunks: [Chunk] = []
    private(set) var survey: Survey?
    private(set) var statistics: QueryStatistics = QueryStatistics()
    private var notifications: [QueryNotification] = []

    private var pipe: RowPipe?
    private let isSurvey: Bool
    private var detacher: Detacher = Detacher(in: nil)
    private var open: [ChunkColumn] = []
    private var openRowCount: Int = 0
    /// What the detacher had counted when the open chunk began.
    private var closedByteCount: Int = 0
    private var lastSent: UInt64 = 0

    /// - Parameter pipe: nil for a run on the caller's thread.
    init(_ delivery: Delivery, _ pipe: RowPipe?) {
        self.pipe = delivery == .stream ? pipe : nil
        isSurvey = delivery == .survey
    }

    mutating func prepare(for query: PreparedQuery) {
        if query.changesGraph { pipe = nil }
        notifications = query.notifications
    }

    mutating func begin(columns: [String], in transaction: Transaction) {
        self.columns = columns
        open = columns.map { _ in ChunkColumn() }
        detacher = Detacher(in: transaction.memory)
        notifications.removeAll { !$0.subject.holds(in: transaction) }
        if isSurvey { survey = Survey(columnCount: columns.count) }
        if pipe != nil { lastSent = monotonicNanoseconds() }
    }

    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
        if open.isEmpty { return }
        let valueColumns = open.indices.filter { batch.vector($0) == nil }.map { ($0, batch.values(ofColumn: $0)) }
        var start = 0
        while start < batch.rowCount {
            // The texts of vectors are short, but any value may be large. So a chunk may end after any row of those.
            var end = valueColumns.isEmpty ? batch.rowCount : start
            while end < batch.rowCount, end == start || openByteCount < Self.byteCountMaximum {
                for (place, values) in valueColumns { try open[place].append(values[end], &detacher, in: transaction) }
                end += 1
            }
            for place in open.indices {
                guard let vector = batch.vector(place) else { continue }
                try open[place].append(start..<end, of: vector, &detacher, in: transaction)
            }
            try finishRows(count: end - start, in: transaction)
            start = end
            if start < batch.rowCount { try batch.checkControl() }
        }
    }

    private mutating func finishRows(count: Int, in transaction: Transaction) throws(GraphError) {
        try detacher.count(count * open.count * MemoryLayout<Int64>.size)
        openRowCount += count
        let isFull = openRowCount >= Self.rowCountMaximum || openByteCount >= Self.byteCountMaximum
        let isLate = pipe != nil && monotonicNanoseconds() - lastSent > Self.pauseNanoseconds
        guard isFull || isLate, let chunk = try closeChunk(in: transaction) else { return }
        let isKept = pipe == nil && survey == nil
        open = chunk.columns.map { ChunkColumn(like: $0, isKept: isKept) }
    }

    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) throws(GraphError) {
        self.statistics = statistics
        notifications += statistics.notifications
        // The last rows need not wait for room.
        pipe = nil
        _ = try closeChunk(in: transaction)
        open = []
        detacher.release()
    }

    private var openByteCount: Int { detacher.byteCount - closedByteCount }

    private mutating func closeChunk(in transaction: Transaction) throws(GraphError) -> Chunk? {
        if openRowCount == 0 { return nil }
        // What is damaged reads as missing.
        try transaction.requireIntact()
        for place in open.indices { open[place].finish() }
        let chunk = Chunk(rowCount: openRowCount, columns: open, byteCount: openByteCount)
        invariant(open.allSatisfy { $0.count == openRowCount }, "a column lacks some of \(openRowCount) rows")
        openRowCount = 0
        if let survey {
            survey.observe(chunk)
            detacher.release()
        } else if let pipe {
            try pipe.send(chunk, columns: columns)
            detacher.release()
            lastSent = monotonicNanoseconds()
        } else {
            chunks.append(chunk)
        }
        closedByteCount = detacher.byteCount
        return chunk
    }

    /// What `martlet_result_summary` gives.
    var summary: Datum {
        let counters = statistics.counts.map { (key: $0.name, value: Datum.integer(Int64($0.count))) }
        let remarks = notifications.map { notification -> Datum in
            let wording = QueryNotification.Wording(notification.subject)
            return .map([("code", .string(wording.code)), ("description", .string(wording.description))])
        }
        let plan: Datum = statistics.plan.map { .string($0.text) } ?? .null
        return .map([("counters", .map(counters)), ("notifications", .list(remarks)), ("plan", plan)])
    }
}

/// The shapes of the columns of a result.
final class Survey: @unchecked Sendable {
    // Safety: a query thread has it until its statement has ended, and then whoever holds the lock of the result.
    private let shapes: [Shape]

    init(columnCount: Int) { shapes = (0..<columnCount).map { _ in Shape() } }

    func observe(_ chunk: Chunk) { for (column, shape) in zip(chunk.columns, shapes) { column.show(to: shape) } }

    func fields(named names: [String], isExact: Bool) -> [ArrowField] {
        zip(shapes, names).map { $0.field(named: $1, isExact: isExact) }
    }
}
