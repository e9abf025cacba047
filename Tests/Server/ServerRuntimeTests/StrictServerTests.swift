import FileSystem
import Glibc
import ServerRuntime
import Testing

/// `loadGraphML` from a server that refuses with 406 to send what a client has not asked for.
@Suite struct StrictServerTests {
    /// Answers one request with a document, if the client takes XML. Returns its port.
    private func serveOnce() throws -> (port: Int, thread: DedicatedThread) {
        let port = try freePorts(1)[0]
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var one: Int32 = 1
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &one, socklen_t(MemoryLayout<Int32>.size))
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = in_port_t(UInt16(port).bigEndian)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let code = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(listener, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        try #require(code == 0 && listen(listener, 1) == 0)
        let thread = DedicatedThread(name: "test-documents") {
            let connection = accept(listener, nil, nil)
            var request = ""
            while !request.hasSuffix("\r\n\r\n") {
                var bytes = [UInt8](repeating: 0, count: 4096)
                let count = recv(connection, &bytes, bytes.count, 0)
                if count <= 0 { break }
                request += String(decoding: bytes[..<count], as: UTF8.self)
            }
            let takesIt = request.lowercased().split(separator: "\r\n").contains("accept: */*")
            let answer =
                "HTTP/1.1 \(takesIt ? 200 : 406) Answer\r\nContent-Length: 10\r\nConnection: close\r\n\r\n<graphml/>"
            let bytes = Array(answer.utf8)
            _ = send(connection, bytes, bytes.count, Int32(MSG_NOSIGNAL))
            close(connection)
            close(listener)
        }
        return (port, thread)
    }

    @Test func documentsOfAnyTypeAreAskedFor() async throws {
        let (port, thread) = try serveOnce()
        let documents = ScriptDocuments(allowed: ["127.0.0.1:\(port)"])
        let body = try await documents.load("http://127.0.0.1:\(port)/graph.xml")
        #expect(String(decoding: body, as: UTF8.self) == "<graphml/>")
        thread.join()
    }
}
