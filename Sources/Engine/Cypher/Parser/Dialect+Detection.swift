package import GraphModel

extension Dialect {
    /// Guesses the dialect of a query without a `CYPHER` prefix.
    ///
    /// A Cypher 1.8 query begins with START, or with CREATE when it reads nothing. So a query that begins with any
    /// other clause is openCypher. A query that begins with CREATE is openCypher if it contains something that only
    /// openCypher has, or if only the openCypher parser can read it. If it could be both, it counts as Cypher 1.8.
    public static func detect(in text: String) -> Dialect { detect(in: text, preferring: .cypher18) }

    /// - Parameters:
    ///   - preferred: the dialect of a query with CREATE that both parsers read, or neither.
    ///   - requireRoom: as for the parser. Once it has thrown, the result means nothing.
    package static func detect(
        in text: String, preferring preferred: Dialect, requireRoom: GrowthMeter.RequireRoom? = nil
    ) -> Dialect {
        func canRead(_ dialect: Dialect) -> Bool {
            (try? Parser.parse(text, dialect: dialect, requireRoom: requireRoom)) != nil
        }
        var meter = GrowthMeter(requireRoom)
        let tokens = try? Lexer.tokens(Array(text.utf8)) { () throws(GraphError) in try meter.add(Parser.tokenByteCount)
        }
        guard let tokens,
            let start = tokens.firstIndex(where: { $0.keyword != .explain && $0.keyword != .profile })
        else { return .cypher9 }
        switch tokens[start].keyword {
        case .start:
            // In Cypher 1.8, `=` follows the first name.
            let next = Array(tokens[start...].dropFirst().prefix(2))
            let startsDatabase = next.first?.keyword == .database && next.last?.kind != .equal
            return startsDatabase ? .cypher9 : .cypher18
        // A version decides for itself. Options without one are of later languages.
        case .cypher: return tokens[start...].dropFirst().first?.kind == .word ? .cypher9 : .cypher18
        case .create:
            if holdsOpenCypher(tokens) { return .cypher9 }
            let other: Dialect = preferred == .cypher18 ? .cypher9 : .cypher18
            return !canRead(preferred) && canRead(other) ? other : preferred
        default: return .cypher9
        }
    }

    /// Whether the query has a keyword, a symbol or a form that Cypher 1.8 lacks.
    private static func holdsOpenCypher(_ tokens: ContiguousArray<Token>) -> Bool {
        func kind(_ index: Int) -> Token.Kind { tokens.indices.contains(index) ? tokens[index].kind : .end }
        func keyword(_ index: Int) -> Keyword { tokens.indices.contains(index) ? tokens[index].keyword : .none }
        func isWord(_ index: Int) -> Bool { kind(index) == .word || kind(index) == .quotedName }
        var isInMatch = false
        for (index, token) in tokens.enumerated() {
            switch token.kind {
            case .dollar, .plusEqual: return true
            // `(n:Label` or `(:Label`.
            case .openParenthesis:
                if kind(index + 1) == .colon || isWord(index + 1) && kind(index + 2) == .colon { return true }
            // In Cypher 1.8 a node has a map of properties only in CREATE.
            case .openBrace: if isInMatch { return true }
            default: break
            }
            // In `n.index`, `{index: 1}` and `-[:INDEX]->` the word is a name, even if it spells a keyword.
            if token.keyword == .none || kind(index - 1) == .dot || kind(index + 1) == .colon { continue }
            switch token.keyword {
            // `EXISTS { MATCH …` or `COUNT { (a)-->(b) }`. The parenthesis matters, because a node may be called
            // `count` and have a map.
            case .exists, .count, .collect:
                let opensPattern = kind(index + 2) == .openParenthesis || keyword(index + 2) == .match
                if kind(index + 1) == .openBrace, opensPattern { return true }
            default: break
            }
            let isInList = kind(index - 1) == .colon || kind(index - 1) == .bar
            if isInList, kind(index + 1) != .openParenthesis, !isWord(index + 1) { continue }
            switch token.keyword {
            case .merge, .unwind, .union, .remove, .detach, .optional, .index, .constraint:
                if kind(index - 1) != .openParenthesis { return true }
            case .case: if tokens[index...].contains(where: { $0.keyword == .when }) { return true }
            case .starts, .ends: if keyword(index + 1) == .with { return true }
            case .contains:
                let isBehindValue = isWord(index - 1) || [.string, .closeParenthesis].contains(kind(index - 1))
                if keyword(index - 1) == .none, isBehindValue { return true }
            case .set: if isWord(index + 1), kind(index + 2) == .colon { return true }
            case .match: isInMatch = true
            default: break
            }
            switch token.keyword {
            case .where, .with, .return, .create, .set, .delete, .foreach, .start: isInMatch = false
            default: break
            }
        }
        return false
    }
}
