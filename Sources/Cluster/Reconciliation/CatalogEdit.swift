package import GraphModel
package import Storage

/// A change of the catalog that a server makes by itself.
///
/// It is applied to the catalog of the committing transaction, which may be newer than the one that it was planned on, or of
/// another history. So each checks what it finds, and two members that try the same one do no harm.
package enum CatalogEdit {
    case finishCreation(StoreIdentity)
    case abandonCreation(StoreIdentity, because: GraphError)
    /// Destroys a dropped database whose time is over.
    case expire(StoreIdentity, wallClock: Int64)
    case forget(StoreIdentity)
    case repairAllocations(AllocationRepair)

    package enum Change {
        case set(DatabaseEntry)
        case forget(DatabaseID)
    }

    /// None if a command, or another member, has come first.
    package func changes(to catalog: Catalog) -> [Change] {
        switch self {
        case .finishCreation(let identity): return Self.move(catalog[identity], from: .creating, to: .online)
        case .abandonCreation(let identity, _): return Self.move(catalog[identity], from: .creating, to: .destroyed)
        case .expire(let identity, let wallClock):
            guard let entry = catalog[identity], entry.keptUntil <= wallClock else { return [] }
            return Self.move(entry, from: .dropped, to: .destroyed)
        case .forget(let identity): return catalog[identity]?.state == .destroyed ? [.forget(identity.id)] : []
        case .repairAllocations(let repair): return repair.changes(to: catalog).map(Change.set)
        }
    }

    private static func move(_ entry: DatabaseEntry?, from state: DatabaseEntry.State, to next: DatabaseEntry.State)
        -> [Change]
    {
        guard var entry, entry.state == state else { return [] }
        entry.state = next
        return [.set(entry)]
    }
}
