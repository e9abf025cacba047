internal import QueryEngine
internal import FileSystem
/// A graph database inside this program. It is stored in a directory.
///
/// ```swift
/// import Martlet
///
/// let db = try GraphDatabase.open("people.db")
/// try db.write { tx in
///     let ada = try tx.createNode("Person", properties: ["name": "Ada"])
///     let charles = try tx.createNode("Person", properties: ["name": "Charles"])
///     try ada.createRelationship("KNOWS", to: charles, properties: ["since": 1833])
/// }
/// for row in try db.query("MATCH (p:Person) RETURN p.name AS name").rows {
///     print(try row.get("name", as: String.self))
/// }
/// ```
///
/// Most methods have two forms. The plain one works on the caller's thread and blocks it while it waits. It is for
/// programs that have threads of their own. The `async` one works on threads of the database. Any number of threads and
/// tasks may use a database at the same time, without any locks around it.
public final class GraphDatabase: Sendable {
    public struct Options: Sendable {
        /// Options of the store, such as sizes, checkpoints, and the contents of a new store.
        public var store = Store.Options()
        /// Threads and time limits.
        public var database = Database.Options()
        /// Whether the database can only be read. The store must then exist.
        public var isReadOnly = false
        /// The program's own procedures and functions.
        public var extensions = CypherExtensions()
        public init() {}
    }

    /// The object that does the work. Servers use it too.
    public let database: Database
    /// What runs around a database that `MartletServer` has opened.
    package let host: (any DatabaseHost)?

    /// Opens a database in a directory. If the directory is empty or missing, a new database is created. After a crash,
    /// the database is recovered first. Only one process at a time can have it open.
    ///
    /// - Throws: `.storeLocked` when another process has it open, `.foreignStore` when the directory contains something
    ///   else, `.formatVersion`, `.corrupt` with file and offset, `.readOnly` when the database does not exist and may
    ///   not be created.
    public static func open(_ path: String, options: Options = Options()) throws(GraphError) -> GraphDatabase {
        try GraphDatabase(path, POSIXFileSystem(), options)
    }

    /// Creates a database without files, for unit tests. It behaves like any other, and is lost when it is closed.
    public static func inMemory(options: Options = Options()) throws(GraphError) -> GraphDatabase {
        var options = options
        options.store.logRetention = .none
        return try GraphDatabase("memory", MemoryFileSystem(), options)
    }

    package init(_ database: Database, host: (any DatabaseHost)? = nil) {
        (self.database, self.host) = (database, host)
    }

    private init(_ path: String, _ fileSystem: any FileSystem, _ options: Options) throws(GraphError) {
        var options = options
        options.store.isReadOnly = options.isReadOnly
        options.database.isReadOnly = options.isReadOnly
        options.database.operations.extensions = try options.extensions.makeCatalog()
        host = nil
        let store = try Store.open(path, fileSystem: fileSystem, options: options.store)
        database = try Database(alone: store, options: options.database)
        if store.reservesReferenceNode, options.store.createsReferenceNode, !options.isReadOnly {
            _ = try database.writeBlocking { transaction throws(GraphError) in try transaction.createReferenceNode() }
        }
    }

    /// Waits for running work to end, and closes the store. Later calls throw `.unavailable`.
    public func close() async { if let host { await host.stop() } else { await database.close() } }

    /// The same. Blocks the thread.
    @available(*, noasync, message: "blocks its thread: use the async close")
    public func close() {
        guard let host else { return database.closeBlocking() }
        waitForOutcome { done in Task { done(await host.stop()) } }
    }

    /// The last transaction that readers can see. It grows with every commit.
    public var lastTransactionID: TransactionID { database.status.applied.transactionID }

    /// How much transactions have waited for locks, and how many deadlocks were prevented.
    public var lockStatistics: LockManager.Statistics {
        get throws(GraphError) { try database.pipeline.readableStore().locks.statistics }
    }

    // MARK: Transaction events

    /// Registers a handler. It is called for every transaction that is about to be committed.
    @discardableResult
    public func register(_ handler: any TransactionEventHandler) -> TransactionEventRegistration {
        database.register(handler)
    }

    /// Removes a handler. Returns false when it was not registered.
    @discardableResult
    public func unregister(_ registration: TransactionEventRegistration) -> Bool { database.unregister(registration) }
}

package protocol DatabaseHost: Sendable {
    /// Shuts down gracefully, and closes the database.
    func stop() async
}
