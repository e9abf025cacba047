internal import Synchronization

/// The type of the coordinates of a VECTOR. The raw values are PackStream's markers, and are stored.
package enum CoordinateType: UInt8, CaseIterable, Sendable {
    case integer8 = 0xC8
    case integer16, integer32, integer64
    case float32 = 0xC6
    case float64 = 0xC1

    package init?(name: String) {
        let synonyms = [
            "INT": "INTEGER", "INT64": "INTEGER", "INTEGER64": "INTEGER", "FLOAT64": "FLOAT", "INT8": "INTEGER8",
            "INT16": "INTEGER16", "INT32": "INTEGER32",
        ]
        guard let type = Self.allCases.first(where: { $0.name == synonyms[name.uppercased()] ?? name.uppercased() })
        else { return nil }
        self = type
    }

    package var name: String { (isFloat ? "FLOAT" : "INTEGER") + (byteCount == 8 ? "" : String(8 * byteCount)) }

    private var isFloat: Bool { self == .float32 || self == .float64 }
    package var byteCount: Int { self == .float32 ? 4 : self == .float64 ? 8 : 1 << Int(rawValue & 3) }

    /// The number as this type holds it; nil when it is out of range or not finite.
    package func coordinate(_ value: Value) -> Value? {
        guard let number = value.asDouble.map({ self == .float32 ? Double(Float($0)) : $0 }), number.isFinite else {
            return nil
        }
        if isFloat { return .float(number) }
        let whole: Int64? =
            if case .integer(let exact) = value { exact } else { Int64(exactly: number.rounded(.towardZero)) }
        return whole.flatMap { signExtended($0) == $0 ? .integer($0) : nil }
    }

    private func signExtended(_ bits: Int64) -> Int64 { (bits << (64 - 8 * byteCount)) >> (64 - 8 * byteCount) }

    /// Big-endian coordinates, one after the other.
    package func pack(_ coordinates: [Value]) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(coordinates.count * byteCount)
        for coordinate in coordinates {
            let bits: UInt64 =
                switch coordinate {
                case .float(let number): self == .float32 ? UInt64(Float(number).bitPattern) : number.bitPattern
                case .integer(let number): UInt64(bitPattern: number)
                default: preconditionFailure("a vector has only numbers")
                }
            for byte in (0..<byteCount).reversed() { bytes.append(UInt8(truncatingIfNeeded: bits &>> (8 * byte))) }
        }
        return bytes
    }

    /// nil unless the bytes are 1 to 4,096 finite coordinates.
    package func unpack(_ bytes: [UInt8]) -> Value? {
        let size = byteCount
        guard bytes.count % size == 0, VectorOptions.dimensionCounts.contains(bytes.count / size) else { return nil }
        let coordinates = (0..<bytes.count / size).map { index -> Value in
            let bits = (0..<size).reduce(UInt64(0)) { $0 << 8 | UInt64(bytes[index * size + $1]) }
            return self == .float32
                ? .float(Double(Float(bitPattern: UInt32(bits))))
                : isFloat ? .float(Double(bitPattern: bits)) : .integer(signExtended(Int64(bitPattern: bits)))
        }
        return coordinates.allSatisfy { $0.asDouble?.isFinite ?? false }
            ? .list(ListValue(coordinates, coordinateType: self)) : nil
    }
}

extension ListValue {
    private static let setsVectorsApart: Atomic<Bool> = Atomic(false)

    /// From now on, in the whole process, a VECTOR is no list: it equals only vectors of its own type, and is one element.
    package static func setVectorsApart() { setsVectorsApart.store(true, ordering: .relaxed) }

    /// The type of a VECTOR that counts as no list; nil for lists.
    @inline(__always)
    package var typeApart: CoordinateType? {
        coordinateType != nil && Self.setsVectorsApart.load(ordering: .relaxed) ? coordinateType : nil
    }
}

extension Value {
    /// nil unless it is a VECTOR.
    package var coordinateType: CoordinateType? { if case .list(let list) = self { list.coordinateType } else { nil } }
}
