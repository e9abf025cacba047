package import FileSystem
package import GraphModel
internal import Replication
package import Storage

/// Turns the stores of a member whose cluster has stepped down into those of a standby.
///
/// A member's log may end with entries that were never committed, and a standby applies all that its log has. So
///
/// 1. each log is cut after the last transaction that the member has applied, and
/// 2. the files go in which the member has kept its promises. They would count for another history after a promotion.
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
    package func settle() throws(GraphError) {
        let disk = directories.fileSystem
        for id in [.default, .system] + (try createdIDs()) {
            let path = directories.path(of: id)
            let files = Self.suffixes.map { path + $0 }.filter(disk.exists)
            if files.isEmpty { continue }
            try StoreDirectory(path: path, fileSystem: disk).recover()
            if directories.holdsStore(id) { try cutLog(of: id) }
            for file in files {
                try translatingErrors(of: disk.remove(file))
                try translatingErrors(of: disk.syncDirectory(parentDirectory(file)))
            }
        }
    }

    /// Also of those that have a state, and no store yet.
    private func createdIDs() throws(GraphError) -> [DatabaseID] {
        let (disk, parent) = (directories.fileSystem, directories.layout.directory)
        let names = disk.exists(parent) ? try translatingErrors(of: disk.list(parent)) : []
        let numbers = names.compactMap { UInt32($0.prefix { $0 != "." }) }
        return Set(numbers.map { DatabaseID(UInt64($0)) }).filter { $0 >= .firstCreated }.sorted()
    }

    private func cutLog(of id: DatabaseID) throws(GraphError) {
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
            if store.last != store.applied { try store.truncate(after: store.applied.transactionID) }
        } catch  where error.code == .corrupt {
            // The standby copies it again.
            _ = try StoreDirectory(path: path, fileSystem: disk).setDamagedAside()
        }
    }
}
