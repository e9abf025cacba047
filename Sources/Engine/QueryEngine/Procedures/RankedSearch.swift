internal import GraphModel
internal import ProcedureAPI
internal import SearchIndex
internal import Storage

/// One call on a full-text or vector index. Its first argument names the index.
struct RankedSearch {
    private let frame: Frame
    private let procedure: String
    private let rule: SchemaRule

    init(_ frame: Frame, _ arguments: Arguments, isFullText: Bool, isOfNodes: Bool) throws(GraphError) {
        let name = try arguments.string(0)
        guard let rule = frame.transaction.searchRule(named: name), rule.variant.isFullText == isFullText else {
            throw Self.failure(
                arguments.name,
                "There is no such \(isFullText ? "fulltext" : "vector") schema index: \(name). SHOW INDEXES lists them")
        }
        guard (rule.entity == .node) == isOfNodes else {
            throw Self.failure(
                arguments.name,
                "The '\(name)' index is an index on \(rule.entity)s, so it cannot be queried for \(isOfNodes ? "nodes" : "relationships")."
            )
        }
        (self.frame, procedure, self.rule) = (frame, arguments.name, rule)
    }

    /// Applications look for the names of Java's exceptions in the message.
    private static func failure(
        _ procedure: String, _ message: String, cause: String = "java.lang.IllegalArgumentException"
    ) -> GraphError {
        GraphError(.procedureCallFailed, "Failed to invoke procedure `\(procedure)`: Caused by: \(cause): \(message)")
    }

    /// A non-negative integer among options.
    func count(_ key: String, in options: inout ProcedureOptions) throws(GraphError) -> Int? {
        guard let count = try options.integer(key) else { return nil }
        guard count >= 0 else { throw Self.failure(procedure, "'\(key)' must be an integer from 0 on, not \(count)") }
        // So that two counts can be added.
        return min(count, .max / 2)
    }

    func row(_ hit: SearchHit) -> [Value] {
        [
            rule.entity == .node ? .node(NodeID(hit.id)) : .relationship(RelationshipID(hit.id)),
            .float(Double(hit.score)),
        ]
    }

    /// The entities with one of some labels or types; nil when that excludes nothing in the index.
    func candidates(withAnyOf names: [String]) -> [UInt64]? {
        let tokens = names.compactMap { frame.transaction.token(rule.entity == .node ? .label : .relationshipType, $0) }
        return names.isEmpty || rule.tokens.allSatisfy(tokens.contains)
            ? nil : frame.transaction.entities(rule.entity, withAnyOf: tokens)
    }

    func nearest(_ query: Value, limit: Int, width: Int? = nil, among candidates: [UInt64]? = nil) throws(GraphError)
        -> [SearchHit]
    {
        guard case .vector(let options) = rule.variant else { return [] }
        guard limit > 0 else {
            throw Self.failure(procedure, "'numberOfNearestNeighbours' must be positive, not \(limit)")
        }
        let search: VectorSearch
        do throws(GraphError) { search = try VectorSearch(query, options, limit: limit, width: width) } catch {
            throw Self.failure(procedure, error.message)
        }
        return try frame.transaction.nearest(search, in: rule, among: candidates, check: frame.check)
    }

    func text(_ query: String, analyzer name: String? = nil) throws(GraphError) -> TextSearch {
        guard case .fullText(let options) = rule.variant else {
            preconditionFailure("the initialiser has checked the kind")
        }
        let transaction = frame.transaction
        let name = name ?? options.analyzer
        let version = TextAnalyzer.exists(name, in: options.analyzerVersion) ? options.analyzerVersion : .newest
        let analyzer = try TextAnalyzer(named: name, version: version)
        let stack = try transaction.searchIndex(rule, check: frame.check)
        let fields = rule.keys.map { transaction.name(.propertyKey, $0) }
        if transaction.isOutdated(rule) {
            frame.warn(
                "index `\(rule.name)` was built with another stemmer or Unicode version than this member has, and may miss hits until it is rebuilt. db.awaitIndexes() waits for that"
            )
        }
        do throws(GraphError) {
            return try TextSearch(
                query, on: stack, fields: fields, analyzer: analyzer,
                fuzzyRanking: frame.answersAsNeo4j ? .separate : .blended, interruptible: frame)
        } catch {
            throw [.argumentError, .syntaxError].contains(error.code)
                ? Self.failure(procedure, error.message, cause: "org.apache.lucene.queryparser.classic.ParseException")
                : error
        }
    }
}
