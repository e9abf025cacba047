package import GraphModel
internal import LuceneQuery

/// How frequent the terms count that a fuzzy term finds.
package enum FuzzyRanking: Sendable {
    /// All as the most frequent one, so that a rare misspelling does not beat the word itself.
    case blended
    /// Each as it is, as in Neo4j.
    case separate
}

/// A full-text query, prepared for one state of an index.
package struct TextSearch {
    private let parts: [LivePart]
    private let query: WeightedQuery?
    private let meter: WorkMeter

    /// Throws `.argumentError` when the string is not in Lucene's syntax.
    ///
    /// - Parameter fields: the property keys of the index.
    package init(
        _ string: String, on stack: SegmentStack, fields: [String], analyzer: TextAnalyzer,
        fuzzyRanking: FuzzyRanking = .blended, interruptible: any Interruptible
    ) throws(GraphError) {
        parts = stack.parts
        meter = WorkMeter(interruptible)
        var rewriter = QueryRewriter(stack, fields, analyzer, fuzzyRanking, interruptible)
        let hasTerms = analyzer.version == .one ? nil : analyzer.hasTerms
        let parsed = string == "*" ? .everything : try IndexQuery.parseFullText(string, hasTerms: hasTerms)
        query = try rewriter.rewrite(parsed, boost: 1)
    }

    /// The best first.
    ///
    /// - Parameter candidates: the entities that qualify; nil for all.
    package func run(limit: Int, among candidates: [UInt64]? = nil, check: CancellationCheck) throws(GraphError)
        -> [SearchHit]
    {
        var top = TopHits(limit: limit)
        for (index, live) in parts.enumerated() {
            guard let part = live.part as? TextPart, var scorer = query?.scorer(part, index, meter) else { continue }
            if let candidates {
                let filter = ConstantScorer(live.select(candidates), count: part.count, score: 0)
                scorer = BooleanScorer(required: [filter, scorer], optional: [], excluded: [])
            }
            var search = MaxScore(scorer)
            try search.collect(live, into: &top, check: check)
            if let interruption = meter.interruption { throw interruption }
        }
        return top.finish()
    }
}

/// A query whose terms are looked up and have their weights.
indirect enum WeightedQuery {
    struct Term {
        /// For each part.
        let postings: [Range<Int>]
        /// Without deleted documents, so that scores do not depend on when a member has merged.
        let documentCount: Int
    }

    case term(Term, field: Int, BM25)
    case phrase([Term], offsets: [Int], slop: Int, field: Int, BM25)
    /// The documents in each part; nil for all.
    case constant([Bitset]?, score: Float)
    case boolean(required: [Self] = [], optional: [Self], excluded: [Self] = [])

    fileprivate func scorer(_ part: TextPart, _ index: Int, _ meter: WorkMeter) -> Scorer {
        func scorers(_ queries: [Self]) -> [Scorer] { queries.map { $0.scorer(part, index, meter) } }
        return switch self {
        case .term(let term, let field, let ranking): TermScorer(part, term.postings[index], field: field, ranking)
        case .phrase(let terms, let offsets, let slop, let field, let ranking):
            PhraseScorer(
                part, terms.map { $0.postings[index] }, offsets: offsets, slop: slop, field: field, ranking, meter)
        case .constant(let documents, let score): ConstantScorer(documents?[index], count: part.count, score: score)
        case .boolean(let required, let optional, let excluded):
            BooleanScorer(required: scorers(required), optional: scorers(optional), excluded: scorers(excluded))
        }
    }
}
