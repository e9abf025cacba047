internal import BoltProtocol
internal import Database
internal import FileSystem
internal import GraphModel
internal import NIOCore
internal import QueryEngine

/// A result that has rows left.
enum OpenResult {
    /// All of it is here.
    case whole(RecordQueue, ResultSummary)
    /// The query runs.
    case running(RecordPipe)
}

/// What a request waits for.
enum Awaited {
    /// The query's first rows or its end; that it runs, once that takes a while.
    case start(RecordPipe, queryID: Int?, atOnce: Bool)
    /// The turn of a brief write, and then its commit.
    indirect case briefWrite(ReadyStatement)
    /// Rows.
    case rows(queryID: Int?, left: Int, isDiscarding: Bool)
}

extension BoltConnection {
    // MARK: Statements

    func run(_ query: Query, queryID: Int?) -> BoltSession.Ending? {
        runStart = monotonicNanoseconds()
        do throws(GraphError) {
            return queryID == nil ? try runAlone(query) : try runInTransaction(query, queryID: queryID)
        } catch {
            return .failed(error)
        }
    }

    private func runAlone(_ query: Query) throws(GraphError) -> BoltSession.Ending? {
        switch try route(of: query, query.transaction) {
        case .elsewhere(let holder): return passOn(query, begun: nil, to: holder)
        case .here(let session):
            settings = try TransactionSettings(query.transaction, home: identity.access.home, in: session)
        }
        settings.follow(query.text, query.parameters)
        var statement = Statement(query.text, parameters: query.parameters)
        statement.memory = query.memory
        if query.transaction.isReadOnly { statement.refusalToWrite = .writeInReadMode }
        statement.request.wait(for: settings.bookmark, in: database.id)
        statement.request.isolation = settings.isolation
        statement.request.timeout = query.transaction.timeout
        statement.request.origin = origin(of: query.transaction)
        var named = try NamedRequest(query.transaction, of: identity)
        named?.add(query)
        statement.request.requestID = named?.id
        guard named == nil, database.isReady(for: statement.request) else {
            let control = database.makeControl(statement.request)
            statement.control = control
            return start(control, queryID: nil, keepsWritten: true) {
                [database, statement, named] pipe, makeEncoder throws(GraphError) in
                do throws(GraphError) { return try await database.query(statement, makeEncoder) } catch {
                    guard let named else { throw error }
                    return try named.replay(after: error, in: database, pipe, makeEncoder())
                }
            }
        }
        guard let ready = try runAtOnce(statement, queryID: nil) else { return .done }
        guard database.isBriefWrite(ready) else { return startAlone(ready, after: nil) }
        awaitTurn(ready)
        return nil
    }

    /// - Parameter begun: a brief try that has not ended the statement.
    func startAlone(_ ready: ReadyStatement, after begun: BegunWrite<RecordEncoder>?) -> BoltSession.Ending? {
        start(ready.control, queryID: nil, keepsWritten: true) {
            [self, database] pipe, makeEncoder throws(GraphError) in
            // The statement has run, so the failure of its commit answers PULL.
            if begun?.hasRun == true, let plan = ready.plan { pipe.begin(ResultSummary(plan)) }
            do throws(GraphError) {
                return try await database.query(ready, after: begun, makeEncoder)
            } catch  where error.meansThatAdministrationHasMoved {
                return try await runInSystem(ready.statement, after: error, makeEncoder)
            }
        }
    }

    /// Runs a command again that has met the move of the users and the catalog. Drivers do not repeat such a statement.
    private func runInSystem(
        _ statement: Statement, after error: GraphError, _ makeEncoder: @escaping @Sendable () -> RecordEncoder
    ) async throws(GraphError) -> Run {
        try await backend.context.databases.untilAdministrationHasMoved()
        guard !isClosing, settings.follow(statement.text, statement.parameters) else { throw error }
        var statement = statement
        statement.control = nil
        statement.request.wait(for: settings.bookmark, in: database.id)
        return try await database.query(statement, makeEncoder)
    }

    /// Runs a statement here, if that is known to cost next to nothing; returns any other, with nothing done.
    func runAtOnce(_ statement: Statement, queryID: Int?) throws(GraphError) -> ReadyStatement? {
        let beginning = try database.beginAtOnce(statement) {
            RecordEncoder(form, nil, keepsWritten: false, byteCountMaximum: 0)
        }
        switch beginning {
        case .ready(let ready): return ready
        case .answered(let encoder):
            answerRun(with: encoder, nil, queryID: queryID)
            return nil
        }
    }

    /// Answers RUN for a statement that has ended, and keeps its records for PULL.
    func answerRun(with encoder: RecordEncoder, _ transactionID: TransactionID?, queryID: Int?) {
        var summary = encoder.summary
        summary.transactionID = transactionID
        results.append((queryID, .whole(encoder.kept, summary)))
        answerRun(summary, queryID: queryID)
    }

    /// What is left of a statement's result, and the transaction that it made.
    typealias Run = (consumer: RecordEncoder, transactionID: TransactionID?)

    /// Lets a statement run on a query thread; its rows come through a pipe.
    ///
    /// - Parameter run: returns nil when nobody wanted the end of the result.
    func start(
        _ control: ExecutionControl, queryID: Int?, keepsWritten: Bool,
        _ run:
            @escaping @Sendable (RecordPipe, @escaping @Sendable () -> RecordEncoder) async throws(GraphError) -> Run?
    ) -> BoltSession.Ending? {
        let pipe = RecordPipe(
            control, backend.waiting, whileBlocked: { [database] in database.whileBlocked($0) },
            tellNews: { [weak self, eventLoop] in eventLoop.execute { [weak self] in self?.proceed() } })
        let (form, byteCountMaximum) = (form, database.queryByteCountMaximum(of: control))
        lastStep = Task(executorPreference: executor) {
            do throws(GraphError) {
                let result = try await run(pipe) {
                    RecordEncoder(form, pipe, keepsWritten: keepsWritten, byteCountMaximum: byteCountMaximum)
                }
                guard let result else { return pipe.finishEarly() }
                var summary = result.consumer.summary
                summary.transactionID = result.transactionID
                pipe.finish(.success(summary), kept: result.consumer.kept)
            } catch {
                pipe.finish(.failure(error))
            }
        }
        results.append((queryID, .running(pipe)))
        awaited = .start(pipe, queryID: queryID, atOnce: false)
        if queryID == nil, hasPipelinedDemand { pipe.demand() }
        tellStartSoon()
        return proceedWithAwaited()
    }

    /// Most queries have their first rows, or all of them, in a moment: that they run is told along with these. A client of
    /// any other hears of it now.
    private func tellStartSoon() {
        if isStartWatched { return }
        isStartWatched = true
        eventLoop.scheduleTask(in: .milliseconds(20)) { [weak self] in
            guard let self else { return }
            isStartWatched = false
            guard case .start(let pipe, let queryID, false)? = awaited else { return }
            awaited = .start(pipe, queryID: queryID, atOnce: true)
            proceed()
        }
    }

    /// There is news of what is awaited.
    func proceed() {
        relay.active?.resume()
        if let ending = proceedWithAwaited() { ended(ending) } else { flush() }
    }

    private func proceedWithAwaited() -> BoltSession.Ending? {
        switch awaited {
        case nil, .briefWrite?: return nil
        case .start(let pipe, let queryID, let atOnce)?:
            switch pipe.start(atOnce: atOnce) {
            case .waiting: return nil
            case .begun(let summary):
                awaited = nil
                answerRun(summary, queryID: queryID)
                return .done
            case .failed(let error):
                awaited = nil
                return .failed(error)
            }
        case .rows(let queryID, let left, let isDiscarding)?:
            return take(from: queryID, left, isDiscarding: isDiscarding)
        }
    }

    private func answerRun(_ summary: ResultSummary, queryID: Int?) {
        let milliseconds = Int64((monotonicNanoseconds() - runStart) / 1_000_000)
        succeed { writer in
            writer.key("fields")
            writer.list(count: summary.columns.count)
            for column in summary.columns { writer.string(column) }
            writer.key("t_first")
            writer.value(milliseconds)
            if let queryID {
                writer.key("qid")
                writer.value(Int64(queryID))
            } else if version.tellsDatabase {
                writer.key("db")
                writer.string(settings.sessionName)
            }
        }
    }

    // MARK: Rows

    /// Sends rows, or throws them away, as far as they are there.
    func take(from queryID: Int?, _ count: Int?, isDiscarding: Bool) -> BoltSession.Ending? {
        awaited = nil
        guard let index = results.firstIndex(where: { $0.queryID == queryID }) else { return .done }
        var left = count ?? .max
        switch results[index].result {
        case .whole(var records, let summary):
            results[index].result = .whole(RecordQueue(), summary)
            _ = records.take(left) { if !isDiscarding { send($0) } }
            if records.isEmpty { return finishResult(at: index, summary) }
            results[index].result = .whole(records, summary)
            return pauseResult()
        case .running(let pipe):
            if isDiscarding, left == .max { pipe.drop() }
            pipe.demand()
            while true {
                guard isWritable || isDiscarding else { break }
                let (taken, progress) = pipe.take(left) { if !isDiscarding { send($0) } }
                if left != .max { left -= taken }
                switch progress {
                case .waiting: break
                case .more:
                    if left == 0 { return pauseResult() }
                    continue
                case .ended(.success(let summary)): return finishResult(at: index, summary)
                case .ended(.failure(let error)):
                    removeResult(at: index)
                    return .failed(error)
                }
                break
            }
            awaited = .rows(queryID: queryID, left: left, isDiscarding: isDiscarding)
            return nil
        }
    }

    private func pauseResult() -> BoltSession.Ending {
        succeed { writer in
            writer.key("has_more")
            writer.value(true)
        }
        return .paused
    }

    private func removeResult(at index: Int) {
        results.remove(at: index)
        // What has ended is not kept until the next statement comes.
        if results.isEmpty { lastStep = nil }
    }

    private func finishResult(at index: Int, _ summary: ResultSummary) -> BoltSession.Ending {
        let isAlone = results[index].queryID == nil
        removeResult(at: index)
        let nanoseconds = monotonicNanoseconds() - runStart
        backend.context.bolt.statements.record(nanoseconds: nanoseconds)
        let milliseconds = Int64(nanoseconds / 1_000_000)
        if !isAlone { transaction?.note(summary) }
        var summary = summary
        summary.notifications.removeAll {
            !settings.notifications.completed(by: notifications).admits($0)
        }
        succeed { writer in
            writer.write(summary, version)
            writer.key("t_last")
            writer.value(milliseconds)
            writer.key("db")
            writer.string(settings.databaseName)
            if isAlone {
                writer.key("bookmark")
                writer.string(settings.bookmark(after: summary.transactionID ?? summary.snapshot))
            }
        }
        return .done
    }
}
