internal import Coordination
internal import FileSystem
package import GraphModel
internal import QueryEngine
internal import Replication
package import Storage

// Who holds an allocated database now, by the members' presences. So every member knows it, also one without a copy.
extension MemberDatabases {
    package var memberID: MemberID { group.home.id }

    /// All members of the cluster.
    package var memberIDs: [MemberID] { group.home.snapshot.withLock { $0.members.map(\.id) } }

    /// The master, or else another member that serves the database.
    ///
    /// - Parameter hasOwnCopy: then this member answers itself if no other one is known to serve. Otherwise a primary is asked
    ///   all the same: its presence may be on its way.
    func holder(of entry: DatabaseEntry, hasOwnCopy: Bool) -> MemberID? {
        let others = group.presencesOfReachableOthers
        let serving = others.compactMapValues { $0.reports[entry.id] }.filter(\.value.isServing)
        let allocated = entry.allocation?.members ?? []
        let master = serving.first(where: \.value.isMaster)?.key
        if let holder = master ?? allocated.first(where: { serving[$0] != nil }) ?? serving.keys.min() { return holder }
        return hasOwnCopy ? nil : allocated.first { others[$0] != nil }
    }

    /// The members that are to hold a database, unless this one is among them.
    func otherHolders(of entry: DatabaseEntry) -> [MemberID]? {
        guard let allocation = entry.allocation, !allocation.contains(memberID) else { return nil }
        return allocation.members.sorted()
    }

    /// Whether the database is none of this member's business.
    package func isElsewhere(_ entry: DatabaseEntry) -> Bool { otherHolders(of: entry) != nil && !isOpen(entry.id) }

    /// Whether any member that is heard is the master of a database.
    func hearsMaster(of id: DatabaseID) -> Bool {
        group.presences.values.contains { $0.reports[id]?.isMaster == true }
    }

    /// The cluster's status, with the members that serve a database and its master.
    func routingStatus(of entry: DatabaseEntry) -> DatabaseStatus {
        var status = defaultDatabase.pipeline.status
        let reports = group.presences.compactMapValues { $0.reports[entry.id] }.filter(\.value.isServing)
        status.masterID = reports.first(where: \.value.isMaster)?.key
        status.members = status.members.compactMap { member in
            guard let report = reports[member.id] else { return nil }
            var member = member
            member.isFarBehind = report.isFarBehind
            return member
        }
        return status
    }

    /// See ``ServerAdministration/holders(of:)``.
    func holders(of entry: DatabaseEntry) -> [ServerDescription]? {
        guard let allocation = entry.allocation, entry.holdsName else { return nil }
        let presences = group.presences
        let storeID = presences.values.compactMap { $0.reports[entry.id]?.storeID }.first { $0 != .none }
        let seenFromHere = registry.openDatabase(of: entry)?.servers ?? []
        return defaultDatabase.servers.compactMap { server in
            let id = MemberID(UInt32(server.id) ?? 0)
            let report = presences[id]?.reports[entry.id]
            guard allocation.contains(id) || report != nil else { return nil }
            let isAtWork = entry.state == .online && presences[id]?.failed.contains(entry.id) == false
            let seen = seenFromHere.first { $0.id == server.id }
            var holder = server
            holder.databaseID = storeID?.description ?? ""
            holder.isWriter = report?.isMaster ?? false
            holder.isOnline = report?.isServing ?? false
            holder.isReadOnly = group.shared.isReadOnly || hosting.isReadOnly(entry)
            holder.isSlaveOnly = allocation.secondaries.contains(id)
            holder.isCopying = isAtWork && (report?.isCopying ?? true)
            holder.isLeaving = !allocation.contains(id)
            holder.lag = seen?.lag ?? 0
            holder.problem = (server.isLocal ? failure(of: entry.id)?.message : nil) ?? seen?.problem ?? ""
            return holder
        }
    }
}

extension MemberGroup {
    /// All members, as the default database knows them.
    var allocationTargets: [Allocator.Member] {
        let cluster = home.snapshot.withLock { $0 }
        return cluster.members.map { known in
            let profile = cluster.placement[known.id]
            var member = Allocator.Member(known.id)
            member.zone = profile.zone
            member.isSlaveOnly = known.isSlaveOnly
            member.takesCopies = !profile.isDrained && !cluster.silentMembers.contains(known.id)
            return member
        }
    }

    /// Where a member takes the requests that others pass on; nil once it has been silent for `ha.sync_timeout`.
    package func relayAddress(of member: MemberID) -> (address: String, ticket: String)? {
        guard let (presence, heardAt) = lastPresence(of: member), .now < heardAt + options.syncTimeout else {
            return nil
        }
        let address = home.snapshot.withLock { $0.members.first { $0.id == member }?.backupAddress }
        return address.map { ($0, presence.relayTicket) }
    }

    /// A member that is not heard, and whose ``CatalogLease`` may not have ended yet.
    var memberWithOldCatalog: MemberID? {
        let silenceMinimum = CatalogLease(leaseTime: options.leaseTime).silenceMinimum
        let heard = presences
        let cluster = home.snapshot.withLock { $0 }
        return cluster.members.map(\.id).first { member in
            let heardAt = lastPresence(of: member)?.at ?? cluster.startedAt ?? .now
            return heard[member] == nil && .now < heardAt + silenceMinimum
        }
    }
}
