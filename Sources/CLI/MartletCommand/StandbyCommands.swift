internal import ArgumentParser
internal import Backup
internal import FileSystem
internal import GraphModel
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

    struct Pause: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Have a standby with a delay apply nothing more.",
            discussion: """
                It goes on receiving transactions and serving reads, and revocations still count at once. A restart does not end \
                the pause.
                """)

        @Option(help: ArgumentHelp("HTTP address of the standby.", valueName: "host:port"))
        var from: String

        @OptionGroup var trust: TrustOptions

        func run() async throws {
            StandardStream.output.writeLine(try await DelayTool.pause(trust.client(for: from)))
        }
    }

    struct Resume: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Have a standby go on with its delay, or apply up to a target.",
            discussion: "With a target it does not wait for the delay, and is paused there. The command returns then.")

        @Option(help: ArgumentHelp("HTTP address of the standby.", valueName: "host:port"))
        var from: String

        @OptionGroup var trust: TrustOptions

        @Option(help: ArgumentHelp("Apply all databases up to this time, as 2030-01-31T14:30:00Z.", valueName: "TIME"))
        var toTime: String?

        @Option(help: ArgumentHelp("Apply one database, and stop after this transaction.", valueName: "N"))
        var toTransaction: UInt64?

        @Option(help: ArgumentHelp("The database of --to-transaction; absent: the default one.", valueName: "NAME"))
        var database: String?

        @Flag(help: "Apply all that it has received.")
        var toEnd: Bool = false

        func validate() throws { _ = try target() }

        private func target() throws -> DelayTool.Target? {
            guard [toTime != nil, toTransaction != nil, toEnd].count(where: \.self) <= 1 else {
                throw ValidationError("Name one of --to-time, --to-transaction and --to-end.")
            }
            if let toTransaction { return .transaction(TransactionID(toTransaction), database: database) }
            guard database == nil else { throw ValidationError("--database goes with --to-transaction.") }
            guard let toTime else { return toEnd ? .end : nil }
            guard case .time(let time)? = Moment(toTime) else {
                throw ValidationError("--to-time \(toTime): expected a time with its offset, as 2030-01-31T14:30:00Z")
            }
            return .time(time)
        }

        func run() async throws {
            let outcome = try await DelayTool.resume(to: target(), trust.client(for: from)) {
                StandardStream.error.writeLine($0)
            }
            StandardStream.output.writeLine(outcome)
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
