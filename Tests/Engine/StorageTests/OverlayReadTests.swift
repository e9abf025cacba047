import GraphModel
import Storage
import TestSupport
import Testing

/// Reads of many nodes while their changes lie in an overlay.
@Suite struct OverlayReadTests {
    private static let nodeCount: UInt64 = 300
    /// More than a mask of types has bits.
    private static let typeCount = 36

    private struct Edge {
        let type: String
        let start: UInt64
        let end: UInt64
    }

    private struct Model {
        var edges: [UInt64: Edge] = [:]
        var values: [UInt64: Value] = [:]
    }

    private static func makeNodes(_ count: UInt64) throws -> LocalCommitter {
        let committer = try LocalCommitter(try makeSmallStore())
        let transaction = committer.begin(nodes: Int(count))
        for _ in 0..<count { _ = try transaction.createNode() }
        try committer.commitAndWait(transaction)
        return committer
    }

    private static func change(_ model: inout Model, _ committer: LocalCommitter, _ generator: inout SeededGenerator)
        throws
    {
        let transaction = committer.begin(relationships: 200)
        for _ in 0..<200 {
            let node = UInt64.random(in: 0..<nodeCount, using: &generator)
            let edge = Edge(
                type: "T\(Int.random(in: 0..<typeCount, using: &generator))", start: node,
                end: .random(in: 0..<nodeCount / 10, using: &generator))
            let id = try transaction.createRelationship(type: edge.type, from: NodeID(edge.start), to: NodeID(edge.end))
            model.edges[id.rawValue] = edge
            model.values[node] =
                node % 7 == id.rawValue % 7 ? nil : .string(String(repeating: "x", count: Int(id.rawValue % 9)))
            try transaction.setProperty("text", to: model.values[node] ?? .null, ofNode: NodeID(node))
        }
        for id in model.edges.keys.sorted() where Int.random(in: 0..<8, using: &generator) == 0 {
            try transaction.deleteRelationship(RelationshipID(id))
            model.edges[id] = nil
        }
        try committer.commitAndWait(transaction)
    }

    private static func compare(_ read: Transaction, with model: Model, _ nodes: ContiguousArray<UInt64>) throws {
        let vector = Vector()
        #expect(read.read(try #require(read.token(.propertyKey, "text")), of: nodes, areNodes: true, into: vector))
        #expect(nodes.indices.map(vector.value) == nodes.map { model.values[$0] ?? .null })
        for name in [nil] + (0..<typeCount).map({ "T\($0)" }).filter({ read.token(.relationshipType, $0) != nil }) {
            let types = [name].compactMap { $0.flatMap { read.token(.relationshipType, $0) } }
            let edges = model.edges.values.filter { name == nil || $0.type == name }
            for direction in [Direction.outgoing, .incoming] {
                let byNode = Dictionary(grouping: edges) { direction == .outgoing ? $0.start : $0.end }
                let expected = nodes.map {
                    byNode[$0, default: []].map { direction == .outgoing ? $0.end : $0.start }.sorted()
                }
                read.degrees(of: nodes, direction, types: types, into: vector)
                #expect(nodes.indices.map { Int(vector.cells.words[$0]) } == expected.map(\.count))

                var neighbours: ContiguousArray<UInt64> = []
                var counts: ContiguousArray<Int> = []
                read.expand(nodes[...], direction, types: types, neighbours: &neighbours, counts: &counts)
                var rest = neighbours[...]
                let found = counts.map { count in
                    defer { rest = rest.dropFirst(count) }
                    return rest.prefix(count).sorted()
                }
                #expect(found == expected)
            }
        }
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>)
    func eachSnapshotAgreesWithItsModel(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let committer = try Self.makeNodes(Self.nodeCount)
        var model = Model()
        var snapshots: [(read: Transaction, model: Model)] = []
        for round in 0..<6 {
            if round % 3 == 1 { try committer.store.checkpoint() }
            try Self.change(&model, committer, &generator)
            snapshots.append((committer.store.beginRead(), model))
        }
        for (read, model) in snapshots {
            try Self.compare(read, with: model, ContiguousArray(5..<Self.nodeCount))
            try Self.compare(read, with: model, ContiguousArray((0..<Self.nodeCount).shuffled(using: &generator)))
        }
    }

    @Test func readersLoseTimeOnlyToTheChangesThatTheyRead() throws {
        let committer = try Self.makeNodes(1000)
        func link(_ type: String) throws {
            let transaction = committer.begin(relationships: 1000)
            for id in 0..<1000 as Range<UInt64> {
                _ = try transaction.createRelationship(type: type, from: NodeID(id), to: NodeID(0))
            }
            try committer.commitAndWait(transaction)
        }
        func loss(afterReading type: String) throws -> Milliseconds {
            let read = committer.store.beginRead()
            let types = [try #require(read.token(.relationshipType, type))]
            for _ in 0..<100 { read.degrees(of: ContiguousArray(0..<1000), .outgoing, types: types, into: Vector()) }
            return committer.store.readerLoss
        }
        try link("OLD")
        try committer.store.checkpoint()
        try link("NEW")
        #expect(try loss(afterReading: "OLD") == 0)
        #expect(try loss(afterReading: "NEW") == 10)
        try committer.store.checkpoint()
        #expect(try loss(afterReading: "NEW") == 0)
    }

    /// Writes come every 100 ms, and readers lose half of their time.
    @Test(arguments: [(duration: 200, gap: 2200), (duration: 9000, gap: 18_200)] as [(duration: UInt64, gap: UInt64)])
    func aCheckpointComesWhenReadersHaveLostWhatItCosts(duration: UInt64, gap: UInt64) {
        var schedule = CheckpointSchedule()
        var now: UInt64 = 0
        func waitUntilDue(interval: Milliseconds = 900_000) -> UInt64? {
            let start = now
            while now - start < 100_000 {
                now += 100
                let isDue = schedule.isDue(
                    applied: TransactionID(now), checkpointed: TransactionID(start), byteCount: 40_000 << 10,
                    readerLoss: Milliseconds((now - start) / 2), interval: interval, now: now)
                if isDue { return now - start }
            }
            return nil
        }
        #expect(waitUntilDue() == 2200)
        now += duration
        #expect(waitUntilDue() == gap)
        #expect(waitUntilDue(interval: 0) == nil)
    }
}
