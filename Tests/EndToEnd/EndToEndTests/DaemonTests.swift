import FileSystem
import TestSupport
import Testing

extension EndToEnd {
    /// `martlet server start` and what goes with it.
    @Suite(.serialized) struct DaemonTests {
        /// A configuration in a directory of its own, with ports that the kernel gave.
        private struct Place {
            let directory: String
            let configurationPath: String

            init() throws {
                directory = try TestCluster.temporaryDirectory("daemon")
                configurationPath = directory + "/martlet.properties"
                let ports = try freePorts(4)
                let text = """
                    org.neo4j.server.webserver.port=\(ports[0])
                    org.neo4j.server.webserver.https.port=\(ports[1])
                    server.bolt.listen_address=:\(ports[2])
                    online_backup_port=\(ports[3])
                    """
                try POSIXFileSystem().replace(configurationPath, with: Array(text.utf8))
            }

            func run(_ command: String, _ more: [String] = []) throws -> Program.Outcome {
                try Program.run(["server", command, "--config", configurationPath] + more)
            }
        }

        @Test func aServerRunsInTheBackground() throws {
            let place = try Place()
            defer {
                _ = try? place.run("stop")
                removeTree(place.directory)
            }
            #expect(try place.run("status").status == 1)
            let started = try place.run("start")
            #expect(started.status == 0 && started.output.hasPrefix("started: process "), "\(started.output)")
            let status = try place.run("status")
            #expect(status.status == 0 && status.output.hasSuffix(", up\n"), "\(status.output)")
            let again = try place.run("start")
            #expect(again.status == 0 && again.output.hasPrefix("runs already: process "), "\(again.output)")
            let restarted = try place.run("restart")
            #expect(restarted.status == 0 && restarted.output.hasPrefix("stopped\nstarted: "), "\(restarted.output)")
            #expect(restarted.output.split(separator: " ")[2] != started.output.split(separator: " ")[2])
            #expect(try place.run("stop").output == "stopped\n")
            #expect(try place.run("stop").output == "did not run\n")
            #expect(try place.run("status").output == "does not run\n")
            #expect(try place.run("info").output.contains("\nstore    \(place.directory)/data/graph.db\n"))
        }

        @Test func aServerThatCannotStartSaysWhy() throws {
            let place = try Place()
            defer { removeTree(place.directory) }
            try POSIXFileSystem().createDirectory(place.directory + "/data/graph.db")
            try POSIXFileSystem().replace(place.directory + "/data/graph.db/holiday.jpg", with: [1])
            let started = try place.run("start")
            #expect(started.status == 1, "\(started.output)")
            #expect(started.output.hasPrefix("martlet: error: the server did not start: "), "\(started.output)")
            #expect(started.output.contains("holiday.jpg"), "\(started.output)")
            #expect(try place.run("status").status == 1)
            #expect(try place.run("start", ["--set", "read_only=perhaps"]).status == 2)
        }

        /// One that systemd or a terminal has started.
        @Test func statusSeesServersOfOthers() throws {
            let place = try Place()
            let process = try ChildProcess.start(
                TestCluster.program, ["server", "console", "--config", place.configurationPath],
                outputPath: place.directory + "/console", detached: false)
            defer {
                process.kill9()
                removeTree(place.directory)
            }
            try waitUntil("it is seen") { try place.run("status").status == 0 }
            #expect(try place.run("status").output.hasPrefix("runs, but "))
            #expect(try place.run("stop").status == 1)
            #expect(process.isRunning)
        }
    }
}
