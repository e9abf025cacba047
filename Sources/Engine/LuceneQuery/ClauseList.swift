/// The clauses between one pair of parentheses, with the roles that the operators give them.
struct ClauseList {
    private let defaultOperator: IndexQuery.Operator
    private let hasTerms: ((String) -> Bool)?
    private var clauses: [IndexQuery.Clause] = []
    /// Set while the last clause is made of neighbouring words.
    private var lastWords: (words: [String], key: String)?
    /// Whether nothing was added, not even a stop word.
    private(set) var isEmpty = true

    /// - Parameter hasTerms: see ``IndexQuery/parseFullText(_:hasTerms:)``.
    init(defaultOperator: IndexQuery.Operator, hasTerms: ((String) -> Bool)?) {
        self.defaultOperator = defaultOperator
        self.hasTerms = hasTerms
    }

    var query: IndexQuery {
        clauses.count == 1 && clauses[0].role != .excluded ? clauses[0].query : .combined(clauses)
    }

    /// Appends a clause. Its conjunction also decides the role of the clause before it.
    mutating func add(_ query: IndexQuery, after conjunction: IndexQuery.Operator?, sign: IndexQuery.Role?) {
        isEmpty = false
        if conjunction == .and { setLast(.required) }
        if conjunction == .or, defaultOperator == .and { setLast(.optional) }
        guard !isVoid(query) else { return }
        let joinedBy = conjunction ?? defaultOperator
        clauses.append(.init(sign ?? (joinedBy == .and ? .required : .optional), query))
        lastWords = nil
    }

    /// Appends neighbouring words as one text.
    mutating func add(_ words: [String], key: String) {
        let query = Self.text(of: words[...], key: key)
        add(query, after: nil, sign: nil)
        if !isVoid(query) { lastWords = (words, key) }
    }

    private static func text(of words: ArraySlice<String>, key: String) -> IndexQuery {
        .matching(key: key, .text(words.joined(separator: " "), slop: IndexQuery.unquotedSlop))
    }

    private mutating func setLast(_ role: IndexQuery.Role) {
        separateLastWord()
        guard let last = clauses.last, last.role != .excluded else { return }
        clauses[clauses.count - 1] = .init(role, last.query)
    }

    /// In `big dog the AND cat` the operator passes over the stop word, and makes only `dog` required.
    private mutating func separateLastWord() {
        guard let (words, key) = lastWords, let hasTerms, let place = words.lastIndex(where: hasTerms) else { return }
        lastWords = nil
        clauses.removeLast()
        if place > 0 { clauses.append(.init(.optional, Self.text(of: words[..<place], key: key))) }
        clauses.append(.init(.optional, Self.text(of: words[place...place], key: key)))
    }

    /// Whether the analyzer leaves nothing of a query.
    private func isVoid(_ query: IndexQuery) -> Bool {
        guard let hasTerms else { return false }
        return switch query {
        case .matching(_, .text(let text, let slop)): slop != IndexQuery.regularExpressionSlop && !hasTerms(text)
        case .combined(let clauses): clauses.isEmpty
        case .boosted(let inner, _): isVoid(inner)
        case .matching, .everything: false
        }
    }
}
