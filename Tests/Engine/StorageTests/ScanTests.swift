import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// Scans of readers and of writers find what looking at every id finds, whatever lies in the base, in overlays and in
/// the transaction itself.
@Suite struct ScanTests {
    private static let labels = ["A", "B", "C", "D"]

    /// Scans in steps of odd sizes and compares with every id.
    private func verify(_ transaction: Transaction, upTo end: UInt64, _ comment: Comment) {
        for label in [nil] + Self.labels {
            let token = label.flatMap { transaction.token(.label, $0) }
            if label != nil && token == nil { continue }
            var ids: ContiguousArray<UInt64> = []
            var cursor: UInt64 = 0
            while transaction.scanNodes(label: token, cursor: &cursor, limit: 37, into: &ids) {}
            let expected = (0..<end).filter { id in
                token.map { transaction.hasLabel($0, NodeID(id)) } ?? transaction.nodeExists(NodeID(id))
            }
            #expect(Array(ids) == expected, "\(comment), label \(label ?? "any")")
        }
        for type in [nil, "A", "B"] {
            let token = type.flatMap { transaction.token(.relationshipType, $0) }
            if type != nil && token == nil { continue }
            var ids: ContiguousArray<UInt64> = []
            var cursor: UInt64 = 0
            while transaction.scanRelationships(type: token, cursor: &cursor, limit: 37, into: &ids) {}
            let expected = (0..<end).filter { id in
                transaction.relationship(RelationshipID(id)).map { token == nil || $0.type == token } ?? false
            }
            #expect(Array(ids) == expected, "\(comment), type \(type ?? "any")")
        }
    }

    @Test(arguments: 0..<12 as Range<UInt64>)
    func scansFindWhatLookingAtEveryIDFinds(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        var options = Store.Options()
        options.usesLogThread = false
        options.nodeRangeBits = 8
        options.compaction = .forTinyRanges
        options.relationshipRangeBits = 8
        let store = try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
        defer { store.close() }
        let committer = try LocalCommitter(store)
        var nodes: [NodeID] = []
        var relationships: [RelationshipID] = []
        for round in 0..<14 {
            let transaction = committer.begin(nodes: 300, relationships: 300)
            for _ in 0..<Int.random(in: 0...300, using: &generator) {
                switch Int.random(in: 0..<10, using: &generator) {
                case 0..<5:
                    // Labels come in runs, so that whole segments lack some.
                    let label = Self.labels[min(3, round / 4)]
                    nodes.append(try transaction.createNode(labels: Bool.random(using: &generator) ? [label] : []))
                case 5:
                    guard let start = nodes.randomElement(using: &generator),
                        let end = nodes.randomElement(using: &generator)
                    else { continue }
                    relationships.append(
                        try transaction.createRelationship(type: round % 2 == 0 ? "A" : "B", from: start, to: end))
                case 6:
                    guard let node = nodes.randomElement(using: &generator) else { continue }
                    try transaction.addLabel(Self.labels.randomElement(using: &generator) ?? "A", to: node)
                case 7:
                    guard let node = nodes.randomElement(using: &generator) else { continue }
                    try transaction.removeLabel(Self.labels.randomElement(using: &generator) ?? "A", from: node)
                case 8:
                    guard let index = relationships.indices.randomElement(using: &generator) else { continue }
                    try transaction.deleteRelationship(relationships.remove(at: index))
                default:
                    guard let index = nodes.indices.randomElement(using: &generator),
                        transaction.degree(nodes[index], .both, types: []) == 0
                    else { continue }
                    try transaction.deleteNode(nodes.remove(at: index))
                }
            }
            let comment: Comment = "seed \(seed), round \(round)"
            verify(transaction, upTo: 5000, comment)
            let before = store.beginRead()
            try committer.commitAndWait(transaction)
            verify(before, upTo: 5000, "\(comment), a snapshot from before")
            verify(store.beginRead(), upTo: 5000, "\(comment), committed")
            if Int.random(in: 0..<4, using: &generator) == 0 { try store.checkpoint() }
        }
    }

    /// Many properties of one entity, in any order, in one transaction and in several, with and without an index.
    @Test(arguments: [false, true])
    func manyPropertiesOfOneEntityAreSetInAnyOrder(isIndexed: Bool) throws {
        var generator = SeededGenerator(seed: 5)
        var options = Store.Options()
        options.usesLogThread = false
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: options)
        let committer = try LocalCommitter(store)
        if isIndexed {
            let schema = committer.begin()
            try schema.createIndex(label: "N", keys: ["k7"])
            try committer.commitAndWait(schema)
            try committer.finishSchemaWork()
        }
        let creation = committer.begin()
        let node = try creation.createNode(
            labels: ["N"], properties: [("k3", .integer(1)), ("k1", .integer(2)), ("k3", .integer(3))])
        let relationship = try creation.createRelationship(type: "R", from: node, to: node)
        var expected: [String: Value] = ["k3": .integer(3), "k1": .integer(2)]
        #expect(creation.properties(ofNode: node).count == 2)
        try committer.commitAndWait(creation)
        func found(_ transaction: Transaction) -> [[String: Value]] {
            [transaction.properties(ofNode: node), transaction.properties(ofRelationship: relationship)].map {
                properties in
                #expect(zip(properties, properties.dropFirst()).allSatisfy { $0.key < $1.key })
                return Dictionary(
                    uniqueKeysWithValues: properties.map { (transaction.name(.propertyKey, $0.key), $0.value) })
            }
        }
        var ofRelationship: [String: Value] = [:]
        for round in 0..<6 {
            let snapshot = store.beginRead()
            let before = found(snapshot)
            let transaction = committer.begin()
            for _ in 0..<200 {
                let key = "k\(Int.random(in: 0..<80, using: &generator))"
                let value: Value =
                    Int.random(in: 0..<4, using: &generator) == 0
                    ? .null : .integer(Int64.random(in: 0..<9, using: &generator))
                try transaction.setProperty(key, to: value, ofNode: node)
                try transaction.setProperty(key, to: value, ofRelationship: relationship)
                expected[key] = value.isNull ? nil : value
                ofRelationship[key] = value.isNull ? nil : value
            }
            #expect(found(transaction) == [expected, ofRelationship])
            try committer.commitAndWait(transaction)
            #expect(found(snapshot) == before, "a snapshot from before round \(round) changed")
            #expect(found(store.beginRead()) == [expected, ofRelationship])
            if round == 3 { try store.checkpoint() }
        }
        #expect(store.check().problems == [])
        store.close()
    }

    /// Eight times the properties take about eight times as long, not 64 times.
    @Test func timeOfManyPropertiesGrowsWithTheirNumber() throws {
        func shortestTime(_ count: Int) throws -> UInt64 {
            var best = UInt64.max
            for _ in 0..<3 {
                var options = Store.Options()
                options.usesLogThread = false
                let store = try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
                let committer = try LocalCommitter(store)
                // Not the wall clock: on a busy machine only the short run escapes other threads.
                let begin = threadProcessorNanoseconds()
                let transaction = committer.begin()
                let node = try transaction.createNode(labels: [], properties: [])
                for key in 0..<count { try transaction.setProperty("k\(key)", to: .integer(1), ofNode: node) }
                try committer.commitAndWait(transaction)
                best = min(best, threadProcessorNanoseconds() - begin)
                #expect(store.beginRead().properties(ofNode: node).count == count)
                store.close()
            }
            return best
        }
        let (few, many) = (try shortestTime(4000), try shortestTime(32_000))
        #expect(many < 24 * few, "\(few / 1000) us for 4,000, \(many / 1000) us for 32,000")
    }
}
