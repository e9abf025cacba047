internal import CMartlet
internal import GraphModel

extension Base {
    /// Starts loading a property of a few nodes. A value lies behind up to four loads, of which each needs the one before.
    /// The nodes take each of these steps together, so they wait for memory at the same time.
    func prefetch(_ key: TokenID, ofNodes ids: UnsafeBufferPointer<UInt64>) {
        typealias Cell = (column: UnsafePointer<ColumnSet.Column>, slot: Int)
        withUnsafeTemporaryAllocation(of: Cell.self, capacity: ids.count) { memory in
            var count = 0
            for id in ids {
                guard let (range, slot) = place(ofNode: id), let column = denseColumn(key, range: range),
                    slot < column.pointee.slotCount
                else {
                    continue
                }
                martlet_prefetch(column.pointee.presence + slot >> 3)
                martlet_prefetch(column.pointee.values.addressOfBlock(of: slot))
                memory.initializeElement(at: count, to: (column, slot))
                count += 1
            }
            let cells = memory[..<count]
            for (column, slot) in cells { martlet_prefetch(column.pointee.values.address(of: slot)) }
            for (column, slot) in cells where column.pointee.kind == .repeatedString {
                let number = Int(truncatingIfNeeded: column.pointee.values[slot])
                martlet_prefetch(column.pointee.repeated.address(of: number))
            }
            for (column, slot) in cells where column.pointee.kind == .string || column.pointee.kind == .repeatedString {
                martlet_prefetch(column.pointee.text(at: slot).baseAddress)
            }
        }
    }
}
