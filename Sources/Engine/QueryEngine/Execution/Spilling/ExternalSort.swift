internal import FileSystem
internal import GraphModel

/// External merge sort (Knuth, volume 3, 5.4): sorted runs go to a file, and a heap merges them, in several passes if they
/// are many. It is stable, because only neighbouring runs are merged and the earlier run wins a tie.
final class ExternalSort {
    private typealias Run = [SpillDirectory.BlockFile.Block]

    private let frame: Frame
    private let directory: SpillDirectory
    private let order: [Step.SortKey]
    private let slots: [Slot]
    private var file: SpillDirectory.BlockFile
    private var runs: [Run] = []
    /// The rows of the next run.
    private var rows: Batch
    private var keys: SortKeys
    private var writer = ByteWriter()
    private let blockByteCount: Int
    /// What it has counted in the frame.
    private(set) var heldByteCount = 0
    /// Decoded rows take about so many times their bytes.
    private static let decodingFactor = 4

    init(_ frame: Frame, in directory: SpillDirectory, by order: [Step.SortKey], slots: [Slot]) throws(GraphError) {
        (self.frame, self.directory, self.order, self.slots) = (frame, directory, order, slots)
        file = try SpillDirectory.BlockFile(in: directory)
        (rows, keys) = (Batch(slotCount: frame.slotCount), SortKeys(order, by: frame.textUnit))
        blockByteCount = min(32 << 10, frame.runByteCount / 256 + 16)
    }

    func add(_ batch: Batch) throws(GraphError) {
        rows.append(all: batch, slots)
        keys.append(batch)
        let byteCount = addSaturating(heldByteCount, SortKeys.byteCount(of: batch, slots, keyCount: order.count))
        if frame.spillDirectory(holding: byteCount, counted: heldByteCount) != nil { return try endRun() }
        try frame.hold(byteCount, insteadOf: &heldByteCount)
    }

    /// Writes rows that are sorted already, and came before all that wait here.
    func addRun(_ sorted: ContiguousArray<Int>, of batch: Batch) throws(GraphError) {
        var run = Run()
        for row in sorted { try write(row, of: batch, to: &run) }
        try endBlock(&run)
        if !run.isEmpty { runs.append(run) }
    }

    /// Calls `body` with all rows in order, until it returns false. Call it once.
    func forEachRow(_ body: (Batch, Int) throws(GraphError) -> Bool) throws(GraphError) {
        try endRun()
        let cursorByteCount = Self.decodingFactor * (runs.joined().map(\.byteCount).max() ?? 1)
        let width = max(2, frame.runByteCount / cursorByteCount)
        try frame.hold(min(width, runs.count) * cursorByteCount, insteadOf: &heldByteCount)
        while runs.count > width {
            let (source, inputs) = (
                exchange(&file, with: try SpillDirectory.BlockFile(in: directory)), exchange(&runs, with: [])
            )
            for start in stride(from: 0, to: inputs.count, by: width) {
                var run = Run()
                try merge(inputs[start...].prefix(width), of: source) { batch, row throws(GraphError) in
                    try write(row, of: batch, to: &run)
                    return true
                }
                try endBlock(&run)
                runs.append(run)
            }
        }
        try merge(runs[...], of: file, body)
        try frame.hold(0, insteadOf: &heldByteCount)
    }

    private func endRun() throws(GraphError) {
        let sorted = keys.order(first: nil, sortedFrom: 0) { frame.control.isOver }
        try frame.checkControl()
        try addRun(sorted, of: rows)
        (rows, keys) = (Batch(slotCount: frame.slotCount), SortKeys(order, by: frame.textUnit))
        try frame.hold(0, insteadOf: &heldByteCount)
    }

    private func write(_ row: Int, of batch: Batch, to run: inout Run) throws(GraphError) {
        RowCodec.encode(row, of: batch, slots, into: &writer)
        if writer.byteCount >= blockByteCount { try endBlock(&run) }
    }

    private func endBlock(_ run: inout Run) throws(GraphError) {
        try frame.checkControl()
        if writer.byteCount > 0 { run.append(try file.append(writer.bytes)) }
        writer.removeAll()
    }

    // MARK: Merging

    private struct Cursor {
        var blocks: Run.SubSequence
        let batch: Batch
        var row = -1
        /// The first key of that row.
        var key = Value.null
    }

    private func merge(
        _ runs: ArraySlice<Run>, of source: SpillDirectory.BlockFile, _ body: (Batch, Int) throws(GraphError) -> Bool
    ) throws(GraphError) {
        var cursors = ContiguousArray(runs.map { Cursor(blocks: $0[...], batch: Batch(slotCount: frame.slotCount)) })
        let (order, unit) = (order, frame.textUnit)
        func isBefore(_ a: Int, _ b: Int) -> Bool {
            var (result, index) = (cursors[a].key.order(cursors[b].key, by: unit), 0)
            while result == 0 {
                index += 1
                if index == order.count { return a < b }
                let slot = order[index].slot
                result = cursors[a].batch.value(slot, cursors[a].row).order(
                    cursors[b].batch.value(slot, cursors[b].row), by: unit)
            }
            return (result < 0) != order[index].isDescending
        }
        for number in cursors.indices { _ = try advance(&cursors[number], source) }
        // A sorted array is a heap.
        var heap = cursors.indices.sorted(by: isBefore)
        while let first = heap.first, try body(cursors[first].batch, cursors[first].row) {
            if try !advance(&cursors[first], source) {
                heap.swapAt(0, heap.count - 1)
                heap.removeLast()
            }
            heap.siftDown(from: 0, by: isBefore)
        }
    }

    /// Returns false at the end of the run.
    private func advance(_ cursor: inout Cursor, _ source: SpillDirectory.BlockFile) throws(GraphError) -> Bool {
        cursor.row += 1
        if cursor.row == cursor.batch.rowCount {
            guard let block = cursor.blocks.popFirst() else { return false }
            try frame.checkControl()
            try RowCodec.decode(try source.read(block), slots, into: cursor.batch)
            cursor.row = 0
        }
        cursor.key = cursor.batch.value(order[0].slot, cursor.row)
        return true
    }
}
