internal import FileSystem
internal import GraphModel
internal import Storage

/// Finds the stores of a server that does not run, by the names of their databases.
struct StoppedInstallation {
    private let layout: InstallationLayout

    /// - Parameter location: the store of the default database.
    init(location: String) { layout = InstallationLayout(location: location) }

    /// `system` and the created databases, as far as their stores are here.
    func otherStores() throws(GraphError) -> [(name: String, directory: String)] {
        let system = layout.path(of: .system)
        guard Store.exists(system) else { return [] }
        var options = Store.Options()
        options.usesLogThread = false
        options.isReadOnly = true
        let store = try Store.open(system, options: options)
        defer { store.close() }
        let created = Catalog(of: store).entries.filter(\.holdsName).map {
            (name: $0.name, directory: layout.path(of: $0.id))
        }
        return [(DatabaseName.system, system)] + created.filter { Store.exists($0.directory) }
    }

    /// Throws `.databaseNotFound`.
    ///
    /// - Parameter defaultNames: those of the default database.
    func directory(of name: String, defaultNames: DefaultDatabaseNames) throws(GraphError) -> String {
        let name = name.lowercased()
        // This one needs no catalog, which may be what is damaged.
        if name == DatabaseName.system, Store.exists(layout.path(of: .system)) { return layout.path(of: .system) }
        if defaultNames.contains(name) { return layout.location }
        let stores = try otherStores()
        if let store = stores.first(where: { $0.name == name }) { return store.directory }
        let names = ([defaultNames.standard] + stores.map(\.name)).joined(separator: ", ")
        throw GraphError(.databaseNotFound, "this member has no store of a database \"\(name)\": it has \(names)")
    }
}
