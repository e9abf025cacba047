internal import Coordination
internal import FileSystem
internal import GraphModel

/// The members of the primary as a standby knows them: which are heard, and which it may follow.
struct PrimaryMembers {
    private static let noteInterval: Milliseconds = 60_000

    let options: Follower.Options
    /// By source.
    var links: [Int: PrimaryLink] = [:]
    /// Why the last connection has ended, or could not be made.
    private var ends: [Int: String] = [:]
    /// What the log has last been told.
    private var noted: [Int: (problem: String?, at: Instant)] = [:]
    /// The id of the default store. Until the standby has one, that of the first member that it hears.
    private var installation: StoreID = .none
    private var lastProfile: SourceProfile?

    init(_ options: Follower.Options) { self.options = options }

    mutating func disconnect(_ source: Int, reason: String) {
        links[source] = nil
        ends[source] = reason
    }

    mutating func observe(ownStore: StoreID, now: Instant, into actions: inout [FollowerAction]) {
        let profiles = options.addresses.indices.compactMap { links[$0]?.profile }
        if ownStore != .none { installation = ownStore }
        if installation == .none { installation = profiles.first { $0.storeID != .none }?.storeID ?? .none }
        lastProfile = profiles.first { objection(to: $0) == nil } ?? lastProfile
        for (source, address) in options.addresses.enumerated() {
            // A connection that is being made says nothing yet.
            guard links[source].map({ $0.wallClock(now: now) != nil }) ?? (ends[source] != nil) else { continue }
            let problem = problem(of: source, now: now)
            guard isWorthNoting(problem, of: source, now: now) else { continue }
            noted[source] = (problem, now)
            actions.append(
                .note(problem == nil ? .info : .warning, "the primary at \(address): \(problem ?? "it answers")"))
        }
    }

    /// A broken link may fail in another way at each try, for days.
    private func isWorthNoting(_ problem: String?, of source: Int, now: Instant) -> Bool {
        guard let last = noted[source] else { return true }
        let isStillBroken = last.problem != nil && links[source] == nil
        return problem != last.problem && (!isStillBroken || now >= last.at + Self.noteInterval)
    }

    /// Why nothing may be taken from a member.
    private func objection(to profile: SourceProfile) -> String? {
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
        let problems = options.addresses.indices.map { problem(of: $0, now: now) }
        guard !problems.contains(nil), let first = problems.first ?? nil else { return nil }
        return "no member of the primary can be followed. \(options.addresses[0]): \(first)"
    }

    func candidates(for database: DatabaseID, now: Instant) -> [FollowedDatabase.Candidate] {
        options.addresses.indices.compactMap { source in
            guard let offer = links[source]?.offers[database], problem(of: source, now: now) == nil else { return nil }
            return FollowedDatabase.Candidate(source: source, offer: offer)
        }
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
        for source in links.keys.sorted() {
            guard var link = links[source], let profile = link.profile, profile.storeID == installation else {
                continue
            }
            var messages: [StandbyMessage] = []
            if !withholding.contains(source), let taken = link.acknowledge() { messages.append(taken) }
            if link.isReportDue(users: positions[.system], now: now) {
                messages += link.report(positions, name: options.name, lag: lag, now: now)
            }
            links[source] = link
            actions += messages.map { .send($0, source: source) }
        }
    }

    /// Without the databases.
    func status(now: Instant) -> FollowerStatus {
        var status = FollowerStatus()
        status.primary = lastProfile
        status.sources = options.addresses.enumerated().map { source, address in
            FollowerStatus.Source(address: address, problem: problem(of: source, now: now))
        }
        return status
    }
}
