internal import FileSystem
internal import GraphModel

/// Collects properties, in the order of slots, and writes them as a ``ColumnSet``.
///
/// It holds a word for each value, the bytes of strings and lists, and the columns that it has encoded. Each of these goes to a
/// temporary file beyond a fixed size, so its memory depends neither on the size of the values nor on their number. A caller
/// that adds key by key calls ``endColumns(slotCount:)`` in between. Then it does not depend on the number of keys either.
struct ColumnSetBuilder {
    /// How many bytes of strings and lists a builder holds by default.
    static let heldByteCountMaximum = 8 << 20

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
    /// It may hold twice as many bytes of words, so that the ranges of usual graphs need no file.
    private let heldWordCountMaximum: Int
    private var heldWordCount = 0
    private var encoded = EncodedColumns()
    private var columnCount = 0
    /// ``finish(into:)`` throws it, so that adding a value need not throw.
    private var spillFailure: FileError?

    /// - Parameters:
    ///   - expectedCount: how many slots there will probably be.
    ///   - target: the segment file that is being built. The temporary file is made beside it.
    init(expectedCount: Int, for target: SegmentTarget, heldByteCountMaximum: Int = Self.heldByteCountMaximum) {
        self.expectedCount = expectedCount
        self.heldByteCountMaximum = heldByteCountMaximum
        heldWordCountMaximum = heldByteCountMaximum / MemoryLayout<UInt64>.size * 2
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
        let byteCountBefore = builders[index].blob.tail.count
        let wordCountBefore = builders[index].numbers.count
        body(&builders[index])
        heldByteCount += builders[index].blob.tail.count - byteCountBefore
        heldWordCount += builders[index].numbers.count - wordCountBefore
        if heldByteCount > heldByteCountMaximum { spill(includingOpenColumns: true) }
        if heldWordCount > heldWordCountMaximum { spillWords() }
    }

    /// The memory is freed even where a write fails.
    @inline(never)
    private mutating func spill(includingOpenColumns: Bool) {
        heldByteCount = 0
        do throws(FileError) { try encoded.spill(to: &spillFile) } catch { spillFailure = error }
        for index in builders.indices where includingOpenColumns {
            do throws(FileError) { try builders[index].blob.spill(to: &spillFile) } catch { spillFailure = error }
        }
    }

    @inline(never)
    private mutating func spillWords() {
        heldWordCount = 0
        for index in builders.indices {
            do throws(FileError) { try builders[index].spillWords(to: &spillFile) } catch { spillFailure = error }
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
            if columnCount < 8 { builders[index].numbers.reserveCapacity(expectedCount) }
            columnCount += 1
        }
        expected = index + 1
        return index
    }

    /// Encodes the columns so far, and frees their memory. Only higher keys may follow.
    ///
    /// - Parameter slotCount: that of the file.
    mutating func endColumns(slotCount: Int) {
        let order = builders.indices.sorted {
            (builders[$0].key, builders[$0].kind.rawValue) < (builders[$1].key, builders[$1].kind.rawValue)
        }
        for index in order where spillFailure == nil {
            let empty = Column(key: builders[index].key, kind: builders[index].kind)
            var column = exchange(&builders[index], with: empty)
            do throws(FileError) {
                try column.restoreWords(from: spillFile)
                heldByteCount += try encoded.add(column, slotCount: slotCount, spillFile)
            } catch {
                spillFailure = error
            }
            if heldByteCount > heldByteCountMaximum { spill(includingOpenColumns: false) }
        }
        builders.removeAll(keepingCapacity: true)
        indexes.removeAll()
        expected = 0
        heldWordCount = 0
    }

    mutating func finish(into assembler: inout SegmentAssembler) throws(FileError) {
        endColumns(slotCount: assembler.slotCount)
        if let spillFailure { throw spillFailure }
        try encoded.finish(into: &assembler, spillFile, allowsFormat3: allowsFormat3)
    }
}
