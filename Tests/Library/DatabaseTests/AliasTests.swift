import Database
import FileSystem
import GraphModel
import Storage
import Testing

/// CREATE, ALTER, DROP and SHOW ALIAS on a server that stands alone.
@Suite(.timeLimit(.minutes(5))) struct AliasTests {
    private static let show = "SHOW ALIASES FOR DATABASES YIELD name, database"
    private static let colour = "MATCH (n) RETURN n.colour"

    /// `shop` stands for `blue`.
    private static func prepare(_ server: TestInstallation) throws {
        for name in ["blue", "green"] {
            try server.run("CREATE DATABASE \(name)")
            try server.run("CREATE ({colour: '\(name)'})", in: name)
        }
        try server.run("CREATE ALIAS Shop FOR DATABASE blue")
    }

    @Test func anAliasMovesItsClients() async throws {
        try await TestInstallation.with { server in
            try Self.prepare(server)
            #expect(try server.run(Self.colour, in: "SHOP") == ["blue"])
            let names: [String: Value] = ["name": .string("shop"), "target": .string("green")]
            try server.run("ALTER ALIAS $name SET DATABASE TARGET $target", names)
            #expect(try server.run("USE shop " + Self.colour) == ["green"])
            #expect(try server.run("SHOW ALIAS shop FOR DATABASE YIELD database, location") == ["green local"])
            #expect(try server.run("SHOW DATABASE shop YIELD name, aliases RETURN name, aliases[0]") == ["green shop"])
            try server.run("CREATE OR REPLACE ALIAS shop FOR DATABASE neo4j")
            #expect(try server.run(Self.colour, in: "shop") == [])
            #expect(try server.run(Self.show) == ["shop neo4j"])
            #expect(server.failure(of: "STOP DATABASE shop") == .argumentError)
            try server.run("DROP ALIAS shop FOR DATABASE")
            #expect(server.failure(of: Self.colour, in: "shop") == .databaseNotFound)
        }
    }

    @Test(
        arguments: [
            ("CREATE ALIAS shop FOR DATABASE green", .databaseExists),
            ("CREATE ALIAS shop IF NOT EXISTS FOR DATABASE green", nil),
            ("CREATE OR REPLACE ALIAS green FOR DATABASE blue", .databaseExists),
            ("CREATE OR REPLACE ALIAS neo4j FOR DATABASE blue", .databaseExists),
            ("CREATE OR REPLACE ALIAS shop FOR DATABASE red", .databaseNotFound),
            ("CREATE ALIAS other FOR DATABASE shop", .argumentError),
            ("CREATE ALIAS other FOR DATABASE system", .argumentError),
            ("CREATE ALIAS `../etc` FOR DATABASE blue", .argumentError), ("CREATE ALIAS other", .syntaxError),
            ("CREATE ALIAS other FOR DATABASE blue PROPERTIES {a: 1}", .unsupportedAdministration),
            ("ALTER ALIAS blue SET DATABASE TARGET green", .databaseNotFound),
            ("ALTER ALIAS other IF EXISTS SET DATABASE TARGET green", nil),
            ("ALTER ALIAS shop SET DATABASE TARGET blue", nil),
            ("DROP ALIAS blue FOR DATABASE", .databaseNotFound), ("DROP ALIAS other IF EXISTS FOR DATABASE", nil),
            ("CREATE DATABASE shop", .databaseExists), ("CREATE OR REPLACE DATABASE shop", .databaseExists),
            ("DROP DATABASE shop CASCADE ALIASES", .argumentError), ("DROP DATABASE blue", .argumentError),
            ("CREATE OR REPLACE DATABASE blue", .argumentError),
        ] as [(String, ErrorCode?)])
    func theseChangeNothing(command: String, code: ErrorCode?) async throws {
        try await TestInstallation.with { server in
            try Self.prepare(server)
            #expect(server.failure(of: command) == code)
            #expect(try server.run(Self.show) == ["shop blue"])
            #expect(try server.run(Self.colour, in: "shop") == ["blue"])
        }
    }

    @Test func aRecreationKeepsAliasesAndADropEndsThem() async throws {
        try await TestInstallation.with { server in
            try Self.prepare(server)
            try server.run("CALL dbms.recreateDatabase('shop', {clearData: true})")
            #expect(try server.run(Self.show) == ["shop blue"])
            #expect(try server.run(Self.colour, in: "shop") == [])
            try server.run("DROP DATABASE blue CASCADE ALIASES")
            try server.run("UNDROP DATABASE blue")
            #expect(try server.run(Self.show) == [])
        }
    }

    @Test(arguments: [false, true]) func aliasesOutliveTheServer(afterCheckpoint: Bool) async throws {
        try await onOwnThread {
            let disk = CrashableFileSystem()
            let first = try TestInstallation(on: disk)
            // As the first command, it also founds `system`.
            try first.run("CREATE ALIAS main FOR DATABASE neo4j")
            try Self.prepare(first)
            if afterCheckpoint { try first.databases.resolve("system").pipeline.readableStore().checkpoint() }
            first.close()
            let second = try TestInstallation(on: disk)
            defer { second.close() }
            #expect(try second.run(Self.show) == ["main neo4j", "shop blue"])
        }
    }
}
