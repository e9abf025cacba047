internal import Database
internal import FileSystem
internal import GraphModel
internal import NIOCore
internal import QueryEngine
internal import Storage

/// A transaction that the client has begun and will end.
struct OpenTransaction {
    enum Work {
        /// The listed transaction has the snapshot, unless the level is read committed. `refusal`: what statements that
        /// write are refused with.
        case reads(refusal: GraphError, ListedTransaction)
        case writes(DetachedTransaction)
    }
    let work: Work
    /// When its time is over, on the monotonic clock.
    let deadline: UInt64?
    let origin: QueryOrigin
    /// What BEGIN has said, until the first statement comes. That one may take the transaction to another database.
    var request: TransactionRequest?
    /// Set if it has a request id.
    var named: NamedRequest?
    /// Whether a statement has run that may have written.
    var hasRun = false
    /// The last transaction that it has seen.
    private(set) var snapshot: TransactionID?

    init(_ work: Work, deadline: UInt64?, _ origin: QueryOrigin) {
        self.work = work
        self.deadline = deadline
        self.origin = origin
    }

    /// Throws `.executionLimit` once its time is over, and `.terminated`.
    func requireTime() throws(GraphError) {
        if case .reads(_, let listed) = work { try listed.requireNotTerminated() }
        if let deadline, monotonicNanoseconds() >= deadline {
            throw GraphError(.executionLimit, "the transaction did not end within its time limit")
        }
    }

    mutating func note(_ summary: ResultSummary) {
        snapshot = max(snapshot ?? summary.snapshot, summary.snapshot)
    }
}

extension BoltConnection {
    /// As long as an election may take.
    private static let electionTimeout: Milliseconds = 5000

    func begin(_ request: TransactionRequest) -> BoltSession.Ending? {
        do throws(GraphError) {
            let (databases, home) = (backend.context.databases, identity.access.home)
            let session = try databases.session(named: request.database ?? home)
            settings = try TransactionSettings(request, home: home, in: session)
            if databases.isPassedOn(request.database ?? home, resolvedAs: session) {
                relay.deferredBegin = request
                return answerBegin()
            }
            if mayBegin(request) { return try beginAtOnce(request) }
        } catch {
            return .failed(error)
        }
        return whenReady(for: request) { [self] () throws(GraphError) in try beginAtOnce(request) }
    }

    private var awaitedBookmark: Database.RequestOptions {
        var options = Database.RequestOptions()
        options.wait(for: settings.bookmark, in: database.id)
        return options
    }

    private func mayBegin(_ request: TransactionRequest) -> Bool {
        database.isReady(for: awaitedBookmark) && (request.isReadOnly || database.hasMaster)
    }

    /// Goes on with a request once its database has what the bookmark names, and a master if the transaction may write.
    private func whenReady(
        for request: TransactionRequest, _ proceed: @escaping @Sendable () throws(GraphError) -> BoltSession.Ending?
    ) -> BoltSession.Ending? {
        Task(executorPreference: executor) { [self] in
            do throws(GraphError) {
                try await database.waitUntilReady(for: awaitedBookmark)
                // A transaction that begins without a master would fail at its end, and its driver would pause before it
                // runs it again.
                if !request.isReadOnly, !database.hasMaster {
                    await database.untilMaster(timeout: Self.electionTimeout)
                }
                // Nobody would end it.
                if isClosing { return }
                if let ending = try proceed() { ended(ending) }
            } catch {
                ended(.failed(error))
            }
        }
        return nil
    }

    private func beginAtOnce(_ request: TransactionRequest) throws(GraphError) -> BoltSession.Ending {
        try open(request, until: request.deadline)
        transaction?.request = request
        return answerBegin()
    }

    private func answerBegin() -> BoltSession.Ending {
        succeed { writer in
            if version.tellsDatabase {
                writer.key("db")
                writer.string(settings.sessionName)
            }
        }
        return .done
    }

    private func open(_ request: TransactionRequest, until deadline: UInt64?) throws(GraphError) {
        let work: OpenTransaction.Work
        let origin = origin(of: request)
        var named = try NamedRequest(request, of: identity)
        if let refusal = request.isReadOnly ? .writeInReadMode : named?.lookUp(in: database) ?? database.refusalToWrite
        {
            let (snapshot, level) = (try database.snapshot(), settings.isolation ?? database.defaultIsolation)
            let listed = ListedTransaction(in: database.engine.running, origin: origin)
            if level != .readCommitted { listed.snapshot = snapshot }
            work = .reads(refusal: refusal, listed)
        } else {
            var options = Database.RequestOptions()
            (options.origin, options.isolation) = (origin, settings.isolation)
            work = .writes(try database.beginInteractive(options))
        }
        lastStep = nil
        transaction = OpenTransaction(work, deadline: deadline, origin)
        transaction?.named = named
        if let deadline, case .writes(let detached) = work {
            let timeLeft = deadline - min(deadline, monotonicNanoseconds())
            // While a client does nothing its locks would be held for ever. A statement that runs has the limit itself.
            eventLoop.scheduleTask(in: .nanoseconds(Int64(clamping: timeLeft))) { [weak detached] in
                try? detached?.rollBack()
            }
        }
    }

    /// The first statement may take the transaction to another database or member, where it begins anew.
    func runInTransaction(_ query: Query, queryID: Int?) throws(GraphError) -> BoltSession.Ending? {
        guard let request = relay.deferredBegin.take() ?? transaction?.request.take() else {
            try settings.requireSameDatabase(query.text, query.parameters)
            return try run(query, queryID: queryID, isFirst: false)
        }
        if transaction == nil || backend.context.databases.mayPassOn(query.text) {
            switch try route(of: query, request) {
            case .elsewhere(let holder):
                try abandonBegun()
                return passOn(query, begun: request, to: holder)
            case .here(let session) where transaction == nil:
                settings = try TransactionSettings(request, home: identity.access.home, in: session)
            case .here: break
            }
        }
        guard settings.follow(query.text, query.parameters) || transaction == nil else {
            return try run(query, queryID: queryID, isFirst: true)
        }
        let deadline = transaction?.deadline ?? request.deadline
        try abandonBegun()
        let proceed: @Sendable () throws(GraphError) -> BoltSession.Ending? = { [self] () throws(GraphError) in
            try open(request, until: deadline)
            return try run(query, queryID: queryID, isFirst: true)
        }
        return mayBegin(request) ? try proceed() : whenReady(for: request, proceed)
    }

    /// Ends a transaction in which nothing has run.
    private func abandonBegun() throws(GraphError) {
        try transaction?.requireTime()
        if case .writes(let detached)? = transaction.take()?.work { try detached.rollBack() }
    }

    private func run(_ query: Query, queryID: Int?, isFirst: Bool) throws(GraphError) -> BoltSession.Ending? {
        transaction?.named?.add(query)
        guard let transaction else { throw GraphError(.transactionClosed, "there is no transaction") }
        try transaction.requireTime()
        let named = transaction.named
        var statement = Statement(query.text, parameters: query.parameters)
        statement.request.requestID = named?.id
        statement.memory = query.memory
        statement.request.origin = current(transaction.origin)
        if let deadline = transaction.deadline {
            let now = monotonicNanoseconds()
            statement.request.timeout = Milliseconds((deadline - min(now, deadline)) / 1_000_000 + 1)
        }
        switch transaction.work {
        case .reads(let refusal, let listed):
            statement.refusalToWrite = refusal
            statement.request.snapshot = listed.snapshot
            // A termination just now would have taken the snapshot away.
            try listed.requireNotTerminated()
            guard let ready = try runAtOnce(statement, queryID: queryID) else { return .done }
            listed.control = ready.control
            return start(ready.control, queryID: queryID, keepsWritten: false) {
                [database] pipe, makeEncoder throws(GraphError) in
                do throws(GraphError) { return try await database.query(ready, makeEncoder) } catch {
                    guard let named, let first = error.committedTransaction else { throw error }
                    return (named.skip(after: first, pipe, makeEncoder()), nil)
                }
            }
        case .writes(let detached):
            // One statement runs at a time: the rest of what the others give is kept meanwhile.
            for case (_, .running(let pipe)) in results {
                pipe.gather(byteCountMaximum: database.queryByteCountMaximum(of: pipe.control))
            }
            let previous = lastStep
            self.transaction?.hasRun = true
            let control = database.makeControl(statement.request)
            statement.control = control
            if try runBriefly(statement, control, in: detached, queryID: queryID) { return .done }
            database.chooseLane(for: statement.text, control)
            return start(control, queryID: queryID, keepsWritten: false) {
                [database, statement] pipe, makeEncoder throws(GraphError) in
                await previous?.value
                let encoder = try await detached.run(control) {
                    !pipe.hasSentRecords
                } _: { transaction throws(GraphError) -> RecordEncoder? in
                    do throws(GraphError) {
                        return try database.attending(pipe.control) { () throws(GraphError) in
                            try database.run(statement, makeEncoder(), in: transaction)
                        }
                    } catch {
                        // The transaction goes on.
                        if pipe.mayEndEarly { return nil }
                        let error = named?.translate(error, in: database) ?? error
                        throw isFirst && database.id == .default ? error.asTransientAfterMove : error
                    }
                }
                return encoder.map { ($0, nil) }
            }
        }
    }

    // MARK: Ends

    func commit() -> BoltSession.Ending? {
        guard let transaction else { return reset() }
        do throws(GraphError) { try transaction.requireTime() } catch {
            endEverything()
            return .failed(error)
        }
        self.transaction = nil
        // What has rows left is carried out to its end all the same.
        for case (_, .running(let pipe)) in results { pipe.drop() }
        results = []
        if let named = transaction.named, let first = named.replayed { return endReplay(named, of: first, transaction) }
        guard case .writes(let detached) = transaction.work, transaction.hasRun else {
            if case .writes(let detached) = transaction.work { try? detached.rollBack() }
            answerCommit(transaction.snapshot ?? (try? database.snapshot())?.beginRead().snapshotTransactionID)
            return .done
        }
        if let named = transaction.named {
            detached.name(named.id)
        } else if commitBriefly(detached, snapshot: transaction.snapshot) {
            return nil
        }
        let lastStep = lastStep.take()
        Task(executorPreference: executor) { [self] in
            await lastStep?.value
            do throws(GraphError) {
                let result = try await detached.commit(by: identity.access, nil) { _ in }
                answerCommit(result.transactionID ?? transaction.snapshot)
                ended(.done)
            } catch {
                ended(.failed(transaction.named?.translate(error, in: database) ?? error))
            }
        }
        return nil
    }

    /// A replay that has only read has skipped nothing, and may differ from the first try.
    private func endReplay(
        _ named: NamedRequest, of first: CommittedRequest, _ transaction: OpenTransaction
    ) -> BoltSession.Ending {
        do throws(GraphError) {
            if named.skipped.withLock({ $0 }) { _ = try named.requireSame(as: first) }
        } catch {
            return .failed(error)
        }
        answerCommit(max(first.transaction, transaction.snapshot ?? .zero))
        return .done
    }

    func answerCommit(_ transactionID: TransactionID?) {
        succeed { writer in
            if let transactionID {
                writer.key("bookmark")
                writer.string(settings.bookmark(after: transactionID))
            }
        }
    }

    func rollBack() -> BoltSession.Ending? { reset() }

    /// Ends what is open, and answers once that is done: its locks are free then.
    func reset() -> BoltSession.Ending? {
        guard let ends = endEverything() else {
            succeed()
            return .done
        }
        Task(executorPreference: executor) { [self] in
            await ends.value
            succeed()
            ended(.done)
        }
        return nil
    }

    /// Nobody waits any more for what is under way.
    func interrupt() {
        if case .briefWrite(let ready)? = awaited { ready.control.cancel() }
        for case (_, .running(let pipe)) in results { pipe.end() }
    }

    /// Ends queries and the transaction. Returns what ends when that is done; nil when it is.
    @discardableResult
    func endEverything() -> Task<Void, Never>? {
        interrupt()
        results = []
        awaited = nil
        relay.deferredBegin = nil
        guard let transaction else { return lastStep.take() }
        self.transaction = nil
        guard case .writes(let detached) = transaction.work else { return lastStep.take() }
        guard let lastStep = lastStep.take() else {
            try? detached.rollBack()
            return nil
        }
        return Task(executorPreference: executor) {
            await lastStep.value
            try? detached.rollBack()
        }
    }
}

extension TransactionRequest {
    /// When its time is over if it begins now, on the monotonic clock.
    fileprivate var deadline: UInt64? { timeout.map { monotonicNanoseconds() + $0.rawValue * 1_000_000 } }
}
