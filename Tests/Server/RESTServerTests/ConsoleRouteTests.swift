import RESTServer
import TestSupport
import Testing

/// The consoles of the web administration, which can be switched off.
@Suite struct ConsoleRouteTests {
    private static let path = "/db/manage/server/console"
    private static let commands = [
        ("shell", "RETURN 1 + 1 AS sum", #"{"columns":["sum"],"data":[[2]]}"#), ("gremlin", "1 + 1", "2"),
    ]

    private func body(_ engine: String, _ command: String) -> String {
        #"{"engine": "\#(engine)", "command": "\#(command)"}"#
    }

    @Test func commandsAreRun() async throws {
        try await withServer { client async throws in
            #expect(
                try await client.get(Self.path, ["X-Stream: true"]).text == #"{"engines":["gremlin","shell"]}"#)
            for (engine, command, result) in Self.commands {
                let reply = try await client.send(
                    "POST", Self.path, ["X-Stream: true"], body: body(engine, command))
                #expect(reply.status == 200 && reply.text == result, "\(engine): \(reply.text)")
            }
            for wrong in ["{}", body("bash", "ls"), #"{"engine": "shell", "command": 7}"#] {
                #expect(try await client.send("POST", Self.path, body: wrong).status == 400, "\(wrong)")
            }
        }
    }

    @Test func consolesThatAreOffRefuse() async throws {
        var options = RESTService.Options()
        options.consoleEngines = [.shell]
        try await withServer(options) { client async throws in
            #expect(try await client.get(Self.path, ["X-Stream: true"]).text == #"{"engines":["shell"]}"#)
            #expect(try await client.send("POST", Self.path, body: body("shell", "RETURN 1")).status == 200)
            let refusal = try await client.send("POST", Self.path, body: body("gremlin", "1"))
            #expect(refusal.status == 403 && refusal.text.contains("org.neo4j.server.manage.console_engines"))
        }
    }
}
