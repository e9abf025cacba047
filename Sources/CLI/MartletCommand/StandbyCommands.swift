internal import ArgumentParser
internal import FileSystem
internal import Tools

extension ClusterCommand {
    struct Promote: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Make a standby a primary.",
            discussion: """
                What the standby has not got is lost to it, and it cannot follow again without a new copy. It says how far each \
                database had come, and returns when the server takes writes. Its clients have to connect again.
                """)

        @Option(help: ArgumentHelp("HTTP address of the standby.", valueName: "host:port"))
        var from: String

        @OptionGroup var trust: TrustOptions

        @Flag(help: "Leave the former primary as it is: if it runs, it goes on taking writes. Required.")
        var detach: Bool = false

        func validate() throws {
            guard detach else {
                throw ValidationError("a promotion does not stop the former primary: accept that with --detach")
            }
        }

        func run() async throws {
            try await StandbyTool.detach(trust.client(for: from)) { StandardStream.output.writeLine($0) }
        }
    }

    struct ForgetStandby: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "forget-standby", abstract: "Have a primary keep no more log for a standby that is gone.",
            discussion: "A standby that still runs is back at once.")

        @Argument(help: "Its name, as martlet cluster status shows it.")
        var name: String

        @OptionGroup var cluster: ClusterOptions

        func run() async throws {
            for warning in try await StandbyTool.forget(name, cluster.client()) {
                StandardStream.error.writeLine("martlet: warning: \(warning)")
            }
            StandardStream.output.writeLine("the standby \(name) is forgotten")
        }
    }
}
