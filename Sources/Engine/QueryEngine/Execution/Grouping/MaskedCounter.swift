internal import GraphModel
internal import Storage

/// Counts the matches of a branch without the ends that a row excludes: a masked sparse matrix-vector product.
///
/// It keeps the neighbours of each node as small numbers, and the matches behind each neighbour as its weight. A row sets
/// some weights to 0, and sums those of its node's neighbours.
final class MaskedCounter {
    private struct Matrix {
        /// The row of each node. Its neighbours are `entries[starts[row]..<starts[row + 1]]`.
        var rows = IntegerTable()
        var starts: ContiguousArray<Int> = [0]
        var entries: ContiguousArray<Int32> = []
        /// The number of each neighbour, which is its place in `weights`.
        var columns = IntegerTable()
        var weights: ContiguousArray<Int64> = []

        var byteCount: Int { 8 * entries.count + 32 * (starts.count + weights.count) }
    }

    private let expansion: Step.Expansion
    private let mask: Step.MatchCount.Mask
    private var types: TypeNumbers
    private var maskTypes: [TypeNumbers]
    private var matrix = Matrix()
    private var heldByteCount = 0
    /// The weights that are set to 0 now.
    private var hidden: ContiguousArray<(column: Int, weight: Int64)> = []
    private var neighbours: ContiguousArray<UInt64> = []
    private var newEnds: ContiguousArray<UInt64> = []
    private let result = Vector()

    init(_ plan: MatchCountPlan.Branch, _ mask: Step.MatchCount.Mask) {
        (expansion, self.mask) = (plan.step.expansion, mask)
        (types, maskTypes) = (TypeNumbers(plan.types), mask.neighbours.map { TypeNumbers($0.types) })
    }

    /// The matches for each row, valid until the next call.
    func count(_ batch: Batch, _ counter: BranchCounter, _ frame: Frame) throws(GraphError) -> UnsafeMutablePointer<
        Int64
    > {
        result.produce(.integer, batch.rowCount) { _ in 0 }
        let (counts, nodes) = (result.cells.words, batch.columns[expansion.from.index].ids)
        guard let types = types.resolve(frame) else { return counts }
        try frame.checkControl()
        let excluded = mask.nodes.map { batch.columns[$0.index].ids }
        let inputs = excluded + mask.neighbours.map { batch.columns[$0.node.index].ids }
        var maskedRow = -1
        // A comparison with null is not true.
        for (row, node) in nodes.enumerated() where node != noID && excluded.allSatisfy({ $0[row] != noID }) {
            var place = matrix.rows.find(Int64(bitPattern: node))
            if place < 0 { (place, maskedRow) = (try addRow(node, types, counter, frame), -1) }
            if maskedRow < 0 || inputs.contains(where: { $0[row] != $0[maskedRow] }) {
                applyMask(of: row, batch, frame)
            }
            maskedRow = row
            var sum = sum(ofRow: place)
            for used in mask.used where batch.columns[used.near.index].ids[row] == node {
                let column = matrix.columns.find(Int64(bitPattern: batch.columns[used.far.index].ids[row]))
                if column >= 0 { sum -= Int128(matrix.weights[column]) }
            }
            counts[row] = Int64(clamping: sum)
        }
        return counts
    }

    private func sum(ofRow row: Int) -> Int128 {
        matrix.weights.withUnsafeBufferPointer { weights in
            matrix.entries[matrix.starts[row]..<matrix.starts[row + 1]].withUnsafeBufferPointer { columns in
                columns.reduce(0) { $0 &+ Int128(weights[Int($1)]) }
            }
        }
    }

    private func addRow(_ node: UInt64, _ types: [TokenID], _ counter: BranchCounter, _ frame: Frame) throws(GraphError)
        -> Int
    {
        if matrix.byteCount > min(frame.control.byteCountMaximum / 4, 1 << 32) { (matrix, hidden) = (Matrix(), []) }
        var pieces = Hubs.pieces(of: node, expansion.direction, types, frame)
        while pieces.next(&neighbours) {
            try addEntries(counter, frame)
            try frame.hold(matrix.byteCount, insteadOf: &heldByteCount)
        }
        matrix.rows.insert(Int64(bitPattern: node), matrix.starts.count - 1)
        matrix.starts.append(matrix.entries.count)
        return matrix.starts.count - 2
    }

    /// Adds `neighbours` to the last row.
    private func addEntries(_ counter: BranchCounter, _ frame: Frame) throws(GraphError) {
        newEnds.removeAll(keepingCapacity: true)
        for end in neighbours {
            var column = matrix.columns.find(Int64(bitPattern: end))
            if column < 0 {
                column = matrix.columns.count
                matrix.columns.insert(Int64(bitPattern: end), column)
                newEnds.append(end)
            }
            matrix.entries.append(Int32(column))
        }
        if !newEnds.isEmpty { matrix.weights += try counter.weights(ofEnds: newEnds, frame) }
    }

    private func applyMask(of row: Int, _ batch: Batch, _ frame: Frame) {
        // Backwards, because a weight may have been hidden twice.
        while let (column, weight) = hidden.popLast() { matrix.weights[column] = weight }
        for slot in mask.nodes { hide(batch.columns[slot.index].ids[row]) }
        for (index, own) in mask.neighbours.enumerated() {
            let node = batch.columns[own.node.index].ids[row]
            guard node != noID, let types = maskTypes[index].resolve(frame) else { continue }
            var pieces = Hubs.pieces(of: node, own.direction, types, frame)
            while pieces.next(&neighbours) {
                for end in neighbours { hide(end) }
            }
        }
    }

    @inline(__always)
    private func hide(_ end: UInt64) {
        let column = matrix.columns.find(Int64(bitPattern: end))
        if column >= 0 { hidden.append((column, exchange(&matrix.weights[column], with: 0))) }
    }

    func reset() { (matrix, hidden, neighbours, newEnds, heldByteCount) = (Matrix(), [], [], [], 0) }
}
