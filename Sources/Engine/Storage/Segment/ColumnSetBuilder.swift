internal import FileSystem
internal import GraphModel

/// Collects properties, in the order of slots, and writes them as a ``ColumnSet``.
///
/// It holds a word for each value. The bytes of strings and lists go to a temporary file when they exceed a fixed size, so
/// its memory does not depend on how large the values are.
struct ColumnSetBuilder {
    /// How many bytes of strings and lists a builder holds by default.
    static let heldByteCountMaximum = 8 << 20

    /// The values of one kind that a property has. They must come in the order of slots.
    struct Column {
        fileprivate let key: TokenID
        fileprivate let kind: ColumnKind
        /// Empty while every slot so far has a value.
        private var listedSlots: [UInt64] = []
        fileprivate var numbers: [UInt64] = []
        fileprivate var blob = Blob()
        /// For each time, where its zone is in the blob.
        fileprivate var zones: [UInt64] = []
        private var knownZones: [StoredZone: UInt64] = [:]

        fileprivate init(key: TokenID, kind: ColumnKind) { (self.key, self.kind) = (key, kind) }

        /// The slots with a value.
        fileprivate var slots: [UInt64] { listedSlots.isEmpty ? Array(0..<UInt64(numbers.count)) : listedSlots }

        /// The word that is stored for an integer.
        static func word(_ number: Int64) -> UInt64 { UInt64(bitPattern: number) ^ (1 << 63) }

        /// Adds a boolean or a number, as the word that is stored for it.
        @inline(__always)
        mutating func add(slot: Int, word: UInt64) {
            if slot != numbers.count {
                if listedSlots.isEmpty { listedSlots = slots }
                listedSlots.append(UInt64(slot))
            }
            numbers.append(word)
        }

        /// The same for slots that follow each other.
        mutating func add(firstSlot: Int, words: ArraySlice<UInt64>) {
            if firstSlot == numbers.count { return numbers.append(contentsOf: words) }
            for (slot, word) in zip(firstSlot..., words) { add(slot: slot, word: word) }
        }

        /// Adds the UTF-8 of a string, or an encoded value.
        @inline(__always)
        mutating func add(slot: Int, bytes: some Collection<UInt8>) {
            add(slot: slot, word: UInt64(blob.count))
            blob.tail.append(contentsOf: bytes)
        }

        @inline(__always)
        fileprivate mutating func add(slot: Int, _ value: Value) {
            switch value {
            case .boolean(let flag): add(slot: slot, word: flag ? 1 : 0)
            case .integer(let number): add(slot: slot, word: Self.word(number))
            case .float(let number): add(slot: slot, word: number.bitPattern)
            case .string(let string): add(slot: slot, bytes: string.text.utf8)
            case .temporal(let temporal) where kind != .encoded: add(slot: slot, temporal.content)
            case .list(let list) where kind != .encoded: add(slot: slot, floats: list.elements)
            default:
                var writer = ByteWriter()
                ValueCodec.encode(value, into: &writer)
                add(slot: slot, bytes: writer.bytes)
            }
        }

        private mutating func add(slot: Int, _ temporal: Temporal) {
            add(slot: slot, word: Self.word(temporal.orderKey))
            guard kind.hasZones else { return }
            let zone = StoredZone(of: temporal)
            if let offset = knownZones[zone] { return zones.append(offset) }
            knownZones[zone] = UInt64(blob.count)
            zones.append(UInt64(blob.count))
            blob.tail += zone.bytes
        }

        private mutating func add(slot: Int, floats: [Value]) {
            let size = kind == .floatList ? 8 : 4
            let start = blob.tail.count
            add(slot: slot, bytes: repeatElement(0, count: floats.count * size))
            blob.tail.withUnsafeMutableBytes { bytes in
                for case (let index, .float(let float)) in floats.enumerated() {
                    if size == 8 {
                        bytes.storeBytes(of: float, toByteOffset: start + index * 8, as: Double.self)
                    } else {
                        bytes.storeBytes(of: Float(float), toByteOffset: start + index * 4, as: Float.self)
                    }
                }
            }
        }
    }
    private struct ColumnKey: Hashable {
        let key: TokenID
        let kind: ColumnKind
    }
    private var builders: [Column] = []
    private var indexes: [ColumnKey: Int] = [:]
    /// The column that the next property probably belongs to. Most entities have the same properties in the same order.
    private var expected = 0

    private let expectedCount: Int
    /// Whether it may write typed columns and block checksums.
    var allowsFormat3 = true

    private var spillFile: SpillFile
    private let heldByteCountMaximum: Int
    private var heldByteCount = 0
    /// ``finish(into:)`` throws it, so that adding a value need not throw.
    private var spillFailure: FileError?

    /// - Parameters:
    ///   - expectedCount: how many slots there will probably be.
    ///   - target: the segment file that is being built. The temporary file is made beside it.
    init(expectedCount: Int, for target: SegmentTarget, heldByteCountMaximum: Int = Self.heldByteCountMaximum) {
        self.expectedCount = expectedCount
        self.heldByteCountMaximum = heldByteCountMaximum
        spillFile = target.makeSpillFile()
    }

    /// Lets `body` add any number of values of one kind to a property.
    @inline(__always)
    mutating func fill(_ key: TokenID, _ kind: ColumnKind, _ body: (inout Column) -> Void) {
        if expected == builders.count { expected = 0 }
        change(index(key, kind), body)
    }

    @inline(__always)
    private mutating func change(_ index: Int, _ body: (inout Column) -> Void) {
        let before = builders[index].blob.tail.count
        body(&builders[index])
        heldByteCount += builders[index].blob.tail.count - before
        if heldByteCount > heldByteCountMaximum { spill() }
    }

    @inline(never)
    private mutating func spill() {
        heldByteCount = 0
        for index in builders.indices {
            do throws(FileError) { try builders[index].blob.spill(to: &spillFile) } catch { spillFailure = error }
        }
    }

    mutating func add(slot: Int, _ properties: [Property]) {
        expected = 0
        for index in properties.indices { add(slot: slot, properties[index].key, properties[index].value) }
    }

    @inline(__always)
    mutating func add(slot: Int, _ key: TokenID, _ value: Value) {
        change(index(key, ColumnKind(value, allowsFormat3: allowsFormat3))) { $0.add(slot: slot, value) }
    }

    /// Copies a value of an overlay, a string without decoding it.
    @inline(__always)
    mutating func add(slot: Int, _ property: PackedProperty) {
        guard case .text(let text) = property.content else { return add(slot: slot, property.key, property.value) }
        change(index(property.key, .string)) { $0.add(slot: slot, bytes: text) }
    }

    /// Copies a value of an older file, mostly without decoding it.
    mutating func add(slot: Int, from column: borrowing ColumnSet.Column, at place: Int) {
        switch column.kind {
        case .string, .repeatedString:
            let text = column.text(at: place)
            change(index(column.key, .string)) { $0.add(slot: slot, bytes: text) }
        case .floatList, .narrowFloatList:
            let floats = column.slice(column.values, place)
            change(index(column.key, column.kind)) { $0.add(slot: slot, bytes: floats) }
        // An encoded value of format 2 may get a typed column.
        case .encoded, .time, .dateTime: add(slot: slot, column.key, column.value(at: place))
        case .boolean, .integer, .float, .date, .localTime, .localDateTime, .tombstone:
            builders[index(column.key, column.kind)].add(slot: slot, word: column.values[place])
        }
    }

    @inline(__always)
    private mutating func index(_ key: TokenID, _ kind: ColumnKind) -> Int {
        if expected < builders.count, builders[expected].key == key, builders[expected].kind == kind {
            defer { expected += 1 }
            return expected
        }
        if expected > 0, builders[expected - 1].key == key, builders[expected - 1].kind == kind { return expected - 1 }
        return unexpectedIndex(key, kind)
    }

    private mutating func unexpectedIndex(_ key: TokenID, _ kind: ColumnKind) -> Int {
        let columnKey = ColumnKey(key: key, kind: kind)
        let index: Int
        if let known = indexes[columnKey] {
            index = known
        } else {
            index = builders.count
            indexes[columnKey] = index
            builders.append(Column(key: key, kind: kind))
            // Most entities have the first properties. A store may have thousands of rare ones.
            if index < 8 { builders[index].numbers.reserveCapacity(expectedCount) }
        }
        expected = index + 1
        return index
    }

    func finish(into assembler: inout SegmentAssembler) throws(FileError) {
        if let spillFailure { throw spillFailure }
        let slotCount = assembler.slotCount
        var directory = ByteWriter()
        let ordered = builders.filter { !$0.numbers.isEmpty }.sorted {
            ($0.key, $0.kind.rawValue) < ($1.key, $1.kind.rawValue)
        }
        directory.write(UInt32(ordered.count))
        // The directory comes first. It is read when the segment is opened, and is then often part of the file's first
        // bytes, which are read anyway.
        var columns: [(tag: UInt32, sections: [[UInt8]], blob: BlobSection)] = []
        for (index, builder) in ordered.enumerated() {
            let isDense = builder.numbers.count * 2 >= slotCount
            let tag = ColumnSet.firstColumnTag + UInt32(index) * ColumnSet.sectionsPerColumn
            if builder.kind.needsFormat3 { assembler.needsFormat3 = true }
            let repeated = builder.kind == .string ? try RepeatedStrings(builder.numbers, builder.blob, spillFile) : nil
            var sections: [[UInt8]] = []
            let numbers = repeated?.numbers ?? builder.numbers
            let end = repeated == nil && builder.kind.hasOffsets ? UInt64(builder.blob.count) : nil
            if numbers.count == slotCount {
                let last = slotCount % 8 == 0 ? [] : [UInt8.max >> (8 - slotCount % 8)]
                sections.append([UInt8](repeating: .max, count: slotCount / 8) + last)
                sections.append(BlockIntegers.encode(end.map { numbers + [$0] } ?? numbers))
            } else if isDense {
                sections.append(Self.presence(builder.slots, slotCount))
                let spread = Self.spread(numbers, builder.slots, slotCount, end: end)
                sections.append(BlockIntegers.encode(spread))
            } else {
                sections.append(BlockIntegers.encode(builder.slots))
                sections.append(BlockIntegers.encode(end.map { numbers + [$0] } ?? numbers))
            }
            let zones =
                isDense && builder.kind.hasZones
                ? Self.spread(builder.zones, builder.slots, slotCount, end: nil) : builder.zones
            sections.append(BlockIntegers.encode(repeated?.starts ?? zones))
            let blob = BlobSection(blob: builder.blob, file: spillFile, selection: repeated?.firstOccurrences)
            columns.append((tag, sections, blob))
            directory.write(builder.key)
            directory.write((repeated == nil ? builder.kind : .repeatedString).rawValue)
            directory.write(isDense)
            directory.write(UInt32(isDense ? slotCount : builder.numbers.count))
            directory.write(UInt32(repeated?.firstOccurrences.count ?? 0))
        }
        assembler.add(ColumnSet.directoryTag, directory.bytes)
        for (firstTag, sections, blob) in columns {
            for (tag, bytes) in zip(firstTag..., sections) { assembler.add(tag, bytes) }
            try assembler.add(firstTag + UInt32(sections.count), blob: blob, allowsFormat3: allowsFormat3)
        }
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
