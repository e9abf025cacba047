internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import SearchIndex
internal import Storage

// Full-text and vector indexes.
extension Procedure {
    static let searchProcedures: [Procedure] = [
        fullTextQuery(ofNodes: true), fullTextQuery(ofNodes: false), vectorQuery(ofNodes: true),
        vectorQuery(ofNodes: false),
        Procedure(
            "db.index.fulltext.listAvailableAnalyzers",
            gives: ["analyzer": .string, "description": .string, "stopwords": .strings],
            "The analyzers of full-text indexes."
        ) { _, _ in
            AnalyzerDefinition.all.map { [.string($0.name), .string($0.summary), .strings($0.stopWords)] }
        },
        Procedure(
            "martlet.fulltext.analyzers",
            gives: ["index": .string, "analyzer": .string, "version": .integer, "isNewest": .boolean],
            "The analyzer of each full-text index. To get the newest version, drop the index and create it again."
        ) { frame, _ in
            frame.transaction.schemaRules.compactMap { rule in
                guard let options = rule.variant.fullTextOptions else { return nil }
                let version = options.analyzerVersion
                return [
                    .string(rule.name), .string(options.analyzer), .integer(Int64(version.rawValue)),
                    .boolean(version == .newest),
                ]
            }
        },
        Procedure(
            "db.index.fulltext.awaitEventuallyConsistentIndexRefresh", gives: [:],
            "Does nothing: every index is transactional."
        ) { _, _ in [] },
        Procedure(
            "db.index.vector.createNodeIndex",
            [
                .string("indexName"), .string("label"), .string("propertyKey"), .integer("vectorDimension"),
                .string("vectorSimilarityFunction"),
            ],
            gives: [:], mode: .schema, "The older form of CREATE VECTOR INDEX."
        ) { frame, arguments throws(GraphError) in
            let options = try VectorOptions([
                ("vector.dimensions", arguments[3]), ("vector.similarity_function", arguments[4]),
            ])
            try frame.transaction.create(
                .index, .node, arguments.string(1), [arguments.string(2)], arguments.string(0),
                variant: .vector(options))
            frame.statistics.indexesAdded += 1
            return []
        },
    ]

    static let searchClauses = [ProcedureCall.vectorSearch, ProcedureCall.fullTextSearch].map { name in
        Procedure(
            name,
            [
                .string("INDEX"), .any("FOR"), .integer("LIMIT"), .boolean("isNode"), .strings("tokens"),
                .list("candidates"),
            ],
            gives: ["id": .integer, "score": .float], "", searchClause)
    }

    private static func searchClause(_ frame: Frame, _ arguments: Arguments) throws(GraphError) -> [[Value]] {
        let (isFullText, limit) = (arguments.name == ProcedureCall.fullTextSearch, try arguments.count(2))
        let search = try RankedSearch(frame, arguments, isFullText: isFullText, isOfNodes: arguments.boolean(3))
        guard limit > 0, !arguments[1].isNull else { return [] }
        let selected: [UInt64] = try arguments.list(5).compactMap {
            if case .integer(let id) = $0 { UInt64(exactly: id) } else { nil }
        }
        let candidates = arguments[5].isNull ? search.candidates(withAnyOf: try arguments.strings(4)) : selected
        let hits =
            isFullText
            ? try search.text(arguments.string(1)).run(limit: limit, among: candidates, check: frame.check)
            : try search.nearest(arguments[1], limit: limit, among: candidates)
        return hits.map { [.integer(Int64($0.id)), .float(Double($0.score))] }
    }

    private static func hitFields(ofNodes: Bool) -> KeyValuePairs<String, SignatureType> {
        ofNodes ? ["node": .node, "score": .float] : ["relationship": .relationship, "score": .float]
    }

    private static func vectorQuery(ofNodes: Bool) -> Procedure {
        Procedure(
            "db.index.vector.query" + (ofNodes ? "Nodes" : "Relationships"),
            [.string("indexName"), .integer("numberOfNearestNeighbours"), .any("query"), .map("options", .noOptions)],
            gives: hitFields(ofNodes: ofNodes), "The nearest neighbours of a vector, the nearest first. Option: ef."
        ) { frame, arguments throws(GraphError) in
            let search = try RankedSearch(frame, arguments, isFullText: false, isOfNodes: ofNodes)
            let width = try arguments.options(3, frame) { options throws(GraphError) in
                try search.count("ef", in: &options)
            }
            return try search.nearest(arguments[2], limit: Int(arguments.integer(1)), width: width).map(search.row)
        }
    }

    private static func fullTextQuery(ofNodes: Bool) -> Procedure {
        Procedure(
            "db.index.fulltext.query" + (ofNodes ? "Nodes" : "Relationships"),
            [.string("indexName"), .string("queryString"), .map("options", .noOptions)],
            Field.list(hitFields(ofNodes: ofNodes)), .read,
            "The matches of a query in Lucene's syntax, the best first. Options: skip, limit, analyzer.",
            .stream { frame, arguments, emit throws(GraphError) in
                let search = try RankedSearch(frame, arguments, isFullText: true, isOfNodes: ofNodes)
                let (analyzer, skip, limit) = try arguments.options(2, frame) { options throws(GraphError) in
                    let analyzer = try options.string("analyzer")
                    let skip = try search.count("skip", in: &options) ?? 0
                    return (analyzer, skip, try search.count("limit", in: &options))
                }
                let query = try search.text(arguments.string(1), analyzer: analyzer)
                var done = skip
                // A LIMIT behind the call mostly ends it after the first page.
                for end in limit.map({ [skip + $0] }) ?? [skip + 25, skip + 1000, .max] {
                    let hits = try query.run(limit: end, check: frame.check)
                    try frame.hold(16 * hits.count)
                    defer { frame.release(16 * hits.count) }
                    for hit in hits.dropFirst(done) where try !emit(search.row(hit)) { return }
                    guard limit == nil, hits.count == end, try emit([]) else { return }
                    done = end
                }
            })
    }
}
