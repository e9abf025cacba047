package import BoltProtocol
internal import Database
internal import FileSystem
package import GraphModel
internal import NIOCore
package import QueryEngine
package import Storage

/// Writes a query's rows as records while it runs.
///
/// Those of a read leave through the pipe in pieces. Those of a write outside of a client's transaction are kept until the
/// commit is acknowledged: before that they may never have happened, and a lost conflict makes them again. Within a
/// client's transaction they are kept until the statement has its locks, as far as memory allows. Without a pipe all are kept.
package struct RecordEncoder: ResultConsumer, Sendable {
    private let form: ValueForm
    private let pipe: RecordPipe?
    private let keepsWritten: Bool
    /// Most bytes that are kept.
    private let byteCountMaximum: Int
    private var writer = PackStreamWriter(capacity: 256)
    private var recordCount = 0
    private var isKept = true
    private var changesSystem = false
    /// How many changes the transaction had before this statement.
    private var firstChange = 0
    private var lastSent: UInt64 = 0
    /// Counts ``kept``.
    private var meter = MemoryMeter(.results, in: nil)
    package private(set) var kept = RecordQueue()
    package private(set) var summary = ResultSummary()

    /// Each piece wakes the connection's thread. It stays below a power of two, to which buffers are rounded up.
    private static let pieceByteCount = 240 << 10
    /// Longest time that records wait for others.
    private static let pauseNanoseconds: UInt64 = 2_000_000

    /// - Parameters:
    ///   - keepsWritten: whether the rows of a write may still turn out never to have been.
    ///   - byteCountMaximum: of records that are kept; 0 is no limit.
    package init(_ form: ValueForm, _ pipe: RecordPipe?, keepsWritten: Bool, byteCountMaximum: Int) {
        self.form = form
        self.pipe = pipe
        self.keepsWritten = keepsWritten
        self.byteCountMaximum = byteCountMaximum > 0 ? byteCountMaximum : .max
    }

    package mutating func prepare(for query: PreparedQuery) {
        summary = ResultSummary(query)
        changesSystem = query.changesSystem
    }

    /// Stands for a statement that writes, and does not run.
    mutating func skip(_ notification: QueryNotification, seeing snapshot: TransactionID) {
        summary.kind = .writes
        summary.queryType = "w"
        summary.snapshot = snapshot
        summary.notifications = [notification]
    }

    package mutating func begin(columns: [String], in transaction: Transaction) {
        meter = MemoryMeter(.results, in: transaction.memory)
        writer.meter = meter
        summary.snapshot = transaction.snapshotTransactionID
        firstChange = transaction.changeCount
        summary.notifications.removeAll { !$0.subject.holds(in: transaction) }
        isKept = pipe == nil || !transaction.isReadOnly && (keepsWritten || summary.kind != .reads)
        pipe?.begin(summary)
        if !isKept { lastSent = monotonicNanoseconds() }
    }

    package mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
        // The plan is in the summary.
        if summary.isExplained { return }
        summary.hadRecords = true
        if let pipe, !pipe.wantsRecords { return }
        if batch.rowCount < 8 {
            for row in 0..<batch.rowCount { try write(row, of: batch, in: transaction) }
        } else {
            try batch.withColumns { columns throws(GraphError) in
                var row = 0
                while row < batch.rowCount {
                    // At least the last row takes the general way, which also makes room and sends.
                    let count = writer.plainRecords(row..<batch.rowCount - 1, of: columns)
                    recordCount += count
                    try write(row + count, of: batch, in: transaction)
                    row += count + 1
                }
            }
        }
        if !isKept, monotonicNanoseconds() - lastSent > Self.pauseNanoseconds { try flush() }
    }

    private mutating func write(_ row: Int, of batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
        writer.beginMessage(0x71, fieldCount: 1)
        writer.list(count: batch.columnCount)
        for column in 0..<batch.columnCount {
            let value = batch.value(row: row, column: column)
            try writer.requireRoom(for: value.byteCount)
            writer.value(value, form, in: transaction)
        }
        try writer.requireRoom()
        writer.endMessage()
        recordCount += 1
        guard writer.byteCount >= Self.pieceByteCount else { return }
        try batch.checkControl()
        try flush()
    }

    package mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) throws(GraphError) {
        summary.statistics = statistics
        summary.notifications += statistics.notifications
        summary.hasSystemUpdates = changesSystem && transaction.changeCount > firstChange
        try flush()
        if keepsWritten, !transaction.isReadOnly { try pipe?.waitForDemand() }
    }

    package mutating func fail(_ error: GraphError) {
        if summary.kind == .reads, error.isEvaluationError { try? flush() }
    }

    private mutating func flush() throws(GraphError) {
        guard recordCount > 0 else { return }
        let count = recordCount
        recordCount = 0
        if isKept, !keepsWritten, let pipe, kept.byteCount + writer.byteCount > byteCountMaximum {
            pipe.send(kept)
            kept = RecordQueue()
            isKept = false
            meter.release()
        }
        if !isKept, let pipe {
            try pipe.send(writer.take(nextCapacity: Self.pieceByteCount + 4096), count: count)
            lastSent = monotonicNanoseconds()
            return
        }
        kept.append(writer.take(), count: count)
        try meter.resize(to: kept.byteCount)
        if kept.byteCount > byteCountMaximum {
            throw GraphError(
                .queryMemory,
                "the rows of a statement that writes take more than \(byteCountMaximum) bytes (martlet.query.memory), which are kept until the commit: return less, or run it in a transaction of your own"
            )
        }
    }
}
