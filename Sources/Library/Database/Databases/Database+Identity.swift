package import GraphModel
internal import QueryEngine
internal import Storage
internal import Synchronization

/// Which of its server's databases one is.
package enum DatabaseIdentity: Sendable {
    /// It has the registry's ``DatabaseRegistry/defaultNames``.
    case `default`
    case system
    case other(DatabaseID, name: String)

    var id: DatabaseID {
        switch self {
        case .default: .default
        case .system: .system
        case .other(let id, _): id
        }
    }
}

// A database as one of several.
extension Database {
    package var id: DatabaseID { identity.id }

    /// The one that clients are told.
    package var name: String {
        switch identity {
        case .default: context.databases.defaultNames.standard
        case .system: DatabaseName.system
        case .other(_, let name): name
        }
    }

    /// What ALTER DATABASE … SET ACCESS has said, or a setting that names this database.
    var isAccessReadOnly: Bool {
        get { hasReadOnlyAccess.load(ordering: .acquiring) }
        set { hasReadOnlyAccess.store(newValue, ordering: .releasing) }
    }

    var refusalOfAccess: GraphError? {
        guard isAccessReadOnly else { return nil }
        let isBySetting = id != .default && context.databases.ofServer?.hosting.isReadOnlyBySetting(name) == true
        let remedy =
            isBySetting
            ? "server.databases.read_only or default_to_read_only says so"
            : "ALTER DATABASE … SET ACCESS READ WRITE changes that"
        var refusal = GraphError(.readOnly, "the database \"\(name)\" is read-only: \(remedy)")
        refusal.isOfReadOnlyAccess = !isBySetting
        return refusal
    }

    /// The bookmark for the answer to a request that brought one, and has made or seen a transaction here.
    package func bookmark(after transactionID: TransactionID, carrying brought: Bookmark) -> String {
        let mark = Bookmark.Mark(transaction: transactionID, timeline: timeline)
        guard brought.namesOtherDatabases else { return brought.text(after: mark, in: id) }
        let catalog = context.databases.catalog
        let living = brought.without { other in
            other >= .firstCreated && other < catalog.nextID && catalog[other]?.holdsName != true
        }
        return living.text(after: mark, in: id)
    }

    /// Throws `.semanticError` in `system`, which has no graph.
    package func requireGraph() throws(GraphError) { if id == .system { throw Self.systemHasNoGraph } }

    /// The same for a statement. With the enterprise edition it also holds while `system` is a name of the default database.
    func requireGraph(for query: PreparedQuery, from origin: QueryOrigin?) throws(GraphError) {
        guard query.usesGraph else { return }
        try requireGraph()
        let saysSystem = query.usesSystem || origin?.database == DatabaseName.system
        if saysSystem, id == .default, context.databases.policy.edition == .enterprise { throw Self.systemHasNoGraph }
    }

    private static let systemHasNoGraph: GraphError = GraphError(
        .semanticError,
        "the database system has users and databases, but no graph: name another database in the session, or with USE")

    /// Waits until the server has done what a committed transaction has written into the catalog.
    func putIntoForce(_ entries: [DatabaseEntry]) throws(GraphError) {
        let registry = context.databases
        guard let server = registry.ofServer else { return }
        // Only a replacement of the default database writes an entry with its name.
        let replaced = entries.filter { $0.id != .default && $0.name == registry.defaultNames.standard }
        let lacksStore = { (entry: DatabaseEntry) in entry.holdsName && replaced.contains { $0.id == entry.id } }
        try server.settle(entries.filter { !lacksStore($0) })
        for former in replaced {
            try DefaultReset(database: registry.resolve(nil), directories: server.directories).carryOut(
                keepingAs: former)
        }
        // The same transaction has brought one of them back.
        if entries.contains(where: lacksStore) { try server.settle(entries) }
    }

    /// The same on a thread of its own.
    func putIntoForceAside(_ entries: [DatabaseEntry]) async throws(GraphError) {
        try await onOwnThread { [self] in Result { () throws(GraphError) in try putIntoForce(entries) } }.get()
    }
}
