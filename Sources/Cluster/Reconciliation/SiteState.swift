package import GraphModel
package import Replication
package import Storage

/// All that the ``Reconciler`` knows of a server at the beginning of a pass.
package struct SiteState {
    package let now: Instant
    /// Milliseconds since 1970.
    package let wallClock: Int64
    package let catalog: Catalog
    /// The transaction of `system` that the catalog is at least as new as.
    package let catalogTransaction: TransactionID
    /// Names the files in messages.
    package let layout: InstallationLayout
    /// The catalog's entries by id, without that of the default database.
    let entries: [DatabaseEntry]

    package var open: [DatabaseID: OpenDatabase] = [:]
    /// Of each created database that has any, and for which ``needsFiles(of:)`` holds.
    package var files: [DatabaseID: DatabaseFiles] = [:]
    /// Why the files are not known. Then databases are closed, but none is opened, and nothing is removed.
    package var filesError: GraphError?
    /// The databases into whose files a store is being copied: a seed, another member's, or that of a replaced default database.
    package var copyingInto: Set<DatabaseID> = []
    package var defaultNames: DefaultDatabaseNames = DefaultDatabaseNames()
    /// False for a server that must leave its disk as it is.
    package var mayChangeFiles: Bool = true
    /// Whether a change of the catalog that is sent here can commit now.
    package var mayChangeCatalog: Bool = true
    /// Whether the catalog is a primary's. Such a server creates no database, and copies those that are online.
    package var isStandby: Bool = false
    /// nil for a server that stands alone.
    package var cluster: ClusterState?

    package init(
        _ catalog: Catalog, at catalogTransaction: TransactionID, layout: InstallationLayout, now: Instant,
        wallClock: Int64
    ) {
        self.catalog = catalog
        self.catalogTransaction = catalogTransaction
        self.layout = layout
        self.now = now
        self.wallClock = wallClock
        entries = catalog.entries.filter { $0.id != .default }
    }

    /// How far this server may tell the others that it has followed the catalog, after the pass. The transactions of an ended
    /// history have the same numbers as those that replace them.
    package var confirmedTransaction: TransactionID { isCatalogCurrent ? catalogTransaction : .zero }

    var isAlone: Bool { cluster == nil }

    func usesFiles(of id: DatabaseID) -> Bool { open[id] != nil || copyingInto.contains(id) }

    /// Whether the reconciler needs to know the files under an id.
    package func needsFiles(of id: DatabaseID) -> Bool { open[id].flatMap { catalog[$0.identity] }?.state != .online }

    /// If not, the catalog may lack a database, or be of a history that a take-over has ended.
    var isCatalogCurrent: Bool { cluster?.isCatalogCurrent ?? true }
}

/// A created database that a server has open.
package struct OpenDatabase {
    package let identity: StoreIdentity
    package let name: String
    package let openedAt: Instant
    /// nil until it takes part in its cluster.
    package var startedAt: Instant?
    /// Whether clients can name it.
    package var isOffered: Bool = false
    /// Whether a query runs in it, or a transaction is open.
    package var hasClients: Bool = false
    package var hasStore: Bool = false
    /// Whether this server is its master, and can commit.
    package var commitsNow: Bool = false

    // The rest matters only in a cluster.

    package var isCopying: Bool = false
    /// Whether it has been master, or heard one.
    package var hasJoined: Bool = false
    package var hasMaster: Bool = false
    package var isResting: Bool = false
    /// Whether another member has sent something for it.
    package var isAskedFor: Bool = false
    /// Whether its register has let this copy go.
    package var hasLeft: Bool = false
    package var syncSet: [MemberID] = []
    /// What its engine has been told.
    package var assignment: Assignment?

    package init(_ entry: DatabaseEntry, openedAt: Instant) {
        identity = entry.identity
        name = entry.name
        self.openedAt = openedAt
    }
}

/// What a member knows of its cluster.
package struct ClusterState {
    package let ownID: MemberID
    /// That of a master.
    package let leaseTime: Milliseconds
    /// All of them, as the default database knows them.
    package var members: [Allocator.Member] = []
    /// Those that the default database hears, this one too.
    package var heard: Set<MemberID> = []
    /// What each member has said within a lease, this one too.
    package var presences: [MemberID: Presence] = [:]
    /// When each member was last heard.
    package var lastHeardAt: [MemberID: Instant] = [:]
    /// The size of the default database's sync set.
    package var syncSetCount: Int = 0
    /// When this member has started; nil until it has joined its cluster, or given up waiting for that.
    package var joinedSince: Instant?
    /// See ``CatalogLease``.
    package var isCatalogCurrent: Bool = false
    /// Whether this member is the master of `system`.
    package var isCatalogMaster: Bool = false
    /// The databases whose registers the coordinators have retired at this member's request.
    package var retired: Set<DatabaseID> = []

    package init(ownID: MemberID, leaseTime: Milliseconds) {
        self.ownID = ownID
        self.leaseTime = leaseTime
    }
}
