import Database
import FileSystem
import GraphModel
import QueryEngine
import Storage
import Synchronization
import TestSupport
import Testing

/// Writes that run on the caller's thread, and whose commits travel together.
@Suite struct BriefWriteTests {
    private typealias Outcomes = Monitor<[BegunWrite<RowCollector>?]>
    private static let increment = "MATCH (n:Item {id: $id}) SET n.count = n.count + 1 RETURN n.count"

    @discardableResult
    private func run(_ test: TestDatabase, _ text: String, id: Int64 = 0) async throws -> [[Value]] {
        let statement = Statement(text, parameters: ["id": .integer(id)])
        return try await test.database.query(statement) { RowCollector() }.consumer.rows
    }

    /// Items 1 to 20, and 100 with the id 0.
    private func withItems(_ body: (TestDatabase) async throws -> Void) async throws {
        let test = try TestDatabase()
        try await run(test, "CREATE INDEX ON :Item(id)")
        try await run(
            test, "UNWIND range(-99, 20) AS i CREATE (:Item {id: CASE WHEN i > 0 THEN i ELSE 0 END, count: 0})")
        try waitUntil("the index is populated") { test.store.schemaStatus().allSatisfy { $0.progress == 1 } }
        try await run(test, Self.increment, id: -1)
        try await body(test)
        await test.database.close()
    }

    private func ready(_ test: TestDatabase, _ text: String, id: Int64) throws -> ReadyStatement {
        let statement = Statement(text, parameters: ["id": .integer(id)])
        guard case .ready(let ready) = try test.database.beginAtOnce(statement, { RowCollector() }) else {
            throw GraphError(.general, "a write was answered at once")
        }
        return ready
    }

    /// Returns the outcomes in the order of their ends.
    private func tryTogether(_ test: TestDatabase, _ statements: [ReadyStatement]) -> [BegunWrite<RowCollector>] {
        let outcomes = Outcomes([])
        let batch = CommitBatch(test.database)
        for ready in statements {
            #expect(test.database.isBriefWrite(ready))
            test.database.writeBriefly(ready, RowCollector(), in: batch) { begun in outcomes.change { $0.append(begun) }
            }
        }
        batch.submit()
        return outcomes.wait { $0.count == statements.count ? $0.compactMap { $0 } : nil } ?? []
    }

    @Test func theCommitsOfABatchShareOneSync() async throws {
        try await withItems { test in
            let before = test.store.logSyncCount
            let outcomes = tryTogether(test, try (1...20).map { try ready(test, Self.increment, id: $0) })
            #expect(
                outcomes.compactMap { test.database.acknowledged($0)?.value.rows }
                    == Array(repeating: [[.integer(1)]], count: 20))
            #expect(test.store.logSyncCount == before + 1)
        }
    }

    @Test func aWriteThatMeetsALockGoesOnElsewhereAndLosesNoUpdate() async throws {
        try await withItems { test in
            let statements = [try ready(test, Self.increment, id: 1), try ready(test, Self.increment, id: 1)]
            let unfinished = tryTogether(test, statements).filter { test.database.acknowledged($0) == nil }
            try #require(unfinished.count == 1)
            let result = try await test.database.query(statements[1], after: unfinished[0]) { RowCollector() }
            #expect(result.consumer.rows == [[.integer(2)]])
        }
    }

    @Test func aTryThatFindsTooManyLeavesNothingBehind() async throws {
        try await withItems { test in
            let statement = try ready(test, Self.increment, id: 0)
            let begun = try #require(tryTogether(test, [statement]).first)
            #expect(!begun.hasRun)
            let result = try await test.database.query(statement, after: begun) { RowCollector() }
            #expect(result.consumer.rows == Array(repeating: [.integer(1)], count: 100))
        }
    }

    @Test(arguments: [
        "UNWIND range(1, $id) AS i CREATE ()", "MATCH (n:Item) SET n.count = $id",
        "MATCH (n:Item {id: $id}) DETACH DELETE n", "MATCH (n:Item {id: $id})-->(m) SET m.count = 0",
        "CREATE ({list: range(1, $id)})", "FOREACH (i IN [$id] | CREATE ())",
    ])
    func workThatMayGrowIsNotBrief(_ text: String) async throws {
        try await withItems { test in
            try await run(test, text, id: 1)
            #expect(!test.database.isBriefWrite(try ready(test, text, id: 2)))
        }
    }
}
