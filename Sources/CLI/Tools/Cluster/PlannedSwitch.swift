package import GraphModel
internal import HTTPClient
internal import JSON

/// `martlet cluster promote --switch`: takes a primary and its standby through the steps of a `Succession`.
///
/// It keeps no state. Each run looks at both sides, and goes on from where they are. That never both write is up to the servers.
/// That nothing is lost is up to the waits here, for which every member of both sides has to answer.
package struct PlannedSwitch {
    private typealias View = ClusterTool.MemberView

    private static let lookInterval: Duration = .milliseconds(30)
    /// For each step. Writes are stopped meanwhile.
    private static let patience: Duration = .seconds(60)
    private static let restartTime: Duration = .seconds(10)
    /// With more, writes would be stopped for too long.
    private static let lagMillisecondsMaximum: Int64 = 5000
    private static let wayOn: String = "Writes are stopped. Mend that and repeat the command, or add --undo"

    private let standby: AdminClient
    private let primary: AdminClient
    private let say: (String) -> Void

    /// - Parameter say: gets a line for each step.
    package init(to standby: AdminClient, from primary: AdminClient, say: @escaping (String) -> Void) {
        self.standby = standby
        self.primary = primary
        self.say = say
    }

    // MARK: Finishing

    /// - Parameter addresses: by which the former primary reaches the standby's backup services; nil for those that it tells.
    package func finish(reachingStandbyAt addresses: [String]?) async throws(GraphError) {
        let (successors, formers) = (try await Self.firstLook(at: standby), try await Self.firstLook(at: primary))
        guard let id = Self.standbyID(successors) else { return try await awaitEnd(formers) }
        if !formers.contains(where: \.isStandby) {
            try await stepDown(formers, for: successors, id, addresses ?? Self.backupAddresses(successors))
        }
        if !formers.contains(where: { $0.successor == id && $0.hasGivenWay }) {
            try await awaitLevel(id)
            _ = try await until("the primary has given way") { () async throws(GraphError) in
                try await post(
                    "give-way", ["successor": id], at: MemberDiscovery(client: primary).seed().address, primary)
            }
        }
        say("The primary has given way. From here on the switch cannot be undone.")
        try await promote()
        try await awaitEnd(try await Self.firstLook(at: primary))
    }

    /// Step 1.
    private func stepDown(_ formers: [View], for successors: [View], _ id: String, _ addresses: [String])
        async throws(GraphError)
    {
        let request = ["successor": id, "addresses": addresses.joined(separator: ",")]
        do throws(GraphError) {
            try Self.requireFit(successors)
            for member in try Self.requireAll(formers, of: "primary") {
                do throws(GraphError) { try await post("check-step-down", request, at: member.address, primary) } catch
                {
                    throw GraphError(error.code, "\(member.name) of the primary: \(error.message)")
                }
            }
        } catch {
            throw GraphError(error.code, "the switch has not begun: \(error.message)")
        }
        say("The primary stops taking writes.")
        guard formers.first?.string("mode") == "HA" else {
            return try await post("step-down", request, at: formers[0].address, primary)
        }
        let name = ClusterTool.member(successors[0]["standby"], "name")
        try await until("the primary has stepped down") { () async throws(GraphError) in
            if try await ClusterTool.view(from: primary).contains(where: \.isStandby) { return }
            let master = try await ClusterTool.requireMaster(from: primary)
            _ = try await ClusterTool.ask(primary, master, "read-only", body: #"{"read_only": true}"#)
            // A member that loses power forgets how far its log is committed, so the standby gets it all first.
            for member in try Self.requireAll(try await ClusterTool.view(from: primary), of: "primary") {
                let known = member.list("standbys").first { ClusterTool.member($0, "name") == name }
                guard ClusterTool.member(known, "lag_tx") == .integer(0) else {
                    throw GraphError(.unavailable, "the standby lacks transactions of \(member.name)")
                }
            }
            try await post("step-down", request, at: master, primary)
        }
    }

    /// Step 2.
    private func awaitLevel(_ id: String) async throws(GraphError) {
        try await until("the standby has all transactions") { () async throws(GraphError) in
            let formers = try Self.requireAll(try await ClusterTool.view(from: primary), of: "primary")
            if let other = formers.first(where: { $0.successor != id }) {
                throw GraphError(.unavailable, "\(other.name) of the primary has not stepped down for this standby")
            }
            try Self.require(
                Self.requireAll(try await ClusterTool.view(from: standby), of: "standby"), haveAllOf: formers)
        }
        say("The standby has every transaction.")
    }

    /// Step 4. Only the leader hears the primary.
    private func promote() async throws(GraphError) {
        try await until("the standby is promoted", wayOn: "Mend that, and repeat the command") {
            () async throws(GraphError) in
            let successors = try await ClusterTool.view(from: standby)
            guard let asked = successors.first(where: \.leadsStandby) ?? successors.first(where: \.isStandby) else {
                return
            }
            _ = try await ClusterTool.ask(standby, asked.address, "promote", body: #"{"switch": true}"#)
        }
    }

    private func awaitEnd(_ formers: [View]) async throws(GraphError) {
        guard formers.contains(where: \.hasGivenWay) else {
            throw GraphError(.invalidRequest, "--from names no standby, or one that has not read its coordinators yet")
        }
        try await StandbyTool.untilPrimary(standby)
        say("The standby is the primary now, and the former one follows it. Send the clients here.")
    }

    // MARK: Undoing

    /// The standby need not answer.
    package func undo() async throws(GraphError) {
        let formers = try await Self.firstLook(at: primary)
        if formers.contains(where: \.isStandby) {
            if !formers.contains(where: \.hasGivenWay) { await awaitWhatOnlyTheStandbyHas() }
            let asked = formers.first(where: \.isStandby)?.address ?? formers[0].address
            do throws(GraphError) {
                _ = try await ClusterTool.ask(primary, asked, "promote", body: #"{"undo": true}"#)
            } catch  where error.code == .network {
                throw GraphError(.network, "\(error.message). It may be starting again: repeat the command")
            }
            try await StandbyTool.untilPrimary(primary)
        } else if formers.first?.string("mode") == "HA" {
            for warning in try await MaintenanceTool.setReadOnly(false, primary) { say(warning) }
            guard try await ClusterTool.view(from: primary).contains(where: { $0.flag("read_only") == false }) else {
                throw GraphError(.unavailable, "the primary is becoming a standby just now: repeat the command")
            }
        }
        say("The switch is undone. The primary takes writes, and the standby follows it.")
    }

    /// A member that has lost power may have forgotten its last commits.
    private func awaitWhatOnlyTheStandbyHas() async {
        let deadline = ContinuousClock.now + .seconds(10)
        while let successors = try? await ClusterTool.view(from: standby),
            let formers = try? await ClusterTool.view(from: primary)
        {
            let (own, others) = (Self.furthest(formers), Self.furthest(successors))
            if own.allSatisfy({ $0.value >= others[$0.key] ?? 0 }) { return }
            guard ContinuousClock.now < deadline else {
                return say(
                    "warning: the standby has transactions that the primary does not get. It keeps them, and stops following"
                )
            }
            try? await Task.sleep(for: Self.lookInterval)
        }
    }

    // MARK: What the sides say

    /// An earlier run may have had a server start again just now.
    private static func firstLook(at side: AdminClient) async throws(GraphError) -> [View] {
        let deadline = ContinuousClock.now + restartTime
        while true {
            do throws(GraphError) { return try await ClusterTool.view(from: side) } catch {
                guard error.code == .network, ContinuousClock.now < deadline else { throw error }
            }
            try? await Task.sleep(for: lookInterval)
        }
    }

    private static func standbyID(_ views: [View]) -> String? {
        views.lazy.compactMap { ClusterTool.member($0["standby"], "id")?.scalarText }.first
    }

    private static func backupAddresses(_ views: [View]) -> [String] {
        views.compactMap { ClusterTool.member($0["standby"], "backup_address")?.scalarText }
    }

    @discardableResult
    private static func requireAll(_ views: [View], of side: String) throws(GraphError) -> [View] {
        guard let silent = views.first(where: { $0.status == nil }) else { return views }
        throw GraphError(.unavailable, "\(silent.name) of the \(side) does not answer: start it, or remove it")
    }

    private static func requireFit(_ successors: [View]) throws(GraphError) {
        for member in try requireAll(successors, of: "standby") {
            let own = member["standby"]
            if let problem = member.string("problem") {
                throw GraphError(.unavailable, "\(member.name) of the standby: \(problem)")
            }
            guard ClusterTool.member(own, "delay_ms") == .integer(0) else {
                throw GraphError(.invalidRequest, "the standby has a delay: remove ha.standby_delay, and restart it")
            }
            guard let lag = ClusterTool.number(ClusterTool.member(own, "lag_ms")), lag <= lagMillisecondsMaximum else {
                throw GraphError(
                    .unavailable, "the standby lags by more than \(lagMillisecondsMaximum) ms: let it catch up")
            }
        }
    }

    /// The last transaction of each database that any of these has, by the database's id.
    private static func furthest(_ views: [View]) -> [Int64: Int64] {
        views.reduce(into: [:]) { $0.merge($1.positions, uniquingKeysWith: max) }
    }

    private static func require(_ successors: [View], haveAllOf formers: [View]) throws(GraphError) {
        let ends = furthest(formers)
        for member in successors {
            let own = member.positions
            guard let lacking = ends.first(where: { own[$0.key] ?? -1 < $0.value }) else { continue }
            throw GraphError(
                .unavailable,
                "\(member.name) of the standby lacks transaction \(lacking.value) of database \(lacking.key)")
        }
    }

    // MARK: Asking

    private func post(_ action: String, _ fields: [String: String], at address: String, _ client: AdminClient)
        async throws(GraphError)
    {
        var json = JSONWriter(.compact)
        json.beginObject()
        for (key, text) in fields { json.field(key, text) }
        json.endObject()
        _ = try await ClusterTool.ask(client, address, action, body: json.text)
    }

    /// Repeats a step until it succeeds. Servers restart during a switch, and members change their roles.
    private func until(_ goal: String, wayOn: String = wayOn, _ step: () async throws(GraphError) -> Void)
        async throws(GraphError)
    {
        let deadline = ContinuousClock.now + Self.patience
        while true {
            do throws(GraphError) { return try await step() } catch {
                guard ContinuousClock.now < deadline else {
                    throw GraphError(error.code, "it is not known that \(goal): \(error.message). \(wayOn)")
                }
            }
            try? await Task.sleep(for: Self.lookInterval)
        }
    }
}

extension ClusterTool.MemberView {
    /// The id of the standby for which it has stepped down.
    fileprivate var successor: String? { ClusterTool.member(self["standby"], "successor")?.scalarText }

    fileprivate var hasGivenWay: Bool { ClusterTool.member(self["standby"], "has_given_way") == .boolean(true) }

    /// At a standby: the last transaction of each database that has a store, by the database's id.
    fileprivate var positions: [Int64: Int64] {
        guard case .list(let databases)? = ClusterTool.member(self["standby"], "databases") else { return [:] }
        return databases.elements.reduce(into: [:]) { positions, database in
            guard let id = ClusterTool.number(ClusterTool.member(database, "id")) else { return }
            positions[id] = ClusterTool.number(ClusterTool.member(database, "received_tx"))
        }
    }
}
