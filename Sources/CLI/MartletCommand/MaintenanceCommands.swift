internal import ArgumentParser
internal import Tools

extension ClusterCommand {
    struct Drain: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Move clients and the mastership away from a member, until it restarts.")

        @Argument(help: "Its ha.server_id.")
        var member: Int64
        @Flag(help: "Let it serve again.")
        var undo = false
        @OptionGroup var cluster: ClusterOptions

        func run() async throws {
            try await MaintenanceTool.drain(member, isUndone: undo, cluster.client())
            print("member \(member) \(undo ? "serves again" : "is drained")")
        }
    }

    struct ReadOnly: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Make every member refuse writes, until it restarts.")

        @Flag(help: "Take writes again.")
        var undo = false
        @OptionGroup var cluster: ClusterOptions

        func run() async throws {
            try await MaintenanceTool.setReadOnly(!undo, cluster.client())
            print("all members \(undo ? "take" : "refuse") writes")
        }
    }
}

struct ReportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Print what a bug report needs, for a server or all members.",
        discussion:
            "It has no passwords and no data, but addresses, paths and the schema. Read it before you publish it.")

    @OptionGroup var cluster: ClusterOptions
    @Option(help: ArgumentHelp("Add the end of a log, without its slow queries.", valueName: "FILE"))
    var log: [String] = []

    func run() async throws { await ReportTool.write(try cluster.client(), logPaths: log) { print($0) } }
}
