import Database
import FileSystem
import GraphModel
import ServerRuntime
import Synchronization
import TestSupport
import Testing

/// What HUP does.
@Suite struct ReadAgainTests {
    @Test func limitsAndLevelChangeWhileTheServerRuns() async throws {
        try await withTemporaryDirectory { directory async throws in
            func configuration(_ more: [(key: String, value: String)]) throws(GraphError) -> Configuration {
                try Configuration(
                    file: nil, environment: [:],
                    overrides: [
                        ("org.neo4j.server.webserver.port", "0"), ("online_backup_port", "0"),
                        ("org.neo4j.server.database.location", directory + "/graph.db"),
                        ("martlet.log.file", directory + "/server.log"),
                    ] + more)
            }
            let first = try configuration([])
            let log = try ProcessLog(first)
            let server = Server(first, logger: log.logger("server"))
            try await server.start()
            #expect(server.database?.options.queryTimeout == 0)
            server.readAgain(log) { () throws(GraphError) in
                try configuration([
                    ("org.neo4j.server.webserver.limit.executiontime", "7s"), ("martlet.log.level", "debug"),
                    ("ha.server_id", "3"),
                ])
            }
            #expect(server.database?.options.queryTimeout == 7000)
            log.logger("test").debug("now seen")
            // A mistake in the file changes nothing.
            server.readAgain(log) { () throws(GraphError) in try configuration([("martlet.log.level", "loud")]) }
            #expect(server.database?.options.queryTimeout == 7000)
            await server.stop()
            log.close()
            let text = String(decoding: try POSIXFileSystem().readAll(directory + "/server.log"), as: UTF8.self)
            for part in [
                "executiontime=7s is in force", "martlet.log.level=debug is in force", "ha.server_id=3 takes a restart",
                "debug   test: now seen", "the configuration stays as it was: command line: martlet.log.level=loud",
            ] {
                #expect(text.contains(part), "\(part) is not in\n\(text)")
            }
        }
    }

    @Test func slowQueriesAreLoggedWithTheirPlan() async throws {
        try await withTemporaryDirectory { directory async throws in
            let lines = StepBox(Mutex([]))
            let configuration = try Configuration(
                file: nil, environment: [:],
                overrides: [
                    ("org.neo4j.server.webserver.port", "0"), ("online_backup_port", "0"),
                    ("org.neo4j.server.database.location", directory + "/graph.db"),
                    ("martlet.query.log_threshold", "1ms"), ("martlet.query.log_parameters", "true"),
                ])
            let server = Server(configuration, logger: Logger(label: "test") { lines.add($0) })
            try await server.start()
            let text = "UNWIND range(1, $last) AS number RETURN sum(number * 2) AS total"
            let statement = Statement(text, parameters: ["last": .integer(1_000_000)])
            _ = try await server.database?.query(statement) { RowCollector() }
            await server.stop()
            let slow = lines.all.filter { $0.contains("slow query: ") }
            #expect(slow.count == 1, "\(lines.all)")
            for part in [text, " ms=", " parameters={last: 1000000}", " plan=", "Result: total"] {
                #expect(slow.first?.contains(part) == true, "\(part) is not in \(slow)")
            }
        }
    }

    @Test func aLogThatCannotBeWrittenEndsTheStart() throws {
        let configuration = try Configuration(
            file: nil, environment: [:], overrides: [("martlet.log.file", "/proc/nothing/server.log")])
        let error = #expect(throws: GraphError.self) { try ProcessLog(configuration) }
        #expect(error?.code == .configuration)
        #expect(error?.message.hasPrefix("martlet.log.file=/proc/nothing/server.log cannot be written: ") == true)
    }
}
