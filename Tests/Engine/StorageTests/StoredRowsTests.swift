import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// Rows that lie in a segment, beside what a transaction expands.
@Suite struct StoredRowsTests {
    private static let rangeSize: UInt64 = 16
    private static let nodeCount: UInt64 = 4 * rangeSize - 3

    private static func makeNodes() throws -> LocalCommitter {
        var options = Store.Options()
        options.nodeRangeBits = 4
        options.createsReferenceNode = false
        options.usesLogThread = false
        let committer = try LocalCommitter(try Store.open("store", fileSystem: CrashableFileSystem(), options: options))
        let transaction = committer.begin(nodes: Int(nodeCount))
        for _ in 0..<nodeCount { _ = try transaction.createNode() }
        try committer.commitAndWait(transaction)
        return committer
    }

    private static func lists(_ rows: StoredRows) -> [[UInt64]] {
        zip(rows.starts, rows.starts.dropFirst()).map { rows.neighbours[Int($0)..<Int($1)].map(UInt64.init) }
    }

    /// Returns the rows that serve, each with what it must have.
    private static func borrow(in transaction: Transaction) -> [(rows: StoredRows, wanted: [[UInt64]])] {
        var found: [(rows: StoredRows, wanted: [[UInt64]])] = []
        let tokens = ["A", "B"].compactMap { transaction.token(.relationshipType, $0) }
        for types in [[]] + tokens.map({ [$0] }) {
            for first in stride(from: 0, to: nodeCount, by: Int(rangeSize / 2)) {
                for isIncoming in [false, true] {
                    let nodes = first..<min(nodeCount, first + rangeSize)
                    guard let rows = StoredRows(of: nodes, isIncoming: isIncoming, type: types.first, in: transaction)
                    else { continue }
                    let wanted = nodes.map { node in
                        var neighbours: ContiguousArray<UInt64> = []
                        transaction.expand(
                            NodeID(node), isIncoming ? .incoming : .outgoing, types: types, neighbours: &neighbours)
                        return Array(neighbours)
                    }
                    found.append((rows, wanted))
                }
            }
        }
        return found
    }

    /// All are compared at the end, when checkpoints have replaced their files.
    @Test(arguments: 0..<10 as Range<UInt64>) func theyHaveWhatTheirTransactionSaw(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let committer = try Self.makeNodes()
        var relationships: [RelationshipID] = []
        var borrowed: [(rows: StoredRows, wanted: [[UInt64]])] = []
        for round in 0..<12 {
            let transaction = committer.begin(relationships: 100)
            for _ in 0..<(round % 5 == 0 ? 100 : 1) {
                let ends = (0..<2).map { _ in NodeID(UInt64.random(in: 0..<Self.nodeCount, using: &random)) }
                let type = round > 0 && Int.random(in: 0..<4, using: &random) == 0 ? "B" : "A"
                relationships.append(try transaction.createRelationship(type: type, from: ends[0], to: ends[1]))
            }
            relationships.shuffle(using: &random)
            try transaction.deleteRelationship(relationships.removeLast())
            borrowed += Self.borrow(in: transaction)
            try committer.commitAndWait(transaction)
            if round % 2 == 0 { try committer.store.checkpoint() }
            let now = Self.borrow(in: committer.begin())
            // Four ranges and two directions, for all types and for A.
            if round == 0 { #expect(now.count == 16) }
            if round == 1 { #expect((8..<16).contains(now.count)) }
            borrowed += now
        }
        #expect(borrowed.allSatisfy { Self.lists($0.rows) == $0.wanted })
    }
}
