internal import FileSystem
package import GraphModel

/// The open databases of a server, by name.
///
/// A front end resolves a name once for each transaction, and keeps the ``Database`` to its end. So a transaction never
/// moves to a later database of the same name: it fails when its own is closed.
package final class DatabaseRegistry: Sendable {
    private struct State {
        var defaultNames: DefaultDatabaseNames = DefaultDatabaseNames()
        var defaultDatabase: Database?
        /// By their names, which are in lower case.
        var others: [String: Database] = [:]
    }

    private let state: BriefMutex<State> = BriefMutex(State())

    init() {}

    package var defaultNames: DefaultDatabaseNames { state.withLock { $0.defaultNames } }

    /// The default database, and then the others by name.
    package var all: [Database] {
        let (defaultDatabase, others) = state.withLock { ($0.defaultDatabase, $0.others) }
        return [defaultDatabase].compactMap(\.self) + others.sorted { $0.key < $1.key }.map(\.value)
    }

    /// The database that a client means. Does not wait.
    ///
    /// - Parameter name: nil for the default database.
    /// - Throws: `.databaseNotFound`; `.unavailable` once the default database is closed.
    package func resolve(_ name: String?) throws(GraphError) -> Database {
        let current = state.withLock { $0 }
        guard let name, !current.defaultNames.contains(name) else {
            guard let database = current.defaultDatabase else {
                throw GraphError(.unavailable, "the database is closed")
            }
            return database
        }
        guard let database = current.others[name] ?? current.others[name.lowercased()] else {
            throw current.defaultNames.notFound(name, hasOthers: !current.others.isEmpty)
        }
        return database
    }

    /// Gives the default database another standard name. The built-in names stay valid.
    ///
    /// - Parameter name: in lower case.
    package func nameDefault(_ name: String) {
        state.withLock { state in
            precondition(state.others[name] == nil, "\(name) is the name of another database")
            state.defaultNames = DefaultDatabaseNames(standard: name)
        }
    }

    /// Whoever opens a database has made sure that its name is free.
    func add(_ database: Database) {
        state.withLock { state in
            guard case .other(_, let name) = database.identity else {
                precondition(state.defaultDatabase == nil, "a server has one default database")
                state.defaultDatabase = database
                return
            }
            precondition(name == name.lowercased(), "the name \(name) is not in lower case")
            precondition(state.others[name] == nil && !state.defaultNames.contains(name), "the name \(name) is taken")
            state.others[name] = database
        }
    }

    /// Returns whether no database is left. A database may be removed twice, when its name is already another one's.
    func remove(_ database: Database) -> Bool {
        state.withLock { state in
            switch database.identity {
            case .default: state.defaultDatabase = nil
            case .other(_, let name): if state.others[name] === database { state.others[name] = nil }
            }
            return state.defaultDatabase == nil && state.others.isEmpty
        }
    }
}

/// Which of its server's databases one is.
package enum DatabaseIdentity: Sendable {
    /// It has the registry's ``DatabaseRegistry/defaultNames``.
    case `default`
    case other(DatabaseID, name: String)
}

extension Database {
    package var id: DatabaseID {
        switch identity {
        case .default: .default
        case .other(let id, _): id
        }
    }

    /// The one that clients are told.
    package var name: String {
        switch identity {
        case .default: context.databases.defaultNames.standard
        case .other(_, let name): name
        }
    }
}
