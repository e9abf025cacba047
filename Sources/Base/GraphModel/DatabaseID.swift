/// Identifies a database within its installation. Unlike a name, it is never given to a second one.
package struct DatabaseID: Sendable, Hashable, Comparable {
    /// The database that every installation has.
    package static let `default`: DatabaseID = DatabaseID(0)
    /// It has the users and the catalog, once there is a second database.
    package static let system: DatabaseID = DatabaseID(1)
    /// That of the first database that a client creates.
    package static let firstCreated: DatabaseID = DatabaseID(2)

    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }

    package static func < (left: DatabaseID, right: DatabaseID) -> Bool { left.rawValue < right.rawValue }
}
