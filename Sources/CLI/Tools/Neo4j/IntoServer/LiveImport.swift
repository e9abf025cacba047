internal import FileSystem
internal import GraphModel
internal import Neo4jStore
internal import QueryEngine
internal import Security
internal import Storage

/// `martlet import --neo4j … --to`: copies the files of a running Neo4j into a database, follows its log, and finishes.
struct LiveImport {
    private let path: String
    private let options: ServerImportTool.Options
    private let progress: ProgressDisplay
    private let stream: ChangeStream
    private let link: MigrationLink

    init(_ path: String, _ options: ServerImportTool.Options, _ progress: ProgressDisplay) throws(GraphError) {
        self.path = path
        self.options = options
        self.progress = progress
        stream = try Self.openStream(path, options)
        link = try MigrationLink(
            TargetServer(options.target, database: options.targetDatabase, patience: options.patience, progress))
    }

    /// Returns once the migration has ended.
    func follow() throws(GraphError) -> ServerImportReport {
        if try prepare() {
            if options.withUsers { progress.note("note: the users move with --finish --with-users, not before") }
            link.server.patience = nil
            try makeFollower().follow()
        }
        guard link.state?.isUnderWay == false else { throw FirstCopy.takenOver }
        return reportOfEnded
    }

    func finish() throws(GraphError) -> ServerImportReport {
        var report = ServerImportReport()
        // First, so that a fault in them leaves everything as it is.
        let accounts = try withScratch { scratch throws(GraphError) in
            let surroundings = Neo4jSurroundings(of: stream.directory, scratch: scratch, whileRunning: stream.isInUse)
            report.leftBeside = surroundings.otherDatabases + (options.withUsers ? [] : surroundings.omittedUsers)
            return options.withUsers ? try surroundings.accounts(noting: &report.omissions) : []
        }
        if !hasEnded { try requireNoWriters() }
        if try prepare() { report.databases = [try compareAndOpen()] } else { report.notes = reportOfEnded.notes }
        try AccountTransfer(to: link.server).move(accounts, into: &report)
        return report
    }

    // MARK: The copy

    private var hasEnded: Bool { link.state?.isUnderWay == false && link.state?.source == stream.source }

    private var reportOfEnded: ServerImportReport {
        var report = ServerImportReport()
        let phase = link.state?.phase.name ?? ""
        let reached = link.state?.sourceTransactionID ?? 0
        report.notes = [
            "the migration is \(phase), at transaction \(reached) of Neo4j: \(link.server.name) takes writes"
        ]
        return report
    }

    /// Copies the graph unless the database has it. Returns false if its migration from this source has ended.
    private func prepare() throws(GraphError) -> Bool {
        if hasEnded, !options.beginsAgain { return false }
        if let state = link.state, state.isUnderWay {
            guard state.source == stream.source else {
                throw GraphError(
                    .configuration,
                    "\(link.server.name) is being migrated from \(state.source.printable), and \(stream.directory) is \(stream.source): name another database with --to-database"
                )
            }
            if state.phase == .following, !options.beginsAgain { return true }
        }
        let copy = try FirstCopy(into: link, source: stream.source)
        let store = try openStore(whileRunning: true)
        let graph = StoredGraph(store: store, verb: "copying", progress: progress)
        let (counts, _) = try copy.run(graph, upTo: store.replay?.end)
        progress.note(
            "copied \(ProgressDisplay.grouped(counts.nodes)) nodes and \(ProgressDisplay.grouped(counts.relationships)) relationships in \(ProgressDisplay.oneDecimal(progress.seconds)) s"
        )
        return true
    }

    private func makeFollower() -> LogFollower {
        LogFollower(stream, into: link, progress) { () throws(GraphError) in try Self.openStream(path, options) }
    }

    // MARK: The end

    private func compareAndOpen() throws(GraphError) -> ServerImportReport.Database {
        let follower = makeFollower()
        try follower.catchUp()
        let store = try openStore(whileRunning: stream.isInUse)
        let graph = StoredGraph(store: store, verb: "comparing", progress: progress)
        let end = MigrationEnd(link: link, progress: progress)
        var database = ServerImportReport.Database(
            source:
                "\(stream.directory) (\(stream.formatName)), up to transaction \(link.state?.sourceTransactionID ?? 0)",
            target: link.server.name)
        let compared = link.state?.position
        database.counts = try end.requireEqual(to: graph)
        try end.settle(graph.readSchema(), in: &database)
        database.omissions += store.omissionsInValues
        try requireNoWriters()
        try follower.catchUp()
        guard link.state?.position == compared else {
            throw GraphError(.storeLocked, "Neo4j has committed during the comparison: stop it, and repeat")
        }
        try end.openToWriters()
        return database
    }

    /// Throws `.storeLocked` unless Neo4j is stopped, or says that its database is read-only.
    private func requireNoWriters() throws(GraphError) {
        guard stream.isInUse else { return }
        let name = options.database ?? lastPathComponent(of: absolutePath(stream.directory))
        if let running = options.runningSource, try Neo4jServer(running, database: nil).isReadOnly(name) { return }
        let remedy =
            options.runningSource == nil
            ? "stop it, or make it read-only and name its address with --from-bolt"
            : "stop it, or start it with server.databases.default_to_read_only=true"
        throw GraphError(.storeLocked, "--finish: Neo4j runs on \(stream.directory), and may still commit: \(remedy)")
    }

    // MARK: Neo4j's files

    private static func openStream(_ path: String, _ options: ServerImportTool.Options) throws(GraphError)
        -> ChangeStream
    {
        try withScratch { scratch throws(GraphError) in
            try ChangeStream(
                path, database: options.database, scratch: scratch,
                zonedTime: Temporal.dateTime(seconds:nanoseconds:inZone:))
        }
    }

    private func openStore(whileRunning: Bool) throws(GraphError) -> Neo4jStore {
        try withScratch { scratch throws(GraphError) in
            try Neo4jStore(
                stream.directory, database: nil, scratch: scratch, whileRunning: whileRunning,
                zonedTime: Temporal.dateTime(seconds:nanoseconds:inZone:),
                onProgress: { [progress] in progress.update(stage: $0, part: $1, rowCount: nil) })
        }
    }
}

/// Files that `body` has opened there stay readable, and go with the process however it ends.
private func withScratch<R>(_ body: (String) throws(GraphError) -> R) throws(GraphError) -> R {
    let scratch = try translatingErrors(of: ScratchDirectory(for: "import"))
    defer { scratch.remove() }
    return try body(scratch.path + "/neo4j")
}
