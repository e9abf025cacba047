package import GraphModel

/// What a member of the primary says of itself. It is sent first, and again when it changes.
package struct SourceProfile: Sendable, Equatable {
    /// That of its default database, which stands for the installation; `.none` while it has no store.
    package var storeID: StoreID = .none
    /// The version of the members' protocol whose entries its logs may have.
    package var protocolVersion: UInt16 = 0
    package var asksForLogin: Bool = false
    /// Whether it allows CREATE DATABASE without a setting.
    package var allowsDatabases: Bool = false
    /// Where clients can write, so at a standby its primary's; empty without Bolt.
    package var boltAddress: String = ""
    /// At a member of a standby: where its clients read. Empty while it is drained.
    package var memberBoltAddress: String = ""
    /// At a standby: see ``FollowerStatus/isStalled(at:)``.
    package var isStalled: Bool = false
    /// `.none` at a primary.
    package var standbyID: StandbyID = .none
    /// At a former primary: see ``Succession``.
    package var successor: StandbyID = .none
    package var hasGivenWay: Bool = false

    package init() {}
}

/// How far a member of the primary is with one database.
package struct Offer: Sendable, Equatable {
    /// A member that is further behind its master is a source only for want of another.
    private static let freshAgeMaximum: Milliseconds = 1000

    /// The last transaction that it knows to be committed.
    package var committed: TransactionID
    package var applied: TransactionID
    /// Up to here the standby may have the entries, because it has the users that go with them. nil for none at all.
    package var released: TransactionID?
    /// For how long the member has known less than its master; nil while it is out of touch with one.
    package var age: Milliseconds?
    /// That of the last transaction that it has applied.
    package var timeline: Timeline = .first

    package init(committed: TransactionID, applied: TransactionID, released: TransactionID?, age: Milliseconds?) {
        self.committed = committed
        self.applied = applied
        self.released = released
        self.age = age
    }

    var isFresh: Bool { age.map { $0 <= Self.freshAgeMaximum } ?? false }
}

/// A standby's request for the entries of one database.
package struct Subscription: Sendable, Equatable {
    package let database: DatabaseID
    /// Tells the answers to it from those to an earlier one.
    package let ticket: UInt64
    package let storeID: StoreID
    /// The end of the standby's log.
    package let position: LogPosition

    package init(_ database: DatabaseID, ticket: UInt64, storeID: StoreID, after position: LogPosition) {
        self.database = database
        self.ticket = ticket
        self.storeID = storeID
        self.position = position
    }
}

/// Why a member sends no entries for a subscription, or no more.
package enum Refusal: UInt8, Sendable {
    /// It does not have the database now, is not that far, or cannot read its log.
    case unavailable
    /// Its log no longer reaches back to the standby's position.
    case pruned
    /// It has another transaction there, or another store.
    case parted
}

/// From a member of the primary to a standby. `docs/internals/formats/standby-link.md` has the bytes.
package enum SourceMessage: Sendable, Equatable {
    case profile(SourceProfile)
    /// The offers that have changed since the last such message, and the databases that the member no longer has.
    case progress(wallClock: Int64, changed: [DatabaseID: Offer], gone: [DatabaseID])
    /// The standby's position is one of this member's history.
    case accepted(DatabaseID, ticket: UInt64)
    case entries(DatabaseID, ticket: UInt64, [LogRecord])
    case refused(DatabaseID, ticket: UInt64, Refusal, reason: String)
}

/// From a standby to a member of its primary.
package enum StandbyMessage: Sendable, Equatable {
    /// So many fit into a frame that the backup service takes.
    package static let positionCountMaximum: Int = 200

    /// Ends an earlier subscription to the same database.
    case follow(Subscription)
    case unfollow(DatabaseID)
    /// The bytes of all entries on this connection that the standby is done with. It opens the window.
    case taken(byteCount: UInt64)
    /// The databases whose last transaction on the standby's disk has changed. `nil` is one that it no longer has.
    case positions([DatabaseID: TransactionID?])
    /// The positions so far are complete.
    case report(name: String, lag: Milliseconds)
    /// The standby will not come back, so nothing need be kept for it.
    case leave(name: String)
    /// From a former standby.
    case supersede(Supersession)
}

extension [LogRecord] {
    /// What they take of the window.
    var windowByteCount: UInt64 { reduce(0) { $0 + UInt64($1.bytes.count) } }
}

/// The name under which a primary lists a standby. It appears in metrics and log lines as it is.
package enum StandbyName {
    package static let allowed: String = "up to 100 letters, digits, and . : _ -, without _ at the beginning"
    private static let memberPrefix: String = "_member."

    /// What a member of a standby calls itself towards the other members.
    package static func ofMember(_ id: MemberID) -> String { memberPrefix + String(id.rawValue) }

    package static func isOfMember(_ name: String) -> Bool { name.hasPrefix(memberPrefix) }

    package static func isValid(_ name: String) -> Bool {
        let isPlain = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".:_-".contains($0)) }
        return isPlain && (1...100).contains(name.utf8.count)
    }
}
