import FileSystem
import Glibc
import TestSupport
import Testing

extension EndToEnd {
    /// What goes wrong in the process itself: traps, and too few descriptors.
    @Suite(.serialized) struct BrokenProcessTests {
        /// Supervisors send `ABRT` to what no longer answers; a trap in the program is `ILL` or `TRAP`.
        @Test(arguments: [
            (SIGABRT, "SIGABRT"), (SIGILL, "SIGILL"), (SIGTRAP, "SIGTRAP"), (SIGSEGV, "SIGSEGV"), (SIGBUS, "SIGBUS"),
            (SIGFPE, "SIGFPE"), (SIGQUIT, "SIGQUIT"),
        ])
        func aTrapEndsTheServerAtOnceAndSaysWhere(_ signal: Int32, _ name: String) throws {
            let directory = try TestCluster.temporaryDirectory("trap")
            defer { removeTree(directory) }
            let server = try ProcessTests.SingleServer(directory: directory)
            let start = monotonicNanoseconds()
            try server.kill(signal)
            // A second at most, on a machine that others use too.
            #expect(monotonicNanoseconds() - start < 3_000_000_000)
            #expect(server.output.contains("martlet: error: ended by \(name) at\n"), "\(server.output)")
            #expect(server.output.contains("(+0x"), "\(server.output)")
        }

        /// A server that a shell has started after `ulimit` with these options.
        private final class LimitedServer {
            let port: Int
            private let directory: String
            private let process: ChildProcess
            private var log: String { directory + "/log" }
            var output: String { String(decoding: (try? POSIXFileSystem().readAll(log)) ?? [], as: UTF8.self) }

            init(_ options: String) throws {
                directory = try TestCluster.temporaryDirectory("descriptors")
                port = try freePorts(1)[0]
                let command = "ulimit \(options); exec \"$@\""
                process = try ChildProcess.start(
                    "/bin/sh",
                    ["-c", command, "sh", TestCluster.program, "server", "console"]
                        + ProcessTests.SingleServer.settings(directory, port: port),
                    outputPath: directory + "/log", detached: false)
                try waitUntil("the server serves") { output.contains("\nready ") }
            }

            func stop() {
                process.kill9()
                try? waitUntil("the server has ended") { !process.isRunning }
                removeTree(directory)
            }

            /// Connects clients that keep their connections, until one gets no answer. Returns them, and how long that one
            /// waited, in nanoseconds.
            func connect(_ count: Int) -> (clients: [BlockingHTTPClient], refusedAfter: UInt64?) {
                var clients: [BlockingHTTPClient] = []
                while clients.count < count {
                    let client = BlockingHTTPClient(port: port, timeoutSeconds: 10)
                    let start = monotonicNanoseconds()
                    let status = try? client.request("GET", "/health").status
                    clients.append(client)
                    if status != 200 { return (clients, monotonicNanoseconds() - start) }
                }
                return (clients, nil)
            }
        }

        @Test func connectionsAreRefusedAtOnceWhenNoDescriptorIsFree() throws {
            let server = try LimitedServer("-n 96")
            defer { server.stop() }
            #expect(server.output.contains("open files and connections limit=96\n"), "\(server.output)")
            let (clients, refusedAfter) = server.connect(200)
            #expect(try #require(refusedAfter) < 3_000_000_000)
            #expect(server.output.contains("no descriptor is free"), "\(server.output)")

            for client in clients { client.disconnect() }
            try waitUntil("it serves again") { server.connect(1).refusedAfter == nil }
            try waitUntil("it says so") { server.output.contains("descriptors are free again") }
        }

        /// 1024 is what most processes begin with; what they may take is far more.
        @Test func theServerRaisesItsLimitItself() throws {
            let server = try LimitedServer("-S -n 96")
            defer { server.stop() }
            let (clients, refusedAfter) = server.connect(200)
            #expect(clients.count == 200 && refusedAfter == nil, "\(server.output)")
        }
    }
}
