internal import GraphModel
internal import ProcedureAPI

/// The aggregates of `apoc.agg.*` over numbers. APOC estimates percentiles by a histogram; these are exact.
enum NumberAggregates {
    private static let percentiles = Parameter.list(
        "percentiles", .list([0.5, 0.75, 0.9, 0.95, 0.99].map(Value.float)))

    static let all: [UserAggregate] = [
        UserAggregate("apoc.agg.product", [.any("value")], .any, "The product of the numbers; 0.0 if there are none.") {
            _, rows throws(GraphError) in try product(of: numbers(rows), rows.constants)
        },
        UserAggregate("apoc.agg.median", [.any("value")], .any, "The median of the values that are numbers.") {
            _, rows in
            let sorted = rows.values.compactMap(\.asDouble).sorted()
            if sorted.isEmpty { return .null }
            let lower = sorted[(sorted.count - 1) / 2]
            let upper = sorted[sorted.count / 2]
            return .float(lower == upper ? lower : (lower + upper) / 2)
        },
        UserAggregate(
            "apoc.agg.percentiles", [.any("value"), percentiles], .list,
            "The number at each of some percentiles from 0 to 1."
        ) { _, rows throws(GraphError) in
            let sorted = try numbers(rows).sorted(by: Value.ascending)
            return .list(try shares(rows.constants).map { percentile($0, of: sorted) })
        },
        UserAggregate(
            "apoc.agg.statistics", [.any("value"), percentiles], .map,
            "A map of `min`, `minNonZero`, `max`, the count as `total`, `mean`, `stdev` and percentiles."
        ) { _, rows throws(GraphError) in
            try statistics(of: numbers(rows).sorted(by: Value.ascending), shares(rows.constants))
        },
    ]

    private static func numbers(_ rows: UserAggregate.Rows) throws(GraphError) -> [Value] {
        let values = rows.values
        if let other = values.first(where: { $0.asDouble == nil }) { throw rows.constants.wrong(0, "numbers", other) }
        return values
    }

    private static func shares(_ arguments: Arguments) throws(GraphError) -> [Double] {
        let shares = try arguments.numbers(1)
        if let wrong = shares.first(where: { !(0...1).contains($0) }) {
            throw arguments.invalid("a percentile lies between 0 and 1, \(wrong) does not")
        }
        return shares
    }

    private static func product(of numbers: [Value], _ arguments: Arguments) throws(GraphError) -> Value {
        if numbers.isEmpty { return .float(0) }
        var ofIntegers: Int64 = 1
        var ofFloats: Double?
        for number in numbers {
            guard case .integer(let factor) = number else {
                ofFloats = (ofFloats ?? 1) * (number.asDouble ?? 1)
                continue
            }
            let (product, overflows) = ofIntegers.multipliedReportingOverflow(by: factor)
            if overflows { throw arguments.invalid("the product is too large for an integer: use toFloat()") }
            ofIntegers = product
        }
        return ofFloats.map { .float($0 * Double(ofIntegers)) } ?? .integer(ofIntegers)
    }

    /// By the nearest rank.
    private static func percentile(_ share: Double, of sorted: [Value]) -> Value {
        let rank = Int((share * Double(sorted.count)).rounded(.up))
        return sorted.isEmpty ? .null : sorted[max(rank, 1) - 1]
    }

    private static func statistics(of sorted: [Value], _ shares: [Double]) -> Value {
        let floats = sorted.compactMap(\.asDouble)
        let divisor = Double(max(floats.count, 1))
        let mean = floats.reduce(0, +) / divisor
        let variance = floats.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / divisor
        var entries: [MapEntry] = [
            ("min", sorted.first ?? .null), ("minNonZero", floats.first { $0 != 0 }.map(Value.float) ?? .null),
            ("max", sorted.last ?? .null), ("total", .count(sorted.count)), ("mean", .float(mean)),
            ("stdev", .float(variance.squareRoot())),
        ]
        for share in shares where !sorted.isEmpty {
            entries.append((Value.float(share).scalarText, percentile(share, of: sorted)))
        }
        return .merged(entries)
    }
}
