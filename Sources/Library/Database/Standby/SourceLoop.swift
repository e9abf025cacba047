internal import FileSystem
internal import GraphModel
internal import Replication
internal import Standby
internal import Storage
internal import Synchronization

/// A member's connection from one standby. All calls may come from any thread, and none blocks.
package protocol LinkChannel: Sendable {
    /// Whether the socket has taken nearly all that was sent.
    var isWritable: Bool { get }
    func send(_ payload: [UInt8])
    func close()
}

/// Runs the ``LinkSource`` of one connection on a thread of its own.
///
/// It looks at the stores at fixed times, and no commit wakes it. So a standby costs a commit nothing, and entries go in batches.
final class SourceLoop: Sendable {
    private struct Inbox {
        var frames: [[UInt8]] = []
        var byteCount: Int = 0
        var isClosed: Bool = false
    }

    private static let lookInterval: Milliseconds = 25
    /// While entries wait for the socket.
    private static let hurriedInterval: Milliseconds = 1
    /// A standby reports four times a second, unless it applies a large transaction.
    private static let silenceMaximum: Milliseconds = 120_000
    /// Beyond it the connection is closed. It has room for the subscriptions and positions of many thousand databases.
    private static let inboxByteCountMaximum: Int = 4 << 20

    private let channel: any LinkChannel
    private let site: MemberSource
    private let inbox: Monitor<Inbox> = Monitor(Inbox())
    private let thread: Mutex<DedicatedThread?> = Mutex(nil)

    init(_ channel: any LinkChannel, _ site: MemberSource) {
        self.channel = channel
        self.site = site
    }

    /// Returns false where the system allows no further thread.
    func start(onNews: @escaping @Sendable (LinkSource.News) -> Void, onEnd: @escaping @Sendable () -> Void) -> Bool {
        let started = DedicatedThread(ifPossible: "martlet-source") { [self] in
            run(onNews)
            channel.close()
            onEnd()
        }
        thread.withLock { $0 = started }
        return started != nil
    }

    /// - Parameter frame: nil at the end of the connection.
    func receive(_ frame: [UInt8]?) {
        let isClosed = inbox.withLock { inbox in
            guard let frame, inbox.byteCount < Self.inboxByteCountMaximum else {
                inbox.isClosed = true
                return true
            }
            inbox.frames.append(frame)
            inbox.byteCount += frame.count
            return false
        }
        if isClosed { inbox.signal() }
    }

    func closeAndWait() {
        receive(nil)
        thread.withLock { $0.take() }?.join()
    }

    private func run(_ onNews: (LinkSource.News) -> Void) {
        var source = LinkSource()
        var site = site
        var heardAt = Instant.now
        while Instant.now < heardAt + Self.silenceMaximum {
            // The last frame may be a goodbye.
            let arrived = inbox.withLock { exchange(&$0, with: Inbox(isClosed: $0.isClosed)) }
            for frame in arrived.frames {
                do { if let news = try source.receive(try StandbyMessage(decoding: frame)) { onNews(news) } } catch {
                    return
                }
                heardAt = .now
            }
            if arrived.isClosed { return }
            if channel.isWritable {
                site.refresh()
                for message in source.step(at: site) { channel.send(message.encode()) }
            }
            if source.hasMore, channel.isWritable { continue }
            let end = Instant.now + (source.hasMore ? Self.hurriedInterval : Self.lookInterval)
            _ = inbox.wait(untilNanoseconds: end.nanoseconds) { $0.isClosed ? true : nil }
        }
    }
}

/// A running server, as the source of a link sees it.
struct MemberSource: SourceSite, Sendable {
    private struct Held {
        let database: Database
        /// The last transaction that its master is known to have committed.
        let committed: UInt64
        let age: Milliseconds?
    }

    /// The status of hundreds of databases is too dear for each look.
    private static let refreshInterval: Milliseconds = 250

    private let defaultDatabase: Database
    private let allowsDatabases: @Sendable () -> Bool
    private var held: [Held] = []
    private var refreshedAt: Instant?
    private(set) var profile: SourceProfile = SourceProfile()

    init(_ defaultDatabase: Database, asksForLogin: Bool, allowsDatabases: @escaping @Sendable () -> Bool) {
        self.defaultDatabase = defaultDatabase
        self.allowsDatabases = allowsDatabases
        profile.asksForLogin = asksForLogin
    }

    var now: Instant { .now }
    var wallClock: Int64 { wallClockMilliseconds() }
    private var registry: DatabaseRegistry { defaultDatabase.context.databases }

    /// Whether it is a standby whose stores lack revocations that it knows.
    var hasDelay: Bool { registry.ofStandby.map { $0.status.delay.length > 0 || $0.status.waitingCount > 0 } ?? false }

    mutating func refresh() {
        // Writes are stopped until the successor hears it.
        let hasGivenWayNow = !profile.hasGivenWay && registry.ofStandby?.status.succession?.isGiven == true
        guard hasGivenWayNow || refreshedAt.map({ now >= $0 + Self.refreshInterval }) ?? true else { return }
        refreshedAt = now
        held = registry.all.map { database in
            let status = database.pipeline.status
            let isInTouch = status.servingRole != .pending && !status.isCutOff && !status.isStalled
            let committed = status.applied.transactionID.rawValue &+ status.lagTransactions
            return Held(database: database, committed: committed, age: isInTouch ? status.lag : nil)
        }
        let status = defaultDatabase.pipeline.status
        // It stays while a copy replaces the store.
        if let storeID = status.storeID, storeID != .none { profile.storeID = storeID }
        profile.protocolVersion = status.clusterVersion ?? UInt16(ReplicationMessage.protocolVersion)
        profile.allowsDatabases = allowsDatabases()
        profile.boltAddress = defaultDatabase.boltAddress
        registry.ofStandby?.status.complete(&profile, now: now)
        profile.memberBoltAddress = registry.ofStandby?.membership?.boltAddress ?? ""
    }

    var databases: [DatabaseID: SourceDatabase] {
        var databases: [DatabaseID: SourceDatabase] = [:]
        let ofStandby = registry.isStandby ? registry.ofStandby?.status : nil
        for one in held {
            guard let store = try? one.database.pipeline.readableStore(), store.foundDamage == nil else { continue }
            var database = SourceDatabase(store)
            let committed = ofStandby.map { $0.committed(of: one.database.id).rawValue } ?? one.committed
            database.lagTransactions = committed - min(committed, store.applied.transactionID.rawValue)
            database.age = ofStandby.map { $0.age(of: one.database.id, now: now) } ?? one.age
            databases[one.database.id] = database
        }
        return databases
    }

    var users: UsersState {
        let moment = now
        guard let system = registry.system else {
            let role = (try? defaultDatabase.pipeline.readableStore()).map { Catalog(of: $0).role }
            return role == .standard ? .inDefaultDatabase : .unknown
        }
        guard let findings = registry.accountFeed?.findings else {
            return (try? system.pipeline.readableStore()).map { .inSystem($0.applied.transactionID, asOf: moment) }
                ?? .unknown
        }
        guard let position = findings.latest?.position, position.isInSystem, let currentAt = findings.currentAt else {
            return .unknown
        }
        return .inSystem(position.transaction, asOf: currentAt)
    }
}
