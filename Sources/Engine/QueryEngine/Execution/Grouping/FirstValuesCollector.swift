internal import GraphModel
internal import Storage

/// `collect` of which the query reads only the first elements. It makes no value for the other rows.
final class FirstValuesCollector: Aggregator {
    /// It cannot fail, so it may be left out.
    private let argument: Compiled
    private let count: Int
    private var lists: ContiguousArray<[Value]> = []
    /// For each group, how many more values it takes.
    private var missingCounts: ContiguousArray<Int> = []

    init(_ argument: Compiled, count: Int) { (self.argument, self.count) = (argument, count) }

    override func grow(to groupCount: Int) {
        missingCounts += repeatElement(count, count: groupCount - lists.count)
        lists += repeatElement([], count: groupCount - lists.count)
    }

    override func accumulate(_ frame: Frame, _ groups: Groups, _ vectors: inout VectorEvaluator) throws(GraphError) {
        let rows = (0..<frame.batch.rowCount).filter { [missingCounts] in missingCounts[groups?[$0] ?? 0] > 0 }
        let wantsVector = rows.count * 8 > frame.batch.rowCount && argument.vector?.isGiven == false
        let vector = wantsVector ? vectors.evaluate(argument.vector, frame) : nil
        for row in rows {
            let group = groups?[row] ?? 0
            if missingCounts[group] == 0 { continue }
            let value = if let vector { vector.value(row) } else { try argument.evaluate(frame, row) }
            if !value.isNull { try add(value, to: group, frame) }
        }
    }

    private func add(_ value: Value, to group: Int, _ frame: Frame) throws(GraphError) {
        if missingCounts[group] == count { lists[group].reserveCapacity(min(count, 4)) }
        lists[group].append(value)
        missingCounts[group] -= 1
        try frame.hold(value.byteCount)
    }

    override func absorb(_ other: Aggregator, _ groups: ContiguousArray<Int>, _ frame: Frame) throws(GraphError) {
        for (group, more) in zip(groups, (other as? Self)?.lists ?? []) {
            for value in more.prefix(missingCounts[group]) { try add(value, to: group, frame) }
        }
    }

    override func appendResults(_ groups: Range<Int>, to values: inout ContiguousArray<Value>) throws(GraphError) {
        for group in groups { values.append(try Frame.limitedInDepth(.list(exchange(&lists[group], with: [])))) }
    }

    override func reset() { (lists, missingCounts) = ([], []) }
}
