internal import FileSystem
package import GraphModel
package import Standby
package import Storage
internal import Synchronization

/// The primary's side of its standbys, at one member: it serves their links, keeps log for them, and knows their lag.
package final class StandbyService: Sendable {
    /// A standby as this member knows it.
    package struct Standby: Sendable {
        package let name: String
        /// In the databases that this member holds.
        package let lagTransactions: UInt64
        package let lag: Milliseconds
        /// Time since its last report.
        package let silence: Milliseconds
    }

    private struct SupersessionHandler {
        let take: @Sendable (Supersession) -> Void
    }

    private struct Links {
        var byNumber: [Int: SourceLoop] = [:]
        var lastNumber: Int = 0
        /// nil before the databases are open, and after the end.
        var site: MemberSource?
    }

    /// After a crash the file may be so old. That only keeps more log.
    private static let savingInterval: Milliseconds = 10_000
    /// A member of a standby that is away for longer may have to copy the stores from another one.
    private static let memberSilenceMaximum: Milliseconds = 3_600_000
    /// A standby whose connection has broken without a word may have a second one for a while.
    private static let linkCountMaximum: Int = 2 * StandbyRoster.countMaximum

    /// For the options of all stores of the server.
    package let holds: LogHolds
    private let layout: InstallationLayout
    private let note: @Sendable (NoteLevel, String) -> Void
    private let roster: BriefMutex<StandbyRoster>
    /// At a member of a standby: the other members. They are no standbys to an operator, and are not stored.
    private let members: BriefMutex<StandbyRoster> = BriefMutex(StandbyRoster())
    /// Held while the file is written.
    private let saved: Mutex<(roster: StandbyRoster, at: Instant)>
    private let saving: BackgroundJob = BackgroundJob("notes of the standbys' positions")
    private let links: Mutex<Links> = Mutex(Links())
    private let supersessionHandler: Mutex<SupersessionHandler?> = Mutex(nil)

    /// Reads what an earlier run has noted. Call it before the stores are opened.
    package init(
        beside location: String, keeping byteCount: UInt64, note: @escaping @Sendable (NoteLevel, String) -> Void
    ) {
        layout = InstallationLayout(location: location)
        holds = LogHolds(byteCountMaximum: byteCount)
        self.note = note
        var known = StandbyRoster()
        let path = layout.location + StandbyRoster.suffix
        do {
            if POSIXFileSystem().exists(path) {
                known = try StandbyRoster(decoding: try POSIXFileSystem().readAll(path))
            }
        } catch {
            note(.warning, "\(path) cannot be read, so no log is kept for a standby until it reports again: \(error)")
        }
        roster = BriefMutex(known)
        saved = Mutex((known, .now))
        hold(for: known)
    }

    /// - Parameters:
    ///   - asksForLogin: whether this server's clients log in.
    ///   - allowsDatabases: whether it allows CREATE DATABASE without a setting.
    package func serve(_ defaultDatabase: Database, asksForLogin: Bool, allowsDatabases: @escaping @Sendable () -> Bool)
    {
        links.withLock {
            $0.site = MemberSource(defaultDatabase, asksForLogin: asksForLogin, allowsDatabases: allowsDatabases)
        }
    }

    /// Returns when no link reads a store any more.
    package func close() {
        for loop in links.withLock({ exchange(&$0, with: Links()) }).byNumber.values { loop.closeAndWait() }
        save()
    }

    /// - Parameter take: must not block.
    package func onSupersession(_ take: @escaping @Sendable (Supersession) -> Void) {
        supersessionHandler.withLock { $0 = SupersessionHandler(take: take) }
    }

    /// Those that still follow are known again with their next report.
    package func forgetAll() {
        for name in roster.withLock({ $0.entries.keys }) { take(.left(name: name)) }
    }

    // MARK: Links

    /// Begins to serve a new connection. Returns what takes its frames, and nil at its end. Does not block.
    package func accept(_ channel: any LinkChannel) throws(GraphError) -> @Sendable ([UInt8]?) -> Void {
        try links.withLock { links throws(GraphError) in
            guard let site = links.site else {
                throw GraphError(.unavailable, "this server has not opened its databases: try again")
            }
            if site.hasDelay {
                throw GraphError(
                    .invalidRequest, "this standby has a delay, and would pass revocations on late: follow its primary")
            }
            links.lastNumber += 1
            let number = links.lastNumber
            let loop = SourceLoop(channel, site)
            let isStarted =
                links.byNumber.count < Self.linkCountMaximum
                && loop.start(
                    onNews: { [self] in take($0) },
                    onEnd: { [self] in self.links.withLock { $0.byNumber[number] = nil } })
            guard isStarted else {
                throw GraphError(.overloaded, "this server has \(links.byNumber.count) links to standbys already")
            }
            links.byNumber[number] = loop
            return { loop.receive($0) }
        }
    }

    private func take(_ news: LinkSource.News) {
        switch news {
        case .superseded(let supersession): return supersessionHandler.withLock { $0 }?.take(supersession) ?? ()
        case .left(let name), .report(let name, _, _): if StandbyName.isOfMember(name) { return takeOfMember(news) }
        }
        let (before, after) = roster.withLock { roster in
            let before = Set(roster.entries.keys)
            roster.note(news, wallClock: wallClockMilliseconds())
            return (before, roster)
        }
        hold(for: after)
        let names = Set(after.entries.keys)
        for name in names.subtracting(before) {
            note(.info, "the standby \(name) follows this server, which keeps log for it")
        }
        for name in before.subtracting(names) {
            note(.info, "the standby \(name) is forgotten, and no log is kept for it")
        }
        if names != before || saved.withLock({ Instant.now >= $0.at + Self.savingInterval }) { save() }
    }

    private func takeOfMember(_ news: LinkSource.News) {
        let wallClock = wallClockMilliseconds()
        members.withLock { members in
            members.note(news, wallClock: wallClock)
            for (name, entry) in members.entries where entry.silence(wallClock: wallClock) > Self.memberSilenceMaximum {
                members.note(.left(name: name), wallClock: wallClock)
            }
        }
        hold(for: roster.withLock { $0 })
    }

    private func hold(for roster: StandbyRoster) {
        var positions: [String: [TransactionID]] = [:]
        let entries = Array(roster.entries.values) + members.withLock { $0.entries.values }
        for (database, transaction) in entries.flatMap(\.positions) {
            positions[layout.path(of: database), default: []].append(transaction)
        }
        holds.replace(with: positions)
    }

    private func save() {
        saved.withLock { saved in
            let current = roster.withLock { $0 }
            saved.at = .now
            guard current != saved.roster else { return }
            let tell: (String) -> Void = { self.note(.warning, $0) }
            do throws(FileError) {
                try POSIXFileSystem().replace(layout.location + StandbyRoster.suffix, with: current.encode())
                saved.roster = current
                saving.succeeded(tell)
            } catch {
                _ = saving.failed(GraphError(error), tell)
            }
        }
    }

    // MARK: For operators

    /// By name. Does not wait for a disk.
    package func standbys(of databases: DatabaseRegistry) -> [Standby] {
        let entries = roster.withLock { $0.entries }
        if entries.isEmpty { return [] }
        let wallClock = wallClockMilliseconds()
        let applied = databases.all.compactMap { database in
            (try? database.pipeline.readableStore()).map {
                (id: database.id, transaction: $0.applied.transactionID.rawValue)
            }
        }
        return entries.sorted { $0.key < $1.key }.map { name, entry in
            let missing = applied.map { $0.transaction - min($0.transaction, entry.positions[$0.id]?.rawValue ?? 0) }
            return Standby(
                name: name, lagTransactions: missing.reduce(0, &+), lag: entry.lag(wallClock: wallClock),
                silence: entry.silence(wallClock: wallClock))
        }
    }

    /// Keeps no more log for a standby that is gone. One that still runs is back with its next report.
    ///
    /// - Returns: whether this member knew it.
    package func forget(_ name: String) async -> Bool {
        guard roster.withLock({ $0.entries[name] != nil }) else { return false }
        await onOwnThread { [self] in take(.left(name: name)) }
        return true
    }
}
