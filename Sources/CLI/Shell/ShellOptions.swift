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

    package init(_ destination: Destination) { self.destination = destination }
}

/// How the rows of a statement are printed.
package enum ResultFormat: String, Sendable, CaseIterable { case auto, verbose, plain, csv, json }
