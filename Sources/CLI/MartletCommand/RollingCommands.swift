internal import ArgumentParser
internal import FileSystem
internal import Tools

extension ClusterCommand {
    struct RollingRestartCommand: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "rolling-restart",
            abstract: "Restart or upgrade one member after the other, while clients go on.",
            discussion: """
                It drains a member, runs your command, and waits until a new process counts in every database. It stops at the \
                first failure. After a failure or an interruption, run it again on the same machine.
                """)

        @Option(
            name: .customLong("run"),
            help: ArgumentHelp(
                "A shell command that restarts the member in $MEMBER_ID, on $MEMBER_HOST. It must start one that is down, too.",
                valueName: "COMMAND"))
        var command: String
        @Option(
            help: ArgumentHelp(
                "The release or commit that each member must have afterwards. Those that have it are passed over.",
                valueName: "VERSION"))
        var expectVersion: String?
        @Option(help: ArgumentHelp("How long each member may take.", valueName: "SECONDS"))
        var timeout: UInt32 = 600
        @Option(
            help: ArgumentHelp("How long a drained member goes on, until drivers have left it.", valueName: "SECONDS"))
        var drainTime: UInt32 = 10
        @Flag(help: "Go on although a database takes no writes while its only voter restarts.")
        var acceptDowntime: Bool = false
        @Flag(help: "Check the cluster and print the order, but change nothing.")
        var dryRun: Bool = false
        @OptionGroup var cluster: ClusterOptions

        func validate() throws {
            if drainTime >= timeout { throw ValidationError("--timeout must be longer than --drain-time") }
        }

        func run() async throws {
            var options = RollingRestart.Options(command: command)
            options.expectedVersion = expectVersion
            options.timeout = .seconds(timeout)
            options.drainTime = .seconds(drainTime)
            options.acceptsDowntime = acceptDowntime
            options.isDryRun = dryRun
            try await RollingRestart.run(options, cluster.client()) { StandardStream.output.writeLine($0) }
        }
    }

    struct Retire: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Move all databases off members that are to leave for good.",
            discussion: "Then stop the members, and repeat it with --remove. It changes no coordinator.")

        @Argument(help: "Their ha.server_id.")
        var members: [Int64]
        @Flag(help: "Wait until they have stopped, and take them out of the cluster.")
        var remove: Bool = false
        @Option(help: ArgumentHelp("How long it may take.", valueName: "SECONDS"))
        var timeout: UInt32 = 3600
        @OptionGroup var cluster: ClusterOptions

        func run() async throws {
            let tool = RetirementTool(members, try cluster.client(), timeout: .seconds(timeout)) {
                StandardStream.output.writeLine($0)
            }
            if remove { try await tool.remove() } else { try await tool.moveDatabases() }
        }
    }
}
