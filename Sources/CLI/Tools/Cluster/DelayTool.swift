package import GraphModel
internal import HTTPClient
internal import JSON

/// What `martlet cluster` shows of a standby's delay, and does with it.
package enum DelayTool {
    package enum Target: Sendable {
        case end
        /// In ms since 1970.
        case time(Int64)
        /// Without a name, of the default database.
        case transaction(TransactionID, database: String?)
    }

    private static let lookInterval: Duration = .milliseconds(50)
    private static let progressInterval: Duration = .seconds(5)
    /// A standby with a problem that applies nothing for so long will not reach its target by itself.
    private static let patience: Duration = .seconds(10)

    /// What waits in each database; nil for a standby without a delay.
    ///
    /// - Parameter standby: that key of `/hastatus`.
    static func description(of standby: Value?) -> String? {
        guard let length = ClusterTool.number(ClusterTool.member(standby, "delay_ms")), length > 0 else { return nil }
        let rows = databases(of: standby).map {
            StandbyTool.cells($0, "name", "applied_tx", "received_tx", "next_time")
        }
        let table = ClusterTool.aligned([["database", "applied tx", "received tx", "next one committed at"]] + rows)
        let state = has("paused", standby) ? "paused" : "running"
        return "delay: \(text(ofMilliseconds: length)), \(state)\n" + table
    }

    /// As in a setting.
    private static func text(ofMilliseconds length: Int64) -> String {
        let units: [(name: String, length: Int64)] = [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000)]
        guard let unit = units.first(where: { length.isMultiple(of: $0.length) }) else { return "\(length)ms" }
        return "\(length / unit.length)\(unit.name)"
    }

    /// Returns the description, once nothing more is applied.
    package static func pause(_ client: AdminClient) async throws(GraphError) -> String {
        description(of: try await send("pause", "{}", client)) ?? ""
    }

    /// Returns the description, once the target is reached.
    ///
    /// - Parameter target: nil to go on with the delay.
    package static func resume(to target: Target?, _ client: AdminClient, progress: (String) -> Void)
        async throws(GraphError) -> String
    {
        var standby = try await send("resume", body(for: target), client)
        var toldAt = ContinuousClock.now
        var advancedAt = ContinuousClock.now
        while target != nil, has("applying", standby) {
            try? await Task.sleep(for: lookInterval)
            let before = appliedCount(standby)
            standby = ClusterTool.member(try await MemberDiscovery(client: client).seed().status, "standby")
            if appliedCount(standby) != before { advancedAt = .now }
            if .now >= advancedAt + patience, let problem = problem(standby) {
                throw GraphError(.unavailable, "the standby keeps its target, but applies nothing: \(problem)")
            }
            guard .now >= toldAt + progressInterval else { continue }
            toldAt = .now
            progress("\(ClusterTool.text(ClusterTool.member(standby, "waiting_tx"))) transactions wait")
        }
        return description(of: standby) ?? ""
    }

    private static func body(for target: Target?) -> String {
        var json = JSONWriter(.compact)
        json.beginObject()
        switch target {
        case nil: break
        case .end: json.field("to_end", true)
        case .time(let time): json.field("to_time_ms", time)
        case .transaction(let transaction, let database):
            json.field("to_tx", transaction.rawValue)
            if let database { json.field("database", database) }
        }
        json.endObject()
        return json.text
    }

    private static func send(_ action: String, _ body: String, _ client: AdminClient) async throws(GraphError) -> Value?
    {
        let address = try await MemberDiscovery(client: client).seed().address
        let answer = try await ClusterTool.ask(client, address, action, body: body)
        guard let standby = try? JSONParser.parse(Array(answer.utf8)), !databases(of: standby).isEmpty else {
            throw GraphError(.network, "the server's response names no databases: \(answer)")
        }
        return standby
    }

    private static func databases(of standby: Value?) -> [Value] {
        if case .list(let databases)? = ClusterTool.member(standby, "databases") {
            Array(databases.elements)
        } else {
            []
        }
    }

    private static func has(_ flag: String, _ standby: Value?) -> Bool {
        ClusterTool.member(standby, flag) == .boolean(true)
    }

    private static func appliedCount(_ standby: Value?) -> Int64 {
        databases(of: standby).reduce(0) { $0 &+ (ClusterTool.number(ClusterTool.member($1, "applied_tx")) ?? 0) }
    }

    private static func problem(_ standby: Value?) -> String? {
        for database in databases(of: standby) {
            if case .string(let problem)? = ClusterTool.member(database, "problem") { return problem.text }
        }
        return nil
    }
}
