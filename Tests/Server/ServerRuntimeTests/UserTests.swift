import FileSystem
import GraphModel
import ServerRuntime
import Synchronization
import TestSupport
import Testing

/// A server whose clients have to log on.
@Suite(.timeLimit(.minutes(5))) struct UserTests {
    /// A server with its log, and a client of it.
    private struct Running {
        let server: Server
        let log: StepBox
        let directory: String
        var client: HTTPClient { HTTPClient(port: server.httpPort) }

        func query(_ text: String, as user: String, _ password: String) async throws -> Reply {
            let quoted = text.replacing("\"", with: "\\\"")
            return try await client.send(
                "POST", "/db/data/cypher", [TestUsers.header(user, password)], body: "{\"query\": \"\(quoted)\"}")
        }

        func file(_ ending: String) -> String { "\(directory)/graph.db.\(ending)" }
        func text(_ ending: String) throws -> String {
            String(decoding: try POSIXFileSystem().readAll(file(ending)), as: UTF8.self)
        }
    }

    private func configuration(
        _ directory: String, _ more: [(key: String, value: String)] = []
    ) throws(GraphError) -> Configuration {
        try Configuration(
            file: nil, environment: [:],
            overrides: [
                ("org.neo4j.server.webserver.port", "0"), ("online_backup_port", "0"),
                ("org.neo4j.server.database.location", directory + "/graph.db"), ("dbms.security.auth_enabled", "true"),
                ("martlet.security.password_cost", "10"),
            ] + more)
    }

    private func withServer(_ directory: String, _ body: (Running) async throws -> Void) async throws {
        let log = StepBox(Mutex([]))
        let server = Server(
            try configuration(directory), logger: Logger(label: "server", level: .debug) { log.add($0) })
        try await server.start()
        var failure: (any Error)?
        do {
            try await server.untilServing()
            try await body(Running(server: server, log: log, directory: directory))
        } catch { failure = error }
        await server.stop()
        if let failure { throw failure }
    }

    @Test func theFirstStartMakesAUser() async throws {
        try await withTemporaryDirectory { directory async throws in
            try await withServer(directory) { running async throws in
                let password = try running.text("password").split(separator: "\n").joined()
                #expect(password.count == 24)
                #expect(POSIXFileSystem().exists(running.file("secret")), "backups need it")
                #expect(try await running.query("RETURN 1", as: "neo4j", "neo4j").status == 401)
                let first = try await running.query("RETURN 1", as: "neo4j", password)
                #expect(first["x-error-code"] == "Neo.ClientError.Security.CredentialsExpired")
                let change = try await running.query(
                    "ALTER CURRENT USER SET PASSWORD FROM '\(password)' TO 'a better one'", as: "neo4j", password)
                #expect(change.status == 200, "\(change.text)")
                #expect(try await running.query("RETURN 1", as: "neo4j", password).status == 401)
                #expect(try await running.query("RETURN 1", as: "neo4j", "a better one").status == 200)
            }
            try await withServer(directory) { running async throws in
                #expect(try await running.query("RETURN 1", as: "neo4j", "a better one").status == 200)
            }
        }
    }

    @Test func theFirstPasswordCanBeChosen() async throws {
        try await withTemporaryDirectory { directory async throws in
            #expect(throws: GraphError.self) { try FirstUser.setPassword("short", try configuration(directory)) }
            try FirstUser.setPassword("chosen before", try configuration(directory))
            try await withServer(directory) { running async throws in
                #expect(try await running.query("RETURN 1", as: "neo4j", "chosen before").status == 200)
                #expect(!POSIXFileSystem().exists(running.file("initial-password")))
                #expect(!POSIXFileSystem().exists(running.file("password")))
            }
        }
    }

    @Test func usersChangeTheirOwnAccounts() async throws {
        try await withTemporaryDirectory { directory async throws in
            try FirstUser.setPassword("the first one", try configuration(directory))
            try await withServer(directory) { running async throws in
                let (client, basic) = (running.client, TestUsers.header("neo4j", "the first one"))
                #expect(try await client.get("/user/neo4j", [basic]).text.contains("\"neo4j\""))
                #expect(try await client.get("/user/eve", [basic]).status == 404)
                let made = try await client.send("POST", "/user/neo4j/token", [basic], body: "{\"seconds\": 100}")
                #expect(made.status == 201)
                let token = made.text.split(separator: "\"").first { $0.count > 30 } ?? ""
                let bearer = "Authorization: Bearer \(token)"
                #expect(try await client.get("/db/data/node/0", [bearer]).status == 200)
                #expect(try await client.send("POST", "/user/neo4j/token", [bearer]).status == 403)
                let change = try await client.send(
                    "POST", "/user/neo4j/password", [basic], body: "{\"password\": \"the second one\"}")
                #expect(change.status == 200)
                // The tokens end with the password.
                for old in [basic, bearer] { #expect(try await client.get("/user/neo4j", [old]).status == 401) }
                #expect(
                    try await client.get("/user/neo4j", [TestUsers.header("neo4j", "the second one")]).status == 200)
            }
        }
    }

    @Test func whatCannotBeKeptEndsTheStart() async throws {
        try await withTemporaryDirectory { directory async throws in
            for settings in [
                [
                    ("dbms.security.auth_enabled", "false"),
                    ("org.neo4j.server.rest.security_rules", "/db/manage/* admin"),
                ],
                [
                    ("org.neo4j.server.database.mode", "HA"), ("ha.server_id", "1"), ("ha.server", "127.0.0.1:0"),
                    ("ha.coordinators", "127.0.0.1:1"),
                ],
            ] {
                let server = Server(
                    try configuration(directory, settings.map { ($0.0, $0.1) }),
                    logger: Logger(label: "server", level: .critical))
                do throws(GraphError) {
                    try await server.start()
                    Issue.record("it starts")
                    await server.stop()
                } catch {
                    #expect(error.code == .configuration)
                    #expect(error.message.contains("dbms.security.auth_enabled=true"), "\(error.message)")
                }
            }
        }
    }

    /// Passwords are planted wherever one can be given, and searched for wherever something can be read.
    @Test func secretsAppearNowhere() async throws {
        try await withTemporaryDirectory { directory async throws in
            let first = "planted 0 first"
            try FirstUser.setPassword(first, try configuration(directory))
            try await withServer(directory) { running async throws in
                var replies: [String] = []
                func tell(_ text: String, _ password: String = first) async throws {
                    replies.append(try await running.query(text, as: "neo4j", password).text)
                }
                try await tell("CREATE USER eve SET PASSWORD 'planted 1'")
                try await tell("CREATE USER eve SET PASSWORD 'planted 2'")
                try await tell("CREATE USER eve SET PASSWORD 'planted 3' AND MORE")
                try await tell("CREATE USER eve SET PASSWORD \"planted 4")
                try await tell("EXPLAIN CREATE USER bob SET PASSWORD 'planted 5'")
                try await tell("PROFILE ALTER USER eve SET PASSWORD 'planted 6'")
                try await tell("ALTER CURRENT USER SET PASSWORD FROM 'planted 7' TO 'planted 8'")
                try await tell("RETURN 1", "planted 9")
                try await tell("CALL dbms.listTransactions()")
                for path in ["/metrics", "/hastatus", "/db/manage/server/jmx/domain/org.neo4j", "/openapi.json"] {
                    replies.append(
                        try await running.client.get(path, [TestUsers.header("neo4j", first)]).text)
                }
                let found = (replies + running.log.all).filter { $0.contains("planted ") }
                #expect(found == [])
            }
            // Whole once the server has stopped.
            let record = String(
                decoding: try POSIXFileSystem().readAll(directory + "/graph.db.audit.jsonl"), as: UTF8.self)
            #expect(record.contains("CREATE USER eve") && !record.contains("planted "), "\(record)")
            // What lies on the disk has hashes.
            let names = try POSIXFileSystem().list(directory + "/graph.db")
            for name in names {
                let bytes = (try? POSIXFileSystem().readAll(directory + "/graph.db/" + name)) ?? []
                #expect(!String(decoding: bytes, as: UTF8.self).contains("planted "), "\(name)")
            }
        }
    }
}
