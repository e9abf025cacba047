import Database
import GraphModel
import QueryEngine
import RESTServer
import Security
import TestSupport
import Testing

/// Tries everything that can be asked over HTTP as nobody and as a user of each role.
@Suite(.timeLimit(.minutes(10))) struct EveryRequestTests {
    private struct Request {
        let method: String
        let path: String
        var body: String?
        let privilege: Privilege

        init(_ method: String, _ path: String, _ body: String? = nil, _ privilege: Privilege) {
            (self.method, self.path, self.body, self.privilege) = (method, path, body, privilege)
        }
    }

    /// Requests that only show what they need when they are carried out.
    private static func statements() -> [Request] {
        let cypher = "/db/data/cypher"
        let commit = "/db/data/transaction/commit"
        let script = "/db/data/ext/GremlinPlugin/graphdb/execute_script"
        let queries: [(text: String, privilege: Privilege)] = [
            ("RETURN 1", .anyUser), ("MATCH (n) RETURN count(n)", .read), ("RETURN COUNT { MATCH (n) } AS c", .read),
            ("CALL db.labels()", .read), ("CREATE ()", .write), ("FOREACH (x IN [1] | CREATE ())", .write),
            ("CREATE (:Unheard)", .createNames), ("CREATE INDEX ON :Unheard(name)", .changeSchema),
            ("CREATE USER eve SET PASSWORD 'long enough'", .manageUsers),
            ("ALTER USER eve SET STATUS SUSPENDED", .manageUsers), ("DROP USER eve", .manageUsers),
            ("GRANT ROLE admin TO eve", .manageUsers), ("REVOKE ROLE admin FROM eve", .manageUsers),
            ("ALTER CURRENT USER SET PASSWORD FROM 'long enough' TO 'longer still'", .ownPassword),
            ("SHOW USERS", .manageUsers), ("SHOW ROLES", .manageUsers), ("SHOW PRIVILEGES", .manageUsers),
            ("SHOW USER eve PRIVILEGES", .manageUsers), ("SHOW CURRENT USER", .anyUser),
            ("DROP INDEX absent IF EXISTS", .changeSchema), ("LOAD CSV FROM 'file:///a' AS row RETURN row", .read),
            ("CALL { CREATE (:UnheardPart) } IN TRANSACTIONS", .createNames),
            ("CALL apoc.do.case([true, 'SHOW SETTINGS'], '', {})", .operate),
        ]
        var requests: [Request] = []
        for (text, privilege) in queries + QueryEngine.catalogue {
            requests.append(Request("POST", cypher, #"{"query": "\#(text)"}"#, privilege))
            // What the first one introduces is known to the second.
            let other = text.replacing("Unheard", with: "Unseen")
            requests.append(Request("POST", commit, #"{"statements": [{"statement": "\#(other)"}]}"#, privilege))
        }
        requests += [
            Request("POST", "/db/data/batch", #"[{"method": "GET", "to": "/node/0"}]"#, .read),
            Request("POST", "/db/data/batch", #"[{"method": "POST", "to": "/node"}]"#, .write),
            Request("POST", script, #"{"script": "g.v(0)"}"#, .read),
            Request("POST", script, #"{"script": "g.addVertex()"}"#, .write),
            Request("PUT", "/db/data/node/0/properties/unheard", "1", .createNames),
            Request("POST", "/db/data/node", #"{"unseen": 1}"#, .createNames),
        ]
        return requests
    }

    /// The requests in the server's own table, with something for each parameter.
    private static func routes(of service: RESTService) -> [Request] {
        let values = ["{id}": "0", "{name}": "neo4j", "{returnType}": "node", "{direction}": "all"]
        return service.requests.map { request in
            let segments = request.path.split(separator: "/").map { segment in
                segment.hasPrefix("{") ? values[String(segment)] ?? "x" : String(segment)
            }
            return Request(request.method, "/" + segments.joined(separator: "/"), nil, request.privilege)
        }
    }

    /// What is not as declared: requests that are answered though they should be refused, or the other way round.
    private func differences(omitting omitted: AccessCheck? = nil) async throws -> [String] {
        let users = try TestUsers()
        defer { users.close() }
        var found: [String] = []
        var options = RESTService.Options()
        options.authenticator = users.authenticator(omitting: omitted)
        try await withService(try SingleDatabase(try storeInMemory()), options) {
            client, service in
            let routes = Self.routes(of: service)
            #expect(routes.count > 80)
            found += try await Self.differencesBetweenUsers(client, users)
            for request in Self.statements() + routes {
                // In this order: who may introduce a name comes after those who may not.
                for user in [nil] + TestUsers.names.map(Optional.some) {
                    let reply = try await client.send(
                        request.method, request.path, user.map { [TestUsers.header($0)] } ?? [], body: request.body)
                    let expected = Self.refusal(of: request.privilege, to: user)
                    if Self.refusal(in: reply) != expected {
                        found.append(
                            "\(request.method) \(request.path) \(request.body ?? "") as \(user ?? "nobody"): \(reply.status)"
                        )
                    }
                }
            }
        }
        return found
    }

    /// The same for what takes more than one request to show.
    private static func differencesBetweenUsers(_ client: HTTPClient, _ users: TestUsers) async throws -> [String] {
        @Sendable func send(_ text: String, as user: String, to path: String = "/commit") async throws -> Reply {
            try await client.send(
                "POST", "/db/data/transaction" + path, [TestUsers.header(user)],
                body: #"{"statements": [{"statement": "\#(text)"}]}"#)
        }
        var found: [String] = []
        let id = try #require(try await send("CREATE ()", as: "editor", to: "")["location"]?.split(separator: "/").last)
        try users.change("editor") { $0.roles = [.reader] }
        if refusal(in: try await send("RETURN 1", as: "editor", to: "/\(id)/commit")) == nil {
            found.append("a commit without the role")
        }
        try users.change("editor") { $0.roles = [.editor] }

        async let endless = send("UNWIND range(1, 1000000000000000) AS endless RETURN count(*)", as: "editor")
        let show = "SHOW TRANSACTIONS YIELD currentQuery"
        while try await !send(show, as: "admin").text.contains("endless") { await Task.yield() }
        if try await send(show, as: "architect").text.contains("endless") { found.append("the query of another") }
        _ = try await send(
            "CALL dbms.listTransactions() YIELD transactionId AS id, currentQuery WHERE currentQuery STARTS WITH 'UNWIND' "
                + "CALL dbms.terminateTransactions(id) YIELD message RETURN message", as: "admin")
        _ = try await endless
        return found
    }

    private static func refusal(of privilege: Privilege, to user: String?) -> String? {
        if privilege == .anybody { return nil }
        guard let user else { return "Unauthorized" }
        guard let needed = privilege.role else { return nil }
        return Role(name: user).map { $0 >= needed } ?? false ? nil : "Forbidden"
    }

    private static func refusal(in reply: Reply) -> String? {
        if reply.status == 401 { return reply["www-authenticate"] == "Basic realm=\"Neo4j\"" ? "Unauthorized" : "?" }
        // The transactional endpoint tells it in its answer, which is no page that lists all codes.
        let isTold = reply.text.contains("\"errors\" : [ {") || reply.status == 403
        return isTold && reply.text.contains("Neo.ClientError.Security.Forbidden")
            ? "Forbidden" : reply.status == 403 ? "?" : nil
    }

    @Test func eachIsAnsweredToThoseWhoMay() async throws {
        let found = try await differences()
        #expect(found == [])
    }

    // Only restricted users have a filter: RestrictedDifferentialTests leaves that out.
    @Test(arguments: AccessCheck.allCases.filter { !$0.isOfBolt && $0 != .filter })
    func noCheckCanBeLeftOut(check: AccessCheck) async throws {
        #expect(try await !differences(omitting: check).isEmpty)
    }
}
