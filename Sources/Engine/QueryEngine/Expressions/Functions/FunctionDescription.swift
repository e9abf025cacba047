/// Describes a function of Cypher, for documentation and tools.
public struct FunctionDescription: Sendable, Equatable {
    /// The name as documentation writes it. Queries may write it in any case.
    public let name: String
    /// Such as `Numeric`, `String` or `Temporal`.
    public let category: String
    /// The parameters and the result with their types: `left(original :: STRING, length :: INTEGER) :: STRING`.
    public let signature: String
    /// One sentence.
    public let summary: String

    struct Parameter: Sendable, Equatable {
        let name: String
        let type: String
        var text: String { "\(name) :: \(type)" }
    }

    /// The parameters as ``signature`` has them.
    var parameters: [Parameter] {
        guard let start = signature.firstIndex(of: "("), let end = signature.firstRange(of: ") :: ") else { return [] }
        return signature[signature.index(after: start)..<end.lowerBound].split(separator: ", ").map { text in
            let parts = text.split(separator: " :: ", maxSplits: 1)
            return Parameter(name: String(parts[0]), type: parts.count > 1 ? String(parts[1]) : "ANY")
        }
    }

    /// Those of libraries have no category.
    var isAggregating: Bool { category == "Aggregating" || name.hasPrefix("apoc.agg.") || name == "gds.graph.project" }

    /// The type of the result, in the same way.
    var result: String { signature.firstRange(of: ") :: ").map { String(signature[$0.upperBound...]) } ?? "ANY" }

    /// All functions by name, including aggregates and those with a syntax of their own.
    public static let all: [FunctionDescription] =
        (aggregates + special + Function.userAggregateDescriptions
        + Function.list.map {
            FunctionDescription(
                name: $0.name, category: $0.category.rawValue, signature: $0.signature, summary: $0.summary)
        }).sorted { $0.name.lowercased() < $1.name.lowercased() }

    private static let special: [FunctionDescription] =
        [("all", "every"), ("any", "some"), ("none", "no"), ("single", "exactly one")].map {
            FunctionDescription(
                name: $0, category: "Predicate",
                signature: "\($0)(variable :: ANY, list :: LIST, predicate :: BOOLEAN) :: BOOLEAN",
                summary: "Whether a condition holds for \($1) element.")
        } + [
            FunctionDescription(
                name: "exists", category: "Predicate", signature: "exists(input :: ANY) :: BOOLEAN",
                summary: "Whether a pattern has a match."),
            FunctionDescription(
                name: "property_exists", category: "Predicate",
                signature: "property_exists(entity :: NODE | RELATIONSHIP, key :: ANY) :: BOOLEAN",
                summary: "Whether a node or relationship has a property. The key is written without quotes."),
            FunctionDescription(
                name: "allReduce", category: "Predicate",
                signature:
                    "allReduce(accumulator :: ANY, list :: LIST, expression :: ANY, predicate :: BOOLEAN) :: BOOLEAN",
                summary: "Whether a condition holds after each step of folding a list."),
            FunctionDescription(
                name: "reduce", category: "List",
                signature: "reduce(accumulator :: ANY, list :: LIST, expression :: ANY) :: ANY",
                summary: "Folds a list into one value."),
        ]

    private static let aggregates: [FunctionDescription] = [
        ("count", "input :: ANY", "INTEGER", "The number of values that are not null; count(*) of rows."),
        ("sum", "input :: INTEGER | FLOAT", "INTEGER | FLOAT", "The sum of the values."),
        ("avg", "input :: INTEGER | FLOAT", "FLOAT", "The mean of the values."),
        ("min", "input :: ANY", "ANY", "The least value."), ("max", "input :: ANY", "ANY", "The greatest value."),
        ("collect", "input :: ANY", "LIST", "The values as a list."),
        ("stDev", "input :: INTEGER | FLOAT", "FLOAT", "The standard deviation of a sample."),
        ("stDevP", "input :: INTEGER | FLOAT", "FLOAT", "The standard deviation of a whole population."),
        (
            "percentileDisc", "input :: INTEGER | FLOAT, share :: FLOAT", "INTEGER | FLOAT",
            "The value nearest to a percentile."
        ),
        (
            "percentileCont", "input :: INTEGER | FLOAT, share :: FLOAT", "FLOAT",
            "A percentile, between the two nearest values."
        ),
    ].map {
        FunctionDescription(
            name: $0.0, category: "Aggregating", signature: "\($0.0)(\($0.1)) :: \($0.2)", summary: $0.3)
    }
}
