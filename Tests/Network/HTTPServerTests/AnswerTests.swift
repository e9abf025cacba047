import GraphModel
import HTTPServer
import NIOCore
import Synchronization
import TestSupport
import Testing

/// How answers are written.
@Suite struct AnswerTests {
    /// Answers in the way that the path names.
    @Sendable private static func answer(_ request: HTTPRequest, _ connection: HTTPConnection) async throws {
        var response = HTTPResponse(request.path == "/none" ? .noContent : .ok)
        response.add(HTTPField.Name("X-Text"), "a\r\nX-Other: b\u{0}é")
        switch request.path {
        case "/none": try await connection.answer(response)
        case "/whole": try await connection.answer(response, Array("whole".utf8))
        case "/buffers": try await connection.answer(response, ["a", "", "bc"].map { ByteBuffer(string: $0) })
        default:
            var number = 0
            try await connection.answer(response) {
                number += 1
                return number > 3 ? nil : [ByteBuffer(string: "\(number)"), ByteBuffer(string: number == 2 ? "" : "x")]
            }
        }
    }

    private static let bodies = [("/none", ""), ("/whole", "whole"), ("/buffers", "abc"), ("/stream", "1x23x")]

    @Test func answersComeInTheirFrame() async throws {
        try await withListener(Self.answer) { client, _ async throws in
            for (path, body) in Self.bodies {
                let request = raw("GET \(path) HTTP/1.1")
                for reply in try await client.exchange(request + request, isHead: [false, false]) {
                    #expect(reply.text == body && reply.isComplete && reply["connection"] == nil, "\(path)")
                    #expect(reply["x-text"] == "a  X-Other: b é" && reply["x-other"] == nil)
                    #expect((reply["transfer-encoding"] == "chunked") == (path == "/stream"))
                    #expect(
                        reply["content-length"] == (["/none", "/stream"].contains(path) ? nil : "\(body.utf8.count)"))
                }
            }
        }
    }

    @Test func answersToHeadHaveNoBody() async throws {
        try await withListener(Self.answer) { client, _ async throws in
            for (path, body) in Self.bodies {
                let requests = raw("HEAD \(path) HTTP/1.1") + raw("GET \(path) HTTP/1.1")
                let replies = try await client.exchange(requests, isHead: [true, false])
                #expect(replies[1].text == body)
                for name in ["content-length", "transfer-encoding"] { #expect(replies[0][name] == replies[1][name]) }
            }
        }
    }

    @Test func oldClientsGetTheBodyAsItIsAndTheEndOfTheConnection() async throws {
        try await withListener(Self.answer) { client, _ async throws in
            for (path, body) in Self.bodies {
                for more in [[], ["Connection: keep-alive"], ["Expect: 100-continue"]] {
                    let text = (["GET \(path) HTTP/1.0"] + more).joined(separator: "\r\n") + "\r\n\r\n"
                    let rest = try await client.connected { connection throws(ClientError) in
                        try connection.write(Array(text.utf8))
                        return try connection.rest()
                    }
                    let answer = String(decoding: rest, as: UTF8.self)
                    #expect(answer.hasPrefix("HTTP/1.0 20") && answer.hasSuffix("\r\n\r\n\(body)"))
                    #expect(answer.contains("\r\nConnection: close\r\n") && !answer.contains("chunked"))
                }
            }
        }
    }

    @Test func connectionsEndAsTheClientWants() async throws {
        try await withListener(Self.answer) { client, _ async throws in
            let (reply, rest) = try await client.connected { connection throws(ClientError) in
                let request = raw("GET /whole HTTP/1.1", "Connection: Close")
                try connection.write(request + request)
                return (try connection.read(), try connection.rest())
            }
            #expect(reply.text == "whole" && reply["connection"] == "close" && rest == [])
        }
    }

    @Test func whoHasEndedItsSideStillGetsItsAnswer() async throws {
        try await withListener(Self.answer) { client, _ async throws in
            let rest = try await client.connected { connection throws(ClientError) in
                try connection.write(raw("GET /whole HTTP/1.1") + raw("GET /stream HTTP/1.1"))
                connection.endWriting()
                return try connection.rest()
            }
            #expect(String(decoding: rest, as: UTF8.self).hasSuffix("0\r\n\r\n"))
        }
    }

    @Test func streamsWaitForTheirReader() async throws {
        let madeByteCount = Mutex(0)
        let total = 256 << 20
        try await withListener { _, connection in
            let piece = ByteBuffer(repeating: 5, count: 1 << 20)
            try await connection.answer(HTTPResponse(.ok)) {
                madeByteCount.withLock { made in
                    if made == total { return nil }
                    made += piece.readableBytes
                    return [piece]
                }
            }
        } _: { client, _ async throws in
            let (byteCount, lead) = try await client.connected { connection throws(ClientError) in
                try connection.write(raw("GET / HTTP/1.1", "Connection: close"))
                var lead = 0
                let rest = try connection.rest { received in
                    lead = max(lead, madeByteCount.withLock(\.self) - received)
                }
                return (rest.count, lead)
            }
            #expect(byteCount > total)
            // What the system holds for the two, and a few pieces.
            #expect(lead < total / 2)
        }
    }

    @Test func streamsThatFailHaveNoEnd() async throws {
        try await withListener { _, connection in
            var isFirst = true
            try await connection.answer(HTTPResponse(.ok)) {
                defer { isFirst = false }
                if isFirst { return [ByteBuffer(string: "abc")] }
                throw ConnectionEnds()
            }
        } _: { client, _ async throws in
            let reply = try await client.get("/")
            #expect(reply.text == "abc" && !reply.isComplete)
        }
    }
}
