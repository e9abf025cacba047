internal import ArgumentParser
internal import GraphModel
internal import ServerRuntime
internal import Shell

/// The options of `martlet shell` that only cypher-shell has.
struct CypherShellOptions: ParsableArguments {
    enum AccessMode: String, CaseIterable, ExpressibleByArgument { case read, write }

    @Flag(help: "Show the prompt and the values of cypher-shell.")
    var cypherShell = false
    @Option(help: "Until :access-mode changes it.")
    var accessMode = AccessMode.write
    @Option(help: "Whether wide cells wrap, or are cut.")
    var wrap = true
    @Option(help: "Rows that decide the widths of a table, as far as they fit into 16 MiB.")
    var sampleRows = 1000
    @Flag(help: "Show warnings in every format.")
    var notifications = false
    @Flag(help: "Ask for a new password, and exit.")
    var changePassword = false
    @Option(help: "Such as 30s or 10m, or disable.")
    var transactionTimeout = "disable"
    @Option(defaultAsFlag: "-", help: "Note connections and errors in a file, or on the standard error.")
    var log: String?
    @Flag(name: [.customShort("v"), .customLong("driver-version")], help: "Show the version.")
    var showsVersion = false
    // Completion is always on, and errors have one form.
    @Flag(help: .hidden)
    var enableAutocompletions = false
    @Option(help: .hidden)
    var errorFormat: String?

    private var timeout: Milliseconds? { Settings.queryTimeout.parse(transactionTimeout) }

    func validate() throws {
        if showsVersion { throw CleanExit.message(martletBuild) }
        if timeout == nil, transactionTimeout != "disable" {
            throw ValidationError("--transaction-timeout \(transactionTimeout): expected a duration such as 30s")
        }
    }

    func apply(to options: inout ShellOptions) {
        (options.mayWrite, options.isReadOnly) = (!options.isReadOnly, options.isReadOnly || accessMode == .read)
        (options.isCypherShell, options.wraps, options.sampleRowCount) = (cypherShell, wrap, sampleRows)
        (options.showsNotifications, options.changesPassword, options.logPath) = (notifications, changePassword, log)
        options.timeoutMilliseconds = timeout.map { Int64($0.rawValue) }
    }
}
