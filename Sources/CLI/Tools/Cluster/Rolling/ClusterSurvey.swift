internal import GraphModel
internal import HTTPClient

/// What all members say of themselves and of each of their databases. It has only what 0.4.0 reports, too.
struct ClusterSurvey {
    typealias View = ClusterTool.MemberView

    /// One member's copy of a database.
    struct Copy {
        let name: String
        /// In a standby its leader.
        let master: Int64?
        let voters: [Int64]
        let isPrimary: Bool
        let isReadable: Bool
        let applied: Int64
    }

    let members: [View]
    /// By the ids of the members that answer.
    private let copies: [Int64: [Copy]]

    /// Throws if none of the user's addresses answers.
    init(_ client: AdminClient) async throws(GraphError) {
        members = try await ClusterTool.view(from: client)
        var found: [Int64: [Copy]] = [:]
        for member in members where member.status != nil {
            if let id = member.id, case .list(let list)? = ClusterTool.member(member["standby"], "databases") {
                let leader = ClusterTool.number(ClusterTool.member(member["standby"], "leader"))
                found[id] = list.elements.map { Copy(followed: $0, leader: leader) }
                continue
            }
            let answer = try? await client.request("GET", member.address, "/dbms/cluster/status")
            if let id = member.id, case .list(let list)? = answer?.json { found[id] = list.elements.map(Copy.init) }
        }
        copies = found
    }

    var isOfStandby: Bool { members.contains(where: \.isStandby) }

    func member(_ id: Int64) -> View? { members.first { $0.id == id } }

    func databases(of id: Int64) -> [Copy] { copies[id] ?? [] }

    /// The last transaction of each database, as its master has applied it.
    var positions: [String: Int64] {
        let ofMasters = copies.flatMap { id, own in own.filter { $0.master == id } }
        return Dictionary(ofMasters.map { ($0.name, $0.applied) }, uniquingKeysWith: max)
    }

    // MARK: Whether a member can be spared

    /// Why the cluster is not whole; empty if it is.
    ///
    /// - Parameter spared: a member that may be in any state.
    func obstacles(sparing spared: Int64? = nil) -> [String] {
        let ofMembers = members.filter { $0.id != spared }.compactMap { member -> String? in
            guard let id = member.id else { return "\(member.name) has no id" }
            if isDrained(id) { return "\(member.name) is drained: martlet cluster drain \(id) --undo ends that" }
            if let problem = member.string("problem"), !UpgradeCheck.isOnlyReadOnly(member) {
                return "\(member.name): \(problem)"
            }
            return lack(of: id)
        }
        return ofMembers + [silentCoordinator].compactMap(\.self)
    }

    /// What takes no writes while a member is away.
    func outages(without id: Int64) -> [String] {
        let alone = databases(of: id).filter { $0.voters == [id] }.map(\.name)
        return alone.isEmpty ? [] : ["member \(id) is the only voter of \(alone.joined(separator: ", "))"]
    }

    /// Why a member does not count in one of its databases; nil if it counts in all.
    ///
    /// - Parameters:
    ///   - names: databases that it must have opened, unless they are gone.
    ///   - positions: what it must have applied. A member stays in a sync set for a while, however far behind it is.
    func lack(of id: Int64, holding names: [String] = [], upTo positions: [String: Int64] = [:]) -> String? {
        guard let member = member(id), let own = copies[id] else { return "member \(id) does not answer" }
        if member.flag("draining") == true { return "member \(id) is stopping" }
        let existing = self.positions.keys
        if let name = names.first(where: { name in existing.contains(name) && !own.contains { $0.name == name } }) {
            return "member \(id) has not opened \(name)"
        }
        for copy in own {
            guard let atMaster = copyAtMaster(of: copy) else { return "member \(id) knows no master of \(copy.name)" }
            if !copy.isReadable { return "member \(id) does not serve \(copy.name)" }
            if copy.isPrimary, !atMaster.voters.contains(id) {
                return "member \(id) is not in the sync set of \(copy.name)"
            }
            if let wanted = positions[copy.name], copy.applied < wanted {
                return "member \(id) lacks \(wanted - copy.applied) transaction(s) of \(copy.name)"
            }
        }
        if member.flag("caught_up") == false {
            return "member \(id) has not caught up, or its coordinator does not count"
        }
        return nil
    }

    /// As any member sees them, since a new process may reach the others before they reach it.
    var silentCoordinator: String? {
        for member in members {
            let silent = member.list("coordinators").first { ClusterTool.member($0, "answers") != .boolean(true) }
            guard let silent else { continue }
            return
                "coordinator \(ClusterTool.text(ClusterTool.member(silent, "address"))) does not answer \(member.name)"
        }
        return nil
    }

    func isDrained(_ id: Int64) -> Bool {
        entries(of: id).contains { entry in
            ["drained", "drain_held"].contains { ClusterTool.member(entry, $0) == .boolean(true) }
        }
    }

    /// `ha.server`.
    func address(of id: Int64) -> String? {
        entries(of: id).first.map { ClusterTool.text(ClusterTool.member($0, "address")) }
    }

    /// What the lists of all members say of one.
    private func entries(of id: Int64) -> [Value] {
        members.flatMap { $0.list("members") }.filter { ClusterTool.member($0, "id") == .integer(id) }
    }

    private func copyAtMaster(of copy: Copy) -> Copy? {
        copy.master.flatMap { master in databases(of: master).first { $0.name == copy.name && $0.master == master } }
    }
}

extension ClusterSurvey.Copy {
    fileprivate init(followed entry: Value, leader: Int64?) {
        name = ClusterTool.text(ClusterTool.member(entry, "name"))
        master = leader
        voters = []
        isPrimary = false
        isReadable = ClusterTool.member(entry, "state") == .string("following")
        applied = ClusterTool.number(ClusterTool.member(entry, "received_tx")) ?? 0
    }

    fileprivate init(_ entry: Value) {
        let status = ClusterTool.member(entry, "databaseStatus")
        name = ClusterTool.text(ClusterTool.member(entry, "databaseName"))
        master = Int64(ClusterTool.text(ClusterTool.member(status, "leader")))
        if case .list(let list)? = ClusterTool.member(status, "votingMembers") {
            voters = list.elements.compactMap { Int64(ClusterTool.text($0)) }
        } else {
            voters = []
        }
        isPrimary = ClusterTool.member(status, "core") == .boolean(true)
        isReadable = ClusterTool.member(status, "healthy") == .boolean(true)
        applied = ClusterTool.number(ClusterTool.member(status, "lastAppliedRaftIndex")) ?? 0
    }
}
