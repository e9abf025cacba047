internal import CDistance

/// The documents that have terms in a field, and the number of those terms.
struct FieldStatistics: Sendable {
    var documentCount = 0
    var termCount = 0

    var averageLength: Float { documentCount == 0 ? 1 : Float(Double(termCount) / Double(documentCount)) }

    mutating func add(length: UInt32, times: Int = 1) {
        if length > 0 { (documentCount, termCount) = (documentCount + times, termCount + Int(length) * times) }
    }

    func inverseFrequency(_ count: Int) -> Float {
        Float(log(1 + (Double(documentCount - count) + 0.5) / (Double(count) + 0.5)))
    }
}

/// Okapi BM25 as Lucene has it: k1 = 1.2, b = 0.75, and lengths rounded to a byte.
struct BM25 {
    /// The boost times the inverse document frequency.
    let weight: Float
    let averageLength: Float
    private let slope: Float

    init(weight: Float, averageLength: Float) {
        (self.weight, self.averageLength, slope) = (weight, averageLength, 0.9 / averageLength)
    }

    /// Lengths up to 40 are exact. Of the excess over 24, four significant bits are kept.
    static func norm(length: UInt32) -> UInt8 {
        if length < 40 { return UInt8(length) }
        let shift = UInt32(28 - (length - 24).leadingZeroBitCount)
        return UInt8(clamping: 24 + 8 * shift + (length - 24) >> shift)
    }

    /// The frequency at which a document gets half of the weight.
    @inline(__always)
    func saturation(_ norm: UInt8) -> Float {
        let length = norm < 40 ? Int(norm) : 24 &+ (Int(norm) & 7 | 8) &<< (Int(norm) >> 3 &- 4)
        return 0.3 + slope * Float(length)
    }

    @inline(__always)
    func score(frequency: Float, norm: UInt8) -> Float { weight * frequency / (frequency + saturation(norm)) }
}
