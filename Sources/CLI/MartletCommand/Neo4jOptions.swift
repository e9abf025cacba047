internal import ArgumentParser
internal import FileSystem
internal import GraphModel
internal import ServerRuntime
internal import Tools

/// The options of `martlet import` that take over a Neo4j database.
struct Neo4jOptions: ParsableArguments {
    @Option(
        name: .customLong("neo4j"),
        help: ArgumentHelp("A store's directory, Neo4j's home or its directory data, or a dump.", valueName: "PATH"))
    var path: String?

    @Option(
        name: .customLong("neo4j-settings"),
        help: ArgumentHelp("With --neo4j: neo4j.properties, for the keys of automatic indexes.", valueName: "FILE"))
    var settings: String?

    @Flag(
        name: .customLong("while-running"),
        help: "With --neo4j: read the files of a running Neo4j 5.26 or 2026.08, as they are at one moment.")
    var whileRunning: Bool = false

    @Option(
        name: .customLong("from-bolt"),
        help: ArgumentHelp(
            "bolt://host:port or neo4j://host:port, with +s or +ssc for TLS. NEO4J_USERNAME and NEO4J_PASSWORD name the user.",
            valueName: "URI"))
    var address: String?

    @Option(
        help: ArgumentHelp(
            "Which database, where Neo4j has several; also that of --upsert and --compare. (default: neo4j)",
            valueName: "NAME"))
    var database: String?

    @Flag(
        name: .customLong("with-users"),
        help:
            "With --neo4j: take the users along, with their passwords. With --from-bolt and --to: roles, privileges and users."
    )
    var withUsers: Bool = false

    @Option(
        name: .customLong("to"),
        help: ArgumentHelp(
            "Import into an empty database of this Martlet server or cluster. MARTLET_USERNAME and MARTLET_PASSWORD name the user; else those of NEO4J_.",
            valueName: "URI[,…]"))
    var target: String?

    @Option(
        name: .customLong("to-database"),
        help: ArgumentHelp("With --to: that database. (default: the user's home database)", valueName: "NAME"))
    var targetDatabase: String?

    @Flag(help: "With --neo4j and --to: copy a running Neo4j 5.26 or 2026.08, and then apply each of its transactions.")
    var follow: Bool = false

    @Flag(
        help:
            "With --neo4j and --to: once Neo4j is stopped, apply the rest, compare both sides, and open the database to writers. A Neo4j that is read-only instead is asked at --from-bolt."
    )
    var finish: Bool = false

    @Flag(
        name: .customLong("begin-again"),
        help: "With --to: delete what an unfinished import has brought, and copy anew.")
    var beginsAgain: Bool = false

    @Flag(name: .customLong("all-databases"), help: "With --from-bolt and --to: every database, under its own name.")
    var allDatabases: Bool = false

    var isGiven: Bool { path ?? address != nil }

    func validate() throws {
        let isLive = follow || finish
        let hasTarget = target != nil
        let faults: KeyValuePairs<String, Bool> = [
            "name either --neo4j or --from-bolt": path != nil && address != nil && !finish,
            "--neo4j-settings goes with --neo4j and --into": settings != nil && (path == nil || hasTarget),
            "--while-running goes with --neo4j": whileRunning && path == nil,
            "--follow and --finish go with --neo4j and --to": isLive && (path == nil || !hasTarget),
            "--to goes with --follow, --finish or --from-bolt": hasTarget && !isLive && address == nil,
            "--to-database and --begin-again go with --to": (targetDatabase != nil || beginsAgain) && !hasTarget,
            "--all-databases goes with --from-bolt and --to": allDatabases && (path != nil || !hasTarget),
            "--all-databases goes without --database and --to-database": allDatabases
                && database ?? targetDatabase != nil,
            "--with-users goes with --neo4j, or with --from-bolt and --to": withUsers && path == nil && !hasTarget,
        ]
        if let fault = faults.first(where: \.value) { throw ValidationError(fault.key) }
    }

    /// - Parameter prefixes: of the variables that name the user; the first with a password counts.
    private static func login(at address: String, caPath: String?, _ prefixes: [String]) throws -> BoltLogin {
        let environment = processEnvironment()
        let prefix = prefixes.first { environment[$0 + "PASSWORD"] != nil } ?? prefixes[0]
        return try BoltLogin(
            address, authorityPath: caPath, user: environment[prefix + "USERNAME"],
            password: environment[prefix + "PASSWORD"])
    }

    func run(to target: String, patience: Milliseconds, caPath: String?, asJSON: Bool) throws {
        var options = ServerImportTool.Options(to: try Self.login(at: target, caPath: caPath, ["MARTLET_", "NEO4J_"]))
        options.database = database
        options.targetDatabase = targetDatabase
        options.withUsers = withUsers
        options.withAllDatabases = allDatabases
        options.beginsAgain = beginsAgain
        options.patience = patience
        if let address { options.runningSource = try Self.login(at: address, caPath: caPath, ["NEO4J_"]) }
        let task: ServerImportTool.Task =
            if let path { finish ? .finish(path) : .follow(path) } else {
                .copy(try Self.login(at: address ?? "", caPath: caPath, ["NEO4J_"]))
            }
        let report = try ServerImportTool.run(task, options, progress: ProgressDisplay())
        StandardStream.output.writeLine(asJSON ? report.json : report.text)
        if !report.isComplete { throw ExitStatus.inconsistent }
    }

    /// Returns false if something was left out.
    func run(into directory: String, memory: String, caPath: String?, asJSON: Bool) throws -> Bool {
        // Not `try a ?? .b(c())`: Swift 6.3 overlooks a throwing call in that place, and the error then crashes.
        let source: Neo4jImportTool.Source =
            if let path { .files(path) } else { .server(try Self.login(at: address ?? "", caPath: caPath, ["NEO4J_"])) }
        var options = Neo4jImportTool.Options(source, into: directory)
        (options.database, options.memory) = (database, memory)
        options.whileRunning = whileRunning
        options.withUsers = withUsers
        if let settings {
            let file = try Configuration(file: settings, environment: [:], overrides: [])
            func index(_ isOn: OptionalSetting<Bool>, _ keys: OptionalSetting<[String]>)
                -> Neo4jImportTool.AutomaticIndex
            {
                .init(isEnabled: file.value(isOn) ?? false, keys: file.value(keys) ?? [])
            }
            options.automaticIndexes = (
                index(Settings.nodeAutoIndexing, Settings.nodeKeys),
                index(Settings.relationshipAutoIndexing, Settings.relationshipKeys)
            )
        }
        let report = try Neo4jImportTool.run(options, progress: ProgressDisplay())
        StandardStream.output.writeLine(asJSON ? report.json : report.text)
        return report.isComplete
    }
}
