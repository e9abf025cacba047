package import FileSystem
internal import GraphModel
package import Storage

/// Opens the stores of a server beside that of its default database, and removes them.
package struct DatabaseDirectories: Sendable {
    package let layout: InstallationLayout
    let fileSystem: any FileSystem
    let options: Store.Options
    let incomingCopies: IncomingCopies = IncomingCopies()

    /// - Parameter options: for all of these stores.
    package init(beside location: String, fileSystem: any FileSystem, options: Store.Options) {
        layout = InstallationLayout(location: location)
        self.fileSystem = fileSystem
        var options = options
        // Only the default database has the interfaces of Neo4j 1.8.
        options.createsReferenceNode = false
        options.defersReferenceNode = false
        self.options = options
    }

    func options(of id: DatabaseID) -> Store.Options {
        var own = options
        own.memory = options.memory?.used(by: id)
        return own
    }

    var isReadOnly: Bool { options.isReadOnly }

    func path(of id: DatabaseID) -> String { layout.path(of: id) }

    func holdsStore(_ id: DatabaseID) -> Bool { Store.exists(path(of: id), fileSystem: fileSystem) }

    /// Those of created databases that have a directory, whether or not the catalog knows them.
    func presentIDs() throws(GraphError) -> [DatabaseID] {
        try layout.databasesWithFiles(fileSystem).filter { $0 >= .firstCreated && fileSystem.exists(path(of: $0)) }
    }

    /// Throws `.storageIO` where there is no store: an empty one must not take the place of one that is lost.
    func open(_ id: DatabaseID) throws(GraphError) -> Store {
        guard holdsStore(id) else {
            throw GraphError(.storageIO, "\(path(of: id)) holds no store: restore a backup there")
        }
        return try Store.open(path(of: id), fileSystem: fileSystem, options: options(of: id))
    }

    func openOrCreate(_ id: DatabaseID) throws(GraphError) -> Store {
        try makeParent()
        return try Store.open(path(of: id), fileSystem: fileSystem, options: options(of: id))
    }

    func makeParent() throws(GraphError) {
        try translatingErrors(of: fileSystem.createDirectory(layout.directory))
        try translatingErrors(of: fileSystem.syncDirectory(parentDirectory(layout.directory)))
    }
}
