import Database
import FileSystem
import GraphModel
import RESTServer
import Security
import TestSupport
import Testing

/// A request runs in the database that its path names.
@Suite struct NamedDatabaseTests {
    private func withShop(
        _ options: RESTService.Options = .init(), _ body: (HTTPClient, _ shop: Database) async throws -> Void
    ) async throws {
        var options = options
        options.port = 0
        let home = Database(try SingleDatabase(try storeInMemory()))
        let identity = DatabaseIdentity.other(DatabaseID(7), name: "shop")
        let shop = Database(try SingleDatabase(try storeInMemory()), beside: home, as: identity)
        let service = RESTService(home, options: options, logger: Logger(label: "test", level: .critical))
        try await body(HTTPClient(port: try await service.start()), shop)
        await service.stop(limit: 5000)
        await shop.close()
        await home.close()
    }

    private func statements(_ text: String) -> String { #"{"statements": [{"statement": "\#(text)"}]}"# }

    @Test func eachRouteWorksOnTheNamedDatabase() async throws {
        try await withShop { client, shop in
            let capture = statements("ALTER DATABASE shop SET OPTION txLogEnrichment 'FULL'")
            _ = try await client.send("POST", "/db/shop/tx/commit", body: capture)
            _ = try await client.send("POST", "/db/shop/tx/commit", body: statements("CREATE (:Basket)"))
            let query = #"{"statement": "CREATE (:Order)", "bookmarks": ["900"]}"#
            let written = try await client.send("POST", "/db/Shop/query/v2", body: query)
            let last = shop.status.applied.transactionID.rawValue
            #expect(written.text.contains(#""bookmarks":["900,7:\#(last)"]"#))

            let export = try await client.send("GET", "/db/shop/export").text
            #expect(export.contains("Basket") && export.contains("Order"))
            let other = try await client.send("GET", "/db/neo4j/export")
            #expect(other.status == 200 && !other.text.contains("Basket") && !other.text.contains("Order"))

            let changes = try await client.send("GET", "/db/shop/changes?from=earliest&wait=false").text
            #expect(changes.contains(#""databaseName":"shop""#) && changes.contains("Order"))
            let status = try await client.send("GET", "/db/shop/cluster/status").text
            #expect(status.contains(#""lastAppliedRaftIndex":\#(last),"#))
            #expect(try await client.send("GET", "/dbms/cluster/status").text.contains(#""databaseName":"shop""#))
        }
    }

    @Test func anOpenTransactionIsFoundOnlyInItsOwnDatabase() async throws {
        try await withShop { client, _ in
            let begun = try await client.send("POST", "/db/shop/tx", body: statements("CREATE (:Basket)"))
            let id = try #require(begun["location"]?.split(separator: "/").last)
            let elsewhere = try await client.send("POST", "/db/neo4j/tx/\(id)/commit", body: statements("CREATE (:N)"))
            #expect(elsewhere["x-error-code"] == "Neo.ClientError.Transaction.TransactionNotFound")
            let committed = try await client.send("POST", "/db/shop/tx/\(id)/commit", body: statements("RETURN 1"))
            #expect(committed.status == 200 && committed["x-error-code"] == nil)
        }
    }

    @Test func aRuleClosesADatabaseHoweverItsNameIsSpelled() async throws {
        var options = RESTService.Options()
        options.rules = [try #require(AccessRule("/db/shop/* nobody"))]
        try await withShop(options) { client, _ in
            for (name, status) in [("shop", 401), ("SHOP", 401), ("neo4j", 200)] {
                let reply = try await client.send("GET", "/db/\(name)/export")
                #expect(reply.status == status, "\(name)")
            }
        }
    }
}
