import Martlet
import Testing

@Suite struct ConstraintTests {
    private static let unique = "CREATE CONSTRAINT one FOR (n:Item) REQUIRE n.k IS UNIQUE"
    private static let states = "SHOW CONSTRAINTS YIELD state RETURN collect(state)"

    /// The calls by which a program commits a statement on its own thread.
    enum Way: CaseIterable {
        case query, write, writeWithRequestID, byHand

        func commit(_ text: String, in db: GraphDatabase) throws {
            switch self {
            case .query: try db.query(text)
            case .write: try db.write { try db.query(text, in: $0) }
            case .writeWithRequestID: try db.write(requestID: RequestID("schema")) { try db.query(text, in: $0) }
            case .byHand:
                let work = try db.beginTransaction()
                defer { _ = try? work.finish() }
                try db.query(text, in: try work.graph)
                work.success()
                try work.finish()
            }
        }
    }

    @Test(arguments: Way.allCases)
    func aConstraintHoldsWhenItsCommitReturns(_ way: Way) throws {
        try withDatabase { db in
            try db.query("CREATE (:Item {k: 1})")
            try way.commit(Self.unique, in: db)
            #expect(try db.query(Self.states).single() == ["ONLINE"])
            #expect(code { try db.query("CREATE (:Item {k: 1})") } == .constraintViolation)
        }
    }

    @Test(arguments: Way.allCases)
    func aConstraintThatTheGraphViolatesIsRefusedAndNotKept(_ way: Way) throws {
        try withDatabase { db in
            try db.query("CREATE (:Item {k: 1}), (:Item {k: 1})")
            #expect(code { try way.commit(Self.unique, in: db) } == .constraintCreationFailed)
            #expect(try db.query(Self.states).single() == [String]())
        }
    }

    @Test(arguments: [1, 2])
    func ifNotExistsWaitsForAConstraintThatIsStillBeingChecked(copyCount: Int) throws {
        try withDatabase { db in
            try db.query("UNWIND range(1, $count) AS i CREATE (:Item {k: 1})", ["count": .integer(Int64(copyCount))])
            // This call returns before the graph is checked.
            try db.write { try $0.createUniquenessConstraint(label: "Item", keys: ["k"]) }
            let failure = code { try db.query("CREATE CONSTRAINT IF NOT EXISTS FOR (n:Item) REQUIRE n.k IS UNIQUE") }
            #expect(failure == (copyCount == 1 ? nil : .constraintCreationFailed))
            #expect(try db.query(Self.states).single(as: [String].self).contains("ONLINE") == (copyCount == 1))
        }
    }

    @Test func aTaskWaitsForItsConstraintToo() async throws {
        let db = try GraphDatabase.inMemory()
        try await db.query("CREATE (:Item {k: 1}), (:Item {k: 1})")
        let error = await #expect(throws: GraphError.self) { try await db.query(Self.unique) }
        #expect(error?.code == .constraintCreationFailed)
        await db.close()
    }

    @Test func aFailedConstraintIsShownOnlyWithItsState() throws {
        try withDatabase { db in
            try db.query("CREATE (:Item {k: 1}), (:Item {k: 1})")
            // This call promises to return before the graph is checked.
            try db.write { try $0.createUniquenessConstraint(label: "Item", keys: ["k"], name: "one") }
            #expect(code { try db.query("CALL db.awaitIndexes()") } != nil)

            #expect(try db.query(Self.states).single() == ["FAILED"])
            #expect(try db.query("CALL db.constraints() YIELD state").single() == "FAILED")
            for listing in [
                "SHOW CONSTRAINTS", "SHOW CONSTRAINTS YIELD *", "SHOW UNIQUENESS CONSTRAINTS YIELD name",
                "CALL apoc.schema.nodes() YIELD type WHERE type = 'UNIQUENESS' RETURN type",
                "CALL db.schema.visualization() YIELD nodes UNWIND nodes AS n UNWIND n.constraints AS c RETURN c",
                "WITH apoc.schema.node.constraintExists('Item', ['k']) AS exists WHERE exists RETURN exists",
            ] {
                #expect(try db.query(listing).rows.isEmpty, "\(listing)")
            }
            #expect(try db.database.pipeline.readableStore().check().failedConstraints.map(\.name) == ["one"])

            try db.query("DROP CONSTRAINT one")
            #expect(try db.query(Self.states).single() == [String]())
        }
    }
}
