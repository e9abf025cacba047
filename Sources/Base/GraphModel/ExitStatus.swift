/// The exit codes of `martlet`.
package enum ExitStatus: Int32, Sendable {
    case success = 0
    /// Something failed while it ran: a store that cannot be opened, a port in use.
    case failure = 1
    /// The command line or the configuration is wrong.
    case usage = 2
    /// `martlet check` found the store inconsistent, or an import from Neo4j has left something out.
    case inconsistent = 3
    /// A backup was made of a member that hears no master, and may lack the last writes.
    case possiblyStale = 4

    package init(_ error: GraphError) { self = error.code == .configuration ? .usage : .failure }
}
