import BoltServer
import Database
import GraphModel
import Security
import TestSupport
import Testing

/// Who a client is, over Bolt, and what it may do then.
@Suite struct LoginTests {
    private func withUsers(_ body: (HTTPClient, TestUsers) async throws -> Void) async throws {
        let users = try TestUsers()
        defer { users.close() }
        let authenticator = users.authenticator()
        try await withBolt({ $0.authenticator = authenticator }) { client, _ in try await body(client, users) }
    }

    private static func credentials(_ name: String, _ password: String? = nil, scheme: String = "basic") -> Value {
        .map([
            ("scheme", .string(scheme)), ("principal", .string(name)),
            ("credentials", .string(password ?? TestUsers.password(name))),
        ])
    }

    /// Introduces a client and lets it log on. Returns what the server says to that.
    private static func logOn(
        _ connection: ClientConnection, _ credentials: Value
    ) throws(ClientError) -> (client: BoltClient, answer: Answer) {
        let client = try BoltClient(connection, logsOn: false)
        try client.send(0x01, .map([("user_agent", .string("test"))]))
        try client.send(0x6A, credentials)
        _ = try client.answer()
        return (client, try client.answer())
    }

    @Test func schemesAndPasswordsAreChecked() async throws {
        try await withUsers { client, users in
            try users.change("editor") { $0.mustChangePassword = true }
            func answer(_ credentials: Value) async throws -> Answer {
                try await client.connected { connection throws(ClientError) in
                    try Self.logOn(connection, credentials).answer
                }
            }
            #expect(try await answer(Self.credentials("reader")).kind == .success)
            #expect(
                try await answer(Self.credentials("editor"))["credentials_expired"]?.isSame(as: .boolean(true)) == true)
            for wrong in [
                Self.credentials("reader", "wrong"), Self.credentials("eve"), Self.credentials("", "", scheme: "none"),
                Self.credentials("reader", scheme: "kerberos"), Self.credentials("", "no token", scheme: "bearer"),
            ] {
                #expect(try await answer(wrong).code == "Security.Unauthorized")
            }
        }
    }

    @Test func statementsNeedTheirRole() async throws {
        let statements: [(String, Privilege)] = [
            ("RETURN 1", .anyUser), ("MATCH (n) RETURN id(n)", .read), ("CREATE ()", .write),
            ("CREATE (:Unheard)", .createNames), ("CREATE INDEX FOR (n:Unheard) ON (n.a)", .changeSchema),
            ("DROP USER eve IF EXISTS", .manageUsers),
        ]
        try await withUsers { client, _ in
            for name in TestUsers.names {
                let refused = try await client.connected { connection throws(ClientError) -> [Bool] in
                    let (client, _) = try Self.logOn(connection, Self.credentials(name))
                    var refused: [Bool] = []
                    for (text, _) in statements {
                        try client.run(text)
                        try client.pull()
                        let answers = try client.answers() + client.answers()
                        refused.append(answers.contains { $0.code == "Security.Forbidden" })
                        try client.reset()
                        _ = try client.answer()
                    }
                    return refused
                }
                let expected = statements.map { _, privilege in
                    privilege.role.map { needed in Role(name: name).map { $0 < needed } ?? true } ?? false
                }
                #expect(refused == expected, "\(name)")
            }
        }
    }

    /// What is asked over a connection that is open, and has a transaction open, too.
    @Test func aSuspendedUserGetsNothingMore() async throws {
        try await withUsers { client, users in
            for isInTransaction in [false, true] {
                try users.change("editor") { $0.isSuspended = false }
                let codes = try await client.connected { connection throws(ClientError) -> [String] in
                    let (client, _) = try Self.logOn(connection, Self.credentials("editor"))
                    if isInTransaction {
                        try client.send(0x11, .map([]))
                        _ = try client.answer()
                    }
                    try client.run("UNWIND range(1, 3) AS n RETURN n")
                    try client.pull(1)
                    _ = try client.answers() + client.answers()
                    try? users.change("editor") { $0.isSuspended = true }
                    try client.pull()
                    var codes = [try client.answer().code]
                    try client.reset()
                    _ = try client.answer()
                    try client.run("RETURN 1")
                    codes.append(try client.answer().code)
                    return codes
                }
                #expect(codes == ["Security.AuthorizationExpired", "Security.AuthorizationExpired"])
            }
        }
    }

    @Test func anExpiredPasswordCanOnlyBeChanged() async throws {
        try await withUsers { client, users in
            try users.change("admin") { $0.mustChangePassword = true }
            let code = try await client.connected { connection throws(ClientError) -> String in
                let (client, _) = try Self.logOn(connection, Self.credentials("admin"))
                try client.run("RETURN 1")
                return try client.answer().code
            }
            #expect(code == "Security.CredentialsExpired")
        }
    }
}
