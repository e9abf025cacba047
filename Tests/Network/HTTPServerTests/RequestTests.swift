import GraphModel
import HTTPServer
import NIOCore
import TestSupport
import Testing

/// How requests are read.
@Suite struct RequestTests {
    @Test func requestsSentAheadAreAnsweredInOrder() async throws {
        let last = Gate()
        try await withListener { request, connection in
            // The first answer is the last to be ready.
            if request.path == "/0" { await last.passed() }
            try await echo(request, connection)
        } _: { client, _ async throws in
            let requests = (0..<500).flatMap { raw("POST /\($0) HTTP/1.1", "Content-Length: 3", body: "abc") }
            async let replies = client.exchange(requests, isHead: Array(repeating: false, count: 500))
            #expect(try await client.get("/other").text == "/other ")
            last.open()
            #expect(try await replies.map(\.text) == (0..<500).map { "/\($0) abc" })
        }
    }

    @Test func bodiesWaitForWhoReadsThem() async throws {
        let isStuck = Gate()
        let byteCount = 64 << 20
        try await withListener { _, connection in
            var sum = 0
            while let part = try await connection.nextBodyPart() {
                sum += part.readableBytes
                await isStuck.passed()
            }
            try await connection.answer(HTTPResponse(.ok), Array("\(sum)".utf8))
        } _: { client, _ async throws in
            let (taken, reply) = try await client.connected { connection throws(ClientError) in
                try connection.write(raw("PUT / HTTP/1.1", "Content-Length: \(byteCount)"))
                let body = [UInt8](repeating: 7, count: byteCount)
                let taken = try connection.writeUntilStuck(body)
                isStuck.open()
                try connection.write(Array(body[taken...]))
                return (taken, try connection.read())
            }
            #expect(taken < byteCount)
            #expect(reply.text == "\(byteCount)")
        }
    }

    @Test func bodiesInChunksLoseTheirFrame() async throws {
        try await withListener(echo) { client, _ async throws in
            let request = raw(
                "POST /c HTTP/1.1", "Transfer-Encoding: chunked",
                body: "3\r\nabc\r\n2;x=y\r\nde\r\n0\r\nTrailer: t\r\n\r\n")
            let replies = try await client.exchange(request + request, isHead: [false, false])
            #expect(replies.map(\.text) == ["/c abcde", "/c abcde"])
        }
    }

    @Test func clientsThatLeaveEndTheirRequest() async throws {
        let hasBegun = Gate()
        let hasLeft = Gate()
        let hasThrown = Gate()
        try await withListener { request, connection in
            connection.client.onLeaving { hasLeft.open() }
            hasBegun.open()
            do { _ = try await echo(request, connection) } catch {
                hasThrown.open()
                throw error
            }
        } _: { client, _ async throws in
            try await client.connected { connection throws(ClientError) in
                try connection.write(raw("POST / HTTP/1.1", "Content-Length: 10", body: "abc"))
                while !hasBegun.isOpen { yieldThread() }
            }
            await hasLeft.passed()
            await hasThrown.passed()
        }
    }

    @Test func whoLeavesWhileTheAnswerIsMadeIsNoticed() async throws {
        let hasLeft = Gate()
        try await withListener { _, connection in
            connection.client.onLeaving { hasLeft.open() }
            await hasLeft.passed()
            await #expect(throws: ConnectionEnds.self) {
                while true {
                    try await connection.answer(
                        HTTPResponse(.ok), pieces: { [ByteBuffer(repeating: 0, count: 1 << 20)] })
                }
            }
        } _: { client, _ async throws in
            try await client.connected { connection throws(ClientError) in try connection.write(raw("GET / HTTP/1.1")) }
            await hasLeft.passed()
        }
    }

    @Test func bodiesAreWaitedForWhenTheClientAsksFirst() async throws {
        try await withListener { request, connection in
            if request.path == "/no" { return try await connection.answer(HTTPResponse(.conflict)) }
            try await echo(request, connection)
        } _: { client, _ async throws in
            let (interim, reply, refusal, rest) = try await client.connected { connection throws(ClientError) in
                try connection.write(raw("POST /yes HTTP/1.1", "Expect: 100-Continue", "Content-Length: 3"))
                let interim = try connection.read()
                try connection.write(Array("abc".utf8))
                let reply = try connection.read()
                try connection.write(raw("POST /no HTTP/1.1", "Expect: 100-continue", "Content-Length: 3"))
                return (interim, reply, try connection.read(), try connection.rest())
            }
            #expect(interim.status == 100 && reply.text == "/yes abc")
            // Whether the body still comes is up to the client: what follows could be anything.
            #expect(refusal.status == 409 && refusal["connection"] == "close" && rest == [])
        }
    }

    @Test func bodiesThatNobodyReadsAreSkipped() async throws {
        var limits = HTTPLimits()
        limits.discardedByteCount = 1000
        try await withListener(limits: limits) { request, connection in
            try await connection.answer(HTTPResponse(.ok), Array(request.path.utf8))
        } _: { client, _ async throws in
            let short = raw("POST /a HTTP/1.1", "Content-Length: 1000", body: String(repeating: "x", count: 1000))
            #expect(try await client.exchange(short + short, isHead: [false, false]).map(\.text) == ["/a", "/a"])
            let long = raw(
                "POST /b HTTP/1.1", "Content-Length: 5000000", body: String(repeating: "x", count: 5_000_000))
            let (reply, rest) = try await client.connected { connection throws(ClientError) in
                // The server may close before it has read everything; its answer arrives all the same.
                try? connection.write(long)
                return (try connection.read(), try connection.rest())
            }
            #expect(reply.text == "/b" && rest == [])
        }
    }

    /// Java's client does so on each new connection.
    @Test func offersOfOtherProtocolsAreIgnored() async throws {
        try await withListener(echo) { client, _ async throws in
            let offer = raw(
                "POST /1 HTTP/1.1", "Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: AAMAAABk",
                "Content-Length: 2", body: "ab")
            let next = raw("GET /2 HTTP/1.1", "Upgrade: h2c")
            #expect(
                try await client.exchange(offer + offer + next + next, isHead: [false, false, false, false]).map(\.text)
                    == ["/1 ab", "/1 ab", "/2 ", "/2 "])
            let (first, second) = try await client.connected { connection throws(ClientError) in
                try connection.write(offer)
                let first = try connection.read()
                try connection.write(next)
                return (first, try connection.read())
            }
            #expect(first.text == "/1 ab" && second.text == "/2 ")
        }
    }

    @Test func requestsArriveInAnyPieces() async throws {
        try await withListener(echo) { client, _ async throws in
            let offer = raw("POST /1 HTTP/1.1", "Connection: upgrade", "Upgrade: h2c", "Content-Length: 2", body: "ab")
            let chunks = raw("POST /2 HTTP/1.1", "Transfer-Encoding: chunked", body: "2\r\ncd\r\n1\r\ne\r\n0\r\n\r\n")
            let requests =
                offer + raw("GET /3 HTTP/1.1") + offer + chunks
                + raw("GET /3 HTTP/1.1", "Connection: upgrade", "Upgrade: x")
            let replies = try await client.connected { connection throws(ClientError) in
                var replies: [Reply] = []
                for cut in 0..<requests.count {
                    try connection.write(Array(requests[..<cut]))
                    // Most of the time the server reads what there is meanwhile.
                    for _ in 0..<10 { yieldThread() }
                    try connection.write(Array(requests[cut...]))
                    for _ in 0..<5 { replies.append(try connection.read()) }
                }
                return replies
            }
            let expected = Array(repeating: ["/1 ab", "/3 ", "/1 ab", "/2 cde", "/3 "], count: requests.count)
            #expect(replies.map(\.text) == Array(expected.joined()))
        }
    }

    @Test func headersAreLookedUpByAnyCapitals() async throws {
        try await withListener { request, connection in
            let fields = request.headerFields
            let text = [
                request.method.rawValue, request.path, request.authority, fields[.accept],
                fields[HTTPField.Name("x-ONE")],
                fields[HTTPField.Name("X-Two")],
            ].map { $0 ?? "-" }.joined(separator: "|")
            try await connection.answer(HTTPResponse(.ok), Array(text.utf8))
        } _: { client, _ async throws in
            for (target, path) in [
                ("/a?b=%20", "/a?b=%20"), ("http://x:1/a/b?c", "/a/b?c"), ("http://x", "/"), ("https://x?y", "/?y"),
                ("*", "*"),
            ] {
                let request = raw("PATCH \(target) HTTP/1.1", "hOST: h:1", "Accept: a", "X-one: 1", "aCCEPT: b")
                #expect(try await client.exchange(request, isHead: [false])[0].text == "PATCH|\(path)|h:1|a, b|1|-")
            }
        }
    }
}
