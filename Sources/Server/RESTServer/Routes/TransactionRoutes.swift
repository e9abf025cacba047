internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import QueryEngine
internal import Storage

/// Cypher in transactions that may span several requests, as later versions of this API have it. Errors are in the
/// answer, whose status is 200 or 201 in any case, but for a transaction that is not open.
struct TransactionRoutes: Sendable {
    let open: OpenTransactions

    func add(to table: inout RouteTable) {
        // The name of the database is a parameter only where it is not `data`.
        for (path, style) in [
            ("/db/data/transaction", Style.transaction), ("/db/data/tx", .tx), ("/db/{name}/tx", .named),
        ] {
            table.add(path, [(.post, .ownPassword, handler(style, begin))])
            table.add(path + "/commit", [(.post, .ownPassword, handler(style, runAlone))])
            table.add(
                path + "/{id}",
                [(.post, .ownPassword, handler(style, proceed)), (.delete, .ownPassword, handler(style, rollBack))])
            table.add(path + "/{id}/commit", [(.post, .ownPassword, handler(style, commit))])
        }
    }

    // MARK: Requests

    private enum Style {
        case transaction, tx, named
    }

    /// One request, with where its transactions are.
    private struct Request {
        let call: Call
        let directed: DirectedRequest
        /// `/db/data/transaction`
        let path: String
        /// What the path calls the database; nil where that is the default one.
        let name: String?
        let id: UInt64?
        /// Whether rows say which entities they are of: later versions do.
        let showsMetadata: Bool
        /// Of the addresses that later versions have; nil elsewhere.
        let later: LaterHeaders?
        /// Set if the client prefers it to JSON.
        let jolt: JoltFormat?
    }

    private typealias Held = (id: UInt64, transaction: DetachedTransaction)

    /// What a request does with its transaction.
    private enum Action {
        case autoCommit, begin
        case proceed(Held)
        case commit(Held)

        var held: Held? {
            switch self {
            case .autoCommit, .begin: nil
            case .proceed(let held), .commit(let held): held
            }
        }
    }

    private func handler(
        _ style: Style, _ body: @escaping @Sendable (Request) async throws(GraphError) -> Answer
    ) -> Handler {
        .own { call throws(GraphError) in
            var parameters = call.parameters[...]
            let name = style == .named ? parameters.removeFirst() : nil
            let id = parameters.first.flatMap { UInt64($0) }
            let commits = call.target.segments.last == "commit"
            if let answer = try await call.relayed(toTransaction: id, mayCommit: commits) { return answer }
            let database = try call.database.get()
            let path: String
            var later: LaterHeaders?
            var options = call.options
            options.origin = options.origin ?? RequestAccess.anonymous(call.connection, in: database)
            switch style {
            case .transaction: path = "/db/data/transaction"
            case .tx: path = "/db/data/tx"
            case .named:
                path = "/db/\(call.parameters[0])/tx"
                let headers = try LaterHeaders(call.head)
                options.alsoWait(for: headers.bookmark, in: database.id)
                later = headers
            }
            let directed = DirectedRequest(to: database, named: name, options, later?.bookmark ?? Bookmark())
            return try await body(
                Request(
                    call: call, directed: directed, path: path, name: name, id: id,
                    showsMetadata: style != .transaction, later: later,
                    jolt: style == .named ? JoltFormat(call.head.headerFields[.accept]) : nil))
        }
    }

    private func runAlone(_ request: Request) async throws(GraphError) -> Answer {
        try await answer(request, .autoCommit)
    }

    private func begin(_ request: Request) async throws(GraphError) -> Answer { try await answer(request, .begin) }

    private func proceed(_ request: Request) async throws(GraphError) -> Answer {
        try await answer(request, .proceed(use(request)))
    }

    private func commit(_ request: Request) async throws(GraphError) -> Answer {
        try await answer(request, .commit(use(request)))
    }

    private func rollBack(_ request: Request) async throws(GraphError) -> Answer {
        let (id, transaction) = try use(request)
        open.remove(id)
        try transaction.rollBack()
        return reply(request, nil, Outcome(), nil)
    }

    private func use(_ request: Request) throws(GraphError) -> Held {
        if let id = request.id, open.impersonated(in: id) != nil {
            throw GraphError(
                .transactionNotFound, "this transaction impersonates a user: go on with it in the Query API")
        }
        return (
            request.id ?? 0, try open.use(request.id, in: request.directed.database, by: request.call.options.access)
        )
    }

    // MARK: Answers

    private struct Outcome {
        var status: HTTPResponse.Status = .ok
        /// What stays open, and for how long.
        var open: (id: UInt64, timeLeft: Milliseconds)?
        var transactionID: TransactionID?
        /// What later requests of the client wait for.
        var bookmark: String?

        init(status: HTTPResponse.Status = .ok, open: (id: UInt64, timeLeft: Milliseconds)? = nil) {
            self.status = status
            self.open = open
        }

        /// - Parameter transactionID: nil where nothing was written. Who sent bookmarks then gets a new one all the same.
        init(
            committed transactionID: TransactionID?, _ work: StatementBatch, _ request: Request,
            _ directed: DirectedRequest
        ) {
            self.transactionID = directed.header(for: transactionID)
            guard let later = request.later else { return }
            let seen = transactionID ?? (later.bookmark.isEmpty ? nil : work.snapshot)
            bookmark = seen.map(directed.bookmark(after:))
        }
    }

    /// Reads the statements and has them run. Whatever goes wrong ends the transaction and is told in the answer.
    ///
    /// - Throws: `.requestCommitted` for a transaction of one request that was carried out before.
    private func answer(_ request: Request, _ action: Action) async throws(GraphError) -> Answer {
        var held = action.held
        // Whatever is not given back ends here, also after an error.
        defer {
            if let held {
                open.remove(held.id)
                try? held.transaction.rollBack()
            }
        }
        var work: StatementBatch?
        do throws(GraphError) {
            let statements = try StatementInput.all(try await request.call.parsedMap())
            let first = statements.first.map { ($0.text, $0.parameters) }
            let commits = if case .autoCommit = action { request.later?.isReadOnly != true } else { false }
            if held == nil,
                let answer = try await request.call.relayed(first, inSession: request.name, mayCommit: commits)
            {
                return answer
            }
            var directed = request.directed
            if case .begin = action {
                held = try await open.begin(
                    directed.options, in: directed.database, isReadOnly: request.later?.isReadOnly ?? false,
                    permit: request.call.permit?.handOver())
            }
            if let id = held?.id {
                held = (id, try open.follow(id, statements, &directed))
            } else {
                try directed.follow(statements)
            }
            let batch = makeBatch(
                statements, request, directed, isReadOnly: held.map { open.isReadOnly($0.id) } ?? false)
            work = batch
            // Statements whose client has gone would only be in the way of others.
            let client = request.call.connection.client
            client.onLeaving { batch.control.cancel() }
            defer { client.onLeaving(nil) }
            let outcome: Outcome
            switch (action, held) {
            case (_, nil): outcome = Outcome(committed: try await batch.autoCommit(), batch, request, directed)
            case (.commit, let held?):
                outcome = Outcome(committed: try await batch.commit(held.transaction), batch, request, directed)
            case (_, let (id, transaction)?):
                try await batch.proceed(in: transaction)
                held = nil
                outcome = Outcome(status: action.held == nil ? .created : .ok, open: (id, open.giveBack(id)))
            }
            return reply(request, batch, outcome, nil)
        } catch {
            if case .autoCommit = action, error.committedTransaction != nil { throw error }
            return reply(request, work, Outcome(), error)
        }
    }

    private func makeBatch(
        _ statements: [StatementInput], _ request: Request, _ directed: DirectedRequest, isReadOnly: Bool
    ) -> StatementBatch {
        let database = directed.database
        let base = database.id == .default ? request.call.base : BaseURI(request.call.base, database: database.name)
        return StatementBatch(
            statements, directed.options, database, database.makeControl(directed.options),
            isReadOnly: isReadOnly || request.later?.isReadOnly ?? false
        ) { input, byteCountMaximum in
            if let jolt = request.jolt {
                return JoltResult(
                    jolt, includesStatistics: input.includesStatistics, byteCountMaximum: byteCountMaximum)
            }
            return StatementResult(
                input, base: base, layout: request.call.layout, showsMetadata: request.showsMetadata,
                isOfNeo4j5: request.later != nil, byteCountMaximum: byteCountMaximum)
        }
    }

    private func reply(_ request: Request, _ work: StatementBatch?, _ outcome: Outcome, _ error: GraphError?) -> Answer
    {
        let ending = TransactionReply(
            location: outcome.open.map { "\(request.call.base.text)\(request.path)/\($0.id)" },
            expiry: outcome.open.map { Self.expiry($0.timeLeft, isLater: request.later != nil) },
            notifications: request.later == nil ? [] : work?.notifications ?? [], error: error,
            bookmark: outcome.bookmark)
        let results = work?.results ?? []
        var answer =
            if let jolt = request.jolt {
                Answer(outcome.status, jolt.contentType, .bytes(ending.lines(after: results, jolt)))
            } else {
                request.call.json(outcome.status) { ending.write(around: results, to: &$0) }
            }
        if outcome.status == .created { answer.location = ending.location }
        answer.transactionID = outcome.transactionID
        if let error { answer.headers.append(HTTPField(name: .errorCode, value: error.code.name)) }
        return answer
    }

    /// As in RFC 1123, rounded down: whoever comes before that comes in time.
    private static func expiry(_ timeLeft: Milliseconds, isLater: Bool) -> String {
        let text = DateHeader.format((wallClockMilliseconds() + Int64(clamping: timeLeft.rawValue)) / 1000)
        return isLater ? text : text.replacing("GMT", with: "+0000")
    }
}
