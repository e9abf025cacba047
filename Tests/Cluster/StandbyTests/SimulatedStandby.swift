import FileSystem
import GraphModel
import Security
import Standby
import Storage
import TestSupport

struct Violation: Error, CustomStringConvertible {
    let description: String
}

/// A standby and its links in one thread: the real `Follower`, `LinkSource`, `DelayedEntries`, messages and stores. Its disk forgets what was not
/// synced.
///
/// It checks that no store goes back, that none has parted from the primary, and that none is ahead of the delay.
final class SimulatedStandby {
    private struct Connection {
        var source = LinkSource()
        var toStandby: [(due: Instant, bytes: [UInt8])] = []
        var toSource: [(due: Instant, bytes: [UInt8])] = []
    }

    private struct Copy {
        let store: Store
        let source: Int
        /// nil once it has arrived.
        var due: Instant?
    }

    /// In ms, one way.
    static let delayMaximum: UInt64 = 150
    /// An entry has at least 64 bytes.
    static let windowByteCount: UInt64 = 600

    var now = Instant(nanoseconds: 1 << 40)
    /// Is called whenever a database serves a new position.
    var check: (DatabaseID, LogPosition) throws -> Void = { _, _ in }
    var windowByteCount = SimulatedStandby.windowByteCount
    private(set) var counts: [String: Int] = [:]
    private(set) var status = FollowerStatus()
    private(set) var stores: [DatabaseID: Store] = [:]

    private let databases: [DatabaseID]
    private let options: Follower.Options
    private var random: SeededGenerator
    private var follower: Follower
    private var delayed: DelayedEntries
    /// The last command since the start.
    private var command: Delay.Command?
    private var links: [Int: Connection] = [:]
    /// The members as they were at their last steps.
    private var sites: [Int: ModelMember] = [:]
    private var disk = CrashableFileSystem()
    private var copies: [DatabaseID: Copy] = [:]
    private var served: [DatabaseID: TransactionID] = [:]
    private var copyCount = 0

    init(of databases: [DatabaseID], memberCount: Int, seed: UInt64, delay: Milliseconds = 0, id: MemberID? = nil) {
        self.databases = databases
        delayed = DelayedEntries(Delay(length: delay))
        let addresses = (0..<memberCount).map { "member:\($0)" }
        var options = Follower.Options(name: "far", addresses: addresses, protocolVersion: 7)
        options.memberID = id
        self.options = options
        follower = Follower(options, unproven: [])
        random = SeededGenerator(seed: seed ^ 0x57A9_DB1)
    }

    private func later(upTo limit: UInt64) -> Instant { now + Milliseconds(.random(in: 1...limit, using: &random)) }

    /// For a member of a standby cluster. Returns the links that it wants.
    func choose(_ sources: SourceChoice) throws -> [Link] {
        follower.choose(sources)
        let wanted = follower.links
        for source in links.keys.sorted() where !wanted.contains(where: { $0.source == source }) {
            try disconnect(from: source)
        }
        return wanted
    }

    /// As the other members of its cluster see it.
    var asSource: ModelMember {
        var site = ModelMember(stores)
        site.now = now
        site.hasSimulatedClock = true
        site.profile.isStalled = status.isStalled(at: now)
        site.users = stores[.system].map { .inSystem($0.applied.transactionID, asOf: now) } ?? .unknown
        for (id, store) in stores {
            let applied = store.applied.transactionID
            site.databases[id]?.age = status.age(of: id, now: now)
            site.databases[id]?.lagTransactions = max(status.committed(of: id), applied).rawValue - applied.rawValue
        }
        return site
    }

    func isConnected(to member: Int) -> Bool { links[member] != nil }

    /// The users by which it would serve clients.
    func accounts() throws -> Accounts {
        guard let store = stores[.system] else { return Accounts() }
        return try delayed.accountsInForce(of: .system, store) ?? store.accounts
    }

    func obey(_ command: Delay.Command) {
        let received = status.databases.compactMapValues(\.received)
        let served = stores.reduce(into: [DatabaseID: Delay.Progress]()) { served, one in
            served[one.key] = Delay.Progress(
                name: "db\(one.key.rawValue)", applied: one.value.applied.transactionID,
                appliedAt: one.value.appliedWallClockMilliseconds, received: received[one.key] ?? .zero)
        }
        do {
            try delayed.delay.obey(command, served: served, received: received, wallClock: now.wallClock)
            self.command = command
        } catch {
            counts["refused commands", default: 0] += 1
        }
    }

    // MARK: Faults

    func disconnect(from member: Int) throws {
        guard links.removeValue(forKey: member) != nil else { return }
        follower.disconnected(from: member, reason: "the link is cut")
        for (id, copy) in copies.sorted(by: { $0.key < $1.key }) where copy.source == member && copy.due != nil {
            copies[id] = nil
            try act { follower.failed(id, GraphError(.network, "the link is cut"), now: now, into: &$0) }
        }
    }

    func crash() throws {
        counts["crashes", default: 0] += 1
        disk = disk.crashClone(using: &random)
        delayed = DelayedEntries(Delay(length: delayed.delay.length, isPaused: delayed.delay.isPaused))
        command = nil
        stores = try stores.mapValues { try Store.open($0.directory, fileSystem: disk, options: .tiny) }
        for id in stores.keys.sorted() { try checkStore(of: id) }
        copies = [:]
        links = [:]
        status = FollowerStatus()
        follower = Follower(options, unproven: [])
    }

    // MARK: Steps

    /// Connects if need be. Returns the last positions that the member has been told in this step.
    @discardableResult
    func step(member: Int, _ site: ModelMember) throws -> [DatabaseID: TransactionID]? {
        sites[member] = site
        if links[member] == nil { follower.connected(to: member) }
        var link = links[member] ?? Connection()
        link.source.windowByteCount = windowByteCount
        link.source.batchByteCount = Int(windowByteCount / 2)
        var reported: [DatabaseID: TransactionID]?
        while let first = link.toSource.first, first.due <= now {
            let news = try link.source.receive(try StandbyMessage(decoding: link.toSource.removeFirst().bytes))
            if case .report(_, _, let positions)? = news { reported = positions }
        }
        for message in link.source.step(at: site) {
            if case .entries(_, _, let records) = message {
                counts[member < options.addresses.count ? "entries sent" : "entries passed on", default: 0] +=
                    records.count
            }
            link.toStandby.append((later(upTo: Self.delayMaximum), message.encode()))
        }
        links[member] = link
        return reported
    }

    func step() throws {
        for member in links.keys.sorted() {
            while let first = links[member]?.toStandby.first, first.due <= now {
                links[member]?.toStandby.removeFirst()
                let message = try SourceMessage(decoding: first.bytes)
                if case .refused(_, _, let refusal, _) = message { counts["\(refusal)", default: 0] += 1 }
                try act { follower.receive(message, from: member, now: now, into: &$0) }
            }
        }
        for (id, copy) in copies where copy.due.map({ $0 <= now }) == true {
            copies[id]?.due = nil
            follower.copied(id, upTo: copy.store.applied.transactionID)
        }
        for id in databases.filter({ $0 != .system }) + [.system] { try applyDue(of: id) }
        var held: [DatabaseID: HeldDatabase] = [:]
        for id in databases {
            var database = HeldDatabase(name: "db\(id.rawValue)")
            if let store = stores[id] {
                database.storeID = store.storeID
                database.position = store.applied
                database.orderedAt = store.appliedWallClockMilliseconds
                try delayed.complete(&database, of: id, store, wallClock: now.wallClock)
            }
            held[id] = database
        }
        try act { status = follower.plan(held, now: now, wallClock: now.wallClock, into: &$0) }
    }

    private func applyDue(of id: DatabaseID) throws {
        guard let store = stores[id] else { return }
        let records = try delayed.due(of: id, store, wallClock: now.wallClock)
        if records.isEmpty { return }
        if let early = records.first(where: { !isWanted($0, of: id) }) {
            throw Violation(description: "\(id) applies \(early) too early, after \(String(describing: command))")
        }
        counts[delayed.delay.isPaused ? "applied up to a target" : "applied after the delay", default: 0] += 1
        try store.take(records)
        try checkStore(of: id)
    }

    private func isWanted(_ record: LogRecord, of id: DatabaseID) -> Bool {
        switch command {
        case .pause: false
        case .applyReceived: true
        case .applyUpToTime(let time): record.wallClockMilliseconds <= time
        case .applyUpTo(let transaction, let database): id == database && record.position.transactionID <= transaction
        case .resume, nil:
            !delayed.delay.isPaused && now.wallClock - record.wallClockMilliseconds >= delayed.delay.length.rawValue
        }
    }

    private func act(_ decide: (inout [FollowerAction]) -> Void) throws {
        var actions: [FollowerAction] = []
        decide(&actions)
        for action in actions { try perform(action) }
    }

    private func perform(_ action: FollowerAction) throws {
        switch action {
        case .send(let message, let source):
            if case .unfollow = message { counts["moves", default: 0] += 1 }
            let due = later(upTo: Self.delayMaximum)
            links[source]?.toSource.append((due, message.encode()))
        case .append(let records, let id):
            if let store = stores[id], try !delayed.take(records, of: id, store) { try store.take(records) }
            try checkStore(of: id)
        case .copy(let id, let source): try copy(id, from: source)
        case .install(let id, _):
            if stores[id] != nil, delayed.delay.isPaused {
                throw Violation(description: "a copy ends the pause of \(id)")
            }
            counts[stores[id] == nil ? "first copies" : "later copies", default: 0] += 1
            stores[id] = copies.removeValue(forKey: id)?.store
            try checkStore(of: id)
            try act { follower.installed(id, into: &$0) }
        case .recordUnproven: throw Violation(description: "a member has another history: \(status)")
        case .note: break
        }
    }

    /// The member may have lost its store since it has offered it, or find damage in it.
    private func copy(_ id: DatabaseID, from source: Int) throws {
        copyCount += 1
        guard let store = try? sites[source]?.databases[id]?.store.copy(to: "copy\(copyCount)", on: disk) else {
            return try act { follower.failed(id, GraphError(.unavailable, "it sends no copy"), now: now, into: &$0) }
        }
        copies[id] = Copy(store: store, source: source, due: later(upTo: 500))
    }

    private func checkStore(of id: DatabaseID) throws {
        guard let position = stores[id]?.applied else { throw Violation(description: "\(id) has no store") }
        guard position.transactionID >= served[id] ?? .zero else { throw Violation(description: "\(id) has gone back") }
        served[id] = position.transactionID
        if position.transactionID != .zero { try check(id, position) }
    }
}
