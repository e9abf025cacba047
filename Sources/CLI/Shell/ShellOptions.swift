package import BoltClient

/// What a shell is started with.
package struct ShellOptions: Sendable {
    package enum Script: Sendable {
        case text(String)
        /// `-` is the standard input.
        case file(String)
    }

    let destination: Destination
    package var user: String?
    package var password: String?
    package var database: String?
    package var isReadOnly = false
    /// Whether `:access-mode` may switch that off.
    package var mayWrite = true
    /// Whether a statement that is valid in both languages is Cypher 1.8.
    package var prefersCypher18 = false
    /// nil reads the standard input.
    package var script: Script?
    /// Each as `:param` takes it.
    package var parameters: [String] = []
    package var format = ResultFormat.auto
    package var stopsAtError = true
    package var mayPrompt = true
    package var historyPath: String?
    /// Whether prompt and tables are those of cypher-shell.
    package var isCypherShell = false
    /// Whether a cell that is too wide for the terminal wraps, or is cut.
    package var wraps = true
    /// The rows that decide the widths of a table.
    package var sampleRowCount = 1000
    package var showsNotifications = false
    package var changesPassword = false
    package var timeoutMilliseconds: Int64?
    /// Gets a line for each connection and error; `-` is the standard error.
    package var logPath: String?

    package init(_ destination: Destination) { self.destination = destination }
}

/// How the rows of a statement are printed.
package enum ResultFormat: String, Sendable, CaseIterable { case auto, verbose, plain, csv, json }
