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
        let database: Database
        /// `/db/data/transaction`
        let path: String
        let id: UInt64?
        /// Whether rows say which entities they are of: later versions do.
        let showsMetadata: Bool
        /// Of the addresses that later versions have; nil elsewhere.
        let later: LaterHeaders?
        let options: Database.RequestOptions
    }

    private func handler(
        _ style: Style, _ body: @escaping @Sendable (Request) async throws(GraphError) -> Answer
    ) -> Handler {
        .own { call throws(GraphError) in
            let database = try call.database.get()
            var parameters = call.parameters[...]
            let path: String
            var later: LaterHeaders?
            var options = call.options
            options.origin = options.origin ?? RequestAccess.anonymous(call.connection, in: database)
            switch style {
            case .transaction: path = "/db/data/transaction"
            case .tx: path = "/db/data/tx"
            case .named:
                let name = parameters.removeFirst()
                path = "/db/\(name)/tx"
                let headers = try LaterHeaders(call.head)
                options.bookmark = [options.bookmark, headers.bookmark[database.id]].compactMap { $0 }.max()
                later = headers
            }
            return try await body(
                Request(
                    call: call, database: database, path: path, id: parameters.first.flatMap { UInt64($0) },
                    showsMetadata: style != .transaction, later: later, options: options))
        }
    }

    private func begin(_ request: Request) async throws(GraphError) -> Answer {
        await answering(request) { work throws(GraphError) in
            let (id, transaction) = try await open.begin(
                request.options, in: request.database, isReadOnly: request.later?.isReadOnly ?? false)
            return try await step(id, transaction, work, status: .created)
        }
    }

    private func proceed(_ request: Request) async throws(GraphError) -> Answer {
        let (id, transaction) = try use(request)
        return await answering(request, orEnding: (id, transaction)) { work throws(GraphError) in
            try await step(id, transaction, work, status: .ok)
        }
    }

    private func commit(_ request: Request) async throws(GraphError) -> Answer {
        let (id, transaction) = try use(request)
        return await answering(request, orEnding: (id, transaction)) { work throws(GraphError) in
            defer { open.remove(id) }
            return Outcome(committed: try await work.commit(transaction), work, request)
        }
    }

    private func rollBack(_ request: Request) async throws(GraphError) -> Answer {
        let (id, transaction) = try use(request)
        open.remove(id)
        try transaction.rollBack()
        return reply(request, [], Outcome(), nil)
    }

    private func runAlone(_ request: Request) async throws(GraphError) -> Answer {
        var repetition: GraphError?
        let answer = await answering(request) { work throws(GraphError) in
            do throws(GraphError) {
                return Outcome(committed: try await work.autoCommit(), work, request)
            } catch {
                if error.committedTransaction != nil { repetition = error }
                throw error
            }
        }
        if let repetition { throw repetition }
        return answer
    }

    private func use(_ request: Request) throws(GraphError) -> (UInt64, DetachedTransaction) {
        (request.id ?? 0, try open.use(request.id, in: request.database, by: request.call.options.access))
    }

    private func step(
        _ id: UInt64, _ transaction: DetachedTransaction, _ work: StatementBatch, status: HTTPResponse.Status
    ) async throws(GraphError) -> Outcome {
        do throws(GraphError) {
            try await work.proceed(in: transaction)
        } catch {
            open.remove(id)
            throw error
        }
        return Outcome(status: status, open: (id, open.giveBack(id)))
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
        init(committed transactionID: TransactionID?, _ work: StatementBatch, _ request: Request) {
            self.transactionID = transactionID
            guard let later = request.later else { return }
            let seen = transactionID ?? (later.bookmark.isEmpty ? nil : work.snapshot)
            bookmark = seen.map { later.bookmark.text(after: $0, in: request.database.id) }
        }
    }

    /// Reads the statements and has them run. Whatever goes wrong ends the transaction and is told in the answer.
    private func answering(
        _ request: Request, orEnding transaction: (id: UInt64, transaction: DetachedTransaction)? = nil,
        _ run: (StatementBatch) async throws(GraphError) -> Outcome
    ) async -> Answer {
        let statements: [StatementInput]
        do throws(GraphError) { statements = try StatementInput.all(try await request.call.parsedMap()) } catch {
            if let (id, transaction) = transaction {
                open.remove(id)
                try? transaction.rollBack()
            }
            return reply(request, [], Outcome(), error)
        }
        let control = request.database.makeControl(request.options)
        let isReadOnly = transaction.map { open.isReadOnly($0.id) } ?? false
        let work = StatementBatch(
            statements, request.options, request.database, control,
            isReadOnly: isReadOnly || request.later?.isReadOnly ?? false
        ) { StatementResult($0, request.call, showsMetadata: request.showsMetadata, byteCountMaximum: $1) }
        // Statements whose client has gone would only be in the way of others.
        let client = request.call.connection.client
        client.onLeaving { control.cancel() }
        defer { client.onLeaving(nil) }
        do throws(GraphError) {
            let outcome = try await run(work)
            return reply(request, work.results, outcome, nil)
        } catch {
            return reply(request, work.results, Outcome(), error)
        }
    }

    private func reply(
        _ request: Request, _ results: [[UInt8]], _ outcome: Outcome, _ error: GraphError?
    ) -> Answer {
        let location = outcome.open.map { "\(request.call.base.text)\(request.path)/\($0.id)" }
        var answer = request.call.json(outcome.status) { json in
            json.beginObject()
            if let location {
                json.field("commit", location + "/commit")
            }
            json.key("results")
            json.beginList()
            for result in results { json.embed(result) }
            json.endList()
            if let timeLeft = outcome.open?.timeLeft {
                json.key("transaction")
                json.beginObject()
                json.field("expires", Self.expiry(timeLeft, isLater: request.later != nil))
                json.endObject()
            }
            json.key("errors")
            json.beginList()
            if let error {
                json.beginObject()
                json.field("code", error.code.name)
                json.field("message", error.message)
                json.endObject()
            }
            json.endList()
            if let bookmark = outcome.bookmark { json.field("lastBookmarks", [bookmark]) }
            json.endObject()
        }
        if outcome.status == .created { answer.location = location }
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
