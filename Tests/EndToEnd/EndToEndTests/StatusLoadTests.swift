import FileSystem
import TestSupport
import Testing

extension EndToEnd {
    /// Load balancers get their answers whatever the database has to do.
    @Suite(.serialized) struct StatusLoadTests {
        /// Milliseconds of each answer, sorted.
        private func latencies(of paths: [String], _ ports: [Int], seconds: UInt64) throws -> [Double] {
            let clients = ports.map { BlockingHTTPClient(port: $0, timeoutSeconds: 5) }
            let pause = Monitor(())
            let end = monotonicNanoseconds() + seconds * 1_000_000_000
            var times: [Double] = []
            while monotonicNanoseconds() < end {
                for client in clients {
                    for path in paths {
                        let before = monotonicNanoseconds()
                        let answer = try client.request("GET", path)
                        times.append(Double(monotonicNanoseconds() - before) / 1e6)
                        #expect([200, 404].contains(answer.status), "\(path): \(answer.status)")
                    }
                }
                WriteLoad.rest(pause, 2_000_000)
            }
            return times.sorted()
        }

        @Test func statusAnswersWhileEveryMemberIsBusy() async throws {
            let cluster = try await TestCluster("status")
            let ports = cluster.members.map(\.httpPort)
            let writers = WriteLoad(clients: 12, ports: ports)
            try waitUntil("there is something to scan") { writers.acknowledgedCount > 3000 }
            // On every member more long queries than there are threads for them.
            let scans = QueryLoad(
                clients: 4 * ports.count, ports: ports, "MATCH (a:W), (b:W) WHERE a.key < b.key RETURN count(*)")
            let paths = ["/hastatus/master", "/hastatus/slave", "/hastatus/read", "/hastatus"]
            let times = try latencies(of: paths, ports, seconds: 8)
            scans.stop()
            writers.stop()
            func percentile(_ part: Double) -> Double { times[min(times.count - 1, Int(Double(times.count) * part))] }
            print(
                "status under load, \(times.count) answers, ms: p50 \(percentile(0.5)), p99 \(percentile(0.99)), longest \(times.last ?? 0); writes: \(writers.summary); queries: \(scans.doneCount)"
            )
            // 10 ms are meant; three busy members and their clients share two processors here.
            #expect(percentile(0.99) < 50)
            #expect(percentile(0.5) < 10)
            await cluster.stop()
        }
    }
}

/// Threads that run one query again and again, each with a limit of two seconds.
private final class QueryLoad: Sendable {
    private let state = Monitor((isStopped: false, done: 0))
    private let threads: Monitor<[DedicatedThread]> = Monitor([])

    init(clients: Int, ports: [Int], _ query: String) {
        let started = (0..<clients).map { index in
            DedicatedThread(name: "query-\(index)") { [self] in
                let client = BlockingHTTPClient(port: ports[index % ports.count])
                let body = "{\"query\": \"\(query)\", \"params\": {}}"
                while !state.withLock({ $0.isStopped }) {
                    _ = try? client.request(
                        "POST", "/db/data/cypher", body: body, headers: ["Max-Execution-Time": "2000"])
                    state.withLock { $0.done += 1 }
                }
            }
        }
        threads.withLock { $0 = started }
    }

    var doneCount: Int { state.withLock { $0.done } }

    func stop() {
        state.withLock { $0.isStopped = true }
        for thread in threads.withLock({ $0 }) { thread.join() }
    }
}
