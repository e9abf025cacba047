package import GraphModel

/// A test on the encoded keys of an index. It runs once for each distinct key, and reads no entity.
enum KeyFilter: Sendable {
    /// The key has these bytes behind its tag.
    case contains([UInt8])
    /// The second coordinate of a point is in this range.
    case y(ClosedRange<UInt64>)

    /// Behind the tag, the coordinate system and x.
    private static let offsetOfY = 13

    func accepts(_ key: UnsafeRawBufferPointer) -> Bool {
        switch self {
        case .contains(let part):
            guard let first = part.first, let last = part.last else { return true }
            return stride(from: 1, through: key.count - part.count, by: 1).contains { start in
                key[start] == first && key[start + part.count - 1] == last && key[start...].starts(with: part)
            }
        case .y(let range):
            return key.count >= Self.offsetOfY + 8
                && range.contains(UInt64(bigEndian: key.loadUnaligned(fromByteOffset: Self.offsetOfY, as: UInt64.self)))
        }
    }
}

extension IndexRange {
    /// The strings that contain a text, or end with it, in an index of one property.
    package static func containing(_ text: String, atEnd: Bool) -> IndexRange {
        var (range, part) = (prefix(""), [UInt8]())
        IndexKey.append(textPrefix: text, to: &part)
        // The byte 0 occurs only at the end of a string's key.
        range.filter = .contains(part.dropFirst() + (atEnd ? [0] : []))
        return range
    }

    /// The points in a rectangle, with its edges, in an index of one property. A scan reads the strip between its x coordinates.
    package static func points(_ system: PointValue.System, from low: SIMD2<Double>, to high: SIMD2<Double>)
        -> IndexRange
    {
        guard low.x <= high.x, low.y <= high.y else { return .empty }
        func key(_ x: UInt64) -> [UInt8] {
            var key = [IndexKey.Tag.point]
            IndexKey.append(raw: system.rawValue, to: &key)
            IndexKey.append(raw: x, to: &key)
            return key
        }
        return IndexRange(
            lower: key(IndexKey.ordered(low.x)), upper: key(IndexKey.ordered(high.x) + 1),
            filter: .y(IndexKey.ordered(low.y)...IndexKey.ordered(high.y)))
    }
}
