import Database
import FileSystem
import GraphModel
import QueryEngine
import Storage
import Testing

/// Several databases in one ``ServerContext``.
@Suite struct RegistryTests {
    private func open(_ identity: DatabaseIdentity, in context: ServerContext) throws -> Database {
        var options = Store.Options()
        options.logPreallocationByteCount = 4096
        options.memory = context.memory
        let store = try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
        let pipeline = try SingleDatabase(store)
        if case .default = identity { return Database(pipeline, options: .init(), in: context) }
        return Database(pipeline, beside: try context.databases.resolve(nil), as: identity)
    }

    private func withDatabases(_ body: (_ home: Database, _ shop: Database) async throws -> Void) async throws {
        let context = ServerContext(memory: MemoryBudget(), .init())
        _ = try open(.default, in: context)
        _ = try open(.other(DatabaseID(7), name: "shop"), in: context)
        try await body(try context.databases.resolve(nil), try context.databases.resolve("shop"))
        for database in context.databases.all { await database.close() }
    }

    private func lines(_ text: String, in database: Database) async throws(GraphError) -> [String] {
        let rows = try await database.query(Statement(text)) { RowCollector() }.consumer.rows
        return rows.map { $0.map(\.scalarText).joined(separator: " ") }
    }

    @Test func namesAreResolved() async throws {
        try await withDatabases { home, shop in
            let databases = home.context.databases
            databases.nameDefault("movies")
            for name in ["movies", "MOVIES", "neo4j", "data", "graph.db", "system"] {
                let resolved = try databases.resolve(name)
                #expect(resolved === home, "\(name)")
            }
            #expect(try databases.resolve("Shop") === shop)
            #expect(code { () throws(GraphError) in try databases.resolve("shop2") } == .databaseNotFound)
            #expect(databases.all.map(\.name) == ["movies", "shop"])
        }
    }

    @Test func eachServerOfAProcessNamesItsOwnDefaultDatabase() async throws {
        try await withDatabases { first, _ in
            try await withDatabases { second, _ in
                first.context.databases.nameDefault("first")
                second.context.databases.nameDefault("second")
                let ownName = try await lines("USE first RETURN db.nameFromElementId('1')", in: first)
                #expect(ownName == ["first"])
                #expect(try await lines("CALL db.info() YIELD name RETURN name", in: second) == ["second"])
                let refusal = await code { () async throws(GraphError) in
                    try await lines("USE first RETURN 1", in: second)
                }
                #expect(refusal == .databaseNotFound)
            }
        }
    }

    @Test func aDatabaseThatIsClosedLeavesTheOthersAndItsName() async throws {
        try await withDatabases { home, shop in
            _ = try await lines("CREATE (:Old)", in: shop)
            await shop.close()
            #expect(code { () throws(GraphError) in try home.context.databases.resolve("shop") } == .databaseNotFound)

            let successor = try open(.other(DatabaseID(8), name: "shop"), in: home.context)
            await shop.close()
            #expect(try home.context.databases.resolve("shop") === successor)
            #expect(
                await code { () async throws(GraphError) in try await lines("CREATE (:Old)", in: shop) } == .unavailable
            )
            #expect(try await lines("MATCH (n:Old) RETURN count(n)", in: successor) == ["0"])
        }
    }

    @Test func everyDatabaseShowsAllOfThem() async throws {
        try await withDatabases { home, shop in
            _ = try await lines("ALTER DATABASE shop SET OPTION txLogEnrichment 'DIFF'", in: shop)
            let show = "SHOW DATABASES YIELD name, default, options RETURN name, default, size(keys(options))"
            for database in [home, shop] {
                #expect(try await lines(show, in: database) == ["neo4j true 0", "shop false 1", "system false 0"])
            }
        }
    }

    /// None of them may work on the database that it was sent to instead.
    @Test(arguments: [
        "USE shop CREATE (:N)", "EXPLAIN USE shop RETURN 1", "CALL { USE shop CREATE (:N) }",
        "RETURN 1 AS n UNION USE shop RETURN 2 AS n", "CALL apoc.cypher.doIt('USE shop CREATE (:N)', {})",
        "ALTER DATABASE shop SET OPTION txLogEnrichment 'FULL'",
    ])
    func aStatementStaysInItsDatabase(text: String) async throws {
        try await withDatabases { home, shop in
            #expect(await code { () async throws(GraphError) in try await lines(text, in: home) } == .invalidRequest)
            #expect(await code { () async throws(GraphError) in try await lines(text, in: shop) } == nil)
        }
    }
}
