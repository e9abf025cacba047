import FileSystem
import Martlet
import Testing

@Suite struct BatchInserterTests {
    private let directory = TemporaryDirectory()

    @Test func aBatchBecomesAStoreWithIndexes() throws {
        var options = BulkImporter.Options()
        options.memoryByteCountMaximum = 8 << 20
        try BatchInserter.run(into: directory.path, options: options) { batch in
            let actors = try batch.createIndex("actors", ["type": "fulltext"], cachedKeys: ["name"])
            batch.autoIndex(["step"], of: .relationship)
            var previous = try batch.createNode()
            // Enough for several transactions, and for the temporary file.
            for number in Int64(1)...25_000 {
                let node = try batch.createNode(
                    labels: ["L\(number % 20)"], properties: ["k": .integer(number), "none": .null])
                try batch.createRelationship(
                    "NEXT", from: previous, to: node,
                    properties: ["step": .integer(number), "text": .string(String(repeating: "x", count: 80))])
                try actors.add(.node(node), key: "name", value: "actor n\(number)")
                previous = node
            }
            #expect(try actors.get("name", "actor n7") == [.node(NodeID(7))])
            #expect(code { try batch.createRelationship("R", from: previous, to: NodeID(25_001)) } == .entityNotFound)
            #expect(code { try batch.createNode(properties: ["a": ["b": 1]]) } == .typeError)
            #expect(code { try GraphDatabase.open(directory.path) } == .foreignStore)
        }
        let db = try GraphDatabase.open(directory.path)
        defer { db.close() }
        #expect(try db.query("MATCH (:L18)-[r]->(b:L19) WHERE r.step = b.k RETURN count(*)").single() == 1250)
        try db.read { tx in
            let hits = try tx.nodeIndex("actors").hits("name:n3 OR name:n24999^5")
            #expect(hits.map(\.node.id) == [NodeID(24_999), NodeID(3)] && hits[0].score > hits[1].score)
            #expect(
                try tx.relationshipIndex("relationship_auto_index").single("step", 25_000)?.id == RelationshipID(24_999)
            )
            #expect(try tx.nodeIndex("missing").single("a", 1) == nil)
        }
    }

    @Test func anErrorLeavesNothing() throws {
        #expect(throws: CancellationError.self) {
            try BatchInserter.run(into: directory.path) { batch in
                try batch.createNode()
                throw CancellationError()
            }
        }
        #expect(try POSIXFileSystem().list(directory.path).isEmpty)
    }
}
