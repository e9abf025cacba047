internal import ArgumentParser
internal import Backup
internal import FileSystem
internal import GraphModel
internal import JSON
internal import ServerRuntime
internal import Transport

/// `martlet backup`: a running database into a directory that is a database.
struct BackupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup", abstract: "Copy a running database into a directory, a bucket or a pipe.",
        discussion: """
            The copy is consistent and as of its end; the server goes on reading and writing. -full copies everything, \
            -incremental adds to the backup that is in the directory what was committed since. Until the new backup is \
            whole the one before is untouched. To restore, use the directory as the database's, or martlet restore. Of a \
            cluster name all members: an up-to-date slave is preferred, and the next one is tried when one fails. Exit \
            code 3 when the check finds the graph inconsistent, and 4 when the member hears no master, so that the \
            backup may lack the last writes.
            """)

    @Flag(
        name: .withOneOrTwoDashes("full"),
        help: "Copy everything into an empty or a new directory.")
    var full = false

    @Flag(
        name: .withOneOrTwoDashes("incremental"),
        help: "Add what was committed since the backup in the directory.")
    var incremental = false

    @Flag(
        help:
            "Keep copying the log into a directory of generations, for point-in-time restore. Runs until it is ended."
    )
    var follow = false

    @Option(
        help: ArgumentHelp(
            "With --follow: delete the oldest log files beyond this size; 1M or more.", valueName: "BYTES"))
    var logSize = "16G"

    @Option(help: ArgumentHelp("With --follow: exit with 1 when the log is further behind.", valueName: "SECONDS"))
    var maxLag: Double?

    @Option(
        name: .withOneOrTwoDashes("from"),
        help: ArgumentHelp(
            "single://host[:port] or ha://host[:port],host[:port]; default port \(BackupSource.defaultPort). Left out or \"\(Self.configuredSource)\": the server of --config.",
            valueName: "URI"))
    var from: String?

    @Option(
        help: ArgumentHelp(
            "A server's configuration, for its address, cluster name, and secret or certificate. Other options go first.",
            valueName: "FILE"))
    var config: String?

    private static let configuredSource = "config"

    @Option(
        name: .withOneOrTwoDashes("to"),
        help: ArgumentHelp("Directory of the backup, s3://bucket/path, or - for the standard output.", valueName: "DIR")
    )
    var to: String

    @Option(help: ArgumentHelp("The database to copy; left out: the default one.", valueName: "NAME"))
    var database: String?

    @Flag(help: "Copy every database with the users, each into a directory of its own within the directory.")
    var allDatabases: Bool = false

    @Option(
        name: .withOneOrTwoDashes("cluster"),
        help: ArgumentHelp("ha.cluster_name, where it is not \(BackupTool.defaultClusterName).", valueName: "NAME"))
    var cluster: String?

    @Option(
        help: ArgumentHelp(
            "Make each backup a directory of its own within the directory and keep so many of them.", valueName: "N"))
    var keep: Int?

    @Flag(
        name: .customLong("fallback-full"),
        help: "With -incremental: take a full backup where the log is pruned or the last backup is damaged.")
    var fallbackFull = false

    @Option(
        name: .customLong("max-rate"),
        help: ArgumentHelp("Throughput limit in bytes per second, as 10M; 1M or more.", valueName: "BYTES"))
    var maxRate: String?

    @Flag(help: "Compress the transfer: for slow networks; costs processor time at both ends.")
    var compress = false

    @Flag(
        name: .customLong("no-yield"),
        help: "Do not slow down while the member's processors are busy: its clients' requests take longer then.")
    var noYield = false

    @Option(
        help: ArgumentHelp("With ha.tls=true: the CA certificates of the members, PEM.", valueName: "FILE"))
    var tlsCa: String?

    @Option(help: ArgumentHelp("With ha.tls=true: a client certificate from that CA, PEM.", valueName: "FILE"))
    var tlsCertificate: String?

    @Option(help: ArgumentHelp("The private key of that certificate, PEM.", valueName: "FILE"))
    var tlsKey: String?

    @Option(
        help: ArgumentHelp(
            "Where clients have to log in: a file with the server's secret, as beside its store, in .secret.",
            valueName: "FILE"))
    var secretFile: String?

    @Flag(name: .customLong("no-check"), help: "Do not walk the whole graph at the end.")
    var noCheck = false

    @Option(
        help: ArgumentHelp(
            "Write the result of each run here, for the node exporter's textfile collector.", valueName: "FILE"))
    var metricsFile: String?

    @Flag(help: "Print the result as JSON.")
    var json = false

    @OptionGroup(title: OffsiteArguments.title)
    var offsite: OffsiteArguments

    @Option(
        help: ArgumentHelp(
            "For a bucket or a pipe: where the backup is made, and kept for the next one. (default: ~/.cache/martlet; TMPDIR)",
            valueName: "DIR"))
    var workDir: String?

    func validate() throws {
        if [full, incremental, follow].count(where: \.self) != 1 {
            throw ValidationError("Say either -full or -incremental, or --follow.")
        }
        if from ?? Self.configuredSource == Self.configuredSource, config == nil {
            throw ValidationError("Name the server with --from or --config.")
        }
        if logByteCount < 1 << 20 { throw ValidationError("--log-size \(logSize): expected 1M or more, as 16G") }
        if follow && to == OffsiteOptions.pipe { throw ValidationError("--follow needs a directory or a bucket") }
        if allDatabases && database != nil { throw ValidationError("Say either --database or --all-databases.") }
        if maxLag != nil && !follow { throw ValidationError("--max-lag goes with --follow") }
        if metricsFile != nil && follow { throw ValidationError("--metrics-file goes with -full or -incremental") }
        if fallbackFull && full { throw ValidationError("--fallback-full goes with -incremental") }
        if let keep, !(1...999_999 ~= keep) { throw ValidationError("--keep \(keep): expected 1 to 999999") }
        if let maxRate, Settings.copyRate.parse(maxRate) == nil {
            throw ValidationError("--max-rate \(maxRate): expected \(Settings.copyRate.key.allowed)")
        }
        let files = [tlsCa, tlsCertificate, tlsKey]
        guard files.allSatisfy({ $0 == nil }) || files.allSatisfy({ $0 != nil }) else {
            throw ValidationError("--tls-ca, --tls-certificate and --tls-key go together: name all three")
        }
        if secretFile != nil && tlsCa != nil { throw ValidationError("Name either a secret or certificates.") }
        if let cluster, cluster.isEmpty { throw ValidationError("-cluster: the name is empty") }
    }

    private var logByteCount: UInt64 { Settings.copyRate.parse(logSize) ?? 0 }

    func run() throws {
        let metrics = metricsFile.map(BackupMetrics.init)
        let omittedCount: Int
        do { omittedCount = try backUp() } catch {
            do throws(FileError) { try metrics?.record(exitCode: CommandLineTool.outcome(of: error).exitCode) } catch {
                StandardStream.error.writeLine("martlet: warning: \(error)")
            }
            throw error
        }
        try metrics?.record(exitCode: 0, omittedCount: omittedCount)
    }

    private func toolOptions() throws(GraphError) -> BackupTool.Options {
        let server = try config.map { file throws(GraphError) in try ServerCommand.ConfigurationOptions.load(file, []) }
        var address = from ?? Self.configuredSource
        if address == Self.configuredSource, let server { address = try server.backupSource() }
        var options = BackupTool.Options(
            source: try BackupSource(address), directory: to, kind: full ? .full : .incremental)
        options.offsite = offsite.options
        options.offsite.workDirectory = workDir
        options.keep = keep
        options.fallsBackToFull = fallbackFull
        options.byteCountPerSecond = maxRate.flatMap(Settings.copyRate.parse) ?? 0
        options.compresses = compress
        options.yields = !noYield
        options.clusterName = cluster ?? (options.source.mode == .ha ? server?.clusterNameForBackups : nil)
        options.checksResult = !noCheck
        if let tlsCa, let tlsCertificate, let tlsKey {
            options.security = try TLSClient(
                authorityPath: tlsCa, identity: TLSIdentity(certificatePath: tlsCertificate, keyPath: tlsKey))
        }
        if let secretFile { options.security = try PeerSecurity(secretPath: secretFile).client }
        if options.security == nil { options.security = try server?.securityForBackups() }
        if let database { options.database = try BackupTool.id(ofDatabase: database, options) }
        return options
    }

    /// Returns how many databases it has left out without being told to.
    private func backUp() throws -> Int {
        // A server on this machine goes first.
        if !follow { ThreadPriority.lowerForProcess() }
        let options = try toolOptions()
        if follow {
            try followLog(options)
        } else if allDatabases {
            try backUpAll(options)
        } else {
            return try backUpOne(options)
        }
        return 0
    }

    /// Returns how many databases it has left out without being told to.
    private func backUpOne(_ options: BackupTool.Options) throws -> Int {
        let summary = try Self.make(options)
        var omissions: BackupOmissions?
        do throws(GraphError) { omissions = try BackupOmissions(of: summary, options) } catch {
            StandardStream.error.writeLine(
                "martlet: warning: it is not known whether the server has further databases: \(error.message)")
        }
        let text = ([summary.text] + [omissions?.text].compactMap(\.self)).joined(separator: "; ")
        output.writeLine(json ? Self.json(summary, omissions: omissions) : text)
        let omittedCount = database == nil ? omissions?.databases.count ?? 0 : 0
        if omittedCount > 0 {
            StandardStream.error.writeLine(
                "martlet: warning: this is one of \(omittedCount + 1) databases, without the users. --all-databases copies all, and --database one"
            )
        }
        try judge([summary])
        return omittedCount
    }

    private func followLog(_ options: BackupTool.Options) throws(GraphError) {
        let limits = LogFollower.Limits(byteCount: logByteCount, lagSeconds: maxLag)
        func note(_ line: String) {
            StandardStream.error.writeLine("\(timestampText(wallClockMilliseconds())) \(line)")
        }
        if allDatabases {
            var follower = try InstallationFollower(options, limits, note: note)
            return try follower.run()
        }
        var follower = try LogFollower(options, limits, note: note)
        try follower.run()
    }

    /// Where summaries go.
    private var output: StandardStream { to == OffsiteOptions.pipe ? .error : .output }

    private static func make(_ options: BackupTool.Options) throws(GraphError) -> BackupTool.Summary {
        try BackupDisplay.showing { show throws(GraphError) in try BackupTool.run(options, report: show) }
    }

    private func backUpAll(_ options: BackupTool.Options) throws {
        let outcomes = try InstallationBackup.run(options, make: Self.make) { database, summary in
            let text = "database        \(database.name)\n\(summary.text)\n"
            output.writeLine(json ? Self.json(summary, database: database.name) : text)
        }
        var failures: [GraphError] = []
        for case (let database, .failure(let error)) in outcomes {
            failures.append(GraphError(error.code, "\(database.name): \(error.message)"))
        }
        guard let first = failures.first else { return try judge(outcomes.compactMap { try? $0.result.get() }) }
        let reasons = failures.map(\.message).joined(separator: "; ")
        throw GraphError(first.code, "\(failures.count) of \(outcomes.count) databases have no new backup: \(reasons)")
    }

    /// Throws the exit code for backups that are made, but not to be relied on.
    private func judge(_ summaries: [BackupTool.Summary]) throws {
        if !summaries.allSatisfy(\.isConsistent) { throw ExitStatus.inconsistent }
        if let summary = summaries.first(where: { $0.role == .pending }) {
            StandardStream.error.writeLine(
                "martlet: warning: \(summary.host) hears no master. The backup has all that it serves, but other members may have acknowledged later writes"
            )
            throw ExitStatus.possiblyStale
        }
    }

    private static func json(_ summary: BackupTool.Summary, database: String? = nil, omissions: BackupOmissions? = nil)
        -> String
    {
        var json = JSONWriter(.manual)
        json.beginObject()
        if let database { json.field("database", database) }
        for (key, text) in [
            ("kind", summary.kind.rawValue), ("directory", summary.directory), ("from", summary.host.description),
            ("role", summary.role.description),
            ("store_id", summary.storeID.description),
        ] {
            json.field(key, text)
        }
        for (key, number) in [
            ("last_tx", summary.position.transactionID.rawValue), ("epoch", summary.position.epoch.rawValue),
            ("bytes", summary.byteCount), ("bytes_transferred", summary.transferredByteCount),
            ("bytes_from_earlier_try", summary.adoptedByteCount),
        ] {
            json.field(key, number)
        }
        if let count = summary.transactionCount {
            json.field("transactions", count)
        }
        for (key, number) in [
            ("seconds", summary.seconds), ("copy_seconds", summary.copySeconds),
            ("megabytes_per_second", summary.megabytesPerSecond),
        ] {
            json.field(key, number)
        }
        json.writeCheck(summary.check)
        if let omissions {
            json.field("omitted_databases", omissions.databases.map(\.name))
            json.field("omits_users", omissions.includesUsers)
        }
        json.endObject()
        return json.text
    }
}

extension JSONWriter {
    /// What a check found, as fields of the object that is being written.
    mutating func writeCheck(_ check: BackupTool.Summary.Check?) {
        field("checked", check != nil)
        guard let check else { return }
        field("nodes", check.nodeCount)
        field("relationships", check.relationshipCount)
        field("graph_checksum", check.graphChecksum)
        field("consistent", check.problems.isEmpty)
        field("problems", check.problems)
    }
}
