package import FileSystem
package import GraphModel
internal import Security
internal import Standby
package import Storage

/// Deals with the entries that still waited when a standby was promoted.
///
/// The server keeps what it has served, so no revocation in those entries may be lost. Before its stores open for good,
///
/// 1. the users that were in force are committed, and
/// 2. the queues are set aside.
///
/// After a crash between the two, the queue does not continue the store any more, which shows that step 1 is done.
package struct DelayRemains {
    private let directories: DatabaseDirectories
    private let defaultOptions: Store.Options
    private let note: (String) -> Void

    /// - Parameters:
    ///   - options: those of the default store.
    ///   - note: gets lines for the operator.
    package init(
        beside location: String, _ fileSystem: any FileSystem, _ options: Store.Options,
        note: @escaping (String) -> Void
    ) {
        directories = DatabaseDirectories(beside: location, fileSystem: fileSystem, options: options)
        defaultOptions = options
        self.note = note
    }

    /// Does nothing where there are none.
    package func settle() throws(GraphError) {
        let disk = directories.fileSystem
        let all = [.default, .system] + (try directories.presentIDs())
        let queued = all.filter { disk.exists(directories.path(of: $0) + DelayQueue.suffix) }
        let administering: DatabaseID = directories.holdsStore(.system) ? .system : .default
        if queued.contains(administering) { try commitAccountsInForce(in: administering) }
        for id in queued {
            let aside = try DelayQueue.setAside(besideStoreAt: directories.path(of: id), as: "not-applied", disk)
            note("the transactions that the promotion has left out are in \(aside)")
        }
    }

    private func commitAccountsInForce(in id: DatabaseID) throws(GraphError) {
        let options = id == .default ? defaultOptions : directories.options(of: id)
        let store = try Store.open(directories.path(of: id), fileSystem: directories.fileSystem, options: options)
        var database: SingleDatabase?
        defer { if let database { database.closeBlocking() } else { store.close() } }
        guard let newest = try newestAccounts(of: id, store) else { return }
        let inForce = store.accounts.intersection(withNewer: newest)
        guard inForce != store.accounts else { return }
        database = try SingleDatabase(store)
        try database?.commitOwnChange { transaction throws(GraphError) in
            try transaction.changeAccounts { $0 = inForce }
        }
        note("the revocations and passwords of the transactions that are left out stay in force: check SHOW USERS")
    }

    /// nil once the store has gone another way.
    private func newestAccounts(of id: DatabaseID, _ store: Store) throws(GraphError) -> Accounts? {
        do throws(GraphError) {
            let queue = try DelayQueue(beside: store, newest: NewestAdministration(of: store, id))
            return queue.newest?.current.accounts
        } catch  where error.code == .logPruned {
            return nil
        } catch  where error.code == .corrupt {
            throw GraphError(
                .corrupt,
                "\(error.message). It may have revocations: move \(store.directory + DelayQueue.suffix) away, start again, and check SHOW USERS"
            )
        }
    }
}
