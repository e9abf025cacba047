import Coordination
import FileSystem
import GraphModel
import Replication
import TestSupport
import Testing

/// What members send once there are several databases.
@Suite struct DatabaseFrameTests {
    private static let position = RestPosition(
        LogPosition(epoch: Epoch(3), transactionID: TransactionID(9), checksum: 1))

    private static var presence: Presence {
        var presence = Presence(of: MemberID(2))
        presence.catalogTransaction = TransactionID(12)
        presence.isReadOnly = true
        presence.failed = [DatabaseID(40)]
        presence.relayTicket = "12-34"
        for number: UInt64 in 0..<64 {
            var report = Presence.Report()
            report.restingAt = number & 1 == 0 ? nil : position
            report.isServing = number & 2 != 0
            report.hasOrders = number & 4 != 0
            report.isFarBehind = number & 8 != 0
            report.isMaster = number & 16 != 0
            report.isCopying = number & 32 != 0
            report.storeID = StoreID(number)
            presence.reports[DatabaseID(number + 1)] = report
        }
        return presence
    }

    @Test func aFrameOfTheDefaultDatabaseIsAsReleased() {
        let frame = ClusterFrame.member(.pull(id: 1), from: MemberID(1))
        #expect(DatabaseFrame(frame, for: .default).encode() == frame.encode())
    }

    @Test func anotherDatabaseIsNamedAndEarlierReleasesDropItsFrames() throws {
        let bytes = DatabaseFrame(.member(.rest(Self.position), from: MemberID(1)), for: DatabaseID(7)).encode()
        let decoded = try DatabaseFrame(decoding: bytes)
        guard case .member(let message, _, _) = decoded.content else {
            throw MalformedBytes(offset: 0, detail: "other")
        }
        #expect(decoded.database == DatabaseID(7) && message == .rest(Self.position))
        #expect(throws: MalformedBytes.self) { try ClusterFrame(decoding: bytes) }
        #expect(throws: MalformedBytes.self) { try ClusterFrame(decoding: Self.presence.encode()) }
    }

    @Test func aPresenceArrivesAsItWasSent() throws {
        #expect(try Presence(decoding: Self.presence.encode()) == Self.presence)
    }

    @Test func damagedBytesAreRefusedOrReadButNeverTrap() throws {
        var entry = RaftEntry()
        entry[DatabaseID(2)].epoch = Epoch(1)
        entry[DatabaseID(3)] = .retired
        let append = RaftMessage.append(term: 1, entry: entry, commitIndex: 0, heartbeat: 1, nonce: 0)
        let frame = ClusterFrame.raft(append, from: "c").encode()
        guard case .raft(append, _) = try ClusterFrame(decoding: frame) else {
            throw MalformedBytes(offset: 0, detail: "the table did not arrive")
        }
        var generator = SeededGenerator(seed: 1)
        var refusedCount = 0
        for original in [frame, Self.presence.encode()] {
            for _ in 0..<5000 {
                var bytes = original
                bytes[Int.random(in: bytes.indices, using: &generator)] = .random(in: 0...255, using: &generator)
                let isRead = (try? DatabaseFrame(decoding: bytes)) != nil || (try? Presence(decoding: bytes)) != nil
                if !isRead { refusedCount += 1 }
            }
        }
        #expect(refusedCount > 500)
    }

    @Test(arguments: [3, 4, 5]) func mastersAreSpreadEvenlyAlsoAfterAFailure(memberCount: UInt32) {
        var conditions = ServerConditions()
        conditions.membership.electable = (1...memberCount).map(MemberID.init)
        let orders = (2..<122).map { conditions.favourites(for: DatabaseID($0)) }
        for failed in [nil] + conditions.membership.electable {
            let masters = orders.compactMap { $0.first { $0 != failed } }
            let counts = Dictionary(grouping: masters) { $0 }.values.map(\.count)
            #expect(Set(counts).count == 1 && counts.count == Int(memberCount) - (failed == nil ? 0 : 1))
        }
    }
}
