internal import FileSystem
package import GraphModel
internal import HTTPClient
internal import JSON

/// What `martlet cluster` shows of standbys, and does with them.
package enum StandbyTool {
    private typealias View = ClusterTool.MemberView

    /// For closing the stores, and opening them again.
    private static let promotionTime: Duration = .seconds(120)

    // MARK: Status

    /// A standby's databases, and the standbys that any member knows. Empty where there is neither.
    static func tables(_ views: [ClusterTool.MemberView]) -> [String] {
        let foremost = views.first(where: \.leadsStandby) ?? views.first(where: \.isStandby)
        return [foremost.flatMap(tableOfDatabases), tableOfStandbys(views)].compactMap(\.self)
    }

    private static func tableOfDatabases(_ view: View) -> String? {
        guard case .list(let databases)? = ClusterTool.member(view["standby"], "databases") else { return nil }
        let rows = databases.elements.map { cells($0, "name", "state", "source", "applied_tx", "lag_tx", "lag_ms") }
        let table = ClusterTool.aligned([["database", "state", "from", "applied tx", "lag tx", "lag ms"]] + rows)
        return DelayTool.description(of: view["standby"]).map { table + "\n\n" + $0 } ?? table
    }

    /// Each as the member sees it that has heard it last.
    private static func tableOfStandbys(_ views: [View]) -> String? {
        func silence(_ standby: Value) -> Int64 {
            ClusterTool.number(ClusterTool.member(standby, "silence_ms")) ?? .max
        }
        let all = views.flatMap { $0.list("standbys") }.map { (ClusterTool.text(ClusterTool.member($0, "name")), $0) }
        let latest = Dictionary(all) { silence($0) <= silence($1) ? $0 : $1 }
        if latest.isEmpty { return nil }
        let rows = latest.sorted { $0.key < $1.key }.map { cells($0.value, "name", "lag_tx", "lag_ms", "silence_ms") }
        return ClusterTool.aligned([["standby", "lag tx", "lag ms", "silent ms"]] + rows)
    }

    static func cells(_ object: Value, _ keys: String...) -> [String] {
        keys.map { ClusterTool.text(ClusterTool.member(object, $0)) }
    }

    // MARK: Commands

    /// Makes a standby a primary without the help of the former one, and returns when it takes writes.
    ///
    /// - Parameter detaches: whether it is to leave that alone for good.
    package static func promote(detaches: Bool, _ client: AdminClient, say: (String) -> Void) async throws(GraphError) {
        let views = try await ClusterTool.view(from: client)
        let asked = views.first(where: \.leadsStandby) ?? views.first { $0.status != nil } ?? views[0]
        let body = detaches ? #"{"detach": true}"# : #"{"disaster": true}"#
        let answer = try await ClusterTool.ask(client, asked.address, "promote", body: body)
        guard case .list(let databases)? = ClusterTool.member(try? JSONParser.parse(Array(answer.utf8)), "databases")
        else {
            throw GraphError(.network, "the server's response names no databases: \(answer)")
        }
        let rows = databases.elements.map { cells($0, "name", "tx", "time", "missing_tx") }
        say(ClusterTool.aligned([["database", "last tx", "committed at", "known to be missing"]] + rows))
        let lost = rows.indices.filter { ClusterTool.member(databases.elements[$0], "tx") == .null }.map { rows[$0][0] }
        try await untilPrimary(client, without: lost)
        for name in lost {
            say("\nwarning: the standby had no copy of \(name) yet. Restore it from a backup, or drop it")
        }
        let former =
            detaches
            ? "The former one is not stopped: keep clients from one of the two."
            : "Keep clients from the former one: it takes writes until this one reaches it."
        say("\nThe standby is a primary now. \(former)")
    }

    /// - Parameter lost: databases that have no store, and so get no master.
    static func untilPrimary(_ client: AdminClient, without lost: [String] = []) async throws(GraphError) {
        let deadline = ContinuousClock.now + promotionTime
        while ContinuousClock.now < deadline {
            // It has no port while it opens its stores again.
            if let status = try? await MemberDiscovery(client: client).seed().status,
                ClusterTool.member(status, "standby") == .null,
                hasMasters(status, without: lost),
                ClusterTool.member(status, "readable") == .boolean(true)
            {
                return
            }
            try? await Task.sleep(for: .milliseconds(50))
        }
        throw GraphError(
            .unavailable,
            "the promotion is recorded, but there is no master yet: see martlet cluster status, and the log"
        )
    }

    private static func hasMasters(_ status: Value, without lost: [String]) -> Bool {
        let isMaster = ClusterTool.member(status, "role") == .string("master")
        guard ClusterTool.member(status, "mode") == .string("HA") else { return isMaster }
        let hasMaster = ClusterTool.member(status, "master_id") ?? .null != .null
        guard case .list(let masterless)? = ClusterTool.member(status, "databases_without_master") else { return false }
        return hasMaster && masterless.elements.allSatisfy { lost.contains(cells($0, "name")[0]) }
    }

    /// Has every member keep no more log for a standby. Returns a warning for each that does not answer.
    package static func forget(_ name: String, _ client: AdminClient) async throws(GraphError) -> [String] {
        let views = try await ClusterTool.view(from: client)
        let silent = views.filter { $0.status == nil }
        let knowing = views.filter { $0.list("standbys").contains { ClusterTool.member($0, "name") == .string(name) } }
        guard !knowing.isEmpty else {
            throw GraphError(
                .invalidRequest, "no member that answers knows a standby \"\(name)\": martlet cluster status lists them"
            )
        }
        var body = JSONWriter(.compact)
        body.beginObject()
        body.field("name", name)
        body.endObject()
        for view in knowing { _ = try await ClusterTool.ask(client, view.address, "forget-standby", body: body.text) }
        return silent.map { "\($0.name) does not answer: repeat this when it does" }
    }
}
