package import GraphModel
package import Replication
package import Storage

/// One thing that a ``DatabaseSite`` is to do.
package enum ReconcilerAction {
    /// Ends the database's queries with this error, and closes its store. Does nothing if it is closed.
    case close(DatabaseID, because: GraphError)
    /// All that the catalog has stopped or dropped is closed. The rest gets the access that the catalog says.
    case confirmCatalog
    /// Writes the identity file of a database that has no files here yet.
    case claim(StoreIdentity)
    /// Writes the identity file beside files that have none. The database also works if that fails.
    case adopt(StoreIdentity)
    /// Copies the seed of a new database. It may take hours, so the site does it outside of the pass.
    case fetchSeed(DatabaseEntry)
    case open(DatabaseEntry)
    case assign(DatabaseID, Assignment?)
    /// Lets it take part in its cluster.
    case start(DatabaseID)
    /// New requests for these databases go to other members, and those for the rest are served.
    case passOn(Set<DatabaseID>)
    /// Lets clients name it.
    case offer(DatabaseEntry)
    /// Commits, in a new database, what it begins with.
    case initialize(DatabaseEntry)
    case commit(CatalogEdit)
    /// Asks the coordinators to end the register of a destroyed database.
    case retire(DatabaseID)
    /// Gives all files under this id other names.
    case setAside(DatabaseID)
    /// Notes on the disk that the catalog has destroyed the database, in a way that needs no free space.
    case condemn(DatabaseID)
    /// Removes a part of condemned files. The note of that goes last.
    case removeSome(DatabaseID)
    /// Removes a part of a copy that has moved. Stores that were set aside for the operator stay.
    case discardSome(DatabaseID)
    case note(NoteLevel, String)
}

/// The actions of one pass, in their order.
package struct ReconcilerPlan {
    struct Step {
        let action: ReconcilerAction
        /// The database whose later steps are left out if this one fails.
        let database: DatabaseID?
        /// Whether the database goes offline if this step fails.
        let isEssential: Bool
        /// Whether the step, and so its database, is left for the next pass once this one has taken long.
        let canWait: Bool
    }

    private(set) var steps: [Step] = []
    /// Whether the next pass should follow at once.
    package internal(set) var hasMore: Bool = false
    /// Whether something waits for the time to pass, or for other members.
    package internal(set) var isWaiting: Bool = false
    /// Whether databases that this server holds are still to be opened, started or copied.
    package internal(set) var isStarting: Bool = false

    mutating func add(
        _ action: ReconcilerAction, for database: DatabaseID? = nil, isEssential: Bool = false, canWait: Bool = false
    ) {
        steps.append(Step(action: action, database: database, isEssential: isEssential, canWait: canWait))
    }
}
