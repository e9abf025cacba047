internal import ArgumentParser
internal import BoltClient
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

    var isGiven: Bool { path ?? address != nil }

    func validate() throws {
        if path != nil, address != nil { throw ValidationError("name either --neo4j or --from-bolt") }
        if settings != nil, path == nil { throw ValidationError("--neo4j-settings goes with --neo4j") }
    }

    func run(into directory: String, memory: String, caPath: String?, asJSON: Bool) throws {
        let environment = processEnvironment()
        // Not `try a ?? .b(c())`: Swift 6.3 overlooks a throwing call in that place, and the error then crashes.
        let source: Neo4jImportTool.Source =
            if let path { .files(path) } else {
                .server(
                    try Destination(address ?? "", authorityPath: caPath), user: environment["NEO4J_USERNAME"],
                    password: environment["NEO4J_PASSWORD"])
            }
        var options = Neo4jImportTool.Options(source, into: directory)
        (options.database, options.memory) = (database, memory)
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
        if !report.isComplete { throw ExitStatus.inconsistent }
    }
}
