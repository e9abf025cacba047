internal import ArgumentParser
internal import FileSystem
internal import GraphModel
internal import ServerRuntime

/// `martlet server`: one member.
struct ServerCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "server", abstract: "One server: database, HTTP.",
        subcommands: [
            Console.self, Start.self, Stop.self, Restart.self, Status.self, Info.self, Health.self, Config.self,
        ])

    /// Where the configuration comes from.
    struct ConfigurationOptions: ParsableArguments {
        @Option(name: .customLong("config"), help: "Configuration file, key=value lines.")
        var file: String?

        @Option(name: .customLong("set"), help: "key=value; overrides file and environment. May be repeated.")
        var overrides: [String] = []

        /// The same for another call.
        var arguments: [String] { (file.map { ["--config", $0] } ?? []) + overrides.flatMap { ["--set", $0] } }

        func load() throws(GraphError) -> Configuration { try Self.load(file, overrides) }

        static func load(_ file: String?, _ overrides: [String]) throws(GraphError) -> Configuration {
            let pairs = try overrides.map { text throws(GraphError) -> (key: String, value: String) in
                guard let equals = text.firstIndex(of: "="), equals != text.startIndex else {
                    throw GraphError(.configuration, "--set \(text): expected key=value")
                }
                return (String(text[..<equals]), String(text[text.index(after: equals)...]))
            }
            return try Configuration(file: file, environment: processEnvironment(), overrides: pairs)
        }
    }

    struct Console: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Run in the foreground until TERM or INT.",
            discussion: """
                Prints one line that begins with "ready " when it serves. HUP has it read the configuration again and open \
                its log file anew.
                """)

        @OptionGroup var options: ConfigurationOptions

        func run() async throws {
            let configuration = try options.load()
            let log = try ProcessLog(configuration)
            defer { log.close() }
            let (file, overrides) = (options.file, options.overrides)
            let server = Server(configuration, logger: log.logger("server"))
            try await server.runUntilSignal {
                server.readAgain(log) { () throws(GraphError) in try ConfigurationOptions.load(file, overrides) }
            }
        }
    }

    struct Health: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check whether the configured server is healthy.",
            discussion: """
                For supervisors and containers: exit code 0 when it is, also while it waits for a master or copies a store; \
                1 when it is not or does not answer.
                """)

        @OptionGroup var options: ConfigurationOptions

        func run() async throws {
            if options.arguments.isEmpty, let word = try await HealthTool.askServerOfContainer(processEnvironment()) {
                return StandardStream.output.writeLine(word)
            }
            StandardStream.output.writeLine(try await HealthTool.ask(try options.load()))
        }
    }

    struct Config: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Show or document the configuration.")

        @OptionGroup var options: ConfigurationOptions

        @Flag(help: "Every key with its value and where that comes from.")
        var dump = false

        @Flag(help: "The table of all keys, in Markdown.")
        var table = false

        func validate() throws {
            if dump == table { throw ValidationError("Say --dump or --table.") }
        }

        func run() throws {
            if table { return StandardStream.output.writeLine(Configuration.documentation) }
            let configuration = try options.load()
            for warning in configuration.warnings { StandardStream.error.writeLine("martlet: warning: \(warning)") }
            StandardStream.output.writeLine(configuration.dump)
        }
    }
}
