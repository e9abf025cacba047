package import GraphModel
package import Storage

/// The users and the catalog as of the last entry that a standby has received, while its store has older ones.
package struct NewestAdministration {
    package private(set) var current: Administration
    /// Each database as it was when it was first online, in the entries since the store was opened.
    private var firstOnline: [DatabaseID: DatabaseEntry] = [:]

    /// nil for a store that does not have the users.
    package init?(of store: Store, _ id: DatabaseID) {
        current = Administration(of: store)
        guard id == .system || id == .default && current.catalog.role != .handedOver else { return nil }
    }

    mutating func apply(_ records: [LogRecord]) throws(GraphError) {
        for record in records {
            let before = current.catalog
            try current.apply(record)
            guard current.catalog != before else { continue }
            for entry in current.catalog.entries where entry.state == .online && firstOnline[entry.id] == nil {
                firstOnline[entry.id] = entry
            }
        }
    }

    /// The databases whose creation waits in the delay. A later copy would be ahead of that, so they are followed already.
    ///
    /// Each has its id in its name, since a served database may still have the name itself.
    package func upcoming(after served: Catalog) -> [DatabaseEntry] {
        firstOnline.values.filter { $0.id >= served.nextID || served[$0.id]?.state == .creating }.map { entry in
            var upcoming = entry
            upcoming.name = "\(entry.name)#\(entry.id.rawValue)"
            upcoming.aliases = []
            return upcoming
        }
    }

    /// Whether the primary still has a database open.
    package func isOnline(_ id: DatabaseID) -> Bool { id < .firstCreated || current.catalog[id]?.state == .online }
}
