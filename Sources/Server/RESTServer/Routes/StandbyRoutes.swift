internal import Database
internal import FileSystem
internal import GraphModel
internal import HTTPServer
internal import JSON
internal import Standby
internal import Transport

/// What operators ask of a standby, and of its primary.
struct StandbyRoutes: Sendable {
    let database: Database
    let service: StandbyService?
    let stepDown: StepDownHandler?

    private static let addressCountMaximum: Int = 32

    private static let reached: [JSONField<StandbyPromotion.Reached>] = [
        .text("name", "The name of the database") { $0.name },
        .number("tx", "Its last transaction; null if it has no store") { $0.transaction?.rawValue },
        .text("time", "When the primary ordered that") { $0.orderedAt.map(timestampText) },
        .number("missing_tx", "What the primary was last known to have beyond it") { $0.missingCount },
    ]

    func add(to table: inout RouteTable) {
        table.add("/db/manage/server/ha/promote", [(.post, .operate, .own(promote))])
        table.add("/db/manage/server/ha/check-step-down", [(.post, .operate, .own(checkStepDown))])
        table.add("/db/manage/server/ha/confirm-positions", [(.post, .operate, .own(confirmPositions))])
        table.add("/db/manage/server/ha/step-down", [(.post, .operate, .own(carryOutStepDown))])
        table.add("/db/manage/server/ha/give-way", [(.post, .operate, .own(giveWay))])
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

    // MARK: Changing sides

    private func checkStepDown(_ call: Call) async throws(GraphError) -> Answer {
        try await stepDown(call, onlyChecks: true)
    }

    private func carryOutStepDown(_ call: Call) async throws(GraphError) -> Answer {
        try await stepDown(call, onlyChecks: false)
    }

    /// `{"successor": "…", "addresses": "host:port,…"}`
    private func stepDown(_ call: Call, onlyChecks: Bool) async throws(GraphError) -> Answer {
        let body = try await call.parsedMap()
        let addresses = try body.text("addresses")?.split(separator: ",").compactMap { HostPort(String($0)) } ?? []
        guard (1...Self.addressCountMaximum).contains(addresses.count) else {
            throw GraphError(
                .invalidRequest,
                "\"addresses\" must be host:port of 1 to \(Self.addressCountMaximum) backup services of the standby, with commas"
            )
        }
        let succession = Succession(to: try Self.successor(in: body), at: addresses.map(\.description))
        guard let stepDown else { throw GraphError(.notImplemented, "this server cannot become a standby") }
        try await stepDown(StepDownRequest(succession: succession, onlyChecks: onlyChecks))
        return .noContent()
    }

    /// `{"id of a database": transaction, …}`
    private func confirmPositions(_ call: Call) async throws(GraphError) -> Answer {
        var positions: [DatabaseID: TransactionID] = [:]
        for (key, value) in try await call.parsedMap().entries.map({ ($0.key, $0.value) }) {
            guard let id = UInt64(key), case .integer(let number) = value, let last = UInt64(exactly: number) else {
                throw GraphError(.invalidRequest, "each key must be the id of a database, and its value a transaction")
            }
            positions[DatabaseID(id)] = TransactionID(last)
        }
        try await database.context.databases.confirm(FinalPositions(positions))
        return .noContent()
    }

    /// `{"successor": "…"}`
    private func giveWay(_ call: Call) async throws(GraphError) -> Answer {
        let successor = try Self.successor(in: try await call.parsedMap())
        try await standby().giveWay(to: successor)
        return .noContent()
    }

    private static func successor(in body: MapValue) throws(GraphError) -> StandbyID {
        guard let id = try body.text("successor").flatMap(StandbyID.init(text:)) else {
            throw GraphError(
                .invalidRequest, "\"successor\" must be the \"id\" in \"standby\" of the standby's /hastatus")
        }
        return id
    }

    /// One of `disaster`, `detach`, `switch` and `undo`, as true.
    private func promote(_ call: Call) async throws(GraphError) -> Answer {
        let entries = try await call.parsedMap().entries
        guard entries.count == 1, case .boolean(true) = entries[0].value,
            let occasion = PromotionOccasion.allCases.first(where: { $0.key == entries[0].key })
        else {
            throw GraphError(
                .invalidRequest,
                #"send {"disaster": true} if the primary is lost, or {"detach": true} to leave the primary as it is, also taking writes. "switch" and "undo" are steps of a planned switch"#
            )
        }
        let databases = try await standby().promote(occasion)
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
