package import Coordination
internal import FileSystem
package import GraphModel

/// Decides what one member of a standby does with the others. It is a value without a clock, I/O or threads.
///
/// All members have a link to each other. One of them, the *leader*, also has links to the primary, so the data crosses the
/// distance once. Each store holds a prefix of the same history whoever it comes from, so two leaders only cost bandwidth.
///
/// | the leader | then |
/// | --- | --- |
/// | is not heard or stands still, and no other member is current | the member that is furthest takes its place |
/// | has long had nothing from the primary | it passes its place on to the next member |
///
/// A promotion has four steps. The register has each, so another leader can go on after a crash.
///
/// 1. Any member sets the phase to levelling. The leader takes nothing more from the primary, but from the other members.
/// 2. Once all that are heard are equally far, it names them in the register of the default database. So that is not founded
///    before each of them has said what it holds. A former primary has its old registers emptied first (``RegisterReset``).
/// 3. It sets the phase to promoted.
/// 4. Each member that reads this starts again, as an ordinary member with data.
package struct StandbyGroup: Sendable {
    package enum Request: Sendable, Equatable {
        case side(SideChange)
        case remove(MemberID)
    }

    package enum Action: Sendable, Equatable {
        case send(RegisterRequest, about: DatabaseID, to: String)
        /// Step 4. It comes in each plan from then on.
        case promote
        case note(NoteLevel, String)
    }

    /// The furthest member waits so long for a leader, which may be just starting.
    private static let leaderPatience: Milliseconds = 1000
    /// Any other one waits so long, since the furthest may not reach the coordinators.
    private static let memberPatience: Milliseconds = 4000
    private static let primaryPatience: Milliseconds = 30_000
    /// A member that cannot become level in that time gets the rest after the promotion.
    private static let levellingTimeMaximum: Milliseconds = 10_000
    /// They are asked twice a second.
    private static let coordinatorSilenceMaximum: Milliseconds = 2000

    package let id: MemberID
    private let clusterName: String
    private let seed: UInt64
    private var clients: RegisterClients = RegisterClients()
    private var reset: RegisterReset?
    private var answeredAt: Instant?
    /// When the standby's own register was last read, and since when that of the default database is known to be in use.
    private var registerReadAt: Instant?
    private var foundedSince: Instant?
    /// Whether the register has had this process's addresses.
    private var hasJoined: Bool = false
    /// Why this member takes no part.
    package private(set) var obstacle: String?
    private var requests: [(request: Request, isSent: Bool)] = []
    /// Each begins anew with another leader.
    private var leaderlessSince: Instant?
    private var cutOffSince: Instant?
    private var levellingSince: Instant?

    /// - Parameter seed: must differ between starts of the process.
    package init(_ id: MemberID, clusterName: String, coordinators: [String], seed: UInt64, now: Instant) {
        self.id = id
        self.clusterName = clusterName
        self.seed = seed
        for database in [.default, StandbyRegister.id] {
            clients.add(database, coordinators: coordinators, seed: seed, now: now)
        }
    }

    package var register: StandbyRegister? { clients[StandbyRegister.id].map(StandbyRegister.init) }

    private var isLeader: Bool { obstacle == nil && register?.leader == id }

    /// From whom this member takes entries.
    package var sources: SourceChoice {
        guard let register, obstacle == nil, register.phase == .following || register.phase == .levelling else {
            return SourceChoice(.nobody)
        }
        var choice = SourceChoice(.members(preferring: register.leader))
        if isLeader { choice.origin = register.phase == .following ? .primary : .members(preferring: nil) }
        choice.dialsPrimary = isLeader
        choice.mayUndo = register.succession?.isGiven == false
        for member in register.members where member.id != id { choice.members[member.id] = member.backupAddress }
        return choice
    }

    // MARK: Events

    package mutating func receive(_ reply: RegisterReply, now: Instant, into actions: inout [Action]) {
        if case .value = reply.outcome { answeredAt = now }
        if case .value = reply.outcome, reply.database == StandbyRegister.id { registerReadAt = now }
        let before = register
        clients.receive(reply, now: now, into: &actions)
        reset?.receive(reply, now: now, into: &actions)
        if let register, register != before { noteChanges(from: before, to: register, &actions) }
    }

    private mutating func noteChanges(
        from before: StandbyRegister?, to next: StandbyRegister, _ actions: inout [Action]
    ) {
        if let leader = next.leader, leader != before?.leader {
            (leaderlessSince, cutOffSince, levellingSince, reset) = (nil, nil, nil, nil)
            actions.append(.note(.info, "member \(leader.rawValue) follows the primary for this standby"))
        }
        if next.phase == .levelling, before?.phase != .levelling {
            actions.append(.note(.warning, "a promotion has begun: the standby takes nothing more from its primary"))
        }
    }

    // MARK: Requests

    /// Throws, and changes nothing, where it cannot be carried out. Otherwise it holds until it is withdrawn.
    package mutating func request(_ request: Request, _ status: FollowerStatus) throws(GraphError) {
        if let obstacle { throw GraphError(.invalidRequest, obstacle) }
        if case .remove(let member) = request {
            let name = "member \(member.rawValue)"
            guard register?.members.contains(where: { $0.id == member }) == true else {
                throw GraphError(.invalidRequest, "the standby has no \(name): martlet cluster status lists them")
            }
            guard member != id, status.members[member] == nil else {
                throw GraphError(.invalidRequest, "\(name) is running: stop it first")
            }
        }
        requests.append((request, isSent: false))
    }

    /// nil until the register has it, or rules it out.
    package func outcome(of request: Request) -> Result<Void, GraphError>? {
        guard let register, register.phase != .steppingDown else { return nil }
        do throws(GraphError) { return try Self.changed(register, by: request) == register ? .success(()) : nil } catch
        {
            return .failure(error)
        }
    }

    /// Returns whether it may have reached a coordinator.
    @discardableResult
    package mutating func withdraw(_ request: Request) -> Bool {
        guard let index = requests.firstIndex(where: { $0.request == request }) else { return false }
        return requests.remove(at: index).isSent
    }

    private static func changed(_ register: StandbyRegister, by request: Request) throws(GraphError) -> StandbyRegister
    {
        var next = register
        switch request {
        case .side(let change): try next.apply(change)
        case .remove(let member): next.remove(member)
        }
        return next
    }

    /// Only while the coordinators answer. Otherwise a request would take effect long after its sender has given up.
    private mutating func nextRequested(_ register: StandbyRegister, now: Instant) -> StandbyRegister? {
        guard let answeredAt, now < answeredAt + Self.coordinatorSilenceMaximum,
            let index = requests.firstIndex(where: { outcome(of: $0.request) == nil })
        else { return nil }
        requests[index].isSent = true
        return try? Self.changed(register, by: requests[index].request)
    }

    // MARK: Planning

    /// - Parameters:
    ///   - own: this member with its addresses; nil until they are known.
    ///   - databases: `system` and all of the catalog, also those that are not open.
    package mutating func plan(
        as own: ClusterRegister.Member?, _ status: FollowerStatus, databases: @autoclosure () -> [DatabaseID],
        now: Instant, into actions: inout [Action]
    ) {
        clients.tick(now: now, into: &actions)
        guard let register, let ofDefault = clients[.default], let own else { return }
        if takesWrites(register, ofDefault) { return actions.append(.promote) }
        if mayHaveMissedPromotion(register, ofDefault, now: now) { return }
        if register.stored.member(id) == own { hasJoined = true }
        let found = obstacle(to: own, register, ofDefault)
        if let found, found != obstacle { actions.append(.note(.error, found)) }
        obstacle = found
        guard obstacle == nil, !clients.isWriting else { return }

        var next = register
        if register.phase == .steppingDown {
            next.advance(to: .following)
        } else if !hasJoined {
            next.set(own, ofCluster: clusterName, drawn: StandbyID(max(1, seed)))
        } else if let requested = nextRequested(register, now: now) {
            next = requested
        } else if !isLeader {
            if isTimeToLead(register, ofDefault, status, now: now) { next.leader = id }
        } else if register.phase == .following {
            next.leader = nextLeader(status, now: now) ?? id
        } else if isLevellingOver(status, now: now) {
            let hosts = (status.members.keys + [id]).sorted()
            guard prepareFounding(ofDefault, by: hosts, databases(), now: now, &actions) else { return }
            next.advance(to: .promoted)
        }
        if next != register { clients.write(next.stored, of: StandbyRegister.id, now: now, into: &actions) }
    }

    /// Whether the cluster has been promoted since this member last ran, and has not stepped down again.
    private func takesWrites(_ register: StandbyRegister, _ ofDefault: ClusterRegister) -> Bool {
        guard register.stored.clusterName == clusterName else { return false }
        return register.phase == .promoted || register.phase == .steppingDown && !ofDefault.modes.hasSteppedDown
    }

    /// The two registers are read apart, so the founding may be seen before the promotion that has led to it.
    private mutating func mayHaveMissedPromotion(
        _ register: StandbyRegister, _ ofDefault: ClusterRegister, now: Instant
    ) -> Bool {
        foundedSince = ofDefault.isInUse ? foundedSince ?? now : nil
        guard let foundedSince, register.stored.revision > 0 else { return false }
        return registerReadAt ?? foundedSince < foundedSince + Self.coordinatorSilenceMaximum
    }

    /// Step 2. Returns whether it is complete.
    private mutating func prepareFounding(
        _ ofDefault: ClusterRegister, by hosts: [MemberID], _ databases: [DatabaseID], now: Instant,
        _ actions: inout [Action]
    ) -> Bool {
        if ofDefault.modes.hasSteppedDown {
            reset =
                reset
                ?? RegisterReset(
                    of: databases, clusterName: clusterName, coordinators: clients.coordinators,
                    seed: seed &+ now.nanoseconds, now: now)
            reset?.plan(now: now, into: &actions)
            guard reset?.isDone == true else { return false }
        }
        var awaiting = ofDefault.emptied(forCluster: clusterName)
        awaiting.hosts = hosts
        if awaiting == ofDefault { return true }
        clients.write(awaiting, of: .default, now: now, into: &actions)
        return false
    }

    private func obstacle(to own: ClusterRegister.Member, _ register: StandbyRegister, _ ofDefault: ClusterRegister)
        -> String?
    {
        let name = "member \(id.rawValue)"
        if ofDefault.isInUse {
            return
                "the coordinators are those of a cluster that takes writes: give the standby its own, with empty files"
        }
        if register.stored.revision > 0, register.stored.clusterName != clusterName {
            return "the coordinators belong to the standby \"\(register.stored.clusterName)\": correct ha.cluster_name"
        }
        if register.phase == nil { return "the standby is in a state that this release does not know: upgrade \(name)" }
        guard hasJoined, register.stored.member(id) != own else { return nil }
        return register.stored.member(id) == nil
            ? "\(name) was taken out of the standby: restart it to join anew"
            : "another process has become \(name): give each its own ha.server_id, and restart it"
    }

    private mutating func isTimeToLead(
        _ register: StandbyRegister, _ ofDefault: ClusterRegister, _ status: FollowerStatus, now: Instant
    ) -> Bool {
        let hearsLeader = register.leader.map { status.members[$0] != nil } ?? false
        // Only the way from here to the leader may be broken.
        let isServed = hearsLeader || status.members.values.contains(where: \.isCurrent)
        leaderlessSince = isServed ? nil : leaderlessSince ?? now
        guard let leaderlessSince else { return false }
        let own = Self.progress(status.positions)
        let isFurthest = status.members.allSatisfy { other, member in
            (Self.progress(member.positions), id) < (own, other)
        }
        let haveAllJoined = ofDefault.hosts.allSatisfy { register.stored.member($0) != nil }
        return now >= leaderlessSince + (isFurthest && haveAllJoined ? Self.leaderPatience : Self.memberPatience)
    }

    private static func progress(_ positions: [DatabaseID: TransactionID]) -> UInt64 {
        positions.values.reduce(0) { $0 &+ $1.rawValue }
    }

    /// Another member may have a way to the primary, or room on its disk. They try in turn.
    private mutating func nextLeader(_ status: FollowerStatus, now: Instant) -> MemberID? {
        let isFit = status.sources.contains { $0.problem == nil } && !status.hasObstacle
        cutOffSince = isFit ? nil : cutOffSince ?? now
        guard let cutOffSince, now >= cutOffSince + Self.primaryPatience else { return nil }
        let heard = status.members.keys.sorted()
        return heard.first { $0 > id } ?? heard.first
    }

    private mutating func isLevellingOver(_ status: FollowerStatus, now: Instant) -> Bool {
        let since = levellingSince ?? now
        levellingSince = since
        let own = status.positions
        // A store that a member lacks can come after the promotion.
        let isLevel = status.members.values.allSatisfy { member in
            member.positions.allSatisfy { database, last in own[database].map { $0 == last } ?? true }
        }
        // A leader that has just started has not met the others yet.
        let hearsAll = register?.members.count == status.members.count + 1
        let patience = isLevel ? (hearsAll ? 0 : Self.leaderPatience) : Self.levellingTimeMaximum
        return now >= since + patience
    }
}

extension ClusterRegister {
    fileprivate var isInUse: Bool { storeID != .none && !modes.hasSteppedDown }
}
