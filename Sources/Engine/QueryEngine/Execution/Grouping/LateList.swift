internal import GraphModel
internal import Storage

/// A collected list that is made only when a step needs it. Until then a byte array has the ids of the entities from which
/// its elements are computed, element after element.
struct LateList: Sendable {
    /// It reads only columns of ids, and cannot fail.
    private let element: Compiled
    fileprivate let slots: [Slot]

    init(_ element: Compiled) { (self.element, slots) = (element, element.slots.sorted { $0.index < $1.index }) }

    /// The expression that makes the list from the ids in a slot.
    func made(from slot: Slot, text: String) -> Compiled {
        let evaluate: Evaluator = { frame, row throws(GraphError) in
            guard case .bytes(let ids) = frame.batch.columns[slot.index].values[row] else { return .null }
            return try make(ids.bytes, frame)
        }
        return Compiled(evaluate: evaluate, slots: [slot], text: text)
    }

    private func make(_ ids: [UInt8], _ frame: Frame) throws(GraphError) -> Value {
        let (outer, scratch) = (frame.batch, frame.loopScratch.take() ?? LoopScratch(frame))
        defer {
            scratch.batch.clear(slots)
            (frame.batch, frame.loopScratch) = (outer, scratch)
        }
        frame.batch = scratch.batch
        let count = ids.count / 8 / slots.count
        var (elements, byteCount) = ([Value](), 0)
        elements.reserveCapacity(count)
        for start in stride(from: 0, to: count, by: frame.batchRowCount) {
            let rowCount = min(frame.batchRowCount, count - start)
            fill(scratch.batch, with: start..<start + rowCount, of: ids)
            scratch.vectors.begin()
            let vector = scratch.vectors.evaluate(element.vector, frame)
            for row in 0..<rowCount {
                let value =
                    switch vector {
                    case nil: try element.evaluate(frame, row)
                    case let texts? where texts.kind == .text && !texts.cells.isNull[row]:
                        frame.strings.value(texts.cells.text(row))
                    case let vector?: vector.value(row)
                    }
                if value.isNull { continue }
                byteCount = addSaturating(byteCount, value.byteCount)
                try frame.requireRoom(forValueOf: byteCount)
                elements.append(value)
            }
            try frame.step(rowCount)
        }
        return try frame.list(elements)
    }

    private func fill(_ batch: Batch, with elements: Range<Int>, of ids: [UInt8]) {
        batch.rowCount = elements.count
        ids.withUnsafeBytes { ids in
            for (place, slot) in slots.enumerated() {
                batch.columns[slot.index].ids.overwrite(count: elements.count) { column in
                    for (row, element) in elements.enumerated() {
                        column[row] = ids.loadUnaligned(
                            fromByteOffset: (element * slots.count + place) * 8, as: UInt64.self)
                    }
                }
            }
        }
    }
}

/// Collects the ids of a ``LateList`` for each group.
final class EntityCollector: Aggregator {
    private let slots: [Slot]
    private var lists: ContiguousArray<[UInt8]> = []
    /// The ids of a batch, row after row.
    private var rows: ContiguousArray<UInt64> = []

    init(_ list: LateList) { slots = list.slots }

    override func grow(to count: Int) { lists += repeatElement([], count: count - lists.count) }

    override func accumulate(_ frame: Frame, _ groups: Groups, _ vectors: inout VectorEvaluator) throws(GraphError) {
        let (count, width) = (frame.batch.rowCount, slots.count)
        rows.overwrite(count: count * width) { [slots] rows in
            for (place, slot) in slots.enumerated() {
                for (row, id) in frame.batch.columns[slot.index].ids.prefix(count).enumerated() {
                    rows[row * width + place] = id
                }
            }
        }
        try frame.hold(count * width * 8)
        let groups = groups ?? ContiguousArray(repeating: 0, count: count)
        rows.withUnsafeBytes { ids in
            var start = 0
            for end in stride(from: 1, through: count, by: 1) where end == count || groups[end] != groups[start] {
                lists[groups[start]] += UnsafeRawBufferPointer(rebasing: ids[start * width * 8..<end * width * 8])
                start = end
            }
        }
    }

    override func absorb(_ other: Aggregator, _ groups: ContiguousArray<Int>, _ frame: Frame) throws(GraphError) {
        for (group, more) in zip(groups, (other as? Self)?.lists ?? []) {
            try frame.hold(more.count)
            if lists[group].isEmpty { lists[group] = more } else { lists[group] += more }
        }
    }

    override func appendResults(_ groups: Range<Int>, to values: inout ContiguousArray<Value>) {
        for group in groups { values.append(.bytes(BytesValue(exchange(&lists[group], with: [])))) }
    }

    override func reset() { lists = [] }
}
