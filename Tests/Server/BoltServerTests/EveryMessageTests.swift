import BoltServer
import GraphModel
import NIOCore
import Security
import TestSupport
import Testing

/// Sends every message that the server can read: as each user, as nobody, and as a user who has just lost her rights.
@Suite(.timeLimit(.minutes(10))) struct EveryMessageTests {
    private static let (hello, run, begin, commit, logOn, logOff): (UInt8, UInt8, UInt8, UInt8, UInt8, UInt8) = (
        0x01, 0x10, 0x11, 0x12, 0x6A, 0x6B
    )
    /// What the server carries out for a suspended user: none of it touches the graph.
    private static let harmless = ["RESET", "ROLLBACK", "LOGOFF", "TELEMETRY"]

    private static func bytes(_ tag: UInt8, text: String = "RETURN 1") throws(ClientError) -> [UInt8] {
        try BoltClient.bytes(tag, tag == run ? [.string(text)] : [])
    }

    /// All but those that open and close a connection.
    private static func messages() throws -> [(tag: UInt8, name: String)] {
        try (0...UInt8.max).compactMap { tag in
            let message = ByteBuffer(bytes: try bytes(tag).dropFirst(2).dropLast(2))
            return (try? BoltRequest(message, BoltVersion(5, 8), usesUTC: true)).map { (tag: tag, name: $0.name) }
        }.filter { !["HELLO", "LOGON", "GOODBYE"].contains($0.name) }
    }

    /// Logs on, sends what has to come before, calls `change`, and returns whether the message then succeeds.
    private static func succeeds(
        _ tag: UInt8, as user: String?, after before: [[UInt8]], _ server: HTTPClient,
        change: @escaping @Sendable () throws -> Void = {}
    ) async throws -> Bool {
        try await server.connected { connection throws(ClientError) in
            let client = try BoltClient(connection, logsOn: false)
            var opening = [try bytes(hello)]
            if let user {
                let fields = [("scheme", "basic"), ("principal", user), ("credentials", TestUsers.password(user))]
                opening.append(try BoltClient.bytes(logOn, [.map(fields.map { ($0, .string($1)) })]))
            }
            for message in opening + before {
                try connection.write(message)
                guard try client.answers().last?.kind == .success else { throw ClientError(description: "too early") }
            }
            try? change()
            try connection.write(try bytes(tag))
            return (try? client.answers())?.last?.kind == .success
        }
    }

    private func differences(omitting omitted: AccessCheck? = nil) async throws -> [String] {
        let users = try TestUsers()
        defer { users.close() }
        var found: [String] = []
        try await withBolt({ $0.authenticator = users.authenticator(omitting: omitted) }) { server, _ in
            #expect(try Self.messages().count >= 10)
            for (tag, name) in try Self.messages() {
                let opener = ["PULL": Self.run, "DISCARD": Self.run, "COMMIT": Self.begin, "ROLLBACK": Self.begin][name]
                let before = try opener.map { [try Self.bytes($0)] } ?? []
                for user in TestUsers.names where try await !Self.succeeds(tag, as: user, after: before, server) {
                    found.append("\(name) as \(user)")
                }
                for (user, before) in [(nil, []), ("admin", [try Self.bytes(Self.logOff)])] as [(String?, [[UInt8]])] {
                    if try await Self.succeeds(tag, as: user, after: before, server) {
                        found.append("\(name) as nobody")
                    }
                }
                let succeeds = try await Self.succeeds(tag, as: "reader", after: before, server) {
                    try users.change("reader") { $0.isSuspended = true }
                }
                try users.change("reader") { $0.isSuspended = false }
                if succeeds != Self.harmless.contains(name) { found.append("\(name) while suspended") }
            }
            let writing = [
                try Self.bytes(Self.begin), try Self.bytes(Self.run, text: "CREATE ()"), try Self.bytes(0x3F),
            ]
            let commits = try await Self.succeeds(Self.commit, as: "editor", after: writing, server) {
                try users.change("editor") { $0.roles = [.reader] }
            }
            if commits { found.append("COMMIT without the role") }
        }
        return found
    }

    @Test func eachIsAnsweredToThoseWhoMay() async throws {
        let found = try await differences()
        #expect(found == [])
    }

    @Test(arguments: AccessCheck.allCases.filter(\.isOfBolt) + [.commit])
    func noCheckCanBeLeftOut(check: AccessCheck) async throws {
        #expect(try await !differences(omitting: check).isEmpty)
    }
}
