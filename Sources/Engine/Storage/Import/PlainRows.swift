/// Splits rows that have no quotes into fields, 64 bytes at a time. A loop over single bytes would take a wrong branch at
/// the end of each field.
struct PlainRows {
    let separator: UInt8
    /// With nil no character has this meaning.
    let quote: UInt8?
    /// How the header begins. A row whose first field looks like this may be a repeated header.
    let headerStart: (byteCount: UInt32, firstByte: UInt8?)

    private static let windowByteCount = 4096

    /// Adds the fields of some rows from `start` on to a batch, but not their lines. It stops before a row that has a
    /// quote, may be blank or a header, or does not end soon.
    ///
    /// - Returns: the number of rows, each of which is one line, and where the next one begins.
    func split(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int, into batch: inout CSVBatch) -> (
        count: Int, end: Int
    ) {
        let end = start + min(Self.windowByteCount, (bytes.count - start) & ~63)
        let fields = UnsafeMutableBufferPointer<(start: UInt32, end: UInt32)>.allocate(capacity: end - start)
        let rowFields = UnsafeMutableBufferPointer<UInt32>.allocate(capacity: end - start)
        defer {
            fields.deallocate()
            rowFields.deallocate()
        }
        let earlierCount = batch.fields.count
        var (fieldCount, fieldStart) = (0, start)
        var (rowCount, rowStart, firstField) = (0, start, 0)
        blocks: for block in stride(from: start, to: end, by: 64) {
            var marks = self.marks(UnsafeRawBufferPointer(bytes), at: block)
            while marks != 0 {
                let place = block &+ marks.trailingZeroBitCount
                marks &= marks &- 1
                if bytes[place] == quote { break blocks }
                fields[fieldCount] = (UInt32(truncatingIfNeeded: fieldStart), UInt32(truncatingIfNeeded: place))
                (fieldCount, fieldStart) = (fieldCount &+ 1, place &+ 1)
                if bytes[place] != 0x0A { continue }
                if bytes[rowStart] <= 0x20 || bytes[rowStart] == separator { break blocks }
                if bytes[place &- 1] == 0x0D, separator != 0x0D { fields[fieldCount &- 1].end &-= 1 }
                let firstByteCount = fields[firstField].end &- fields[firstField].start
                if firstByteCount == headerStart.byteCount, bytes[rowStart] == headerStart.firstByte { break blocks }
                rowFields[rowCount] = UInt32(truncatingIfNeeded: earlierCount &+ fieldCount)
                (rowCount, rowStart, firstField) = (rowCount &+ 1, fieldStart, fieldCount)
            }
        }
        batch.fields += UnsafeBufferPointer(rebasing: fields[..<firstField])
        batch.rowFields += UnsafeBufferPointer(rebasing: rowFields[..<rowCount])
        return (rowCount, rowStart)
    }

    /// A bit for each of 64 bytes that is a separator, a quote or a line feed.
    @inline(__always)
    private func marks(_ bytes: UnsafeRawBufferPointer, at start: Int) -> UInt64 {
        let ones: UInt64 = 0x0101_0101_0101_0101
        var marks: UInt64 = 0
        for part in 0..<8 {
            let word = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: start &+ 8 &* part, as: UInt64.self))
            /// The highest bit of each byte tells whether that differs from the given one.
            func differs(from byte: UInt8) -> UInt64 {
                let difference = word ^ (ones &* UInt64(byte))
                return ((difference & (ones &* 0x7F)) &+ ones &* 0x7F) | difference
            }
            let found = (~(differs(from: separator) & differs(from: 0x0A) & differs(from: quote ?? 0x0A)) >> 7) & ones
            // The product has the lowest bit of each of the eight bytes in its highest byte.
            marks |= ((found &* 0x0102_0408_1020_4080) >> 56) &<< (8 &* part)
        }
        return marks
    }
}
