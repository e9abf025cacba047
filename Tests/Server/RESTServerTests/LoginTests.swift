import Authentication
import FileSystem
import GraphModel
import RESTServer
import Security
import TestSupport
import Testing

/// Who a client is, over HTTP.
@Suite struct LoginTests {
    private func withUsers(
        _ change: (inout RESTService.Options) throws -> Void = { _ in },
        _ body: (HTTPClient, TestUsers) async throws -> Void
    ) async throws {
        let users = try TestUsers()
        defer { users.close() }
        var options = RESTService.Options()
        options.authenticator = users.authenticator()
        try change(&options)
        try await withServer(options) { client async throws in try await body(client, users) }
    }

    @Test func errorsHaveNeo4jsCodes() async throws {
        try await withUsers { client, users async throws in
            func code(_ fields: [String]) async throws -> String? {
                let reply = try await client.get("/db/data/node/0", fields)
                if reply.status == 200 { return nil }
                #expect(reply.text.contains("\"errors\""))
                return reply["x-error-code"].map { String($0.split(separator: ".").last ?? "") }
            }
            #expect(try await code([TestUsers.header("reader")]) == nil)
            #expect(try await code([]) == "Unauthorized")
            #expect(try await code([TestUsers.header("reader", "wrong")]) == "Unauthorized")
            #expect(try await code([TestUsers.header("nobody", "wrong")]) == "Unauthorized")
            #expect(try await code(["Authorization: Basic ???"]) == "Unauthorized")
            #expect(try await code(["Authorization: Digest x"]) == "Unauthorized")
            #expect(try await code([TestUsers.header("guest")]) == "Forbidden")
            try users.change("editor") { $0.mustChangePassword = true }
            #expect(try await code([TestUsers.header("editor")]) == "CredentialsExpired")
            try users.change("editor") { $0.isSuspended = true }
            #expect(try await code([TestUsers.header("editor")]) == "Unauthorized")
            for _ in 0..<3 { _ = try await code([TestUsers.header("architect", "wrong")]) }
            #expect(try await code([TestUsers.header("architect")]) == "AuthenticationRateLimit")
            #expect(try await code([TestUsers.header("publisher")]) == nil)
        }
    }

    /// A connection that is open when a user is suspended gets no further answer.
    @Test func aChangeHoldsForOpenConnections() async throws {
        try await withUsers { client, users async throws in
            let request = Array(
                "GET /db/data/node/0 HTTP/1.1\r\nHost: h\r\n\(TestUsers.header("reader"))\r\n\r\n".utf8)
            let statuses = try await client.connected { connection throws(ClientError) -> [Int] in
                var statuses: [Int] = []
                for isSuspended in [false, true, false] {
                    try? users.change("reader") { $0.isSuspended = isSuspended }
                    try connection.write(request)
                    statuses.append(try connection.read().status)
                }
                return statuses
            }
            #expect(statuses == [200, 401, 200])
        }
    }

    /// Look-ups after the first of a connection take a shorter way.
    @Test func repeatedLookupsAreCheckedAndKeepTheirOrder() async throws {
        try await withUsers { client, users async throws in
            @Sendable func get(_ node: Int, as user: String = "reader") -> String {
                "GET /db/data/node/\(node) HTTP/1.1\r\nHost: h\r\n\(TestUsers.header(user))\r\n\r\n"
            }
            let rounds = [[get(0)], [get(0), get(0), get(99), get(0)], [get(0, as: "guest")], [get(0)], [get(0)]]
            let replies = try await client.connected { connection throws(ClientError) -> [Reply] in
                var replies: [Reply] = []
                for (number, requests) in rounds.enumerated() {
                    if number == 4 { try? users.change("reader") { $0.roles = [] } }
                    try connection.write(Array(requests.joined().utf8))
                    for _ in requests { replies.append(try connection.read()) }
                }
                return replies
            }
            #expect(replies.map(\.status) == [200, 200, 200, 404, 200, 403, 200, 403])
            #expect(
                replies[1].text == replies[0].text && replies[1].fields.map(\.name) == replies[0].fields.map(\.name))
        }
    }

    @Test func tokensStandForTheirUser() async throws {
        try await withUsers { client, users async throws in
            let (text, stored) = Authenticator.makeToken(for: "reader", expiresAt: .max)
            let (old, expired) = Authenticator.makeToken(for: "reader", expiresAt: 1)
            try users.change("reader") { $0.tokens = [stored, expired] }
            #expect(try await client.get("/db/data/node/0", ["Authorization: Bearer \(text)"]).status == 200)
            #expect(try await client.get("/db/data/node/0", ["Authorization: Bearer \(old)"]).status == 401)
            #expect(try await client.get("/db/data/node/0", ["Authorization: Bearer \(text)x"]).status == 401)
            #expect(try await client.send("POST", "/db/data/node", ["Authorization: Bearer \(text)"]).status == 403)
        }
    }

    @Test func transactionsBelongToTheirUser() async throws {
        try await withUsers { client, _ async throws in
            let begun = try await client.send("POST", "/db/data/transaction", [TestUsers.header("editor")], body: "{}")
            let path = try #require(begun["location"]?.split(separator: "/", maxSplits: 2).last.map { "/\($0)" })
            #expect(try await client.send("POST", path, [TestUsers.header("admin")], body: "{}").status == 404)
            #expect(try await client.send("POST", path, [TestUsers.header("editor")], body: "{}").status == 200)
        }
    }

    @Test func rulesCloseParts() async throws {
        func rules(_ texts: String...) throws -> (inout RESTService.Options) throws -> Void {
            let rules = try texts.map { try #require(AccessRule($0)) }
            return { $0.rules = rules }
        }
        try await withUsers(rules("/db/data/* admin", "/metrics from 10.0.0.0/8", "/gone* nobody")) {
            client, _ async throws in
            #expect(try await client.get("/db/data/node/0", [TestUsers.header("architect")]).status == 403)
            #expect(try await client.get("/db/data/node/0", [TestUsers.header("admin")]).status == 200)
            #expect(try await client.get("/metrics", [TestUsers.header("admin")]).status == 401)
            #expect(try await client.get("/gone/where", [TestUsers.header("admin")]).status == 401)
            #expect(try await client.get("/nowhere", [TestUsers.header("admin")]).status == 404)
        }
        // Without users, too.
        var options = RESTService.Options()
        try rules("/db/manage* nobody")(&options)
        try await withServer(options) { client async throws in
            #expect(try await client.get("/db/manage/").status == 401)
            #expect(try await client.get("/db/data/").status == 200)
        }
    }

    @Test func theRecordCountsTheLinesThatItHasDropped() throws {
        let directory = try TemporaryDirectory()
        let later = directory.path + "/later"
        // Its first line cannot be written, and its thread stands still while it tells of that.
        let state = Monitor((isHeld: false, isFree: false))
        let audit = AuditLog(path: later + "/audit.jsonl", byteCountMaximum: .max) { _ in
            state.change { $0.isHeld = true }
            _ = state.wait { $0.isFree ? true : nil }
        }
        audit.record(.start, "", "", nil, "")
        _ = state.wait { $0.isHeld ? true : nil }
        for _ in 0..<20 { audit.record(.change, "", "", nil, String(repeating: "x", count: 1 << 20)) }
        try POSIXFileSystem().createDirectory(later)
        state.change { $0.isFree = true }
        audit.close()
        let end = try POSIXFileSystem().readAll(later + "/audit.jsonl").suffix(100)
        #expect(String(decoding: end, as: UTF8.self).hasSuffix("{\"event\":\"lost\",\"lines\":4}\n"))
    }

    @Test func theRecordHasLoginsAndRefusals() async throws {
        let directory = try TemporaryDirectory()
        let path = directory.path + "/audit.jsonl"
        let audit = AuditLog(path: path, onFailure: { Issue.record("\($0)") })
        try await withUsers({ $0.audit = audit }) { client, _ async throws in
            _ = try await client.get("/db/data/node/0", [TestUsers.header("reader", "wrong guess")])
            _ = try await client.send("DELETE", "/db/data/node/0", [TestUsers.header("reader")])
            _ = try await client.send("POST", "/db/data/schema/index/L", [TestUsers.header("admin")], body: "{}")
        }
        audit.close()
        let text = String(decoding: try POSIXFileSystem().readAll(path), as: UTF8.self)
        let lines = text.split(separator: "\n")
        #expect(lines.count == 5, "\(text)")
        #expect(lines[0].contains("login") && lines[0].contains("Unauthorized") && lines[0].contains("127.0.0.1"))
        #expect(lines[1].contains("login") && lines[1].contains("success"))
        #expect(lines[2].contains("refusal") && lines[2].contains("DELETE /db/data/node/0"))
        #expect(lines[4].contains("change") && lines[4].contains("\"admin\""))
        #expect(!text.contains("wrong guess") && !text.contains("secret of"))
    }
}
