internal import GraphModel
internal import Storage

/// What TOPOLOGY, REALLOCATE DATABASES and DEALLOCATE DATABASES choose. The members then move the copies by themselves.
struct AllocationChange {
    /// The numbers of a TOPOLOGY clause; nil for one that is left out.
    struct Request {
        let primaryCount: Int?
        let secondaryCount: Int?

        /// Throws `.argumentError` for what is no number of copies.
        init(primaries: Value, secondaries: Value) throws(GraphError) {
            primaryCount = try Self.count(primaries, of: "primaries", atLeast: 1)
            secondaryCount = try Self.count(secondaries, of: "secondaries", atLeast: 0)
        }

        /// Takes the numbers that a request leaves out from a topology, if there is one.
        init(_ request: Request, or topology: Allocation.Topology?) {
            primaryCount = request.primaryCount ?? topology?.primaryCount
            secondaryCount = request.secondaryCount ?? topology?.secondaryCount
        }

        var isEmpty: Bool { primaryCount == nil && secondaryCount == nil }

        private static func count(_ value: Value, of role: String, atLeast minimum: Int64) throws(GraphError) -> Int? {
            if value.isNull { return nil }
            guard case .integer(let count) = value, count >= minimum, count <= UInt16.max else {
                let given = if case .integer(let count) = value { String(count) } else { value.kindName }
                throw GraphError(.argumentError, "the number of \(role) is \(given): give one from \(minimum) on")
            }
            return Int(count)
        }
    }

    /// One copy that is made, or given up, or both.
    struct Move {
        let database: String
        let source: MemberID?
        let target: MemberID?
        let isPrimary: Bool
    }

    private let writer: CatalogWriter
    private let policy: DatabasePolicy
    /// Empty for a server that stands alone.
    private let members: [Allocator.Member]

    init(_ writer: CatalogWriter, _ server: any ServerAdministration) throws(GraphError) {
        self.writer = writer
        policy = server.policy
        members = try server.clusterMembers()
    }

    // MARK: TOPOLOGY

    /// That of a database which every member holds.
    private var everywhere: Allocation {
        let primaries = members.filter { !$0.isSlaveOnly }.map(\.id)
        let secondaries = members.filter(\.isSlaveOnly).map(\.id)
        let topology = Allocation.Topology(primaryCount: max(1, primaries.count), secondaryCount: secondaries.count)
        return Allocation(topology, primaries: primaries, secondaries: secondaries)
    }

    /// For a new database; nil where every member is to hold it.
    func allocation(ofNew entry: DatabaseEntry, _ request: Request) throws(GraphError) -> Allocation? {
        if members.isEmpty { try requireEverywhere(request) }
        let primaryCount = request.primaryCount ?? policy.primaryCount
        let secondaryCount = request.secondaryCount ?? policy.secondaryCount
        guard !members.isEmpty, primaryCount != nil || secondaryCount != nil else { return nil }
        let leftCount = min(everywhere.topology.primaryCount, max(1, members.count - (secondaryCount ?? 0)))
        let topology = Allocation.Topology(primaryCount: primaryCount ?? leftCount, secondaryCount: secondaryCount ?? 0)
        return try allocate(entry, topology, from: nil)
    }

    /// For a database that exists. A number that is left out stays as it is.
    func allocation(of entry: DatabaseEntry, _ request: Request) throws(GraphError) -> Allocation? {
        if request.isEmpty { return entry.allocation }
        guard !members.isEmpty, entry.id != .default else {
            try requireEverywhere(request)
            return entry.allocation
        }
        try requireOnline(entry)
        let former = entry.allocation ?? everywhere
        var topology = former.topology
        topology.primaryCount = request.primaryCount ?? topology.primaryCount
        topology.secondaryCount = request.secondaryCount ?? topology.secondaryCount
        return try allocate(entry, topology, from: former)
    }

    private func allocate(_ entry: DatabaseEntry, _ topology: Allocation.Topology, from former: Allocation?)
        throws(GraphError) -> Allocation
    {
        guard topology.primaryCount >= policy.primaryCountMinimum else {
            throw GraphError(
                .argumentError,
                "\"\(entry.name)\" cannot have \(topology.primaryCount) primaries: ha.sync_set_min or ha.commit_zones needs \(policy.primaryCountMinimum). Ask for that many"
            )
        }
        var allocator = Allocator(members, writer.catalog)
        let allocation = allocator.allocate(entry.id, topology, from: former)
        guard allocation.isComplete else { throw lack(of: allocation, entry, remedy: "Ask for fewer, or add members") }
        return allocation
    }

    private func requireEverywhere(_ request: Request) throws(GraphError) {
        let all = everywhere.topology
        let fitsPrimaries = request.primaryCount ?? all.primaryCount == all.primaryCount
        let fitsSecondaries = request.secondaryCount ?? all.secondaryCount == all.secondaryCount
        if fitsPrimaries, fitsSecondaries { return }
        let problem =
            members.isEmpty
            ? "a server that stands alone has one copy of a database: say TOPOLOGY 1 PRIMARY"
            : "every member holds the default database: say TOPOLOGY \(all.primaryCount) PRIMARIES \(all.secondaryCount) SECONDARIES"
        throw GraphError(.argumentError, "\(problem), or nothing")
    }

    // MARK: Moves

    /// Completes the allocations that lack members, and then spreads all copies evenly.
    func reallocate(isDryRun: Bool) throws(GraphError) -> [Move] {
        try requireCluster()
        var allocator = Allocator(members, writer.catalog)
        var changed: [DatabaseID: Allocation] = [:]
        for entry in writer.catalog.entries where entry.state == .online {
            guard let former = entry.allocation, !former.isComplete else { continue }
            changed[entry.id] = allocator.allocate(entry.id, former.topology, from: former)
        }
        changed.merge(allocator.rebalanced()) { _, balanced in balanced }
        return try write(changed, isDryRun: isDryRun)
    }

    /// Takes all allocated databases off some members.
    func deallocate(from names: [String], isDryRun: Bool) throws(GraphError) -> [Move] {
        try requireCluster()
        var leaving: Set<MemberID> = []
        for name in names { leaving.insert(try leavingMember(named: name, isDryRun: isDryRun)) }
        var allocator = Allocator(members, writer.catalog)
        var changed: [DatabaseID: Allocation] = [:]
        for entry in writer.catalog.entries where entry.holdsName {
            guard let former = entry.allocation, !leaving.isDisjoint(with: former.members) else { continue }
            try requireOnline(entry)
            let allocation = allocator.allocate(entry.id, former.topology, from: former, without: leaving)
            guard allocation.isComplete else {
                throw lack(of: allocation, entry, remedy: "Add a member, or lower its numbers with ALTER DATABASE")
            }
            changed[entry.id] = allocation
        }
        return try write(changed, isDryRun: isDryRun)
    }

    private func leavingMember(named name: String, isDryRun: Bool) throws(GraphError) -> MemberID {
        guard let member = members.first(where: { String($0.id.rawValue) == name }) else {
            throw GraphError(.argumentError, "there is no server \"\(name)\": SHOW SERVERS lists the names")
        }
        guard isDryRun || !member.takesCopies else {
            throw GraphError(
                .argumentError,
                "\(member.id) would get the next new database: first run martlet cluster drain --hold for it")
        }
        return member.id
    }

    private func write(_ allocations: [DatabaseID: Allocation], isDryRun: Bool) throws(GraphError) -> [Move] {
        var moves: [Move] = []
        for var entry in writer.catalog.entries {
            guard let former = entry.allocation, let next = allocations[entry.id], next != former,
                !next.primaries.isEmpty
            else { continue }
            moves += Self.moves(of: entry.name, from: former.primaries, to: next.primaries, isPrimary: true)
            moves += Self.moves(of: entry.name, from: former.secondaries, to: next.secondaries, isPrimary: false)
            entry.allocation = next
            if !isDryRun { try writer.set(entry) }
        }
        return moves
    }

    private static func moves(of database: String, from former: [MemberID], to next: [MemberID], isPrimary: Bool)
        -> [Move]
    {
        var sources = former.filter { !next.contains($0) }[...]
        var targets = next.filter { !former.contains($0) }[...]
        var moves: [Move] = []
        while !sources.isEmpty || !targets.isEmpty {
            moves.append(
                Move(database: database, source: sources.popFirst(), target: targets.popFirst(), isPrimary: isPrimary))
        }
        return moves
    }

    // MARK: Refusals

    private func requireCluster() throws(GraphError) {
        guard members.isEmpty else { return }
        throw GraphError(.argumentError, "this server stands alone: only a cluster moves databases")
    }

    /// Only a database that runs can be copied.
    private func requireOnline(_ entry: DatabaseEntry) throws(GraphError) {
        if entry.state == .creating {
            throw GraphError(.unavailable, "the database \"\(entry.name)\" is being created: try again")
        }
        guard entry.state == .online else {
            throw GraphError(.argumentError, "the database \"\(entry.name)\" is stopped, and cannot move: start it")
        }
    }

    private func lack(of allocation: Allocation, _ entry: DatabaseEntry, remedy: String) -> GraphError {
        let wanted = allocation.topology
        return GraphError(
            .argumentError,
            "\"\(entry.name)\" needs \(wanted.primaryCount) primaries and \(wanted.secondaryCount) secondaries, and there are members for \(allocation.primaries.count) and \(allocation.secondaries.count). Those that are drained or not heard take no copies. \(remedy)"
        )
    }
}
