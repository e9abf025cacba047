import FileSystem
import Martlet
import Testing

@Suite struct ExtensionTests {
    private func open(_ add: (inout CypherExtensions) -> Void) throws -> GraphDatabase {
        var options = GraphDatabase.Options()
        add(&options.extensions)
        return try .inMemory(options: options)
    }

    @Test func proceduresAndFunctionsBelongToTheirDatabase() throws {
        let db = try open {
            $0.addFunction("app.repeat", parameters: ["text", "count"]) { (_, text: String, count: Int?) in
                .string(String(repeating: text, count: count ?? 2))
            }
            for (name, writes) in [("app.make", true), ("app.sneak", false)] {
                $0.addProcedure(name, yields: ["node"], writes: writes, needs: .read) {
                    [[.node(try $0.transaction.createNode("N").id)]]
                }
            }
            $0.addProcedure("app.short", yields: ["a", "b"], needs: .read) { _ in [[1]] }
            $0.addProcedure("app.nested", yields: ["a"], needs: .read) { try $0.execute("RETURN app.repeat('n')") }
        }
        let other = try GraphDatabase.inMemory()
        defer { for one in [db, other] { one.close() } }
        #expect(
            try db.query("RETURN app.repeat('a'), App.Repeat('b', 3), app.repeat(null)").rows[0].values == [
                "aa", "bbb", .null,
            ])
        #expect(try db.query("UNWIND range(1, 3000) AS i RETURN sum(size(app.repeat('a', i % 2)))").single() == 1500)
        #expect(try db.query("UNWIND [1, 2] AS i CALL app.make() YIELD node MATCH (n:N) RETURN count(*)").single() == 4)
        #expect(try db.query("CALL app.nested()").single() == "nn")
        #expect(
            try db.query("SHOW PROCEDURES YIELD name, mode WHERE name = 'app.make' RETURN mode").single() == "WRITE")
        #expect(code { try db.query("RETURN app.repeat('a', 'b')") } == .typeError)
        #expect(code { try db.query("CREATE (a) WITH a CALL app.sneak() YIELD node RETURN node") } == .accessMode)
        #expect(code { try db.query("CALL app.short()") } == .procedureCallFailed)
        #expect(code { try other.query("CALL app.make()") } == .procedureNotFound)
    }

    @Test(arguments: [("plain", []), ("coll.sort", []), ("app.f", ["extra"])])
    func wrongDefinitionsAreRefused(_ name: String, _ parameters: [String]) {
        #expect(code { try open { $0.addFunction(name, parameters: parameters) { _ in 1 } } } == .argumentError)
    }

    /// A name that a release adds must never join those that are refused: a program may have taken it before.
    @Test func onlyTheBuiltInNamesOfVersion04AreRefused() throws {
        let db = try GraphDatabase.inMemory()
        defer { db.close() }
        func names(_ kind: String) throws -> [String] {
            try db.query("SHOW \(unsafe: kind) YIELD name WHERE name CONTAINS '.' RETURN collect(DISTINCT name)")
                .single()
        }
        func isRefused(_ add: (inout CypherExtensions) -> Void) -> Bool {
            var extensions = CypherExtensions()
            add(&extensions)
            return code { try extensions.makeCatalog() } != nil
        }
        let procedures = try names("PROCEDURES").filter { name in
            isRefused { $0.addProcedure(name, needs: .read) { _ in [] } }
        }
        let functions = try names("FUNCTIONS").filter { name in isRefused { $0.addFunction(name) { _ in 1 } } }
        #expect(procedures.count == 80 && procedures.contains("db.labels"))
        #expect(functions.count == 39 && functions.contains("point.distance"))
    }

    @Test func aProgramKeepsItsOwnPartsOfAPOC() throws {
        let db = try open {
            $0.addFunction("apoc.text.random", parameters: []) { _ in "own" }
            $0.addProcedure("apoc.nodes.delete", yields: ["node"], writes: true, needs: .write) {
                [[.node(try $0.transaction.createNode("N").id)]]
            }
        }
        defer { db.close() }
        #expect(try db.query("CALL apoc.nodes.delete() YIELD node RETURN apoc.text.random()").single() == "own")
        #expect(try db.query("SHOW FUNCTIONS YIELD name WHERE name = 'apoc.text.random' RETURN count(*)").single() == 1)
    }

    @Test func aStreamWaitsForItsReader() async throws {
        let produced = Monitor(0)
        let db = try open {
            $0.addFunction("app.count", parameters: ["i"]) { (_, value: Value) in
                produced.withLock { $0 += 1 }
                return value
            }
        }
        let endless = db.rows("UNWIND range(1, 10000000000) AS i RETURN app.count(i)")
        for try await number in endless.decode(Int.self) {
            if number % 1000 == 0 { #expect(produced.withLock { $0 } < number + 5000) }
            if number == 50_000 { break }
        }
        for try await _ in db.rows("UNWIND range(1, 5000) AS i CREATE (n) RETURN i") { break }
        #expect(try db.statistics().nodeCount == 5001)

        // A reader that has stopped does not keep the database open.
        let stalled = endless.makeAsyncIterator()
        _ = try await stalled.next()
        await db.close()
        await #expect(throws: GraphError.self) { while try await stalled.next() != nil {} }
    }

    @Test func aDatabaseInMemoryHasCheckpointsAndIndexes() throws {
        let db = try GraphDatabase.inMemory()
        defer { db.close() }
        try db.query("CREATE CONSTRAINT FOR (n:N) REQUIRE n.k IS UNIQUE")
        try db.query("CALL db.awaitIndexes()")
        for round in 0..<4 {
            try db.execute("UNWIND range(1, 500) AS i CREATE (:N {k: \(round) * 500 + i})-[:R]->()")
            try db.query("CALL db.checkpoint()")
        }
        #expect(try db.query("MATCH (n:N)-->() WHERE n.k > 100 RETURN count(*)").single() == 1900)
        #expect(code { try db.query("CREATE (:N {k: 7})") } != nil)
        #expect(try db.statistics().fileSizes.nodes > 0 && !POSIXFileSystem().exists("memory"))
    }
}
