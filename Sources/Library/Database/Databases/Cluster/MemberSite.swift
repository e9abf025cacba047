internal import Coordination
internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import Replication
internal import Storage

/// The created databases of one member: opens, starts, offers and closes them as a catalog says. Used by one thread at a time.
///
/// | state in the catalog | here |
/// | --- | --- |
/// | creating | takes part in the cluster, and may found the database on an empty store |
/// | online | takes part, and is offered to clients. Without a store it copies its master's |
/// | any other | is closed |
///
/// A database that is allocated to other members is opened only if it has files here, and closed once its engine has left.
///
/// A database that fails is closed and tried again later, as a supervisor would do with a process.
final class HostedDatabases {
    struct Hosted {
        let member: ClusterMember
        let name: String
        let openedAt: Instant = .now
        var startedAt: Instant?
        /// nil until clients can name it.
        var offered: OfferedDatabase?
        var copy: HeldCopy = HeldCopy()
    }

    struct Failure: Sendable {
        let error: GraphError
        let retryAt: Instant
        let count: Int
    }

    /// A member serves four copies at once, and one is left for a backup.
    private static let copyCountMaximum: Int = 3
    /// So many databases may be finding their masters at once. One that another member asks for starts in any case.
    private static let youngCountMaximum: Int = 32
    /// So long a database counts for these limits, unless it rests or has its store before.
    private static let youth: Milliseconds = 2000
    /// After opening stores for so long, it looks at the catalog again.
    private static let openingTime: Milliseconds = 100
    private static let firstRetryPause: Milliseconds = 1000

    private let group: MemberGroup
    private let directories: DatabaseDirectories
    private let hosting: DatabaseHosting
    private let defaultDatabase: Database
    private let reportFailure: @Sendable (DatabaseID, GraphError) -> Void
    private(set) var hosted: [DatabaseID: Hosted] = [:]
    private(set) var failures: [DatabaseID: Failure] = [:]
    /// Closed ones whose copy of a store has not ended yet.
    private var lingering: [DatabaseID: ClusterMember] = [:]
    /// Those that may have a store here, or a place in their registers.
    private var withFiles: Set<DatabaseID>

    /// - Parameter reportFailure: is called on any thread. Pass it on to ``fail(_:_:)``.
    init(
        in group: MemberGroup, _ directories: DatabaseDirectories, _ hosting: DatabaseHosting,
        beside defaultDatabase: Database, reportFailure: @escaping @Sendable (DatabaseID, GraphError) -> Void
    ) throws(GraphError) {
        withFiles = try directories.idsWithFiles().filter {
            directories.holdsStore($0) || directories.hasMemberState($0)
        }
        self.group = group
        self.directories = directories
        self.hosting = hosting
        self.defaultDatabase = defaultDatabase
        self.reportFailure = reportFailure
    }

    /// Whether anything here uses the files of a database.
    func usesFiles(of id: DatabaseID) -> Bool { hosted[id] != nil || lingering[id]?.upkeep.isCopying == true }

    // MARK: Closing

    /// Closes what the catalog does not have running, and sets the access of the rest.
    func closeSurplus(by catalog: Catalog) {
        lingering = lingering.filter { $0.value.upkeep.isCopying }
        failures = failures.filter { catalog[$0.key]?.isRunning == true }
        for (id, open) in hosted {
            if let entry = catalog[id], entry.isRunning, entry.name == open.name {
                open.offered?.database.isAccessReadOnly = hosting.isReadOnly(entry)
            } else {
                close(id, because: GraphError(.unavailable, "the database \"\(open.name)\" was stopped or dropped"))
            }
        }
    }

    /// Closes the databases that have moved to other members, and returns them.
    func closeMoved() -> [DatabaseID] {
        let moved = hosted.filter { _, open in
            open.copy.assignment != nil && open.member.snapshot.withLock { $0.hasLeft }
        }
        for (id, open) in moved {
            close(id, because: GraphError(.unavailable, "the database \"\(open.name)\" has moved: try again"))
            withFiles.remove(id)
        }
        return Array(moved.keys)
    }

    func closeAll(because reason: GraphError) { for id in hosted.keys { close(id, because: reason) } }

    private func close(_ id: DatabaseID, because reason: GraphError) {
        guard let open = hosted.removeValue(forKey: id) else { return }
        open.offered?.withdraw(because: reason)
        group.close(id)
        lingering[id] = open.member
        hosting.note(.info, "\(open.name): the database is closed")
    }

    func fail(_ id: DatabaseID, _ error: GraphError) {
        guard let name = hosted[id]?.name else { return }
        close(id, because: GraphError(.unavailable, "the database \"\(name)\" has failed here: try another member"))
        noteFailure(of: id, named: name, error)
    }

    private func noteFailure(of id: DatabaseID, named name: String, _ error: GraphError) {
        let count = failures[id]?.count ?? 0
        let pause = Self.firstRetryPause.doubled(count, atMost: 6)
        failures[id] = Failure(error: error, retryAt: .now + pause, count: count + 1)
        hosting.note(.error, "\(name): the database is offline here, and is tried again in \(pause): \(error.message)")
    }

    /// Has the databases that have failed tried again at once.
    func forgetFailures() { failures = [:] }

    // MARK: Opening

    /// Opens what the catalog has running. Returns whether it has left some for the next call.
    ///
    /// - Parameters:
    ///   - isFirst: the member has not joined its cluster yet. Then it opens all stores that it has, and no other database.
    ///   - discarded: those whose former files are still being removed.
    func openMissing(by catalog: Catalog, isFirst: Bool, except discarded: Set<DatabaseID>) -> Bool {
        let deadline = Instant.now + Self.openingTime
        let running = catalog.entries.filter { $0.isRunning && concernsThisMember($0) && !discarded.contains($0.id) }
        var copyCount = hosted.values.count(where: isFetchingStore)
        var hasLeftSome = false
        // Clients wait for the new ones.
        for entry in running.filter({ $0.state == .creating }) + running.filter({ $0.state == .online }) {
            if entry.state == .creating { closeForSeed(entry) }
            guard !usesFiles(of: entry.id), failures[entry.id].map({ .now >= $0.retryAt }) ?? true else { continue }
            if entry.state == .online {
                let needsCopy = !directories.holdsStore(entry.id)
                let mayOpen =
                    isFirst ? !needsCopy : .now < deadline && (!needsCopy || copyCount < Self.copyCountMaximum)
                guard mayOpen else {
                    hasLeftSome = true
                    continue
                }
                if needsCopy { copyCount += 1 }
            }
            open(entry)
            if !isFirst { start(entry.id) }
        }
        return hasLeftSome
    }

    private func concernsThisMember(_ entry: DatabaseEntry) -> Bool {
        if entry.allocation?.contains(group.home.id) ?? true || withFiles.contains(entry.id) { return true }
        return entry.state == .creating && !entry.seed.isEmpty && directories.holdsSeed(of: entry.id)
    }

    /// Whether a store is being copied, or a copy is about to begin.
    var isFetchingStores: Bool { hosted.values.contains(where: isFetchingStore) }

    private func isFetchingStore(_ open: Hosted) -> Bool {
        let (hasStore, isCopying) = open.member.snapshot.withLock { ($0.hasStore, $0.isCopying) }
        guard !hasStore, open.member.openStore.withLock({ $0 == nil }) else { return false }
        return isCopying || .now < open.openedAt + Self.youth
    }

    /// A seed has been copied here, so this member is to bring it.
    private func closeForSeed(_ entry: DatabaseEntry) {
        guard !entry.seed.isEmpty, let open = hosted[entry.id], directories.holdsSeed(of: entry.id) else { return }
        guard open.member.snapshot.withLock({ !$0.hasStore && !$0.isCopying }) else { return }
        close(entry.id, because: ClusterMember.closed)
    }

    private func open(_ entry: DatabaseEntry) {
        let (id, name) = (entry.id, entry.name)
        let note: @Sendable (NoteLevel, String) -> Void = { [hosting] in hosting.note($0, "\(name): \($1)") }
        do throws(GraphError) {
            guard !defaultDatabase.context.databases.defaultNames.contains(name) else {
                throw GraphError(
                    .configuration, "initial.dbms.default_database=\(name) has its name: choose a free one")
            }
            if entry.state == .creating { try directories.prepareCreation(of: id, note: note) }
            let member = try group.open(
                id, in: directories, mayBeginEmpty: entry.state == .creating && entry.seed.isEmpty, note: note
            ) { [reportFailure] in reportFailure(id, $0) }
            hosted[id] = Hosted(member: member, name: name)
            withFiles.insert(id)
            follow(entry, group.presences)
        } catch {
            noteFailure(of: id, named: name, error)
        }
    }

    // MARK: Allocations

    /// Tells the engines where their databases should be, and the registry which ones take no requests here.
    func followAllocations(by catalog: Catalog) {
        let presences = group.presences
        for id in hosted.keys { if let entry = catalog[id] { follow(entry, presences) } }
        defaultDatabase.context.databases.passOn(Set(hosted.lazy.filter(\.value.copy.passesOn).map(\.key)))
    }

    /// Whether a copy here is being made, or is to be given up.
    var hasMovingCopies: Bool {
        hosted.values.contains { $0.copy.passesOn || $0.copy.assignment?.allocation.contains(group.home.id) == false }
    }

    private func follow(_ entry: DatabaseEntry, _ presences: [MemberID: Presence]) {
        guard let open = hosted[entry.id] else { return }
        var copy = open.copy
        copy.follow(entry.allocation, now: .now) {
            let (hasWholeStore, syncSet) = open.member.snapshot.withLock {
                ($0.hasStore && !$0.isCopying && $0.hasJoined, $0.syncSet)
            }
            return HeldCopy.Situation(
                ownID: group.home.id, hasWholeStore: hasWholeStore, syncSet: syncSet,
                unready: Set(presences.filter { $0.value.reports[entry.id]?.isServing != true }.keys),
                hasClients: open.offered?.database.engine.running.isEmpty == false, noticeTime: group.options.leaseTime)
        }
        hosted[entry.id]?.copy = copy
        guard copy.assignment != open.copy.assignment else { return }
        open.member.assignment.withLock { $0 = copy.assignment }
        // It may rest.
        if open.startedAt != nil { open.member.enqueue { _, _ in } }
    }

    // MARK: Starting and offering

    private func start(_ id: DatabaseID) {
        guard let member = hosted[id]?.member, group.mayStartOthers else { return }
        hosted[id]?.startedAt = .now
        do throws(GraphError) { try group.start(member) } catch { fail(id, error) }
    }

    /// Lets the databases that are open take part in the cluster. Returns whether some still wait for their turn.
    func startSome() -> Bool {
        let waiting = hosted.filter { $0.value.startedAt == nil }
        if waiting.isEmpty { return false }
        // Too many awake databases keep each other from electing and from resting. So one that takes long counts more, but not
        // for ever: it may have clients, or need members that are down.
        let patience: Milliseconds = 30_000
        let overdueWeight = 3
        let now = Instant.now
        let others = group.home.snapshot.withLock { $0.members }.filter { $0.id != group.home.id }
        let heardCount = others.count { group.lastPresence(of: $0.id).map { now < $0.at + patience } ?? false }
        func weight(of open: Hosted) -> Int {
            guard let startedAt = open.startedAt, now < startedAt + patience else { return 0 }
            let (isResting, hasMaster) = open.member.snapshot.withLock { ($0.isResting, $0.master != nil) }
            if isResting { return 0 }
            if now < startedAt + Self.youth { return 1 }
            let hasClients = open.offered?.database.engine.running.isEmpty == false
            let isOverdue = hasMaster ? heardCount == others.count && !hasClients : heardCount > 0
            return isOverdue ? overdueWeight : 0
        }
        var youngCount = hosted.values.map(weight).reduce(0, +)
        for (id, open) in waiting.sorted(by: { $0.key < $1.key }) {
            guard youngCount < Self.youngCountMaximum || open.member.isAskedFor else { continue }
            start(id)
            youngCount += 1
        }
        return true
    }

    /// Lets clients name the databases that are online, and have started.
    func offerOnline(by catalog: Catalog) {
        for (id, open) in hosted {
            if failures[id] != nil, open.member.snapshot.withLock({ $0.master != nil }) { forgive(id, open) }
            guard open.offered == nil, open.startedAt != nil, let entry = catalog[id], entry.state == .online else {
                continue
            }
            hosted[id]?.offered = OfferedDatabase(open.member, as: entry, beside: defaultDatabase, hosting)
            hosting.note(.info, "\(open.name): the database is online, in \(directories.path(of: id))")
        }
    }

    /// The pauses begin anew after a database has worked for longer than the longest of them.
    private func forgive(_ id: DatabaseID, _ open: Hosted) {
        if .now >= open.openedAt + Self.firstRetryPause.doubled(.max, atMost: 6) { failures[id] = nil }
    }
}

extension DatabaseEntry {
    /// Whether the members of a cluster have it open.
    var isRunning: Bool { id != .default && (state == .creating || state == .online) }
}
