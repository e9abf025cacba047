/// How alike two lists of numbers are.
package enum ListSimilarity {
    package typealias Numbers = UnsafeBufferPointer<Double>

    private typealias Lanes = SIMD8<Double>

    // MARK: Vectors of the same length

    /// From -1 to 1; not a number for a vector of zeros.
    package static func cosine(_ left: Numbers, _ right: Numbers) -> Double {
        cosine(left, Scale(of: left, isCentred: false), right, Scale(of: right, isCentred: false))
    }

    /// From -1 to 1; not a number for a constant vector.
    package static func pearson(_ left: Numbers, _ right: Numbers) -> Double {
        cosine(left, Scale(of: left, isCentred: true), right, Scale(of: right, isCentred: true))
    }

    package static func distance(_ left: Numbers, _ right: Numbers) -> Double {
        sum(left, right, lanes: { ($0 - $1) * ($0 - $1) }, single: { ($0 - $1) * ($0 - $1) }).squareRoot()
    }

    /// What is taken from each element of a vector, and its length afterwards.
    struct Scale: Sendable, BitwiseCopyable {
        let centre: Double
        let length: Double

        init(of numbers: Numbers, isCentred: Bool) {
            centre = isCentred ? numbers.reduce(0, +) / Double(numbers.count) : 0
            length = product(numbers, centre, numbers, centre).squareRoot()
        }
    }

    static func cosine(_ left: Numbers, _ leftScale: Scale, _ right: Numbers, _ rightScale: Scale) -> Double {
        let cosine = product(left, leftScale.centre, right, rightScale.centre) / (leftScale.length * rightScale.length)
        // Rounding may pass the ends.
        return abs(cosine) > 1 ? (cosine > 0 ? 1 : -1) : cosine
    }

    private static func product(_ left: Numbers, _ leftCentre: Double, _ right: Numbers, _ rightCentre: Double)
        -> Double
    {
        if leftCentre == 0, rightCentre == 0 { return sum(left, right, lanes: *, single: *) }
        return sum(
            left, right, lanes: { ($0 - leftCentre) * ($1 - rightCentre) },
            single: { ($0 - leftCentre) * ($1 - rightCentre) })
    }

    @inline(__always)
    private static func sum(
        _ left: Numbers, _ right: Numbers, lanes: (Lanes, Lanes) -> Lanes, single: (Double, Double) -> Double
    ) -> Double {
        precondition(left.count == right.count)
        let wholeCount = left.count - left.count % Lanes.scalarCount
        var sums = Lanes.zero
        for block in 0..<wholeCount / Lanes.scalarCount {
            let offset = block &* MemoryLayout<Lanes>.size
            sums += lanes(
                UnsafeRawBufferPointer(left).loadUnaligned(fromByteOffset: offset, as: Lanes.self),
                UnsafeRawBufferPointer(right).loadUnaligned(fromByteOffset: offset, as: Lanes.self))
        }
        return (wholeCount..<left.count).reduce(sums.sum()) { $0 + single(left[$1], right[$1]) }
    }

    // MARK: Sorted lists, in which an element counts as often as it occurs

    /// 0 for two empty lists.
    package static func jaccard<Element: Comparable>(
        _ left: UnsafeBufferPointer<Element>, _ right: UnsafeBufferPointer<Element>
    ) -> Double {
        let shared = sharedCount(left, right)
        return Double(shared) / Double(max(1, left.count + right.count - shared))
    }

    /// 0 if a list is empty.
    package static func overlap<Element: Comparable>(
        _ left: UnsafeBufferPointer<Element>, _ right: UnsafeBufferPointer<Element>
    ) -> Double {
        Double(sharedCount(left, right)) / Double(max(1, min(left.count, right.count)))
    }

    private static func sharedCount<Element: Comparable>(
        _ left: UnsafeBufferPointer<Element>, _ right: UnsafeBufferPointer<Element>
    ) -> Int {
        var count = 0
        var place = 0
        for element in left {
            while place < right.count, right[place] < element { place += 1 }
            guard place < right.count, right[place] == element else { continue }
            count += 1
            place += 1
        }
        return count
    }
}
