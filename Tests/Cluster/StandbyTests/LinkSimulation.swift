import FileSystem
import GraphModel
import Standby
import Storage
import TestSupport

/// A standby and three members of a primary in one thread: the real `Follower`, `LinkSource`, messages and stores.
///
/// The members do not run the cluster's protocol. Each replays one committed history at a pace of its own.
final class LinkSimulation {
    struct Violation: Error, CustomStringConvertible {
        let description: String
    }

    private struct Link {
        var source = LinkSource()
        var toStandby: [(due: Instant, bytes: [UInt8])] = []
        var toSource: [(due: Instant, bytes: [UInt8])] = []
    }

    private struct Member {
        var site: ModelMember
        let holds = LogHolds(byteCountMaximum: 4096)
        var link: Link?
        /// Until then it is down, or frozen if it has its link.
        var awayUntil = Instant(nanoseconds: 0)
        /// Until then it gets nothing from its master.
        var cutOffUntil = Instant(nanoseconds: 0)
    }

    private struct Copy {
        let store: Store
        let source: Int
        /// nil once it has arrived.
        var due: Instant?
    }

    static let databases: [DatabaseID] = [.default, .system, .firstCreated, DatabaseID(3)]
    /// About so many fit into the window of a link.
    static let windowEntryCount = 8
    private static let tick: Milliseconds = 25
    /// One way.
    private static let delayMaximum: UInt64 = 150

    var hasFaults = true
    var commitsData = true
    /// Has the members release entries without regard to the users, to see that the check notices.
    var ignoresUsers = false
    private(set) var counts: [String: Int] = [:]
    private(set) var status = FollowerStatus()
    private(set) var now = Instant(nanoseconds: 1 << 40)

    private var random: SeededGenerator
    private var histories: [DatabaseID: History] = [:]
    private var members: [Member] = []
    private var follower: Follower
    private var disk = CrashableFileSystem()
    private var stores: [DatabaseID: Store] = [:]
    private var copies: [DatabaseID: Copy] = [:]
    private var served: [DatabaseID: TransactionID] = [:]
    private var lastNumber = 0

    init(seed: UInt64) throws {
        random = SeededGenerator(seed: seed)
        follower = Self.makeFollower()
        for id in Self.databases { histories[id] = try History() }
        for number in 0..<3 {
            var member = Member(site: ModelMember([:]))
            var options = Store.Options.tiny
            options.logHolds = member.holds
            var own: [DatabaseID: Store] = [:]
            // The last database lies at two of the members.
            for id in Self.databases where id != Self.databases.last || number > 0 {
                own[id] = try histories[id]?.store.copy(to: "db\(id.rawValue)", on: CrashableFileSystem(), options)
            }
            member.site = ModelMember(own)
            member.site.users = .unknown
            members.append(member)
        }
    }

    private static func makeFollower() -> Follower {
        Follower(Follower.Options(name: "far", addresses: ["a:1", "b:1", "c:1"], protocolVersion: 7), unproven: [])
    }

    var hasCaughtUp: Bool { histories.allSatisfy { stores[$0.key]?.applied == $0.value.store.applied } }
    var commitCount: Int { histories.values.reduce(0) { $0 + $1.commits.count } }

    func run(seconds: UInt64) throws {
        for _ in 0..<(seconds * 1000 / Self.tick.rawValue) {
            now = now + Self.tick
            if commitsData { try commit() }
            if hasFaults { try injectFault() }
            for index in members.indices { try stepMember(index) }
            try stepStandby()
        }
    }

    private func happens(oneIn count: Int) -> Bool { Int.random(in: 0..<count, using: &random) == 0 }
    private func later(upTo limit: UInt64) -> Instant { now + Milliseconds(.random(in: 1...limit, using: &random)) }

    // MARK: The primary

    private func commit() throws {
        for id in Self.databases where happens(oneIn: id == .system ? 40 : 8) {
            try histories[id]?.commit(now: now, users: histories[.system]?.last ?? .zero)
        }
    }

    private func injectFault() throws {
        let index = Int.random(in: members.indices, using: &random)
        if happens(oneIn: 200) { disconnect(index, until: later(upTo: 3000)) }
        if happens(oneIn: 300) { members[index].awayUntil = later(upTo: 6000) }
        if happens(oneIn: 300) { members[index].cutOffUntil = later(upTo: 6000) }
        if happens(oneIn: 900) { for index in members.indices { disconnect(index, until: now + 10_000) } }
        if happens(oneIn: 500) { try crashStandby() }
    }

    private func disconnect(_ index: Int, until end: Instant) {
        members[index].link = nil
        members[index].cutOffUntil = now
        members[index].awayUntil = end
        follower.disconnected(from: index, reason: "the link is cut")
        for (id, copy) in copies.sorted(by: { $0.key < $1.key }) where copy.source == index && copy.due != nil {
            copies[id] = nil
            try? act { follower.failed(id, GraphError(.network, "the link is cut"), now: now, into: &$0) }
        }
    }

    private func stepMember(_ index: Int) throws {
        let isAway = now < members[index].awayUntil
        // One that the standby cannot reach goes on, and a frozen one does not.
        if !isAway || members[index].link == nil { try replicate(to: index) }
        if isAway { return }
        if members[index].link == nil {
            var link = Link()
            link.source.windowByteCount = 600
            link.source.batchByteCount = 300
            members[index].link = link
            follower.connected(to: index)
        }
        guard var link = members[index].link else { return }
        while let first = link.toSource.first, first.due <= now {
            let news = try link.source.receive(try StandbyMessage(decoding: link.toSource.removeFirst().bytes))
            guard case .report(_, _, let positions)? = news else { continue }
            members[index].holds.replace(
                with: Dictionary(uniqueKeysWithValues: positions.map { ("db\($0.key.rawValue)", [$0.value]) }))
        }
        for message in link.source.step(at: members[index].site) {
            if case .entries(_, _, let records) = message { counts["entries sent", default: 0] += records.count }
            link.toStandby.append((later(upTo: Self.delayMaximum), message.encode()))
        }
        members[index].link = link
    }

    private func replicate(to index: Int) throws {
        members[index].site.now = now
        let isCutOff = now < members[index].cutOffUntil
        for id in Self.databases {
            guard let store = members[index].site.databases[id]?.store, let history = histories[id] else { continue }
            if !isCutOff, happens(oneIn: id == .system ? 12 : 2) {
                try store.take(history.commits.dropFirst(Int(store.applied.transactionID.rawValue)).map(\.record))
            }
            if happens(oneIn: 150) { try store.checkpoint() }
            let lacked = history[store.applied.transactionID.next]
            members[index].site.databases[id]?.age =
                isCutOff ? nil : lacked.map { now.milliseconds(since: $0.time) } ?? 0
        }
        if ignoresUsers {
            members[index].site.users = .inDefaultDatabase
        } else if !isCutOff, happens(oneIn: 10) {
            members[index].site.users = .inSystem(histories[.system]?.last ?? .zero, asOf: now)
        }
    }

    // MARK: The standby

    private func crashStandby() throws {
        counts["crashes", default: 0] += 1
        disk = disk.crashClone(using: &random)
        for (id, store) in stores { stores[id] = try Store.open(store.directory, fileSystem: disk, options: .tiny) }
        copies = [:]
        follower = Self.makeFollower()
        for index in members.indices { members[index].link = nil }
    }

    private func stepStandby() throws {
        for index in members.indices {
            while let first = members[index].link?.toStandby.first, first.due <= now {
                members[index].link?.toStandby.removeFirst()
                let message = try SourceMessage(decoding: first.bytes)
                if case .refused(_, _, let refusal, _) = message { counts["\(refusal)", default: 0] += 1 }
                try act { follower.receive(message, from: index, now: now, into: &$0) }
            }
        }
        for (id, copy) in copies where copy.due.map({ $0 <= now }) == true {
            copies[id]?.due = nil
            follower.copied(id, upTo: copy.store.applied.transactionID)
        }
        var held: [DatabaseID: HeldDatabase] = [:]
        for id in Self.databases {
            held[id] = HeldDatabase(name: "db\(id.rawValue)")
            held[id]?.storeID = stores[id]?.storeID ?? .none
            held[id]?.position = stores[id]?.applied ?? .zero
        }
        try act { status = follower.plan(held, now: now, wallClock: 0, into: &$0) }
        try checkLag()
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
            members[source].link?.toSource.append((due, message.encode()))
        case .append(let records, let id):
            try stores[id]?.take(records)
            try check(id)
        case .copy(let id, let source):
            lastNumber += 1
            guard let store = try members[source].site.databases[id]?.store.copy(to: "copy\(lastNumber)", on: disk)
            else {
                throw Violation(description: "member \(source) is asked for a database that it does not have")
            }
            copies[id] = Copy(store: store, source: source, due: later(upTo: 500))
        case .install(let id, _):
            counts[stores[id] == nil ? "first copies" : "later copies", default: 0] += 1
            stores[id] = copies.removeValue(forKey: id)?.store
            try check(id)
            try act { follower.installed(id, into: &$0) }
        case .recordUnproven: throw Violation(description: "there is only one history, and none has parted from it")
        case .note: break
        }
    }

    // MARK: What must hold

    private func check(_ id: DatabaseID) throws {
        guard let position = stores[id]?.applied else { throw Violation(description: "\(id) has no store") }
        guard position.transactionID >= served[id] ?? .zero else { throw Violation(description: "\(id) has gone back") }
        served[id] = position.transactionID
        if position.transactionID == .zero { return }
        guard let commit = histories[id]?[position.transactionID], commit.record.position == position else {
            throw Violation(description: "\(id) at \(position) is no prefix of the primary's history")
        }
        guard id == .system || commit.users <= stores[.system]?.applied.transactionID ?? .zero else {
            throw Violation(description: "\(id) serves \(position) before the users of \(commit.users)")
        }
    }

    /// The lag is never told shorter than it is, but for the way of one message. The histories have the real clock's times, so a
    /// standby that has reached no mark since its start is left out.
    private func checkLag() throws {
        for (id, database) in status.databases where database.state == .following {
            guard let applied = database.applied, let lacked = histories[id]?[applied.next] else { continue }
            let told = database.lag.value(at: now).rawValue
            let slack = Self.delayMaximum + 2 * Self.tick.rawValue
            guard counts["crashes"] == nil, told + slack < now.milliseconds(since: lacked.time).rawValue else {
                continue
            }
            throw Violation(
                description: "\(id) tells a lag of \(told) ms, and lacks a commit of \(lacked.time) at \(now)")
        }
    }
}
