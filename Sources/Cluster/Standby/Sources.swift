internal import Coordination
internal import FileSystem
internal import GraphModel

/// The servers that a standby has links with: which are heard, and which it may follow.
///
/// The first sources are the members of the primary. Those of the standby's own cluster come after them.
struct Sources {
    private struct Source: Equatable {
        let address: String
        /// nil for one of the primary.
        let member: MemberID?
    }

    private static let noteInterval: Milliseconds = 60_000

    let options: Follower.Options
    private var all: [Source]
    private(set) var choice: SourceChoice = SourceChoice(.primary)
    /// By source.
    var links: [Int: PrimaryLink] = [:]
    /// Why the last connection has ended, or could not be made.
    private var ends: [Int: String] = [:]
    /// What the log has last been told.
    private var noted: [Int: (problem: String?, at: Instant)] = [:]
    /// The id of the default store. Until the standby has one, that of the first member that it hears.
    private var installation: StoreID = .none
    private var lastProfile: SourceProfile?

    init(_ options: Follower.Options) {
        self.options = options
        all = options.addresses.map { Source(address: $0, member: nil) }
    }

    var indices: Range<Int> { all.indices }

    func address(of source: Int) -> String { all[source].address }

    // MARK: The choice

    /// A number is never given to another source, so that a late event of a connection means what it meant.
    mutating func choose(_ choice: SourceChoice) {
        guard choice != self.choice else { return }
        self.choice = choice
        for (member, address) in choice.members.sorted(by: { $0.key < $1.key }) {
            let source = Source(address: address, member: member)
            if !all.contains(source) { all.append(source) }
        }
        for source in indices where !isDialled(source) { (ends[source], noted[source]) = (nil, nil) }
    }

    var dialled: [Link] {
        indices.filter(isDialled).map { Link(source: $0, address: all[$0].address, isToPrimary: all[$0].member == nil) }
    }

    private func isDialled(_ source: Int) -> Bool {
        guard let member = all[source].member else { return choice.dialsPrimary }
        return choice.members[member] == all[source].address
    }

    /// Whether entries are to come from it, if it has any.
    func isChosen(_ source: Int, now: Instant) -> Bool {
        guard isDialled(source) else { return false }
        switch choice.origin {
        case .nobody: return false
        case .primary: return all[source].member == nil
        case .members(let preferred):
            guard let member = all[source].member else { return false }
            return member == preferred || !hears(preferred, now: now)
        }
    }

    private func hears(_ member: MemberID?, now: Instant) -> Bool {
        indices.contains { all[$0].member == member && isHeardMember($0, now: now) }
    }

    private func isHeardMember(_ source: Int, now: Instant) -> Bool {
        guard all[source].member != nil, isDialled(source), let link = links[source] else { return false }
        return link.isHeard(now: now) && link.profile?.isStalled != true
    }

    private func chosen(now: Instant) -> [Int] { indices.filter { isChosen($0, now: now) } }

    // MARK: Links

    mutating func disconnect(_ source: Int, reason: String) {
        links[source] = nil
        if isDialled(source) { ends[source] = reason }
    }

    mutating func observe(ownStore: StoreID, now: Instant, into actions: inout [FollowerAction]) {
        let profiles = chosen(now: now).compactMap { links[$0]?.profile }
        if ownStore != .none { installation = ownStore }
        if installation == .none { installation = profiles.first { $0.storeID != .none }?.storeID ?? .none }
        lastProfile = profiles.first { objection(to: $0) == nil } ?? lastProfile
        for source in indices where isDialled(source) {
            // A connection that is being made says nothing yet.
            guard links[source].map({ $0.wallClock(now: now) != nil }) ?? (ends[source] != nil) else { continue }
            let problem = problem(of: source, now: now)
            guard isWorthNoting(problem, of: source, now: now) else { continue }
            noted[source] = (problem, now)
            actions.append(.note(problem == nil ? .info : .warning, "\(name(of: source)): \(problem ?? "it answers")"))
        }
    }

    private func name(of source: Int) -> String {
        let role = all[source].member.map { "member \($0.rawValue)" } ?? "the primary"
        return "\(role) at \(all[source].address)"
    }

    /// A broken link may fail in another way at each try, for days.
    private func isWorthNoting(_ problem: String?, of source: Int, now: Instant) -> Bool {
        guard let last = noted[source] else { return true }
        let isStillBroken = last.problem != nil && links[source] == nil
        return problem != last.problem && (!isStillBroken || now >= last.at + Self.noteInterval)
    }

    /// Why nothing may be taken from a member.
    private func objection(to profile: SourceProfile) -> String? {
        if profile.isStalled { return "it stands still, and its disk may hang" }
        if profile.storeID == .none { return "it has no store yet" }
        if profile.storeID != installation {
            return
                "it is of another installation, with store \(profile.storeID) and not \(installation): correct ha.standby_of"
        }
        if profile.protocolVersion > options.protocolVersion {
            return
                "it may write what this release does not understand (protocol \(profile.protocolVersion)): upgrade the standby"
        }
        guard profile.asksForLogin, !options.mayFollowLogins else { return nil }
        return "its clients log in, and those of the standby would not: set dbms.security.auth_enabled here"
    }

    private func problem(of source: Int, now: Instant) -> String? {
        guard let link = links[source], let profile = link.profile else {
            return ends[source] ?? "it has not answered yet"
        }
        return objection(to: profile) ?? (link.isHeard(now: now) ? nil : "it is silent")
    }

    /// nil while any member can be followed.
    func problem(now: Instant) -> String? {
        let chosen = chosen(now: now)
        let problems = chosen.map { problem(of: $0, now: now) }
        if problems.contains(nil) { return nil }
        guard let source = chosen.first, let first = problems.first ?? nil else {
            return "the standby's coordinators have named no member that follows the primary"
        }
        return choice.origin == .primary
            ? "no member of the primary can be followed. \(all[source].address): \(first)"
            : "no other member of the standby can be followed. \(name(of: source)): \(first)"
    }

    func candidates(for database: DatabaseID, now: Instant) -> [FollowedDatabase.Candidate] {
        candidates(among: chosen(now: now), for: database, now: now)
    }

    /// At the leader of a standby: its other members.
    func nearbyCandidates(for database: DatabaseID, now: Instant) -> [FollowedDatabase.Candidate] {
        let members = choice.origin == .primary ? indices.filter { isHeardMember($0, now: now) } : []
        return candidates(among: members, for: database, now: now)
    }

    private func candidates(among sources: [Int], for database: DatabaseID, now: Instant) -> [FollowedDatabase
        .Candidate]
    {
        sources.compactMap { source in
            guard let offer = links[source]?.offers[database], problem(of: source, now: now) == nil else { return nil }
            return FollowedDatabase.Candidate(source: source, offer: offer)
        }
    }

    /// What the standby calls itself towards a source.
    func ownName(at source: Int) -> String {
        guard all[source].member != nil, let id = options.memberID else { return options.name }
        return StandbyName.ofMember(id)
    }

    /// What the primary's clocks show, in ms since 1970; nil while none is connected.
    func wallClock(now: Instant) -> Int64? { links.values.compactMap { $0.wallClock(now: now) }.max() }

    /// Opens the windows, and tells the members how far the standby is.
    ///
    /// - Parameter withholding: the sources whose windows stay as they are.
    mutating func answer(
        _ positions: [DatabaseID: TransactionID], lag: Milliseconds, withholding: Set<Int>, now: Instant,
        into actions: inout [FollowerAction]
    ) {
        for source in links.keys.sorted() where isDialled(source) {
            guard var link = links[source], let profile = link.profile, profile.storeID == installation else {
                continue
            }
            var messages: [StandbyMessage] = []
            if !withholding.contains(source), let taken = link.acknowledge() { messages.append(taken) }
            if link.isReportDue(users: positions[.system], now: now) {
                messages += link.report(positions, name: ownName(at: source), lag: lag, now: now)
            }
            links[source] = link
            actions += messages.map { .send($0, source: source) }
        }
    }

    /// True until a source is known to be silent or out of reach.
    private func mayAnswer(_ source: Int, now: Instant) -> Bool {
        guard let link = links[source], link.wallClock(now: now) != nil else { return ends[source] == nil }
        return link.isHeard(now: now) && link.profile?.storeID == installation
    }

    /// Without the databases.
    func status(now: Instant) -> FollowerStatus {
        var status = FollowerStatus()
        status.plannedAt = now
        status.primary = lastProfile
        if case .members(let leader) = choice.origin { status.isWithoutLeader = !hears(leader, now: now) }
        status.sources = options.addresses.indices.filter(isDialled).map { source in
            FollowerStatus.Source(address: all[source].address, problem: problem(of: source, now: now))
        }
        status.mayPrimaryAnswer = options.addresses.indices.contains { mayAnswer($0, now: now) }
        let followed = options.addresses.indices.filter { isDialled($0) && problem(of: $0, now: now) == nil }
        status.primaryProfiles = followed.compactMap { links[$0]?.profile }
        for source in indices where isHeardMember(source, now: now) {
            guard let member = all[source].member, let link = links[source] else { continue }
            status.members[member] = HeardMember(
                boltAddress: link.profile?.memberBoltAddress ?? "", offers: link.offers)
        }
        return status
    }
}
