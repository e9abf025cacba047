internal import FileSystem
package import GraphModel
package import Storage

/// A database that a member of the primary holds.
package struct SourceDatabase: Sendable {
    package let store: Store
    /// What its master has committed beyond the store.
    package var lagTransactions: UInt64 = 0
    /// See ``Offer/age``.
    package var age: Milliseconds? = 0

    package init(_ store: Store) { self.store = store }
}

/// A member of the primary, as its end of a link sees it.
package protocol SourceSite {
    var now: Instant { get }
    /// Milliseconds since 1970.
    var wallClock: Int64 { get }
    var profile: SourceProfile { get }
    var databases: [DatabaseID: SourceDatabase] { get }
    var users: UsersState { get }
}

/// The primary's end of one connection from a standby. It says how far the databases are, and pushes the entries of those
/// that the standby follows here.
///
/// It reads only what is applied, and nothing waits for it. It has no clock, socket or thread.
package struct LinkSource {
    /// What the standby has said of itself.
    package enum News: Equatable {
        case report(name: String, lag: Milliseconds, positions: [DatabaseID: TransactionID])
        case left(name: String)
        case superseded(Supersession)
    }

    private struct Stream {
        let subscription: Subscription
        /// The last entry that has gone out; nil before the subscription is accepted.
        var sent: LogPosition?
        /// Then `sent` may be of another history, which would show only with the entry after it.
        var isOfFormerStore: Bool = false
    }

    private struct Refused: Error {
        let refusal: Refusal
        let reason: String
    }

    private static let progressInterval: Milliseconds = 100
    /// Bounds what a standby can make this end keep.
    private static let databaseCountMaximum: Int = 100_000

    /// Entries under way. With a round trip of 100 ms it allows 160 MiB a second. One entry may exceed it.
    package var windowByteCount: UInt64 = 16 << 20
    /// What one database may send before the next one has its turn.
    package var batchByteCount: Int = 256 << 10
    /// Whether ``step(at:)`` would send more at once.
    package private(set) var hasMore: Bool = false

    private var gate: ReleaseGate = ReleaseGate()
    private var streams: [DatabaseID: Stream] = [:]
    private var stores: [DatabaseID: Store] = [:]
    /// The database that has last sent entries.
    private var lastServed: DatabaseID = .default
    private var sentByteCount: UInt64 = 0
    private var takenByteCount: UInt64 = 0
    private var standbyPositions: [DatabaseID: TransactionID] = [:]
    private var toldProfile: SourceProfile?
    private var toldOffers: [DatabaseID: Offer] = [:]
    private var toldAt: Instant?

    package init() {}

    /// Throws `.invalidRequest` for what no standby says. The connection is to be closed then.
    package mutating func receive(_ message: StandbyMessage) throws(GraphError) -> News? {
        switch message {
        case .follow(let subscription): streams[subscription.database] = Stream(subscription: subscription)
        case .unfollow(let database): streams[database] = nil
        case .taken(let byteCount):
            guard (takenByteCount...sentByteCount).contains(byteCount) else {
                throw GraphError(.invalidRequest, "a standby has taken \(byteCount) of \(sentByteCount) bytes")
            }
            takenByteCount = byteCount
        case .positions(let changed):
            for (database, transaction) in changed { standbyPositions[database] = transaction }
        case .report(let name, let lag): return .report(name: name, lag: lag, positions: standbyPositions)
        case .leave(let name): return .left(name: name)
        case .supersede(let supersession): return .superseded(supersession)
        }
        guard max(streams.count, standbyPositions.count) <= Self.databaseCountMaximum else {
            throw GraphError(.invalidRequest, "a standby names more than \(Self.databaseCountMaximum) databases")
        }
        return nil
    }

    /// Looks at the member, and returns what to send.
    package mutating func step(at site: some SourceSite) -> [SourceMessage] {
        var messages: [SourceMessage] = []
        let profile = site.profile
        if exchange(&toldProfile, with: profile) != profile { messages.append(.profile(profile)) }
        let offers = observe(site)
        serve(offers, into: &messages)
        if toldAt.map({ site.now >= $0 + Self.progressInterval }) ?? true {
            let changed = offers.filter { toldOffers[$0.key] != $0.value }
            let gone = toldOffers.keys.filter { offers[$0] == nil }.sorted()
            messages.append(.progress(wallClock: site.wallClock, changed: changed, gone: gone))
            toldOffers = offers
            toldAt = site.now
        }
        return messages
    }

    private mutating func observe(_ site: some SourceSite) -> [DatabaseID: Offer] {
        let databases = site.databases
        for (id, store) in stores where databases[id]?.store !== store {
            gate.forget(id)
            if streams[id]?.sent != nil { streams[id]?.isOfFormerStore = true }
        }
        stores = databases.mapValues(\.store)
        let applied = stores.mapValues(\.applied.transactionID)
        // In this order: positions, time, users.
        gate.note(applied, now: site.now)
        gate.advance(users: site.users, standbyUsers: standbyPositions[.system])
        var offers: [DatabaseID: Offer] = [:]
        for (id, database) in databases {
            let own = applied[id] ?? .zero
            let released = id == .system ? own : gate.released[id]
            invariant(released ?? own <= own, "only what is applied is released")
            let committed = TransactionID(own.rawValue + database.lagTransactions)
            offers[id] = Offer(committed: committed, applied: own, released: released, age: database.age)
            offers[id]?.timeline = Timeline(of: database.store.applied)
        }
        return offers
    }

    // MARK: Entries

    /// Gives each database one turn, beginning after the one that has had the last. So a full window starves none.
    private mutating func serve(_ offers: [DatabaseID: Offer], into messages: inout [SourceMessage]) {
        hasMore = false
        let ids = streams.keys.sorted()
        for id in ids.filter({ $0 > lastServed }) + ids.filter({ $0 <= lastServed }) {
            guard var stream = streams[id] else { continue }
            do throws(Refused) {
                try serve(&stream, upTo: offers[id]?.released, into: &messages)
                streams[id] = stream
            } catch {
                messages.append(.refused(id, ticket: stream.subscription.ticket, error.refusal, reason: error.reason))
                streams[id] = nil
            }
        }
        if !hasRoom { hasMore = false }
    }

    private var hasRoom: Bool { sentByteCount - takenByteCount < windowByteCount }

    private mutating func serve(
        _ stream: inout Stream, upTo released: TransactionID?, into messages: inout [SourceMessage]
    )
        throws(Refused)
    {
        let subscription = stream.subscription
        guard let store = stores[subscription.database] else {
            throw Refused(refusal: .unavailable, reason: "it does not have the database open")
        }
        if stream.isOfFormerStore { throw Refused(refusal: .unavailable, reason: "its store was replaced") }
        if stream.sent == nil {
            try Self.require(subscription, in: store)
            stream.sent = subscription.position
            messages.append(.accepted(subscription.database, ticket: subscription.ticket))
        }
        guard let sent = stream.sent, let released, sent.transactionID < released, hasRoom else { return }
        let records = try entries(of: store, after: sent, upTo: released)
        guard let last = records.last?.position else { return }
        messages.append(.entries(subscription.database, ticket: subscription.ticket, records))
        stream.sent = last
        sentByteCount += records.windowByteCount
        lastServed = subscription.database
        if last.transactionID < released { hasMore = true }
    }

    /// Throws unless the standby's position is one of this store's history. Equal checksums mean equal logs up to there.
    private static func require(_ subscription: Subscription, in store: Store) throws(Refused) {
        let wanted = subscription.position.transactionID
        guard store.storeID == subscription.storeID else {
            throw Refused(
                refusal: .parted, reason: "it has store \(store.storeID), and the standby \(subscription.storeID)")
        }
        guard wanted <= store.applied.transactionID else {
            throw Refused(refusal: .unavailable, reason: "it has not applied \(wanted)")
        }
        let own: LogPosition?
        do throws(GraphError) { own = try store.position(of: wanted) } catch {
            throw Refused(refusal: .unavailable, reason: error.message)
        }
        guard let own, store.firstAvailable <= wanted.next else { throw pruned(store, after: wanted) }
        guard own == subscription.position else {
            throw Refused(refusal: .parted, reason: "its \(wanted) is another one than the standby's")
        }
    }

    private func entries(of store: Store, after sent: LogPosition, upTo released: TransactionID) throws(Refused)
        -> [LogRecord]
    {
        let read: [LogRecord]?
        do throws(GraphError) {
            read = try store.records(after: sent.transactionID, maximumByteCount: batchByteCount)
        } catch {
            throw Refused(refusal: .unavailable, reason: error.message)
        }
        guard let read else { throw Self.pruned(store, after: sent.transactionID) }
        guard read.first.map({ $0.previousChecksum == sent.checksum }) ?? true else {
            throw Refused(refusal: .unavailable, reason: "its store was replaced")
        }
        return Array(read.prefix { $0.position.transactionID <= released })
    }

    private static func pruned(_ store: Store, after transaction: TransactionID) -> Refused {
        Refused(
            refusal: .pruned,
            reason: "its log begins with \(store.firstAvailable), and the standby ends with \(transaction)")
    }
}
