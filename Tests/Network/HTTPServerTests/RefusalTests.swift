import GraphModel
import HTTPServer
import TestSupport
import Testing

/// What is not a request, or not one that can be read in one way only.
@Suite struct RefusalTests {
    /// The answer to bytes after which the server must end the connection.
    private func refusal(_ client: HTTPClient, _ bytes: [UInt8]) async throws -> Reply {
        let (reply, rest) = try await client.connected { connection throws(ClientError) in
            try? connection.write(bytes)
            return (try connection.read(), try connection.rest())
        }
        #expect(reply["connection"] == "close" && rest == [])
        return reply
    }

    private let next = "GET /smuggled HTTP/1.1\r\n\r\n"

    @Test func bodiesOfTwoLengthsAreRefused() async throws {
        try await withListener(echo) { client, _ async throws in
            for fields in [
                ["Content-Length: 5", "Transfer-Encoding: chunked"],
                ["Transfer-Encoding: chunked", "Content-Length: 5"],
                ["Content-Length: 5", "Content-Length: 6"], ["Content-Length: 5, 6"], ["Content-Length: +5"],
                ["Content-Length: 5 " + "\u{0B}"], ["Content-Length: -1"], ["Content-Length : 5"],
                ["Content-Length: 99999999999999999999999"], ["Transfer-Encoding: chunked, identity"],
                ["Transfer-Encoding: xchunked"], ["Transfer-Encoding: chunked", "Transfer-Encoding: identity"],
                ["Transfer-Encoding : chunked"], ["Transfer-Encoding:\r\n chunked"],
            ] {
                let head = (["POST / HTTP/1.1", "Host: h"] + fields).joined(separator: "\r\n")
                let reply = try await refusal(client, Array((head + "\r\n\r\n0\r\n\r\n" + next).utf8))
                #expect(reply.status == 400, "\(fields)")
                #expect(reply.text.hasPrefix("this is not an HTTP/1.1 request: "))
            }
        }
    }

    @Test func brokenChunksAreRefused() async throws {
        try await withListener(echo) { client, _ async throws in
            for chunks in [
                "zz\r\n", "3\r\nabcde\r\n", "-3\r\nabc\r\n", "3\nabc\r\n", "fffffffffffffffffff\r\n", "\r\n",
            ] {
                let request = raw("POST / HTTP/1.1", "Transfer-Encoding: chunked", body: chunks + next)
                #expect(try await refusal(client, request).status == 400, "\(chunks)")
            }
        }
    }

    @Test func whatIsNotHTTPIsRefusedAfterWhatWas() async throws {
        try await withListener(echo) { client, _ async throws in
            for text in [
                "GARBAGE\r\n\r\n", "GET / HTTP/2.0\r\n\r\n", "GET / HTTP/1.1\r\nbad header\r\n\r\n",
                "\u{16}\u{3}\u{1}\r\n",
            ] {
                #expect(try await refusal(client, Array(text.utf8)).status == 400, "\(text)")
                let replies = try await client.exchange(
                    raw("GET /1 HTTP/1.1") + Array(text.utf8), isHead: [false, false])
                #expect(replies[0].text == "/1 " && replies[1].status == 400)
            }
        }
    }

    @Test func headersHaveLimits() async throws {
        var limits = HTTPLimits()
        limits.headerFieldByteCount = 1000
        limits.headerByteCount = 3000
        limits.headerFieldCount = 10
        try await withListener(limits: limits, echo) { client, _ async throws in
            let fits = raw("GET / HTTP/1.1", "A: " + String(repeating: "x", count: 900))
            #expect(try await client.exchange(fits, isHead: [false])[0].status == 200)
            for fields in [
                ["A: " + String(repeating: "x", count: 1001)], (0..<11).map { "A\($0): x" },
                (0..<4).map { "A\($0): " + String(repeating: "x", count: 900) },
                // More than fits in between: the answer arrives although nobody reads all that.
                (0..<200_000).map { "A\($0): " + String(repeating: "x", count: 90) },
            ] {
                let text = (["GET / HTTP/1.1"] + fields).joined(separator: "\r\n") + "\r\n\r\n"
                let reply = try await refusal(client, Array(text.utf8))
                #expect(
                    reply.status == 431 && reply.text.contains("10 fields of 1000 bytes each and 3000 bytes in all"))
            }
        }
    }
}
