import FileSystem
import GraphModel
import Standby
import TestSupport
import Testing

@Suite struct StandbyFormatTests {
    private static let standbyMessages: [StandbyMessage] = [
        .follow(
            Subscription(
                .system, ticket: 3, storeID: StoreID(.max),
                after: LogPosition(epoch: Epoch(2), transactionID: TransactionID(9), checksum: .max))),
        .unfollow(.firstCreated), .taken(byteCount: 1 << 40), .positions([.default: TransactionID(4), .system: nil]),
        .report(name: "far-1:7474", lag: 12), .leave(name: "far"),
        .supersede(Supersession(of: StoreID(5), by: Timeline(.max), at: ["a:1", "[::1]:2"])),
    ]

    private static func sourceMessages() throws -> [SourceMessage] {
        let history = try History()
        for _ in 0..<2 { try history.commit() }
        var profile = SourceProfile()
        profile.storeID = StoreID(5)
        profile.asksForLogin = true
        profile.isStalled = true
        profile.standbyID = StandbyID(3)
        profile.successor = StandbyID(4)
        profile.hasGivenWay = true
        profile.boltAddress = "near:7687"
        profile.memberBoltAddress = "far:7687"
        var offers: [DatabaseID: Offer] = [
            .default: Offer(committed: TransactionID(3), applied: TransactionID(2), released: TransactionID(1), age: 7),
            .system: Offer(committed: .zero, applied: .zero, released: nil, age: nil),
        ]
        offers[.default]?.timeline = Timeline(2)
        return [
            .profile(profile), .progress(wallClock: -1, changed: offers, gone: [.firstCreated]),
            .accepted(.system, ticket: 1),
            .entries(.default, ticket: 2, history.commits.map(\.record)),
            .refused(.default, ticket: 3, .parted, reason: "näh"),
        ]
    }

    @Test func messagesComeBackAsTheyWereAlsoWithLaterFields() throws {
        for message in Self.standbyMessages { #expect(try StandbyMessage(decoding: message.encode() + [1]) == message) }
        for message in try Self.sourceMessages() {
            #expect(try SourceMessage(decoding: message.encode() + [1]) == message)
        }
    }

    @Test func theLongestReportFitsIntoARequestFrame() {
        let positions = (0..<StandbyMessage.positionCountMaximum).map {
            (DatabaseID(UInt64($0)), Optional(TransactionID(1)))
        }
        #expect(StandbyMessage.positions(Dictionary(uniqueKeysWithValues: positions)).encode().count <= 4096)
    }

    @Test func aNameCannotLeaveItsLabel() {
        for name in ["", "a\"b", "a\nb", "ä", String(repeating: "a", count: 101)] {
            #expect(throws: MalformedBytes.self) {
                try StandbyMessage(decoding: StandbyMessage.leave(name: name).encode())
            }
        }
    }

    /// Whatever is still read as a message goes to the end that would get it.
    @Test func damagedMessagesEndNoProcess() throws {
        var random = SeededGenerator(seed: 1)
        let history = try History()
        var member = ModelMember([.default: history.store, .system: history.store])
        var source = LinkSource()
        var follower = Follower(Follower.Options(name: "far", addresses: ["a:1"], protocolVersion: 7), unproven: [])
        follower.connected(to: 0)
        let samples = Self.standbyMessages.map { $0.encode() } + (try Self.sourceMessages()).map { $0.encode() }
        var readCount = 0
        for round in 0..<5000 {
            var bytes = samples[round % samples.count]
            bytes[.random(in: bytes.indices, using: &random)] = [0, 63, 127, 255].randomElement(using: &random) ?? 0
            if round % 7 == 0 { bytes.removeLast(.random(in: bytes.indices, using: &random)) }
            member.now = member.now + 10
            var actions: [FollowerAction] = []
            if let message = try? StandbyMessage(decoding: bytes) {
                _ = try? source.receive(message)
                _ = source.step(at: member)
            } else if let message = try? SourceMessage(decoding: bytes) {
                follower.receive(message, from: 0, now: member.now, into: &actions)
                _ = follower.plan(
                    [.default: HeldDatabase(name: "neo4j")], now: member.now, wallClock: 0, into: &actions)
            } else {
                continue
            }
            readCount += 1
        }
        #expect((1000..<5000).contains(readCount))
    }

    @Test func theFilesComeBackAndNoticeEveryFlippedBit() throws {
        var record = StandbyRecord(id: StandbyID(3))
        record.succession = Succession(to: StandbyID(4), at: ["a:1", "b:1"])
        record.succession?.isGiven = true
        record.succession?.timeline = Timeline(2)
        record.supersededAddresses = ["c:1"]
        record.isPromoted = true
        record.timeline = Timeline(3)
        record.isTimelineBegun = true
        record.isPaused = true
        record.unproven = [.default, DatabaseID(9)]
        var roster = StandbyRoster()
        roster.note(.report(name: "far", lag: 40, positions: [.default: TransactionID(3)]), wallClock: 1000)
        #expect(try StandbyRecord(decoding: record.encode()) == record)
        #expect(try StandbyRoster(decoding: roster.encode()) == roster)
        #expect(roster.entries["far"]?.lag(wallClock: 1500) == 540)
        for bit in 0..<record.encode().count * 8 {
            var bytes = record.encode()
            bytes[bit / 8] ^= 1 << UInt8(bit % 8)
            #expect(throws: MalformedBytes.self) { try StandbyRecord(decoding: bytes) }
        }
        for bytes in [[], [1], record.encode()] {
            #expect(throws: MalformedBytes.self) { try StandbyRoster(decoding: bytes) }
        }
    }

    @Test func aFurtherStandbyTakesThePlaceOfTheLongestSilent() {
        var roster = StandbyRoster()
        for number in 0...StandbyRoster.countMaximum {
            roster.note(.report(name: "s\(number)", lag: 0, positions: [:]), wallClock: Int64(number))
        }
        #expect(roster.entries.count == StandbyRoster.countMaximum)
        #expect(roster.entries["s0"] == nil)
    }
}
