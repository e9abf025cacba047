internal import ArgumentParser
internal import FileSystem
internal import GraphModel
internal import ServerRuntime
internal import Tools

/// `martlet cluster`: a cluster on this machine, and looking after one.
struct ClusterCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster", abstract: "Try a cluster on this machine; look after a running one.",
        subcommands: [
            Run.self, Stop.self, Status.self, SwitchMaster.self, RemoveMember.self, Checksums.self, Branches.self,
            AcceptLoss.self, TakeOver.self, UpgradeCheck.self, AddCoordinator.self, RemoveCoordinator.self, Drain.self,
            ReadOnly.self, RollingRestartCommand.self, Retire.self, Promote.self, Pause.self, Resume.self,
            ForgetStandby.self,
        ])

    struct Run: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Start a whole cluster on this machine.",
            discussion: """
                Each member is a process with a directory of its own. With HAProxy installed there is one address for \
                writes and one for reads. Without --detach it runs until TERM or INT and stops its members then.
                """)

        @Option(help: "Number of members, 1 to 9.")
        var members = 3

        @Option(help: ArgumentHelp("Also start a standby of so many members, with ports 100 higher.", valueName: "N"))
        var standby: Int = 0

        @Option(help: "Directory of the cluster; what it holds already is used again.")
        var dir = "run/cluster"

        @Flag(help: "Let the kernel choose the ports.")
        var freePorts = false

        @Flag(help: "Leave the cluster running and return.")
        var detach = false

        @Flag(help: "Do not start HAProxy.")
        var noProxy = false

        @Option(
            help: ArgumentHelp(
                "Client addresses of an etcd that coordinates, separated by commas; without it the members do.",
                valueName: "host:port,…"))
        var etcd: String?

        @Option(
            name: .customLong("set"), help: "key=value for every member. May be repeated. A later call needs it again.")
        var settings: [String] = []

        func run() async throws {
            var options = LocalCluster.Options()
            options.etcdEndpoints = etcd?.split(separator: ",").map(String.init) ?? []
            guard (0...9).contains(standby) else { throw ValidationError("--standby \(standby): expected 0 to 9") }
            options.memberCount = members
            options.standbyMemberCount = standby
            options.directory = dir
            options.usesFreePorts = freePorts
            options.isDetached = detach
            options.usesProxy = !noProxy
            options.settings = try settings.map { text in
                guard let equals = text.firstIndex(of: "="), equals != text.startIndex else {
                    throw ValidationError("--set \(text): expected key=value")
                }
                return (String(text[..<equals]), String(text[text.index(after: equals)...]))
            }
            try await LocalClusterRunner.run(options) { StandardStream.output.writeLine($0) }
        }
    }

    struct Stop: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Stop a cluster that run --detach left running.")

        @Option(help: "Directory of the cluster.")
        var dir = "run/cluster"

        func run() async throws { try await LocalClusterRunner.stop(in: dir) }
    }

    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show every member of a cluster.",
            discussion: """
                On a terminal it begins with a verdict and ends with the next step. Otherwise it prints the table of --wide.
                """)

        @OptionGroup var cluster: ClusterOptions

        @Flag(help: "Print JSON.")
        var json = false

        @Flag(help: "Print the table with all columns, also on a terminal.")
        var wide = false

        @Flag(
            help:
                "Print the verdict, and exit with 1 unless writes commit, all members and coordinators do their part, and none is drained."
        )
        var check = false

        func run() async throws {
            let views = try await ClusterTool.view(from: cluster.client())
            let verdict = ClusterVerdict(views)
            if json {
                StandardStream.output.writeLine(ClusterTool.json(views))
            } else if !wide, check || StandardStream.output.isTerminal {
                StandardStream.output.writeLine(verdict.text)
            } else {
                StandardStream.output.writeLine(ClusterTool.report(views))
            }
            if check, !verdict.isWell { throw ExitStatus.failure }
        }
    }

    struct DatabaseOption: ParsableArguments {
        @Option(help: ArgumentHelp("The database; left out: the default one.", valueName: "NAME"))
        var database: String?
    }

    struct SwitchMaster: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "switch-master", abstract: "Make another member master; reads go on, writes wait.")

        @OptionGroup var cluster: ClusterOptions

        @Option(help: "ha.server_id of the new master; left out: whichever is best.")
        var to: Int?

        @OptionGroup var subject: DatabaseOption

        func run() async throws {
            let answer = try await ClusterTool.switchMaster(of: subject.database, from: cluster.client(), to: to)
            StandardStream.output.writeLine(answer)
            guard subject.database == nil else { return }
            // The switch is done, also if the members cannot be asked again.
            let views = (try? await ClusterTool.view(from: cluster.client())) ?? []
            if let warning = ClusterTool.warningOfFailback(after: answer, views) {
                StandardStream.error.writeLine("martlet: warning: \(warning)")
            }
        }
    }

    struct RemoveMember: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove-member", abstract: "Remove a member permanently.",
            discussion: """
                Stop it before: a process that still runs as that member ends. Its acknowledgements and its vote count no \
                more. Started again it joins anew.
                """)

        @OptionGroup var cluster: ClusterOptions

        @Argument(help: ArgumentHelp("ha.server_id of the member.", valueName: "id"))
        var member: Int

        func run() async throws {
            try await ClusterTool.removeMember(from: cluster.client(), member)
            StandardStream.output.writeLine("member \(member) is out of the cluster")
        }
    }

    struct CoordinatorOptions: ParsableArguments {
        @OptionGroup var cluster: ClusterOptions

        @Argument(help: ArgumentHelp("Its ha.coordinator.", valueName: "host:port"))
        var address: String

        func change(isAdded: Bool) async throws {
            let all = try await ClusterTool.changeCoordinator(address, isAdded: isAdded, from: cluster.client())
            StandardStream.output.writeLine(
                "Write this into every configuration; no restart is needed:\nha.coordinators=\(all)")
        }
    }

    struct AddCoordinator: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add-coordinator", abstract: "Add a coordinator while the cluster runs.",
            discussion: "Start it before, with the present coordinators and itself in ha.coordinators.")

        @OptionGroup var options: CoordinatorOptions

        func run() async throws { try await options.change(isAdded: true) }
    }

    struct RemoveCoordinator: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove-coordinator", abstract: "Remove a coordinator while the cluster runs.",
            discussion: "A majority of the others must respond. Stop it afterwards, and delete its .coordinator file.")

        @OptionGroup var options: CoordinatorOptions

        func run() async throws { try await options.change(isAdded: false) }
    }

    struct Checksums: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Compute graph checksums on all members, and compare them.",
            discussion: "Reads and writes go on. Exit code 1 when a member's graph differs from the others'.")

        @OptionGroup var cluster: ClusterOptions

        @OptionGroup var subject: DatabaseOption

        func run() async throws {
            let (table, agree) = try await ChecksumTool.compare(subject.database, from: cluster.client())
            StandardStream.output.writeLine(table)
            if !agree { throw ExitStatus.failure }
        }
    }

    struct Branches: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the stores that a member has set aside, of all databases (ha.branched_data_policy).")

        @Option(help: ArgumentHelp("The member's configuration.", valueName: "file"))
        var config: String

        func run() throws {
            let configuration = try Configuration(file: config, environment: processEnvironment(), overrides: [])
            StandardStream.output.writeLine(try ClusterTool.branches(beside: configuration.path(Settings.location)))
        }
    }

    struct AcceptLoss: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "accept-loss", abstract: "Let a member count again that lost the end of its log for good.",
            discussion: """
                Only with the member stopped, and only when no other member has what it lost: one that has it brings this \
                one up to date when both run. Says what is lost; changes nothing without --yes.
                """)

        @Option(help: ArgumentHelp("The member's configuration.", valueName: "file"))
        var config: String

        @OptionGroup var subject: DatabaseOption

        @Flag(help: "Accept that what is lost stays lost.")
        var yes = false

        func run() throws {
            let configuration = try Configuration(file: config, environment: processEnvironment(), overrides: [])
            try ClusterTool.acceptLoss(
                of: subject.database, beside: configuration.path(Settings.location),
                defaultName: configuration.value(Settings.databaseName), isConfirmed: yes
            ) { StandardStream.output.writeLine($0) }
        }
    }

    struct TakeOver: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "take-over",
            abstract: "Go on without members that are gone for good, where too few are left to elect a master.",
            discussion: """
                Ask the member that is left; of several, any: the one with the most transactions becomes master. What only \
                the others had is lost. Start none of those again with its old files before there is a master. Shows the \
                cluster and changes nothing without --yes.
                """)

        @Option(help: ArgumentHelp("HTTP address of a member that is left.", valueName: "host:port"))
        var from: String

        @OptionGroup var trust: TrustOptions

        @Flag(help: "Accept that what only the others had is lost.")
        var yes = false

        func run() async throws {
            guard yes else {
                StandardStream.output.writeLine(
                    ClusterTool.table(try await ClusterTool.view(from: trust.client(for: from))))
                throw GraphError(
                    .invalidRequest,
                    "nothing was changed. A member that is only down brings the master back when it starts. If those that do not answer are gone for good, --yes goes on without them"
                )
            }
            StandardStream.output.writeLine(try await ClusterTool.takeOver(from: trust.client(for: from)))
        }
    }

    struct UpgradeCheck: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "upgrade-check",
            abstract: "Check a cluster before a rolling upgrade, and print the order of its steps.",
            discussion: """
                Run it with the new program. Changes nothing. Exit code 1 when something stands in the way.
                """)

        @OptionGroup var cluster: ClusterOptions

        func run() async throws {
            let report = Tools.UpgradeCheck.report(try await ClusterTool.view(from: cluster.client()))
            for line in report.lines { StandardStream.output.writeLine(line) }
            if !report.isReady { throw ExitStatus.failure }
        }
    }
}
