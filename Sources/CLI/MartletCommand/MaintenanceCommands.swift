internal import ArgumentParser
internal import FileSystem
internal import Tools

extension ClusterCommand {
    struct Drain: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Move clients and the mastership away from a member, until it restarts.",
            discussion: "The last member that serves is not drained.")

        @Argument(help: "Its ha.server_id.")
        var member: Int64
        @Flag(help: "Keep it drained through its restarts, until --undo.")
        var hold = false
        @Flag(help: "Let it serve again.")
        var undo = false
        @OptionGroup var cluster: ClusterOptions

        func validate() throws { if hold, undo { throw ValidationError("--hold and --undo exclude each other") } }

        func run() async throws {
            if !undo {
                for warning in try await MaintenanceTool.drain(member, isHeld: hold, cluster.client()) {
                    StandardStream.error.writeLine("martlet: warning: \(warning)")
                }
                print("member \(member) is drained")
            } else if try await MaintenanceTool.undoDrain(member, cluster.client()) {
                print("member \(member) serves again")
            } else {
                print("member \(member) is no longer drained, but does not serve yet: see martlet cluster status")
            }
        }
    }

    struct ReadOnly: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Make the cluster refuse writes, until --undo.",
            discussion:
                "The mode outlasts restarts and failovers. It needs a master, and a majority of the coordinators.")

        @Flag(help: "Take writes again.")
        var undo = false
        @OptionGroup var cluster: ClusterOptions

        func run() async throws {
            for warning in try await MaintenanceTool.setReadOnly(!undo, cluster.client()) {
                StandardStream.error.writeLine("martlet: warning: \(warning)")
            }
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
