/// Which definitions of the analyzers, and which reading of queries, a full-text index has. An index keeps its version.
package enum AnalyzerVersion: UInt8, Sendable {
    /// Those of 0.3.0.
    case one = 1
    /// Like Lucene's.
    case two = 2

    package static let newest = two
}

/// The `indexConfig` of a full-text index.
package struct FullTextOptions: Sendable, Equatable {
    package var analyzer = "standard-no-stop-words"
    /// No setting: a new index gets the newest that all members know.
    package var analyzerVersion = AnalyzerVersion.newest
    /// Only kept for programs that read it back: every index is transactional.
    private var isEventuallyConsistent = false

    package init(_ config: [(key: String, value: Value)] = []) throws(GraphError) {
        for setting in config.map(IndexSetting.init) {
            switch setting.key {
            case "fulltext.analyzer": analyzer = try setting.string()
            case "fulltext.eventually_consistent": isEventuallyConsistent = try setting.boolean()
            default: throw setting.unknown(self.config.map(\.key))
            }
        }
    }

    var config: [(key: String, value: Value)] {
        [
            ("fulltext.analyzer", .string(analyzer)),
            ("fulltext.eventually_consistent", .boolean(isEventuallyConsistent)),
        ]
    }
}

/// The `indexConfig` of a vector index.
package struct VectorOptions: Sendable, Equatable {
    package enum Similarity: String, Sendable {
        case cosine = "COSINE"
        case euclidean = "EUCLIDEAN"
    }

    package static let dimensionCounts = 1...4096

    /// With nil, a query finds the vectors of its own length.
    package var dimensionCount: Int?
    package var similarity = Similarity.cosine
    package var isQuantized = true
    /// HNSW's M: the links of a vector on each upper level. The lowest level has twice as many.
    package var degree = 16
    package var efConstruction = 100

    package init(_ config: [(key: String, value: Value)] = []) throws(GraphError) {
        for setting in config.map(IndexSetting.init) {
            switch setting.key {
            case "vector.dimensions": dimensionCount = try setting.integer(in: Self.dimensionCounts)
            case "vector.similarity_function":
                guard let known = Similarity(rawValue: try setting.string().uppercased()) else {
                    throw setting.wrong("'cosine' or 'euclidean'")
                }
                similarity = known
            case "vector.quantization.enabled": isQuantized = try setting.boolean()
            // Cypher 25's name. Any kind of quantization is the one that there is.
            case "vector.quantization.type": isQuantized = try setting.string().lowercased() != "none"
            case "vector.hnsw.m": degree = try setting.integer(in: 1...512)
            case "vector.hnsw.ef_construction": efConstruction = try setting.integer(in: 1...3200)
            default: throw setting.unknown(["vector.dimensions"] + self.config.map(\.key))
            }
        }
    }

    var config: [(key: String, value: Value)] {
        let others: [(key: String, value: Value)] = [
            ("vector.hnsw.ef_construction", .integer(Int64(efConstruction))),
            ("vector.hnsw.m", .integer(Int64(degree))),
            ("vector.quantization.enabled", .boolean(isQuantized)),
            ("vector.similarity_function", .string(similarity.rawValue)),
        ]
        return dimensionCount.map { [("vector.dimensions", .integer(Int64($0)))] + others } ?? others
    }
}

private struct IndexSetting {
    let key: String
    let value: Value

    func string() throws(GraphError) -> String {
        guard case .string(let string) = value else { throw wrong("a string") }
        return string.text
    }

    func boolean() throws(GraphError) -> Bool {
        guard case .boolean(let flag) = value else { throw wrong("true or false") }
        return flag
    }

    func integer(in range: ClosedRange<Int>) throws(GraphError) -> Int {
        guard let number = value.asDouble.flatMap(Int.init(exactly:)), range.contains(number) else {
            throw wrong("an integer between \(range.lowerBound) and \(range.upperBound)")
        }
        return number
    }

    func wrong(_ wanted: String) -> GraphError {
        let given =
            if case .string(let string) = value { "'\(string.text)'" } else {
                value.asDouble == nil ? value.kindName : value.scalarText
            }
        return GraphError(.argumentError, "'\(key)' must be \(wanted), not \(given)")
    }

    func unknown(_ known: [String]) -> GraphError {
        GraphError(
            .argumentError,
            "'\(key)' is no setting of this index: it has \(Set(known).sorted().joined(separator: ", "))")
    }
}
