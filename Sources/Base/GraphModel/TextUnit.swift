/// The unit in which positions and lengths of text are counted, and by which text is ordered. Each Cypher dialect has
/// its own.
public enum TextUnit: Sendable {
    /// Unicode code points, as in openCypher.
    case codePoint
    /// UTF-16 units, as in Java and in Cypher 1.8. A character from U+10000 on takes two.
    case utf16

    /// Orders two texts by their units: -1, 0 or 1.
    ///
    /// The two orders differ in one place. By code points the characters U+E000…U+FFFF come before those from U+10000
    /// on; by UTF-16 units they come after them.
    package func order(_ a: String, _ b: String) -> Int {
        switch self {
        case .codePoint: codePointOrder(a, b)
        case .utf16: codeUnitOrder(a, b)
        }
    }
}

extension UnsafeRawBufferPointer {
    /// The number of code points in UTF-8: all bytes but those that begin with the bits 10.
    @inlinable @inline(__always)
    package var codePointCount: Int {
        /// Among the eight bytes from `offset` on, without the first `skipped` ones.
        func continuationCount(at offset: Int, skipped: Int) -> Int {
            let word = loadUnaligned(fromByteOffset: offset, as: UInt64.self).littleEndian &>> (8 &* skipped)
            let ones: UInt64 = 0x0101_0101_0101_0101
            return Int(truncatingIfNeeded: (((word >> 7) & ~(word >> 6) & ones) &* ones) >> 56)
        }
        guard count >= 8 else { return reduce(0) { $0 &+ (UTF8.isContinuation($1) ? 0 : 1) } }
        var (result, offset) = (count, 0)
        while offset &+ 8 < count {
            result &-= continuationCount(at: offset, skipped: 0)
            offset &+= 8
        }
        return result &- continuationCount(at: count &- 8, skipped: offset &+ 8 &- count)
    }
}

extension String {
    /// The length of the text in this unit. O(1) for ASCII.
    package func count(by unit: TextUnit) -> Int {
        let unitCount = utf16.count
        // A text with as many bytes as UTF-16 units is ASCII.
        if unit == .utf16 || unitCount == utf8.count { return unitCount }
        var text = self
        return text.withUTF8 { UnsafeRawBufferPointer($0).codePointCount }
    }

    /// The part of the text that begins after `start` units and is `length` units long, or shorter where the text ends.
    /// Neither number may be negative.
    ///
    /// No character is ever cut in two: a position between the two UTF-16 units of a character stands for the place
    /// before that character. So consecutive parts put together always give the whole text.
    package func part(from start: Int, length: Int, by unit: TextUnit) -> String {
        let byteCount = utf8.count
        if start == 0, length >= byteCount { return self }
        let range: Range<Int>
        if byteCount == utf16.count {
            let from = min(start, byteCount)
            range = from..<from + min(length, byteCount - from)
        } else {
            var text = self
            range = text.withUTF8 { bytes in
                var place = TextPlace()
                place.move(to: start, in: bytes, by: unit)
                let from = place.byteOffset
                place.move(to: addSaturating(start, length), in: bytes, by: unit)
                return from..<place.byteOffset
            }
        }
        let first = utf8.index(utf8.startIndex, offsetBy: range.lowerBound)
        return String(self[first..<utf8.index(first, offsetBy: range.count)])
    }
}

/// A place between two characters of a text, counted in bytes and in units.
private struct TextPlace {
    private(set) var byteOffset = 0
    /// The number of units before this place.
    private var unitCount = 0

    /// Moves forward to a position in units. If the position lies inside a character, the place before that character
    /// is taken.
    mutating func move(to position: Int, in bytes: UnsafeBufferPointer<UInt8>, by unit: TextUnit) {
        while unitCount < position, byteOffset < bytes.count {
            let lead = bytes[byteOffset]
            let size = lead < 0x80 ? 1 : lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4
            let units = size == 4 && unit == .utf16 ? 2 : 1
            if unitCount + units > position { return }
            unitCount += units
            byteOffset += size
        }
    }
}
