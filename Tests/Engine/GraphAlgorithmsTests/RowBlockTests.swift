import GraphAlgorithms
import GraphModel
import Testing

/// Rows that are put together from blocks, beside the lists that they stand for.
@Suite struct RowBlockTests {
    private static let nodeCount = 2 * RowBlock.size + 10

    /// The second block has no relationships.
    private static func targets(of node: Int) -> [NodeIndex] {
        let count = node / RowBlock.size == 1 ? 0 : node % 3
        return (0..<count).map { NodeIndex((node * 31 + $0 * 7919) % nodeCount) }
    }

    private static let entries = (0..<nodeCount).flatMap { node in targets(of: node).map { [NodeIndex(node), $0] } }

    private static func rows() throws -> Rows {
        let job = Job()
        let blocks = try stride(from: 0, to: nodeCount, by: RowBlock.size).map { first in
            var starts: [UInt32] = [0]
            var all: [NodeIndex] = []
            for node in first..<min(nodeCount, first + RowBlock.size) {
                all += targets(of: node)
                starts.append(UInt32(all.count))
            }
            return RowBlock(
                starts: try job.buffer(count: starts.count) { starts[$0] },
                targets: try job.buffer(count: all.count) { all[$0] })
        }
        return try Rows(blocks, job)
    }

    @Test(arguments: [false, true]) func rowsMakeTheSameGraphAsLists(isUndirected: Bool) throws {
        let job = Job()
        let entries = Self.entries
        let weights = try job.buffer(count: entries.count) { Double($0) }
        let wanted = try Topology(
            nodeCount: Self.nodeCount, sources: job.buffer(count: entries.count) { entries[$0][0] },
            targets: job.buffer(count: entries.count) { entries[$0][1] }, weights: weights, isUndirected: isUndirected,
            job)
        let found = try Topology(Self.rows(), weights: weights, isUndirected: isUndirected, job)
        let differing = (0..<Self.nodeCount).filter { node in
            !found.outgoing[node].elementsEqual(wanted.outgoing[node], by: ==)
                || !found.incoming[node].elementsEqual(wanted.incoming[node], by: ==)
        }
        #expect(differing.isEmpty)
    }

    @Test(arguments: [1, 1001, 20_000]) func entriesAreFoundByTheirNumbers(step: Int) throws {
        let rows = try Self.rows()
        var found: [[NodeIndex]] = []
        for first in stride(from: 0, to: rows.entryCount, by: step) {
            rows.forEachEntry(in: first..<min(rows.entryCount, first + step)) { found.append([$0, $1]) }
        }
        #expect(found == Self.entries)
    }

    @Test func rowsThatLeadOutOfTheGraphAreNotBorrowed() throws {
        let numbers = try Job().buffer(count: 2) { UInt32(2 * $0) }
        let both = UnsafeBufferPointer(numbers.stretch(0..<2))
        #expect(RowBlock(borrowing: both, targets: both, of: numbers, nodeCount: 2) == nil)
        #expect(RowBlock(borrowing: both, targets: both, of: numbers, nodeCount: 3) != nil)
    }
}
