internal import GraphModel
internal import Storage

/// Counts the matches of a tree at a node of each row, and multiplies the row's number by that. Drops rows without a match.
struct MatchCountPlan: OperatorPlan {
    struct Branch: Sendable {
        let step: Step.MatchCount.Branch
        let types: [Int]
        let children: [Branch]
    }

    let step: Step.MatchCount
    let branch: Branch
    /// The slots that are needed afterwards.
    let slots: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { MatchCountOperator(frame, next: next, self) }
}

private final class MatchCountOperator: Operator {
    private let plan: MatchCountPlan
    private let counter: BranchCounter
    private let masked: MaskedCounter?
    private var selection: ContiguousArray<Int> = []

    init(_ frame: Frame, next: Operator, _ plan: MatchCountPlan) {
        (self.plan, counter) = (plan, BranchCounter(plan.branch, frame))
        masked = plan.branch.step.mask.map { MaskedCounter(plan.branch, $0) }
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        let from = plan.branch.step.expansion.from.index
        let counts =
            if let masked { try masked.count(batch, counter, frame) } else {
                try counter.count(batch.columns[from].ids, frame)
            }
        let factors = plan.step.factor.map { batch.columns[$0.index].ids }
        let (least, column, rowCount) = (plan.step.isOptional ? 1 : 0 as Int64, plan.step.product.index, batch.rowCount)
        var (keptCount, overflows) = (0, false)
        selection.overwrite(count: rowCount) { kept in
            batch.columns[column].ids.removeAll(keepingCapacity: true)
            batch.columns[column].ids.appendIDs(count: rowCount) { row in
                let product = max(least, counts[row]).multipliedSaturating(
                    by: Int64(truncatingIfNeeded: factors?[row] ?? 1))
                (kept[keptCount], keptCount) = (row, keptCount &+ (product > 0 ? 1 : 0))
                overflows = overflows || product == .max
                return UInt64(truncatingIfNeeded: product)
            }
        }
        if overflows { throw RowTotal.overflow }
        selection.removeLast(rowCount - keptCount)
        batch.keep(selection, plan.slots)
        return try pass(batch)
    }

    override func reset() {
        counter.reset()
        masked?.reset()
        super.reset()
    }
}

/// The matches of a branch at a node are the sum, over its neighbours, of the product of the children's matches there.
/// `Int64.max` stands for any number that does not fit.
final class BranchCounter {
    private let step: Step.MatchCount.Branch
    private let children: [BranchCounter]
    private var types: TypeNumbers
    private let result = Vector()
    /// The neighbours. The column of the relationship has the place of their node in `sums`.
    private let ends: Batch
    private let slots: [Slot]
    private var filter = RowFilter()
    /// The place in `sums` of each node that was counted.
    private var known = IntegerTable()
    private var sums: ContiguousArray<Int64> = []
    private var heldByteCount = 0
    private var newNodes: ContiguousArray<UInt64> = []
    private var degrees: ContiguousArray<Int> = []

    private static let entryByteCount = 48
    /// Enough nodes for their look-ups to overlap.
    private static let blockNodeCount = 32

    init(_ plan: MatchCountPlan.Branch, _ frame: Frame) {
        (step, types, children) = (plan.step, TypeNumbers(plan.types), plan.children.map { BranchCounter($0, frame) })
        (ends, slots) = (Batch(slotCount: frame.slotCount), [step.expansion.to, step.expansion.relationship])
    }

    /// The matches for each node, valid until the next call.
    func count(_ nodes: ContiguousArray<UInt64>, _ frame: Frame) throws(GraphError) -> UnsafeMutablePointer<Int64> {
        guard let types = types.resolve(frame) else {
            result.produce(.integer, nodes.count) { _ in 0 }
            return result.cells.words
        }
        if children.isEmpty, step.filters.isEmpty, step.expansion.direction != .both {
            frame.transaction.degrees(of: nodes, step.expansion.direction, types: types, into: result)
            return result.cells.words
        }
        try assignPlaces(nodes, frame)
        try countNewNodes(types, frame)
        let (words, sums) = (result.cells.words, sums)
        for row in nodes.indices { words[row] = words[row] < 0 ? 0 : sums[Int(words[row])] }
        return words
    }

    /// The matches behind each of some ends of the expansion.
    func weights(ofEnds nodes: ContiguousArray<UInt64>, _ frame: Frame) throws(GraphError) -> ContiguousArray<Int64> {
        sums.removeAll(keepingCapacity: true)
        sums += repeatElement(0, count: nodes.count)
        ends.columns[slots[0].index].ids += nodes
        ends.columns[slots[1].index].ids += 0..<UInt64(nodes.count)
        ends.rowCount = nodes.count
        try addEnds(frame)
        ends.clear(slots)
        return sums
    }

    /// Puts the place of each node into `result`, or -1 for null. Nodes that get a new place are added to `newNodes`.
    private func assignPlaces(_ nodes: ContiguousArray<UInt64>, _ frame: Frame) throws(GraphError) {
        let isMemoised = step.isMemoised
        if !isMemoised || sums.count * Self.entryByteCount > frame.control.byteCountMaximum / 32 {
            known = IntegerTable()
            sums.removeAll(keepingCapacity: true)
        }
        try frame.hold(sums.count * Self.entryByteCount, insteadOf: &heldByteCount)
        newNodes.removeAll(keepingCapacity: true)
        if isMemoised { known.expect(nodes.count) }
        var last = (node: noID, place: -1)
        result.produce(.integer, nodes.count) { row in
            let node = nodes[row]
            if node == noID { return -1 }
            if node != last.node { last = (node, isMemoised ? known.find(Int64(bitPattern: node)) : -1) }
            if last.place < 0 {
                last.place = sums.count + newNodes.count
                newNodes.append(node)
                if isMemoised { known.insert(Int64(bitPattern: node), last.place) }
            }
            return Int64(last.place)
        }
    }

    private func countNewNodes(_ types: [TokenID], _ frame: Frame) throws(GraphError) {
        let firstPlace = sums.count
        sums += repeatElement(0, count: newNodes.count)
        let limit = ExpansionLimit(neighbourCount: .max, degree: Hubs.degree(frame))
        var next = 0
        while next < newNodes.count {
            let block = newNodes[next...].prefix(Self.blockNodeCount)
            let firstWaiting = next - degrees.count
            frame.transaction.expand(
                block, step.expansion.direction, types: types, limit: limit,
                neighbours: &ends.columns[slots[0].index].ids, counts: &degrees)
            next = firstWaiting + degrees.count
            let isAtHub = next < block.endIndex
            if isAtHub || next == newNodes.count || ends.columns[slots[0].index].ids.count >= frame.batchRowCount {
                try addNeighbours(from: firstPlace + firstWaiting, frame)
            }
            guard isAtHub else { continue }
            var pieces = Hubs.pieces(of: newNodes[next], step.expansion.direction, types, frame)
            while pieces.next(&ends.columns[slots[0].index].ids) {
                degrees.append(ends.columns[slots[0].index].ids.count)
                try addNeighbours(from: firstPlace + next, frame)
            }
            next += 1
        }
    }

    /// Counts the neighbours in `ends`, which `degrees` divides among the nodes from a place in `sums` on.
    private func addNeighbours(from place: Int, _ frame: Frame) throws(GraphError) {
        ends.rowCount = ends.columns[slots[0].index].ids.count
        var (index, left) = (-1, 0)
        ends.columns[slots[1].index].ids.appendIDs(count: ends.rowCount) { [degrees] _ in
            while left == 0 { (index, left) = (index + 1, degrees[index + 1]) }
            left -= 1
            return UInt64(truncatingIfNeeded: place &+ index)
        }
        degrees.removeAll(keepingCapacity: true)
        try addEnds(frame)
        ends.clear(slots)
    }

    private func addEnds(_ frame: Frame) throws(GraphError) {
        try frame.checkControl()
        for test in step.filters where ends.rowCount > 0 { try filter.keep(ends, slots, where: test, frame) }
        if ends.rowCount == 0 { return }
        let (nodes, places) = (ends.columns[slots[0].index].ids, ends.columns[slots[1].index].ids)
        var products: UnsafeMutablePointer<Int64>?
        for child in children {
            let counts = try child.count(nodes, frame)
            if let products {
                for row in nodes.indices { counts[row] = counts[row].multipliedSaturating(by: products[row]) }
            }
            products = counts
        }
        sums.withUnsafeMutableBufferPointer { sums in
            for (row, place) in places.enumerated() {
                let (sum, overflows) = sums[Int(place)].addingReportingOverflow(products?[row] ?? 1)
                sums[Int(place)] = overflows ? .max : sum
            }
        }
    }

    func reset() {
        (known, sums, newNodes, heldByteCount) = (IntegerTable(), [], [], 0)
        ends.trim()
        filter.reset()
        for child in children { child.reset() }
    }
}

extension Int64 {
    @inline(__always)
    fileprivate func multipliedSaturating(by other: Int64) -> Int64 {
        let (product, overflows) = multipliedReportingOverflow(by: other)
        return overflows ? .max : product
    }
}
