import GraphModel
import HTTPServer
import NIOCore
import Synchronization
import TestSupport
import Testing

/// How connections end when the client does not end them.
@Suite struct LifeTests {
    @Test func idleConnectionsAreClosed() async throws {
        var limits = HTTPLimits()
        limits.idleTimeout = 1000
        let requests = [
            [], Array("GET / HT".utf8), raw("POST / HTTP/1.1", "Content-Length: 3", body: "a"),
            raw("GET /answered HTTP/1.1"),
        ]
        try await withListener(limits: limits, echo) { client, _ async throws in
            let answers = try await withThrowingTaskGroup { group in
                for request in requests {
                    group.addTask {
                        try await client.connected { connection throws(ClientError) in
                            try connection.write(request)
                            return try connection.rest()
                        }
                    }
                }
                return try await group.reduce(into: []) { $0 += $1 }
            }
            #expect(String(decoding: answers, as: UTF8.self).hasSuffix("\r\n\r\n/answered "))
        }
    }

    @Test func idlenessIsWhatTheClientNeglects() {
        let start = NIODeadline.uptimeNanoseconds(1_000_000_000)
        var watch = IdleWatch(start)
        func end(_ seconds: Int64, isWorking: Bool = false, written: Int = 0, unsent: Int = 0) -> Int64 {
            let end = watch.end(
                start + .seconds(seconds), isWorking: isWorking, written: written, unsent: unsent, 10_000)
            return (end - start).nanoseconds / 1_000_000_000
        }
        #expect(end(4) == 10)
        watch.progress(start + .seconds(5))
        #expect(end(9) == 15)
        // The server's turn.
        #expect(end(14, isWorking: true) == 24)
        #expect(end(20) == 24)
        // The client takes its answer slowly, and then not at all.
        #expect(end(21, written: 100, unsent: 90) == 31)
        #expect(end(30, written: 150, unsent: 90) == 40)
        #expect(end(39, isWorking: true, written: 150, unsent: 90) == 40)
        // What it had taken before does not count once everything is sent.
        #expect(end(39, written: 150) == 40)
    }

    @Test func stoppingLetsRequestsFinish() async throws {
        let hasBegun = Gate()
        let goesOn = Gate()
        try await withListener { request, connection in
            if request.path == "/slow" {
                hasBegun.open()
                await goesOn.passed()
            }
            try await echo(request, connection)
        } _: { client, listener async throws in
            // One connection has not been used, and one has. The listener accepts connections in their order, so it has
            // both when the second one has its answer.
            let (isConnected, isAnswered) = (Gate(), Gate())
            async let silent = client.connected { connection throws(ClientError) in
                isConnected.open()
                return try connection.rest()
            }
            await isConnected.passed()
            async let idle = client.connected { connection throws(ClientError) in
                try connection.write(raw("GET /idle HTTP/1.1"))
                _ = try connection.read()
                isAnswered.open()
                return try connection.rest()
            }
            await isAnswered.passed()
            async let slow = client.connected { connection throws(ClientError) in
                try connection.write(raw("GET /slow HTTP/1.1") + raw("GET /next HTTP/1.1"))
                return (try connection.read(), try connection.rest())
            }
            await hasBegun.passed()
            let isLate = Gate()
            async let stopped: Void = listener.stop(limit: 60_000) { isLate.open() }
            #expect(try await idle + silent == [])
            goesOn.open()
            let (reply, rest) = try await slow
            #expect(reply.text == "/slow " && reply["connection"] == "close" && rest == [])
            await stopped
            #expect(!isLate.isOpen)
            #expect((try? await client.get("/")) == nil)
        }
    }

    @Test func stoppingDoesNotWaitForClients() async throws {
        let hasBegun = Gate()
        let hasLeft = Gate()
        try await withListener { request, connection in
            connection.client.onLeaving { hasLeft.open() }
            hasBegun.open()
            try await echo(request, connection)
        } _: { client, listener async throws in
            async let cut = client.connected { connection throws(ClientError) in
                try connection.write(raw("POST / HTTP/1.1", "Content-Length: 3"))
                return try connection.rest()
            }
            await hasBegun.passed()
            let isLate = Gate()
            await listener.stop(limit: 50) { isLate.open() }
            #expect(isLate.isOpen && hasLeft.isOpen)
            #expect(try await cut == [])
        }
    }

    @Test func drainingEndsConnectionsWithTheirNextAnswer() async throws {
        let draining = Gate()
        try await withListener(draining: draining) { request, connection in
            if request.path == "/2" { draining.open() }
            try await echo(request, connection)
        } _: { client, _ async throws in
            let (replies, rest) = try await client.connected { connection throws(ClientError) in
                try connection.write(raw("GET /1 HTTP/1.1") + raw("GET /2 HTTP/1.1") + raw("GET /3 HTTP/1.1"))
                return ([try connection.read(), try connection.read()], try connection.rest())
            }
            #expect(
                replies.map(\.text) == ["/1 ", "/2 "] && replies.map { $0["connection"] } == [nil, "close"]
                    && rest == [])
        }
    }

    @Test func addressesInUseAreNamed() async throws {
        try await withListener(echo) { client, _ async throws in
            let error = await #expect(throws: GraphError.self) {
                _ = try await HTTPListener(
                    host: "127.0.0.1", port: client.port, limits: HTTPLimits(), isDraining: { false }, responder: echo)
            }
            #expect(error?.code == .network && error?.message.contains("127.0.0.1:\(client.port) is in use") ?? false)
        }
    }
}
