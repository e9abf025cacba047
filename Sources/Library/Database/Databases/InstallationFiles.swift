internal import FileSystem
internal import GraphModel
internal import Storage

// The files of a created database at a member of a cluster: its store, and beside that all names that begin with its id and a dot.
extension DatabaseDirectories {
    private static let stateSuffix: String = ".member"
    private static let discardedSuffix: String = ".moved"
    /// Of the stores that a member has set aside for its operator.
    private static let keptSuffixes: [String] = [".branched-", ".damaged-"]

    /// Where a seed is copied to, while the database is open without a store.
    func seedPath(of id: DatabaseID) -> String { path(of: id) + ".seed" }

    func holdsSeed(of id: DatabaseID) -> Bool { Store.exists(seedPath(of: id), fileSystem: fileSystem) }

    /// Whether the database has taken part in a cluster here. If not, its store was put there by somebody else.
    func hasMemberState(_ id: DatabaseID) -> Bool {
        fileSystem.exists(path(of: id) + Self.stateSuffix + ".acknowledged")
    }

    /// The created databases that have any file here.
    func idsWithFiles() throws(GraphError) -> Set<DatabaseID> {
        guard fileSystem.exists(layout.directory) else { return [] }
        let names = try translatingErrors(of: fileSystem.list(layout.directory))
        let ids = names.compactMap { UInt32($0.prefix { $0 != "." }) }.map { DatabaseID(UInt64($0)) }
        return Set(ids.filter { $0 >= .firstCreated })
    }

    /// Makes sure that a new database begins with nothing but its seed. The member that has chosen its id does not see the
    /// files here.
    func prepareCreation(of id: DatabaseID, note: (NoteLevel, String) -> Void) throws(GraphError) {
        if holdsStore(id), !hasMemberState(id) {
            let aside = "\(layout.directory)/foreign-\(id.rawValue)-\(wallClockMilliseconds())"
            try move(path(of: id), to: aside)
            note(.warning, "a store that the catalog does not know was in the way, and is now \(aside)")
        }
        if holdsSeed(of: id), !fileSystem.exists(path(of: id)) { try move(seedPath(of: id), to: path(of: id)) }
    }

    private func move(_ source: String, to target: String) throws(GraphError) {
        try translatingErrors(of: fileSystem.rename(source, to: target))
        try translatingErrors(of: fileSystem.syncDirectory(layout.directory))
    }

    /// Whether a removal of the store has begun, after the database had moved.
    func holdsDiscardedStore(of id: DatabaseID) -> Bool { fileSystem.exists(path(of: id) + Self.discardedSuffix) }

    /// Removes a part of the files of a database that has moved. Returns whether there may be more. The store is renamed first,
    /// so that a crash leaves no part of it that could be opened.
    func discardSome(of id: DatabaseID) throws(GraphError) -> Bool {
        if fileSystem.exists(path(of: id)) { try move(path(of: id), to: path(of: id) + Self.discardedSuffix) }
        return try removeSomeInCluster(of: id, keeping: Self.keptSuffixes)
    }

    /// Removes a part of all its files. Returns whether there may be more. The member's state goes last, so that
    /// ``hasMemberState(_:)`` holds after a crash.
    func removeSomeInCluster(of id: DatabaseID, keeping kept: [String] = []) throws(GraphError) -> Bool {
        let name = InstallationLayout.name(of: id)
        let own = try translatingErrors(of: fileSystem.list(layout.directory)).filter { file in
            (file == name || file.hasPrefix(name + ".")) && !kept.contains { file.hasPrefix(name + $0) }
        }
        if let store = own.first(where: { !$0.hasPrefix(name + Self.stateSuffix) }) {
            let directory = layout.directory + "/" + store
            try translatingErrors(of: StoreDirectory(path: directory, fileSystem: fileSystem).removePart(of: directory))
            return true
        }
        try translatingErrors(of: fileSystem.syncDirectory(layout.directory))
        let lastName = name + Self.stateSuffix + ".acknowledged"
        for file in own.filter({ $0 != lastName }) + own.filter({ $0 == lastName }) {
            try translatingErrors(of: fileSystem.remove(layout.directory + "/" + file))
        }
        return false
    }
}
