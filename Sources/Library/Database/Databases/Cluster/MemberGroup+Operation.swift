internal import Coordination
internal import FileSystem
package import GraphModel
internal import Replication
internal import Storage

// What operators ask of a whole member, and so of each of its databases.
extension MemberGroup {
    /// Lets other members take over all masterships while this one still serves. They also get the time to learn that they
    /// must pass requests on to others: one that met the end of its connection would have an unknown outcome.
    package func handOver() async {
        // All members stop, and a new master would only add an entry for the successor to fetch.
        if hasSteppedDown { return }
        let noticeEnd = hasAllocations ? Instant.now + options.leaseTime / 2 : nil
        if noticeEnd != nil { announceStop() }
        await withTaskGroup(of: Void.self) { tasks in
            for member in [home] + all.values where member.snapshot.withLock({ $0.isMaster }) {
                tasks.addTask { await member.handOver() }
            }
        }
        if let noticeEnd { await home.wait(deadline: noticeEnd) { $0.hasFailed } }
    }

    /// See ``ClusterMember/takeOver()``. If the default database has a master, it is for the databases that have none.
    package func takeOver() async throws(GraphError) -> MemberID {
        let master = home.current.master
        let masterless = all.values.filter { member in
            let snapshot = member.current
            return snapshot.master == nil && (snapshot.hasStore || isSystemWithoutCopy(member))
        }
        if master != nil, masterless.isEmpty { try requireNoOrphanElsewhere() }
        // An election that has just begun may still succeed, and would lose nothing. A member that cannot vote holds none, so
        // there only the time tells.
        let orphans = masterless.filter { member in
            let snapshot = member.current
            let hasWaited = snapshot.obstructedSince.map { .now >= $0 + options.syncTimeout } ?? false
            return master == nil || snapshot.obstacle == .noVoters || hasWaited
        }
        if orphans.isEmpty, !masterless.isEmpty {
            throw GraphError(
                .unavailable,
                "\(masterless.count) of the databases are still electing a master: repeat the take-over after ha.sync_timeout"
            )
        }
        for member in orphans { member.enqueue { engine, now in engine.takeOver(now: now) } }
        let deadline = Instant.now + options.leaseTime * 6
        let elected = if let master, !orphans.isEmpty { master } else { try await home.takeOver() }
        for member in orphans { await member.wait(deadline: deadline) { $0.master != nil } }
        let leftCount = orphans.count { $0.current.master == nil }
        guard leftCount == 0 else {
            throw GraphError(
                .unavailable,
                "\(leftCount) of the databases have no master yet: SHOW DATABASES names them. Repeat the take-over")
        }
        return elected
    }

    /// Whether it is `system`, no member that is heard has a store of it, and the default store has not given up the users.
    private func isSystemWithoutCopy(_ member: ClusterMember) -> Bool {
        guard member.configuration.replication.database == .system, defaultRole == .handingOver else { return false }
        return !presences.values.contains { $0.reports[.system]?.isCopying == false }
    }

    /// Throws `.invalidRequest` for a database that has no master, and no store here.
    private func requireNoOrphanElsewhere() throws(GraphError) {
        guard let store = try? member(of: .system)?.readableStore() else { return }
        guard let entry = masterless(in: Catalog(of: store)).first else { return }
        let holders = presences.filter { $0.value.reports[entry.id]?.isCopying == false }.keys.map(\.rawValue).sorted()
        let remedy =
            holders.isEmpty
            ? "No member that is heard has one: start one that has, or restore a backup"
            : "Ask one of members \(holders), which have one"
        throw GraphError(
            .invalidRequest,
            "the database \"\(entry.name)\" has no master, and this member has no store of it. \(remedy)")
    }

    /// The created databases that are online, and of which no member that is heard is master.
    func masterless(in catalog: Catalog) -> [DatabaseEntry] {
        let presences = presences.values
        return catalog.entries.filter { entry in
            entry.holdsName && entry.state == .online && !presences.contains { $0.reports[entry.id]?.isMaster == true }
        }
    }

    /// Returns once every member that is heard goes by the mode in all its databases. With read-only mode, nothing that
    /// their masters have ordered is under way any more.
    func confirmReadOnly(_ isOn: Bool) async throws(GraphError) {
        guard member(of: .system) != nil else { return }
        let deadline = Instant.now + options.handoverTimeout * 2
        let isConfirmed = await onOwnThread { [self] in
            try? wait(until: deadline) { goesByMode(isReadOnly: isOn) ? true : nil }
        }
        guard isConfirmed == nil else { return }
        throw GraphError(
            .unavailable,
            "the change is not confirmed for all databases, and may still take effect: a master lacks its quorum, or is not heard. Repeat it"
        )
    }

    private func goesByMode(isReadOnly: Bool) -> Bool {
        var confirmation = ReadOnlyConfirmation(at: home.id, presences)
        confirmation.masters = all.values.compactMap(\.current.master)
        confirmation.mayHaveUnknownMaster = hasAllocations && memberWithOldCatalog != nil
        return confirmation.confirms(isReadOnly: isReadOnly)
    }
}

/// Runs work that blocks on a thread of its own, because the query threads may refuse work.
package func onOwnThread<Outcome: Sendable>(_ work: @escaping @Sendable () -> Outcome) async -> Outcome {
    await withCheckedContinuation { continuation in
        _ = DedicatedThread(name: "martlet-command") { continuation.resume(returning: work()) }
    }
}
