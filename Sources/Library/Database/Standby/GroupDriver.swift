internal import Coordination
internal import FileSystem
internal import GraphModel
internal import Replication
internal import Standby
internal import Storage

/// Drives the ``StandbyGroup`` of a member, and carries out what it says. Only the thread that follows uses it.
struct GroupDriver {
    private struct Waiting {
        let request: StandbyGroup.Request
        let deadline: Instant
        let done: @Sendable (GraphError?) -> Void
    }

    private static let requestTime: Milliseconds = 8000

    private static let noCoordinators: GraphError = GraphError(
        .unavailable, "no majority of the standby's coordinators answers: start them, and try again")
    private static let unknownOutcome: GraphError = GraphError(
        .outcomeUnknown, "the coordinators have stopped answering: it may take effect once they do")

    private let membership: StandbyMembership
    private let note: @Sendable (NoteLevel, String) -> Void
    private var group: StandbyGroup
    private var waiting: [Waiting] = []
    /// By the wall clock, in ms since 1970.
    private var unheardSince: [MemberID: Int64] = [:]
    /// Whether the register says so.
    private(set) var isPromoted: Bool = false

    init(_ membership: StandbyMembership, note: @escaping @Sendable (NoteLevel, String) -> Void) {
        self.membership = membership
        self.note = note
        group = StandbyGroup(
            membership.options.member.id, clusterName: membership.options.clusterName,
            coordinators: membership.coordinators, seed: .random(in: .min ... .max), now: .now)
    }

    var sources: SourceChoice { group.sources }

    /// The one that the promotion has begun.
    var promotedTimeline: Timeline? { group.register?.timeline }

    func complete(_ status: inout FollowerStatus) { status.take(group) }

    mutating func receive(_ reply: RegisterReply) { act { $0.receive(reply, now: .now, into: &$1) } }

    /// - Parameter done: is called once the register shows it.
    mutating func request(
        _ request: StandbyGroup.Request, _ status: FollowerStatus, done: @escaping @Sendable (GraphError?) -> Void
    ) {
        do throws(GraphError) { try group.request(request, status) } catch { return done(error) }
        waiting.append(Waiting(request: request, deadline: .now + Self.requestTime, done: done))
    }

    /// Returns the group as it is now.
    ///
    /// - Parameter catalog: as this member has applied it.
    mutating func plan(_ status: FollowerStatus, _ catalog: Catalog, now: Instant) -> GroupStatus {
        let own = membership.own
        var databases: [DatabaseID] { [.system] + catalog.entries.map(\.id).filter { $0 != .default } }
        act { $0.plan(as: own, status, databases: databases, now: now, into: &$1) }
        endWaits(now: now)
        let members = group.register?.members ?? []
        let unheard = members.map(\.id).filter { $0 != group.id && status.members[$0] == nil }
        let wallClock = wallClockMilliseconds()
        unheardSince = Dictionary(unheard.map { ($0, unheardSince[$0] ?? wallClock) }) { first, _ in first }
        return GroupStatus(
            membership: membership, obstacle: group.obstacle, members: members,
            heard: status.members, unheardSince: unheardSince)
    }

    private mutating func endWaits(now: Instant) {
        for wait in exchange(&waiting, with: []) {
            let outcome = group.outcome(of: wait.request)
            guard outcome != nil || now >= wait.deadline else {
                waiting.append(wait)
                continue
            }
            let maySucceedLater = group.withdraw(wait.request)
            switch outcome {
            case .success: wait.done(nil)
            case .failure(let refusal): wait.done(refusal)
            case nil: wait.done(maySucceedLater ? Self.unknownOutcome : Self.noCoordinators)
            }
        }
    }

    mutating func stop() { for wait in exchange(&waiting, with: []) { wait.done(.serverIsStopping) } }

    private mutating func act(_ decide: (inout StandbyGroup, inout [StandbyGroup.Action]) -> Void) {
        var actions: [StandbyGroup.Action] = []
        decide(&group, &actions)
        for action in actions {
            switch action {
            case .send(let request, let database, let address): membership.send(request, about: database, to: address)
            case .promote: isPromoted = true
            case .note(let level, let line): note(level, line)
            }
        }
    }
}

/// The members of a standby, as one of them sees them.
struct GroupStatus: Sendable {
    let membership: StandbyMembership
    /// Why this member takes no part.
    let obstacle: String?
    let members: [ClusterRegister.Member]
    let heard: [MemberID: HeardMember]
    /// In ms since 1970.
    let unheardSince: [MemberID: Int64]

    /// Makes it the status of a member. Routing tables go by that.
    func complete(_ status: inout DatabaseStatus, of database: DatabaseID) {
        let options = membership.options
        let ownID = options.member.id
        status.mode = .ha
        status.serverID = ownID
        status.isDrained = membership.isDrained
        status.clusterName = options.clusterName
        status.protocolVersion = options.member.protocolVersion
        status.isFarBehind = status.lag > options.lagLimit
        status.problem = obstacle ?? status.problem
        status.members = members.map { member in
            let isOwn = member.id == ownID
            let offer = heard[member.id]?.offers[database]
            let serves = isOwn ? status.isReadable : offer != nil
            var listed = DatabaseStatus.Member(
                id: member.id, address: member.address, httpAddress: member.httpAddress,
                backupAddress: member.backupAddress, isSlaveOnly: member.isSlaveOnly, isInSyncSet: false,
                role: serves ? .slave : .pending, unreachableSince: unheardSince[member.id], acknowledged: nil,
                silence: nil, protocolVersion: member.protocolVersion)
            if serves { listed.boltAddress = isOwn ? membership.boltAddress : heard[member.id]?.boltAddress ?? "" }
            listed.isDrained = isOwn && status.isDrained
            let isOtherFarBehind = offer?.age.map { $0 > options.lagLimit } ?? true
            listed.isFarBehind = isOwn ? status.isCutOff || status.isFarBehind : isOtherFarBehind
            return listed
        }
    }
}
