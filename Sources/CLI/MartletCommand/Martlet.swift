package import ArgumentParser
internal import FileSystem
internal import Glibc
internal import GraphModel
internal import ServerRuntime

/// The command line. One file per subcommand.
struct Martlet: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "martlet", abstract: "A highly available graph database.",
        discussion: """
            Exit codes: 0 done, 1 something failed while it ran, 2 the command line or the configuration is wrong, \
            3 a check found the store inconsistent, or an import from Neo4j left something out.
            """,
        version: martletBuild,
        subcommands: [
            ServerCommand.self, CoordinatorCommand.self, ClusterCommand.self, CheckCommand.self, BackupCommand.self,
            RestoreCommand.self, ShellCommand.self,
            ImportCommand.self, ExportCommand.self, LogCommand.self, AdminCommand.self, ReportCommand.self,
        ])
}

package enum CommandLineTool {
    /// Parses and validates the arguments after the program's name.
    package static func parse(_ arguments: [String]) throws -> any ParsableCommand {
        try Martlet.parseAsRoot(arguments.first == "import" ? ArgumentFiles.expand(arguments) : arguments)
    }

    /// What to print for an error, and the exit code. A request for help is an error with code 0.
    package static func outcome(of error: any Error) -> (message: String, exitCode: Int32) {
        switch error {
        case let error as GraphError:
            // One line: what scripts and logs can quote.
            let message = error.message.split(separator: "\n").joined(separator: " ")
            return ("martlet: error: \(message)", ExitStatus(error).rawValue)
        case let status as ExitStatus: return ("", status.rawValue)
        default:
            let code = Martlet.exitCode(for: error)
            return (
                Martlet.fullMessage(for: error), code == .validationFailure ? ExitStatus.usage.rawValue : code.rawValue
            )
        }
    }

    @MainActor
    package static func main() async {
        endAtOnceOnTraps()
        do {
            var command = try parse(Array(CommandLine.arguments.dropFirst()))
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                try command.run()
            }
        } catch {
            let (message, exitCode) = outcome(of: error)
            if !message.isEmpty { (exitCode == 0 ? StandardStream.output : .error).writeLine(message) }
            exit(exitCode)
        }
    }
}

extension ExitStatus: Error {}

extension NameSpecification {
    /// `--name`, and `-name` as the tools of Neo4j 1.8 have it.
    static func withOneOrTwoDashes(_ name: String) -> NameSpecification {
        [.customLong(name), .customLong(name, withSingleDash: true)]
    }
}
