import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// What only long write sets meet: sorted runs of claims and of index entries.
@Suite struct LargeWriteSetTests {
    private struct Fixture {
        let store: Store
        let committer: LocalCommitter
        let index: SchemaRuleID

        init() throws {
            var options = Store.Options()
            options.usesLogThread = false
            store = try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
            committer = try LocalCommitter(store)
            let transaction = committer.begin()
            try transaction.createUniquenessConstraint(label: "Item", keys: ["key"])
            try committer.commitAndWait(transaction)
            try committer.finishSchemaWork()
            index = try #require(store.schemaStatus().first).rule.id
        }

        func creating(_ keys: some Collection<Int64>) throws -> Transaction {
            let transaction = committer.begin(nodes: keys.count)
            for key in keys { _ = try transaction.createNode(labels: ["Item"], properties: [("key", .integer(key))]) }
            return transaction
        }

        func code(ofCommitting transaction: Transaction) -> ErrorCode? {
            do throws(GraphError) { try committer.commitAndWait(transaction) } catch { return error.code }
            return nil
        }

        func holders(of key: Value) throws -> [UInt64] {
            var ids: ContiguousArray<UInt64> = []
            try store.beginRead().seek(index, equals: key, into: &ids)
            return Array(ids)
        }
    }

    /// More than the sequencer hashes.
    private static let many: Range<Int64> = 0..<33_000

    @Test func onlyTheSameKeyConflictsWithARunOfClaims() throws {
        let test = try Fixture()
        let rivals = try [0, 17_000, 32_999].map { try test.creating([$0]) }
        let bystander = try test.creating([-1])
        try test.committer.commitAndWait(try test.creating(Self.many))
        for rival in rivals { #expect(test.code(ofCommitting: rival) == .conflict) }
        #expect(test.code(ofCommitting: bystander) == nil)
    }

    @Test func onlyTheSameEntityConflictsWithBitmapsOfChanges() throws {
        let test = try Fixture()
        try test.committer.commitAndWait(try test.creating(0..<33_010))
        func node(_ key: Int64) throws -> NodeID { NodeID(try test.holders(of: .integer(key))[0]) }
        func transaction(_ body: (Transaction) throws -> Void) throws -> Transaction {
            let transaction = test.committer.begin()
            try body(transaction)
            return transaction
        }
        let rivals = [
            try transaction { try $0.addLabel("Rival", to: try node(17_000)) },
            try transaction { try $0.deleteNode(try node(33_001)) },
            try transaction { _ = try $0.createRelationship(type: "T", from: try node(0), to: try node(33_002)) },
        ]
        let bystanders = [
            try transaction { try $0.deleteNode(try node(33_000)) },
            try transaction { try $0.addLabel("Bystander", to: try node(33_001)) },
            try transaction { _ = try $0.createRelationship(type: "T", from: try node(1), to: try node(2)) },
        ]
        let large = try transaction { large in
            for key in Self.many { try large.setProperty("mark", to: .boolean(true), ofNode: try node(key)) }
            _ = try large.createRelationship(type: "T", from: try node(0), to: try node(33_001))
            try large.deleteNode(try node(33_002))
        }
        try test.committer.commitAndWait(large)
        for rival in rivals { #expect(test.code(ofCommitting: rival) == .conflict) }
        for bystander in bystanders { #expect(test.code(ofCommitting: bystander) == nil) }
    }

    /// Each large transaction alone has more changes than the sequencer has to remember.
    @Test func openTransactionsOutliveOneVeryLargeCommitButNotTwo() throws {
        let test = try Fixture()
        let large = test.committer.begin()
        let rival = test.committer.begin()
        try rival.addLabel("Rival", to: NodeID(0))
        let bystanders = try [1, 2, 3].map { try test.creating([$0]) }
        func commitMany(_ transaction: Transaction) throws {
            for step in 0..<510_000 as Range<Int64> {
                try transaction.setProperty("step", to: .integer(step), ofNode: NodeID(0))
            }
            try test.committer.commitAndWait(transaction)
        }
        try commitMany(large)
        #expect(test.code(ofCommitting: bystanders[0]) == nil)
        #expect(test.code(ofCommitting: bystanders[1]) == nil)
        #expect(test.code(ofCommitting: rival) == .conflict)
        try commitMany(test.committer.begin())
        #expect(test.code(ofCommitting: bystanders[2]) == .conflict)
    }

    @Test func oneTakenKeyEndsALargeTransaction() throws {
        let test = try Fixture()
        #expect(test.code(ofCommitting: try test.creating(Array(Self.many) + [17_000])) == .constraintViolation)
        let large = try test.creating(Self.many)
        try test.committer.commitAndWait(try test.creating([17_000]))
        #expect(test.code(ofCommitting: large) == .conflict)
        #expect(test.code(ofCommitting: try test.creating(Self.many)) == .constraintViolation)
    }

    /// Keys share a long beginning, tie in their next eight bytes, and move several times in one transaction.
    @Test(arguments: [1, 2] as [UInt64])
    func aSortedRunLeavesTheIndexAsSingleChangesWould(seed: UInt64) throws {
        let test = try Fixture()
        var generator = SeededGenerator(seed: seed)
        let keys = (0..<1500).map { Value.string("a long common beginning/\($0 % 7)/--------/\($0)") }
        var holders = [NodeID?](repeating: nil, count: keys.count)
        for round in 0..<4 {
            let transaction = test.committer.begin(nodes: 2000)
            for _ in 0..<2000 {
                let from = Int.random(in: keys.indices, using: &generator)
                let to = Int.random(in: keys.indices, using: &generator)
                guard let node = holders[from].take() else {
                    holders[from] = try transaction.createNode(labels: ["Item"], properties: [("key", keys[from])])
                    continue
                }
                if holders[to] == nil {
                    try transaction.setProperty("key", to: keys[to], ofNode: node)
                    holders[to] = node
                } else {
                    try transaction.deleteNode(node)
                }
            }
            try test.committer.commitAndWait(transaction)
            if round % 2 == 1 { try test.store.checkpoint() }
            #expect(try keys.map(test.holders) == holders.map { $0.map { [$0.rawValue] } ?? [] })
        }
        #expect(test.store.check().problems == [])
    }
}
