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
///    before each of them has said what it holds.
/// 3. It sets the phase to promoted.
/// 4. Each member that reads this starts again, as an ordinary member with data.
package struct StandbyGroup: Sendable {
    package enum Request: Sendable, Equatable {
        case promote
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
    private var clients: [DatabaseID: RegisterClient] = [:]
    package private(set) var register: StandbyRegister?
    private var ofDefault: ClusterRegister?
    private var answeredAt: Instant?
    /// Whether the register has had this process's addresses.
    private var hasJoined: Bool = false
    /// Why this member takes no part.
    package private(set) var obstacle: String?
    private var requests: [Request] = []
    /// Each begins anew with another leader.
    private var leaderlessSince: Instant?
    private var cutOffSince: Instant?
    private var levellingSince: Instant?

    /// - Parameter seed: must differ between starts of the process.
    package init(_ id: MemberID, clusterName: String, coordinators: [String], seed: UInt64, now: Instant) {
        self.id = id
        self.clusterName = clusterName
        for database in [.default, StandbyRegister.id] {
            clients[database] = RegisterClient(coordinators: coordinators, seed: seed, now: now)
            clients[database]?.isUrgent = false
        }
    }

    private var isLeader: Bool { obstacle == nil && register?.leader == id }

    /// From whom this member takes entries.
    package var sources: SourceChoice {
        guard let register, obstacle == nil, register.phase != .promoted else { return SourceChoice(.nobody) }
        var choice = SourceChoice(.members(preferring: register.leader))
        if isLeader { choice.origin = register.phase == .following ? .primary : .members(preferring: nil) }
        choice.dialsPrimary = isLeader
        for member in register.members where member.id != id { choice.members[member.id] = member.backupAddress }
        return choice
    }

    // MARK: Events

    package mutating func receive(_ reply: RegisterReply, now: Instant, into actions: inout [Action]) {
        if case .value = reply.outcome { answeredAt = now }
        withClient(of: reply.database, &actions) { $0.received(reply, now: now, into: &$1) }
    }

    /// Throws, and changes nothing, where it cannot be carried out now. Otherwise it holds until ``isDone(_:)``.
    package mutating func request(_ request: Request, _ status: FollowerStatus, now: Instant) throws(GraphError) {
        if let obstacle { throw GraphError(.invalidRequest, obstacle) }
        guard let register, let answeredAt, now < answeredAt + Self.coordinatorSilenceMaximum else {
            throw GraphError(
                .unavailable, "no majority of the standby's coordinators answers: start them, and try again")
        }
        if case .remove(let member) = request {
            let name = "member \(member.rawValue)"
            guard register.stored.member(member) != nil else {
                throw GraphError(.invalidRequest, "the standby has no \(name): martlet cluster status lists them")
            }
            guard member != id, status.members[member] == nil else {
                throw GraphError(.invalidRequest, "\(name) is running: stop it first")
            }
        }
        if request == .promote, register.phase != .following { return }
        if !requests.contains(request) { requests.append(request) }
    }

    package func isDone(_ request: Request) -> Bool { !requests.contains(request) }

    private mutating func withClient(
        of database: DatabaseID, _ actions: inout [Action],
        _ body: (inout RegisterClient, inout [RegisterClient.Action]) -> Void
    ) {
        guard var client = clients[database] else { return }
        var ofClient: [RegisterClient.Action] = []
        body(&client, &ofClient)
        clients[database] = client
        for action in ofClient {
            switch action {
            case .send(let request, let address): actions.append(.send(request, about: database, to: address))
            case .observed(let value) where database == .default: ofDefault = value
            case .observed(let value): observe(StandbyRegister(value), &actions)
            }
        }
    }

    private mutating func observe(_ next: StandbyRegister, _ actions: inout [Action]) {
        if let leader = next.leader, leader != register?.leader {
            (leaderlessSince, cutOffSince, levellingSince) = (nil, nil, nil)
            actions.append(.note(.info, "member \(leader.rawValue) follows the primary for this standby"))
        }
        if next.phase == .levelling, register?.phase != .levelling {
            actions.append(.note(.warning, "a promotion has begun: the standby takes nothing more from its primary"))
        }
        register = next
        requests.removeAll { request in
            guard case .remove(let member) = request else { return next.phase != .following }
            return next.stored.member(member) == nil
        }
    }

    // MARK: Planning

    /// - Parameter own: this member with its addresses; nil until they are known.
    package mutating func plan(
        as own: ClusterRegister.Member?, _ status: FollowerStatus, now: Instant, into actions: inout [Action]
    ) {
        for database in clients.keys.sorted() { withClient(of: database, &actions) { $0.tick(now: now, into: &$1) } }
        guard let register, let ofDefault, let own else { return }
        if register.phase == .promoted, register.stored.clusterName == clusterName { return actions.append(.promote) }
        if register.stored.member(id) == own { hasJoined = true }
        let found = obstacle(to: own, register, ofDefault)
        if let found, found != obstacle { actions.append(.note(.error, found)) }
        obstacle = found
        guard obstacle == nil, !clients.values.contains(where: \.isWriting) else { return }

        var next = register
        if !hasJoined {
            next.set(own, ofCluster: clusterName)
        } else if let request = requests.first {
            switch request {
            case .promote: next.advance(to: .levelling)
            case .remove(let member): next.remove(member)
            }
        } else if !isLeader {
            if isTimeToLead(register, ofDefault, status, now: now) { next.leader = id }
        } else if register.phase == .following {
            next.leader = successor(status, now: now) ?? id
        } else if isLevellingOver(status, now: now) {
            var awaiting = ofDefault
            awaiting.hosts = (status.members.keys + [id]).sorted()
            awaiting.clusterName = clusterName
            guard awaiting == ofDefault else { return write(awaiting, of: .default, now: now, &actions) }
            next.advance(to: .promoted)
        }
        if next != register { write(next.stored, of: StandbyRegister.id, now: now, &actions) }
    }

    private mutating func write(
        _ value: ClusterRegister, of database: DatabaseID, now: Instant, _ actions: inout [Action]
    ) {
        withClient(of: database, &actions) { $0.compareAndSet(expected: value.revision, value, now: now, into: &$1) }
    }

    private func obstacle(to own: ClusterRegister.Member, _ register: StandbyRegister, _ ofDefault: ClusterRegister)
        -> String?
    {
        let name = "member \(id.rawValue)"
        if ofDefault.storeID != .none {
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
    private mutating func successor(_ status: FollowerStatus, now: Instant) -> MemberID? {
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
        let isLevel = status.members.values.allSatisfy { $0.positions == own }
        // A leader that has just started has not met the others yet.
        let hearsAll = register?.members.count == status.members.count + 1
        let patience = isLevel ? (hearsAll ? 0 : Self.leaderPatience) : Self.levellingTimeMaximum
        return now >= since + patience
    }
}
