internal import FileSystem
package import GraphModel
internal import Security
internal import Storage

/// `--overwrite-destination`: an import is built beside a store, and takes its place once it is whole.
///
/// Neo4j keeps its users apart from each graph, so they outlive this there. Here they are moved into the new store.
package struct StoreReplacement {
    private let location: String
    private let fileSystem: POSIXFileSystem = POSIXFileSystem()

    /// Where the new store is to be built.
    package var directory: String { location + ".importing" }
    private var formerDirectory: String { location + ".overwritten" }

    /// nil where there is no store. Throws if a server has it open, and for that of a member.
    package init?(of path: String) throws(GraphError) {
        location = path.hasSuffix("/") ? String(path.dropLast()) : path
        guard Store.exists(location) else { return nil }
        guard !fileSystem.exists(location + ".member") else {
            throw GraphError(
                .configuration,
                "--overwrite-destination: \(location) is that of a member of a cluster, whose others have the old graph: import with --to, or into a new directory"
            )
        }
        _ = try lock()
        // What an interrupted import has left.
        try translatingErrors(of: fileSystem.removeTree(directory))
    }

    private func lock() throws(GraphError) -> any FileLock {
        do throws(FileError) { return try fileSystem.lock(location + "/" + Store.lockName) } catch {
            throw error.kind == .locked
                ? GraphError(.storeLocked, "\(location) is in use by a server: stop it first") : GraphError(error)
        }
    }

    /// Returns what the user should know.
    package func putInPlace() throws(GraphError) -> [String] {
        var notes: [String] = []
        do throws(GraphError) { try keepUsers() } catch  where [.corrupt, .formatVersion].contains(error.code) {
            notes.append("the users of the overwritten store are lost: \(error.message)")
        }
        let lock = try lock()
        defer { withExtendedLifetime(lock) {} }
        do throws(FileError) {
            try fileSystem.removeTree(formerDirectory)
            try fileSystem.rename(location, to: formerDirectory)
            try fileSystem.rename(directory, to: location)
            try fileSystem.syncDirectory(parentDirectory(location))
            try fileSystem.removeTree(formerDirectory)
        } catch { throw GraphError(error) }
        return notes
    }

    /// Unless the import has brought others. The new store also allows CREATE DATABASE if the old one did.
    private func keepUsers() throws(GraphError) {
        var options = Store.Options()
        options.usesLogThread = false
        let old = try Store.open(location, options: options)
        defer { old.close() }
        let new = try Store.open(directory, options: options)
        defer { new.close() }
        if new.accounts.isEmpty, !old.accounts.isEmpty {
            let committer = try LocalCommitter(new)
            let transaction = committer.begin(nodes: 0, relationships: 0)
            try transaction.changeAccounts { $0 = old.accounts }
            try committer.commitAndWait(transaction)
        }
        let layout = InstallationLayout(location: location)
        guard layout.storeThatAllowsDatabases(inCluster: false, fileSystem) == old.storeID else { return }
        try translatingErrors(of: layout.allowDatabases(beside: new.storeID, alsoInCluster: false, fileSystem))
    }
}
