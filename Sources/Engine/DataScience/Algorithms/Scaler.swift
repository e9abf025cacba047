internal import Glibc
internal import GraphAlgorithms
internal import GraphModel

/// The option `scaler`: what is done to scores afterwards.
struct Scaler {
    private enum Kind: String, CaseIterable {
        case none = "NONE"
        case minMax = "MINMAX"
        case max = "MAX"
        case mean = "MEAN"
        case center = "CENTER"
        case standardScore = "STDSCORE"
        case l1Norm = "L1NORM"
        case l2Norm = "L2NORM"
        case log = "LOG"
    }

    private let kind: Kind
    /// Is added before a logarithm.
    private var offset: Double = 0

    /// The option is a name, or a map with that as its `type`.
    init(_ options: Configuration) throws(GraphError) {
        guard let given = options.value("scaler"), case .map = given else {
            kind = try options.choice("scaler", Kind.none)
            return
        }
        let details = try Configuration(given)
        kind = try details.choice("type", Kind.none)
        if kind == .log { offset = try details.number("offset", 0) }
        try details.finish()
    }

    /// NaN is passed over, and stays. Where all would be divided by 0, all become 0.
    ///
    /// - Returns: the figures that it has gone by, under the names of GDS.
    @discardableResult
    func apply(to scores: Buffer<Double>) -> [(name: String, value: Double)] {
        guard kind != .none else { return [] }
        let known = scores.lazy.filter { !$0.isNaN }
        let least = known.min() ?? .nan
        let greatest = known.max() ?? .nan
        let count = Double(known.count)
        let mean = known.reduce(0, +) / count
        func length(around centre: Double) -> Double {
            known.reduce(0) { $0 + ($1 - centre) * ($1 - centre) }.squareRoot()
        }
        let (centre, divisor): (Double, Double) =
            switch kind {
            case .none, .log: (-offset, 1)
            case .minMax: (least, greatest - least)
            case .max: (0, max(abs(least), abs(greatest)))
            case .mean: (mean, greatest - least)
            case .center: (mean, 1)
            case .standardScore: (mean, length(around: mean) / count.squareRoot())
            case .l1Norm: (0, known.reduce(0) { $0 + abs($1) })
            case .l2Norm: (0, length(around: 0))
            }
        for node in scores.indices where !scores[node].isNaN {
            let scaled = divisor == 0 ? 0 : (scores[node] - centre) / divisor
            scores[node] = kind == .log ? log(scaled) : scaled
        }
        return switch kind {
        case .none, .log, .l1Norm, .l2Norm: []
        case .minMax: [("min", least), ("max", greatest)]
        case .max: [("absMax", divisor)]
        case .mean: [("min", least), ("max", greatest), ("avg", mean)]
        case .center: [("avg", mean)]
        case .standardScore: [("avg", mean), ("std", divisor)]
        }
    }
}
