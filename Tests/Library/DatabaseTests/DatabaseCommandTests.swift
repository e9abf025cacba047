import Database
import FileSystem
import GraphModel
import QueryEngine
import Storage
import Synchronization
import Testing

/// CREATE, DROP, UNDROP, START, STOP and ALTER DATABASE on a server that stands alone.
@Suite(.timeLimit(.minutes(5))) struct DatabaseCommandTests {
    private static let show = "SHOW DATABASES YIELD name, requestedStatus, currentStatus, access"
    private static let count = "MATCH (n) RETURN count(n)"

    @Test(arguments: ["SHOW DATABASE west.shop", "SHOW DATABASES `west`.shop", "SHOW DATABASE `west.shop`"])
    func aNameWithDotsIsShownAsItWasCreated(command: String) async throws {
        try await TestInstallation.with { server in
            for name in ["west", "west.shop"] { try server.run("CREATE DATABASE \(name)") }
            #expect(try server.run(command + " YIELD name") == ["west.shop"])
        }
    }

    @Test func aCreatedDatabaseCanBeUsedAtOnce() async throws {
        try await TestInstallation.with { server in
            try server.run("CREATE DATABASE $name", ["name": .string("Shop.EU-1")])
            try server.run("CREATE (:Order)", in: "shop.eu-1")
            #expect(try server.run("CREATE DATABASE staff WAIT 5 SECONDS") == [" CaughtUp caught up true"])
            #expect(
                try ["neo4j", "shop.eu-1", "staff"].flatMap { try server.run(Self.count, in: $0) } == ["0", "1", "0"])
            #expect(try server.run("USE `shop.eu-1` " + Self.count, in: "staff") == ["1"])
            #expect(
                try server.run("SHOW DATABASES YIELD name", in: "staff") == ["neo4j", "shop.eu-1", "staff", "system"])
            #expect(server.directories == ["2", "3", "system"])
        }
    }

    @Test(
        arguments: [
            ("CREATE DATABASE shop", .databaseExists), ("CREATE DATABASE SHOP IF NOT EXISTS", nil),
            ("CREATE DATABASE neo4j", .databaseExists), ("CREATE DATABASE neo4j IF NOT EXISTS", nil),
            ("CREATE OR REPLACE DATABASE neo4j TOPOLOGY 1 PRIMARY", .argumentError),
            ("CREATE DATABASE data IF NOT EXISTS", .argumentError),
            ("CREATE DATABASE system", .argumentError), ("CREATE DATABASE system2", .argumentError),
            ("CREATE DATABASE manage", .argumentError), ("CREATE DATABASE ab", .argumentError),
            ("CREATE DATABASE `../etc`", .argumentError), ("CREATE DATABASE `a_b`", .argumentError),
            ("CREATE DATABASE `shop-`", .argumentError), ("CREATE DATABASE a-b", .syntaxError),
            ("CREATE OR REPLACE DATABASE shop IF NOT EXISTS", .syntaxError),
            ("CREATE DATABASE two TOPOLOGY 2 PRIMARIES", .argumentError),
            ("CREATE DATABASE two TOPOLOGY 0 PRIMARIES", .argumentError),
            ("CREATE DATABASE two TOPOLOGY 9223372036854775807 SECONDARIES", .argumentError),
            ("DRYRUN REALLOCATE DATABASES", .argumentError), ("REALLOCATE shop", .syntaxError),
            ("DEALLOCATE DATABASE FROM SERVERS '1', 2", .argumentError), ("DEALLOCATE DATABASES", .syntaxError),
            ("CREATE DATABASE two OPTIONS {storeFormat: 'block'}", .argumentError),
            ("CREATE DATABASE two OPTIONS {seedURI: 'file:///two'}", .argumentError),
            ("CREATE COMPOSITE DATABASE two", .unsupportedAdministration),
            (
                "CREATE ALIAS two FOR DATABASE shop AT 'neo4j+s://other' USER ada PASSWORD 'secret'",
                .unsupportedAdministration
            ),
            ("CALL dbms.recreateDatabase('shop')", .argumentError),
            ("CALL dbms.recreateDatabase('shop', {clearData: true, seedURI: 'file:///two'})", .argumentError),
            ("CALL dbms.recreateDatabase('shop', {clearData: 'yes'})", .argumentError),
            ("CALL dbms.recreateDatabase('shop', {clearData: true, primaries: 2})", .argumentError),
            ("CALL dbms.recreateDatabase('shop', {seedingServers: []})", .argumentError),
            ("CALL dbms.recreateDatabase('shop', {seedURI: 'file:///two'})", .argumentError),
            ("CALL dbms.recreateDatabase('system', {clearData: true})", .argumentError),
            ("CALL dbms.recreateDatabase('two', {clearData: true})", .databaseNotFound),
            ("CALL dbms.recreateDatabase('shop', {clearData: true}) CREATE ()", .semanticError),
            ("CALL dbms.recreateDatabase('shop', {clearData: true}) CALL db.createLabel('N')", .semanticError),
            ("CALL apoc.cypher.doIt(\"CALL dbms.recreateDatabase('shop', {clearData: true})\", {})", .argumentError),
            ("EXPLAIN CREATE DATABASE two", nil), ("DROP DATABASE two", .databaseNotFound),
            ("DROP DATABASE two IF EXISTS", nil), ("DROP DATABASE neo4j", .argumentError),
            ("DROP DATABASE system IF EXISTS", .argumentError), ("DROP DATABASE shop DUMP DATA", .syntaxError),
            ("UNDROP DATABASE shop", .databaseNotFound), ("STOP DATABASE neo4j", .argumentError),
            ("START DATABASE two", .databaseNotFound), ("START DATABASE neo4j", nil),
            ("START DATABASE shop NOWAIT", nil),
            ("ALTER DATABASE two SET ACCESS READ ONLY", .databaseNotFound),
            ("ALTER DATABASE two IF EXISTS SET ACCESS READ ONLY", nil),
            ("ALTER DATABASE two IF EXISTS SET OPTION txLogEnrichment 'FULL'", nil),
            ("ALTER DATABASE system SET ACCESS READ ONLY", .argumentError),
            ("ALTER DATABASE shop SET TOPOLOGY 1 PRIMARY 0 SECONDARIES", nil),
            ("CALL apoc.cypher.doIt('DROP DATABASE shop', {})", .argumentError),
            ("USE system MATCH (n) RETURN n", .semanticError), ("USE system CREATE ()", .semanticError),
            ("USE system CALL apoc.create.node(['N'], {})", .semanticError), ("USE system RETURN 1", nil),
            ("USE system CREATE INDEX FOR (n:N) ON n.k", .semanticError),
        ] as [(String, ErrorCode?)])
    func commandsThatChangeNothing(text: String, expected: ErrorCode?) async throws {
        try await TestInstallation.with { server in
            try server.run("CREATE DATABASE shop")
            let before = server.databases.catalog
            #expect(server.failure(of: text) == expected)
            #expect(server.databases.catalog == before)
        }
    }

    @Test(arguments: ["neo4j", "shop"]) func theOverviewListsAllDatabases(session: String) async throws {
        try await TestInstallation.with { server in
            for name in ["shop", "staff"] { try server.run("CREATE DATABASE \(name)") }
            let listed =
                "CALL dbms.cluster.overview() YIELD databases UNWIND keys(databases) AS name RETURN name ORDER BY name"
            #expect(try server.run(listed, in: session) == ["neo4j", "shop", "staff"])
        }
    }

    @Test func aStoppedDatabaseKeepsItsData() async throws {
        try await TestInstallation.with { server in
            try server.run("CREATE DATABASE shop")
            try server.run("CREATE ()", in: "shop")
            try server.run("STOP DATABASE shop", in: "shop")
            #expect(server.failure(of: Self.count, in: "shop") == .unavailable)
            #expect(server.failure(of: "USE shop " + Self.count) == .unavailable)
            #expect(try server.run(Self.show)[1] == "shop offline offline read-write")
            try server.run("START DATABASE shop")
            #expect(try server.run(Self.count, in: "shop") == ["1"])
        }
    }

    @Test(arguments: ["shop", "neo4j"]) func accessIsOfOneDatabase(name: String) async throws {
        try await TestInstallation.with { server in
            for text in ["CREATE DATABASE shop", "CREATE DATABASE other"] { try server.run(text) }
            try server.run("ALTER DATABASE \(name) SET ACCESS READ ONLY")
            #expect(server.failure(of: "CREATE ()", in: name) == .readOnly)
            #expect(server.failure(of: "CREATE ()", in: "other") == nil)
            #expect(server.failure(of: "CREATE USER ada SET PASSWORD 'adas secret'", in: name) == nil)
            #expect(
                try server.run(Self.show).filter { $0.hasSuffix("read-only") } == ["\(name) online online read-only"])
            try server.run("ALTER DATABASE \(name) SET ACCESS READ WRITE", in: name)
            #expect(server.failure(of: "CREATE ()", in: name) == nil)
        }
    }

    @Test func aDropCanBeUndoneForAWhile() async throws {
        try await TestInstallation.with { server in
            try server.run("CREATE DATABASE shop")
            try server.run("CREATE ()", in: "shop")
            try server.run("CREATE OR REPLACE DATABASE shop")
            try server.keepUp()
            #expect(try server.run(Self.count, in: "shop") == ["0"])
            #expect(server.failure(of: "UNDROP DATABASE shop") == .databaseExists)
            try server.run("UNDROP DATABASE shop AS former")
            #expect(try server.run(Self.count, in: "former") == ["1"])

            try server.run("DROP DATABASE former")
            #expect(server.failure(of: Self.count, in: "former") == .databaseNotFound)
            try server.passKeepTime()
            #expect(server.directories == ["3", "system"])
            #expect(server.failure(of: "UNDROP DATABASE former") == .databaseNotFound)

            try server.run("DROP DATABASE shop DESTROY DATA")
            try server.keepUp()
            try server.run("CREATE DATABASE shop")
            #expect(server.directories == ["4", "system"])
        }
    }

    @Test func aBookmarkLosesTheDatabasesThatAreDropped() async throws {
        try await TestInstallation.with { server in
            for text in ["CREATE DATABASE one", "CREATE DATABASE two", "DROP DATABASE one"] { try server.run(text) }
            let brought = try Bookmark(latestOf: [.string("1:4,2:5,3:6,9:7")])
            #expect(server.home.bookmark(after: TransactionID(8), carrying: brought) == "8,1:4,3:6,9:7")
        }
    }

    @Test func theNumberOfDatabasesIsBounded() async throws {
        try await TestInstallation.with { server in
            server.databases.policy.countMaximum = 3
            try server.run("CREATE DATABASE one")
            #expect(server.failure(of: "CREATE DATABASE two") == .databaseLimit)
            try server.run("CREATE OR REPLACE DATABASE one")
            #expect(server.failure(of: "UNDROP DATABASE one AS two") == .databaseLimit)
        }
    }

    @Test func aDatabaseMayBeginWithItsChangesCaptured() async throws {
        try await TestInstallation.with { server in
            try server.run("CREATE DATABASE shop OPTIONS {txLogEnrichment: 'full'}")
            try server.run("CREATE DATABASE staff")
            try server.run("ALTER DATABASE $name SET OPTION txLogEnrichment 'DIFF'", ["name": .string("staff")])
            let modes = try server.run("SHOW DATABASES YIELD options RETURN coalesce(options.txLogEnrichment, 'OFF')")
            #expect(modes == ["OFF", "FULL", "DIFF", "OFF"])
        }
    }

    @Test func theTransactionsOfAllDatabasesAreListed() async throws {
        try await TestInstallation.with { server in
            try server.run("CREATE DATABASE shop")
            let open = try server.databases.resolve("shop").beginInteractive(.init())
            let idle = try server.run(
                "SHOW TRANSACTIONS YIELD transactionId, statusDetails WHERE statusDetails = 'idle' RETURN transactionId"
            )
            #expect(idle.count == 1)
            let ended = try server.run("TERMINATE TRANSACTIONS $ids YIELD message", ["ids": .strings(idle)])
            #expect(ended == ["Transaction terminated."])
            withExtendedLifetime(open) {}
        }
    }

    /// Each write is either acknowledged and there, or refused and missing.
    @Test func writersMeetAStopAndAStart() async throws {
        try await TestInstallation.with { server in
            try server.run("CREATE DATABASE shop")
            let acknowledged = Monitor(0)
            let isOver = Atomic(false)
            let write: @Sendable () -> Void = {
                while !isOver.load(ordering: .relaxed) {
                    let failure = server.failure(of: "CREATE ()", in: "shop")
                    if failure == nil { acknowledged.change { $0 += 1 } } else { #expect(failure == .unavailable) }
                }
            }
            let restart: @Sendable () -> Void = {
                defer { isOver.store(true, ordering: .relaxed) }
                for _ in 0..<20 {
                    let before = acknowledged.withLock { $0 }
                    _ = acknowledged.wait { $0 > before + 2 ? true : nil }
                    #expect(server.failure(of: "STOP DATABASE shop") == nil)
                    #expect(server.failure(of: "START DATABASE shop") == nil)
                }
            }
            onThreads([write, write, write, restart])
            #expect(try server.run(Self.count, in: "shop") == ["\(acknowledged.withLock { $0 })"])
        }
    }

    @Test func whoeverCreatesADatabaseAtTheSameTimeCanUseIt() async throws {
        try await TestInstallation.with { server in
            try server.run("CREATE DATABASE first")
            let client: @Sendable () -> Void = {
                for number in 0..<10 {
                    #expect(server.failure(of: "CREATE DATABASE tenant\(number) IF NOT EXISTS") == nil)
                    #expect(server.failure(of: "CREATE ()", in: "tenant\(number)") == nil)
                }
            }
            onThreads([client, client, client, client])
            #expect(try (0..<10).allSatisfy { try server.run(Self.count, in: "tenant\($0)") == ["4"] })
        }
    }
}
