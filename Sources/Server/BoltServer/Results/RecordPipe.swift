internal import FileSystem
package import GraphModel
package import NIOCore
package import QueryEngine

/// Records on their way from the thread that runs a query to the connection whose client asks for them.
///
/// The queue is bounded: where a client does not ask for what is there, the query waits, on a thread that another one
/// stands in for.
package final class RecordPipe: Sendable {
    /// What is to happen to records.
    private enum Mode {
        case streamed
        /// All are kept, because the transaction has something else to do.
        case gathered(byteCountMaximum: Int)
        /// Nobody wants them.
        case dropped
        /// The client is gone, or has said RESET, or others need the place.
        case ended(GraphError)
    }

    package typealias Outcome = Result<ResultSummary, GraphError>

    private struct State {
        var records = RecordQueue() { didSet { meter.force(to: records.byteCount) } }
        var meter: MemoryMeter
        var mode = Mode.streamed
        /// Known once the query runs.
        var beginning: ResultSummary?
        var outcome: Outcome?
        /// Whether the connection waits for news.
        var isAwaited = false
        /// Whether it counts as news that the query runs.
        var isBeginningAwaited = false
        /// Whether the client has sent PULL or DISCARD.
        var hasDemand = false
        /// Whether the query has done all but commit.
        var isPrepared = false
        var hasSentRecords = false
    }

    private let state: Monitor<State>
    package let control: ExecutionControl
    private let waiting: WaitingResults
    private let whileBlocked: @Sendable (() -> Void) -> Void
    private let tellNews: @Sendable () -> Void

    private static let queuedByteCountMaximum = 1 << 20

    /// - Parameters:
    ///   - control: ends the query.
    ///   - waiting: all results that wait for their clients.
    ///   - whileBlocked: runs a body that waits for the client, in a way that other queries do not wait with it.
    ///   - tellNews: called on any thread when there is something that the connection waits for.
    package init(
        _ control: ExecutionControl, _ waiting: WaitingResults, whileBlocked: @escaping @Sendable (() -> Void) -> Void,
        tellNews: @escaping @Sendable () -> Void
    ) {
        state = Monitor(State(meter: MemoryMeter(.results, in: control.budget)))
        self.control = control
        self.waiting = waiting
        self.whileBlocked = whileBlocked
        self.tellNews = tellNews
    }

    // MARK: The query's side

    /// Says what the query is, when it begins to run.
    package func begin(_ summary: ResultSummary) {
        let isNews = state.withLock { state in
            state.beginning = summary
            return state.isBeginningAwaited && Self.takeAwaited(&state)
        }
        if isNews { tellNews() }
    }

    /// The same for a statement that is skipped. It may have run in vain, and its client may know its columns.
    func beginUnlessBegun(_ summary: ResultSummary) { if state.withLock({ $0.beginning == nil }) { begin(summary) } }

    /// Whether records are to be made at all.
    package var wantsRecords: Bool {
        state.withLock { state in
            state.beginning?.hadRecords = true
            switch state.mode {
            case .streamed, .gathered: return true
            case .dropped, .ended: return false
            }
        }
    }

    /// Whether the client may have seen a record, so that the statement cannot run again.
    package var hasSentRecords: Bool { state.withLock { $0.hasSentRecords } }

    /// Queues records that were held back.
    package func send(_ records: RecordQueue) {
        state.withLock { state in
            if case .dropped = state.mode { return }
            state.records.append(records)
        }
    }

    /// Queues records. Waits while too many are there; throws when the query has to end.
    package func send(_ bytes: ByteBuffer, count: Int) throws(GraphError) {
        // A streamed result is short, and waits instead.
        try state.withLock { state throws(GraphError) in
            guard case .gathered = state.mode else { return }
            try state.meter.resize(to: state.records.byteCount + bytes.readableBytes)
        }
        let (isNews, isFull) = state.withLock { state in
            if case .dropped = state.mode { return (false, false) }
            state.hasSentRecords = true
            state.records.append(bytes, count: count)
            return (Self.takeAwaited(&state), !Self.hasRoom(state))
        }
        if isNews { tellNews() }
        if isFull { try wait(until: Self.isDrained) }
    }

    /// Waits for the first PULL or DISCARD, so that a write that its client cancels before is not committed.
    package func waitForDemand() throws(GraphError) {
        if state.withLock({ $0.hasDemand }) { return }
        let isNews = state.withLock { state in
            state.isPrepared = true
            return Self.takeAwaited(&state)
        }
        if isNews { tellNews() }
        try wait { $0.hasDemand }
    }

    private static func hasRoom(_ state: State) -> Bool {
        switch state.mode {
        case .streamed: state.records.byteCount < queuedByteCountMaximum
        case .gathered(let maximum): state.records.byteCount < maximum
        case .dropped: true
        case .ended: false
        }
    }

    private func wait(until isReady: (State) -> Bool) throws(GraphError) {
        waiting.add(self)
        defer { waiting.remove(self) }
        var failure: GraphError?
        whileBlocked {
            while failure == nil {
                // The time limit of the query counts here, too.
                let end = monotonicNanoseconds() + 1_000_000_000
                let isOver = state.wait(untilNanoseconds: end) { state -> GraphError?? in
                    switch state.mode {
                    case .ended(let reason): return .some(reason)
                    case .gathered(let maximum) where state.records.byteCount >= maximum:
                        return .some(Self.tooLong(maximum))
                    case .streamed, .gathered, .dropped: return isReady(state) ? .some(nil) : nil
                    }
                }
                if let isOver {
                    failure = isOver
                    return
                }
                do throws(GraphError) { try control.check() } catch { failure = error }
            }
        }
        if let failure { throw failure }
    }

    private static func isDrained(_ state: State) -> Bool {
        if case .streamed = state.mode { return state.records.byteCount <= queuedByteCountMaximum / 2 }
        return true
    }

    package static let abandoned = GraphError(
        .terminated, "the client has ended what was under way, or is gone")

    private static func tooLong(_ maximum: Int) -> GraphError {
        GraphError(
            .queryMemory,
            "the rest of a result takes more than \(maximum) bytes (martlet.query.memory), which have to be kept while the same transaction runs another statement: read the result to its end first"
        )
    }

    /// Says how the query ended. Called once.
    ///
    /// - Parameter kept: records that did not go through ``send(_:count:)``.
    package func finish(_ outcome: Outcome, kept: RecordQueue = RecordQueue()) {
        let isNews = state.withLock { state in
            state.outcome = outcome
            switch state.mode {
            case .streamed, .gathered: state.records.append(kept)
            case .dropped:
                if case .failure = outcome, Self.mayEndEarly(state), let beginning = state.beginning {
                    state.outcome = .success(beginning)
                }
            case .ended(let reason): if case .failure = outcome { state.outcome = .failure(reason) }
            }
            return Self.takeAwaited(&state)
        }
        if isNews { tellNews() }
    }

    /// The same for a query that was ended because nobody wanted the rest.
    package func finishEarly() { finish(.failure(Self.abandoned)) }

    private static func takeAwaited(_ state: inout State) -> Bool {
        defer { state.isAwaited = false }
        return state.isAwaited
    }

    // MARK: The connection's side

    package enum Start {
        /// There will be news.
        case waiting
        case begun(ResultSummary)
        case failed(GraphError)
    }

    /// The client has sent PULL or DISCARD.
    package func demand() {
        let isWaiting = state.withLock { state in
            state.hasDemand = true
            return state.isPrepared
        }
        if isWaiting { state.signal() }
    }

    /// How the query has begun; told as soon as it has given something or ended. As in Neo4j, a statement without columns
    /// runs to its end first, and its error answers RUN.
    ///
    /// - Parameter atOnce: tell as soon as it runs.
    package func start(atOnce: Bool) -> Start {
        state.withLock { state in
            if let beginning = state.beginning {
                let isEager = beginning.columns.isEmpty
                if case .failure(let error)? = state.outcome, isEager || error.code == .parameterMissing {
                    return .failed(error)
                }
                if atOnce && !isEager || state.isPrepared || state.outcome != nil || !state.records.isEmpty {
                    return .begun(beginning)
                }
            } else if case .failure(let error)? = state.outcome {
                return .failed(error)
            }
            state.isAwaited = true
            state.isBeginningAwaited = atOnce
            return .waiting
        }
    }

    package enum Progress {
        /// There will be news.
        case waiting
        /// As many were taken as were asked for, and more may follow.
        case more
        case ended(Outcome)
    }

    /// Takes records that are there. Returns how many there were.
    package func take(_ maximum: Int, into output: (ByteBuffer) -> Void) -> (count: Int, progress: Progress) {
        var taken: [ByteBuffer] = []
        let result = state.withLock { state -> (Int, Progress) in
            let count = state.records.take(maximum) { taken.append($0) }
            if !state.records.isEmpty { return (count, .more) }
            if let outcome = state.outcome { return (count, .ended(outcome)) }
            if count == maximum { return (count, .more) }
            state.isAwaited = true
            return (count, .waiting)
        }
        if !taken.isEmpty { state.signal() }
        for bytes in taken { output(bytes) }
        return result
    }

    /// Has the query go on to its end, whether or not anybody takes its records.
    ///
    /// - Parameter byteCountMaximum: most bytes of records that are kept; 0 is no limit.
    package func gather(byteCountMaximum: Int) {
        let maximum = byteCountMaximum > 0 ? byteCountMaximum : .max
        change { state in if case .streamed = state.mode { state.mode = .gathered(byteCountMaximum: maximum) } }
    }

    /// Nobody wants the rest. A query that only reads ends early.
    package func drop() {
        let endsEarly = state.withLock { state in
            state.mode = .dropped
            state.records.removeAll()
            return Self.mayEndEarly(state)
        }
        if endsEarly { control.cancel() }
        state.signal()
    }

    /// Whether the query may end early without that being an error.
    package var mayEndEarly: Bool {
        state.withLock { state in if case .dropped = state.mode { Self.mayEndEarly(state) } else { false } }
    }

    private static func mayEndEarly(_ state: State) -> Bool {
        state.beginning.map { $0.kind == .reads && !$0.isProfiled } ?? false
    }

    /// Ends the query.
    package func end(_ reason: GraphError = RecordPipe.abandoned) {
        control.cancel()
        change { state in
            state.mode = .ended(reason)
            state.records.removeAll()
        }
    }

    private func change(_ body: (inout State) -> Void) {
        state.withLock { body(&$0) }
        state.signal()
    }
}
