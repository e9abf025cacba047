internal import ArgumentParser
internal import FileSystem
internal import GraphModel
internal import ServerRuntime
internal import Tools

extension Daemon {
    /// `martlet server console` in the background, with the same options.
    static func server(_ options: ServerCommand.ConfigurationOptions) throws(GraphError) -> Daemon {
        try make("server", options, dataSuffix: "", logName: "martlet.log")
    }

    /// `martlet coordinator console` in the background.
    static func coordinator(_ options: ServerCommand.ConfigurationOptions) throws(GraphError) -> Daemon {
        try make("coordinator", options, dataSuffix: ".coordinator", logName: "coordinator.log")
    }

    private static func make(
        _ kind: String, _ options: ServerCommand.ConfigurationOptions, dataSuffix: String, logName: String
    ) throws(GraphError) -> Daemon {
        let configuration = try options.load()
        var arguments = [kind, "console"] + options.arguments
        // A log that goes to standard output would never make way for a new file.
        let named = configuration.path(Settings.logFile)
        let logPath = named ?? absolutePath("\(configuration.logDirectory)/\(logName)")
        if named == nil { arguments += ["--set", "\(Settings.logFile.name)=\(logPath)"] }
        return Daemon(
            kind: kind, arguments: arguments, dataPath: configuration.path(Settings.location) + dataSuffix,
            logPath: logPath)
    }

    /// Starts it unless it runs, and says so.
    func startAndTell() throws(GraphError) {
        if let process { return StandardStream.output.writeLine("runs already: process \(process.processID)") }
        let process = try start()
        StandardStream.output.writeLine("started: process \(process.processID), log \(logPath)")
    }

    /// Stops it if it runs, and says so.
    func stopAndTell(_ options: ServerCommand.ConfigurationOptions) throws(GraphError) {
        let wasRunning = try stop(limit: try options.load().stopTimeMaximum)
        StandardStream.output.writeLine(wasRunning ? "stopped" : "did not run")
    }
}

extension ServerCommand {
    struct Start: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Run in the background.",
            discussion: """
                Returns once the server listens, or says why it does not. Its process id stands beside the store, in a file that \
                ends in .pid, and its output in the directory log there. A systemd service does not need this.
                """)

        @OptionGroup var options: ConfigurationOptions

        func run() throws { try Daemon.server(options).startAndTell() }
    }

    /// What the server at the configured address says of itself; nil when none answers.
    private static func health(_ options: ConfigurationOptions) async -> String? {
        do throws(GraphError) { return try await HealthTool.ask(try options.load()) } catch {
            return error.code == .unavailable ? error.message : nil
        }
    }

    private static let startedElsewhere = "runs, but \"martlet server start\" has not started it"

    struct Stop: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Gracefully shut down the server that start has started.",
            discussion: "A master hands over, and requests under way may finish.")

        @OptionGroup var options: ConfigurationOptions

        func run() async throws {
            let daemon = try Daemon.server(options)
            if daemon.process == nil, await health(options) != nil {
                throw GraphError(
                    .unavailable, "the server \(startedElsewhere): stop it with Ctrl-C, SIGTERM or systemctl")
            }
            try daemon.stopAndTell(options)
        }
    }

    struct Restart: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Stop and start.")

        @OptionGroup var options: ConfigurationOptions

        func run() async throws {
            let daemon = try Daemon.server(options)
            if daemon.process == nil, await health(options) != nil {
                throw GraphError(.unavailable, "the server \(startedElsewhere): restart its container or its service")
            }
            try daemon.stopAndTell(options)
            try daemon.startAndTell()
        }
    }

    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Say whether the server runs.",
            discussion: "Exit code 0 when it does, however it was started, and 1 when it does not.")

        @OptionGroup var options: ConfigurationOptions

        func run() async throws {
            let daemon = try Daemon.server(options)
            let health = await ServerCommand.health(options)
            if let process = daemon.process {
                StandardStream.output.writeLine("runs: process \(process.processID), \(health ?? "does not answer")")
            } else if let health {
                StandardStream.output.writeLine("\(startedElsewhere): \(health)")
            } else {
                StandardStream.output.writeLine("does not run")
                throw ExitStatus.failure
            }
        }
    }

    struct Info: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Show the program, its files and its settings.")

        @OptionGroup var options: ConfigurationOptions

        func run() throws {
            let configuration = try options.load()
            let daemon = try Daemon.server(options)
            for (name, value) in [
                ("program", executablePath()), ("version", martletBuild), ("home", configuration.baseDirectory),
                ("store", configuration.path(Settings.location)), ("log", daemon.logPath),
            ] {
                StandardStream.output.writeLine(name + String(repeating: " ", count: 9 - name.count) + value)
            }
            StandardStream.output.writeLine("\n" + configuration.dump)
        }
    }
}

extension CoordinatorCommand {
    struct Start: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Run in the background.",
            discussion: "Returns once the coordinator listens, or says why it does not.")

        @OptionGroup var options: ServerCommand.ConfigurationOptions

        func run() throws { try Daemon.coordinator(options).startAndTell() }
    }

    struct Stop: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Stop the coordinator that start has started.")

        @OptionGroup var options: ServerCommand.ConfigurationOptions

        func run() throws { try Daemon.coordinator(options).stopAndTell(options) }
    }

    struct Restart: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Stop and start.")

        @OptionGroup var options: ServerCommand.ConfigurationOptions

        func run() throws {
            let daemon = try Daemon.coordinator(options)
            try daemon.stopAndTell(options)
            try daemon.startAndTell()
        }
    }

    struct Status: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Say whether the coordinator that start has started runs.",
            discussion: "Exit code 0 when it does, and 1 when it does not.")

        @OptionGroup var options: ServerCommand.ConfigurationOptions

        func run() throws {
            guard let process = try Daemon.coordinator(options).process else {
                StandardStream.output.writeLine("does not run")
                throw ExitStatus.failure
            }
            StandardStream.output.writeLine("runs: process \(process.processID)")
        }
    }
}
