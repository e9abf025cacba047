internal import FileSystem
internal import QueryEngine

/// Rows with back-pressure: a query that reads stays at most a few batches ahead, and ends when the iteration does.
///
/// A query that writes is committed before its first row comes, so its rows are held in memory.
public struct RowSequence: AsyncSequence, Sendable {
    let database: Database
    let query: CypherQuery

    public func makeAsyncIterator() -> Iterator { Iterator(self) }

    /// Each row as in ``Row/decode(_:)``.
    public func decode<T: Decodable & Sendable>(_ type: T.Type) -> AsyncThrowingMapSequence<Self, T> {
        map { try $0.decode(type) }
    }

    public final class Iterator: AsyncIteratorProtocol {
        private let channel: RowChannel
        private var batches: AsyncThrowingStream<[Row], any Error>.Iterator
        private var rows = [Row]().makeIterator()

        fileprivate init(_ sequence: RowSequence) {
            let (stream, sender) = AsyncThrowingStream.makeStream(of: [Row].self)
            (channel, batches) = (RowChannel(sequence.database, sender), stream.makeAsyncIterator())
            Task { [channel] in await channel.run(sequence.query) }
        }

        deinit { channel.control.cancel() }

        public func next() async throws -> Row? {
            while true {
                if let row = rows.next() { return row }
                let batch = try await batches.next()
                // A cancelled iteration must not pass for a complete one.
                try Task.checkCancellation()
                guard let batch else { return nil }
                rows = batch.makeIterator()
                channel.grantCredit()
            }
        }
    }
}

/// Credit-based flow control between a query thread and a task.
private final class RowChannel: Sendable {
    let control: ExecutionControl
    private let database: Database
    private let sender: AsyncThrowingStream<[Row], any Error>.Continuation
    private let credit = Monitor(2)

    init(_ database: Database, _ sender: AsyncThrowingStream<[Row], any Error>.Continuation) {
        (self.database, self.sender, control) = (database, sender, database.makeControl(.init()))
    }

    func run(_ query: CypherQuery) async {
        do {
            var statement = try query.statement()
            statement.control = control
            sender.yield(try await database.query(statement) { Consumer(channel: self) }.consumer.held)
            sender.finish()
        } catch { sender.finish(throwing: error) }
    }

    func grantCredit() {
        credit.withLock { $0 += 1 }
        credit.signal()
    }

    private func send(_ rows: [Row]) throws(GraphError) {
        while credit.withLock({ $0 <= 0 }) {
            database.whileBlocked {
                _ = credit.wait(untilNanoseconds: monotonicNanoseconds() + 50_000_000) { $0 > 0 ? true : nil }
            }
            try control.check()
            // Closing waits for this thread.
            _ = try database.pipeline.readableStore()
        }
        credit.withLock { $0 -= 1 }
        sender.yield(rows)
    }

    private struct Consumer: ResultConsumer, Sendable {
        let channel: RowChannel
        var columns: [String] = []
        var writes = false
        var held: [Row] = []

        mutating func prepare(for query: PreparedQuery) { writes = query.changesGraph }
        mutating func begin(columns: [String], in transaction: Transaction) { self.columns = columns }
        func end(_ statistics: QueryStatistics, in transaction: Transaction) {}

        mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
            let storage = RowStorage(columns, batch)
            let rows = (0..<batch.rowCount).map { Row(storage, $0) }
            if writes { held += rows } else { try channel.send(rows) }
        }
    }
}
