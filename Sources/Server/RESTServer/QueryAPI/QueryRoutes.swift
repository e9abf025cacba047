internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import JSON
internal import QueryEngine
internal import Synchronization

/// Neo4j's Query API: one statement for each request, alone or in a transaction that spans requests.
struct QueryRoutes: Sendable {
    let open: OpenTransactions
    let access: RequestAccess
    /// Whether errors get the few statuses that Neo4j has for them.
    let hasNeo4jStatuses: Bool

    static let path = "/db/{name}/query/v2"

    /// Clients send it back with each request of a transaction, so that a load balancer finds the member.
    private static let affinityHeader = HTTPField.Name("neo4j-cluster-affinity")

    private enum Action { case autoCommit, begin, proceed, commit, rollBack }

    func add(to table: inout RouteTable) {
        let routes: KeyValuePairs<String, KeyValuePairs<HTTPRequest.Method, Action>> = [
            "": [.post: .autoCommit], "/tx": [.post: .begin], "/tx/{id}": [.post: .proceed, .delete: .rollBack],
            "/tx/{id}/commit": [.post: .commit],
        ]
        for (suffix, actions) in routes {
            table.add(
                Self.path + suffix, hasTypedJSON: true,
                actions.map { method, action in
                    (method, .ownPassword, .own { call throws(GraphError) in try await respond(action, call) })
                })
        }
    }

    private typealias Held = (id: UInt64, transaction: DetachedTransaction)

    private func respond(_ action: Action, _ call: Call) async throws(GraphError) -> Answer {
        var held: Held?
        // Whatever is not given back ends here, also after an error.
        defer {
            if let held {
                open.remove(held.id)
                try? held.transaction.rollBack()
            }
        }
        do throws(GraphError) {
            let id = call.parameters.count > 1 ? UInt64(call.parameters[1]) ?? 0 : nil
            // An implicit transaction commits with any request.
            if let answer = try await call.relayed(toTransaction: id, mayCommit: action != .rollBack) { return answer }
            let database = try call.database.get()
            if let id {
                held = (id, try open.use(id, in: database, by: call.options.access))
            }
            return action == .rollBack ? Answer(.ok) : try await run(action, call, in: database, &held)
        } catch  where error.committedTransaction == nil {
            return response(to: error, accept: call.head.headerFields[.accept])
        }
    }

    private func run(_ action: Action, _ call: Call, in named: Database, _ held: inout Held?)
        async throws(GraphError) -> Answer
    {
        let request = try await QueryRequest(call, to: named, access, opened: held.map { open.impersonated(in: $0.id) })
        let format = QueryFormat(call.head.headerFields[.accept])
        let hasLines = QueryFormat.asksForLines(call.head.headerFields[.accept])
        if action == .autoCommit, request.statements.isEmpty {
            throw GraphError(.invalidRequest, "the body needs a \"statement\"")
        }
        let first = request.statements.first.map { ($0.text, $0.parameters) }
        let mayCommit = (action == .autoCommit || request.isImplicit) && !request.isReadOnly
        if held == nil, let answer = try await call.relayed(first, inSession: call.parameters[0], mayCommit: mayCommit)
        {
            return answer
        }
        if action == .begin {
            held = try await open.begin(
                request.options, in: named, isReadOnly: request.isReadOnly, isImplicit: request.isImplicit,
                permit: call.permit?.handOver())
        }
        var directed = DirectedRequest(to: named, named: call.parameters[0], request.options, request.bookmark)
        if let id = held?.id {
            held = (id, try open.follow(id, request.statements, &directed))
        } else {
            try directed.follow(request.statements)
        }
        let database = directed.database
        let control = database.makeControl(directed.options)
        let work = StatementBatch(
            request.statements, directed.options, database, control,
            isReadOnly: held.map { open.isReadOnly($0.id) } ?? request.isReadOnly
        ) { [filter = request.notifications] in
            QueryResult(
                format, hasLines: hasLines, includesCounters: $0.includesStatistics, filter, byteCountMaximum: $1)
        }
        call.connection.client.onLeaving { control.cancel() }
        defer { call.connection.client.onLeaving(nil) }

        let isImplicit = held.map { open.isImplicit($0.id) } ?? false
        var runsAlone = held == nil
        if isImplicit, let held { runsAlone = try await work.canRunBeside(held.transaction) }

        var answer = Answer(.accepted, format.contentType(hasLines: hasLines))
        var json = JSONWriter(.compact)
        json.beginObject()
        if let (id, transaction) = held, action != .commit {
            if runsAlone { _ = try await work.autoCommit() } else { try await work.proceed(in: transaction) }
            held = nil
            if let member = database.status.serverID {
                answer.headers.append(HTTPField(name: Self.affinityHeader, value: String(member.rawValue)))
            }
            let seconds = (wallClockMilliseconds() + Int64(clamping: open.giveBack(id).rawValue)) / 1000
            json.key("transaction")
            json.beginObject()
            json.field("id", String(id))
            json.field(
                "expires",
                Temporal.dateTime(seconds: seconds, nanoseconds: 0, offsetSeconds: 0, zone: nil).text(
                    omitsZeroSeconds: false))
            json.endObject()
        } else {
            let committed =
                if let held, !runsAlone { try await work.commit(held.transaction) } else { try await work.autoCommit() }
            // Earlier requests may have committed batches after the transaction took its snapshot.
            let seen = isImplicit ? database.status.applied.transactionID : work.snapshot
            answer.transactionID = directed.header(for: committed)
            json.field("bookmarks", [directed.bookmark(after: committed ?? seen ?? directed.options.bookmark ?? .zero)])
        }
        json.endObject()
        answer.body = .bytes(QueryResult.body(of: work.results.first, ending: json.bytes, hasLines: hasLines))
        return answer
    }

    private func response(to error: GraphError, accept: String?) -> Answer {
        let hasLines = QueryFormat.asksForLines(accept)
        var json = JSONWriter(.compact)
        if hasLines {
            json.beginEvent("Error")
        } else {
            json.beginObject()
            json.key("errors")
        }
        json.plainValue(
            .list([.map(MapValue([("code", .string(error.code.name)), ("message", .string(error.message))]))]))
        if hasLines { json.endEvent() } else { json.endObject() }
        // 404 and 409 would describe the address.
        let isOfStatement = error.code.name.contains(".Statement.") || error.code.name.contains(".Schema.")
        var answer = Answer.error(error, request: "", isLegacy: false)
        if isOfStatement, error.code.httpStatus < 500 { answer.status = .badRequest }
        if hasNeo4jStatuses { answer.status = Self.neo4jStatus(of: error.code) }
        // As in Neo4j, a request that could not be read gets plain JSON.
        let format = error.code == .invalidRequest ? .plain : QueryFormat(accept)
        answer.contentType = format.contentType(hasLines: hasLines)
        answer.body = .bytes(json.bytes)
        return answer
    }

    /// Neo4j's clients read the code of an error only under these statuses.
    private static func neo4jStatus(of code: ErrorCode) -> HTTPResponse.Status {
        if code == .databaseNotFound || code == .transactionNotFound { return .notFound }
        if code.httpStatus == 401 { return HTTPResponse.Status(code: code.httpStatus) }
        return code.name.hasPrefix("Neo.DatabaseError.") ? HTTPResponse.Status(code: 500) : .badRequest
    }
}
