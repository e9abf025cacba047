import Database
import GraphModel
import Storage
import Synchronization
import Testing

/// A write that runs out of ids gets more, and goes on.
@Suite struct IDRefillTests {
    @Test func aLargeWriteRunsOnceAndLeavesFewIDsUnused() async throws {
        let test = try TestDatabase()
        let runCount = Atomic(0)
        let count: UInt64 = 20_000
        let (last, _) = try await test.database.write { transaction throws(GraphError) in
            runCount.add(1, ordering: .relaxed)
            var last = (node: try transaction.createNode(), relationship: RelationshipID(0))
            for _ in 1..<count {
                let node = try transaction.createNode()
                last = (node, try transaction.createRelationship(type: "NEXT", from: last.node, to: node))
            }
            return last
        }
        #expect(runCount.load(ordering: .relaxed) == 1)
        #expect(last.node.rawValue <= count && last.relationship.rawValue <= count)
        let left = test.database.pipeline.reserve.leftCounts
        #expect(left.nodes <= count / 8 && left.relationships <= count / 8)
        await test.database.close()
    }
}
