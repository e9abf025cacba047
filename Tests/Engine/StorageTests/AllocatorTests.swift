import GraphModel
import Storage
import TestSupport
import Testing

@Suite struct AllocatorTests {
    private static let three = Allocation.Topology(primaryCount: 3, secondaryCount: 0)

    private func members(_ zones: [String]) -> [Allocator.Member] {
        zones.enumerated().map { index, zone in
            var member = Allocator.Member(MemberID(UInt32(index + 1)))
            member.zone = zone
            return member
        }
    }

    /// A catalog whose databases were created one after the other.
    private func catalog(_ topologies: [Allocation.Topology], on members: [Allocator.Member]) throws -> Catalog {
        var catalog = Catalog()
        for topology in topologies {
            var entry = DatabaseEntry(catalog.nextID, name: "db\(catalog.nextID.rawValue)", .online)
            var allocator = Allocator(members, catalog)
            entry.allocation = allocator.allocate(entry.id, topology, from: nil)
            try catalog.set(entry)
        }
        return catalog
    }

    private func counts(_ members: [MemberID]) -> [Int] {
        Dictionary(grouping: members) { $0 }.sorted { $0.key < $1.key }.map(\.value.count)
    }

    @Test(arguments: [["", "", "", "", "", ""], ["a", "a", "b", "b", "c", "c"]])
    func copiesAndFirstPlacesAreSpreadEvenly(zones: [String]) throws {
        let all = try catalog(Array(repeating: Self.three, count: 6), on: members(zones)).entries.compactMap(
            \.allocation)
        #expect(counts(all.flatMap(\.primaries)) == [3, 3, 3, 3, 3, 3])
        #expect(counts(all.map { $0.primaries[0] }) == [1, 1, 1, 1, 1, 1])
    }

    @Test func zonesComeBeforeEqualCounts() throws {
        let catalog = try catalog(Array(repeating: Self.three, count: 4), on: members(["a", "a", "a", "a", "b", "c"]))
        #expect(counts(catalog.entries.flatMap { $0.allocation?.primaries ?? [] }) == [1, 1, 1, 1, 4, 4])
    }

    @Test func slaveOnlyMembersAreSecondariesAndDrainedOnesGetNothing() {
        var members = members(["", "", "", ""])
        members[0].isSlaveOnly = true
        members[1].takesCopies = false
        var allocator = Allocator(members, Catalog())
        let allocation = allocator.allocate(.firstCreated, .init(primaryCount: 3, secondaryCount: 1), from: nil)
        #expect(allocation.primaries.map(\.rawValue) == [3, 4] && allocation.secondaries.map(\.rawValue) == [1])
        #expect(!allocation.isComplete)
    }

    @Test func aChangeOfTopologyKeepsTheCopiesThatItCan() throws {
        let members = members(["", "", "", "", ""])
        let catalog = try catalog([Self.three], on: members)
        let former = try #require(catalog.entries.first?.allocation)
        var allocator = Allocator(members, catalog)
        let fewer = allocator.allocate(.firstCreated, .init(primaryCount: 1, secondaryCount: 2), from: former)
        #expect(Set(fewer.members) == Set(former.members))
        let moved = allocator.allocate(.firstCreated, Self.three, from: fewer, without: [former.members[2]])
        #expect(Set(moved.members).intersection(former.members) == Set(former.members.prefix(2)) && moved.isComplete)
    }

    @Test(arguments: 1...60 as ClosedRange<UInt64>) func rebalancingEndsAndHarmsNoZones(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        func below(_ limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }
        let hasZones = below(2) == 0
        let all = members((0..<4 + below(6)).map { _ in hasZones ? "zone\(below(3))" : "" })
        let topologies = (0..<1 + below(30)).map { _ in
            Allocation.Topology(primaryCount: 1 + below(2), secondaryCount: below(2))
        }
        var catalog = try catalog(topologies, on: Array(all.prefix(3)))
        var allocator = Allocator(all, catalog)
        func zoneCount(_ ids: [MemberID]) -> Int { Set(all.filter { ids.contains($0.id) }.map(\.zone)).count }
        for (id, allocation) in allocator.rebalanced() {
            var entry = try #require(catalog[id])
            #expect(allocation.isComplete && Set(allocation.members).count == allocation.members.count)
            #expect(zoneCount(allocation.primaries) >= zoneCount(entry.allocation?.primaries ?? []))
            entry.allocation = allocation
            try catalog.set(entry)
        }
        var again = Allocator(all, catalog)
        #expect(again.rebalanced().isEmpty)
        let copies = catalog.entries.flatMap { $0.allocation?.members ?? [] }
        let copyCounts = all.map { member in copies.count { $0 == member.id } }
        #expect(hasZones || (copyCounts.max() ?? 0) - (copyCounts.min() ?? 0) <= 1)
    }
}
