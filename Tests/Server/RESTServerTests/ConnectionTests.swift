import Database
import FileSystem
import GraphModel
import RESTServer
import Storage
import Synchronization
import TestSupport
import Testing

/// How connections begin, go on and end.
@Suite struct ConnectionTests {
    /// Whether the server closes after the given head, and what it says.
    private func closes(_ client: HTTPClient, _ head: String) async throws -> (
        status: Int, field: String?, closes: Bool
    ) {
        let raw = Array((head + "\r\n\r\n").utf8)
        let reply = try await client.exchange(raw, isHead: [false])[0]
        // A second request on the same connection is answered only if it was kept.
        let both = try? await client.exchange(raw + raw, isHead: [false, false])
        return (reply.status, reply["connection"], both == nil)
    }

    @Test func connectionsAreKeptAsTheClientWants() async throws {
        try await withServer { client async throws in
            for (head, isClosed) in [
                ("GET /hastatus/master HTTP/1.1\r\nHost: h", false),
                ("GET /hastatus/master HTTP/1.1\r\nHost: h\r\nConnection: Close", true),
                ("GET /hastatus/master HTTP/1.1\r\nHost: h\r\nConnection: keep-alive", false),
                ("OPTIONS /hastatus/master HTTP/1.0", true),
                ("GET /db/data/node/0 HTTP/1.0\r\nConnection: keep-alive", true),
            ] {
                let result = try await closes(client, head)
                #expect(result.status == 200)
                #expect(result.closes == isClosed, "\(head)")
                #expect((result.field == "close") == isClosed, "\(head)")
            }
        }
    }

    /// Bytes that look like a request with the header of the one before are not always such a request.
    @Test func repeatedHeadersAreNotTakenOutOfTheirPlace() async throws {
        try await withServer { client async throws in
            @Sendable func get(_ path: String) -> String { "GET /db/data/\(path) HTTP/1.1\r\nHost: h\r\n\r\n" }
            let known = get("node/0")
            let post = "POST /db/data/node HTTP/1.1\r\nHost: h\r\nContent-Length: \(known.utf8.count)\r\n\r\n"
            // The pieces that are sent one by one, and the answers to them.
            let rounds: [(pieces: [String], statuses: [Int])] = [
                ([get("node/99")], [404]), ([get("node/0?x=1")], [200]), ([post, known], [400]),
                ([known + known], [200, 200]), (["GET /db/data/node/99 HTTP/1.1\r\nX: ", known], [404]),
                ([get("node/0 HTTP/1.1\r\nHost: h\r\n\r\nGET /db/data/node/99")], [200, 404]),
                ([get("node/0 x")], [400]),
            ]
            let statuses = try await client.connected { connection throws(ClientError) -> [Int] in
                var statuses: [Int] = []
                for round in rounds {
                    for _ in 0..<3 {
                        try connection.write(Array(known.utf8))
                        statuses.append(try connection.read().status)
                    }
                    for piece in round.pieces {
                        try connection.write(Array(piece.utf8))
                        pauseThread(nanoseconds: 20_000_000)
                    }
                    for _ in round.statuses { statuses.append(try connection.read().status) }
                }
                return statuses
            }
            #expect(statuses == rounds.flatMap { [200, 200, 200] + $0.statuses })
        }
    }

    /// They know no chunks, and take 100 for their answer.
    @Test func clientsOfTheFirstVersionGetBodiesAsTheyAre() async throws {
        try await withServer { client async throws in
            let query = #"{"query": "CYPHER 9 UNWIND range(1, 20000) AS i RETURN i"}"#
            let head =
                "POST /db/data/cypher HTTP/1.0\r\nX-Stream: true\r\nExpect: 100-continue\r\nContent-Length: \(query.utf8.count)\r\n"
            for more in ["", "Connection: keep-alive\r\n"] {
                let reply = try await client.exchange(Array((head + more + "\r\n" + query).utf8), isHead: [false])[0]
                #expect(reply.status == 200 && reply["connection"] == "close" && reply["transfer-encoding"] == nil)
                #expect(
                    reply.text.hasPrefix(#"{"columns":["i"],"data":[[1],[2],"#) && reply.text.hasSuffix(",[20000]]}"))
            }
        }
    }

    /// The body of an answer to HEAD would be taken for the next answer.
    @Test func headOfAStreamHasNoBody() async throws {
        try await withServer { client async throws in
            let text = String(repeating: "x", count: 1_000_000)
            #expect(try await client.send("POST", "/db/data/node", body: "{\"t\": \"\(text)\"}").status == 201)
            #expect(try await client.get("/db/neo4j/export").body.count > text.utf8.count)
            let next = "GET /hastatus/master HTTP/1.1\r\nHost: h\r\n\r\n"
            let replies = try await client.exchange(
                Array(("HEAD /db/neo4j/export HTTP/1.1\r\nHost: h\r\n\r\n" + next).utf8), isHead: [true, false])
            #expect(replies[0].status == 200 && replies[0]["content-type"] == "application/x-ndjson")
            #expect(replies[1].text == "true")
        }
    }

    @Test func longBodiesAreParsedToo() async throws {
        try await withServer { client async throws in
            let text = String(repeating: "xyz\u{E9}", count: 300_000)
            let created = try await client.send(
                "POST", "/db/data/node",
                body: "{\"text\":\"\(text)\",\"list\":[\(Array(repeating: "1", count: 50_000).joined(separator: ","))]}"
            )
            #expect(created.status == 201)
            #expect(try await client.get("/db/data/node/1/properties/text").text == "\"\(text)\"")
            let broken = try await client.send("POST", "/db/data/node", body: "{\"text\":\"\(text)\",}")
            #expect(broken.status == 400)
        }
    }

    /// Commits only when told to.
    private final class GatedPipeline: CommitPipeline {
        let inner: SingleDatabase
        let held = Mutex<[@Sendable () -> Void]>([])
        init() throws { inner = try SingleDatabase(try storeInMemory()) }
        func readableStore() throws(GraphError) -> Store { try inner.readableStore() }
        var reserve: IDReserve { inner.reserve }
        func commit(_ request: CommitRequest) { held.withLock { $0.append { self.inner.commit(request) } } }
        func release() { for commit in held.withLock({ exchange(&$0, with: []) }) { commit() } }
        func reserveIDs(nodes: Int, relationships: Int, done: @escaping @Sendable (GraphError?) -> Void) {
            inner.reserveIDs(nodes: nodes, relationships: relationships, done: done)
        }
        func waitUntilApplied(
            _ transactionID: TransactionID, timeout: Milliseconds, done: @escaping @Sendable (Bool) -> Void
        ) {
            inner.waitUntilApplied(transactionID, timeout: timeout, done: done)
        }
        func mayAcknowledge() -> Bool { true }
        func requireLinearizable() {}
        var status: DatabaseStatus { inner.status }
        func close() async { await inner.close() }
    }

    @Test func stoppingFinishesWhatIsUnderWay() async throws {
        let pipeline = try GatedPipeline()
        try await withService(pipeline) { client, service async throws in
            async let reply = client.send("POST", "/db/data/node")
            while pipeline.held.withLock({ $0.isEmpty }) { await Task.yield() }
            #expect(try await client.get("/hastatus/master").status == 200)
            let began = monotonicNanoseconds()
            async let stopped: Void = service.stop(limit: 20_000)
            // Without this, a test that throws would wait for the service, and the service for the commit.
            defer { pipeline.release() }
            // Load balancers are told that it stops; who finds nobody listening cuts off what is under way.
            while try await client.get("/hastatus/master").status == 200 { await Task.yield() }
            let status = try await client.get("/hastatus/read")
            #expect(status.status == 404 && status["connection"] == "close")
            // What they sent before they knew is carried out. A busy machine may not get to it in time.
            let work = try await client.get("/db/data/node/0").status
            let isLate = monotonicNanoseconds() - began > RESTService.noticeNanoseconds
            #expect(work == 200 || isLate && work == 503)
            pipeline.release()
            let last = try await reply
            #expect(last.status == 201 && last["connection"] == "close")
            await stopped
            #expect((try? await client.get("/hastatus/master")) == nil)
        }
    }

    private final class Flag: Sendable {
        let value = Atomic<Bool>(false)
    }

    /// More than the buffers between the two hold is still with the server when it has written its answer.
    @Test func stoppingWaitsForClientsThatReadSlowly() async throws {
        try await withService(try SingleDatabase(try storeInMemory())) { client, service async throws in
            let text = String(repeating: "x", count: 12_000_000)
            #expect(try await client.send("PUT", "/db/data/node/0/properties/t", body: "\"\(text)\"").status == 204)
            let raw = Array("GET /db/data/node/0/properties/t HTTP/1.1\r\nHost: h\r\n\r\n".utf8)
            let hasBegun = Flag()
            async let replies = client.exchange(raw, isHead: [false]) {
                hasBegun.value.store(true, ordering: .releasing)
                while !service.isDraining { yieldThread() }
            }
            while !hasBegun.value.load(ordering: .acquiring) { await Task.yield() }
            await service.stop(limit: 20_000)
            #expect(try await replies[0].body.count == text.utf8.count + 2)
        }
    }

    @Test func stoppingDoesNotWaitForever() async throws {
        let pipeline = try GatedPipeline()
        try await withService(pipeline) { client, service async throws in
            async let reply = client.send("POST", "/db/data/node")
            while pipeline.held.withLock({ $0.isEmpty }) { await Task.yield() }
            async let stopped: Void = service.stop(limit: 100)
            // The connection is closed while the commit is still held.
            let answer = try? await reply
            #expect(answer == nil)
            // A write cannot be called back.
            pipeline.release()
            await stopped
        }
    }
}
