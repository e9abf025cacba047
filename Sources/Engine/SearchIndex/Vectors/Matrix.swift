internal import CDistance

/// Vectors side by side, as floats or as codes.
struct Matrix {
    private static let kernels = martlet_distance_kernels(2)

    private let start: UnsafeRawPointer
    private let stride: Int
    private let kernel: martlet_distances

    init(_ section: any Section, stride: Int, areCodes: Bool) {
        guard let start = section.bytes.baseAddress else { preconditionFailure("every section has an address") }
        (self.start, self.stride, kernel) = (start, stride, areCodes ? Self.kernels.codes : Self.kernels.floats)
    }

    subscript(ordinal: UInt32) -> UnsafeRawPointer { start + Int(ordinal) &* stride }

    func bytes(of ordinal: UInt32) -> UnsafeRawBufferPointer { .init(start: self[ordinal], count: stride) }

    /// Squared distances: integers for codes, bit patterns for floats.
    @inline(__always)
    func distances(
        _ query: UnsafeRawPointer, _ ordinals: UnsafePointer<UInt32>, count: Int,
        into results: UnsafeMutablePointer<UInt32>
    ) {
        kernel(query, start, stride, ordinals, count, results)
    }

    @inline(__always)
    func distance(_ query: UnsafeRawPointer, _ ordinal: UInt32) -> UInt32 {
        var (ordinal, result) = (ordinal, UInt32(0))
        distances(query, &ordinal, count: 1, into: &result)
        return result
    }
}

/// A vector and its distance, in one word that sorts by the distance.
typealias Neighbour = UInt64

extension Neighbour {
    init(_ ordinal: UInt32, distance: UInt32) { self = UInt64(distance) << 32 | UInt64(ordinal) }

    var ordinal: UInt32 { UInt32(truncatingIfNeeded: self) }
    var distance: UInt32 { UInt32(truncatingIfNeeded: self >> 32) }
}
