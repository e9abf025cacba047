/// What the user wants done to the fields of a table before they become values.
package struct FieldCleanup: Sendable, Equatable {
    /// Spaces and tabs around a field without quotes do not belong to it.
    package var trimsBlanks: Bool = false
    /// `""` is no value, like nothing at all.
    package var dropsEmptyStrings: Bool = false
    /// Fields behind the header's last column are left out, and do not make a row bad.
    package var dropsExtraFields: Bool = false

    package init() {}

    func apply(to batch: inout CSVBatch, columnCount: Int) {
        if dropsExtraFields { Self.keep(columnCount, in: &batch) }
        guard trimsBlanks || dropsEmptyStrings else { return }
        for index in batch.fields.indices {
            var (start, end) = batch.fields[index]
            if end & CSVBatch.quoted != 0 {
                if dropsEmptyStrings, end & ~CSVBatch.quoted == start { end = start }
            } else if trimsBlanks {
                while start < end, Self.isBlank(batch.bytes[Int(start)]) { start += 1 }
                while start < end, Self.isBlank(batch.bytes[Int(end) - 1]) { end -= 1 }
            }
            batch.fields[index] = (start, end)
        }
    }

    private static func isBlank(_ byte: UInt8) -> Bool { byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t") }

    /// Moves the first fields of each row together.
    private static func keep(_ columnCount: Int, in batch: inout CSVBatch) {
        var keptCount = 0
        var rowStart = 0
        for row in 0..<batch.rowCount {
            let rowEnd = Int(batch.rowFields[row + 1])
            for index in rowStart..<min(rowEnd, rowStart + columnCount) {
                batch.fields[keptCount] = batch.fields[index]
                keptCount += 1
            }
            batch.rowFields[row + 1] = UInt32(keptCount)
            rowStart = rowEnd
        }
        batch.fields.removeSubrange(keptCount...)
    }
}
