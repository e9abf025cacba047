import Database
import GraphModel
import QueryEngine
import Storage
import Testing

/// `CALL { … } IN TRANSACTIONS`: parts of a statement are committed by themselves.
@Suite struct PartialCommitTests {
    private func run(
        _ test: TestDatabase, _ text: String, _ parameters: [String: Value] = [:]
    ) async throws -> (consumer: RowCollector, transactionID: TransactionID?) {
        try await test.database.query(Statement(text, parameters: parameters)) { RowCollector() }
    }

    private func rows(_ test: TestDatabase, _ text: String) async throws -> [[Value]] {
        try await run(test, text).consumer.rows
    }

    private func integers(_ numbers: [Int64?]) -> [Value] { numbers.map { $0.map { .integer($0) } ?? .null } }

    /// Each part is a transaction, and the bookmark is that of the last one.
    @Test(arguments: [("OF 10 ROWS", 10), ("OF $n ROWS", 34), ("", 1), ("OF 1 ROW", 100), ("OF 33 ROWS", 4)])
    func everySoManyRowsAreCommitted(option: String, count: Int) async throws {
        let test = try TestDatabase()
        let before = test.read.snapshotTransactionID
        let result = try await run(
            test, "UNWIND range(1, 100) AS x CALL { WITH x CREATE (:A {x: x}) } IN TRANSACTIONS \(option)",
            ["n": .integer(3)])
        #expect(result.consumer.statistics?.nodesCreated == 100)
        #expect(result.consumer.statistics?.propertiesSet == 100)
        #expect(result.consumer.rows.isEmpty)
        #expect(result.transactionID == test.read.snapshotTransactionID)
        #expect(test.read.snapshotTransactionID.rawValue - before.rawValue == UInt64(count))
        #expect(try await rows(test, "MATCH (n:A) RETURN count(n), sum(n.x)") == [[.integer(100), .integer(5050)]])
        await test.database.close()
    }

    /// What a part has committed is there for the next one, and for the clauses behind.
    @Test func laterPartsSeeEarlierOnes() async throws {
        let test = try TestDatabase()
        let found = try await rows(
            test,
            """
            UNWIND range(1, 6) AS x
            CALL (x) { OPTIONAL MATCH (n:A) WITH x, count(n) AS before CREATE (m:A {x: x}) RETURN before, m }
            IN TRANSACTIONS OF 2 ROWS
            RETURN x, before, m.x, labels(m), COUNT { MATCH (a:A) WHERE a.x <= x RETURN a }
            """)
        #expect(found.map { $0[1] } == (0..<6).map { .integer($0) })
        #expect(found.map { $0[2] } == (1...6).map { .integer($0) })
        #expect(found.allSatisfy { $0[3] == .list([.string("A")]) })
        #expect(found.map { $0[4] } == (1...6).map { .integer($0) })
        await test.database.close()
    }

    /// What follows the subquery gets all of its rows, also where it sorts, groups, or wants only some of them.
    @Test func whatFollowsGetsTheRows() async throws {
        let test = try TestDatabase()
        let call = "UNWIND range(1, 50) AS x CALL (x) { CREATE (n:B {x: x}) RETURN n } IN TRANSACTIONS OF 7 ROWS "
        #expect(
            try await rows(test, call + "RETURN n.x AS y ORDER BY y DESC LIMIT 2") == [[.integer(50)], [.integer(49)]])
        #expect(try await rows(test, call + "WITH x % 2 AS odd, sum(n.x) AS s RETURN s ORDER BY s").count == 2)
        #expect(try await rows(test, call + "RETURN x LIMIT 1") == [[.integer(1)]])
        #expect(try await rows(test, "MATCH (n:B) RETURN count(n)") == [[.integer(150)]])
        await test.database.close()
    }

    @Test func nothingIsCommittedTwiceOrLostWhenAPartFails() async throws {
        let test = try TestDatabase()
        let call = "UNWIND [1, 2, 3, 0, 5, 6, 7] AS x CALL (x) { CREATE (n:C {x: 6 / x}) RETURN n.x AS y } "
        // What came before stays.
        let error = await code { () async throws(GraphError) in
            try await test.database.query(Statement(call + "IN TRANSACTIONS OF 2 ROWS RETURN y")) { RowCollector() }
        }
        #expect(error == .arithmeticError)
        #expect(try await rows(test, "MATCH (n:C) RETURN count(n)") == [[.integer(2)]])
        let goesOn = try await rows(
            test,
            call + "IN TRANSACTIONS OF 2 ROWS ON ERROR CONTINUE REPORT STATUS AS s "
                + "RETURN x, y, s.committed, s.started, s.errorMessage IS NULL, s.transactionId IS NULL")
        #expect(goesOn.map { $0[1] } == integers([6, 3, nil, nil, 1, 1, 0]))
        #expect(goesOn.map { $0[2] } == [true, true, false, false, true, true, true].map { .boolean($0) })
        #expect(goesOn.allSatisfy { $0[3] == .boolean(true) && $0[4] == $0[2] && $0[5] == .boolean(false) })
        let ends = try await rows(
            test,
            call + "IN TRANSACTIONS REPORT STATUS AS s ON ERROR BREAK OF 2 ROWS RETURN y, s.committed, s.started")
        #expect(ends.map { $0[0] } == integers([6, 3, nil, nil, nil, nil, nil]))
        #expect(ends.map { $0[2] } == [true, true, true, true, false, false, false].map { .boolean($0) })
        #expect(try await rows(test, "MATCH (n:C) RETURN count(n)") == [[.integer(2 + 5 + 2)]])
        // A subquery without RETURN leaves the rows as they are.
        let unit = try await rows(
            test,
            "UNWIND [1, 0] AS x CALL (x) { CREATE (:D {x: 1 / x}) } IN TRANSACTIONS OF 1 ROW ON ERROR CONTINUE RETURN x"
        )
        #expect(unit == [[.integer(1)], [.integer(0)]])
        await test.database.close()
    }

    /// Errors that do not pass are not tried again, whatever the statement says.
    @Test func onlyErrorsThatPassAreTriedAgain() async throws {
        let test = try TestDatabase()
        let found = try await rows(
            test,
            """
            UNWIND [1, 0] AS x CALL (x) { RETURN 1 / x AS y }
            IN 3 CONCURRENT TRANSACTIONS OF 1 ROWS ON ERROR RETRY FOR 3600 SECONDS THEN CONTINUE RETURN y
            """)
        #expect(found == [[.integer(1)], [.null]])
        await test.database.close()
    }

    @Test func aCancelledStatementStopsBetweenParts() async throws {
        let test = try TestDatabase()
        var statement = Statement(
            "UNWIND range(1, 100000) AS x CALL (x) { CREATE (:E) } IN TRANSACTIONS OF 10 ROWS ON ERROR CONTINUE RETURN x"
        )
        let control = ExecutionControl()
        statement.control = control
        let error = await code { [statement] () async throws(GraphError) in
            try await test.database.query(statement) { CancellingConsumer(control) }
        }
        #expect(error == .executionLimit)
        #expect(try await rows(test, "MATCH (n:E) RETURN count(n)") == [[.integer(10)]])
        await test.database.close()
    }

    @Test func anOpenTransactionRefusesIt() async throws {
        let test = try TestDatabase()
        let text = "UNWIND [1] AS x CALL (x) { CREATE (:F) } IN TRANSACTIONS"
        let open = try await test.database.beginDetached()
        var message = ""
        do throws(GraphError) {
            _ = try await open.run { transaction throws(GraphError) in
                try test.database.run(Statement(text), RowCollector(), in: transaction)
            }
        } catch {
            #expect(error.code == .transactionStartFailed)
            message = error.message
        }
        #expect(message.contains("in an implicit transaction"))
        let notes = Notes()
        onThreads([
            {
                do throws(GraphError) {
                    let work = try test.database.beginTransaction()
                    let refused = code { () throws(GraphError) in
                        try test.database.queryBlocking(Statement(text)) { RowCollector() }
                    }
                    notes.note("\(refused == .transactionStartFailed)")
                    try work.finish()
                    let result = try test.database.queryBlocking(Statement(text)) { RowCollector() }
                    notes.note("\(result.transactionID != nil)")
                } catch {
                    notes.note("threw \(error)")
                }
            }
        ])
        #expect(notes.all == ["true", "true"])
        #expect(try await rows(test, "MATCH (n:F) RETURN count(n)") == [[.integer(1)]])
        await test.database.close()
    }

    @Test(
        arguments: [
            "CALL { CALL { CREATE () } IN TRANSACTIONS }", "CREATE () WITH 1 AS x CALL { CREATE () } IN TRANSACTIONS",
            "CALL { RETURN 1 AS x } IN TRANSACTIONS RETURN x UNION RETURN 2 AS x",
            "CALL { CREATE () } IN TRANSACTIONS REPORT STATUS AS s RETURN s",
            "CALL { CREATE () } IN TRANSACTIONS OF 2 ROWS OF 3 ROWS", "CALL { CREATE () } IN TRANSACTIONS ON ERROR",
            "RETURN COUNT { CALL { RETURN 1 AS x } IN TRANSACTIONS RETURN x }",
        ])
    func misplacedPartsAreErrorsOfTheText(text: String) async throws {
        let test = try TestDatabase()
        let error = await code { () async throws(GraphError) in
            try await test.database.query(Statement(text)) { RowCollector() }
        }
        #expect(error == .syntaxError, "\(text)")
        // The reference node.
        #expect(test.store.nodeCount == 1)
        await test.database.close()
    }

    @Test func aPartHasAtLeastOneRow() async throws {
        let test = try TestDatabase()
        for count in ["0", "-1", "'a'", "1.5"] {
            let error = await code { () async throws(GraphError) in
                try await test.database.query(
                    Statement("UNWIND [1] AS x CALL { CREATE () } IN TRANSACTIONS OF \(count) ROWS")
                ) { RowCollector() }
            }
            #expect(error == .argumentError, "\(count)")
        }
        await test.database.close()
    }
}

/// Ends its query at the first rows.
private struct CancellingConsumer: ResultConsumer, Sendable {
    private let control: ExecutionControl

    init(_ control: ExecutionControl) { self.control = control }

    mutating func begin(columns: [String], in transaction: Transaction) {}
    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) { control.cancel() }
    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) {}
}
