internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// The extremes, the mean and percentiles of some numbers, as a map. They are exact, and a percentile has the nearest rank.
enum Distribution {
    case scores, sizes, degrees, similarities

    /// In thousandths.
    private var ranks: [Int] {
        switch self {
        case .scores, .degrees: [500, 750, 900, 950, 990, 999]
        case .sizes: [10, 50, 100, 250, 500, 750, 900, 950, 990, 999]
        case .similarities: [10, 50, 100, 250, 500, 750, 900, 950, 990, 1000]
        }
    }

    /// - Parameter numbers: are sorted in place. NaN is left out.
    func describe(_ numbers: Buffer<Double>) -> Value {
        var all = numbers.stretch(numbers.indices)
        let count = all.partition(by: \.isNaN)
        var sorted = numbers.stretch(0..<count)
        sorted.sort()
        func element(atRank rank: Int) -> Value {
            let number = count == 0 ? 0 : sorted[max(0, (count * rank + 500) / 1000 - 1)]
            return self == .sizes || self == .degrees ? .integer(Int64(number)) : .float(number)
        }
        let mean = sorted.reduce(0, +) / Double(max(1, count))
        var entries: [MapEntry] = [("min", element(atRank: 0)), ("max", element(atRank: 1000)), ("mean", .float(mean))]
        if self == .similarities {
            let squares = sorted.reduce(0) { $0 + ($1 - mean) * ($1 - mean) }
            entries.append(("stdDev", .float((squares / Double(max(1, count))).squareRoot())))
        }
        entries += ranks.map { ("p\($0.isMultiple(of: 10) ? $0 / 10 : $0)", element(atRank: $0)) }
        return .map(MapValue(entries))
    }
}
