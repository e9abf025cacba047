internal import FileSystem
internal import GraphModel
internal import Security
internal import Storage

/// Moves the users and the catalog from the default store to that of `system`.
///
/// 1. The first change of the catalog is committed in the default store. That is `handingOver` then, and refuses further ones.
/// 2. The first transaction of `system` copies users and catalog, and gives its store the role `system`.
/// 3. The registry gets `system`, so logins and commands go there.
/// 4. The default store becomes `handedOver`, and so forgets its copy.
///
/// Nothing changes between 1 and 2, so the copy is whole. Each step can be repeated, and the two roles tell which is next.
/// So a crash needs no other recovery. A store with the role `system` always counts, also beside a default store that was
/// restored to an earlier time.
struct SystemFounding {
    let defaultDatabase: Database
    let directories: DatabaseDirectories
    let note: @Sendable (NoteLevel, String) -> Void

    private var registry: DatabaseRegistry { defaultDatabase.context.databases }

    /// Takes the steps that are left. Does nothing where the catalog has never changed.
    ///
    /// - Throws: `.configuration` when the stores do not belong together, and errors of the disk.
    func proceed() throws(GraphError) {
        let store = try defaultDatabase.pipeline.readableStore()
        let role = Catalog(of: store).role
        try requireNoSystemStore(as: role)
        if registry.system == nil { try openSystem(beside: store, role) }
        guard !directories.isReadOnly else { return }
        if registry.system != nil, role != .handedOver {
            try handOver(from: store)
        } else if registry.system == nil, role == .handedOver {
            try goOnAlone()
        }
    }

    /// Step 4.
    func handOver(from store: Store) throws(GraphError) {
        if Catalog(of: store).role == .standard, !store.accounts.isEmpty {
            note(.warning, "the users of the default store are dropped: those of the database system count")
        }
        try setRole(.handedOver)
    }

    /// For a default store that has handed over, and was restored without `system`.
    func goOnAlone() throws(GraphError) {
        try setRole(.standard)
        note(
            .warning,
            "\(directories.layout.directory) is missing: this store had its users and other databases there. It goes on alone, without them"
        )
    }

    /// Throws `.configuration`.
    func requireNoSystemStore(as role: StoreRole) throws(GraphError) {
        guard role == .system else { return }
        throw GraphError(
            .configuration,
            "\(directories.path(of: .default)) is a store of the database system: move it to \(directories.path(of: .system))"
        )
    }

    private func openSystem(beside store: Store, _ role: StoreRole) throws(GraphError) {
        let mayFound = role == .handingOver && !directories.isReadOnly
        guard mayFound || directories.holdsStore(.system) else { return try requireNoOtherStores() }
        let system = try SingleDatabase(mayFound ? directories.openOrCreate(.system) : directories.open(.system)) {
            [note] in note(.warning, "system: \($0)")
        }
        do throws(GraphError) {
            if Catalog(of: try system.readableStore()).role != .system {
                try requireNoOtherStores()
                guard mayFound else { return system.closeBlocking() }
                try Self.copy(from: store, to: system)
                note(.info, "the users and the catalog are in \(directories.path(of: .system)) from now on")
            }
        } catch {
            system.closeBlocking()
            throw error
        }
        _ = Database(system, beside: defaultDatabase, as: .system)
    }

    /// Without their catalog, clients would be told that these databases do not exist.
    private func requireNoOtherStores() throws(GraphError) {
        guard let id = try directories.presentIDs().first else { return }
        throw GraphError(
            .configuration,
            "\(directories.path(of: id)) is there, but \(directories.path(of: .system)) has no catalog: restore the database system, or move \(directories.layout.directory) away"
        )
    }

    /// Step 2.
    static func copy(from store: Store, to system: any CommitPipeline) throws(GraphError) {
        try system.commitOwnChange { transaction throws(GraphError) in
            let writer = CatalogWriter(transaction)
            try writer.setRole(.system)
            for entry in Catalog(of: store).entries { try writer.set(entry) }
            try transaction.changeAccounts { $0 = store.accounts }
        }
    }

    private func setRole(_ role: StoreRole) throws(GraphError) {
        try defaultDatabase.pipeline.commitOwnChange { transaction throws(GraphError) in
            try CatalogWriter(transaction).setRole(role)
        }
    }
}

extension CommitPipeline {
    /// Commits a change of the schema that the server makes by itself, whatever clients may write. Blocks the thread.
    ///
    /// - Parameter body: runs again after a lost conflict.
    func commitOwnChange(_ body: (Transaction) throws(GraphError) -> Void) throws(GraphError) {
        while true {
            let transaction = try readableStore().beginWrite(reserve)
            defer { transaction.close() }
            try body(transaction)
            guard transaction.hasWrites else { return }
            do throws(GraphError) {
                _ = try commitAndWait(try transaction.finish())
                return
            } catch {
                guard error.code == .conflict, let winner = error.conflictingTransaction else { throw error }
                let patience: Milliseconds = 20_000
                guard waitForOutcome({ waitUntilApplied(winner, timeout: patience, done: $0) }) else { throw error }
            }
        }
    }
}
