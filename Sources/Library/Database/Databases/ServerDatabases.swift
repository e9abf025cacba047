internal import FileSystem
package import GraphModel
internal import Reconciliation
package import Storage

/// The databases of a server beside its default one, kept by the ``Reconciler``: ``StandaloneDatabases``, or in a cluster
/// ``MemberDatabases``.
package protocol ServerDatabases: AnyObject, Sendable {
    var directories: DatabaseDirectories { get }
    var hosting: DatabaseHosting { get }
    var report: DatabaseReport { get }
    /// The names of the databases beside the default one that should be online, and of which this server knows no master.
    var masterless: [String] { get }
    func isOpen(_ id: DatabaseID) -> Bool
    /// Adds to the status of a database what only its server knows.
    func complete(_ status: inout DatabaseStatus, of id: DatabaseID)
    /// An id for a new database, of which neither a file nor a register is left. May block.
    func firstUnusedID(from lowest: DatabaseID) throws(GraphError) -> DatabaseID
    /// Does what a committed transaction has written. Blocks. Throws `.databaseNotStarted`.
    func settle(_ entries: [DatabaseEntry]) throws(GraphError)
    /// Closes all databases but the default one.
    func close()
}

extension ServerDatabases {
    /// Why a database could not be created or opened.
    func failure(of id: DatabaseID) -> GraphError? { report.failures[id] }
}

/// What a server brings to the opening and closing of its databases.
package struct DatabaseHosting: Sendable {
    /// The directory that a `seedURI` means. Throws `.argumentError`.
    package var locateSeed: @Sendable (_ address: String) throws(GraphError) -> String = { _ throws(GraphError) in
        throw GraphError(.argumentError, "this server takes no seedURI")
    }
    /// Reads all of a store or a backup, and throws what is wrong with it.
    package var verifySeed: @Sendable (_ source: String) throws(GraphError) -> Void = { _ in }
    /// Copies a store to a directory, which has either all of it or nothing, also after a crash.
    package var copySeed: @Sendable (_ source: String, _ target: String) throws(GraphError) -> Void = { _, _ in }
    /// Starts the server's own work on an open database, and returns what ends that.
    package var attend: @Sendable (any CommitPipeline) -> @Sendable () -> Void = { _ in {} }
    package var isReadOnlyBySetting: @Sendable (_ name: String) -> Bool = { _ in false }
    package var note: @Sendable (NoteLevel, String) -> Void = { _, _ in }
    /// Milliseconds since 1970.
    package var clock: @Sendable () -> Int64 = wallClockMilliseconds

    package init() {}

    /// Of a created database.
    func isReadOnly(_ entry: DatabaseEntry) -> Bool { entry.isReadOnly || isReadOnlyBySetting(entry.name) }
}

extension [DatabaseEntry] {
    /// The last one for each database. A transaction may have written an entry several times.
    var latest: [DatabaseEntry] { Dictionary(map { ($0.id, $0) }) { $1 }.values.sorted { $0.id < $1.id } }
}

extension GraphError {
    static let serverIsStopping: GraphError = GraphError(.unavailable, "this server is stopping: try again")

    /// For a command that is committed, and whose effect is still to come.
    static func notInForce(_ reason: String) -> GraphError {
        GraphError(
            .databaseNotStarted,
            "the command is committed, but not in force yet: \(reason). The server goes on trying; SHOW DATABASES tells"
        )
    }

    static func notCreated(_ name: String, _ problem: String) -> GraphError {
        GraphError(.databaseNotStarted, "the database \"\(name)\" is not created: \(problem)")
    }

    static func notOpened(_ name: String, _ failure: GraphError) -> GraphError {
        GraphError(
            .databaseNotStarted,
            "the database \"\(name)\" cannot be opened: \(failure.message). START DATABASE tries again")
    }
}

extension CommitPipeline {
    /// Changes the catalog of this store. Does nothing if a command, or another member, has come first.
    func commit(_ edit: CatalogEdit) throws(GraphError) {
        try commitOwnChange { transaction throws(GraphError) in
            let writer = CatalogWriter(transaction)
            for change in edit.changes(to: writer.catalog) {
                switch change {
                case .set(let entry): try writer.set(entry)
                case .forget(let id): try writer.forget(id)
                }
            }
        }
    }

    /// Commits what a new database begins with.
    func initialize(as entry: DatabaseEntry) throws(GraphError) {
        guard let mode = entry.captureMode else { return }
        try commitOwnChange { transaction throws(GraphError) in try transaction.setCaptureMode(mode) }
    }
}
