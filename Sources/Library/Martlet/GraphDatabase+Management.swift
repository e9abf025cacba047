extension GraphDatabase {
    /// The values of the manual's management beans that ``status`` lacks.
    public struct Statistics: Sendable {
        public let nodeCount: Int
        public let relationshipCount: Int
        public let fileSizes: StoreFileSizes
        public let locks: LockManager.Statistics
    }

    /// Role, epoch, lag, members and coordinators. It waits for nothing.
    public var status: DatabaseStatus { database.status }

    /// A database that stands alone is its own master.
    public var role: DatabaseStatus.Role { status.role }

    /// All members of the cluster; none for a database that stands alone.
    public var members: [DatabaseStatus.Member] { status.members }

    /// The current role, then each change, until the database is closed. A role may have ended before it is read, so it is no lock.
    public func roleChanges() -> AsyncStream<DatabaseStatus.Role> { database.roles.subscribe() }

    /// Covers every write that has returned here. Drivers accept it, too.
    public var bookmark: String { database.bookmark(after: lastTransactionID) }

    /// Returns when this member can read what a bookmark of any member or driver covers. Throws `.bookmarkTimeout`.
    public func wait(for bookmark: String) async throws(GraphError) {
        var request = Database.RequestOptions()
        request.wait(for: try Bookmark(latestOf: [.string(bookmark)]), in: database.id)
        try await database.waitUntilReady(for: request)
    }

    /// Reads the store's directory.
    public func statistics() throws(GraphError) -> Statistics {
        let store = try database.pipeline.readableStore()
        return Statistics(
            nodeCount: store.nodeCount, relationshipCount: store.relationshipCount, fileSizes: try store.fileSizes(),
            locks: store.locks.statistics)
    }
}
