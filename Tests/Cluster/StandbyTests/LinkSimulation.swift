import FileSystem
import GraphModel
import Security
import Standby
import Storage
import TestSupport

/// A standby of three members with several databases, whose logs are pruned.
///
/// The members do not run the cluster's protocol, which the simulator has for one database at a time. Each replays one committed
/// history at a pace of its own.
final class LinkSimulation {
    private struct Member {
        var site: ModelMember
        let holds: LogHolds
        /// Until then it cannot be reached, or is frozen if it has its link.
        var awayUntil = Instant(nanoseconds: 0)
        /// Until then it gets nothing from its master.
        var cutOffUntil = Instant(nanoseconds: 0)
    }

    private static let databases: [DatabaseID] = [.default, .system, .firstCreated, DatabaseID(3)]
    private static let tick: Milliseconds = 25

    let standby: SimulatedStandby
    var hasFaults = true
    var commitsData = true
    /// Has the members release entries without regard to the users, to see that the check notices.
    var ignoresUsers = false

    private let hasDelay: Bool
    private var random: SeededGenerator
    private var histories: [DatabaseID: History] = [:]
    private var members: [Member] = []

    init(seed: UInt64, delay: Milliseconds = 0) throws {
        hasDelay = delay > 0
        random = SeededGenerator(seed: seed)
        standby = SimulatedStandby(of: Self.databases, memberCount: 3, seed: seed, delay: delay)
        for id in Self.databases { histories[id] = try History(hasSimulatedTimes: true) }
        for number in 0..<3 {
            let holds = LogHolds(byteCountMaximum: 4096)
            var options = Store.Options.tiny
            options.logHolds = holds
            var own: [DatabaseID: Store] = [:]
            // The last database lies at two of the members.
            for id in Self.databases where id != Self.databases.last || number > 0 {
                own[id] = try histories[id]?.store.copy(to: "db\(id.rawValue)", on: CrashableFileSystem(), options)
            }
            members.append(Member(site: ModelMember(own), holds: holds))
            members[number].site.users = .unknown
            members[number].site.hasSimulatedClock = true
        }
        standby.check = { [unowned self] in try check($0, at: $1) }
    }

    private var now: Instant { standby.now }
    var hasCaughtUp: Bool { histories.allSatisfy { standby.stores[$0.key]?.applied == $0.value.store.applied } }
    var commitCount: Int { histories.values.reduce(0) { $0 + $1.commits.count } }

    func run(seconds: UInt64) throws {
        for _ in 0..<(seconds * 1000 / Self.tick.rawValue) {
            standby.now = now + Self.tick
            if commitsData { try commit() }
            if hasFaults { try injectFault() }
            for index in members.indices { try stepMember(index) }
            try standby.step()
            try checkLag()
        }
    }

    private func happens(oneIn count: Int) -> Bool { Int.random(in: 0..<count, using: &random) == 0 }
    private func later(upTo limit: UInt64) -> Instant { now + Milliseconds(.random(in: 1...limit, using: &random)) }

    private func commit() throws {
        for id in Self.databases where happens(oneIn: id == .system ? 40 : 8) {
            if id == .system {
                try histories[id]?.changePassword(now: now)
            } else {
                try histories[id]?.commit(now: now, users: histories[.system]?.last ?? .zero)
            }
        }
    }

    private func injectFault() throws {
        let index = Int.random(in: members.indices, using: &random)
        if happens(oneIn: 200) { try disconnect(index, until: later(upTo: 3000)) }
        if happens(oneIn: 300) { members[index].awayUntil = later(upTo: 6000) }
        if happens(oneIn: 300) { members[index].cutOffUntil = later(upTo: 6000) }
        if happens(oneIn: 900) { for index in members.indices { try disconnect(index, until: now + 10_000) } }
        if happens(oneIn: 500) { try standby.crash() }
        if hasDelay, happens(oneIn: 80) { standby.obey(anyCommand()) }
    }

    private func anyCommand() -> Delay.Command {
        let id = Self.databases.randomElement(using: &random) ?? .default
        let transaction = TransactionID((standby.stores[id]?.applied.transactionID.rawValue ?? 0) + 3)
        let time = now.wallClock - .random(in: 0...4000, using: &random)
        let commands: [Delay.Command] = [
            .resume, .resume, .resume, .pause, .applyReceived, .applyUpToTime(time), .applyUpTo(transaction, in: id),
        ]
        return commands.randomElement(using: &random) ?? .resume
    }

    private func disconnect(_ index: Int, until end: Instant) throws {
        members[index].awayUntil = end
        try standby.disconnect(from: index)
    }

    private func stepMember(_ index: Int) throws {
        let isAway = now < members[index].awayUntil
        if !isAway || !standby.isConnected(to: index) { try replicate(to: index) }
        guard !isAway, let positions = try standby.step(member: index, members[index].site) else { return }
        members[index].holds.replace(
            with: Dictionary(uniqueKeysWithValues: positions.map { ("db\($0.rawValue)", [$1]) }))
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
            let age = history[store.applied.transactionID.next].map { now.milliseconds(since: $0.time) } ?? 0
            members[index].site.databases[id]?.age = isCutOff ? nil : age
        }
        if ignoresUsers {
            members[index].site.users = .inDefaultDatabase
        } else if !isCutOff, happens(oneIn: 10) {
            members[index].site.users = .inSystem(histories[.system]?.last ?? .zero, asOf: now)
        }
    }

    // MARK: What must hold

    private func check(_ id: DatabaseID, at position: LogPosition) throws {
        guard let commit = histories[id]?[position.transactionID], commit.record.position == position else {
            throw Violation(description: "\(id) at \(position) is no prefix of the primary's history")
        }
        guard try id == .system || commit.users <= standby.accounts().witnessed else {
            throw Violation(description: "\(id) serves \(position) before the users of \(commit.users)")
        }
    }

    /// The lag is never told shorter than it is, but for the way of one message. A store without a transaction has no time
    /// to go by after a start.
    private func checkLag() throws {
        let slack = SimulatedStandby.delayMaximum + 2 * Self.tick.rawValue
        for (id, database) in standby.status.databases {
            guard let received = database.received, received > .zero, let lacked = histories[id]?[received.next] else {
                continue
            }
            let told = database.lag.value(at: now).rawValue
            guard told + slack < now.milliseconds(since: lacked.time).rawValue else { continue }
            throw Violation(
                description: "\(id) tells a lag of \(told) ms at \(now), and lacks a commit of \(lacked.time)")
        }
    }
}
