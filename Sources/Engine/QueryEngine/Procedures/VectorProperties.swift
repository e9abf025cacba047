internal import ProcedureAPI
internal import GraphModel

// Embeddings as lists of numbers: how similar two are, and setting one as a property.
extension Function {
    static let vectorFunctions = [
        similarity("cosine", "(1 + cosine) / 2") { sums in (1 + sums.product / (sums.a * sums.b).squareRoot()) / 2 },
        similarity("euclidean", "1 / (1 + squared distance)") { sums in 1 / (1 + sums.distance) },
    ]

    /// The dot product, the squared lengths and the squared distance.
    private typealias Sums = (product: Double, a: Double, b: Double, distance: Double)

    private static func similarity(_ kind: String, _ formula: String, _ score: @escaping @Sendable (Sums) -> Double)
        -> Function
    {
        let name = "vector.similarity.\(kind)"
        return Function(
            name, .list, ["a": .list, "b": .list], .float, "The similarity of two vectors from 0 to 1: \(formula).",
            .binary { first, second throws(GraphError) in
                let (a, b) = (try list(name, first), try list(name, second))
                guard a.count == b.count, !a.isEmpty else {
                    throw GraphError(
                        .argumentError,
                        "\(name)() takes vectors with the same number of dimensions, not \(a.count) and \(b.count)")
                }
                var sums: Sums = (0, 0, 0, 0)
                for index in a.indices {
                    let (x, y) = (a[index].asDouble ?? .nan, b[index].asDouble ?? .nan)
                    sums = (sums.product + x * y, sums.a + x * x, sums.b + y * y, sums.distance + (x - y) * (x - y))
                }
                guard sums.distance.isFinite, case let result = score(sums), result.isFinite else {
                    throw GraphError(
                        .argumentError,
                        "\(name)() takes vectors of finite numbers; for the cosine they must not all be 0")
                }
                // Neo4j's scores have single precision.
                return .float(Double(Float(max(0, result))))
            })
    }
}

extension Procedure {
    static let vectorProcedures = [
        settingVector("db.create.setNodeVectorProperty", .node("node")),
        settingVector("db.create.setRelationshipVectorProperty", .relationship("relationship")),
        settingVector("db.create.setVectorProperty", .node("node"), gives: ["node": .node]),
    ]

    private static func settingVector(
        _ name: String, _ entity: Parameter, gives fields: KeyValuePairs<String, SignatureType> = [:]
    ) -> Procedure {
        Procedure(
            name, [entity, .string("key"), .list("vector")], gives: fields, mode: .write,
            "Sets a property of a \(entity.name) to a list of floats."
        ) { frame, arguments throws(GraphError) in
            let (key, vector) = (try arguments.string(1), try arguments.list(2).map { $0.asDouble ?? .nan })
            guard !vector.isEmpty, vector.allSatisfy(\.isFinite) else {
                throw GraphError(.argumentError, "the vector for `\(key)` must be a list of one or more finite numbers")
            }
            try frame.set(
                key, .list(vector.map(Value.float)),
                of: entity.type == .node ? .node(arguments.node(0)) : .relationship(arguments.relationship(0)))
            return [[arguments[0]]]
        }
    }
}
