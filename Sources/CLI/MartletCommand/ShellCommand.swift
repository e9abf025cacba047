internal import ArgumentParser
internal import Backup
internal import BoltClient
internal import FileSystem
internal import GraphModel
internal import ServerRuntime
internal import Shell

/// `martlet shell`. The names with one dash are those of `neo4j-shell`, the letters those of `cypher-shell`.
struct ShellCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shell", abstract: "Run Cypher, and walk the graph with cd and ls.",
        discussion: "Without a command or a file it reads the standard input. Exit code 1 when a statement fails.")

    @Option(
        name: [.short, .long, .customLong("uri")],
        help: "bolt://host:port for one server, neo4j:// for a cluster, with +s or +ssc for TLS. Also NEO4J_URI.")
    var address: String?

    @Option(name: .withOneOrTwoDashes("host"), help: "The server, without --address.")
    var host = "localhost"

    @Option(name: .withOneOrTwoDashes("port"), help: "Its port for Bolt.")
    var port = 7687

    @Option(name: .shortAndLong, help: "Also NEO4J_USERNAME; neo4j by default.")
    var username: String?

    @Option(name: .shortAndLong, help: "Lists of processes show it: prefer NEO4J_PASSWORD, or the prompt.")
    var password: String?

    @Option(name: .customLong("tls-ca"), help: "Use TLS, and trust the CA certificates in this PEM file.")
    var authority: String?

    enum Encryption: String, CaseIterable, ExpressibleByArgument { case `true`, `false`, `default` }

    @Option(help: "true uses TLS also where the address does not ask for it.")
    var encryption = Encryption.default

    @Option(name: .shortAndLong, help: "The database of the session; left out: the user's home database.")
    var database: String?

    @Option(name: .withOneOrTwoDashes("path"), help: "Open or create a store that no server has open.")
    var path: String?

    @Option(name: .withOneOrTwoDashes("config"), help: "Settings for --path.")
    var config: String?

    @Option(
        help: "With backups as --path: read the graph after this transaction, or at this time, from a copy in TMPDIR.")
    var at: String?

    @Flag(name: .withOneOrTwoDashes("readonly"), help: "Refuse all changes.")
    var isReadOnly = false

    @Option(name: .shortAndLong, help: "Run this and exit; && joins commands.")
    var command: String?

    @Argument(help: "The same as --command.")
    var statement: String?

    @Option(name: [.short, .long, .customLong("file", withSingleDash: true)], help: "Run this file and exit.")
    var file: String?

    @Option(name: [.customShort("P"), .long], help: "A parameter: 'name => expression', or a map.")
    var param: [String] = []

    @Option(help: "auto is verbose, a table, on a terminal and plain elsewhere.")
    var format = ResultFormat.auto

    enum Failing: EnumerableFlag { case failFast, failAtEnd }

    @Flag(help: "Whether a script stops at its first error.")
    var failing = Failing.failFast

    @Flag(name: .customLong("prefer-cypher-18"), help: "A statement that is valid in both languages is Cypher 1.8.")
    var prefersCypher18 = false

    @Flag(help: "Never prompt.")
    var nonInteractive = false

    @Option(help: "File for typed lines, or disable; ~/.martlet_history by default.")
    var history: String?
    @OptionGroup var more: CypherShellOptions

    @OptionGroup(title: OffsiteArguments.title)
    var offsite: OffsiteArguments

    @Option(name: .withOneOrTwoDashes("name"), help: .hidden)
    var serviceName: String?

    @Option(name: .withOneOrTwoDashes("pid"), help: .hidden)
    var processID: Int?

    func validate() throws {
        if processID != nil { throw ValidationError("-pid attached to a Java machine: use --address or --path") }
        if path != nil, address != nil { throw ValidationError("name either --path or --address") }
        if config ?? at != nil, path == nil { throw ValidationError("--config and --at need --path") }
        if let at, Moment(at) == nil {
            throw ValidationError("--at \(at): expected a transaction, or a time as 2030-01-31T14:30:00Z")
        }
        if [command, statement, file].count(where: { $0 != nil }) > 1 {
            throw ValidationError("name only one of --command, --file and a statement")
        }
    }

    func run() async throws {
        let environment = processEnvironment()
        let scratch = at != nil || OffsiteOptions.isBucket(path ?? "") ? try ScratchDirectory(for: "shell") : nil
        defer { scratch?.remove() }
        let server = try await openStore(copyingTo: scratch.map { $0.path + "/graph.db" })
        let named = address ?? environment["NEO4J_URI"] ?? environment["NEO4J_ADDRESS"] ?? "\(host):\(port)"
        var options = ShellOptions(
            try server.map { .process($0.connect) }
                ?? Destination(named, authorityPath: authority, requiresTLS: encryption == .true))
        options.prefersCypher18 = prefersCypher18
        options.user = username ?? environment["NEO4J_USERNAME"]
        options.password = password ?? environment["NEO4J_PASSWORD"]
        options.database = database ?? environment["NEO4J_DATABASE"]
        options.isReadOnly = isReadOnly
        options.script = (command ?? statement).map { .text($0) } ?? file.map { .file($0) }
        options.parameters = param
        options.format = format
        options.stopsAtError = failing == .failFast
        options.mayPrompt = !nonInteractive
        if history != "disable" {
            options.historyPath = history ?? environment["HOME"].map { $0 + "/.martlet_history" }
        }
        more.apply(to: &options)
        let hasSucceeded = await runShell(options)
        await server?.close()
        if !hasSucceeded { throw ExitStatus.failure }
    }

    private func openStore(copyingTo copy: String?) async throws -> PrivateServer? {
        guard let path else { return nil }
        if let copy {
            var options = RestoreTool.Options(source: path, target: copy)
            (options.moment, options.checksResult, options.offsite) = (at.flatMap(Moment.init), false, offsite.options)
            _ = try BackupDisplay.showing { show throws(GraphError) in try RestoreTool.run(options, report: show) }
        }
        let overrides =
            ["\(Settings.location.name)=\(absolutePath(copy ?? path))"]
            + (isReadOnly || copy != nil ? ["read_only=true"] : [])
        return try await PrivateServer(try ServerCommand.ConfigurationOptions.load(config, overrides))
    }
}

extension ResultFormat: ExpressibleByArgument {}
