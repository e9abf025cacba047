package import GraphModel
internal import HTTPClient
internal import JSON

/// Drains members and makes a cluster read-only.
///
/// The master has the coordinators record a mode. Members of earlier releases do not look there, so they get the setting too.
package enum MaintenanceTool {
    private typealias View = ClusterTool.MemberView

    /// So long a member is waited for.
    private static let patience: Duration = .seconds(30)

    /// Returns once the member is no longer master, with warnings for the operator.
    ///
    /// - Parameter isHeld: whether the drain outlasts the member's restarts.
    package static func drain(_ id: Int64, isHeld: Bool, _ client: AdminClient) async throws(GraphError) -> [String] {
        let (member, views) = try await find(id, client)
        let othersServe = views.contains { $0.id != id && $0.flag("readable") == true }
        guard othersServe || member.flag("readable") != true else {
            throw GraphError(
                .invalidRequest,
                "member \(id) is not drained: no other member serves. Start another one, or undo its drain")
        }
        if isHeld { try await record("hold-drain", #"{"id": \#(id), "held": true}"#, views, client) }
        if isHeld, member.status == nil { return [] }
        if !isHeld || !knowsModes(member) { try await set("ha.drained", to: true, at: member, client) }
        let wasMaster = member.string("role") == "master"
        let hasLeft = await waitFor(member, client) { view in
            view.flag("readable") == false && (view.string("role") == "slave" || !wasMaster)
        }
        guard hasLeft else {
            throw GraphError(
                .unavailable,
                "member \(id) is drained, but no other member has become master: see martlet cluster status, or use --undo"
            )
        }
        if member.isStandby { return [] }
        let kept = await masterships(keptBy: member, client)
        guard !kept.isEmpty else { return [] }
        return [
            "\(member.name) is still master of \(kept.joined(separator: ", ")): no other member can take over. They take no writes while it is down"
        ]
    }

    /// Waits while a drained member hands its other databases over. Returns those that it keeps.
    private static func masterships(keptBy member: View, _ client: AdminClient) async -> [String] {
        let deadline = ContinuousClock.now + patience
        while true {
            guard case .list(let all)? = try? await client.request("GET", member.address, "/dbms/cluster/status").json
            else { return [] }
            let led = all.elements.compactMap { database -> (name: String, hasOtherVoter: Bool)? in
                let status = ClusterTool.member(database, "databaseStatus")
                guard let leader = ClusterTool.member(status, "leader"),
                    leader == ClusterTool.member(status, "memberId"),
                    case .list(let voters)? = ClusterTool.member(status, "votingMembers")
                else { return nil }
                return (ClusterTool.text(ClusterTool.member(database, "databaseName")), voters.elements.count > 1)
            }
            if !led.contains(where: \.hasOtherVoter) || ContinuousClock.now >= deadline { return led.map(\.name) }
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Returns whether the member serves. It does not if it is down, or has been busy for half a minute with something else.
    package static func undoDrain(_ id: Int64, _ client: AdminClient) async throws(GraphError) -> Bool {
        let (member, views) = try await find(id, client)
        func isHeld(_ view: View) -> Bool {
            view.list("members").contains {
                ClusterTool.member($0, "id") == .integer(id) && ClusterTool.member($0, "drain_held") == .boolean(true)
            }
        }
        if views.contains(where: isHeld) {
            try await record("hold-drain", #"{"id": \#(id), "held": false}"#, views, client)
            if member.status == nil { return false }
        }
        try await set("ha.drained", to: false, at: member, client)
        // That it lists no held drain would prove nothing: a member that has just started lists no members at all.
        return await waitFor(member, client) { $0.flag("readable") == true }
    }

    /// Returns warnings for the operator. Throws if writes may still be taken, or still be refused.
    package static func setReadOnly(_ isOn: Bool, _ client: AdminClient) async throws(GraphError) -> [String] {
        let views = try await ClusterTool.view(from: client)
        let master = ClusterTool.master(views)
        let isCluster = views.first?.string("mode") != "SINGLE"
        let isRecorded = isCluster && master.map(knowsModes) ?? views.contains(where: knowsModes)
        if isRecorded { try await record("read-only", #"{"read_only": \#(isOn)}"#, views, client) }
        var (problems, warnings): ([String], [String]) = ([], [])
        for member in views where member.status != nil || !isRecorded {
            let followsRecord = isRecorded && knowsModes(member)
            do throws(GraphError) {
                // The way back also undoes what an earlier release's command has set.
                if !followsRecord || !isOn { try await set("read_only", to: isOn, at: member, client) }
            } catch { problems.append(error.message) }
            if followsRecord, await !waitFor(member, client, until: { $0.flag("read_only") == isOn }) {
                warnings.append("\(member.name) has not heard of it yet: see martlet cluster status")
            } else if isOn, isCluster, !followsRecord {
                warnings.append("\(member.name) forgets it at its next restart, since not all members are upgraded")
            }
        }
        guard problems.isEmpty else {
            throw GraphError(.unavailable, "some members are unchanged: " + problems.joined(separator: "; "))
        }
        return warnings
    }

    private static func knowsModes(_ member: View) -> Bool { member["read_only"] != nil }

    private static func find(_ id: Int64, _ client: AdminClient) async throws(GraphError) -> (View, all: [View]) {
        let views = try await ClusterTool.view(from: client)
        guard let member = views.first(where: { $0.id == id }) else {
            throw GraphError(.configuration, "there is no member \(id): martlet cluster status lists them")
        }
        return (member, views)
    }

    private static func record(
        _ action: String, _ body: String, _ views: [View], _ client: AdminClient
    ) async throws(GraphError) {
        guard let master = ClusterTool.master(views) else {
            throw GraphError(
                .noMaster, "nothing was changed: there is no master to record it. Try again when there is one")
        }
        guard knowsModes(master) else {
            throw GraphError(
                .invalidRequest, "nothing was changed: the master, \(master.name), cannot record it. Upgrade it first")
        }
        _ = try await ClusterTool.ask(client, master.address, action, body: body)
    }

    private static func set(_ key: String, to isOn: Bool, at member: View, _ client: AdminClient)
        async throws(GraphError)
    {
        _ = try await client.query("CALL dbms.setConfigValue('\(key)', '\(isOn)')", at: member.address)
    }

    /// Whether the member's status meets a condition within half a minute.
    private static func waitFor(_ member: View, _ client: AdminClient, until holds: (View) -> Bool) async -> Bool {
        let deadline = ContinuousClock.now + patience
        var view = member
        repeat {
            view.status = try? await client.request("GET", member.address, "/hastatus").json
            if holds(view) { return true }
            try? await Task.sleep(for: .milliseconds(50))
        } while ContinuousClock.now < deadline
        return false
    }
}

extension AdminClient {
    /// Runs a statement by the Query API, and returns its rows.
    func query(_ statement: String, on database: String = "neo4j", at address: String) async throws(GraphError)
        -> [Value]
    {
        var json = JSONWriter(.compact)
        json.beginObject()
        json.field("statement", statement)
        json.endObject()
        let response = try await request("POST", address, "/db/\(database)/query/v2", body: json.bytes, timeout: 30_000)
        guard response.status == 202, case .map(let body)? = try? JSONParser.parse(response.body) else {
            throw GraphError(
                .general, "\(address) answered \(response.status): \(String(decoding: response.body, as: UTF8.self))")
        }
        guard case .map(let data)? = body["data"], case .list(let rows)? = data["values"] else { return [] }
        return rows.elements
    }
}
