import GraphModel
import Replication
import Storage

/// What the database `system` says of one name. Its own replication is not simulated: a member learns a change some time after it
/// is made, and only while it reaches a majority of the members.
struct SimulatedCatalog {
    struct Entry {
        let database: DatabaseID
        var allocation: Allocation
        var isCreating: Bool
    }

    /// Each change adds one.
    var history: [Entry] = []
    /// For each dropped database, when its DROP has returned.
    var droppedAt: [DatabaseID: UInt64] = [:]
    /// Where and when each client's write was sent.
    var writes: [UInt64: (database: DatabaseID, sentAt: UInt64)] = [:]
    /// How many copies were given up.
    var departureCount = 0

    var latest: Entry { history[history.count - 1] }

    /// The last entry of each database that was online.
    var databases: [Entry] {
        let online = history.filter { !$0.isCreating }
        return Dictionary(online.map { ($0.database, $0) }) { $1 }.values.sorted { $0.database < $1.database }
    }
}

/// A member's part, which `ClusterKeeper` plays in a server. All but the lease is on its disk.
struct SimulatedKeeper {
    /// Its place in ``SimulatedCatalog/history``.
    var version = 0
    var lease = CatalogLease(leaseTime: 1000)
    var inTouchAt: UInt64 = 0
    var isRunning = false
    var withFiles: Set<DatabaseID> = []
    /// How often it has removed the files of a database. The next ones get other names.
    var removalCounts: [DatabaseID: Int] = [:]
}

/// The invariants of each database, by the one that a member has open.
struct DatabaseInvariants {
    private var byDatabase: [DatabaseID: Invariants] = [:]

    /// A crash also takes what was not synced of the databases that are closed.
    mutating func forget(_ node: SimulatedNode, disk: Bool = false) {
        for database in byDatabase.keys { byDatabase[database]?.forget(node, disk: disk && database == node.database) }
    }

    mutating func acknowledge(_ transactionID: TransactionID, by node: SimulatedNode, _ cluster: SimulatedCluster)
        -> String?
    {
        byDatabase[node.database, default: Invariants()].acknowledge(transactionID, by: node, cluster)
    }

    mutating func check(_ node: SimulatedNode, _ cluster: SimulatedCluster) -> String? {
        byDatabase[node.database, default: Invariants()].check(node, cluster)
    }

    mutating func checkGraph(_ node: SimulatedNode) -> String? {
        byDatabase[node.database, default: Invariants()].checkGraph(node)
    }
}
