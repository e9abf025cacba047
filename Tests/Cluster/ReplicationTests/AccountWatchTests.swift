import GraphModel
import Replication
import Security
import TestSupport
import Testing

@Suite struct AccountWatchTests {
    private var master = Self.watch(1)
    private var slave = Self.watch(2)

    private static func watch(_ id: UInt32, nonce: UInt64 = 0) -> AccountWatch {
        AccountWatch(of: MemberID(id), at: "member\(id)", ageMaximum: 30_000, nonce: nonce)
    }

    private static func at(_ seconds: UInt64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

    private static func seen(roles: String..., at number: UInt64, committed: UInt64? = nil) -> AccountWatch.Observation
    {
        var accounts = Accounts()
        for role in roles { accounts.roles.set(role, [Grant(.access)]) }
        var seen = AccountWatch.Observation()
        seen.own = .init(accounts, at: .init(isInSystem: true, Epoch(1), TransactionID(number)))
        seen.committed = committed.map { .init(isInSystem: true, Epoch(1), TransactionID($0)) }
        return seen
    }

    /// The bytes of the master's answer to a question of this moment.
    private mutating func answer(at seconds: UInt64) throws -> [UInt8] {
        let question = try #require(slave.questions(for: ["member1"], now: Self.at(seconds)).first).frame.encode()
        let answer = master.receive(try AccountFrame(decoding: question), now: Self.at(seconds))
        return try #require(answer).frame.encode()
    }

    @Test mutating func aMasterIsCurrentOnceItHasAppliedItsCommitPoint() {
        master.observe(Self.seen(at: 4, committed: 5), now: Self.at(100))
        #expect(master.currentAt == nil)
        master.observe(Self.seen(at: 5, committed: 6), now: Self.at(101))
        #expect(master.currentAt == Self.at(100))
    }

    @Test mutating func anAnswerCountsFromItsQuestionAndOnlyForItsProcess() throws {
        master.observe(Self.seen(at: 5, committed: 5), now: Self.at(100))
        slave.observe(Self.seen(at: 5), now: Self.at(100))
        let frame = try AccountFrame(decoding: try answer(at: 100))
        _ = slave.receive(frame, now: Self.at(140))
        #expect(slave.isCurrent(now: Self.at(129)) && !slave.isCurrent(now: Self.at(130)))

        var restarted = Self.watch(2, nonce: 1)
        restarted.observe(Self.seen(at: 5), now: Self.at(100))
        _ = restarted.receive(frame, now: Self.at(101))
        #expect(restarted.currentAt == nil)
    }

    /// Whether the slave is current after three seconds under a master, whose heartbeats end at some millisecond.
    private mutating func isCurrentUnderMaster(
        heardUntil end: UInt64 = .max, version: UInt16 = 6, asksAt: UInt64? = nil
    )
        -> Bool
    {
        slave = Self.watch(2)
        let start = Self.at(100)
        for elapsed in stride(from: UInt64(0), through: 3000, by: 100) {
            var seen = Self.seen(at: 5)
            let heardAt = start + Milliseconds(min(elapsed, end))
            seen.master = .init(MemberID(1), in: Epoch(1), heardAt: heardAt, clusterVersion: version)
            slave.observe(seen, now: start + Milliseconds(elapsed))
            guard elapsed == asksAt else { continue }
            for (question, _) in master.questions(for: ["member2"], now: start) {
                _ = slave.receive(question, now: start + Milliseconds(elapsed))
            }
        }
        return slave.isCurrent(now: Self.at(103))
    }

    @Test mutating func heartbeatsCountOnlyUnderAMasterOfAnEarlierRelease() {
        let ofEarlierRelease = isCurrentUnderMaster()
        let behindBrokenLink = isCurrentUnderMaster(heardUntil: 200)
        let inNewCluster = isCurrentUnderMaster(version: 7)
        let afterAQuestion = isCurrentUnderMaster(asksAt: 100)
        #expect(ofEarlierRelease && !behindBrokenLink && !inNewCluster && !afterAQuestion)
    }

    @Test mutating func aCopyComesOnlyWhenTheLogDoesNotBringTheChange() throws {
        master.observe(Self.seen(roles: "new", at: 6, committed: 6), now: Self.at(100))
        slave.observe(Self.seen(roles: "old", at: 5), now: Self.at(100))
        _ = slave.receive(try AccountFrame(decoding: try answer(at: 100)), now: Self.at(100))
        #expect(slave.currentAt == nil && slave.latest?.accounts.roles["old"] != nil)
        let withCopy = try answer(at: 101)
        _ = slave.receive(try AccountFrame(decoding: withCopy), now: Self.at(101))
        slave.observe(Self.seen(roles: "old", at: 5), now: Self.at(101))
        #expect(slave.isCurrent(now: Self.at(101)) && slave.latest?.accounts == master.latest?.accounts)

        // No frame ends the process.
        var random = SeededGenerator(seed: 1)
        let question = try #require(slave.questions(for: ["member1"], now: Self.at(102)).first).frame.encode()
        for round in 0..<5000 {
            var bytes = round.isMultiple(of: 2) ? withCopy : question
            bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: .min ... .max, using: &random)
            if let frame = try? AccountFrame(decoding: bytes) { _ = slave.receive(frame, now: Self.at(103)) }
        }
    }
}
