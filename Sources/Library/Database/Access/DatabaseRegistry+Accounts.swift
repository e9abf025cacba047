internal import Coordination
internal import FileSystem
package import GraphModel
internal import Replication
package import Security
internal import Storage

// The users of a server, and how recent they are.
extension DatabaseRegistry {
    /// A wait for a bookmark of `system` looks so often whether another member has brought its users.
    private static let lookInterval: Milliseconds = 50

    /// The newest that this server knows. Throws `.unavailable` while there is no store to ask.
    package func accounts() throws(GraphError) -> Accounts {
        let known = try newestAccounts().accounts
        return isStandby ? try ofStandby?.accountsInForce ?? known : known
    }

    private func newestAccounts() throws(GraphError) -> AccountWatch.Copy {
        let own = try storedAccounts()
        guard let latest = accountFeed?.findings.latest, latest.position > own.position else { return own }
        return latest
    }

    /// Where the users and the settings do not fit each other.
    package var accessWarning: String? { (try? accounts()).flatMap(accessPolicy.warning) }

    // MARK: Their age

    /// Whether they have every change that is older than `martlet.security.privileges_max_age`.
    package var hasCurrentAccounts: Bool { accountFeed?.findings.areCurrent ?? true }

    /// How old a change may be that they lack; nil where that is not known, or not asked.
    package var ageOfAccounts: Milliseconds? { accountFeed?.findings.currentAt.map(Instant.now.milliseconds(since:)) }

    /// Whether a member that has just started would refuse commits for a moment longer.
    package var awaitsAccounts: Bool {
        accountFeed?.awaitsFirstAnswer(hasMaster: (try? administering())?.hasMaster ?? false) ?? false
    }

    // MARK: Bookmarks

    /// Whether a name means the database that it does for the holder of a bookmark. Only at a standby it may not.
    package func hasCatalog(asOf bookmark: Bookmark) -> Bool {
        !isStandby || ofStandby?.hasCatalog(asOf: bookmark) != false
    }

    /// Returns once it does. Throws `.bookmarkTimeout`.
    package func untilCatalog(asOf bookmark: Bookmark) async throws(GraphError) {
        if isStandby { try await ofStandby?.untilCatalog(asOf: bookmark) }
    }

    /// Whether they have the changes that the holder of a bookmark has seen.
    package func hasAccounts(asOf bookmark: Bookmark) -> Bool {
        guard !bookmark.isEmpty, mayLag, let newest = try? newestAccounts() else { return true }
        let wanted = bookmark[newest.position.isInSystem ? .system : .default]
        return wanted.map { $0 <= newest.position.transaction } ?? true
    }

    /// Returns once they have. Throws as any wait for a bookmark does.
    package func untilAccounts(asOf bookmark: Bookmark) async throws(GraphError) {
        let database = try administering()
        guard let mark = bookmark.mark(of: database.id), case let wanted = mark.transaction else { return }
        try database.requireNotLost(wanted, of: mark.timeline)
        guard database.id == .system else { return try await database.waitUntilApplied(wanted) }
        let deadline = Instant.now + database.options.bookmarkTimeout
        while !hasAccounts(asOf: bookmark) {
            let start = Instant.now
            guard start < deadline, try resolve(nil).clusterMember?.waitsInVain != true else {
                throw database.lateness(of: wanted)
            }
            let isApplied = await withCheckedContinuation { continuation in
                database.pipeline.waitUntilApplied(wanted, timeout: Self.lookInterval) {
                    continuation.resume(returning: $0)
                }
            }
            if isApplied { return }
            // A member without a master ends such a wait at once.
            let pauseEnd = start + Self.lookInterval
            try? await Task.sleep(nanoseconds: pauseEnd.nanoseconds - min(pauseEnd.nanoseconds, monotonicNanoseconds()))
        }
    }
}

extension Database {
    func storedAccounts() throws(GraphError) -> AccountWatch.Copy {
        let (accounts, applied) = try pipeline.readableStore().accountsAndPosition
        let position = AccountWatch.Position(isInSystem: id == .system, applied.epoch, applied.transactionID)
        return AccountWatch.Copy(accounts, at: position)
    }
}

extension ClusterMember {
    /// Whether it is sick, or has long been cut off from all others.
    fileprivate var waitsInVain: Bool {
        refusal != nil || snapshot.withLock { $0.isStranded(for: configuration.replication.writeTimeout) }
    }
}
