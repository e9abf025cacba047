internal import FileSystem
internal import GraphModel
internal import Reconciliation
internal import Security
internal import Standby
internal import Storage

/// Drives the ``Follower`` of a standby, and carries out what it says. It decides nothing.
///
/// A round takes all events that wait, and appends their entries. The logs of the databases write and apply them side by side.
/// Once they all have, the follower plans. With a delay the entries go into queues, and the round applies those that are due.
final class FollowerLoop: @unchecked Sendable {
    // Safety: one thread at a time uses it. `StandbyDatabases` does before it starts the loop's thread, and after it has joined it.

    private static let idleTime: Milliseconds = 100
    /// Between two steps in removing files.
    private static let upkeepInterval: Milliseconds = 500

    private let site: StandbySite
    private let connections: PrimaryConnections
    private let record: SideFile
    private let directories: DatabaseDirectories
    private let hosting: DatabaseHosting
    private let upkeep: BackgroundJob = BackgroundJob("changes of databases")
    private let delay: DelayDriver
    private var follower: Follower
    /// nil for a standby that is a single server.
    private var group: GroupDriver?
    private var status: FollowerStatus = FollowerStatus()
    private var links: [Int: any LinkConnection] = [:]
    /// Those with entries that may not be applied yet.
    private var appended: Set<DatabaseID> = []
    /// For the commands of this round, once the status shows their effect.
    private var answers: [() -> Void] = []
    private var upkeepAt: Instant = .now
    private var report: DatabaseReport = DatabaseReport()
    /// Whether the file is there by which the server, once promoted, allows CREATE DATABASE as its primary does.
    private var allowsDatabases: Bool = false
    /// Gets the findings of each round.
    var publish: (FollowerStatus, DatabaseReport, _ open: Set<DatabaseID>) -> Void = { _, _, _ in }
    /// Is called in each round once the standby's cluster is promoted.
    var promote: (Timeline?) -> Void = { _ in }
    /// Gets the users by which clients are to be served; nil for those of the stores.
    var enforce: (Result<Accounts?, GraphError>) -> Void = { _ in }

    init(
        _ setup: StandbyDatabases.Setup, _ site: StandbySite, _ connections: PrimaryConnections,
        _ directories: DatabaseDirectories, _ hosting: DatabaseHosting
    ) {
        self.site = site
        self.connections = connections
        record = setup.record
        self.directories = directories
        self.hosting = hosting
        follower = Follower(setup.followerOptions, unproven: record.current.unproven)
        group = setup.membership.map { GroupDriver($0, note: hosting.note) }
        delay = DelayDriver(setup, site, hosting)
        site.willClose = { [queues = delay.entries] id in
            connections.endCopy(of: id)
            queues.close(id)
        }
    }

    /// Opens the databases that the standby has already.
    func begin() {
        reconcile(.databases)
        plan(asOf: .now)
    }

    func run() {
        var mayHaveMoreDue = false
        while let events = connections.events(until: mayHaveMoreDue ? .now : .now + Self.idleTime) {
            // A long round must not make the members look silent.
            let start = Instant.now
            for event in events { handle(event) }
            awaitApplied()
            mayHaveMoreDue = applyDue()
            if Instant.now >= upkeepAt {
                reconcile(.all)
                for database in site.followed { database.pipeline.removeSomeDiscarded() }
                upkeepAt = .now + Self.upkeepInterval
            }
            plan(asOf: start)
            for answer in exchange(&answers, with: []) { answer() }
        }
        group?.stop()
    }

    func leave() {
        withActions { follower.leave(into: &$0) }
        delay.entries.endEmptyQueues()
    }

    func closeDatabases() { site.closeAll() }

    private func handle(_ event: PrimaryConnections.Event) {
        switch event {
        case .connected(let source, let connection):
            links[source] = connection
            follower.connected(to: source)
        case .disconnected(let source, let reason):
            links[source] = nil
            follower.disconnected(from: source, reason: reason)
        case .received(let message, let source, let arrival):
            withActions { follower.receive(message, from: source, now: arrival, into: &$0) }
        case .copyEnded(let id, .success(let end)): follower.copied(id, upTo: end)
        case .copyEnded(let id, .failure(let error)):
            fail(id, GraphError(error.code, "its copy has failed: \(error.message)"))
        case .reply(let reply): group?.receive(reply)
        case .command(.group(let request), let done):
            guard group != nil else { return done(GraphError(.invalidRequest, "this standby is a single server")) }
            group?.request(request, status, done: done)
        case .command(.delay(let command), let done):
            var failure: GraphError?
            awaitApplied()
            do throws(GraphError) { try delay.obey(command, held()) } catch { failure = error }
            answers.append { done(failure) }
        }
    }

    private func plan(asOf now: Instant) {
        // The members send data once they hear that the standby has the users that go with it.
        noteNewest()
        let followed = site.followed
        let held = held()
        follower.choose(group?.sources ?? sourcesOfSingleServer)
        withActions { status = follower.plan(held, now: now, wallClock: hosting.clock(), into: &$0) }
        connections.keep(follower.links)
        status.delay = delay.entries.delay
        let members = group?.plan(status, site.catalog, now: now)
        if let group {
            group.complete(&status)
        } else {
            status.id = record.current.id
            status.succession = record.current.succession
        }
        for (id, _, pipeline) in followed {
            pipeline.publish(status.databases[id]) { members?.complete(&$0, of: id) }
        }
        publish(status, report, site.openIDs)
        noteAllowance()
        if group?.isPromoted == true { promote(group?.promotedTimeline) }
    }

    private var sourcesOfSingleServer: SourceChoice {
        var sources = SourceChoice(.primary)
        sources.mayUndo = record.current.succession?.isGiven == false
        return sources
    }

    private func noteAllowance() {
        guard status.primary?.allowsDatabases == true, !allowsDatabases, let store = site[.default]?.store else {
            return
        }
        // The next round tries again.
        let written: Void? = try? directories.layout.allowDatabases(
            beside: store.storeID, alsoInCluster: group != nil, directories.fileSystem)
        allowsDatabases = written != nil
    }

    private func held() -> [DatabaseID: HeldDatabase] {
        var all: [DatabaseID: HeldDatabase] = [:]
        for (id, name, pipeline) in site.followed {
            var held = pipeline.held(as: name)
            held.isClosedAtPrimary = site.newest?.isOnline(id) == false
            do throws(GraphError) {
                if let store = pipeline.store {
                    try delay.entries.complete(&held, of: id, store, wallClock: hosting.clock())
                }
            } catch {
                held.obstacle = error.message
                held.keepsStore = true
                fail(id, error)
            }
            all[id] = held
        }
        return all
    }

    private func reconcile(_ scope: Reconciler.Scope) {
        noteNewest()
        let outcome = site.reconcile(scope)
        report = outcome.report
        let note: (String) -> Void = { self.hosting.note(.warning, $0) }
        if let error = outcome.error { _ = upkeep.failed(error, note) } else { upkeep.succeeded(note) }
    }

    // MARK: The delay

    /// Puts the users and the databases into force that have arrived, and may wait in a queue.
    private func noteNewest() {
        do throws(GraphError) {
            enforce(.success(try delay.noteNewest()))
        } catch {
            enforce(.failure(GraphError(.unavailable, "this standby cannot read its newest users: \(error.message)")))
            fail(delay.administering, error)
        }
    }

    /// Applies some of the entries that are due, and returns whether there were any.
    private func applyDue() -> Bool {
        noteNewest()
        let wallClock = hosting.clock()
        var hasApplied = false
        for (id, _, _) in site.followed where id != .system && applyDue(of: id, wallClock: wallClock) {
            hasApplied = true
        }
        awaitApplied()
        return applyDue(of: .system, wallClock: wallClock) || hasApplied
    }

    private func applyDue(of id: DatabaseID, wallClock: Int64) -> Bool {
        var hasApplied = false
        on(id) { pipeline throws(GraphError) in
            guard let store = pipeline.store else { return }
            let records = try delay.entries.due(of: id, store, wallClock: wallClock)
            guard !records.isEmpty, pipeline.takesEntries else { return }
            try apply(records, to: id, pipeline)
            hasApplied = true
        }
        return hasApplied
    }

    // MARK: Actions

    private func withActions(_ decide: (inout [FollowerAction]) -> Void) {
        var actions: [FollowerAction] = []
        decide(&actions)
        for action in actions { perform(action) }
    }

    private func perform(_ action: FollowerAction) {
        switch action {
        case .send(let message, let source): links[source]?.send(message.encode())
        case .append(let records, let id):
            on(id) { pipeline throws(GraphError) in
                let isDelayed = try delay.entries.take(records, of: id, try pipeline.readableStore())
                if !isDelayed { return try apply(records, to: id, pipeline) }
                if id == .system { reconcile(.databases) }
            }
        case .copy(let id, let source):
            on(id) { pipeline throws(GraphError) in
                let name = name(of: id)
                connections.beginCopy(
                    of: id, from: source, into: try pipeline.prepareCopy(), among: directories.incomingCopies
                ) {
                    [hosting] in hosting.note(.info, "\(name): \($0)")
                }
            }
        case .install(let id, let keepsFormer):
            on(id) { pipeline throws(GraphError) in try install(id, pipeline, keepsFormer) }
        case .recordUnproven(let ids):
            do throws(GraphError) { try record.change { $0.unproven = ids } } catch {
                hosting.note(.error, error.message)
            }
        case .note(let level, let line): hosting.note(level, line)
        }
    }

    private func apply(_ records: [LogRecord], to id: DatabaseID, _ pipeline: StandbyDatabase) throws(GraphError) {
        if id == .system { return try appendToCatalog(records, pipeline) }
        try pipeline.append(records)
        appended.insert(id)
    }

    /// The primary forgets a database soon after it has destroyed it. Its files go only if the reconciler has seen that end, so it
    /// looks at each state of the catalog.
    private func appendToCatalog(_ records: [LogRecord], _ system: StandbyDatabase) throws(GraphError) {
        for record in records {
            let before = Catalog(of: try system.readableStore())
            try system.append([record])
            try system.awaitApplied()
            guard Catalog(of: try system.readableStore()) != before else { continue }
            // A database that closes has to have what has come before.
            awaitApplied()
            reconcile(.databases)
        }
    }

    private func install(_ id: DatabaseID, _ pipeline: StandbyDatabase, _ keepsFormer: Bool) throws(GraphError) {
        if let aside = try pipeline.installCopy(keepsFormer: keepsFormer) {
            hosting.note(
                .warning, "\(name(of: id)): its former store may have what the primary lacks, and is kept in \(aside)")
        }
        hosting.note(
            .info, "\(name(of: id)): serves its copy, as of \(try pipeline.readableStore().applied.transactionID)")
        withActions { follower.installed(id, into: &$0) }
        if id == .system { reconcile(.databases) }
    }

    private func awaitApplied() {
        for id in exchange(&appended, with: []) {
            on(id) { pipeline throws(GraphError) in try pipeline.awaitApplied() }
        }
    }

    private func on(_ id: DatabaseID, _ work: (StandbyDatabase) throws(GraphError) -> Void) {
        do throws(GraphError) {
            guard let pipeline = site[id] else { throw GraphError(.unavailable, "it was stopped or dropped") }
            try work(pipeline)
        } catch {
            fail(id, error)
        }
    }

    private func fail(_ id: DatabaseID, _ error: GraphError) {
        withActions { follower.failed(id, error, now: .now, into: &$0) }
    }

    private func name(of id: DatabaseID) -> String {
        site.followed.first { $0.id == id }?.name ?? "database \(id.rawValue)"
    }
}
