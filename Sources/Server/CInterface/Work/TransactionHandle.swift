internal import Database
internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Storage
internal import Synchronization

/// What a `martlet_transaction` points to. It is the explicit transaction that a client has over Bolt.
final class TransactionHandle: @unchecked Sendable {
    // Safety: `isBusy` admits one call at a time to the variables.
    private enum Access {
        /// It has the snapshot, unless the level is read committed.
        case reads(ListedTransaction)
        case writes(DetachedTransaction)
    }

    private struct Work {
        /// The default one, unless the first statement has named another.
        let database: Database
        let access: Access
    }

    private let owner: DatabaseHandle
    private let isBusy: Atomic<Bool> = Atomic(false)
    private let isReadOnly: Bool
    private var hasRun: Bool = false
    /// nil once it has ended.
    private var work: Work?
    /// The statement that has ended it.
    private var failure: GraphError?
    /// Of the last statement, which may still stream.
    private var lastPipe: RowPipe?

    init(in owner: DatabaseHandle, isReadOnly: Bool) throws(GraphError) {
        self.owner = owner
        self.isReadOnly = isReadOnly
        work = try makeWork(in: owner.database)
    }

    private func makeWork(in database: Database) throws(GraphError) -> Work {
        try owner.admitted { () throws(GraphError) -> Work in
            if isReadOnly || database.isReadOnly {
                let listed = ListedTransaction(in: database.engine.running, origin: nil)
                if database.defaultIsolation != .readCommitted { listed.snapshot = try database.snapshot() }
                return Work(database: database, access: .reads(listed))
            }
            let detached = try database.beginInteractive(Database.RequestOptions())
            owner.watch(detached)
            return Work(database: database, access: .writes(detached))
        }
    }

    deinit { end() }

    func query(_ statement: Statement, _ options: CallOptions) throws(GraphError) -> ResultHandle {
        try exclusively { () throws(GraphError) in
            let database = try idleWork().database
            do throws(GraphError) {
                try follow(statement, from: database)
                let work = try idleWork()
                let begun = try owner.admitted { () throws(GraphError) in try begin(statement, options, in: work) }
                if case .running(let pipe) = begun { lastPipe = pipe }
                return try begun.result(options)
            } catch {
                failure = error
                end()
                throw error
            }
        }
    }

    func commit(_ options: CallOptions) throws(GraphError) {
        try exclusively { () throws(GraphError) in
            let work = try idleWork()
            defer { end() }
            let pipe = try owner.admitted { () throws(GraphError) -> RowPipe? in
                guard case .writes(let detached) = work.access else { return nil }
                let control = work.database.makeControl(.init())
                return owner.start(control, in: work.database) { _ throws(GraphError) in
                    _ = try await detached.commit(endedBy: control)
                    return ChunkCollector(.whole, nil)
                }
            }
            if let pipe { _ = try ResultHandle.awaiting(pipe, options) }
        }
    }

    func rollBack() throws(GraphError) { try exclusively(end) }

    /// The first statement may take the transaction to another database, where it begins anew. Later ones must mean the same.
    private func follow(_ statement: Statement, from database: Database) throws(GraphError) {
        if hasRun {
            return try database.context.databases.requireDestination(
                database, of: statement.text, statement.parameters, in: owner.database)
        }
        hasRun = true
        let destination = try owner.destination(of: statement)
        if destination === database { return }
        end()
        work = try makeWork(in: destination)
    }

    private func begin(_ statement: Statement, _ options: CallOptions, in work: Work) throws(GraphError)
        -> BegunStatement
    {
        var statement = statement
        let database = work.database
        let delivery = options.delivery
        switch work.access {
        case .reads(let listed):
            statement.refusalToWrite = database.refusalToWrite ?? .writeInReadOnlyWork
            statement.request.snapshot = listed.snapshot
            // A termination just now would have taken the snapshot away.
            try listed.requireNotTerminated()
            let begun = try owner.begin(statement, options, in: database)
            if case .running(let pipe) = begun { listed.control = pipe.control }
            return begun
        case .writes(let detached):
            let control = database.makeControl(statement.request)
            statement.control = control
            let brief = try database.runBriefly(statement, control, in: detached) {
                ChunkCollector(delivery, nil)
            }
            if let brief { return .answered(brief) }
            database.chooseLane(for: statement.text, control)
            let pipe = owner.start(control, in: database) { [statement] pipe throws(GraphError) in
                let makeCollector: @Sendable () -> ChunkCollector = {
                    ChunkCollector(delivery, pipe)
                }
                let outcome = try await detached.run(control, isRepeatable: { !pipe.hasSent }) {
                    transaction throws(GraphError) -> Result<ChunkCollector, GraphError> in
                    let outcome = Result { () throws(GraphError) in
                        try database.attending(control) { () throws(GraphError) in
                            try database.run(statement, makeCollector(), in: transaction)
                        }
                    }
                    // A step that throws ends the transaction.
                    if !pipe.isAbandoned { _ = try outcome.get() }
                    return outcome
                }
                return try outcome.get()
            }
            return .running(pipe)
        }
    }

    /// Throws unless the transaction can take its next step.
    private func idleWork() throws(GraphError) -> Work {
        try owner.admitted {}
        if let pipe = lastPipe {
            guard pipe.control?.isCancelled ?? true else {
                throw GraphError(.transactionConfined, "a result of this transaction still streams: read it to its end")
            }
            // The engine has rolled back a write transaction whose stream has failed.
            if case .failure(let error) = pipe.waitForEnd(), case .writes? = work?.access, !pipe.isAbandoned {
                failure = error
                end()
            }
            lastPipe = nil
        }
        if let work { return work }
        guard let failure else { throw GraphError(.transactionClosed, "this transaction has ended: begin another one") }
        throw GraphError(.transactionFailed, "this transaction was rolled back: begin another one. \(failure)")
    }

    private func end() {
        if let pipe = lastPipe.take() {
            pipe.cancel()
            _ = pipe.waitForEnd()
        }
        switch work.take()?.access {
        case .reads(let listed): listed.close()
        case .writes(let detached):
            // No step of it runs any more, so this is not refused.
            try? detached.rollBack()
            owner.forget(detached)
        case nil: break
        }
    }

    private func exclusively<Outcome>(_ body: () throws(GraphError) -> Outcome) throws(GraphError) -> Outcome {
        try ForkGuard.check()
        guard !isBusy.exchange(true, ordering: .acquiring) else {
            throw GraphError(.transactionConfined, "another thread uses this transaction right now: give each its own")
        }
        defer { isBusy.store(false, ordering: .releasing) }
        return try body()
    }
}

extension GraphError {
    static let writeInReadOnlyWork: GraphError = GraphError(
        .accessMode, "the statement writes, and was run as read-only: run it without that option")
}
