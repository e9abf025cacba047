import Database
import GraphModel
import TestSupport
import Testing

/// Short writes with known plans run on the event loop. Clients cannot tell.
@Suite struct BriefWriteTests {
    private struct Session {
        let client: BoltClient
        /// A statement with a large parameter is never brief.
        var isPadded = false

        func runRequest(_ text: String, id: Int) throws(ClientError) -> [UInt8] {
            let padding = Value.string(String(repeating: "x", count: isPadded ? 40_000 : 0))
            let parameters = Value.map([("id", .integer(Int64(id))), ("padding", padding)])
            return try BoltClient.bytes(0x10, [.string(text), parameters, .map([])])
        }

        /// Sends RUN and PULL together, as drivers do. Returns their answers without times and bookmarks.
        @discardableResult
        func run(_ text: String, id: Int = 0) throws(ClientError) -> [String] {
            let pull = try BoltClient.bytes(0x3F, [.map([("n", .integer(-1))])])
            try client.connection.write(try runRequest(text, id: id) + pull)
            return try finish(try client.answers() + client.answers())
        }

        @discardableResult
        func ask(_ tag: UInt8, _ fields: Value...) throws(ClientError) -> [String] {
            try client.connection.write(try BoltClient.bytes(tag, fields))
            return try finish(try client.answers())
        }

        private func finish(_ answers: [Answer]) throws(ClientError) -> [String] {
            // The failure of a commit answers RUN or PULL, depending on when the server has read PULL.
            if let failure = answers.first(where: { $0.kind == .failure }) {
                try ask(0x0F)
                return ["failure \(failure.code)"]
            }
            return answers.map { answer in
                if answer.kind == .record { return answer.fields.notation }
                let shown = ["fields", "stats", "type", "has_more"].compactMap { answer[$0]?.notation }
                return "\(answer.kind) \(shown) \(answer["bookmark"] != nil)"
            }
        }

        func records(_ text: String, id: Int = 0) throws(ClientError) -> [String] {
            try run(text, id: id).filter { $0.hasPrefix("[") }
        }

        func prepare() throws(ClientError) {
            try run("CREATE CONSTRAINT FOR (n:Item) REQUIRE n.id IS UNIQUE")
            try run("CREATE INDEX FOR (n:Many) ON (n.id)")
            try run("UNWIND range(1, 100) AS i CREATE (:Many {id: 0, count: 0})")
            try run("CALL db.awaitIndexes()")
        }
    }

    private static let (begin, commit, rollBack): (UInt8, UInt8, UInt8) = (0x11, 0x12, 0x13)
    private static let increment = "MERGE (n:Item {id: $id}) SET n.count = coalesce(n.count, 0) + 1 RETURN n.count"
    private static let statements = [
        increment, "CREATE (n:Item {id: $id, name: 'item ' + $id}) RETURN n.name",
        "MATCH (n:Item {id: $id}) SET n.share = 12 / ($id % 3), n:Seen RETURN n.share",
        "MATCH (n:Item {id: $id}) REMOVE n.name, n:Seen", "MATCH (n:Item {id: $id}) DELETE n",
        "MATCH (a:Item {id: $id}), (b:Item {id: $id + 1}) CREATE (a)-[:LINK {id: $id}]->(b)",
        "MATCH (a:Item {id: $id}), (b:Item {id: 1}) MERGE (a)-[r:LIKES]->(b) ON MATCH SET r.again = true",
        "MATCH (n:Many {id: $id % 4}) SET n.count = n.count + 1", "MATCH (n:Item {id: $id}) RETURN size(keys(n))",
    ]

    private func history(seed: UInt64, isPadded: Bool) async throws -> [[String]] {
        var history: [[String]] = []
        try await withBolt { client, _ in
            history = try await client.connected { connection throws(ClientError) in
                let session = Session(client: try BoltClient(connection), isPadded: isPadded)
                try session.prepare()
                var generator = SeededGenerator(seed: seed)
                var history: [[String]] = []
                func runOne() throws(ClientError) -> Bool {
                    let text = Self.statements[Int.random(in: Self.statements.indices, using: &generator)]
                    let answers = try session.run(text, id: .random(in: 0..<12, using: &generator))
                    history.append([text] + answers)
                    return !answers.contains { $0.hasPrefix("failure") }
                }
                for round in 0..<240 {
                    if round % 2 == 0 {
                        _ = try runOne()
                        continue
                    }
                    try session.ask(Self.begin, .map([]))
                    guard try runOne(), try runOne() else { continue }
                    history.append(try session.ask(round % 10 == 1 ? Self.rollBack : Self.commit))
                }
                history.append(try session.run("MATCH (n) RETURN n.id, n.count, n.name, n:Seen ORDER BY n:Many, n.id"))
                history.append(
                    try session.run("MATCH (a)-[r]->(b) RETURN a.id, type(r), b.id, r.again ORDER BY a.id, type(r)"))
                return history
            }
        }
        return history
    }

    @Test(arguments: [1, 2] as [UInt64])
    func answersAndGraphAreThoseOfTheQueryThreads(seed: UInt64) async throws {
        let brief = try await history(seed: seed, isPadded: false)
        let elsewhere = try await history(seed: seed, isPadded: true)
        #expect(brief.count == elsewhere.count)
        if let (one, other) = zip(brief, elsewhere).first(where: { $0 != $1 }) { #expect(one == other) }
        #expect(brief.contains { $0.contains { $0.contains("ConstraintValidationFailed") } })
    }

    @Test func aWriteIsNotCommittedBeforeItsResultIsAskedFor() async throws {
        try await withBolt { client, _ in
            let counts = try await client.connected { connection throws(ClientError) in
                let session = Session(client: try BoltClient(connection))
                try session.prepare()
                for _ in 0..<3 { try session.run(Self.increment) }
                try connection.write(try session.runRequest(Self.increment, id: 0))
                _ = try session.client.answer()
                try session.ask(0x0F)
                return try session.records(Self.increment)
            }
            #expect(counts == ["[4]"])
        }
    }

    @Test func concurrentClientsLoseNoUpdate() async throws {
        try await withBolt { client, _ in
            try await client.connected { connection throws(ClientError) in
                try Session(client: try BoltClient(connection)).prepare()
            }
            let counts = try await withThrowingTaskGroup(of: [String].self) { group in
                for _ in 0..<4 {
                    group.addTask {
                        try await client.connected { connection throws(ClientError) in
                            let session = Session(client: try BoltClient(connection))
                            return try (0..<50).map { _ throws(ClientError) in
                                try session.records(Self.increment).joined()
                            }
                        }
                    }
                }
                return try await group.reduce([], +)
            }
            #expect(counts.sorted() == (1...200).map { "[\($0)]" }.sorted())
        }
    }
}

extension Value {
    fileprivate var notation: String {
        switch self {
        case .integer(let number): "\(number)"
        case .boolean(let flag): "\(flag)"
        case .string(let string): "'\(string.text)'"
        case .list(let list): "[" + list.elements.map(\.notation).joined(separator: ", ") + "]"
        case .map(let map): "{" + map.entries.map { "\($0.key): \($0.value.notation)" }.joined(separator: ", ") + "}"
        default: kindName
        }
    }
}
