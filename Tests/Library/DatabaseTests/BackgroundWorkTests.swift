import Database
import FileSystem
import GraphModel
import QueryEngine
import Storage
import Testing

/// All threads of three members work at once. The thread sanitizer runs this too.
@Suite(.timeLimit(.minutes(10))) struct BackgroundWorkTests {
    private static let roundCount = 12
    private static let documentsPerRound = 40

    private static let createDocuments = """
        UNWIND range(1, \(documentsPerRound)) AS i
        CREATE (:Doc {text: 'common word' + i + ' round' + $round, vector: [toFloat(i), toFloat($round), 1.0]})
        """
    private static let countByText = "CALL db.index.fulltext.queryNodes('texts', 'common') YIELD node RETURN count(*)"
    private static let countNearest =
        "CALL db.index.vector.queryNodes('vectors', 5, [1.0, 2.0, 3.0]) YIELD node RETURN count(*)"

    @discardableResult
    private static func query(
        _ text: String, at member: TestMembers.Member, _ parameters: [String: Value] = [:]
    ) async throws -> [[Value]] {
        try await member.database.query(Statement(text, parameters: parameters)) { RowCollector() }.consumer.rows
    }

    /// An explicit transaction asks the master's sequencer what has changed, while another thread may have it on loan.
    private static func increment(at member: TestMembers.Member) async throws {
        let work = try member.database.beginInteractive(.init())
        try await work.run(nil, isRepeatable: { true }) { tx throws(GraphError) in
            let key = tx.token(.propertyKey, "count")
            guard case .integer(let count)? = key.flatMap({ tx.property($0, ofNode: NodeID(0)) }) else { return }
            try tx.setProperty("count", to: .integer(count + 1), ofNode: NodeID(0))
        }
        _ = try await work.commit { _ throws(GraphError) in }
    }

    private static func write(at member: TestMembers.Member) async throws {
        for round in 0..<roundCount {
            try await query(createDocuments, at: member, ["round": .integer(Int64(round))])
            try await increment(at: member)
        }
    }

    /// A search sees whole transactions only, whatever is being written or merged.
    private static func search(at member: TestMembers.Member, until isDone: () -> Bool) async throws {
        while !isDone() {
            guard case .integer(let count) = try await query(countByText, at: member)[0][0] else { continue }
            #expect(count.isMultiple(of: Int64(documentsPerRound)))
            #expect(try await query(countNearest, at: member) == [[.integer(5)]])
        }
    }

    /// Checkpoints are due too rarely for a test. The member's own thread merges beside this one.
    private static func maintain(_ store: Store, until isDone: () -> Bool) throws {
        while !isDone() {
            try store.checkpoint()
            try store.mergeSearchIndexes()
        }
    }

    /// The changes stay far below the threshold, and the writer never pauses.
    @Test func slowedReadersBringACheckpoint() async throws {
        let test = try TestDatabase()
        func run(_ text: String) async throws -> [[Value]] {
            try await test.database.query(Statement(text)) { RowCollector() }.consumer.rows
        }
        _ = try await run("UNWIND range(1, 20000) AS i CREATE (:Item {n: 1})")
        let before = test.store.checkpointed
        while test.store.checkpointed == before {
            _ = try await run("CREATE (:Other)")
            #expect(try await run("MATCH (n:Item) RETURN sum(n.n)") == [[.integer(20000)]])
            try #require(test.store.readerLoss > 0 || test.store.checkpointed != before)
        }
    }

    @Test func largeCommitsSearchesCheckpointsAndMergesRunSideBySide() async throws {
        let cluster = try await TestMembers {
            // So documents are validated, shipped and applied on other threads, and increments are not.
            $0.bulkByteCount = 1000
            // Under the sanitizer a thread may stand still for longer than the usual lease.
            $0.leaseTime = 4000
            $0.writeTimeout = 120_000
            $0.syncTimeout = 120_000
        }
        let master = try #require(cluster.master)
        try await Self.query("MATCH (n) WHERE id(n) = 0 SET n.count = 0", at: master)
        try await Self.query("CREATE FULLTEXT INDEX texts FOR (n:Doc) ON EACH [n.text]", at: master)
        try await Self.query("CREATE VECTOR INDEX vectors FOR (n:Doc) ON n.vector", at: master)
        try await Self.query(Self.createDocuments, at: master, ["round": .integer(0)])
        for member in cluster.all {
            try await member.member.pullUpdates(timeout: 120_000)
            try await Self.query("CALL db.awaitIndexes()", at: member)
        }

        let (finished, problems) = (Notes(), Notes())
        let isDone: @Sendable () -> Bool = { finished.all.count == cluster.all.count }
        let stores = try cluster.all.map { try $0.member.readableStore() }
        let maintainers = stores.map { store in
            DedicatedThread(name: "test-maintain", niceness: 10) {
                do { try Self.maintain(store, until: isDone) } catch { problems.note("\(error)") }
            }
        }
        try await withThrowingDiscardingTaskGroup { group in
            for member in cluster.all {
                group.addTask {
                    defer { finished.note(member.address) }
                    try await Self.write(at: member)
                }
                group.addTask { try await Self.search(at: member, until: isDone) }
            }
        }
        for thread in maintainers { thread.join() }

        let writeCount = cluster.all.count * Self.roundCount
        let documentCount = (writeCount + 1) * Self.documentsPerRound
        for member in cluster.all {
            try await member.member.pullUpdates(timeout: 120_000)
            #expect(try await Self.query(Self.countByText, at: member) == [[.integer(Int64(documentCount))]])
            let counted = try await Self.query("MATCH (n) WHERE id(n) = 0 RETURN n.count", at: member)
            #expect(counted == [[.integer(Int64(writeCount))]])
        }
        for store in stores { #expect(store.check().problems == []) }
        #expect(problems.all + cluster.failures == [])
        await cluster.close()
    }
}
