import Database
import GraphModel
import QueryEngine
import Security
import Storage
import Testing

/// Hashes that cost nothing: the password itself, as far as it fits.
final class PlainHasher: PasswordHasher {
    func hash(_ password: String) throws(GraphError) -> PasswordHash {
        let bytes = Array(password.utf8.prefix(PasswordHash.keyByteCount))
        let padding = [UInt8](repeating: 0, count: PasswordHash.keyByteCount - bytes.count)
        return PasswordHash(
            .standard, salt: [UInt8](repeating: 1, count: PasswordHash.saltByteCount), key: bytes + padding)
    }

    func matches(_ password: String, _ hash: PasswordHash) throws(GraphError) -> Bool {
        hash.hasSameKey(as: try self.hash(password))
    }
}

@Suite(.timeLimit(.minutes(5))) struct UserTests {
    private static func testDatabase() throws -> TestDatabase { try TestDatabase { $0.passwords = PlainHasher() } }

    @discardableResult
    private static func run(_ text: String, _ database: Database) async throws(GraphError) -> TransactionID? {
        try await database.query(Statement(text)) { RowCollector() }.transactionID
    }

    @Test func statementsChangeUsers() async throws {
        let test = try Self.testDatabase()
        try await Self.run("CREATE USER alice SET PASSWORD 'alices secret'", test.database)
        try await Self.run("CREATE USER bob SET PASSWORD 'bobs secret' CHANGE NOT REQUIRED", test.database)
        let alice = try #require(test.store.accounts["alice"])
        #expect(alice.mustChangePassword && alice.roles.isEmpty && !alice.isSuspended)
        #expect(try PlainHasher().matches("alices secret", alice.password))
        #expect(test.store.accounts["bob"]?.mustChangePassword == false)
        try await Self.run("GRANT ROLE reader, editor TO alice, bob", test.database)
        try await Self.run("REVOKE ROLE reader FROM bob", test.database)
        try await Self.run("ALTER USER bob SET STATUS SUSPENDED", test.database)
        #expect(test.store.accounts["alice"]?.roles == [.reader, .editor])
        #expect(test.store.accounts["bob"]?.roles == [.editor])
        #expect(test.store.accounts["bob"]?.isSuspended == true)
        try await Self.run("DROP USER bob", test.database)
        #expect(test.store.accounts.all.map(\.name) == ["alice"])
        // The graph is as it was.
        #expect(test.store.nodeCount == 1)
    }

    @Test func theyHaveNeo4jsExceptions() async throws {
        let test = try Self.testDatabase()
        let create = "CREATE USER alice SET PASSWORD 'alices secret'"
        try await Self.run(create, test.database)
        #expect(
            await code { () async throws(GraphError) in try await Self.run(create, test.database) } == .argumentError)
        let before = test.store.accounts
        #expect(try await Self.run("CREATE USER alice IF NOT EXISTS SET PASSWORD 'another one'", test.database) == nil)
        #expect(try await Self.run("DROP USER eve IF EXISTS", test.database) == nil)
        #expect(test.store.accounts == before)
        try await Self.run("CREATE OR REPLACE USER alice SET PASSWORD 'another one'", test.database)
        #expect(test.store.accounts["alice"]?.passwordID != before["alice"]?.passwordID)
        for wrong in [
            "DROP USER eve", "GRANT ROLE owner TO alice", "CREATE USER eve SET PASSWORD 'short'",
            "CREATE USER `e,ve` SET PASSWORD 'long enough'", "GRANT ROLE reader TO eve",
            "ALTER CURRENT USER SET PASSWORD FROM 'another one' TO 'something else'",
        ] {
            let found = await code { () async throws(GraphError) in try await Self.run(wrong, test.database) }
            #expect(found == .argumentError, "\(wrong)")
        }
    }

    private static func rows(
        _ text: String, _ database: Database, as access: Access = .unrestricted
    ) async throws(GraphError) -> [String] {
        var statement = Statement(text)
        statement.request.origin = QueryOrigin(
            connection: "test", clientAddress: "", user: access.user, database: "neo4j", metadata: nil, access: access)
        let result = try await database.query(statement) { RowCollector() }.consumer
        return [result.columns.joined(separator: " ")] + result.rows.map { "\($0)" }
    }

    @Test func showTellsOfThem() async throws {
        let test = try Self.testDatabase()
        try await Self.run("CREATE USER alice SET PASSWORD 'alices secret' CHANGE NOT REQUIRED", test.database)
        try await Self.run("CREATE USER bob SET PASSWORD 'bobs secret'", test.database)
        try await Self.run("GRANT ROLE reader TO alice", test.database)
        let users = try await Self.rows("SHOW USERS", test.database)
        #expect(users[0] == "user roles passwordChangeRequired suspended home" && users.count == 3)
        let alice = Access(of: try #require(test.store.accounts["alice"]))
        #expect(try await Self.rows("SHOW CURRENT USER", test.database, as: alice).last == users[1])
        #expect(try await Self.rows("SHOW CURRENT USER", test.database).count == 1)
        for (text, count) in [
            ("SHOW ROLES", 5), ("SHOW ALL ROLES WITH USERS", 5), ("SHOW POPULATED ROLES", 1),
            ("SHOW POPULATED ROLES WITH USERS", 1), ("SHOW ROLE reader PRIVILEGES", 5),
            ("SHOW ROLES reader, editor PRIVILEGES AS COMMANDS", 11), ("SHOW USER alice PRIVILEGES", 5),
            ("SHOW USER bob PRIVILEGES", 0), ("SHOW USERS YIELD user, suspended WHERE user = 'bob' RETURN user", 1),
        ] {
            #expect(try await Self.rows(text, test.database).count == count + 1, "\(text)")
        }
        #expect(try await Self.rows("SHOW PRIVILEGES", test.database).count > 10)

        // Others than administrators see what they may do themselves.
        #expect(try await Self.rows("SHOW USER PRIVILEGES", test.database, as: alice).count == 6)
        for text in ["SHOW USERS", "SHOW ROLES", "SHOW PRIVILEGES", "SHOW USER bob PRIVILEGES"] {
            let found = await code { () async throws(GraphError) in
                try await Self.rows(text, test.database, as: alice)
            }
            #expect(found == .forbidden, "\(text)")
        }
    }

    /// A program that embeds the database has no users.
    @Test func withoutHashesThereAreNoUsers() async throws {
        let test = try TestDatabase()
        let found = await code { () async throws(GraphError) in
            try await Self.run("CREATE USER alice SET PASSWORD 'alices secret'", test.database)
        }
        #expect(found == .argumentError)
    }

    // MARK: Clusters

    private static func account(_ name: String) throws(GraphError) -> Account {
        try Account(name, password: try PlainHasher().hash("secret"), mustChangePassword: false, roles: [.admin])
    }

    private static let alice: @Sendable (Transaction) throws(GraphError) -> Void = { transaction throws(GraphError) in
        let account = try Self.account("alice")
        try transaction.changeAccounts { accounts throws(GraphError) in try accounts.create(account) }
    }

    /// Made at a slave, known to all; and the cluster speaks the version that knows users from then on.
    @Test func everyMemberKnowsThem() async throws {
        let members = try await TestMembers()
        #expect(members.all.allSatisfy { $0.database.status.clusterVersion == 2 })
        let slave = try #require(members.slaves.first)
        _ = try await slave.database.write(Database.RequestOptions(), Self.alice)
        await members.until {
            members.all.allSatisfy { (try? $0.member.readableStore())?.accounts["alice"] != nil }
        }
        #expect(members.all.contains { $0.database.status.clusterVersion == 3 })

        // Whoever is suspended at one member is refused by all of them next.
        _ = try await members.slaves[0].database.write { transaction throws(GraphError) in
            try transaction.changeAccounts { accounts throws(GraphError) in
                accounts.set(try Self.account("bob"))
                try accounts.change("alice") { $0.isSuspended = true }
            }
        }
        let acknowledged = ContinuousClock.now
        await members.until {
            members.all.allSatisfy { (try? $0.member.readableStore())?.accounts["alice"]?.isSuspended ?? false }
        }
        // It takes a few milliseconds. This is far below what a heartbeat that was missed would add.
        #expect(ContinuousClock.now - acknowledged < .seconds(1))
        #expect(members.failures == [])
        await members.close()
    }

    /// Who speaks an older version could not read the log any more.
    @Test func anOlderMemberPreventsThem() async throws {
        let members = try await TestMembers(3) { options in
            if options.member.id == MemberID(2) { options.member.protocolVersion = 2 }
        }
        for member in members.all {
            let found = await code { () async throws(GraphError) in
                try await member.database.write(Database.RequestOptions(), Self.alice)
            }
            #expect(found == .usersUnsupported)
        }
        // All else goes on.
        _ = try await members.slaves[0].database.write { tx throws(GraphError) in try tx.createNode() }
        #expect(members.failures == [])
        await members.close()
    }
}
