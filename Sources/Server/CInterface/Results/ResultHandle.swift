internal import CHeader
internal import GraphModel
internal import Storage
internal import Synchronization

/// What a `martlet_result` points to: rows that are all here, or a statement that still sends them.
final class ResultHandle: @unchecked Sendable {
    // Safety: `isBusy` admits one call at a time to the variables, and what the pointers point to does not change.
    let columns: [String]
    private let isBusy: Atomic<Bool> = Atomic(false)
    /// All of a whole result. Of a stream, those that have come and are not read yet.
    private var chunks: [Chunk]
    private let isStream: Bool
    /// nil for rows that were all here when the call returned.
    private let pipe: RowPipe?
    private let cancellation: Cancellation
    private var failure: GraphError?
    private var survey: Survey?
    private var ended: ChunkCollector?
    /// For ``nextRows()`` of a whole result.
    private var readChunkCount: Int = 0
    /// Keeps what ``nextRows()`` has given last.
    private var lent: (chunk: Chunk, arena: CValueArena)?
    private let arena: CValueArena = CValueArena()
    private var lentSummary: UnsafePointer<martlet_value>?
    private(set) var lentColumns: UnsafePointer<martlet_value>?

    /// The rows of a stream that decide its Arrow types.
    private static let surveyedByteCount: Int = 16 << 20

    private init(
        _ columns: [String], _ chunks: [Chunk], isStream: Bool, _ cancellation: Cancellation, pipe: RowPipe? = nil
    ) {
        self.pipe = pipe
        self.columns = columns
        self.chunks = chunks
        self.isStream = isStream
        self.cancellation = cancellation
        lentColumns = arena.pointer(to: .list(columns.map(Datum.string)))
    }

    /// Of a statement that has ended.
    convenience init(_ collector: ChunkCollector, _ options: CallOptions) {
        self.init(collector.columns, collector.chunks, isStream: options.delivery == .stream, options.cancellation)
        survey = collector.survey
        ended = collector
    }

    /// Waits for the first rows of a stream, or for the end of any other statement. Throws if that fails before.
    static func awaiting(_ pipe: RowPipe, _ options: CallOptions) throws(GraphError) -> ResultHandle {
        if let columns = pipe.firstColumns(options.cancellation) {
            return ResultHandle(columns, [], isStream: true, options.cancellation, pipe: pipe)
        }
        guard case .end(let outcome) = pipe.take(Cancellation()) else { preconditionFailure("rows without columns") }
        return ResultHandle(try outcome.get(), options)
    }

    /// For rows from elsewhere.
    convenience init(columns: [String], isSurvey: Bool) {
        self.init(columns, [], isStream: false, Cancellation())
        if isSurvey { survey = Survey(columnCount: columns.count) }
    }

    deinit { cancel() }

    func cancel() { pipe?.abandon() }

    private var isStillSent: Bool { pipe != nil && ended == nil }

    func add(_ rows: [Datum]) throws(GraphError) {
        try exclusively { () throws(GraphError) in
            guard !isStream, ended == nil else {
                throw GraphError(.argumentError, "a statement's result takes no rows")
            }
            var data: [[Datum]] = columns.map { _ in [] }
            for row in rows {
                guard case .list(let values) = row, values.count == columns.count else {
                    throw GraphError(.argumentError, "each row must be a list of \(columns.count) values")
                }
                for (place, value) in values.enumerated() { data[place].append(value) }
            }
            if rows.isEmpty { return }
            let chunk = Chunk(rowCount: rows.count, columns: data.map { ChunkColumn($0) }, byteCount: 0)
            if let survey { survey.observe(chunk) } else { chunks.append(chunk) }
        }
    }

    // MARK: Rows

    func nextRows() throws(GraphError) -> (values: UnsafePointer<martlet_value>, rowCount: Int)? {
        try exclusively { () throws(GraphError) in
            lent = nil
            guard let chunk = isStream ? try takeChunk() : nextKeptChunk() else { return nil }
            let arena = CValueArena()
            lent = (chunk, arena)
            return (chunk.values(in: arena), chunk.rowCount)
        }
    }

    func summary() throws(GraphError) -> UnsafePointer<martlet_value>? {
        try exclusively { () throws(GraphError) in
            lentSummary = lentSummary ?? ended.map { arena.pointer(to: $0.summary) }
            return lentSummary
        }
    }

    private func nextKeptChunk() -> Chunk? {
        guard readChunkCount < chunks.count else { return nil }
        readChunkCount += 1
        return chunks[readChunkCount - 1]
    }

    private func takeChunk() throws(GraphError) -> Chunk? {
        if chunks.isEmpty { try receive() }
        return chunks.isEmpty ? nil : chunks.removeFirst()
    }

    /// Waits for more of a stream, unless it has ended.
    private func receive() throws(GraphError) {
        if let failure { throw failure }
        guard let pipe, isStillSent else { return }
        try ForkGuard.check()
        switch pipe.take(cancellation) {
        case .chunk(let chunk): chunks.append(chunk)
        case .end(.success(let collector)):
            chunks += collector.chunks
            ended = collector
        case .end(.failure(let error)):
            failure = error
            throw error
        }
    }

    // MARK: Arrow

    /// - Parameter wanted: the types of the columns; nil to infer them.
    func arrowStream(_ wanted: [ArrowField]?, isExact: Bool) throws(GraphError) -> ArrowStream {
        try exclusively { () throws(GraphError) in
            if let wanted, wanted.count != columns.count {
                throw GraphError(.argumentError, "the schema has \(wanted.count) columns, the result \(columns.count)")
            }
            let fields = if let wanted { wanted } else { try inferredFields(isExact: isExact) }
            guard isStream else {
                var rest = chunks[...]
                return try ArrowStream(fields, areInferredEarly: false) { rest.popFirst() }
            }
            return try ArrowStream(fields, areInferredEarly: wanted == nil) { [self] () throws(GraphError) in
                try exclusively(takeChunk)
            }
        }
    }

    private func inferredFields(isExact: Bool) throws(GraphError) -> [ArrowField] {
        if let survey { return survey.fields(named: columns, isExact: isExact) }
        while isStillSent, chunks.reduce(0, { $0 + $1.byteCount }) < Self.surveyedByteCount { try receive() }
        let survey = Survey(columnCount: columns.count)
        for chunk in chunks { survey.observe(chunk) }
        return survey.fields(named: columns, isExact: isExact)
    }

    private func exclusively<Outcome>(_ body: () throws(GraphError) -> Outcome) throws(GraphError) -> Outcome {
        guard !isBusy.exchange(true, ordering: .acquiring) else {
            throw GraphError(.transactionConfined, "another thread reads this result right now: give each its own")
        }
        defer { isBusy.store(false, ordering: .releasing) }
        return try body()
    }
}
