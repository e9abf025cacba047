internal import Coordination
package import FileSystem
package import GraphModel

/// Watches the databases that rest at one member, and says which of them have to wake.
///
/// A database rests only while its *partners* do: for a slave that is its master, for a master the slaves that follow it. Each
/// ``Presence`` confirms the databases that rest at its sender with the same last entry. A database wakes when
///
/// - a partner is heard and does not confirm it: that one is awake, has closed it, or was restarted;
/// - a partner is silent. A slave must be ready for an election when the lease would end. A master has more time, because it
///   only has to change its sync set, and the elections of other databases should go first;
/// - it is master, and a member that is no partner has the database open: that one wants to join;
/// - it is master, and the delay of a failback is over.
///
/// No rule depends on one message. So whatever gets lost, a database does not go on resting unless all is in order.
///
/// This is a value without a clock, I/O or threads.
package struct RestWatch: Sendable {
    /// A database as it has come to rest.
    package struct Sleeper: Sendable {
        let position: RestPosition
        let isMaster: Bool
        /// With the time at which each has last confirmed it.
        var partners: [(member: MemberID, confirmedAt: Instant)]
        /// The members whose confirmations count for a master's claim, and how many of them it needs beside itself.
        var voters: (members: [MemberID], neededCount: Int) = ([], 0)
        var hasNewcomer: Bool = false
        /// When a master is to hand over to a member that is preferred.
        var failbackAt: Instant?
    }

    private let leaseTime: Milliseconds
    private var sleepers: [DatabaseID: Sleeper] = [:]
    /// Of those that have woken.
    private var lastConfirmations: [DatabaseID: Instant] = [:]
    private var heardAt: [MemberID: Instant] = [:]
    private var linkBrokeAt: [MemberID: Instant] = [:]
    /// Lets tests break the rules: nothing is ever due.
    package var isBlind: Bool = false

    package init(leaseTime: Milliseconds) { self.leaseTime = leaseTime }

    package func position(of database: DatabaseID) -> RestPosition? { sleepers[database]?.position }

    mutating func add(_ sleeper: Sleeper, as database: DatabaseID) {
        invariant(sleepers[database] == nil, "database \(database.rawValue) comes to rest twice without waking")
        invariant(sleeper.isMaster || sleeper.partners.count == 1, "a slave rests with other partners than its master")
        sleepers[database] = sleeper
    }

    mutating func wake(_ database: DatabaseID, now: Instant) -> Sleeper? {
        lastConfirmations[database] = confirmation(of: database, now: now)
        return sleepers.removeValue(forKey: database)
    }

    /// For a database that is closed.
    package mutating func forget(_ database: DatabaseID) {
        sleepers[database] = nil
        lastConfirmations[database] = nil
    }

    package mutating func received(_ presence: Presence, now: Instant) {
        heardAt[presence.sender] = now
        var index = sleepers.startIndex
        while index != sleepers.endIndex {
            if let report = presence.reports[sleepers.keys[index]] {
                sleepers.values[index].take(report, from: presence.sender, now)
            }
            sleepers.formIndex(after: &index)
        }
    }

    package mutating func linkBroke(to member: MemberID, now: Instant) { linkBrokeAt[member] = now }

    /// The partners of a database that have not confirmed it since their connection broke.
    func cutOffPartners(of sleeper: Sleeper) -> [MemberID] {
        sleeper.partners.filter { linkBrokeAt[$0.member] ?? $0.confirmedAt > $0.confirmedAt }.map(\.member)
    }

    /// The databases that have to wake. Those of slaves are urgent, because they may need an election.
    package func due(now: Instant) -> (slaves: [DatabaseID], masters: [DatabaseID]) {
        if isBlind { return ([], []) }
        let due = sleepers.filter { isDue($0.value, now) }
        return (due.filter { !$0.value.isMaster }.keys.sorted(), due.filter(\.value.isMaster).keys.sorted())
    }

    private func isDue(_ sleeper: Sleeper, _ now: Instant) -> Bool {
        let patience = leaseTime * 2 / 3
        let silenceMaximum = sleeper.isMaster ? leaseTime * 3 : patience
        if sleeper.hasNewcomer || sleeper.failbackAt.map({ now >= $0 }) ?? false { return true }
        return sleeper.partners.contains { member, confirmedAt in
            now >= confirmedAt + silenceMaximum || heardAt[member] ?? confirmedAt >= confirmedAt + patience
        }
    }

    /// When a resting database was last known to be in order: a slave by its master, a master by a quorum. nil for one
    /// that has never rested.
    package func confirmation(of database: DatabaseID, now: Instant) -> Instant? {
        guard let sleeper = sleepers[database] else { return lastConfirmations[database] }
        return sleeper.isMaster ? sleeper.confirmationByQuorum(now) : sleeper.partners.first?.confirmedAt
    }

    /// When each partner has last confirmed a resting database.
    package func confirmations(of database: DatabaseID) -> [(member: MemberID, confirmedAt: Instant)] {
        sleepers[database]?.partners ?? []
    }
}

extension RestWatch.Sleeper {
    fileprivate mutating func take(_ report: Presence.Report, from sender: MemberID, _ now: Instant) {
        guard let index = partners.firstIndex(where: { $0.member == sender }) else {
            if isMaster { hasNewcomer = true }
            return
        }
        if report.restingAt == position { partners[index].confirmedAt = now }
    }

    func confirmationByQuorum(_ now: Instant) -> Instant {
        guard voters.neededCount > 0 else { return now }
        let times = partners.filter { voters.members.contains($0.member) }.map(\.confirmedAt).sorted(by: >)
        return times.dropFirst(voters.neededCount - 1).first ?? Instant(nanoseconds: 0)
    }
}

/// The watch of a member, which the engines of all its databases share.
package typealias SharedRestWatch = Monitor<RestWatch>
