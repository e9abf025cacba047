internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import JSON
internal import Standby

/// What operators ask of a standby, and of its primary.
struct StandbyRoutes: Sendable {
    let database: Database
    let service: StandbyService?

    private static let reached: [JSONField<StandbyPromotion.Reached>] = [
        .text("name", "The name of the database") { $0.name },
        .number("tx", "Its last transaction; null if it has no store") { $0.transaction?.rawValue },
        .text("time", "When the primary ordered that") { $0.orderedAt.map(timestampText) },
        .number("missing_tx", "What the primary was last known to have beyond it") { $0.missingCount },
    ]

    func add(to table: inout RouteTable) {
        table.add("/db/manage/server/ha/promote", [(.post, .operate, .own(promote))])
        table.add("/db/manage/server/ha/pause", [(.post, .operate, .own(pause))])
        table.add("/db/manage/server/ha/resume", [(.post, .operate, .own(resume))])
        table.add("/db/manage/server/ha/forget-standby", [(.post, .operate, .own(forget))])
    }

    private func standby() throws(GraphError) -> StandbyDatabases {
        guard let standby = database.context.databases.ofStandby else {
            throw GraphError(.invalidRequest, "this server is no standby: it has no \"standby\" in /hastatus")
        }
        return standby
    }

    private func pause(_ call: Call) async throws(GraphError) -> Answer { try await obey(.pause, call) }

    /// `{}`, or one target.
    private func resume(_ call: Call) async throws(GraphError) -> Answer {
        let body = try await call.parsedMap()
        let command: Delay.Command
        // A key that is misspelt must not let the standby run past its target.
        switch (body.entries.count, body["to_end"], body["to_time_ms"], body["to_tx"], body["database"]) {
        case (0, _, _, _, _): command = .resume
        case (1, .boolean(true)?, _, _, _): command = .applyReceived
        case (1, _, .integer(let time)?, _, _) where time >= 0: command = .applyUpToTime(time)
        case (1, _, _, .integer(let number)?, _) where number >= 0:
            command = .applyUpTo(TransactionID(UInt64(number)), in: .default)
        case (2, _, _, .integer(let number)?, .string(let name)?) where number >= 0:
            let id = try database.context.databases.resolve(name.text).id
            command = .applyUpTo(TransactionID(UInt64(number)), in: id)
        default:
            throw GraphError(
                .invalidRequest,
                #"send {}, {"to_end": true}, {"to_time_ms": ms since 1970}, or {"to_tx": number, "database": name}"#)
        }
        return try await obey(command, call)
    }

    private func obey(_ command: Delay.Command, _ call: Call) async throws(GraphError) -> Answer {
        try await standby().obey(command)
        let own = StandbyFields.Own(database.context.databases)
        return call.json(.ok) { json in
            if let own { json.object(own, StandbyFields.own) } else { json.null() }
        }
    }

    /// `{"detach": true}`
    private func promote(_ call: Call) async throws(GraphError) -> Answer {
        guard case .boolean(true)? = try await call.parsedMap()["detach"] else {
            throw GraphError(
                .invalidRequest,
                "the former primary goes on taking writes, beside this server: say so with {\"detach\": true}")
        }
        let databases = try await standby().detach()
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

extension GraphError {
    static let standbyHasNoMaster: GraphError = GraphError(
        .invalidRequest,
        "this server is a standby, which has no master and no modes: ask its primary, or see docs/operating/standby.md")
}
