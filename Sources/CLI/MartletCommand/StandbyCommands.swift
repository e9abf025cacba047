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
                Without a flag it is for a disaster, and is refused while the primary answers. What the standby has not got is \
                lost, and the former primary steps down if it comes back. With --switch nothing is lost: the primary stops \
                writing, and follows the standby afterwards. If that is interrupted, repeat it or add --undo. The command \
                returns when the standby takes writes. Clients have to connect again.
                """)

        @Option(help: ArgumentHelp("HTTP address of the standby.", valueName: "host:port"))
        var from: String

        @OptionGroup var trust: TrustOptions

        @Flag(help: "For a rehearsal: leave the former primary alone, so that both take writes.")
        var detach: Bool = false

        @Flag(name: .customLong("switch"), help: "Have the primary and the standby change places.")
        var switches: Bool = false

        @Option(help: ArgumentHelp("With --switch: HTTP address of the primary.", valueName: "host:port"))
        var primary: String?

        @Option(
            help: ArgumentHelp(
                "With --switch: where the primary reaches the standby's backup services; absent: where they say.",
                valueName: "host:port,…"))
        var standbyAt: String?

        @Flag(help: "With --switch: have the primary take writes again after a switch that was interrupted.")
        var undo: Bool = false

        func validate() throws {
            if detach, switches { throw ValidationError("Say either --switch or --detach.") }
            if switches, primary == nil { throw ValidationError("--switch needs --primary.") }
            if !switches, primary != nil || standbyAt != nil || undo {
                throw ValidationError("--primary, --standby-at and --undo go with --switch.")
            }
        }

        func run() async throws {
            let standby = try trust.client(for: from)
            let say: (String) -> Void = { StandardStream.output.writeLine($0) }
            guard let primary else { return try await StandbyTool.promote(detaches: detach, standby, say: say) }
            let former = try trust.client(for: primary)
            if undo { return try await SwitchTool.undo(to: standby, from: former, say: say) }
            let addresses = standbyAt?.split(separator: ",").map(String.init)
            try await SwitchTool.finish(to: standby, from: former, reachingStandbyAt: addresses, say: say)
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
