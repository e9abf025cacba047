internal import FileSystem
package import GraphModel
internal import HTTPClient
internal import JSON
internal import Standby

/// Runs a `PlannedSwitch` between two sides that are reached over HTTP.
package enum SwitchTool {
    /// - Parameter addresses: by which the former primary reaches the standby's backup services; nil for those that it tells.
    package static func finish(
        to standby: AdminClient, from primary: AdminClient, reachingStandbyAt addresses: [String]?,
        say: @escaping (String) -> Void
    ) async throws(GraphError) {
        try await plan(standby, primary, say).finish(reachingStandbyAt: addresses)
    }

    package static func undo(to standby: AdminClient, from primary: AdminClient, say: @escaping (String) -> Void)
        async throws(GraphError)
    {
        try await plan(standby, primary, say).undo()
    }

    private static func plan(_ standby: AdminClient, _ primary: AdminClient, _ say: @escaping (String) -> Void)
        -> PlannedSwitch
    {
        PlannedSwitch(to: HTTPSide(client: standby), from: HTTPSide(client: primary), MonotonicClock(), say: say)
    }
}

private struct MonotonicClock: SwitchClock {
    var now: Instant { Instant(nanoseconds: monotonicNanoseconds()) }

    func pause(for time: Milliseconds) async { try? await Task.sleep(for: .milliseconds(time.rawValue)) }
}

private struct HTTPSide: SwitchSide {
    let client: AdminClient

    func members() async throws(GraphError) -> [SwitchMember] {
        let views = try await ClusterTool.view(from: client)
        let master = ClusterTool.master(views)
        return views.map { SwitchMember($0, isMaster: $0.address == master?.address) }
    }

    func ask(_ member: SwitchMember, to request: SwitchRequest) async throws(GraphError) {
        var json = JSONWriter(.compact)
        json.beginObject()
        let action = Self.write(request, to: &json)
        json.endObject()
        _ = try await ClusterTool.ask(client, member.address, action, body: json.text)
    }

    /// Writes the fields, and returns the last part of the path.
    private static func write(_ request: SwitchRequest, to json: inout JSONWriter) -> String {
        switch request {
        case .checkStepDown(let succession), .stepDown(let succession):
            json.field("successor", succession.successor.description)
            json.field("addresses", succession.addresses.joined(separator: ","))
            return request == .stepDown(succession) ? "step-down" : "check-step-down"
        case .stopWrites:
            json.field("read_only", true)
            return "read-only"
        case .confirm(let positions):
            for (database, last) in positions.byDatabase { json.field("\(database.rawValue)", last.rawValue) }
            return "confirm-positions"
        case .giveWay(let successor):
            json.field("successor", successor.description)
            return "give-way"
        case .promote(let occasion):
            json.field(occasion.key, true)
            return "promote"
        }
    }

    func endReadOnlyMode() async throws(GraphError) -> [String] { try await MaintenanceTool.setReadOnly(false, client) }

    func untilPrimary() async throws(GraphError) { try await StandbyTool.untilPrimary(client) }
}

extension SwitchMember {
    fileprivate init(_ view: ClusterTool.MemberView, isMaster: Bool) {
        self.init(name: view.name, address: view.address)
        self.isMaster = isMaster
        answers = view.status != nil
        isInCluster = view.string("mode") == "HA"
        isReadOnly = view.flag("read_only") == true
        problem = view.string("problem")
        following = view.isStandby ? Following(view) : nil
    }
}

extension SwitchMember.Following {
    fileprivate init(_ view: ClusterTool.MemberView) {
        self.init()
        let own = view["standby"]
        func text(_ key: String) -> String? { ClusterTool.member(own, key)?.scalarText }
        id = text("id").flatMap(StandbyID.init(text:)) ?? .none
        backupAddress = text("backup_address")
        isLeader = view.leadsStandby
        hasDelay = count("delay_ms", in: own) != 0
        lag = Milliseconds(count("lag_ms", in: own) ?? .max)
        successor = text("successor").flatMap(StandbyID.init(text:)) ?? .none
        hasGivenWay = ClusterTool.member(own, "has_given_way") == .boolean(true)
        guard case .list(let databases)? = ClusterTool.member(own, "databases") else { return }
        for database in databases.elements {
            guard let id = count("id", in: database), let last = count("received_tx", in: database) else { continue }
            positions[DatabaseID(id)] = TransactionID(last)
        }
    }
}

private func count(_ key: String, in object: Value?) -> UInt64? {
    ClusterTool.number(ClusterTool.member(object, key)).flatMap(UInt64.init(exactly:))
}
