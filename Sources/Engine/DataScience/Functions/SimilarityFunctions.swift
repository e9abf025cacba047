internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

/// `gds.similarity.*`: how alike two lists of numbers are.
enum SimilarityFunctions {
    private typealias Measure = @Sendable (ListSimilarity.Numbers, ListSimilarity.Numbers) -> Double

    static let all: [GraphFunction] = [
        function("jaccard", ofSets: true, "The share of all elements that both lists have.", ListSimilarity.jaccard),
        function(
            "overlap", ofSets: true, "The share of the shorter list's elements that both have.", ListSimilarity.overlap),
        function("cosine", ofSets: false, "The cosine of the angle between two vectors.", ListSimilarity.cosine),
        function("pearson", ofSets: false, "The correlation of two vectors; 0 if one is constant.") {
            let correlation = ListSimilarity.pearson($0, $1)
            return correlation.isNaN ? 0 : correlation
        },
        function("euclideanDistance", ofSets: false, "The distance between two vectors.", ListSimilarity.distance),
        function("euclidean", ofSets: false, "1 by 1 more than that distance.") {
            1 / (1 + ListSimilarity.distance($0, $1))
        },
    ]

    /// Null is left out of a set, and is 0 in a vector.
    private static func function(_ name: String, ofSets: Bool, _ summary: String, _ measure: @escaping Measure)
        -> GraphFunction
    {
        GraphFunction(
            "gds.similarity.\(name)", [.list("vector1"), .list("vector2")], .float, summary,
            .plain { _, arguments throws(GraphError) in
                if arguments[1].isNull { return .null }
                let left = try numbers(arguments, 0, isSet: ofSets)
                let right = try numbers(arguments, 1, isSet: ofSets)
                guard ofSets || left.count == right.count && !left.isEmpty else {
                    throw arguments.invalid(
                        "the vectors have \(left.count) and \(right.count) elements, and need the same number above 0")
                }
                return .float(
                    left.withUnsafeBufferPointer { left in right.withUnsafeBufferPointer { measure(left, $0) } })
            })
    }

    private static func numbers(_ arguments: Arguments, _ index: Int, isSet: Bool) throws(GraphError) -> [Double] {
        let numbers = try arguments.list(index).filter { !isSet || !$0.isNull }.map { element throws(GraphError) in
            guard let number = element.isNull ? 0 : element.asDouble else {
                throw arguments.wrong(index, "a list of numbers", element)
            }
            return number
        }
        return isSet ? numbers.filter { !$0.isNaN }.sorted() : numbers
    }
}
