import BoltServer
import Database
import GraphModel
import TestSupport
import Testing

/// A server as clients meet it that are not as they should be.
@Suite struct ServiceTests {
    /// Runs `body` with a client that is logged on.
    private func withClient<R: Sendable>(
        _ client: HTTPClient, _ body: @escaping @Sendable (BoltClient) throws(ClientError) -> R
    ) async throws -> R {
        try await client.connected { connection throws(ClientError) in try body(try BoltClient(connection)) }
    }

    @Test func statementsSentTogetherAreAnsweredInOrder() async throws {
        try await withBolt { client, _ in
            let answers = try await withClient(client) { client throws(ClientError) in
                for number in 1...3 {
                    try client.run("RETURN \(number) AS n")
                    try client.pull()
                }
                var answers: [Answer] = []
                for _ in 0..<6 { answers += try client.answers() }
                return answers
            }
            #expect(
                answers.map(\.kind) == [
                    .success, .record, .success, .success, .record, .success, .success, .record, .success,
                ])
            #expect(
                answers.filter { $0.kind == .record }.map(\.fields).map { "\($0.kindName)" } == [
                    "List", "List", "List",
                ])
        }
    }

    @Test func aBookmarkIsTheNumberOfTheTransaction() async throws {
        try await withBolt { client, database in
            let bookmark = try await withClient(client) { client throws(ClientError) -> Value? in
                try client.run("CREATE (:A)")
                try client.pull()
                _ = try client.answer()
                return try client.answer()["bookmark"]
            }
            guard case .string(let text)? = bookmark else { throw ClientError(description: "no bookmark") }
            #expect(UInt64(text.text) == database.status.applied.transactionID.rawValue)
        }
    }

    @Test(
        arguments: [
            ("an HTTP verb of no kind", Array("BREW /pot HTTP/1.1\r\n\r\n".utf8)),
            ("noise", [0x00, 0x01, 0x02, 0x03]),
            ("another magic number", [0x60, 0x60, 0xB0, 0x18] + [UInt8](repeating: 0, count: 16)),
            ("versions that nobody speaks", Handshake.preamble + [0, 0, 0, 9] + [UInt8](repeating: 0, count: 12)),
            ("TLS where there is none", [0x16, 0x03, 0x01, 0x00, 0x05, 0x01]),
            ("a request without end", Array("GET / HTTP/1.1\r\n".utf8) + [UInt8](repeating: 0x41, count: 20_000)),
        ] as [(String, [UInt8])])
    func whatIsNotBoltIsSentAway(_ what: String, _ bytes: [UInt8]) async throws {
        try await withBolt { client, _ in
            let answer = try await client.connected { connection throws(ClientError) in
                try? connection.write(bytes)
                return (try? connection.rest()) ?? []
            }
            #expect(answer.count <= 200, "\(what)")
            // It serves others as before.
            _ = try await withClient(client) { client throws(ClientError) in try client.run("RETURN 1") }
        }
    }

    @Test func aMalformedMessageFailsAndEndsTheConnection() async throws {
        try await withBolt { client, _ in
            for message in [
                [0xB1, 0x10], [0xB0], [0x01, 0x02], [0xB3, 0x10, 0x01, 0xA0, 0xA0], [0xB0, 0x99],
                [0xB1, 0x3F, 0xD6, 0xFF, 0xFF, 0xFF, 0xFF],
                [0xB0, 0x0F, 0x00],
            ] as [[UInt8]] {
                let (code, isClosed) = try await withClient(client) { client throws(ClientError) in
                    try client.connection.write([0, UInt8(message.count)] + message + [0, 0])
                    return (try client.answer().code, client.isClosed())
                }
                #expect(code == "Request.Invalid" && isClosed, "\(message)")
            }
        }
    }

    @Test func aMessageBeforeTheLoginIsShort() async throws {
        try await withBolt { client, _ in
            let code = try await client.connected { connection throws(ClientError) in
                let client = try BoltClient(connection, logsOn: false)
                try? client.send(0x01, .map([("user_agent", .string(String(repeating: "x", count: 200_000)))]))
                return try client.answer().code
            }
            #expect(code == "Request.Invalid")
        }
    }

    @Test func aRequestInTheWrongPlaceFailsAndEndsTheConnection() async throws {
        try await withBolt { client, _ in
            let (code, isClosed) = try await withClient(client) { client throws(ClientError) in
                try client.pull()
                return (try client.answer().code, client.isClosed())
            }
            #expect(code == "Request.Invalid" && isClosed)
        }
    }

    @Test func anErrorIsFollowedByIgnoredRequestsUntilReset() async throws {
        try await withBolt { client, _ in
            let kinds = try await withClient(client) { client throws(ClientError) in
                try client.run("NO SUCH STATEMENT")
                try client.pull()
                try client.reset()
                try client.run("RETURN 1")
                var kinds: [Answer.Kind] = []
                for _ in 0..<4 { kinds.append(try client.answer().kind) }
                return kinds
            }
            #expect(kinds == [.failure, .ignored, .success, .success])
        }
    }

    @Test func resetEndsAQueryThatRuns() async throws {
        try await withBolt { client, database in
            let kinds = try await withClient(client) { client throws(ClientError) in
                try client.run("UNWIND range(1, 100000000000) AS i WITH i WHERE i < 0 RETURN i")
                try client.pull()
                while database.engine.running.list().isEmpty { yieldThread() }
                try client.reset()
                try client.run("RETURN 1")
                var kinds: [Answer.Kind] = []
                for _ in 0..<4 { kinds.append(try client.answer().kind) }
                return kinds
            }
            // Whether the client had been told by then that the query runs is a matter of moments.
            #expect([.failure, .ignored].contains(kinds[1]) && kinds[2...] == [.success, .success], "\(kinds)")
        }
    }

    @Test func whoLeavesHoldsNothing() async throws {
        try await withBolt { client, database in
            for text in [
                "CREATE (:A) WITH 1 AS x UNWIND range(1, 100000000000) AS i WITH i WHERE i < 0 RETURN i",
                "MATCH (n) SET n.x = 1", "UNWIND range(1, 100000000) AS i RETURN i, 'some text'",
            ] {
                try await withClient(client) { client throws(ClientError) in
                    try client.send(0x11, .map([]))
                    try client.run(text)
                    _ = try client.answer()
                    while text.contains("UNWIND"), database.engine.running.list().isEmpty { yieldThread() }
                }
                while !database.engine.running.list().isEmpty { await Task.yield() }
            }
            // Neither is anything there, nor locked.
            let count = try await withClient(client) { client throws(ClientError) in
                try client.run("MATCH (n:A) RETURN count(*)")
                try client.pull()
                _ = try client.answer()
                return try client.answer()
            }
            #expect(count == Answer(kind: .record, fields: .list([.integer(0)])))
        }
    }

    @Test func garbageBreaksNothing() async throws {
        try await withBolt { client, _ in
            var generator = SeededGenerator(seed: 11)
            let limit = RunLimit()
            var round = 0
            while round < 2000, limit.allowsMore(after: round, atLeast: 200) {
                round += 1
                var bytes: [UInt8] = []
                for _ in 0..<Int.random(in: 1...6, using: &generator) {
                    let tags: [UInt8] = [0x10, 0x11, 0x12, 0x13, 0x2F, 0x3F, 0x0F, 0x66, 0x6A, 0x6B, 0x54, 0x01]
                    let fields: [Value] = [
                        .string("RETURN 1"), .map([]),
                        .map([("n", .integer(Int64(round % 5) - 2)), ("qid", .integer(0))]),
                    ]
                    let count = Int.random(in: 0...3, using: &generator)
                    bytes += try BoltClient.bytes(tags.randomElement(using: &generator) ?? 0, Array(fields[..<count]))
                }
                if round % 2 == 0 {
                    bytes[Int.random(in: 0..<bytes.count, using: &generator)] = .random(in: 0...255, using: &generator)
                }
                let sent = bytes
                try await client.connected { connection throws(ClientError) in
                    let client = try BoltClient(connection, logsOn: sent.count % 3 != 0)
                    try? client.connection.write(sent)
                    client.connection.endWriting()
                    _ = try? client.connection.rest()
                }
            }
            _ = try await withClient(client) { client throws(ClientError) in try client.run("RETURN 1") }
        }
    }

    @Test func whoAsksOverHTTPIsToldWhereToGo() async throws {
        try await withBolt({ $0.discover = { host in Array("{\"bolt_direct\": \"bolt://\(host):1\"}".utf8) } }) {
            client, _ in
            let reply = try await client.get("/")
            #expect(reply.status == 200 && reply["access-control-allow-origin"] == "*")
            #expect(reply.text == "{\"bolt_direct\": \"bolt://localhost:1\"}")
            #expect(try await client.send("POST", "/").status == 405)
        }
    }
}
