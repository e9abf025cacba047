package import FileSystem
package import GraphModel
internal import Replication
internal import Standby
package import Storage

/// Turns the stores of a member whose cluster has stepped down into those of a standby.
///
/// A member's log may end with entries that were never committed, and a standby applies all that its log has. So
///
/// 1. each log is cut after the last transaction that the member has applied, and
/// 2. the files go in which the member has kept its promises. They would count for another history after a promotion.
///
/// Before a planned switch each member has confirmed that it has applied all (``FinalPositions``). After a disaster none has, and
/// the rest of a log may have writes that clients were told of. So there a store is set aside whole, where step 1 would cut.
///
/// The file with the applied position goes last, so after a crash step 1 cuts at the same place.
package struct MemberRemains {
    private static let stateSuffix: String = ".member"
    /// In the order of their removal.
    private static let suffixes: [String] = ["", ".new", ".addresses", ".acknowledged", ".applied"].map {
        stateSuffix + $0
    }

    private let directories: DatabaseDirectories
    private let defaultOptions: Store.Options

    /// - Parameter options: those of the default store.
    package init(beside location: String, _ fileSystem: any FileSystem, _ options: Store.Options) {
        directories = DatabaseDirectories(beside: location, fileSystem: fileSystem, options: options)
        defaultOptions = options
    }

    /// Does nothing where there are none.
    ///
    /// - Parameter note: gets lines for the operator.
    package func settle(afterDisaster: Bool, note: (String) -> Void) throws(GraphError) {
        let disk = directories.fileSystem
        for id in try directories.layout.databasesWithFiles(disk) {
            let path = directories.path(of: id)
            let files = Self.suffixes.map { path + $0 }.filter(disk.exists)
            if files.isEmpty { continue }
            try StoreDirectory(path: path, fileSystem: disk).recover()
            if directories.holdsStore(id), try !cutLog(of: id, mayLoseEntries: !afterDisaster) {
                let aside = try StoreDirectory(path: path, fileSystem: disk).setAsideBeforeCopy()
                note("\(path) may have what the primary lacks, and is kept in \(aside)")
            }
            for file in files {
                try translatingErrors(of: disk.remove(file))
                try translatingErrors(of: disk.syncDirectory(parentDirectory(file)))
            }
        }
    }

    /// Returns false, and changes nothing, if it would lose entries and must not.
    private func cutLog(of id: DatabaseID, mayLoseEntries: Bool) throws(GraphError) -> Bool {
        var options = id == .default ? defaultOptions : directories.options(of: id)
        options.isClustered = true
        options.appliesWholeLog = false
        let path = directories.path(of: id)
        let disk = directories.fileSystem
        do throws(GraphError) {
            let store = try Store.open(path, fileSystem: disk, options: options)
            defer { store.close() }
            try AppliedPosition.restore(store, hardStatePath: path + Self.stateSuffix, disk)
            if let damage = store.foundDamage { throw damage }
            if store.last == store.applied { return true }
            guard mayLoseEntries else { return false }
            try store.truncate(after: store.applied.transactionID)
        } catch  where error.code == .corrupt {
            // The standby copies it again.
            _ = try StoreDirectory(path: path, fileSystem: disk).setDamagedAside()
        }
        return true
    }
}
