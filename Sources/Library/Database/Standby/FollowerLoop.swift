internal import FileSystem
internal import GraphModel
internal import Reconciliation
internal import Standby
internal import Storage

/// Drives the ``Follower`` of a standby, and carries out what it says. It decides nothing.
///
/// A round takes all events that wait, and appends their entries. The logs of the databases write and apply them side by side.
/// Once they all have, the follower plans.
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
    private var follower: Follower
    private var links: [Int: any LinkConnection] = [:]
    /// Those with entries that may not be applied yet.
    private var appended: Set<DatabaseID> = []
    private var upkeepAt: Instant = .now
    private var report: DatabaseReport = DatabaseReport()
    /// Whether the file is there by which the server, once promoted, allows CREATE DATABASE as its primary does.
    private var allowsDatabases: Bool = false
    /// Gets the findings of each round.
    var publish: (FollowerStatus, DatabaseReport, _ open: Set<DatabaseID>) -> Void = { _, _, _ in }

    init(
        _ options: Follower.Options, _ site: StandbySite, _ connections: PrimaryConnections, _ record: SideFile,
        _ directories: DatabaseDirectories, _ hosting: DatabaseHosting
    ) {
        self.site = site
        self.connections = connections
        self.record = record
        self.directories = directories
        self.hosting = hosting
        follower = Follower(options, unproven: record.current.unproven)
        site.endCopy = { connections.endCopy(of: $0) }
    }

    /// Opens the databases that the standby has already.
    func begin() {
        reconcile(.databases)
        plan(asOf: .now)
    }

    func run() {
        while let events = connections.events(until: .now + Self.idleTime) {
            // A long round must not make the members look silent.
            let start = Instant.now
            for event in events { handle(event) }
            awaitApplied()
            if Instant.now >= upkeepAt {
                reconcile(.all)
                for database in site.followed { database.pipeline.removeSomeDiscarded() }
                upkeepAt = .now + Self.upkeepInterval
            }
            plan(asOf: start)
        }
    }

    func leave() { withActions { follower.leave(into: &$0) } }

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
        }
    }

    private func plan(asOf now: Instant) {
        let followed = site.followed
        let held = Dictionary(uniqueKeysWithValues: followed.map { ($0.id, $0.pipeline.held(as: $0.name)) })
        var status = FollowerStatus()
        withActions { status = follower.plan(held, now: now, wallClock: hosting.clock(), into: &$0) }
        for database in followed { database.pipeline.publish(status.databases[database.id]) }
        publish(status, report, site.openIDs)
        if status.primary?.allowsDatabases == true, !allowsDatabases, let store = site[.default]?.store {
            // The next round tries again.
            let written: Void? = try? directories.layout.allowDatabases(
                beside: store.storeID, alsoInCluster: false, directories.fileSystem)
            allowsDatabases = written != nil
        }
    }

    private func reconcile(_ scope: Reconciler.Scope) {
        let outcome = site.reconcile(scope)
        report = outcome.report
        let note: (String) -> Void = { self.hosting.note(.warning, $0) }
        if let error = outcome.error { _ = upkeep.failed(error, note) } else { upkeep.succeeded(note) }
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
                if id == .system { return try appendToCatalog(records, pipeline) }
                try pipeline.append(records)
                appended.insert(id)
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
