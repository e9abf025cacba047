internal import Cypher
internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import QueryEngine
internal import Storage

/// 18.3: Cypher queries, in the dialect of the manual unless the query says otherwise.
struct CypherRoutes: Sendable {
    let database: Database
    let loadDocument: RESTService.Options.DocumentLoader?

    /// Runs a query.
    var query: Handler { .own(run, asJob: runAsJob) }

    func add(to table: inout RouteTable) {
        table.add("/db/data/cypher", takesAnyBody: true, [(.post, .ownPassword, query)])
        // 18.17: the same under the name it had as a plugin; deprecated.
        let scripts = GremlinScripts(database: database, loadDocument: loadDocument)
        PluginRoutes(cypherQuery: query, gremlinScript: scripts.handler).add(to: &table)
    }

    private func run(_ call: Call) async throws(GraphError) -> Answer {
        var (statement, control) = try statement(try await call.parsedFields(), call)
        let first = (statement.text, statement.parameters)
        if let answer = try await call.relayed(first, inSession: nil, mayCommit: true) { return answer }
        let database = database.context.databases.destination(of: statement.text, statement.parameters, in: database)
        let hasMoved = database !== self.database
        if hasMoved {
            // The headers of this route have transactions of the default database.
            statement.request.bookmark = nil
            control = database.makeControl(statement.request)
            statement.control = control
        }
        let (layout, base) = (call.layout, call.base)
        do throws(GraphError) {
            switch try await database.begin(statement, { RowEncoder(layout, base: base, pipe: nil) }) {
            case .answered(let encoder): return Answer(.ok, call.contentType, .buffers(encoder.kept))
            case .ready(let ready):
                return try await call.piped(database, control) { pipe throws(GraphError) in
                    let result = try await database.query(ready) { RowEncoder(layout, base: base, pipe: pipe) }
                    let transactionID = hasMoved ? nil : result.transactionID
                    return ResultPipe.Ending(kept: result.consumer.kept, transactionID: transactionID)
                }
            }
        } catch {
            throw LegacyCypherError.of(error)
        }
    }

    /// Within a larger transaction nothing leaves before that ends.
    private func runAsJob(_ call: Call, _ transaction: Transaction) throws(GraphError) -> Answer {
        let (statement, _) = try statement(try call.map(), call)
        let encoder = RowEncoder(call.layout, base: call.base, pipe: nil)
        do throws(GraphError) {
            return Answer(.ok, call.contentType, .buffers(try database.run(statement, encoder, in: transaction).kept))
        } catch {
            throw LegacyCypherError.of(error)
        }
    }

    private func dialect(of text: String) throws(GraphError) -> Dialect {
        if let configured = database.options.dialect { return configured }
        if Parser.byteCountMaximum(forTextOf: text.utf8.count) < MemoryReservation.granule { return .detect(in: text) }
        var meter = MemoryMeter(.requests, in: database.context.memory)
        let dialect = Dialect.detect(in: text, preferring: .cypher18) { byteCount throws(GraphError) in
            if !meter.admits(byteCount), let refusal = meter.refusal { throw refusal }
        }
        if let refusal = meter.refusal { throw refusal }
        return dialect
    }

    private func statement(_ body: MapValue, _ call: Call) throws(GraphError) -> (Statement, ExecutionControl) {
        guard let query = body["query"] else {
            throw GraphError(.invalidRequest, "You have to provide the 'query' parameter.")
        }
        guard case .string(let text) = query else {
            throw GraphError(.invalidRequest, "\"query\" must be a string, not \(query.kindName)")
        }
        var statement = Statement(text.text, dialect: try dialect(of: text.text))
        statement.memory = call.memory
        switch body["params"] {
        case nil, .null?: break
        case .map(let map)?: statement.parameters = try map.queryParameters()
        case let other?:
            throw GraphError(.invalidRequest, "\"params\" must be an object, not \(other.kindName)")
        }
        statement.request = call.options
        let control = call.control ?? database.makeControl(call.options)
        statement.control = control
        return (statement, control)
    }
}
