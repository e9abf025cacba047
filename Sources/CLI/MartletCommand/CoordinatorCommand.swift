internal import ArgumentParser
internal import FileSystem
internal import GraphModel
internal import ServerRuntime

/// `martlet coordinator`: a voter without a database.
struct CoordinatorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "coordinator", abstract: "A coordinator alone: it votes, it holds no data.",
        subcommands: [Console.self, Start.self, Stop.self, Restart.self, Status.self])

    struct Console: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Run in the foreground until TERM or INT.",
            discussion: """
                Needs ha.coordinator and ha.coordinators. Its state lies beside org.neo4j.server.database.location, in a \
                file that ends in .coordinator. Prints one line that begins with "ready " when it votes.
                """)

        @OptionGroup var options: ServerCommand.ConfigurationOptions

        func run() async throws {
            let configuration = try options.load()
            let log = try ProcessLog(configuration)
            defer { log.close() }
            let (file, overrides) = (options.file, options.overrides)
            try await CoordinatorRunner.runUntilSignal(configuration, logger: log.logger("coordinator")) {
                if let configuration = try? ServerCommand.ConfigurationOptions.load(file, overrides) {
                    log.renew(configuration)
                }
            }
        }
    }
}
