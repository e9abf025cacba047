internal import GraphModel
internal import LuceneQuery
internal import MartletText

/// Analyzes the strings of a parsed query, spreads them over the fields, and expands patterns to terms.
struct QueryRewriter {
    private static let termCountMaximum = 8192
    /// Beside one for each of its bytes.
    private static let stepsPerTerm = 64
    private static let fuzzyExpansionCount = 50

    private let parts: [(text: TextPart, deleted: Bitset)]
    private let fields: [String]
    private let statistics: [FieldStatistics]
    private let analyzer: TextAnalyzer
    private let fuzzyRanking: FuzzyRanking
    private let interruptible: any Interruptible
    private let meter: WorkMeter
    private var termCount = 0

    init(
        _ stack: SegmentStack, _ fields: [String], _ analyzer: TextAnalyzer, _ fuzzyRanking: FuzzyRanking,
        _ interruptible: any Interruptible
    ) {
        self.fuzzyRanking = fuzzyRanking
        parts = stack.parts.compactMap { live in (live.part as? TextPart).map { ($0, live.deleted) } }
        statistics = fields.indices.map { field in
            stack.parts.reduce(into: FieldStatistics()) {
                $0.documentCount += $1.fields[field].documentCount
                $0.termCount += $1.fields[field].termCount
            }
        }
        meter = WorkMeter(interruptible)
        (self.fields, self.analyzer, self.interruptible) = (fields, analyzer, interruptible)
    }

    /// nil for a clause without terms, such as a stop word. It is left out even where it is required.
    mutating func rewrite(_ query: IndexQuery, boost: Float) throws(GraphError) -> WeightedQuery? {
        switch query {
        case .everything: return .constant(nil, score: boost)
        case .boosted(let inner, let factor):
            return try rewrite(inner, boost: min(boost * Float(min(factor, 1e15)), 1e15))
        case .combined(let clauses):
            var byRole: [IndexQuery.Role: [WeightedQuery]] = [:]
            for clause in clauses {
                if let inner = try rewrite(clause.query, boost: boost) {
                    byRole[clause.role, default: []].append(inner)
                }
            }
            return byRole.isEmpty
                ? nil
                : .boolean(
                    required: byRole[.required] ?? [], optional: byRole[.optional] ?? [],
                    excluded: byRole[.excluded] ?? [])
        case .matching(let key, let condition):
            var alternatives: [WeightedQuery] = []
            for field in fields.indices where key.isEmpty || codeUnitsEqual(key, fields[field]) {
                guard let inner = try rewrite(condition, field, boost) else { return nil }
                alternatives.append(inner)
            }
            return Self.any(alternatives)
        }
    }

    private static func any(_ queries: [WeightedQuery]) -> WeightedQuery {
        queries.count == 1 ? queries[0] : .boolean(optional: queries)
    }

    private mutating func rewrite(_ condition: IndexQuery.Condition, _ field: Int, _ boost: Float) throws(GraphError)
        -> WeightedQuery?
    {
        switch condition {
        case .text(let source, IndexQuery.regularExpressionSlop) where analyzer.version != .one:
            var pattern = try TermPattern(analyzer.normalized(source))
            return try constant(field, boost) { term throws(GraphError) in try pattern.matches(term) }
        case .text(let source, IndexQuery.regularExpressionSlop):
            let (pattern, interruptible) = (try RegularExpression(analyzer.normalized(source)), interruptible)
            return try constant(field, boost) { term throws(GraphError) in
                try pattern.matchesAll(of: term, interruptible)
            }
        case .text(let string, let slop): return try words(string, slop: slop, field, boost)
        case .fuzzy(let term): return try fuzzy(term, field, boost)
        case .wildcard(let given):
            let pattern = given.mapScalars(analyzer.normalized)
            return try constant(field, boost, prefix: pattern.prefix) { [interruptible] term throws(GraphError) in
                try pattern.matches(term, interruptible)
            }
        case .range(let lower, let upper):
            let (low, high) = (lower.map { analyzer.normalized($0.text) }, upper.map { analyzer.normalized($0.text) })
            func precedes(_ a: String?, _ b: String?, _ bound: IndexQuery.Bound?) -> Bool {
                guard let a, let b, let bound else { return true }
                return a.utf8.lexicographicallyPrecedes(b.utf8) || bound.isIncluded && codeUnitsEqual(a, b)
            }
            return try constant(field, boost) { precedes(low, $0, lower) && precedes($0, high, upper) }
        }
    }

    private mutating func words(_ string: String, slop: Int, _ field: Int, _ boost: Float) throws(GraphError)
        -> WeightedQuery?
    {
        var (words, offsets, position) = ([[UInt8]](), [Int](), 0)
        analyzer.forEachTerm(in: string, position: &position) {
            words.append([UInt8(field)] + $0)
            offsets.append($1)
        }
        guard !words.isEmpty else { return nil }
        try count(words.count)
        let terms = words.map(lookUp)
        guard terms.count > 1, slop != IndexQuery.unquotedSlop else {
            return Self.any(terms.map { .term($0, field: field, ranking([$0.documentCount], field, boost)) })
        }
        return .phrase(
            terms, offsets: offsets, slop: slop, field: field, ranking(terms.map(\.documentCount), field, boost))
    }

    /// The most similar terms, and among equally similar ones the first in their order. Lucene chooses the same.
    private mutating func fuzzy(_ given: FuzzyTerm, _ field: Int, _ boost: Float) throws(GraphError) -> WeightedQuery {
        let automaton = LevenshteinAutomaton(analyzer.normalized(given.text), editCountMaximum: given.editCountMaximum)
        var finder = SimilarTerms(automaton, meter)
        var similar: [[UInt8]: Float] = [:]
        for (part, _) in parts { try finder.forEach(in: part, field: field) { similar[Array($0)] = $1 } }
        let ordered = similar.sorted {
            $0.value == $1.value ? $0.key.lexicographicallyPrecedes($1.key) : $0.value > $1.value
        }
        var best: [(term: WeightedQuery.Term, similarity: Float)] = []
        for (bytes, similarity) in ordered where best.count < Self.fuzzyExpansionCount {
            let term = lookUp(bytes)
            if term.documentCount > 0 { best.append((term, max(0, similarity))) }
        }
        try count(best.count + 1)
        let greatestCount = best.map(\.term.documentCount).max() ?? 0
        let alternatives = best.map { term, similarity -> WeightedQuery in
            let documentCount = fuzzyRanking == .blended ? greatestCount : term.documentCount
            return .term(term, field: field, ranking([documentCount], field, boost * similarity))
        }
        return Self.any(alternatives)
    }

    private mutating func constant(
        _ field: Int, _ boost: Float, prefix: String = "", matches: (String) throws(GraphError) -> Bool
    ) throws(GraphError) -> WeightedQuery {
        // Each has a bit for every document.
        try count(8)
        var sets = parts.map { _ in Bitset() }
        for (index, (part, _)) in parts.enumerated() {
            try forEachTerm(of: part, [UInt8(field)] + prefix.utf8) { number, term throws(GraphError) in
                guard try matches(term) else { return }
                for document in part.documents[part.postings(number)] { sets[index].insert(Int(document)) }
            }
        }
        return .constant(sets, score: boost)
    }

    private func forEachTerm(of part: TextPart, _ prefix: [UInt8], _ body: (Int, String) throws(GraphError) -> Void)
        throws(GraphError)
    {
        for number in part.terms(withPrefix: prefix) {
            try meter.count(steps: Self.stepsPerTerm + part.term(number).count)
            try body(
                number, String(decoding: UnsafeBufferPointer(rebasing: part.term(number).dropFirst()), as: UTF8.self))
        }
    }

    private func lookUp(_ term: [UInt8]) -> WeightedQuery.Term {
        let postings = parts.map { $0.text.postings(of: term) }
        let counts = zip(parts, postings).map { $1.count - $0.text.count($1, in: $0.deleted) }
        return .init(postings: postings, documentCount: counts.reduce(0, +))
    }

    private func ranking(_ documentCounts: [Int], _ field: Int, _ boost: Float) -> BM25 {
        BM25(
            weight: boost * documentCounts.map(statistics[field].inverseFrequency).reduce(0, +),
            averageLength: statistics[field].averageLength)
    }

    private mutating func count(_ more: Int) throws(GraphError) {
        termCount += more
        guard termCount <= Self.termCountMaximum else {
            throw GraphError(
                .argumentError, "the query has more than \(Self.termCountMaximum) terms over all properties: shorten it"
            )
        }
    }
}
