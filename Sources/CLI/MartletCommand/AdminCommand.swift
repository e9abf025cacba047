internal import ArgumentParser
internal import FileSystem
internal import Glibc
internal import GraphModel
internal import ServerRuntime

/// `martlet admin`: what an operator does beside a server.
struct AdminCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "admin", abstract: "Prepare a server.",
        subcommands: [SetInitialPassword.self, AdminDatabaseCommand.self])

    struct SetInitialPassword: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set-initial-password",
            abstract: "Choose the password of the user neo4j before the first start.",
            discussion: """
                Reads the password from the standard input, so that no list of processes and no shell remembers it. The \
                server takes it when it starts with dbms.security.auth_enabled=true and has no users. In a cluster do this \
                for every member. Later, ALTER USER changes passwords.
                """)

        @OptionGroup var options: ServerCommand.ConfigurationOptions

        func run() throws {
            let configuration = try options.load()
            guard let password = Self.readPassword() else {
                throw GraphError(.argumentError, "the standard input has no password")
            }
            try FirstUser.setPassword(password, configuration)
        }

        /// The first line. A terminal does not show what is typed.
        private static func readPassword() -> String? {
            guard isatty(STDIN_FILENO) == 1 else { return readLine() }
            return getpass("New password: ").map { String(cString: $0) }
        }
    }
}
