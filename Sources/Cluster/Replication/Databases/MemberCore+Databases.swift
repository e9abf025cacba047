internal import Coordination
internal import GraphModel

// What differs for a database beside the default one: it is founded in a cluster that exists, and goes by that cluster's
// members and modes.
extension MemberCore {
    /// So long a member with data waits for those that have not announced themselves. One of them may have more.
    private static let foundingPatience: Milliseconds = 15_000

    mutating func adopt(_ conditions: ServerConditions) {
        server = conditions
        placement.favourites = assignment?.allocation.primaries ?? conditions.favourites(for: options.database)
        placement.prefersOnlyFavourites = assignment != nil
        placement.profiles.merge(conditions.membership.profiles) { heard, _ in heard }
        if let own = conditions.membership.profiles[id] { placement.profiles[id] = own }
        withMaster { core, master in master.placement = core.placement }
    }

    /// Takes the members out that an operator has taken out of the cluster.
    mutating func followRemovals(_ actions: inout [Action]) {
        for member in server.membership.removed { removeMember(member, &actions) }
    }

    /// Whether it falls to this member to found the database now.
    ///
    /// An empty one is founded by its favourite at once, and by each next member a lease later. So none waits for a
    /// member that has just failed.
    func foundsDatabase(_ register: ClusterRegister, after waited: Milliseconds) -> Bool {
        let withData = register.members.filter { !$0.isSlaveOnly && $0.storeID != .none }
        if let best = withData.max(by: { ($0.position, $0.id) < ($1.position, $1.id) }) {
            let areAllThere = !electable.isEmpty && electable.allSatisfy { register.member($0) != nil }
            return best.id == id && (areAllThere || waited >= Self.foundingPatience)
        }
        let candidates = placement.favourites.filter { !server.absent.contains($0) }
        guard options.mayBeginEmpty, candidates.contains(id) else { return false }
        let betterCount = candidates.count { placement.preference(of: $0) > placement.preference(of: id) }
        return waited >= options.leaseTime * UInt64(betterCount)
    }

    /// Whether it is within the first moments of a database that has begun without a store, or that all others wait for after a
    /// promotion. Each step of founding and joining waits for a tick, and a client waits for all of them.
    func isForming(_ now: Instant) -> Bool {
        guard now < startedAt + options.leaseTime else { return false }
        let isFounded = register.map { $0.storeID != .none } ?? false
        if options.areFoundersNamed, options.database < .firstCreated { return !isFounded }
        guard options.database != .default, hasBegunEmpty else { return false }
        return register?.syncSet != electable
    }

    /// The time until the next heartbeat, or the next tick of a slave. A member may have hundreds of created databases
    /// awake, so these make do with four in a lease.
    func beatInterval(_ now: Instant) -> Milliseconds {
        let haste: UInt64 = 10
        if isForming(now) { return max(1, options.heartbeatInterval / haste) }
        guard options.database != .default else { return options.heartbeatInterval }
        return max(options.heartbeatInterval, options.leaseTime / 4)
    }
}
