internal import FileSystem
internal import Glibc

/// What came back.
package struct Reply: Sendable {
    package var status = 0
    package var fields: [(name: String, value: String)] = []
    package var body: [UInt8] = []
    /// Whether a chunked body ended as it should.
    package var isComplete = true

    package var text: String { String(decoding: body, as: UTF8.self) }

    package subscript(_ name: String) -> String? { fields.first { $0.name == name.lowercased() }?.value }
}

/// A client of the simplest kind, over a socket of its own, on a thread of its own: tests see every byte, can send what
/// no library would, and never block the threads that the server's tasks run on.
package struct HTTPClient: Sendable {
    package let port: Int

    package init(port: Int) { self.port = port }

    package func get(_ path: String, _ fields: [String] = []) async throws -> Reply {
        try await send("GET", path, fields)
    }

    package func send(
        _ method: String, _ path: String, _ fields: [String] = [], body: String? = nil,
        contentType: String? = "application/json"
    ) async throws -> Reply {
        var head = ["\(method) \(path) HTTP/1.1", "Host: localhost:7474"] + fields
        var bytes: [UInt8] = []
        if let body {
            if let contentType { head.append("Content-Type: \(contentType)") }
            head.append("Content-Length: \(body.utf8.count)")
            bytes = Array(body.utf8)
        }
        let raw = Array((head.joined(separator: "\r\n") + "\r\n\r\n").utf8) + bytes
        return try await exchange(raw, isHead: [method == "HEAD"])[0]
    }

    /// Sends bytes over one connection and reads as many answers as asked for, by which of them have no body.
    ///
    /// - Parameter beforeReading: runs, and may block, once the first answer has begun to arrive. Such a client has
    ///   little room for what it does not read.
    package func exchange(
        _ raw: [UInt8], isHead: [Bool], beforeReading: (@Sendable () -> Void)? = nil
    ) async throws -> [Reply] {
        try await connected(takesLittle: beforeReading != nil) { connection throws(ClientError) -> [Reply] in
            // The server may answer, and close, before it has read everything.
            try? connection.write(raw)
            if let beforeReading {
                try connection.awaitBytes()
                beforeReading()
            }
            var replies: [Reply] = []
            for isHead in isHead { replies.append(try connection.read(isHead: isHead)) }
            return replies
        }
    }

    /// Runs `body` with a connection of its own, on a thread of its own.
    package func connected<R: Sendable>(
        takesLittle: Bool = false, _ body: @escaping @Sendable (ClientConnection) throws(ClientError) -> R
    ) async throws -> R {
        let port = port
        let result = await withCheckedContinuation {
            (continuation: CheckedContinuation<Result<R, ClientError>, Never>) in
            _ = DedicatedThread(name: "test-client") {
                continuation.resume(
                    returning: Result { () throws(ClientError) -> R in
                        let connection = try ClientConnection(port: port, takesLittle: takesLittle)
                        defer { connection.close() }
                        return try body(connection)
                    })
            }
        }
        return try result.get()
    }
}

/// Lets another thread go first, in a loop that waits.
package func yieldThread() { _ = sched_yield() }

package struct ClientError: Error, CustomStringConvertible {
    package let description: String

    package init(description: String) { self.description = description }
}

/// A blocking connection to loopback.
package final class ClientConnection {
    private let descriptor: Int32
    private var buffered: [UInt8] = []

    /// - Parameter takesLittle: whether little fits in between that is not read.
    package init(port: Int, takesLittle: Bool = false) throws(ClientError) {
        descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        if takesLittle {
            var byteCount: Int32 = 4096
            setsockopt(descriptor, SOL_SOCKET, SO_RCVBUF, &byteCount, socklen_t(MemoryLayout<Int32>.size))
        }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let result = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        if result != 0 {
            let code = errno
            Glibc.close(descriptor)
            throw ClientError(description: "connect: \(String(cString: strerror(code)))")
        }
        // What is written in pieces leaves in pieces, and at once.
        var isPrompt: Int32 = 1
        setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &isPrompt, socklen_t(MemoryLayout<Int32>.size))
        // Tests run side by side, and may keep every thread that could answer busy for longer than half a minute.
        var timeout = timeval(tv_sec: 300, tv_usec: 0)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    }

    package func close() { Glibc.close(descriptor) }

    /// Says that nothing more will be sent, and goes on listening.
    package func endWriting() { _ = shutdown(descriptor, Int32(SHUT_WR)) }

    /// Sends as much as is taken until nothing is for a fifth of a second, and returns how many bytes that were.
    package func writeUntilStuck(_ bytes: [UInt8]) throws(ClientError) -> Int {
        var done = 0
        while done < bytes.count {
            let count = bytes.withUnsafeBytes {
                Glibc.send(
                    descriptor, $0.baseAddress! + done, bytes.count - done, Int32(MSG_NOSIGNAL) | Int32(MSG_DONTWAIT))
            }
            if count > 0 {
                done += count
                continue
            }
            if errno != EAGAIN { throw ClientError(description: "send: \(String(cString: strerror(errno)))") }
            var state = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
            if poll(&state, 1, 200) == 0 { break }
        }
        return done
    }

    package func write(_ bytes: [UInt8]) throws(ClientError) {
        var done = 0
        while done < bytes.count {
            let count = bytes.withUnsafeBytes {
                Glibc.send(descriptor, $0.baseAddress! + done, bytes.count - done, Int32(MSG_NOSIGNAL))
            }
            if count <= 0 { throw ClientError(description: "send: \(String(cString: strerror(errno)))") }
            done += count
        }
    }

    private func fill() throws(ClientError) -> Bool {
        var chunk = [UInt8](repeating: 0, count: 65536)
        let count = recv(descriptor, &chunk, chunk.count, 0)
        if count < 0 { throw ClientError(description: "receive: \(String(cString: strerror(errno)))") }
        buffered += chunk[..<max(count, 0)]
        return count > 0
    }

    private func line() throws(ClientError) -> String {
        while true {
            if let end = buffered.firstIndex(of: 0x0A) {
                let line = buffered[..<end].filter { $0 != 0x0D }
                buffered.removeFirst(end + 1)
                return String(decoding: line, as: UTF8.self)
            }
            if !(try fill()) { throw ClientError(description: "the server closed the connection") }
        }
    }

    /// So many bytes, as soon as they are there.
    package func take(_ count: Int) throws(ClientError) -> [UInt8] {
        while buffered.count < count {
            if !(try fill()) { throw ClientError(description: "the server closed the connection too early") }
        }
        defer { buffered.removeFirst(count) }
        return Array(buffered[..<count])
    }

    /// Waits until there is something to read, and reads nothing.
    package func awaitBytes() throws(ClientError) {
        var byte: UInt8 = 0
        if recv(descriptor, &byte, 1, Int32(MSG_PEEK)) <= 0 {
            throw ClientError(description: "the server says nothing")
        }
    }

    /// Everything up to the end of the connection.
    ///
    /// - Parameter progress: is told how many bytes there are whenever some have come.
    package func rest(_ progress: (Int) -> Void = { _ in }) throws(ClientError) -> [UInt8] {
        while try fill() { progress(buffered.count) }
        defer { buffered = [] }
        return buffered
    }

    /// Reads one answer.
    package func read(isHead: Bool = false) throws(ClientError) -> Reply {
        var reply = Reply()
        let status = try line().split(separator: " ")
        reply.status = status.count > 1 ? Int(status[1]) ?? 0 : 0
        while true {
            let field = try line()
            if field.isEmpty { break }
            let parts = field.split(separator: ":", maxSplits: 1)
            reply.fields.append((parts[0].lowercased(), parts.count > 1 ? String(parts[1].drop { $0 == " " }) : ""))
        }
        if isHead || reply.status == 204 || reply.status < 200 { return reply }
        if reply["transfer-encoding"] == "chunked" {
            do throws(ClientError) {
                while let count = Int(try line(), radix: 16), count > 0 {
                    reply.body += try take(count)
                    _ = try line()
                }
                _ = try line()
            } catch {
                reply.isComplete = false
            }
        } else if let length = reply["content-length"].flatMap({ Int($0) }) {
            reply.body = try take(length)
        } else if reply["connection"] == "close" {
            reply.body = try rest()
        }
        return reply
    }
}
