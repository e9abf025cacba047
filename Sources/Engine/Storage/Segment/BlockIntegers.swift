internal import CWords

/// A list of unsigned integers that is stored in few bits, and of which each can be read on its own.
///
/// The integers are in blocks of 256. A block stores the distance of each value from the smallest one, in as many bits
/// as the largest distance needs (frame of reference; Goldstein, Ramakrishnan, Shaft 1998). When the values grow by
/// about one from place to place, it stores the distance from such a line instead. So a constant, and a sequence
/// without gaps, take no bits at all.
///
/// The layout of a section, little-endian:
/// - for each block: `UInt64` base, `UInt32` offset of its bits from the end of this directory, `UInt8` bits for each
///   value (0 to 56, or 64), `UInt8` slope (0 or 1), `UInt16` 0
/// - the bits of every block, the least significant first; each block begins with a new byte
/// - 8 zero bytes, so that every value can be loaded as 8 bytes
///
/// A list without values takes no bytes.
struct BlockIntegers {
    static let blockShift = 8
    static let blockLength = 1 << blockShift
    private static let entryByteCount = 16
    static let paddingByteCount = 8

    // Safety: the pointers lead into a mapped segment that the owner of this value keeps, and `isValid` has checked
    // every block.
    private let directory: UnsafeRawPointer
    private let bits: UnsafeRawPointer
    let byteCount: Int
    let count: Int

    private static func blockCount(_ count: Int) -> Int { (count + blockLength - 1) >> blockShift }

    /// An empty list.
    init() {
        guard let nowhere = UnsafeRawPointer(bitPattern: 8) else { preconditionFailure("8 is not the null address") }
        directory = nowhere
        bits = nowhere
        byteCount = 0
        count = 0
    }

    /// The list of `count` integers in a section. nil when the section is too short for that. Does not read the
    /// section.
    init?(_ bytes: UnsafeRawBufferPointer, count: Int) {
        let directoryByteCount = Self.blockCount(count) * Self.entryByteCount
        guard count >= 0, let base = bytes.baseAddress ?? UnsafeRawPointer(bitPattern: 8),
            count == 0 ? bytes.isEmpty : bytes.count >= directoryByteCount + Self.paddingByteCount
        else { return nil }
        directory = base
        bits = base + directoryByteCount
        byteCount = bytes.count - directoryByteCount
        self.count = count
    }

    /// Whether the bits of every block lie within the section.
    var isValid: Bool {
        for block in 0..<Self.blockCount(count) {
            let width = self.width(block)
            guard width <= 56 || width == 64, slope(block) <= 1 else { return false }
            let length = min(count - block << Self.blockShift, Self.blockLength)
            let end = offset(block) + (length * width + 7) / 8
            if end + Self.paddingByteCount > byteCount { return false }
        }
        return true
    }

    @inline(__always)
    private func base(_ block: Int) -> UInt64 {
        UInt64(littleEndian: directory.load(fromByteOffset: block * 16, as: UInt64.self))
    }
    @inline(__always)
    private func offset(_ block: Int) -> Int {
        Int(UInt32(littleEndian: directory.load(fromByteOffset: block * 16 + 8, as: UInt32.self)))
    }
    @inline(__always)
    private func width(_ block: Int) -> Int { Int(directory.load(fromByteOffset: block * 16 + 12, as: UInt8.self)) }
    @inline(__always)
    private func slope(_ block: Int) -> UInt64 {
        UInt64(directory.load(fromByteOffset: block * 16 + 13, as: UInt8.self))
    }

    @inline(__always)
    private static func load(_ bits: UnsafeRawPointer, _ place: Int, _ width: Int) -> UInt64 {
        let bit = place &* width
        let word = UInt64(littleEndian: bits.loadUnaligned(fromByteOffset: bit >> 3, as: UInt64.self))
        // A shift by 64 is one by 0, so the last term turns that mask from no bits to all.
        return word &>> (bit & 7) & ((1 &<< width) &- 1 &- UInt64(truncatingIfNeeded: width >> 6))
    }

    @inline(__always)
    subscript(index: Int) -> UInt64 {
        assert(index >= 0 && index < count)
        let block = index >> Self.blockShift
        let place = index & (Self.blockLength - 1)
        let start = base(block) &+ slope(block) &* UInt64(truncatingIfNeeded: place)
        return start &+ Self.load(bits + offset(block), place, width(block))
    }

    /// Where the directory describes the block of a value.
    @inline(__always)
    func addressOfBlock(of index: Int) -> UnsafeRawPointer {
        directory + (index >> Self.blockShift) &* Self.entryByteCount
    }

    /// Where the bits of a value begin.
    @inline(__always)
    func address(of index: Int) -> UnsafeRawPointer {
        let block = index >> Self.blockShift
        return bits + offset(block) + ((index & (Self.blockLength - 1)) &* width(block)) >> 3
    }

    /// The value that all in the block of an index have; nil when they differ.
    func onlyValue(ofBlockAt index: Int) -> UInt64? {
        let block = index >> Self.blockShift
        return width(block) == 0 && slope(block) == 0 ? base(block) : nil
    }

    /// A value and the one after it.
    @inline(__always)
    func pair(at index: Int) -> (UInt64, UInt64) {
        let block = index >> Self.blockShift
        let place = index & (Self.blockLength - 1)
        if place == Self.blockLength - 1 { return (self[index], self[index + 1]) }
        let (bits, width, slope) = (bits + offset(block), width(block), slope(block))
        let start = base(block) &+ slope &* UInt64(truncatingIfNeeded: place)
        return (start &+ Self.load(bits, place, width), start &+ slope &+ Self.load(bits, place &+ 1, width))
    }

    /// Writes a range of values to `target`, each plus `addend`.
    func read(_ range: Range<Int>, adding addend: UInt64, into target: UnsafeMutablePointer<Int64>) {
        precondition(range.lowerBound >= 0 && range.upperBound <= count)
        var index = range.lowerBound
        var output = target
        while index < range.upperBound {
            let block = index >> Self.blockShift
            let end = min(range.upperBound, (block + 1) << Self.blockShift)
            let (base, slope, width) = (base(block) &+ addend, slope(block), width(block))
            let bits = bits + offset(block)
            let place = index & (Self.blockLength - 1)
            let length = end - index
            let first = Int64(bitPattern: base &+ slope &* UInt64(truncatingIfNeeded: place))
            let step = Int64(truncatingIfNeeded: slope)
            switch width {
            case 0: martlet_count_up(first, step, length, output)
            case 64: martlet_unpack_whole(bits + place &* 8, first, step, length, output)
            default: martlet_unpack(bits, place, width, first, step, length, output)
            }
            output += length
            index = end
        }
    }

    /// Appends a range of values.
    func append(_ range: Range<Int>, to target: inout ContiguousArray<UInt64>) {
        target.append(count: range.count, asWords: { read(range, adding: 0, into: $0) })
    }

    /// The index of the first value in a range that is not below `value`; the range's end when there is none. The range
    /// must be in ascending order.
    func lowerBound(of value: UInt64, in range: Range<Int>) -> Int {
        var low = range.lowerBound
        var high = range.upperBound
        while low < high {
            let middle = (low + high) / 2
            if self[middle] < value { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// The index of a value in a range; nil when it is not there. The range must be in ascending order.
    func firstIndex(of value: UInt64, in range: Range<Int>) -> Int? {
        let index = lowerBound(of: value, in: range)
        return index < range.upperBound && self[index] == value ? index : nil
    }

    static func encode(_ values: some RandomAccessCollection<UInt64>) -> [UInt8] {
        values.withContiguousStorageIfAvailable { encode(contiguous: $0) }
            ?? Array(values).withUnsafeBufferPointer { encode(contiguous: $0) }
    }

    /// Encodes a part of a longer list. All directories, then all bits, and then the padding make its section.
    ///
    /// - Parameter earlier: the bytes that the bits of all earlier parts take. These must have whole blocks.
    static func encodePart(_ values: ArraySlice<UInt64>, afterByteCount earlier: Int) -> (
        directory: [UInt8], bits: [UInt8]
    ) {
        let section = values.withUnsafeBufferPointer { encode(contiguous: $0, firstOffset: earlier) }
        let directoryByteCount = blockCount(values.count) * entryByteCount
        return (Array(section[..<directoryByteCount]), Array(section[directoryByteCount...].dropLast(paddingByteCount)))
    }

    private static func encode(contiguous values: UnsafeBufferPointer<UInt64>, firstOffset: Int = 0) -> [UInt8] {
        if values.isEmpty { return [] }
        let blocks = stride(from: 0, to: values.count, by: blockLength).map { start in
            let part = UnsafeBufferPointer(rebasing: values[start...].prefix(blockLength))
            let shape = Shape(part)
            return (values: part, shape: shape, byteCount: (part.count * shape.width + 7) / 8)
        }
        let directoryByteCount = blocks.count * entryByteCount
        var result = [UInt8](
            repeating: 0, count: blocks.reduce(directoryByteCount + paddingByteCount) { $0 + $1.byteCount })
        result.withUnsafeMutableBytes { bytes in
            var offset = 0
            for (block, (values, shape, byteCount)) in blocks.enumerated() {
                bytes.storeBytes(of: shape.base.littleEndian, toByteOffset: block * 16, as: UInt64.self)
                bytes.storeBytes(
                    of: UInt32(firstOffset + offset).littleEndian, toByteOffset: block * 16 + 8, as: UInt32.self)
                bytes[block * 16 + 12] = UInt8(shape.width)
                bytes[block * 16 + 13] = UInt8(shape.slope)
                if shape.width > 0 {
                    pack(values, shape, into: .init(rebasing: bytes[(directoryByteCount + offset)...]))
                }
                offset += byteCount
            }
        }
        return result
    }

    /// The form in which a block is stored.
    private struct Shape {
        let base: UInt64
        let slope: UInt64
        let width: Int

        init(_ values: UnsafeBufferPointer<UInt64>) {
            guard let words = values.baseAddress else { preconditionFailure("a block has values") }
            let bounds = martlet_block_bounds(words, values.count)
            let (least, leastRest) = (bounds.least, bounds.least_rest)
            let flat = Self.bitCount(bounds.greatest - least)
            let (spread, overflow) = bounds.greatest_rest.subtractingReportingOverflow(leastRest)
            let climbing = overflow ? 64 : Self.bitCount(UInt64(spread))
            if climbing < flat {
                (base, slope, width) = (UInt64(bitPattern: leastRest), 1, climbing)
            } else {
                (base, slope, width) = (least, 0, flat)
            }
        }

        private static func bitCount(_ distance: UInt64) -> Int {
            let count = 64 - distance.leadingZeroBitCount
            return count > 56 ? 64 : count
        }
    }

    /// - Parameter bytes: eight more than the bits take.
    private static func pack(
        _ values: UnsafeBufferPointer<UInt64>, _ shape: Shape, into bytes: UnsafeMutableRawBufferPointer
    ) {
        var (word, start, bit) = (0 as UInt64, shape.base, 0)
        // Each value is stored as a whole word, together with the bits before it in its first byte.
        for value in values {
            word |= (value &- start) &<< (bit & 7)
            bytes.storeBytes(of: word.littleEndian, toByteOffset: bit >> 3, as: UInt64.self)
            word = shape.width == 64 ? 0 : word &>> ((bit & 7 &+ shape.width) & ~7)
            (bit, start) = (bit &+ shape.width, start &+ shape.slope)
        }
    }
}
