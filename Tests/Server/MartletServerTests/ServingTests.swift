import FileSystem
import MartletServer
import TestSupport
import Testing

@Suite struct ServingTests {
    private struct Stamp: TransactionEventHandler {
        func beforeCommit(_ data: TransactionData, in transaction: Transaction) throws -> (any Sendable)? {
            for id in data.createdNodes { try transaction.setProperty("stamped", to: true, ofNode: id) }
            return nil
        }
    }

    @Test func anOpenDatabaseIsServedUntilItsTaskIsCancelled() async throws {
        let db = try GraphDatabase.inMemory()
        var configuration = ServerConfiguration([
            "org.neo4j.server.webserver.port": "0", "org.neo4j.server.webserver.https.enabled": "false",
            "online_backup_port": "0",
        ])
        configuration.logger.logLevel = .critical
        try configuration.addRoute("PUT", "/app/{name}", needs: .write) { request, db in
            let (name, body) = (request.parameters["name"], try request.json())
            return .json(
                try await db.execute("CREATE (n {name: \(name), v: \(body)}) RETURN [n.name, n.v]").single(),
                status: 201)
        }
        try configuration.addRoute("GET", "/app/{other}", needs: .read) { _, _ in throw CancellationError() }
        #expect(throws: GraphError.self) {
            try configuration.addRoute("GET", "/db/data", needs: .anybody) { _, _ in .text("") }
        }
        let (ports, sender) = AsyncStream.makeStream(of: Int.self)
        let server = Task { [configuration] in
            defer { sender.finish() }
            try await db.serve(configuration) { sender.yield($0.http) }
        }
        let port = try #require(await ports.first { _ in true })
        let client = HTTPClient(port: port)
        let created = try await client.send("PUT", "/app/a", body: "7")
        #expect(created.status == 201 && created.text == #"["a",7]"#)
        #expect(try await client.send("PUT", "/app/a", body: "{").status == 400)
        #expect(try await client.get("/app/a", ["Accept: text/plain"]).status == 500)
        server.cancel()
        try await server.value
        #expect(!db.status.isReadable)
    }

    @Test func aProgramReachesTheOtherDatabasesOfItsServer() async throws {
        let scratch = try ScratchDirectory(for: "test")
        defer { scratch.remove() }
        var configuration = ServerConfiguration([
            "org.neo4j.server.database.location": scratch.path + "/graph.db", "online_backup_port": "0",
        ])
        configuration.logger.logLevel = .critical
        let db = try await GraphDatabase.open(configuration)
        for name in ["shop", "staff"] { try await db.query("CREATE DATABASE $name", ["name": .string(name)]) }
        let shop = try db.database(named: "shop")
        try await shop.query("CREATE (:Order)")
        await shop.close()
        try await db.query("USE shop CREATE (:Order)")
        #expect(try await shop.query("MATCH (n) RETURN n").rows.count == 2)
        #expect(try await db.query("MATCH (n:Order) RETURN n").rows.isEmpty)

        try await shop.query("DROP DATABASE shop")
        await #expect(throws: GraphError.self) { try await shop.query("RETURN 1") }
        #expect(throws: GraphError.self) { try db.database(named: "shop") }
        await db.close()
    }

    private func member(_ index: Int, _ ports: [Int], _ directory: String) -> ServerConfiguration {
        let addresses = ports.map { "127.0.0.1:\($0)" }
        var configuration = ServerConfiguration([
            "org.neo4j.server.database.mode": "HA",
            "org.neo4j.server.database.location": "\(directory)/\(index)/graph.db",
            "ha.server_id": "\(index)", "ha.server": addresses[index], "ha.coordinator": addresses[2 + index],
            "ha.coordinators": addresses[2...].joined(separator: ","), "online_backup_port": "0",
        ])
        configuration.logger.logLevel = .critical
        return configuration
    }

    @Test func membersWithoutPortsForClientsShareEventsAndBookmarks() async throws {
        let (ports, scratch) = (try freePorts(4), try ScratchDirectory(for: "test"))
        defer { scratch.remove() }
        let configurations = [0, 1].map { member($0, ports, scratch.path) }
        let first = Task { try await GraphDatabase.open(configurations[0]) }
        let members = try await [GraphDatabase.open(configurations[1]), first.value]
        for (writer, reader) in zip(members, members.reversed()) {
            writer.register(Stamp())
            let node: NodeID = try await writer.execute("CREATE (n) RETURN n").single()
            try await reader.wait(for: writer.bookmark)
            #expect(try await reader.read { try $0.node(withID: node).property("stamped") } == true)
        }
        #expect(members[0].members.count == 2)
        for member in members { await member.close() }
    }

    @Test func waitingForAClusterCanBeCancelled() async throws {
        let scratch = try ScratchDirectory(for: "test")
        defer { scratch.remove() }
        let configuration = member(0, try freePorts(4), scratch.path)
        let opening = Task { try await GraphDatabase.open(configuration) }
        opening.cancel()
        await #expect(throws: GraphError.self) { try await opening.value }
    }
}
