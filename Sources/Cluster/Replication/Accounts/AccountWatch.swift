internal import Coordination
internal import FileSystem
package import GraphModel
package import Security
internal import Storage

/// Knows the newest users and roles that a member has seen, and up to which moment they lack no change.
///
/// 1. The master of the database with the users knows, under its lease, a log position that covers every acknowledged change.
///    Once it has applied that position, its users are current as of that moment.
/// 2. Each member asks all others regularly. An answer has the position and the age of the sender's users.
/// 3. Once the asker has that position, or the same users, its own are current as of the *question*, less that age.
/// 4. A member whose log does not bring the position asks for a copy of the users, and goes by that until its store is newer.
///
/// An answer is made after its question, so no delay makes users look younger, and neither does a circle of members. Heartbeats
/// could not tell this: they may have waited in a queue, or come from a deposed master.
///
/// This is a value without a clock, I/O or threads.
package struct AccountWatch: Sendable {
    /// A place in the history of the users.
    package struct Position: Sendable, Comparable {
        /// The users move from the default store to `system` once.
        package let isInSystem: Bool
        package let epoch: Epoch
        package let transaction: TransactionID

        package init(isInSystem: Bool, _ epoch: Epoch, _ transaction: TransactionID) {
            self.isInSystem = isInSystem
            self.epoch = epoch
            self.transaction = transaction
        }

        package static func < (left: Position, right: Position) -> Bool {
            guard left.isInSystem == right.isInSystem else { return right.isInSystem }
            return (left.epoch, left.transaction) < (right.epoch, right.transaction)
        }
    }

    /// Users that have every change up to a position.
    package struct Copy: Sendable {
        package let accounts: Accounts
        package let position: Position

        package init(_ accounts: Accounts, at position: Position) {
            self.accounts = accounts
            self.position = position
        }
    }

    /// The master that a slave follows.
    package struct Master {
        let id: MemberID
        let epoch: Epoch
        let heardAt: Instant
        let clusterVersion: UInt16

        package init(_ id: MemberID, in epoch: Epoch, heardAt: Instant, clusterVersion: UInt16) {
            self.id = id
            self.epoch = epoch
            self.heardAt = heardAt
            self.clusterVersion = clusterVersion
        }
    }

    /// What a member sees of the database with the users.
    package struct Observation {
        /// Those of its store; nil while that cannot be read.
        package var own: Copy?
        /// The commit point, at a master that has its lease.
        package var committed: Position?
        package var master: Master?

        package init() {}
    }

    private struct Confirmation {
        let position: Position
        let moment: Instant
    }

    private struct Peer {
        var askedAt: Instant
        var copySentAt: Instant?
    }

    /// What is known of the release of a master, which is one process throughout its epoch.
    private struct MasterRecord {
        let id: MemberID
        let epoch: Epoch
        var hasAsked: Bool = false
        /// The time in which each observation has found it heard.
        var heard: ClosedRange<Instant>?
    }

    private static let usualInterval: Milliseconds = 250
    /// While the users are too old.
    private static let hurriedInterval: Milliseconds = 50
    /// A member gets a copy of the users at most once in so many intervals.
    private static let copyIntervalCount: UInt64 = 4
    /// A master that sends heartbeats and no questions for so long is of a release before 0.5.0.
    private static let earlierReleaseTime: Milliseconds = 1000
    /// Every release that speaks this version of the protocol asks questions.
    private static let versionWithQuestions: UInt16 = 7
    /// Clocks may run one part in so many apart.
    private static let driftDivisor: UInt64 = 20
    private static let waitingCountMaximum: Int = 64

    package let ageMaximum: Milliseconds
    package private(set) var latest: Copy?
    /// ``latest`` has every change that was acknowledged before this moment; nil if no such moment is known.
    package private(set) var currentAt: Instant?

    private let id: MemberID
    private let address: String
    /// Tells the answers to this process from those to an earlier one, which had another clock.
    private let nonce: UInt64
    private var fingerprint: UInt64 = 0
    /// For positions that ``latest`` has not reached.
    private var waiting: [Confirmation] = []
    /// Those that have asked lately, by their addresses.
    private var peers: [String: Peer] = [:]
    private var askedAt: Instant?
    private var master: MasterRecord?

    package init(of id: MemberID, at address: String, ageMaximum: Milliseconds, nonce: UInt64) {
        self.id = id
        self.address = address
        self.ageMaximum = ageMaximum
        self.nonce = nonce
    }

    package func isCurrent(now: Instant) -> Bool { currentAt.map { now < $0 + ageMaximum } ?? false }

    /// When ``observe(_:now:)`` and ``questions(for:now:)`` are due again.
    package func nextQuestionAt(now: Instant) -> Instant { askedAt.map { $0 + interval(now: now) } ?? now }

    private func interval(now: Instant) -> Milliseconds {
        let usual = isCurrent(now: now) ? Self.usualInterval : Self.hurriedInterval
        return max(1, min(usual, ageMaximum / 4))
    }

    // MARK: The own member

    /// - Parameter now: a moment before the observation began.
    package mutating func observe(_ seen: Observation, now: Instant) {
        if let own = seen.own { adopt(own) }
        if let committed = seen.committed { confirm(committed, asOf: now) }
        trustEarlierRelease(seen.master, now: now)
    }

    /// Such a master answers no question. Its heartbeats are all that can be had.
    ///
    /// Only heartbeats that arrive count, since a master behind a broken link asks nothing either.
    private mutating func trustEarlierRelease(_ seen: Master?, now: Instant) {
        guard let seen, seen.clusterVersion < Self.versionWithQuestions else {
            master?.heard = nil
            return
        }
        if master?.id != seen.id || master?.epoch != seen.epoch {
            master = MasterRecord(id: seen.id, epoch: seen.epoch)
        }
        guard let record = master, !record.hasAsked else { return }

        // A process that has stood still may not have read the questions yet.
        let unbroken = record.heard.flatMap { now < $0.upperBound + Self.earlierReleaseTime ? $0 : nil }
        let since = unbroken?.lowerBound ?? now
        master?.heard = since...max(since, min(seen.heardAt, now))
        guard let latest, seen.heardAt >= since + Self.earlierReleaseTime else { return }
        confirm(latest.position, asOf: min(seen.heardAt, now))
    }

    private mutating func adopt(_ copy: Copy) {
        if let latest, copy.position <= latest.position { return }
        if copy.accounts != latest?.accounts { fingerprint = Self.fingerprint(of: copy.accounts) }
        latest = copy
        for confirmation in exchange(&waiting, with: []) { confirm(confirmation.position, asOf: confirmation.moment) }
    }

    private mutating func confirm(_ position: Position, asOf moment: Instant) {
        if let currentAt, moment <= currentAt { return }
        if let latest, position <= latest.position { return currentAt = moment }
        if waiting.count == Self.waitingCountMaximum { waiting.removeLast() }
        waiting.append(Confirmation(position: position, moment: moment))
    }

    /// FNV-1a.
    private static func fingerprint(of accounts: Accounts) -> UInt64 {
        let offsetBasis: UInt64 = 0xCBF2_9CE4_8422_2325
        let prime: UInt64 = 0x100_0000_01B3
        var writer = ByteWriter()
        accounts.encodeWithRoles(into: &writer)
        return writer.bytes.reduce(offsetBasis) { ($0 ^ UInt64($1)) &* prime }
    }

    // MARK: The others

    /// What to send now, if anything.
    ///
    /// - Parameter members: their addresses. A member that has reached no coordinator knows only those that have asked it.
    package mutating func questions(for members: [String], now: Instant) -> [(frame: AccountFrame, address: String)] {
        if now < nextQuestionAt(now: now) { return [] }
        askedAt = now
        peers = peers.filter { now < $0.value.askedAt + ageMaximum }
        let lacksChanges = waiting.contains { confirmation in currentAt.map { $0 < confirmation.moment } ?? true }
        let question = AccountFrame.Question(
            sender: id, address: address, nonce: nonce, askedAt: now, position: latest?.position,
            fingerprint: fingerprint, wantsCopy: lacksChanges)
        return Set(members + peers.keys).subtracting([address]).sorted().map { (.question(question), $0) }
    }

    /// Returns the answer to a question.
    package mutating func receive(_ frame: AccountFrame, now: Instant) -> (frame: AccountFrame, address: String)? {
        switch frame {
        case .question(let question): return answer(question, now: now).map { (.answer($0), question.address) }
        case .answer(let answer):
            if answer.nonce == nonce, answer.askedAt <= now { take(answer) }
            return nil
        }
    }

    private mutating func answer(_ question: AccountFrame.Question, now: Instant) -> AccountFrame.Answer? {
        if master?.id == question.sender { master?.hasAsked = true }
        let copySentAt = peers[question.address]?.copySentAt
        peers[question.address] = Peer(askedAt: now, copySentAt: copySentAt)
        guard let latest, let currentAt else { return nil }

        let isNews = question.fingerprint != fingerprint && question.position.map { $0 < latest.position } ?? true
        let isCopyDue = copySentAt.map { now >= $0 + interval(now: now) * Self.copyIntervalCount } ?? true
        let sendsCopy = question.wantsCopy && isNews && isCopyDue
        if sendsCopy { peers[question.address]?.copySentAt = now }
        return AccountFrame.Answer(
            nonce: question.nonce, askedAt: question.askedAt, position: latest.position, fingerprint: fingerprint,
            age: now.milliseconds(since: currentAt) + 1, accounts: sendsCopy ? latest.accounts : nil)
    }

    private mutating func take(_ answer: AccountFrame.Answer) {
        if let accounts = answer.accounts ?? (answer.fingerprint == fingerprint ? latest?.accounts : nil) {
            adopt(Copy(accounts, at: answer.position))
        }
        // The clock of a machine that has just booted does not reach that far back.
        let uptime = answer.askedAt.milliseconds(since: Instant(nanoseconds: 0))
        guard answer.age < uptime, case let age = answer.age + answer.age / Self.driftDivisor, age < uptime else {
            return
        }
        confirm(answer.position, asOf: Instant(nanoseconds: answer.askedAt.nanoseconds - age.rawValue * 1_000_000))
    }
}
