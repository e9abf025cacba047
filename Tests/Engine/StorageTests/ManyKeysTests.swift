import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// Files with thousands of columns leave the small ones on the disk. A key may be rare in one file and common in the next.
@Suite struct ManyKeysTests {
    private typealias Properties = [String: Value]

    private struct Model {
        var entities: [EntityID: Properties] = [:]
        var order: [EntityID] = []
        var random: SeededGenerator

        mutating func value() -> Value {
            switch Int.random(in: 0..<5, using: &random) {
            case 0: .string("same")
            case 1: .string("text \(Int.random(in: 0..<1000, using: &random))")
            case 2: .list([.float(0.5), .float(Double.random(in: 0..<1, using: &random))])
            default: .integer(Int64.random(in: 0..<1000, using: &random))
            }
        }

        /// One key is in nearly every entity of this round.
        mutating func properties(round: Int, count: Int) -> Properties {
            var properties: Properties = ["key\(round)": .integer(Int64(round))]
            for _ in 0..<count { properties["key\(Int.random(in: 0..<3000, using: &random))"] = value() }
            return properties
        }

        mutating func create(_ count: Int, round: Int, in transaction: Transaction) throws {
            for _ in 0..<count {
                let own = properties(round: round, count: 8)
                let entries = own.sorted { $0.key < $1.key }.map { (key: $0.key, value: $0.value) }
                let node = try transaction.createNode(labels: [], properties: entries)
                let loop = try transaction.createRelationship(type: "T", from: node, to: node, properties: entries)
                for entity in [EntityID.node(node), .relationship(loop)] {
                    entities[entity] = own
                    order.append(entity)
                }
            }
        }

        mutating func change(_ count: Int, round: Int, in transaction: Transaction) throws {
            for entity in order.shuffled(using: &random).prefix(count) {
                guard let old = entities[entity] else { continue }
                if case .relationship(let id) = entity, Int.random(in: 0..<8, using: &random) == 0 {
                    try transaction.deleteRelationship(id)
                    entities[entity] = nil
                    continue
                }
                var changes = properties(round: round, count: 3)
                if let removed = old.keys.sorted().randomElement(using: &random) { changes[removed] = .null }
                for (key, value) in changes.sorted(by: { $0.key < $1.key }) {
                    switch entity {
                    case .node(let id): try transaction.setProperty(key, to: value, ofNode: id)
                    case .relationship(let id): try transaction.setProperty(key, to: value, ofRelationship: id)
                    }
                    entities[entity]?[key] = value.isNull ? nil : value
                }
            }
        }

        func expectSame(as read: Transaction) {
            for entity in order {
                let all =
                    switch entity {
                    case .node(let id): read.properties(ofNode: id)
                    case .relationship(let id): read.properties(ofRelationship: id)
                    }
                #expect(all.map(\.key) == all.map(\.key).sorted())
                let named = Dictionary(uniqueKeysWithValues: all.map { (read.name(.propertyKey, $0.key), $0.value) })
                #expect(named == entities[entity] ?? [:])
                for key in all.map(\.key) + [0, 1, 2] {
                    let single =
                        switch entity {
                        case .node(let id): read.property(key, ofNode: id)
                        case .relationship(let id): read.property(key, ofRelationship: id)
                        }
                    #expect(single == entities[entity]?[read.name(.propertyKey, key)])
                }
            }
        }
    }

    @Test(arguments: [20_000, 8 << 20])
    func theyReadAsWrittenThroughDeltasMergesAndRestarts(heldByteCount: Int) throws {
        var options = Store.Options()
        options.usesLogThread = false
        options.compaction = .forTinyRanges
        options.compaction.heldByteCountMaximum = heldByteCount
        let disk = MemoryFileSystem()
        var model = Model(random: SeededGenerator(seed: UInt64(heldByteCount)))
        var hasHadDelta = false
        for (round, counts) in [(600, 0), (0, 10), (0, 700), (20, 30), (300, 0), (0, 1200)].enumerated() {
            let store = try Store.open("store", fileSystem: disk, options: options)
            defer { store.close() }
            let committer = try LocalCommitter(store)
            let transaction = committer.begin(nodes: 600, relationships: 600)
            try model.change(counts.1, round: round, in: transaction)
            try model.create(counts.0, round: round, in: transaction)
            try committer.commitAndWait(transaction)
            try store.checkpoint()
            model.expectSame(as: store.beginRead())
            #expect(store.check().problems == [])
            if disk.list("store").count(where: { $0.hasPrefix("nodes.0.") }) > 1 { hasHadDelta = true }
        }
        #expect(hasHadDelta)
    }

    @Test func newNamesAreRefusedOnceTheyWouldFillTheBudget() throws {
        var options = Store.Options()
        options.usesLogThread = false
        options.memory = MemoryBudget(limit: 8 << 20)
        let store = try Store.open("store", fileSystem: MemoryFileSystem(), options: options)
        let committer = try LocalCommitter(store)
        func create(label number: Int) throws(GraphError) {
            let transaction = committer.begin()
            _ = try transaction.createNode(
                labels: [String(repeating: "x", count: 10_000) + "\(number)"], properties: [])
            try committer.commitAndWait(transaction)
        }
        let refused = try #require((0..<1000).first { number in (try? create(label: number)) == nil })
        #expect(refused > 100)
        #expect((#expect(throws: GraphError.self) { try create(label: refused) })?.code == .memoryBudget)
        try create(label: 0)
    }
}
