import GraphModel
import Reconciliation
import Replication
import Storage

/// What the database `system` says, and all that has happened to its databases. Its own replication is not simulated: a member
/// learns a change some time after it is made, and only while it reaches a majority of the voters.
struct SimulatedCatalog {
    struct Version {
        var catalog = Catalog()
        /// Goes back when a take-over cuts off the end.
        var transaction = TransactionID.zero
        /// Never goes back.
        var serial = 0
    }

    private(set) var latest = Version()
    /// The machines that a take-over has given up, until they have read the catalog again.
    var givenUp: Set<Int> = []
    /// The databases that have been online, in any history.
    private(set) var everOnline: [StoreIdentity] = []
    /// Those whose end has been committed, in any history.
    private(set) var destroyed: Set<StoreIdentity> = []
    /// For each database that does not run, since when no member may go by a catalog in which it does.
    var droppedAt: [StoreIdentity: UInt64] = [:]
    /// Where and when each client's write was sent.
    var writes: [UInt64: (database: StoreIdentity, sentAt: UInt64)] = [:]
    /// The database as which each store was first offered.
    var owners: [StoreID: StoreIdentity] = [:]
    /// How many copies were given up after a move.
    var departureCount = 0
    private(set) var lostEndCount = 0
    var hasLostRegisters = false

    /// All databases have the same name, so at most one runs.
    var running: DatabaseEntry? { latest.catalog.entries.first(where: \.isRunning) }

    mutating func commit(_ changes: [CatalogEdit.Change]) throws(GraphError) {
        if changes.isEmpty { return }
        for change in changes {
            switch change {
            case .forget(let id): latest.catalog.forget(id)
            case .set(let entry):
                try latest.catalog.set(entry)
                if entry.state == .destroyed { destroyed.insert(entry.identity) }
                if entry.state == .online, !everOnline.contains(entry.identity) { everOnline.append(entry.identity) }
            }
        }
        latest.transaction = TransactionID(latest.transaction.rawValue + 1)
        advance()
    }

    /// A take-over goes on from what its survivor has.
    mutating func goBack(to version: Version) {
        latest.catalog = version.catalog
        latest.transaction = version.transaction
        lostEndCount += 1
        advance()
    }

    private mutating func advance() {
        latest.serial += 1
        if let running { droppedAt[running.identity] = nil }
    }
}

/// The invariants of each database, by the one that a member has open.
struct DatabaseInvariants {
    private var byDatabase: [StoreIdentity: Invariants] = [:]

    /// A crash also takes what was not synced of the databases that are closed.
    mutating func forget(_ node: SimulatedNode, disk: Bool = false) {
        for database in byDatabase.keys { byDatabase[database]?.forget(node, disk: disk && database == node.identity) }
    }

    mutating func forgetFiles(of database: StoreIdentity, at node: SimulatedNode) {
        byDatabase[database]?.forget(node, disk: true)
    }

    func hasSeenApplied(_ position: LogPosition) -> Bool {
        byDatabase.values.contains { $0.checksum(ofApplied: position.transactionID) == position.checksum }
    }

    mutating func forgetRegisters() { for database in byDatabase.keys { byDatabase[database]?.forgetRegisters() } }

    mutating func acknowledge(_ transactionID: TransactionID, by node: SimulatedNode, _ cluster: SimulatedCluster)
        -> String?
    {
        byDatabase[node.identity, default: Invariants()].acknowledge(transactionID, by: node, cluster)
    }

    mutating func check(_ node: SimulatedNode, _ cluster: SimulatedCluster) -> String? {
        byDatabase[node.identity, default: Invariants()].check(node, cluster)
    }

    mutating func checkGraph(_ node: SimulatedNode) -> String? {
        byDatabase[node.identity, default: Invariants()].checkGraph(node)
    }
}
