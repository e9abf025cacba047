import GraphModel
import Storage
import TestSupport
import Testing

/// The relationships of a range pass through a file when they are more than a checkpoint holds.
@Suite struct DenseRangeTests {
    /// The small store holds 256. The counts end before, at and behind the ends of blocks.
    @Test(arguments: [255, 256, 257, 512, 1500])
    func everyRelationshipIsInItsRunAfterEachCheckpoint(count: Int) throws {
        let committer = try LocalCommitter(try makeSmallStore())
        var transaction = committer.begin()
        let nodes = try (0..<5).map { _ in try transaction.createNode() }
        try committer.commitAndWait(transaction)
        var expected: [RelationshipID: (start: NodeID, end: NodeID)] = [:]
        for round in 0..<4 {
            transaction = committer.begin(relationships: count)
            for id in expected.keys where id.rawValue % 7 == round {
                try transaction.deleteRelationship(id)
                expected[id] = nil
            }
            for number in 0..<count {
                let ends = (start: nodes[number % 11 == 0 ? 1 : 0], end: nodes[2 + number % 3])
                let type = round < 2 || number % 5 > 0 ? "A" : "B"
                expected[try transaction.createRelationship(type: type, from: ends.start, to: ends.end)] = ends
            }
            try committer.commitAndWait(transaction)
            try committer.store.checkpoint()

            let read = committer.store.beginRead()
            for node in nodes {
                var neighbours: ContiguousArray<UInt64> = []
                var ids: ContiguousArray<UInt64> = []
                read.expand(node, .both, types: [], neighbours: &neighbours, relationships: &ids)
                let own = expected.filter { $1.start == node || $1.end == node }
                let wanted = own.map { [$0.rawValue, ($1.start == node ? $1.end : $1.start).rawValue] }
                #expect(ids.count == own.count && Set(zip(ids, neighbours).map { [$0, $1] }) == Set(wanted))
            }
            try read.requireIntact()
        }
    }
}
