import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// A bulk change leaves values that are there already out of its write set.
@Suite struct RedundantAssignmentTests {
    private struct Fixture {
        let store: Store
        let committer: LocalCommitter
        var entities: [EntityID] = []

        /// Nodes, and a loop at each.
        init(nodeCount: Int, _ properties: [(key: String, value: Value)]) throws {
            var options = Store.Options()
            options.usesLogThread = false
            store = try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
            committer = try LocalCommitter(store)
            let transaction = committer.begin()
            for _ in 0..<nodeCount {
                let node = try transaction.createNode(labels: [], properties: properties)
                let loop = try transaction.createRelationship(type: "T", from: node, to: node, properties: properties)
                entities += [.node(node), .relationship(loop)]
            }
            try committer.commitAndWait(transaction)
        }

        func settingAll(_ properties: [(key: String, value: Value)]) throws -> Transaction {
            let transaction = committer.begin()
            for entity in entities {
                for (key, value) in properties { try set(key, to: value, of: entity, in: transaction) }
            }
            return transaction
        }

        func set(_ key: String, to value: Value, of entity: EntityID, in transaction: Transaction) throws {
            switch entity {
            case .node(let id): try transaction.setProperty(key, to: value, ofNode: id)
            case .relationship(let id): try transaction.setProperty(key, to: value, ofRelationship: id)
            }
        }

        /// Commits, and returns the number of assignments in the log entry.
        func commit(_ transaction: Transaction) throws -> Int {
            let before = store.last.transactionID
            try committer.commitAndWait(transaction)
            let records = try store.records(after: before, maximumByteCount: 1 << 20) ?? []
            let commands = try records.flatMap { try $0.commands() }
            return commands.count { command in
                switch command {
                case .setNodeProperty, .setRelationshipProperty: true
                default: false
                }
            }
        }
    }

    private static func keyed(_ values: [Value]) -> [(key: String, value: Value)] {
        values.enumerated().map { ("key\($0.offset)", $0.element) }
    }

    private static let row = keyed([.integer(1), .string("text"), .float(0.5), .boolean(true), .list([.integer(2)])])

    @Test(arguments: [false, true]) func aRepeatedImportLogsOneAssignmentForEachEntity(isMerged: Bool) throws {
        let test = try Fixture(nodeCount: 40, Self.row)
        if isMerged { _ = try test.store.checkpoint() }
        let before = test.store.beginRead().graphChecksum()
        #expect(try test.commit(try test.settingAll(Self.row)) == test.entities.count)
        #expect(test.store.beginRead().graphChecksum() == before)
    }

    @Test func itStillConflictsInBothOrders() throws {
        let test = try Fixture(nodeCount: 40, Self.row)
        for entity in test.entities.suffix(2) {
            for isBulkFirst in [true, false] {
                let bulk = try test.settingAll(Self.row)
                let rival = test.committer.begin()
                try test.set("key2", to: .integer(7), of: entity, in: rival)
                try test.committer.commitAndWait(isBulkFirst ? bulk : rival)
                let error = #expect(throws: GraphError.self) {
                    try test.committer.commitAndWait(isBulkFirst ? rival : bulk)
                }
                #expect(error?.code == .conflict)
            }
        }
    }

    @Test func capturedChangesKeepEveryAssignment() throws {
        let test = try Fixture(nodeCount: 40, Self.row)
        let enabling = test.committer.begin()
        try enabling.setCaptureMode(.diff)
        try test.committer.commitAndWait(enabling)
        #expect(try test.commit(try test.settingAll(Self.row)) == test.entities.count * Self.row.count)
    }

    /// Values that Cypher calls equal, or that look alike, and that a client can tell apart.
    private static let similarValues: [Value] = [
        .null, .integer(0), .float(0), .float(-0.0), .float(.nan), .boolean(false), .string(""), .string("\u{FC}"),
        .string("u\u{308}"), .list([]), .list([.integer(0)]), .list([.float(0)]), .list([.float(-0.0)]),
    ]

    /// The transaction's own reads know nothing of the omission. There are more keys than bits for them.
    @Test(arguments: [1, 2, 3] as [UInt64]) func theGraphIsWhatItsTransactionHasSeen(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let values = Self.similarValues + (0..<4).map { _ in SampleValues.value(using: &random) }
        let usual = Self.keyed((0..<70).map { values[1 + $0 % (values.count - 1)] })
        let test = try Fixture(nodeCount: 3, usual)
        var omittedCount = 0
        for round in 0..<30 {
            let transaction = test.committer.begin()
            for _ in 0..<600 {
                let entity = try #require(test.entities.randomElement(using: &random))
                var (key, value) = try #require(usual.randomElement(using: &random))
                if Int.random(in: 0..<8, using: &random) == 0 {
                    value = try #require(values.randomElement(using: &random))
                }
                if Int.random(in: 0..<100, using: &random) == 0 { key = "new\(round)" }
                try test.set(key, to: value, of: entity, in: transaction)
            }
            let seen = transaction.graphChecksum()
            let changeCount = transaction.changeCount
            omittedCount += changeCount - (try test.commit(transaction))
            #expect(test.store.beginRead().graphChecksum() == seen, "seed \(seed), round \(round)")
            if round.isMultiple(of: 3) { _ = try test.store.checkpoint() }
        }
        #expect(omittedCount > 3000, "\(omittedCount) omissions are too few to mean anything")
    }
}
