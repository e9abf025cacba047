import BoltServer
import Database
import GraphModel
import TestSupport
import Testing

/// A transaction runs in the database that its client names.
@Suite struct NamedDatabaseTests {
    private static let begin: UInt8 = 0x11
    private static let commit: UInt8 = 0x12

    private func withShop(_ body: (HTTPClient, _ home: Database, _ shop: Database) async throws -> Void) async throws {
        try await withBolt { client, home in
            let identity = DatabaseIdentity.other(DatabaseID(7), name: "shop")
            let shop = Database(
                try SingleDatabase(try storeInMemory()), beside: home, as: identity)
            try await body(client, home, shop)
            await shop.close()
        }
    }

    private static func extra(_ database: String, bookmark: String? = nil) -> Value {
        .map([("db", .string(database)), ("bookmarks", .strings(bookmark.map { [$0] } ?? []))])
    }

    /// Returns the answer that ends the result.
    private static func run(_ text: String, _ extra: Value, _ client: BoltClient) throws(ClientError) -> Answer {
        try client.run(text, extra)
        try client.pull()
        let first = try client.answer()
        let last = try client.answers().last
        return first.kind == .success ? last ?? first : first
    }

    private func count(_ label: String, in database: Database) async throws -> Value {
        let statement = Statement("MATCH (n:\(label)) RETURN count(n)")
        return try await database.query(statement) { RowCollector() }.consumer.rows[0][0]
    }

    /// Repeated statements run on the event loop, where the commits of several connections leave together.
    @Test func writesReachOnlyTheNamedDatabase() async throws {
        let (clientCount, roundCount) = (4, 40)
        try await withShop { client, home, shop in
            try await withThrowingTaskGroup { group in
                for number in 0..<clientCount {
                    group.addTask {
                        try await client.connected { connection throws(ClientError) in
                            let client = try BoltClient(connection)
                            for round in 0..<roundCount {
                                let name = (number + round).isMultiple(of: 2) ? "neo4j" : "shop"
                                let alone = try Self.run("CREATE (:\(name))", Self.extra(name), client)
                                #expect(alone["db"] == .string(name))
                                try client.send(Self.begin, Self.extra(name))
                                _ = try client.answer()
                                _ = try Self.run("CREATE (:\(name))", .map([]), client)
                                try client.send(Self.commit)
                                #expect(try client.answer().kind == .success)
                            }
                        }
                    }
                }
                try await group.waitForAll()
            }
            let written = Value.integer(Int64(clientCount * roundCount))
            #expect([try await count("neo4j", in: home), try await count("shop", in: home)] == [written, .integer(0)])
            #expect([try await count("neo4j", in: shop), try await count("shop", in: shop)] == [.integer(0), written])
        }
    }

    @Test func aBookmarkIsValidInEveryDatabase() async throws {
        try await withShop { client, home, shop in
            let answers = try await client.connected { connection throws(ClientError) in
                let client = try BoltClient(connection)
                // Far beyond the last transaction of the shop.
                let written = try Self.run("CREATE (:N)", Self.extra("SHOP", bookmark: "900"), client)
                let read = try Self.run("RETURN 1", Self.extra("neo4j", bookmark: "7:900"), client)
                return [written["bookmark"], read["bookmark"]]
            }
            let (ofHome, ofShop) = (home.status.applied.transactionID, shop.status.applied.transactionID)
            #expect(answers == [.string("900,7:\(ofShop.rawValue)"), .string("\(ofHome.rawValue),7:900")])
        }
    }

    @Test func anOpenTransactionDoesNotMoveToALaterDatabaseOfItsName() async throws {
        try await withShop { client, home, shop in
            let later = try SingleDatabase(try storeInMemory())
            let ending = try await client.connected { connection throws(ClientError) in
                let client = try BoltClient(connection)
                try client.send(Self.begin, Self.extra("shop"))
                _ = try client.answer()
                _ = try Self.run("CREATE (:Old)", .map([]), client)
                shop.closeBlocking()
                _ = Database(later, beside: home, as: .other(DatabaseID(8), name: "shop"))
                try client.send(Self.commit)
                let ending = try client.answer()
                try client.reset()
                _ = try client.answer()
                _ = try Self.run("CREATE (:New)", Self.extra("shop"), client)
                return ending.kind
            }
            let successor = try home.context.databases.resolve("shop")
            #expect(ending == .failure)
            #expect(
                [try await count("Old", in: successor), try await count("New", in: successor)] == [
                    .integer(0), .integer(1),
                ])
            await successor.close()
        }
    }
}
