internal import CHeader
internal import GraphModel

/// Makes the values that C reads, and owns their memory. Nothing in it moves.
final class CValueArena {
    private static let blockByteCountMaximum: Int = 1 << 20

    private var blocks: [UnsafeMutableRawBufferPointer] = []
    /// Of the last block.
    private var usedByteCount: Int = 0

    deinit { for block in blocks { block.deallocate() } }

    /// Room for values, all of which the caller must set.
    func items(count: Int) -> UnsafeMutablePointer<martlet_value> {
        allocate(count * MemoryLayout<martlet_value>.stride).bindMemory(to: martlet_value.self, capacity: count)
    }

    func pointer(to datum: Datum) -> UnsafePointer<martlet_value> {
        let place = items(count: 1)
        place.initialize(to: value(datum))
        return UnsafePointer(place)
    }

    func value(_ datum: Datum) -> martlet_value {
        switch datum {
        case .null: return martlet_value()
        case .boolean(let flag): return martlet_value(MARTLET_BOOLEAN, word: flag ? 1 : 0)
        case .integer(let number): return martlet_value(MARTLET_INTEGER, word: number)
        case .float(let number): return martlet_value(MARTLET_FLOAT, word: Int64(bitPattern: number.bitPattern))
        case .string(let string): return value(string.text)
        case .bytes(let data): return data.bytes.withUnsafeBytes { copy($0, as: MARTLET_BYTES) }
        case .list(let elements): return container(MARTLET_LIST, elements)
        case .record(let type, let fields): return container(Int(type.rawValue), fields)
        case .map(let entries):
            let items = items(count: 2 * entries.count)
            for (index, entry) in entries.enumerated() {
                items[2 * index] = value(entry.key)
                items[2 * index + 1] = value(entry.value)
            }
            return martlet_value(MARTLET_MAP, count: entries.count, at: items)
        }
    }

    private func value(_ text: String) -> martlet_value {
        var text = text
        return text.withUTF8 { copy(UnsafeRawBufferPointer($0), as: MARTLET_STRING) }
    }

    private func container(_ type: Int, _ elements: [Datum]) -> martlet_value {
        let items = items(count: elements.count)
        for (index, element) in elements.enumerated() { items[index] = value(element) }
        return martlet_value(type, count: elements.count, at: items)
    }

    private func copy(_ bytes: UnsafeRawBufferPointer, as type: Int) -> martlet_value {
        let place = allocate(bytes.count)
        if let source = bytes.baseAddress { place.copyMemory(from: source, byteCount: bytes.count) }
        return martlet_value(type, count: bytes.count, at: place)
    }

    private func allocate(_ byteCount: Int) -> UnsafeMutableRawPointer {
        let alignment = MemoryLayout<martlet_value>.alignment
        let padded = (byteCount + alignment - 1) & -alignment
        if let block = blocks.last, let start = block.baseAddress, usedByteCount + padded <= block.count {
            defer { usedByteCount += padded }
            return start + usedByteCount
        }
        let doubled = min(2 * (blocks.last?.count ?? 128), Self.blockByteCountMaximum)
        let capacity = max(padded, doubled)
        let start = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: alignment)
        blocks.append(UnsafeMutableRawBufferPointer(start: start, count: capacity))
        usedByteCount = padded
        return start
    }
}

extension martlet_value {
    /// - Parameter word: the bits of an integer or a float.
    init(_ type: Int, word: Int64) {
        self.init()
        self.type = UInt32(type)
        integer = word
    }

    init(_ type: Int, count: Int, at place: UnsafeRawPointer) {
        self.init()
        self.type = UInt32(type)
        self.count = count
        bytes = place.assumingMemoryBound(to: CChar.self)
    }
}
