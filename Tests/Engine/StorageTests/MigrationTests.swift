import GraphModel
import Storage
import TestSupport
import Testing

@Suite struct MigrationTests {
    private let target: MigratedStore
    private static let graph: [MigrationChange] = [
        .createNode(0, labels: ["A"], [("k", .integer(1))]), .createNode(70, labels: [], []),
        .createRelationship(9, type: "T", start: 0, end: 70, [("w", .list([.string("x")]))]),
    ]

    init() throws { target = try MigratedStore() }

    private func begin() throws {
        try target.apply([], .copying)
        try target.apply(Self.graph)
    }

    private func code(_ body: () throws -> Void) -> ErrorCode? {
        #expect(throws: GraphError.self, performing: body)?.code
    }

    private func write(_ body: (Transaction) throws -> Void) throws {
        let transaction = target.committer.begin()
        try body(transaction)
        try target.committer.commitAndWait(transaction)
    }

    @Test func itBeginsOnlyInAnEmptyDatabase() throws {
        try write { _ = try $0.createNode() }
        #expect(code { try target.apply([], .copying) } == .argumentError)
        #expect(target.migration == nil)
    }

    @Test func ofItsBeginningAndAWriterOnlyTheFirstCommits() throws {
        let beginning = try #require(try target.prepare(target.bytes([], .copying)))
        try write { try $0.setProperty("k", to: .integer(1), ofNode: NodeID(0)) }
        #expect(code { try target.committer.commitAndWait(beginning) } == .conflict)
        try write { try $0.setProperty("k", to: .null, ofNode: NodeID(0)) }
        let writer = target.committer.begin()
        _ = try writer.createNode()
        try target.apply([], .copying)
        #expect(code { try target.committer.commitAndWait(writer) } == .conflict)
    }

    @Test func aBatchHasOneEffect() throws {
        try target.apply([], .copying)
        let bytes = target.bytes(Self.graph)
        let first = try #require(try target.prepare(bytes))
        let second = try #require(try target.prepare(bytes))
        try target.committer.commitAndWait(first)
        #expect(code { try target.committer.commitAndWait(second) } == .conflict)
        #expect(try target.prepare(bytes) == nil)
    }

    @Test(arguments: [false, true])
    func othersAreRefusedAlsoAfterARestart(hasCheckpoint: Bool) throws {
        try begin()
        if hasCheckpoint { try target.store.checkpoint() }
        try target.reopen()
        #expect(target.migration?.step == 2)
        #expect(target.store.content == .migration)
        #expect(code { try write { _ = try $0.createNode() } } == .readOnly)
        #expect(code { try write { try $0.deleteRelationship(RelationshipID(9)) } } == .readOnly)
        #expect(code { try write { try $0.createIndex(label: "A", keys: ["k"]) } } == .readOnly)
        try write { try $0.setCaptureMode(.diff) }
    }

    /// The reserve had ids from before, which the source has used meanwhile.
    @Test(arguments: [Migration.Phase.finished, .abandoned])
    func afterItsEndNewEntitiesGetUnusedIDs(end: Migration.Phase) throws {
        target.committer.reserveIDs(nodes: 100, relationships: 5)
        try begin()
        try target.apply([], end)
        try write { transaction in
            let node = try transaction.createNode()
            #expect(node == NodeID(71))
            #expect(try transaction.createRelationship(type: "T", from: node, to: node).rawValue > 9)
        }
        #expect(code { try target.apply([]) } == .argumentError)
    }

    @Test func aConstraintComesIntoForceBetweenItsSteps() throws {
        try begin()
        try target.apply([.createRule(.init(.existence, name: "has", .node, tokens: ["A"], keys: ["k"]))])
        let step = try #require(target.store.nextSchemaStep())
        try target.apply([.deleteRelationship(9)])
        try target.committer.commitAndWait(writeSet: step)
        #expect(code { try target.apply([.createNode(1, labels: ["A"], [])]) } == .constraintViolation)
        try write { try $0.dropSchemaRule(try #require($0.schemaRule(named: "has")).id) }
    }

    @Test func aComparisonNamesWhatDiffers() throws {
        try begin()
        let others: [MigrationChange] = [
            .createNode(0, labels: ["B"], [("k", .integer(1))]), .createNode(0, labels: ["A"], [("k", .float(1))]),
            .createNode(0, labels: ["A"], []), .createNode(1, labels: [], []),
            .createRelationship(9, type: "U", start: 0, end: 70, []),
            .createRelationship(9, type: "T", start: 70, end: 0, []),
            .createRule(.init(.index, name: "names", .node, tokens: ["A"], keys: ["k"])),
        ]
        let check = try #require(try MigrationCheck(target.bytes(Self.graph + others), in: target.store.beginRead()))
        let wanted = [
            "node 0 has other labels", "node 0 differs in the property `k`", "node 0 has further properties",
            "node 1 is missing", "relationship 9 has another type", "relationship 9 connects other nodes",
        ]
        #expect(check.differences == wanted)
        #expect(check.missingRules == ["names"])
    }

    @Test func noBatchDamagesTheStore() throws {
        try begin()
        var generator = SeededGenerator(seed: 1)
        var refusedCount = 0
        let roundCount = 600
        for round in 0..<roundCount {
            let id = UInt64(100 + round)
            var bytes = target.bytes([
                .createNode(id, labels: ["A"], [("k", .string("text"))]), .changeNode(0, labels: ["B"], [("k", .null)]),
                .createRelationship(id, type: "T", start: 0, end: id, []), .deleteRelationship(id), .deleteNode(id),
                .createRule(.init(.index, name: "i", .node, tokens: ["A"], keys: ["k"])), .dropRule(name: "j"),
            ])
            // The first bytes would end the migration.
            let place = Int.random(in: 14..<bytes.count, using: &generator)
            bytes[place] = [0, 1, 2, 0x7F, 0xFF].randomElement(using: &generator) ?? 0
            do {
                if let transaction = try target.prepare(bytes) { try target.committer.commitAndWait(transaction) }
            } catch let error as GraphError {
                #expect(error.code != .corrupt, "\(error)")
                refusedCount += 1
            }
        }
        #expect((1..<roundCount).contains(refusedCount))
        try target.reopen()
        #expect(target.migration?.phase == .following)
    }
}
