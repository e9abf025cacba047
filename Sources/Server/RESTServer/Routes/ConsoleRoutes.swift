internal import Database
internal import GraphModel
internal import JSON

/// The consoles of the web administration (17.2.5.2). Commands are run as the API runs them, unless the console is switched off.
struct ConsoleRoutes: Sendable {
    let database: Database
    /// Those that are on.
    let engines: [RESTService.ConsoleEngine]
    let cypher: Handler
    let gremlin: Handler

    func add(to table: inout RouteTable) {
        table.add("/db/manage/server/console", [(.get, .anyUser, .own(list)), (.post, .read, .own(run))])
    }

    private func list(_ call: Call) -> Answer {
        call.json(.ok) { json in
            json.beginObject()
            json.field("engines", engines.map(\.rawValue))
            json.endObject()
        }
    }

    /// `{"engine": "gremlin", "command": "g.v(0)"}`
    private func run(_ call: Call) async throws(GraphError) -> Answer {
        let body = try await call.parsedMap()
        guard case .string(let name)? = body["engine"], let engine = RESTService.ConsoleEngine(rawValue: name.text),
            case .string(let command)? = body["command"]
        else {
            throw GraphError(
                .invalidRequest, "the body must have \"engine\", which is gremlin or shell, and \"command\", a string")
        }
        guard engines.contains(engine) else {
            throw GraphError(
                .consoleIsOff,
                "the console \(engine.rawValue) is switched off: org.neo4j.server.manage.console_engines names those that are on"
            )
        }
        var json = JSONWriter(.compact)
        json.beginObject()
        json.field(engine == .shell ? "query" : "script", command.text)
        json.endObject()
        var inner = call
        inner.body = json.bytes
        return try await (engine == .shell ? cypher : gremlin).answer(inner, database)
    }
}
