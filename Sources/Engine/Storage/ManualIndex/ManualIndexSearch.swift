internal import GraphModel
internal import LuceneQuery

/// An entity that a query has found.
public struct IndexHit: Sendable, Equatable {
    public let id: UInt64
    /// How well the entity matches, above 0. It is higher the more terms of the query match, and the more closely.
    public let score: Double
}

/// Runs queries on one named index. Each condition finds a list of entities ordered by id, and these lists are merged.
/// So the cost depends on how many entities the conditions find. A pattern that begins with a wildcard and a fuzzy term
/// have to test every term of their key.
struct ManualIndexSearch {
    let reader: ManualIndexReader
    /// Called now and then during a long search. It may throw to end the search.
    let checkpoint: () throws(GraphError) -> Void

    /// The entities that a query finds, in ascending order of their ids.
    func hits(_ query: IndexQuery) throws(GraphError) -> [IndexHit] {
        switch query {
        case .everything:
            var found = Found()
            try forEach(.beginning(with: [ManualIndexKey.entitySection])) { _, id in found.add(id, 1) }
            return found.hits
        case .matching(let key, let condition): return try hits(key, condition)
        case .boosted(let query, let factor):
            return try hits(query).map { IndexHit(id: $0.id, score: $0.score * max(factor, .leastNormalMagnitude)) }
        case .combined(let clauses): return try combine(clauses)
        }
    }

    private func forEach(
        _ range: IndexRange, _ body: (UnsafeRawBufferPointer, UInt64) throws(GraphError) -> Void
    ) throws(GraphError) {
        var merge = reader.merge(range)
        let byteCountBetweenChecks = 64 << 10
        var byteCount = 0
        while let entry = merge.next() {
            byteCount += entry.key.count
            if byteCount >= byteCountBetweenChecks {
                byteCount = 0
                try checkpoint()
            }
            try body(entry.key, entry.id)
        }
    }

    /// Collects entities in any order. When one is found several times, its best score counts.
    private struct Found {
        private var list: [IndexHit] = []
        mutating func add(_ id: UInt64, _ score: Double) { list.append(IndexHit(id: id, score: score)) }

        var hits: [IndexHit] {
            let sorted = list.sorted { $0.id != $1.id ? $0.id < $1.id : $0.score > $1.score }
            var result: [IndexHit] = []
            result.reserveCapacity(sorted.count)
            for hit in sorted where result.last?.id != hit.id { result.append(hit) }
            return result
        }
    }

    // MARK: Combinations

    private func combine(_ clauses: [IndexQuery.Clause]) throws(GraphError) -> [IndexHit] {
        var required: [IndexHit]?
        var optional: [IndexHit] = []
        var excluded: [IndexHit] = []
        for clause in clauses {
            try checkpoint()
            let found = try hits(clause.query)
            switch clause.role {
            case .required: required = required.map { Self.intersection($0, found) } ?? found
            case .optional: optional = Self.union(optional, found)
            case .excluded: excluded = Self.union(excluded, found)
            }
        }
        // A query that has only excluded clauses finds nothing.
        var result = optional
        if let required {
            result = required
            var index = 0
            for place in result.indices {
                while index < optional.count, optional[index].id < result[place].id { index += 1 }
                if index < optional.count, optional[index].id == result[place].id {
                    result[place] = IndexHit(id: result[place].id, score: result[place].score + optional[index].score)
                }
            }
        }
        if excluded.isEmpty { return result }
        var index = 0
        return result.filter { hit in
            while index < excluded.count, excluded[index].id < hit.id { index += 1 }
            return index == excluded.count || excluded[index].id != hit.id
        }
    }

    static func intersection(_ a: [IndexHit], _ b: [IndexHit]) -> [IndexHit] {
        var result: [IndexHit] = []
        var index = 0
        for hit in a {
            while index < b.count, b[index].id < hit.id { index += 1 }
            if index < b.count, b[index].id == hit.id {
                result.append(IndexHit(id: hit.id, score: hit.score + b[index].score))
            }
        }
        return result
    }

    static func union(_ a: [IndexHit], _ b: [IndexHit]) -> [IndexHit] {
        if a.isEmpty { return b }
        if b.isEmpty { return a }
        var result: [IndexHit] = []
        result.reserveCapacity(a.count + b.count)
        var index = 0
        for hit in a {
            while index < b.count, b[index].id < hit.id {
                result.append(b[index])
                index += 1
            }
            if index < b.count, b[index].id == hit.id {
                result.append(IndexHit(id: hit.id, score: hit.score + b[index].score))
                index += 1
            } else {
                result.append(hit)
            }
        }
        result += b[index...]
        return result
    }

    // MARK: Conditions

    private var analyzer: Analyzer { reader.index.analyzer }

    private func hits(_ key: String, _ condition: IndexQuery.Condition) throws(GraphError) -> [IndexHit] {
        switch condition {
        case .text(let text, let slop):
            let tokens = analyzer.tokens(text)
            if tokens.isEmpty { return [] }
            if tokens.count > 1 { return try phrase(key, tokens, slop: slop) }
            return Self.union(try term(key, tokens[0]), try numbers(key, text))
        case .wildcard(let pattern):
            let pattern = analyzer.lowercases ? pattern.lowercased() : pattern
            return try terms(key, from: pattern.prefix) { term throws(GraphError) in
                try pattern.matches(term, check: checkpoint) ? 1 : nil
            }
        case .fuzzy(let term):
            let term = analyzer.lowercases ? term.lowercased() : term
            return try terms(key, from: "") { other throws(GraphError) in try term.similarity(other, check: checkpoint)
            }
        case .range(let lower, let upper): return try range(key, lower, upper)
        }
    }

    private func term(_ key: String, _ token: String) throws(GraphError) -> [IndexHit] {
        var bytes = ManualIndexKey.terms(key, isAnalyzed: !analyzer.isIdentity)
        ManualIndexKey.append(token, to: &bytes)
        return try sortedHits(.beginning(with: bytes))
    }

    /// The entities in a range that has a single key. They are in ascending order already.
    private func sortedHits(_ range: IndexRange) throws(GraphError) -> [IndexHit] {
        var result: [IndexHit] = []
        var merge = reader.merge(range)
        var ids: ContiguousArray<UInt64> = []
        while merge.take(4096, into: &ids) != nil {
            let before = result.count
            for id in ids { result.append(IndexHit(id: id, score: 1)) }
            if before >> 12 != result.count >> 12 { try checkpoint() }
            ids.removeAll(keepingCapacity: true)
        }
        return result
    }

    /// The entities for which this number was added for ranges.
    private func numbers(_ key: String, _ text: String) throws(GraphError) -> [IndexHit] {
        var result: [IndexHit] = []
        if let number = Int64(text) {
            result = try sortedHits(.beginning(with: ManualIndexKey.value(key, .integer(number))))
        }
        if let number = Double(text), !number.isNaN {
            result = Self.union(result, try sortedHits(.beginning(with: ManualIndexKey.value(key, .float(number)))))
        }
        return result
    }

    /// The entities with a term that begins with `prefix` and for which `score` does not return nil.
    private func terms(
        _ key: String, from prefix: String, _ score: (String) throws(GraphError) -> Double?
    ) throws(GraphError) -> [IndexHit] {
        let head = ManualIndexKey.terms(key, isAnalyzed: !analyzer.isIdentity)
        var bytes = head
        IndexKey.append(textPrefix: prefix, to: &bytes)
        var found = Found()
        // Entries with the same term follow each other, so each term is tested once.
        var last: (key: [UInt8], score: Double?)?
        try forEach(.beginning(with: bytes)) { entry, id throws(GraphError) in
            if let last, last.key.count == entry.count, last.key.withUnsafeBytes({ IndexKey.areEqual($0, entry) }) {
                if let score = last.score { found.add(id, score) }
                return
            }
            var reader = ManualIndexKey.Reader(entry, from: head.count)
            let score = try reader.string().flatMap(score)
            last = (Array(entry), score)
            if let score { found.add(id, score) }
        }
        return found.hits
    }

    private func range(
        _ key: String, _ lower: IndexQuery.Bound?, _ upper: IndexQuery.Bound?
    ) throws(GraphError) -> [IndexHit] {
        let head = ManualIndexKey.terms(key, isAnalyzed: !analyzer.isIdentity)
        func bound(_ bound: IndexQuery.Bound) -> [UInt8] {
            var bytes = head
            ManualIndexKey.append(analyzer.normalized(bound.text), to: &bytes)
            return bytes
        }
        func range(_ from: [UInt8], _ to: [UInt8], _ includesFrom: Bool, _ includesTo: Bool) -> IndexRange {
            IndexRange(
                lower: includesFrom ? from : from + [IndexKey.end], upper: includesTo ? to + [IndexKey.end] : to)
        }
        let strings = range(
            lower.map(bound) ?? head + [IndexKey.Tag.string], upper.map(bound) ?? head + [IndexKey.Tag.string],
            lower?.isIncluded ?? true, upper?.isIncluded ?? true)
        var found = Found()
        try forEach(strings) { _, id in found.add(id, 1) }
        let values = ManualIndexKey.terms(key, isAnalyzed: false)
        func addNumbers<Number>(
            _ tag: UInt8, _ number: (String) -> Number?, _ value: (Number) -> IndexedValue
        ) throws(GraphError) {
            let (low, high) = (lower.map { number($0.text) }, upper.map { number($0.text) })
            // A bound that is not a number of this type excludes all numbers of this type.
            if case .some(nil) = low { return }
            if case .some(nil) = high { return }
            let from = (low ?? nil).map { ManualIndexKey.value(key, value($0)) } ?? values + [tag]
            let to = (high ?? nil).map { ManualIndexKey.value(key, value($0)) } ?? values + [tag]
            try forEach(range(from, to, lower?.isIncluded ?? true, upper?.isIncluded ?? true)) { _, id in
                found.add(id, 1)
            }
        }
        try addNumbers(ManualIndexKey.integerTag, { Int64($0) }, { .integer($0) })
        try addNumbers(ManualIndexKey.floatTag, { Double($0).flatMap { $0.isNaN ? nil : $0 } }, { .float($0) })
        return found.hits
    }

    /// The entities with a value in which the tokens stand side by side, or are at most `slop` moves away from that.
    private func phrase(_ key: String, _ tokens: [String], slop: Int) throws(GraphError) -> [IndexHit] {
        var candidates = try term(key, tokens[0])
        for token in tokens.dropFirst() {
            if candidates.isEmpty { return [] }
            candidates = Self.intersection(candidates, try term(key, token))
        }
        var result: [IndexHit] = []
        for candidate in candidates {
            try checkpoint()
            for case (_, .text(let text)) in reader.values(of: candidate.id, key: key) {
                guard try stands(tokens, in: analyzer.tokens(text), slop: slop) else { continue }
                result.append(candidate)
                break
            }
        }
        return result
    }

    /// Whether the tokens of a phrase occur in `tokens` in their order, moved against each other by at most `slop`
    /// places.
    private func stands(_ phrase: [String], in tokens: [String], slop: Int) throws(GraphError) -> Bool {
        var placesOfWords = Dictionary(phrase.map { (Array($0.utf8), [Int]()) }) { first, _ in first }
        for (place, token) in tokens.enumerated() { placesOfWords[Array(token.utf8)]?.append(place) }
        let places = phrase.map { placesOfWords[Array($0.utf8)] ?? [] }

        let searchesBetweenChecks = 1 << 16
        var searchCount = 0
        func fits(beginningAt start: Int) throws(GraphError) -> Bool {
            for (offset, list) in places.enumerated() {
                searchCount += 1
                if searchCount.isMultiple(of: searchesBetweenChecks) { try checkpoint() }
                let wanted = start + offset
                var low = 0
                var high = list.count
                while low < high {
                    let middle = (low + high) / 2
                    if list[middle] < wanted { low = middle + 1 } else { high = middle }
                }
                if low == list.count || list[low] - wanted > slop { return false }
            }
            return true
        }
        // Each occurrence of a token tells a place where the phrase would begin. When the phrase is there unchanged,
        // all tokens give the same place.
        for (offset, list) in places.prefix(slop == 0 ? 1 : places.count).enumerated() {
            for place in list where try fits(beginningAt: place - offset) { return true }
        }
        return false
    }
}
