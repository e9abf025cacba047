internal import CBuildInfo
internal import ArgumentParser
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
        version: martletVersion,
        subcommands: [
            ServerCommand.self, CoordinatorCommand.self, ClusterCommand.self, CheckCommand.self, BackupCommand.self,
            RestoreCommand.self, ShellCommand.self,
            ImportCommand.self, ExportCommand.self, LogCommand.self, AdminCommand.self,
        ])
}

@main
enum Main {
    static func main() async {
        endAtOnceOnTraps()
        do {
            var command = try Martlet.parseAsRoot()
            if var command = command as? any AsyncParsableCommand {
                try await command.run()
            } else {
                try command.run()
            }
        } catch let error as GraphError {
            // One line: what scripts and logs can quote.
            let message = error.message.split(separator: "\n").joined(separator: " ")
            StandardStream.error.writeLine("martlet: error: \(message)")
            exit(ExitStatus(error).rawValue)
        } catch let status as ExitStatus {
            exit(status.rawValue)
        } catch {
            let code = Martlet.exitCode(for: error)
            let message = Martlet.fullMessage(for: error)
            if !message.isEmpty { (code.isSuccess ? StandardStream.output : .error).writeLine(message) }
            exit(code == .validationFailure ? ExitStatus.usage.rawValue : code.rawValue)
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
