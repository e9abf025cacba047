internal import GraphModel

/// Collects vectors, in one part for each length.
final class VectorBuilder: PartBuilder {
    let options: VectorOptions
    private var groups: [Int: (ids: Buffer<UInt64>, floats: Buffer<Float>)] = [:]
    private var vector: [Float] = []
    private(set) var byteCount = 0

    init(_ options: VectorOptions) { self.options = options }

    func add(_ id: UInt64, _ values: [Value]) -> Bool {
        guard options.convert(values[0], into: &vector) == nil else { return false }
        let group = groups[vector.count] ?? (Buffer(), Buffer())
        groups[vector.count] = group
        group.ids.append(id)
        group.floats.append(contentsOf: vector)
        byteCount += 5 * vector.count + 9 * options.degree + 64
        return true
    }

    func finish() -> [SegmentPart] {
        let rest = [any Section](repeating: Buffer<UInt8>(), count: VectorPart.sectionCount - 2)
        return groups.sorted { $0.key < $1.key }.map { VectorPart([$1.ids, $1.floats] + rest) }
    }
}

/// Why a value is no vector of an index.
enum VectorFault {
    case noList, zero
    case length(Int)
    case coordinate(Int)
}

extension VectorOptions {
    /// For the cosine the result has length 1, so that Euclidean distances serve both functions.
    func convert(_ value: Value, into vector: inout [Float]) -> VectorFault? {
        guard case .list(let list) = value else { return .noList }
        let count = list.elements.count
        guard Self.dimensionCounts.contains(count), count == dimensionCount ?? count else { return .length(count) }
        if vector.count != count { vector = [Float](repeating: 0, count: count) }
        return list.elements.withUnsafeBufferPointer { elements in
            vector.withUnsafeMutableBufferPointer { vector in
                var sum = 0.0
                for index in 0..<count {
                    let number: Float =
                        switch elements[index] {
                        case .float(let number): Float(number)
                        case .integer(let number): Float(number)
                        default: .nan
                        }
                    guard number.isFinite else { return .coordinate(index) }
                    vector[index] = number
                    sum += Double(number) * Double(number)
                }
                guard similarity == .cosine else { return nil }
                guard sum > 0 else { return .zero }
                let scale = 1 / sum.squareRoot()
                for index in 0..<count { vector[index] = Float(Double(vector[index]) * scale) }
                return nil
            }
        }
    }
}
