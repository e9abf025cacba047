internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import JSON

/// What operators ask of a standby, and of its primary.
struct StandbyRoutes: Sendable {
    let database: Database
    let service: StandbyService?

    private static let reached: [JSONField<StandbyDatabases.Reached>] = [
        .text("name", "The name of the database") { $0.name },
        .number("tx", "Its last transaction; null if it has no store") { $0.transaction?.rawValue },
        .text("time", "When the primary ordered that") { $0.orderedAt.map(timestampText) },
        .number("missing_tx", "What the primary was last known to have beyond it") { $0.missingCount },
    ]

    func add(to table: inout RouteTable) {
        table.add("/db/manage/server/ha/promote", [(.post, .operate, .own(promote))])
        table.add("/db/manage/server/ha/forget-standby", [(.post, .operate, .own(forget))])
    }

    /// `{"detach": true}`
    private func promote(_ call: Call) async throws(GraphError) -> Answer {
        guard case .boolean(true)? = try await call.parsedMap()["detach"] else {
            throw GraphError(
                .invalidRequest,
                "the former primary goes on taking writes, beside this server: say so with {\"detach\": true}")
        }
        guard let standby = database.context.databases.ofStandby else {
            throw GraphError(.invalidRequest, "this server is no standby: it has no \"standby\" in /hastatus")
        }
        let databases = try await standby.detach()
        return call.json(.ok) { json in
            json.beginObject()
            json.key("databases")
            json.list(databases, Self.reached)
            json.endObject()
        }
    }

    /// `{"name": "…"}`
    private func forget(_ call: Call) async throws(GraphError) -> Answer {
        guard case .string(let name)? = try await call.parsedMap()["name"] else {
            throw GraphError(.invalidRequest, "\"name\" must be that of a standby, as in \"standbys\" of /hastatus")
        }
        let wasKnown = await service?.forget(name.text) ?? false
        return call.json(.ok) { json in
            json.beginObject()
            json.field("was_known", wasKnown)
            json.endObject()
        }
    }
}
