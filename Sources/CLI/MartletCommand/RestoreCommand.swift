internal import ArgumentParser
internal import Backup
internal import FileSystem
internal import GraphModel
internal import JSON
internal import ServerRuntime

/// `martlet restore`: a backup to where a server has its store.
struct RestoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "Restore a backup to a stopped database, also to a point in time.",
        discussion: """
            Copies the backup, verifies every checksum, walks the whole graph, and only then gives the copy its place; \
            the backup stays as it is. Of a directory with generations (martlet backup --keep) the latest is taken, with the log that \
            --follow has kept since. Exit \
            code 3 when the graph is inconsistent; then nothing is restored.
            """)

    @Option(
        name: .withOneOrTwoDashes("from"),
        help: ArgumentHelp("Directory of the backup, s3://bucket/path, or - for the standard input.", valueName: "DIR"))
    var from: String

    @Option(
        name: .withOneOrTwoDashes("to"),
        help: ArgumentHelp("org.neo4j.server.database.location of the server.", valueName: "DIR"))
    var to: String

    @Flag(help: "Restore what martlet backup --all-databases has made: every database, with the users.")
    var allDatabases: Bool = false

    @Flag(help: "Set aside what is there, under a name with the time; without this the target must be empty.")
    var force = false

    @Option(help: ArgumentHelp("Stop after this transaction.", valueName: "N"))
    var toTransaction: UInt64?

    @Option(
        help: ArgumentHelp(
            "Stop at this time: YYYY-MM-DDThh:mm:ss, then Z or an offset such as +01:00.", valueName: "TIME"))
    var toTime: String?

    @Flag(name: .customLong("no-check"), help: "Do not walk the whole graph.")
    var noCheck = false

    @Flag(help: "Print the result as JSON.")
    var json = false

    @OptionGroup(title: OffsiteArguments.title)
    var offsite: OffsiteArguments

    func validate() throws {
        if allDatabases, toTransaction != nil {
            throw ValidationError("Each database counts its own transactions: name a time for --all-databases.")
        }
        guard let toTime else { return }
        guard toTransaction == nil else { throw ValidationError("Name either a transaction or a time.") }
        guard case .time? = Moment(toTime) else {
            throw ValidationError("--to-time \(toTime): expected a time with its offset, as 2030-01-31T14:30:00Z")
        }
    }

    func run() throws {
        var options = RestoreTool.Options(source: from, target: to)
        options.offsite = offsite.options
        options.replaces = force
        options.moment = toTransaction.map { .transaction(TransactionID($0)) } ?? toTime.flatMap(Moment.init)
        options.checksResult = !noCheck
        options.restoresInstallation = true
        if allDatabases { return try restoreAll(options) }
        let summary = try Self.restore(options)
        if summary.lacksUsers {
            StandardStream.error.writeLine(
                "martlet: warning: this store is without the users and the other databases of its server. --all-databases restores them, if they were backed up"
            )
        }
        adviseOnFounding(after: summary)
        StandardStream.output.writeLine(json ? Self.json(summary) : summary.text)
        if !summary.isConsistent { throw ExitStatus.inconsistent }
    }

    /// Only the coordinators within members of this release make an empty member wait for the restored one.
    private func adviseOnFounding(after summary: RestoreTool.Summary) {
        guard summary.isConsistent, summary.position.epoch > .zero else { return }
        let key = Settings.mayFound.name
        StandardStream.error.writeLine(
            "martlet: note: to found a cluster on this store, keep the empty members from founding one first. That is needed unless this member hosts a coordinator, and all coordinators are of 0.5.0 or later: set \(key)=false on the others, and remove it once martlet cluster status shows a master"
        )
    }

    private func restoreAll(_ options: RestoreTool.Options) throws(GraphError) {
        let outcome = try InstallationRestore.run(options, restore: Self.restore) { unpack throws(GraphError) in
            try BackupDisplay.showing { show throws(GraphError) in try unpack(show) }
        }
        if let ofDefault = outcome.summaries.last { adviseOnFounding(after: ofDefault) }
        for summary in outcome.summaries {
            StandardStream.output.writeLine(json ? Self.json(summary) : summary.text + "\n")
        }
        guard let first = outcome.omissions.first else { return }
        let reasons = outcome.omissions.map(\.message).joined(separator: "; ")
        throw GraphError(first.code, "the others are restored, but these databases will be offline: \(reasons)")
    }

    private static func restore(_ options: RestoreTool.Options) throws(GraphError) -> RestoreTool.Summary {
        try BackupDisplay.showing { show throws(GraphError) in try RestoreTool.run(options, report: show) }
    }

    private static func json(_ summary: RestoreTool.Summary) -> String {
        var json = JSONWriter(.manual)
        json.beginObject()
        for (key, text) in [
            ("directory", summary.target), ("from", summary.source), ("store_id", summary.storeID.description),
        ] {
            json.field(key, text)
        }
        json.field("restored", summary.isConsistent)
        for (key, number) in [
            ("last_tx", summary.position.transactionID.rawValue), ("epoch", summary.position.epoch.rawValue),
            ("bytes", summary.byteCount),
        ] {
            json.field(key, number)
        }
        json.field("seconds", summary.seconds)
        json.key("set_aside")
        json.beginList()
        for (_, path) in summary.setAside { json.string(path) }
        json.endList()
        json.writeCheck(summary.check)
        json.endObject()
        return json.text
    }
}
