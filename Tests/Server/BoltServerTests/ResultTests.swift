import BoltProtocol
import BoltServer
import Database
import GraphModel
import NIOCore
import QueryEngine
import TestSupport
import Testing

@Suite struct ResultTests {
    private func records(_ numbers: Range<Int64>, byteCount: Int = 0) -> ByteBuffer {
        var writer = PackStreamWriter()
        for number in numbers {
            writer.beginMessage(0x71, fieldCount: 2)
            writer.value(number)
            writer.data([UInt8](repeating: 0, count: byteCount))
            writer.endMessage()
        }
        return writer.take()
    }

    private func numbers(_ buffers: [ByteBuffer]) throws -> [Int64] {
        var chunks = ChunkReader(byteCountMaximum: .max)
        for var buffer in buffers { chunks.append(&buffer) }
        var numbers: [Int64] = []
        while let message = try chunks.next() {
            var reader = PackStreamReader(message)
            _ = try reader.message()
            if case .integer(let number) = try reader.value() { numbers.append(number) }
        }
        return numbers
    }

    @Test(arguments: [0, 100, 70_000]) func portionsAreCutBetweenRecords(_ byteCount: Int) throws {
        var queue = RecordQueue()
        queue.append(records(0..<7, byteCount: byteCount), count: 7)
        queue.append(records(7..<10, byteCount: byteCount), count: 3)
        var taken: [[Int64]] = []
        while !queue.isEmpty {
            var buffers: [ByteBuffer] = []
            #expect(queue.take(4) { buffers.append($0) } == min(4, 10 - 4 * taken.count))
            taken.append(try numbers(buffers))
        }
        #expect(taken == [[0, 1, 2, 3], [4, 5, 6, 7], [8, 9]])
        #expect(queue.byteCount == 0)
    }
}

@Suite struct RoutingTests {
    private func member(_ id: UInt32, _ address: String) -> DatabaseStatus.Member {
        var member = DatabaseStatus.Member(
            id: MemberID(id), address: "", httpAddress: "", backupAddress: "", isSlaveOnly: false, isInSyncSet: true,
            role: .slave, acknowledged: nil, silence: nil, protocolVersion: 2)
        member.boltAddress = address
        return member
    }

    private func routes(master: UInt32?, _ addresses: String...) -> RoutingTable? {
        var status = DatabaseStatus(mode: .ha, role: .slave)
        status.masterID = master.map { MemberID($0) }
        status.members = addresses.enumerated().map { member(UInt32($0 + 1), $1) }
        return RoutingTable(of: status)
    }

    @Test func theMasterWritesAndTheOthersRead() throws {
        let table = try #require(routes(master: 2, "a", "b", "c"))
        #expect(table.writers == ["b"] && table.readers == ["a", "c"] && table.routers == ["a", "b", "c"])
    }

    @Test(arguments: [("c", "b"), ("bc", "a"), ("abc", "bc")])
    func whoIsFarBehindReadsOnlyWhenAllAre(behind: String, readers: String) throws {
        var status = DatabaseStatus(mode: .ha, role: .slave)
        status.masterID = MemberID(1)
        status.members = zip(UInt32(1)..., "abc").map { id, name in
            var entry = member(id, String(name))
            entry.isFarBehind = behind.contains(name)
            return entry
        }
        let table = try #require(RoutingTable(of: status))
        #expect(table.readers.joined() == readers && table.routers.count == 3)
    }

    @Test func aSoundMemberIsItsOwnFirstRouter() {
        var status = DatabaseStatus(mode: .ha, role: .slave)
        status.serverID = MemberID(3)
        status.members = [member(1, "a"), member(2, "b"), member(3, "c")]
        #expect(RoutingTable(of: status)?.routers == ["c", "a", "b"])
        status.isStalled = true
        #expect(RoutingTable(of: status)?.routers == ["a", "b", "c"])
    }

    @Test func withoutAMasterEverybodyWrites() throws {
        let table = try #require(routes(master: nil, "a", "b"))
        #expect(table.writers == ["a", "b"] && table.readers == ["a", "b"])
    }

    @Test func anIsolatedMasterNamesTheMembersThatItLastKnew() throws {
        var status = DatabaseStatus(mode: .ha, role: .master)
        status.masterID = MemberID(1)
        status.members = [member(1, "a"), member(2, ""), member(3, "")]
        status.members[1].lastBoltAddress = "b"
        status.members[2].lastBoltAddress = "c"
        #expect(RoutingTable(of: status)?.routers == ["a"])
        status.isIsolated = true
        let table = try #require(RoutingTable(of: status))
        #expect(table.writers == ["b", "c"] && table.readers == ["a"] && table.routers == ["a", "b", "c"])
    }

    @Test func membersWithoutBoltAreLeftOut() throws {
        let old = try #require(routes(master: 1, "", "b", "c"))
        #expect(old.writers == ["b", "c"] && old.routers == ["b", "c"])
        let alone = try #require(routes(master: 1, "a", "", ""))
        #expect(alone.writers == ["a"] && alone.readers == ["a"])
        #expect(routes(master: 1, "", "") == nil)
    }
}
