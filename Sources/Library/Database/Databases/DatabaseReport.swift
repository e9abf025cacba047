internal import GraphModel
internal import Reconciliation
internal import Storage

/// What the last pass of the reconciler has found, for other threads.
package struct DatabaseReport: Sendable {
    /// So many databases are named at most.
    private static let namedCountMaximum: Int = 5

    /// Why databases are not open.
    var failures: [DatabaseID: GraphError] = [:]
    /// The destroyed databases of which no file is left here.
    var removed: Set<DatabaseID> = []
    var problems: [String] = []
    var warnings: [String] = []

    init() {}

    /// - Parameter foreignStores: the paths of the stores that were set aside.
    init(of reconciler: Reconciler, after state: SiteState, foreignStores: [String], isOpen: (DatabaseID) -> Bool) {
        failures = reconciler.errors.filter { !isOpen($0.key) }
        if state.filesError == nil {
            removed = Set(
                state.catalog.entries.filter { $0.state == .destroyed && state.files[$0.id] == nil }.map(\.id))
        }
        warn(
            "these stores belong to no database of the catalog, and are kept for you (docs/operating/databases.md)",
            reconciler.strays.map(state.layout.path(of:)) + foreignStores)
    }

    mutating func warn(_ text: String, _ names: [String]) {
        if let list = Self.list(names) { warnings.append("\(text): \(list)") }
    }

    /// Adds it to the status of the default database, which stands for the server.
    func complete(_ status: inout DatabaseStatus) {
        // A member that is cut off has that problem with all of them.
        status.problem = status.problem ?? Self.list(problems).map { "the database " + $0 }
        guard !warnings.isEmpty else { return }
        status.warning = ([status.warning].compactMap(\.self) + warnings).joined(separator: "; ")
    }

    private static func list(_ items: [String]) -> String? {
        if items.isEmpty { return nil }
        let more = items.count > namedCountMaximum ? ", and \(items.count - namedCountMaximum) more" : ""
        return items.prefix(namedCountMaximum).joined(separator: ", ") + more
    }
}
