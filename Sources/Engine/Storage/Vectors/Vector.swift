package import GraphModel

/// Values of one kind for many rows, without a `Value` for any of them. Some may be null.
///
/// A text is the address and the length of its UTF-8 bytes. These lie in a segment, in an overlay or in the vector itself. So
/// texts are valid while the transaction is open, and until the vector gets other values.
@usableFromInline package final class Vector {
    package enum Kind: Sendable {
        /// All rows are null.
        case null
        case boolean, integer, float, text
        /// Integers and floats. All are kept as floats, which are exact. The length is 1 for an integer and 0 for a float.
        case mixed
    }

    /// The memory of a vector. Loops work on this: it needs no reference counting and no checks.
    @usableFromInline package struct Cells {
        // Safety: each pointer has room for `count` elements until the vector begins anew.
        @usableFromInline package let count: Int
        /// An integer, 0 or 1, the bits of a float, or the address of a text. 0 for null.
        @usableFromInline package let words: UnsafeMutablePointer<Int64>
        /// For texts and mixed numbers only. 0 for null.
        @usableFromInline package let lengths: UnsafeMutablePointer<Int>
        @usableFromInline package let isNull: UnsafeMutablePointer<Bool>

        @inlinable init(
            count: Int, words: UnsafeMutablePointer<Int64>, lengths: UnsafeMutablePointer<Int>,
            isNull: UnsafeMutablePointer<Bool>
        ) {
            (self.count, self.words, self.lengths, self.isNull) = (count, words, lengths, isNull)
        }

        @inlinable package var rows: Range<Int> { Range(uncheckedBounds: (0, count)) }

        @inlinable package func part(_ rows: Range<Int>) -> Cells {
            let first = rows.lowerBound
            return Cells(count: rows.count, words: words + first, lengths: lengths + first, isNull: isNull + first)
        }

        @inlinable package func float(_ row: Int) -> Double { Double(bitPattern: UInt64(bitPattern: words[row])) }

        @inlinable package func text(_ row: Int) -> UnsafeRawBufferPointer {
            UnsafeRawBufferPointer(start: UnsafeRawPointer(bitPattern: Int(words[row])), count: lengths[row])
        }

        @inlinable package func set(_ row: Int, _ float: Double) { words[row] = Int64(bitPattern: float.bitPattern) }

        @inlinable package func set(_ row: Int, _ text: UnsafeRawBufferPointer) {
            words[row] = Int64(Int(bitPattern: text.baseAddress))
            lengths[row] = text.count
        }
    }

    package var kind = Kind.null
    /// False only when no row is null.
    package var hasNulls = false
    package private(set) var cells = Vector.allocate(0)
    package private(set) var capacity = 0
    /// Memory for texts that lie in no segment, and what is left of its last block.
    private var blocks: [UnsafeMutableRawBufferPointer] = []
    private var room = UnsafeMutableRawBufferPointer(start: nil, count: 0)

    package init() {}

    deinit {
        deallocate()
        for block in blocks { block.deallocate() }
    }

    private static func allocate(_ count: Int) -> Cells {
        Cells(
            count: count, words: .allocate(capacity: count), lengths: .allocate(capacity: count),
            isNull: .allocate(capacity: count))
    }

    private func deallocate() {
        cells.words.deallocate()
        cells.lengths.deallocate()
        cells.isNull.deallocate()
    }

    /// Forgets all values. The caller must give one to each row.
    package func begin(_ kind: Kind, count: Int) {
        if count > capacity {
            deallocate()
            capacity = count + count / 2
            cells = Self.allocate(capacity)
        }
        cells = Cells(count: count, words: cells.words, lengths: cells.lengths, isNull: cells.isNull)
        cells.isNull.initialize(repeating: false, count: count)
        self.kind = kind
        hasNulls = false
        while let block = blocks.popLast() { block.deallocate() }
        room = UnsafeMutableRawBufferPointer(start: nil, count: 0)
    }

    package func setNull(_ row: Int) {
        (cells.words[row], cells.lengths[row], cells.isNull[row]) = (0, 0, true)
        hasNulls = true
    }

    func setNull(_ rows: Range<Int>) {
        if rows.isEmpty { return }
        let part = cells.part(rows)
        part.words.update(repeating: 0, count: part.count)
        part.lengths.update(repeating: 0, count: part.count)
        part.isNull.update(repeating: true, count: part.count)
        hasNulls = true
    }

    /// Whether values of a kind fit those that are here. The first kind that is not null decides.
    package func accepts(_ other: Kind) -> Bool {
        if kind == .null { kind = other }
        return kind == other || other == .null
    }

    /// A longer text is not worth a copy.
    private static let copiedByteCountMaximum = 4096

    /// Returns false when the value does not fit the vector.
    package func set(_ row: Int, _ value: Value) -> Bool {
        cells.isNull[row] = false
        switch value {
        case .null: setNull(row)
        case .boolean(let flag) where accepts(.boolean): cells.words[row] = flag ? 1 : 0
        case .integer(let integer) where accepts(.integer): cells.words[row] = integer
        case .float(let float) where accepts(.float): cells.set(row, float)
        case .string(let string) where string.text.utf8.count <= Self.copiedByteCountMaximum && accepts(.text):
            var text = string.text
            text.withUTF8 { makeText(row, byteCount: $0.count).copyMemory(from: UnsafeRawBufferPointer($0)) }
        default: return false
        }
        return true
    }

    /// The same for a property of an overlay. A text is not copied.
    @inline(__always)
    func set(_ row: Int, _ property: PackedProperty) -> Bool {
        cells.isNull[row] = false
        switch property.content {
        case .null: setNull(row)
        case .boolean(let flag) where accepts(.boolean): cells.words[row] = flag ? 1 : 0
        case .integer(let integer) where accepts(.integer): cells.words[row] = integer
        case .float(let float) where accepts(.float): cells.set(row, float)
        case .text(let text) where accepts(.text): cells.set(row, text)
        default: return false
        }
        return true
    }

    /// Takes all these values. Returns false when they do not fit one vector.
    package func assign(_ values: ContiguousArray<Value>) -> Bool {
        begin(.null, count: values.count)
        let words = cells.words
        var row = 0
        while row < values.count {
            guard set(row, values[row]) else { return false }
            row += 1
            if kind == .integer {
                while row < values.count, case .integer(let integer) = values[row] {
                    (words[row], row) = (integer, row + 1)
                }
            } else if kind == .float {
                while row < values.count, case .float(let float) = values[row] {
                    (words[row], row) = (Int64(bitPattern: float.bitPattern), row + 1)
                }
            }
        }
        return true
    }

    /// Gives a row a text, whose bytes the caller must write.
    package func makeText(_ row: Int, byteCount: Int) -> UnsafeMutableRawBufferPointer {
        if room.count < byteCount {
            room = .allocate(byteCount: max(byteCount, blocks.isEmpty ? 512 : 16 << 10), alignment: 1)
            blocks.append(room)
        }
        let bytes = UnsafeMutableRawBufferPointer(rebasing: room[..<byteCount])
        room = UnsafeMutableRawBufferPointer(rebasing: room[byteCount...])
        cells.set(row, UnsafeRawBufferPointer(bytes))
        return bytes
    }

    package func value(_ row: Int) -> Value { cells.value(row, kind) }
}

extension Vector.Cells {
    /// - Parameter kind: that of the vector.
    @inline(__always)
    package func value(_ row: Int, _ kind: Vector.Kind) -> Value {
        if isNull[row] { return .null }
        switch kind {
        case .null: return .null
        case .boolean: return .boolean(words[row] != 0)
        case .integer: return .integer(words[row])
        case .float: return .float(float(row))
        case .mixed: return lengths[row] == 1 ? .integer(Int64(float(row))) : .float(float(row))
        case .text: return .string(String(decoding: text(row), as: UTF8.self))
        }
    }
}
