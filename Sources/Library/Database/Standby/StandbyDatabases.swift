internal import FileSystem
package import GraphModel
internal import Replication
internal import Security
package import Standby
package import Storage
internal import Synchronization

/// All databases of a standby, and the thread that has them follow the primary.
package final class StandbyDatabases: ServerDatabases {
    /// What a server brings to it.
    package struct Setup: Sendable {
        package let name: String
        package let primary: PrimaryReference
        package let dialer: any PrimaryDialer
        package let record: SideFile
        /// See ``Follower/Options/mayFollowLogins``.
        package var mayFollowLogins: Bool = true
        /// See ``Delay/length``.
        package var delay: Milliseconds = 0
        /// nil for a standby that is a single server.
        package var membership: StandbyMembership?
        /// Where others reach its backup service; nil without one.
        package var backupAddress: String?
        /// Is called when the server is to open its stores again, as a primary.
        package var onPromotion: @Sendable () -> Void = {}

        package init(name: String, of primary: PrimaryReference, _ dialer: any PrimaryDialer, _ record: SideFile) {
            self.name = name
            self.primary = primary
            self.dialer = dialer
            self.record = record
        }

        var followerOptions: Follower.Options {
            var options = Follower.Options(
                name: name, addresses: primary.addresses, protocolVersion: UInt16(ReplicationMessage.protocolVersion))
            options.mayFollowLogins = mayFollowLogins
            options.memberID = membership?.options.member.id
            return options
        }
    }

    private struct Findings {
        var status: FollowerStatus = FollowerStatus()
        var report: DatabaseReport = DatabaseReport()
        var open: Set<DatabaseID> = []
        /// The databases are open and closed as this says, which is the catalog as of `catalogTransaction`.
        var catalog: Catalog = Catalog()
        var catalogTransaction: TransactionID = .zero
        var catalogTimeline: Timeline = .first
    }

    package let directories: DatabaseDirectories
    package let hosting: DatabaseHosting
    private let setup: Setup
    private let defaultDatabase: Database
    private let connections: PrimaryConnections
    private let loop: FollowerLoop
    private let thread: Mutex<DedicatedThread?> = Mutex(nil)
    private let findings: BriefMutex<Findings> = BriefMutex(Findings())
    private let enforced: BriefMutex<Result<Accounts?, GraphError>> = BriefMutex(.success(nil))
    /// For transactions of `system`, once the databases are as these say.
    private let catalogWaits: BookmarkWaits = BookmarkWaits()
    private let promotion: StandbyPromotion = StandbyPromotion()

    private var registry: DatabaseRegistry { defaultDatabase.context.databases }

    /// Opens the stores that are there, and begins to follow. After a throw nothing is left open.
    package init(
        beside defaultDatabase: Database, _ home: StandbyDatabase, _ setup: Setup, _ directories: DatabaseDirectories,
        _ hosting: DatabaseHosting
    ) throws(GraphError) {
        self.defaultDatabase = defaultDatabase
        self.setup = setup
        self.directories = directories
        self.hosting = hosting
        let site = try StandbySite(beside: defaultDatabase, home, of: setup.primary, directories, hosting)
        connections = PrimaryConnections(toPrimary: setup.dialer, toMembers: setup.membership?.dialer ?? setup.dialer)
        loop = FollowerLoop(setup, site, connections, directories, hosting)
        setup.membership?.onReply { [connections] in connections.submit($0) }
        loop.promote = { [weak self] in self?.beginPromotion(of: $0) }
        loop.publish = { [weak self] status, report, open in
            guard let self else { return }
            // Only the calling thread changes `system`.
            let current = Findings(
                status: status, report: report, open: open, catalog: registry.catalog,
                catalogTransaction: status.databases[.system]?.applied ?? .zero,
                catalogTimeline: (try? registry.administering())?.timeline ?? .first)
            findings.withLock { $0 = current }
            catalogWaits.end(upTo: current.catalogTransaction)
            if let profile = status.primary { setup.primary.note(boltAddress: profile.boltAddress) }
        }
        loop.enforce = { [weak self] accounts in self?.enforced.withLock { $0 = accounts } }
        registry.ofServer = self
        loop.begin()
        thread.withLock { $0 = DedicatedThread(name: "martlet-standby") { [loop] in loop.run() } }
    }

    package func close() {
        stopFollowing(forGood: false)
        promotion.close()
        loop.closeDatabases()
        catalogWaits.close()
        registry.ofServer = nil
    }

    /// Returns when all that has been appended is applied.
    private func stopFollowing(forGood: Bool) {
        thread.withLock { thread in
            guard let running = thread.take() else { return }
            connections.stopEvents()
            running.join()
            if forGood { loop.leave() }
            connections.close()
        }
    }

    // MARK: Status

    package var name: String { setup.name }

    package var backupAddress: String? { setup.backupAddress }

    package var status: FollowerStatus { findings.withLock { $0.status } }

    package var report: DatabaseReport { findings.withLock { $0.report } }

    /// The masters of a standby's databases are at its primary.
    package var masterless: [String] { [] }

    package func isOpen(_ id: DatabaseID) -> Bool { findings.withLock { $0.open.contains(id) } }

    package func complete(_ status: inout DatabaseStatus, of id: DatabaseID) {
        let findings = findings.withLock { $0 }
        if findings.status.isStalled(at: .now) {
            status.isCutOff = true
            status.problem = "this standby stands still: its disk hangs, or it applies a very large transaction"
        }
        if findings.status.isInSwitch {
            status.problem =
                "a switch is under way, and neither side takes writes. If `martlet cluster promote --switch` has ended, repeat it, or add --undo"
        }
        guard id == .default else { return }
        var report = findings.report
        let others = findings.status.databases.filter { $0.key != .default }.sorted { $0.key < $1.key }
        report.problems += others.compactMap { _, database in
            database.problem.map { "\(database.name) does not follow: \($0)" }
        }
        if findings.status.delay.isPaused {
            report.warnings.append("this standby is paused, and its disk fills: martlet cluster resume ends that")
        }
        report.complete(&status)
        setup.membership?.complete(&status)
    }

    package func firstUnusedID(from lowest: DatabaseID) -> DatabaseID { lowest }

    /// No transaction commits here.
    package func settle(_ entries: [DatabaseEntry]) {}

    // MARK: The delay

    /// The users by which clients are served; nil if those are the stores'. Throws `.unavailable`.
    var accountsInForce: Accounts? {
        get throws(GraphError) { try enforced.withLock { $0 }.get() }
    }

    /// Returns once the command is in force and in the status. Its target may not be reached yet.
    package func obey(_ command: Delay.Command) async throws(GraphError) { try await send(.delay(command)) }

    private func send(_ command: StandbyCommand) async throws(GraphError) {
        let failure = await withCheckedContinuation { waiting in
            connections.submit(command) { waiting.resume(returning: $0) }
        }
        if let failure { throw failure }
    }

    // MARK: Bookmarks

    /// Whether the users and the databases are those that the holder of a bookmark has seen. No command waits for a standby, so
    /// a client may name a database before the standby has heard of it.
    func hasCatalog(asOf bookmark: Bookmark) -> Bool {
        let (catalog, transaction) = findings.withLock { ($0.catalog, $0.catalogTransaction) }
        let knowsAll = bookmark.createdDatabases.allSatisfy { $0 < catalog.nextID && catalog[$0]?.state != .creating }
        return knowsAll && bookmark[.system] ?? .zero <= transaction && !hasEarlierHistory(than: bookmark)
    }

    /// Whether `system` has come as far as the bookmark with other transactions. It is going to be copied again.
    private func hasEarlierHistory(than bookmark: Bookmark) -> Bool {
        guard let mark = bookmark.mark(of: .system) else { return false }
        return findings.withLock { mark.transaction <= $0.catalogTransaction && $0.catalogTimeline < mark.timeline }
    }

    /// Returns once they are. Throws `.bookmarkTimeout`.
    func untilCatalog(asOf bookmark: Bookmark) async throws(GraphError) {
        let timeout = defaultDatabase.options.bookmarkTimeout
        let deadline = Instant.now + timeout
        while true {
            let next = findings.withLock { $0.catalogTransaction.next }
            if hasCatalog(asOf: bookmark) { return }
            if hasEarlierHistory(than: bookmark) { throw .earlierHistory }
            let hasChanged = await withCheckedContinuation { waiting in
                catalogWaits.add(next, timeout: deadline.milliseconds(since: .now)) { waiting.resume(returning: $0) }
                // It may have been applied a moment ago.
                catalogWaits.end(upTo: findings.withLock { $0.catalogTransaction })
            }
            guard hasChanged else {
                throw GraphError(
                    .bookmarkTimeout,
                    "the databases and users of the bookmark did not reach this standby within \(timeout): try again or ask its primary"
                )
            }
        }
    }

    // MARK: Members

    /// nil for a standby that is a single server.
    var membership: StandbyMembership? { setup.membership }

    /// Takes a member that is gone out of the standby.
    package func remove(_ member: MemberID) async throws(GraphError) { try await send(.group(.remove(member))) }

    // MARK: Promotion

    /// Makes this standby a primary.
    package func promote(_ occasion: PromotionOccasion) async throws(GraphError) -> [StandbyPromotion.Reached] {
        try StandbyPromotion.requirePossible(beside: defaultDatabase, status)
        let member = setup.membership?.options.member.id
        try await change(try occasion.change(of: status, at: member, in: defaultDatabase.timeline))
        if setup.membership == nil { beginPromotion(of: nil) }
        return try await promotion.outcome()
    }

    /// Step 3 of a ``Succession``.
    package func giveWay(to successor: StandbyID) async throws(GraphError) {
        try registry.catalog.requireAllOnline()
        try await change(.give(to: successor))
        hosting.note(.warning, "this standby has given way to its successor, which may take writes from now on")
    }

    /// See ``SideChange/yield(to:)``.
    package func yield(to timeline: Timeline) async throws(GraphError) {
        if status.succession?.isGiven == false { try await change(.yield(to: timeline)) }
    }

    private func change(_ side: SideChange) async throws(GraphError) {
        guard setup.membership == nil else { return try await send(.group(.side(side))) }
        try await onOwnThread { [record = setup.record] in Result { () throws(GraphError) in try record.apply(side) } }
            .get()
    }

    /// The record on the disk decides: after a crash before it the server starts as a standby, and after it as a primary.
    ///
    /// - Parameter timeline: as the register of a cluster has it. A single server has its record already.
    private func beginPromotion(of timeline: Timeline?) {
        promotion.begin(note: hosting.note, then: setup.onPromotion) { [self] () throws(GraphError) in
            if !setup.record.current.isPromoted { try setup.record.apply(timeline.map(SideChange.begin) ?? .promote) }
            stopFollowing(forGood: true)
            return registry.all.map { StandbyPromotion.Reached($0, status.databases[$0.id]) }
        }
    }
}
