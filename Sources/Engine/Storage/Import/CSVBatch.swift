/// Rows of one file. Their fields are ranges within a block of the file's bytes, so no memory is allocated for a row.
struct CSVBatch: Sendable {
    /// The index of the file in its group.
    let file: Int
    var bytes: [UInt8]
    /// For each field where it begins and ends in `bytes`. The top bit of `end` is set when the field was quoted.
    var fields: ContiguousArray<(start: UInt32, end: UInt32)> = []
    /// For each row the index of its first field. One more element at the end holds the number of all fields.
    var rowFields: ContiguousArray<UInt32> = [0]
    /// For each row the line of the file where it begins.
    var lines: ContiguousArray<UInt64> = []
    /// Rows with wrong quotes, in ascending order.
    var malformed: [Malformed] = []
    /// How many bytes of all files of the stage had been read when this batch was made.
    var consumedByteCount: UInt64 = 0
    /// In a file of relationships, the nodes that each row names; nil until they have been looked up.
    var ends: Ends?

    /// ``ImportIDMap/noNode`` stands where no node has the id.
    typealias Ends = (starts: ContiguousArray<UInt32>, ends: ContiguousArray<UInt32>)

    struct Malformed: Sendable {
        let row: Int
        let what: String
        /// The number of lines that an open quote turned into a part of this row.
        let lostLineCount: Int
    }

    static let quoted: UInt32 = 1 << 31

    var rowCount: Int { lines.count }

    /// Calls `body` with the bytes of the rows. Each ``CSVField`` is valid only within this call.
    @inline(__always)
    func withBytes<E: Error>(_ body: (UnsafeBufferPointer<UInt8>) throws(E) -> Void) throws(E) {
        try bytes.withUnsafeBufferPointer(body)
    }
}

/// The content of a field. Valid only within ``CSVBatch/withBytes(_:)``.
struct CSVField {
    let bytes: UnsafeBufferPointer<UInt8>
    let isQuoted: Bool

    /// Whether there is nothing between the separators, not even quotes. Such a field has no value; `""` is an empty
    /// string.
    var isMissing: Bool { bytes.isEmpty && !isQuoted }
    var text: String { String(decoding: bytes, as: UTF8.self) }

    /// The content as a label or a type. White space around it counts only when the field is quoted.
    @inline(__always)
    var name: UnsafeBufferPointer<UInt8> {
        guard let first = bytes.first, let last = bytes.last, first <= 0x20 || last <= 0x20, !isQuoted else {
            return bytes
        }
        return bytes.withoutBlanks
    }

    /// Whether all bytes are ASCII.
    @inline(__always)
    var isASCII: Bool {
        let raw = UnsafeRawBufferPointer(bytes)
        var bits: UInt64 = 0
        var offset = 0
        while offset + 8 <= raw.count {
            bits |= raw.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            offset += 8
        }
        while offset < raw.count {
            bits |= UInt64(raw[offset])
            offset += 1
        }
        return bits & 0x8080_8080_8080_8080 == 0
    }
}

extension CSVBatch {
    /// A message when a row has content where the header has no column: behind the last column, or in a column without
    /// a name. nil when it has none.
    ///
    /// - Parameter nameless: indices of the columns without a name.
    @inline(__always)
    func surplus(_ row: Int, _ bytes: UnsafeBufferPointer<UInt8>, columnCount: Int, nameless: [Int]) -> String? {
        if nameless.isEmpty, fieldCount(row) <= columnCount { return nil }
        return slowSurplus(row, bytes, columnCount, nameless)
    }

    private func slowSurplus(
        _ row: Int, _ bytes: UnsafeBufferPointer<UInt8>, _ columnCount: Int, _ nameless: [Int]
    ) -> String? {
        let end = Int(rowFields[row + 1])
        let first = min(Int(rowFields[row]) + columnCount, end)
        if !fields[first..<end].allSatisfy({ $0.start == $0.end & ~Self.quoted }) {
            return "\(fieldCount(row)) fields, the header has \(columnCount)"
        }
        for column in nameless where !field(row, column, bytes).bytes.withoutBlanks.isEmpty {
            return
                "column \(column + 1) has a value here, but no name in the header: give it one, or :IGNORE to leave it out"
        }
        return nil
    }

    @inline(__always)
    func fieldCount(_ row: Int) -> Int { Int(rowFields[row + 1] - rowFields[row]) }

    /// The fields of a composite id, one behind the other.
    func joined(_ row: Int, _ columns: [Int], _ bytes: UnsafeBufferPointer<UInt8>) -> [UInt8] {
        columns.flatMap { field(row, $0, bytes).bytes }
    }

    /// A field of a row. When the row is too short, the field is missing.
    @inline(__always)
    func field(_ row: Int, _ column: Int, _ bytes: UnsafeBufferPointer<UInt8>) -> CSVField {
        let index = Int(rowFields[row]) + column
        guard index < Int(rowFields[row + 1]) else {
            return CSVField(bytes: .init(start: nil, count: 0), isQuoted: false)
        }
        let (start, end) = fields[index]
        return CSVField(
            bytes: UnsafeBufferPointer(rebasing: bytes[Int(start)..<Int(end & ~Self.quoted)]),
            isQuoted: end & Self.quoted != 0)
    }
}
