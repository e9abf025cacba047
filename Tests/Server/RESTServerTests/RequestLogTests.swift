import RESTServer
import Synchronization
import Testing

@Suite struct RequestLogTests {
    private final class Lines: Sendable {
        private let lines = Mutex<[String]>([])
        func add(_ line: String) { lines.withLock { $0.append(line) } }
        var all: [String] { lines.withLock { $0 } }
    }

    @Test func eachRequestIsALine() async throws {
        let lines = Lines()
        var options = RESTService.Options()
        options.logRequest = { lines.add($0) }
        try await withServer(options) { client async throws in
            let page = try await client.get("/db/data/node/0")
            _ = try await client.send("POST", "/nothing?a=\"b", body: "{}")
            _ = try await client.send("HEAD", "/hastatus")
            // An answer arrives before its line is written.
            _ = try await client.get("/")
            while lines.all.count < 4 { await Task.yield() }
            let time = #"\[\d\d/[A-Z][a-z]{2}/\d{4}:\d\d:\d\d:\d\d \+0000\]"#
            for rest in [
                #""GET /db/data/node/0 HTTP/1\.1" 200 "# + "\(page.body.count)",
                #""POST /nothing\?a=\\"b HTTP/1\.1" 404 \d+"#, #""HEAD /hastatus HTTP/1\.1" 200 -"#,
            ] {
                let pattern = try Regex("127\\.0\\.0\\.1 - - \(time) \(rest)")
                #expect(lines.all.contains { (try? pattern.wholeMatch(in: $0)) != nil }, "\(lines.all)")
            }
        }
    }

    @Test func agentsAreLoggedOnRequest() async throws {
        let lines = Lines()
        var options = RESTService.Options()
        options.logRequest = { lines.add($0) }
        options.logsAgents = true
        try await withServer(options) { client async throws in
            _ = try await client.get("/", ["User-Agent: test/1.0"])
            while lines.all.isEmpty { await Task.yield() }
            #expect(lines.all[0].hasSuffix(#" "-" "test/1.0""#), "\(lines.all)")
        }
    }
}
