internal import FileSystem
internal import GraphModel

/// The columns of a file that is being built, in the form that they have there. Layout: `docs/internals/formats/segment.md`.
struct EncodedColumns {
    /// The sections up to a large blob, which is not copied.
    private struct Stretch {
        var sections: PackedSections = PackedSections()
        var blobTag: UInt32 = 0
        var blob: Blob?
        /// See ``BlobSection/selection``.
        var selection: [Range<Int>]?
    }

    private static let copiedByteCountMaximum: Int = 64 << 10

    private var stretches: [Stretch] = [Stretch()]
    /// The stretches before this one have nothing in memory.
    private var firstHeldStretch: Int = 0
    private var directory: Blob = Blob()
    private var count: UInt32 = 0
    private var last: (key: TokenID, kind: UInt8)?
    private var needsFormat3: Bool = false
    private var needsFormat4: Bool = false

    /// Returns how much more memory it holds. Columns must come in the order of their keys and kinds.
    ///
    /// - Parameter file: has what was spilled of the column's blob.
    mutating func add(_ column: ColumnSetBuilder.Column, slotCount: Int, _ file: SpillFile) throws(FileError) -> Int {
        guard !column.numbers.isEmpty else { return 0 }
        invariant(last.map { $0 < (column.key, column.kind.rawValue) } ?? true, "key \(column.key) comes too late")
        last = (column.key, column.kind.rawValue)
        if column.kind.needsFormat3 { needsFormat3 = true }
        if column.needsFormat4 { needsFormat4 = true }
        let isDense = column.numbers.count * 2 >= slotCount
        let repeated = column.kind == .string ? try RepeatedStrings(column.numbers, column.blob, file) : nil
        var sections = Self.integerSections(of: column, repeated, isDense: isDense, slotCount: slotCount)
        let blob = BlobSection(blob: column.blob, file: file, selection: repeated?.firstOccurrences)
        let isCopied = blob.byteCount <= Self.copiedByteCountMaximum
        if isCopied {
            var bytes: [UInt8] = []
            try blob.forEachPiece { bytes += $0 }
            sections.append(bytes)
        }
        let firstTag = ColumnSet.firstColumnTag + count * ColumnSet.sectionsPerColumn
        let open = stretches.count - 1
        var byteCount = 0
        for (tag, bytes) in zip(firstTag..., sections) { byteCount += stretches[open].sections.add(tag, bytes) }
        if !isCopied {
            stretches[open].blobTag = firstTag + UInt32(sections.count)
            stretches[open].blob = blob.blob
            stretches[open].selection = blob.selection
            stretches.append(Stretch())
        }
        var entry = ByteWriter(reservingByteCount: 16)
        entry.write(column.key)
        entry.write((repeated == nil ? column.kind : .repeatedString).rawValue)
        entry.write(isDense)
        entry.write(UInt32(isDense ? slotCount : column.numbers.count))
        entry.write(UInt32(repeated?.firstOccurrences.count ?? 0))
        directory.tail += entry.bytes
        count += 1
        return byteCount + entry.bytes.count
    }

    mutating func spill(to file: inout SpillFile) throws(FileError) {
        for index in firstHeldStretch..<stretches.count {
            try stretches[index].sections.spill(to: &file)
            try stretches[index].blob?.spill(to: &file)
        }
        firstHeldStretch = stretches.count - 1
        try directory.spill(to: &file)
    }

    func finish(into assembler: inout SegmentAssembler, _ file: SpillFile, allowsFormat3: Bool) throws(FileError) {
        if needsFormat3 { assembler.needsFormat3 = true }
        if needsFormat4 { assembler.needsFormat4 = true }
        // The directory comes first. It is read when the segment is opened, and is then often part of the file's first
        // bytes, which are read anyway.
        var head = ByteWriter()
        head.write(count)
        let listing = BlobSection(blob: directory, file: file, head: head.bytes)
        try assembler.add(ColumnSet.directoryTag, blob: listing, allowsFormat3: false)
        for stretch in stretches {
            assembler.add(stretch.sections, in: file)
            guard let blob = stretch.blob else { continue }
            let section = BlobSection(blob: blob, file: file, selection: stretch.selection)
            try assembler.add(stretch.blobTag, blob: section, allowsFormat3: allowsFormat3)
        }
    }

    /// Which slots have a value; the values or their offsets; and the starts of repeated strings, or the zones of times.
    private static func integerSections(
        of column: ColumnSetBuilder.Column, _ repeated: RepeatedStrings?, isDense: Bool, slotCount: Int
    ) -> [[UInt8]] {
        var sections: [[UInt8]] = []
        let numbers = repeated?.numbers ?? column.numbers
        let end = repeated == nil && column.kind.hasOffsets ? UInt64(column.blob.count) : nil
        if numbers.count == slotCount {
            let last = slotCount % 8 == 0 ? [] : [UInt8.max >> (8 - slotCount % 8)]
            sections.append([UInt8](repeating: .max, count: slotCount / 8) + last)
            sections.append(BlockIntegers.encode(end.map { numbers + [$0] } ?? numbers))
        } else if isDense {
            sections.append(presence(column.slots, slotCount))
            sections.append(BlockIntegers.encode(spread(numbers, column.slots, slotCount, end: end)))
        } else {
            sections.append(BlockIntegers.encode(column.slots))
            sections.append(BlockIntegers.encode(end.map { numbers + [$0] } ?? numbers))
        }
        let spreadsZones = isDense && column.kind.hasZones
        let zones = spreadsZones ? spread(column.zones, column.slots, slotCount, end: nil) : column.zones
        sections.append(BlockIntegers.encode(repeated?.starts ?? zones))
        return sections
    }

    private static func presence(_ slots: [UInt64], _ slotCount: Int) -> [UInt8] {
        var bits = [UInt8](repeating: 0, count: (slotCount + 7) / 8)
        for slot in slots { bits[Int(slot >> 3)] |= 1 << UInt8(slot & 7) }
        return bits
    }

    /// One number for each slot. A slot without a value gets the number of the next slot. So offsets stay in ascending
    /// order, and gaps take no bits.
    private static func spread(_ numbers: [UInt64], _ slots: [UInt64], _ slotCount: Int, end: UInt64?) -> [UInt64] {
        var result: [UInt64] = []
        result.reserveCapacity(slotCount + 1)
        for (slot, number) in zip(slots, numbers) {
            while result.count <= Int(slot) { result.append(number) }
        }
        while result.count < slotCount { result.append(end ?? numbers.last ?? 0) }
        if let end { result.append(end) }
        return result
    }
}
