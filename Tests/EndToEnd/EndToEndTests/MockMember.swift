import FileSystem
import Glibc
import Synchronization

/// Stands in for a member behind HAProxy: answers status checks, the agent check and requests as a test wants it.
final class MockMember: Sendable {
    struct State {
        /// What the status paths that HAProxy checks answer.
        var statuses = [
            "/hastatus/master": 404, "/hastatus/slave": 404, "/hastatus/read": 200, "/hastatus/available": 200,
            "/hastatus/connected": 200,
        ]
        /// So many of the next checks of a path end without an answer.
        var silentChecks: [String: Int] = [:]
        /// Checks that came, by path.
        var checks: [String: Int] = [:]
        var agentLine = "ready up 100%\n"
        /// How often the agent was asked.
        var agentChecks = 0
        /// So many of the next requests end without an answer.
        var silentRequests = 0
        /// The `X-Request-Id` of each request that came; empty where there was none.
        var requestIDs: [String] = []
        /// Whether requests for `/held` have to wait for their answer.
        var isHolding = true
    }

    let state = Monitor(State())
    private let listeners: [Int32]
    private let threads = Mutex<[DedicatedThread]>([])

    /// Listens at two ports that ``freePorts(_:)`` gave.
    init(port: Int, agentPort: Int) throws {
        listeners = try [port, agentPort].map(Self.listen)
        add { [self] in
            while let connection = Self.next(listeners[0]) { serve(connection) }
        }
        add { [self] in
            while let connection = Self.next(listeners[1]) {
                Self.end(connection, state.withLock { $0.agentLine })
                state.withLock { $0.agentChecks += 1 }
            }
        }
    }

    /// To be called once HAProxy has ended: a connection that sends nothing would be waited for.
    func close() {
        release()
        for listener in listeners { shutdown(listener, Int32(SHUT_RDWR)) }
        while let thread = threads.withLock({ $0.popLast() }) { thread.join() }
        for listener in listeners { Glibc.close(listener) }
    }

    /// Lets the requests for `/held` have their answers.
    func release() {
        state.withLock { $0.isHolding = false }
        state.signal()
    }

    private func add(_ body: @escaping @Sendable () -> Void) {
        threads.withLock { $0.append(DedicatedThread(name: "test-member", body)) }
    }

    // MARK: Sockets

    private static func listen(_ port: Int) throws -> Int32 {
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var one: Int32 = 1
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &one, 4)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = in_port_t(UInt16(port).bigEndian)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let code = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(listener, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard code == 0, Glibc.listen(listener, 64) == 0 else {
            throw BlockingHTTPClient.Broken(description: "cannot listen at \(port)")
        }
        return listener
    }

    private static func next(_ listener: Int32) -> Int32? {
        let connection = accept(listener, nil, nil)
        return connection < 0 ? nil : connection
    }

    private static func end(_ connection: Int32, _ text: String) {
        let bytes = Array(text.utf8)
        _ = send(connection, bytes, bytes.count, Int32(MSG_NOSIGNAL))
        Glibc.close(connection)
    }

    // MARK: HTTP

    private enum Reply { case status(Int), silence, held }

    private func serve(_ connection: Int32) {
        guard let (path, id) = Self.request(from: connection) else {
            Glibc.close(connection)
            return
        }
        let reply = state.withLock { state -> Reply in
            if let status = state.statuses[path] {
                state.checks[path, default: 0] += 1
                guard let silent = state.silentChecks[path], silent > 0 else { return .status(status) }
                state.silentChecks[path] = silent - 1
                return .silence
            }
            state.requestIDs.append(id)
            if path == "/held" { return .held }
            guard state.silentRequests > 0 else { return .status(200) }
            state.silentRequests -= 1
            return .silence
        }
        switch reply {
        case .status(let status): Self.answer(connection, status)
        case .silence: Glibc.close(connection)
        case .held:
            add { [self] in
                _ = state.wait { state -> Bool? in state.isHolding ? nil : true }
                Self.answer(connection, 200)
            }
        }
    }

    private static func answer(_ connection: Int32, _ status: Int) {
        end(connection, "HTTP/1.1 \(status) Answer\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
    }

    /// Path and id of one whole request; nil when none came.
    private static func request(from connection: Int32) -> (path: String, id: String)? {
        var bytes: [UInt8] = []
        while true {
            var chunk = [UInt8](repeating: 0, count: 16 << 10)
            let count = recv(connection, &chunk, chunk.count, 0)
            if count <= 0 { return nil }
            bytes += chunk[..<count]
            guard let end = bytes.firstRange(of: Array("\r\n\r\n".utf8))?.upperBound else { continue }
            let lines = String(decoding: bytes[..<end], as: UTF8.self).split(separator: "\r\n")
            func header(_ name: String) -> String? {
                lines.first { $0.lowercased().hasPrefix(name + ":") }?.split(separator: " ").last.map(String.init)
            }
            guard bytes.count >= end + (header("content-length").flatMap { Int($0) } ?? 0) else { continue }
            let words = lines.first?.split(separator: " ") ?? []
            return words.count > 1 ? (String(words[1].prefix { $0 != "?" }), header("x-request-id") ?? "") : nil
        }
    }
}
