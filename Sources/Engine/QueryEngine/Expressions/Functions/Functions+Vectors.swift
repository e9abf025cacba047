internal import GraphModel

// Cypher 25's VECTOR type.
extension Function {
    static let vectorTypeFunctions = [
        Function(
            "vector", .list, ["value": [.list, .string], "dimension": .integer, "coordinateType": .string], .list,
            "A VECTOR of FLOAT, FLOAT32, INTEGER, INTEGER32, INTEGER16 or INTEGER8.",
            .values { _, values throws(GraphError) in values.contains(where: \.isNull) ? .null : try makeVector(values)
            }),
        Function(
            "vector_dimension_count", .list, ["vector": .list], .integer, "The number of coordinates.",
            .one { _, vector throws(GraphError) in
                vector.isNull ? .null : .integer(Int64(try coordinates("vector_dimension_count", vector).count))
            }),
        Function(
            "vector_distance", .list, ["a": .list, "b": .list, "metric": .string], .float,
            "The distance by EUCLIDEAN, EUCLIDEAN_SQUARED, MANHATTAN, COSINE, DOT or HAMMING.",
            .values { _, values throws(GraphError) in
                let name = "vector_distance"
                return values.contains(where: \.isNull)
                    ? .null
                    : try vectorDistance(name, coordinates(name, values[0]), coordinates(name, values[1]), values[2])
            }),
        Function(
            "vector_norm", .list, ["vector": .list, "metric": .string], .float, "The distance from the origin.",
            .binary { vector, metric throws(GraphError) in
                let coordinates = try Self.coordinates("vector_norm", vector)
                return try vectorDistance("vector_norm", coordinates, coordinates.map { _ in .integer(0) }, metric)
            }),
    ]

    private static func coordinates(_ name: String, _ vector: Value) throws(GraphError) -> [Value] {
        guard case .list(let list) = vector else { throw wrong(name, "a vector or a list", vector) }
        return list.elements
    }

    private static func makeVector(_ values: [Value]) throws(GraphError) -> Value {
        guard let type = CoordinateType(name: try text("vector", values[2])) else {
            throw GraphError(
                .argumentError,
                "vector() takes one of \(CoordinateType.allCases.map(\.name).joined(separator: ", ")), not \(values[2].notation)"
            )
        }
        let given: [Value] =
            if case .string(let string) = values[0] {
                string.text.split { "[], \n\t".contains($0) }.map {
                    Int64($0).map(Value.integer) ?? Double($0).map(Value.float) ?? .string(String($0))
                }
            } else { try list("vector", values[0]) }
        guard VectorOptions.dimensionCounts.contains(given.count), values[1].asDouble == Double(given.count) else {
            throw GraphError(
                .argumentError,
                "vector() got \(given.count) coordinates for the dimension \(values[1].notation): both must be equal, from 1 to 4096"
            )
        }
        let coordinates = try given.map { value throws(GraphError) in
            guard let coordinate = type.coordinate(value) else {
                throw GraphError(.argumentError, "vector(): \(value.notation) is no finite \(type.name)")
            }
            return coordinate
        }
        return .list(ListValue(coordinates, coordinateType: type))
    }

    private static func vectorDistance(_ name: String, _ a: [Value], _ b: [Value], _ metric: Value) throws(GraphError)
        -> Value
    {
        guard a.count == b.count, [a, b].joined().allSatisfy({ $0.asDouble != nil }) else {
            throw GraphError(
                .argumentError,
                "\(name)() takes vectors of numbers with the same dimension: these have \(a.count) and \(b.count) elements"
            )
        }
        func sum(_ term: (Double, Double) -> Double) -> Double {
            zip(a, b).reduce(0) { $0 + term($1.0.asDouble ?? 0, $1.1.asDouble ?? 0) }
        }
        func squaredDifference(_ x: Double, _ y: Double) -> Double { (x - y) * (x - y) }
        let distance: Double
        switch try text(name, metric).uppercased() {
        case "EUCLIDEAN": distance = sum(squaredDifference).squareRoot()
        case "EUCLIDEAN_SQUARED": distance = sum(squaredDifference)
        case "MANHATTAN": distance = sum { abs($0 - $1) }
        case "COSINE":
            let (first, second) = (sum { x, _ in x * x }, sum { _, y in y * y })
            distance = 1 - sum(*) / (first * second).squareRoot()
        case "DOT": distance = -sum(*)
        case "HAMMING": distance = sum { $0 == $1 ? 0 : 1 }
        default:
            throw GraphError(.argumentError, "\(name)() has no metric \(metric.notation): try EUCLIDEAN or MANHATTAN")
        }
        return .float(Double(Float(distance)))
    }
}
