package import GraphModel
package import Storage

/// Tells a database from every other one, also from one that has its id in another history of the catalog.
///
/// All members derive it from the catalog's entry. Each keeps it in a file beside the database's store.
package struct StoreIdentity: Sendable, Hashable {
    package let id: DatabaseID
    /// Milliseconds since 1970.
    package let createdAt: Int64

    package init(_ id: DatabaseID, createdAt: Int64) {
        self.id = id
        self.createdAt = createdAt
    }
}

extension DatabaseEntry {
    package var identity: StoreIdentity { StoreIdentity(id, createdAt: createdAt) }

    /// Whether the members that hold it have it open.
    package var isRunning: Bool { id != .default && (state == .creating || state == .online) }

    /// If not, an empty store must never take the place of one that is missing.
    package var mayBeginEmpty: Bool { state == .creating && seed.isEmpty }
}

extension Catalog {
    package subscript(identity: StoreIdentity) -> DatabaseEntry? {
        self[identity.id].flatMap { $0.identity == identity ? $0 : nil }
    }
}
