internal import GraphModel

/// Parses query strings by recursive descent over their characters.
///
/// Operators have no precedence, as in Lucene. `AND`, `OR`, `NOT`, `+` and `-` each make the clauses beside them
/// required, optional or excluded. So in `a OR b AND c` b and c are required, and a only adds to the score.
struct QueryParser {
    private let text: String
    private let scalars: [Unicode.Scalar]
    private let key: String?
    private let defaultOperator: IndexQuery.Operator
    private var position = 0
    private var depth = 0
    private var clauseCount = 0
    var isLucene9 = false
    /// See ``IndexQuery/parseFullText(_:hasTerms:)``.
    var hasTerms: ((String) -> Bool)?
    private static let depthMaximum = 100
    /// For full text. It is far above the limit on terms, since stop words do not count there.
    private static let clauseCountMaximum = 100_000

    init(_ text: String, key: String?, defaultOperator: IndexQuery.Operator) {
        self.text = text
        scalars = Array(text.unicodeScalars)
        self.key = key
        self.defaultOperator = defaultOperator
    }

    mutating func parse() throws(GraphError) -> IndexQuery {
        let query = try combination(key)
        if position < scalars.count { throw fail("\")\" closes nothing") }
        return query
    }

    // MARK: Characters

    private var next: Unicode.Scalar? { position < scalars.count ? scalars[position] : nil }

    private mutating func accept(_ scalar: Unicode.Scalar) -> Bool {
        guard next == scalar else { return false }
        position += 1
        return true
    }

    private static func isBlank(_ scalar: Unicode.Scalar) -> Bool {
        scalar == " " || scalar == "\t" || scalar == "\n" || scalar == "\r" || scalar == "\u{3000}"
    }

    private static func endsWord(_ scalar: Unicode.Scalar) -> Bool {
        isBlank(scalar) || "!():^[]\"{}~".unicodeScalars.contains(scalar)
    }

    private mutating func skipBlanks() {
        while let scalar = next, Self.isBlank(scalar) { position += 1 }
    }

    private func fail(_ problem: String, at place: Int? = nil) -> GraphError {
        GraphError(.argumentError, "index query \"\(text)\", character \((place ?? position) + 1): \(problem)")
    }

    /// Takes a word that is an operator of its own, such as `AND` or `&&`.
    private mutating func accept(word: String) -> Bool {
        let word = Array(word.unicodeScalars)
        let end = position + word.count
        guard end <= scalars.count, scalars[position..<end].elementsEqual(word) else { return false }
        if end < scalars.count, !Self.isBlank(scalars[end]), !"(\"[{+-!".unicodeScalars.contains(scalars[end]) {
            return false
        }
        position = end
        return true
    }

    // MARK: Clauses

    /// Parses clauses up to the end of the text or to a closing parenthesis.
    private mutating func combination(_ key: String?) throws(GraphError) -> IndexQuery {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMaximum else {
            throw fail("parentheses are nested deeper than \(Self.depthMaximum)")
        }
        var clauses = ClauseList(defaultOperator: defaultOperator, hasTerms: hasTerms)
        while true {
            skipBlanks()
            if next == nil || next == ")" { break }
            try countClause()
            if let key, let words = try neighbouringWords() {
                clauses.add(words, key: key)
                continue
            }
            let start = position
            let conjunction = conjunction()
            if clauses.isEmpty && conjunction != nil { throw fail("AND and OR stand between two terms", at: start) }
            skipBlanks()
            let sign = sign()
            skipBlanks()
            if next == nil || next == ")" { throw fail("a term has to follow here") }
            clauses.add(try clause(key), after: conjunction, sign: sign)
        }
        if clauses.isEmpty { throw fail("a term is missing, as in key:value") }
        return clauses.query
    }

    private mutating func countClause() throws(GraphError) {
        clauseCount += 1
        guard isLucene9, clauseCount > Self.clauseCountMaximum else { return }
        throw GraphError(.argumentError, "the query has more than \(Self.clauseCountMaximum) words: shorten it")
    }

    private mutating func conjunction() -> IndexQuery.Operator? {
        if accept(word: "AND") || accept(word: "&&") { return .and }
        if accept(word: "OR") || accept(word: "||") { return .or }
        return nil
    }

    /// The role that `+`, `-`, `!` or `NOT` asks for.
    private mutating func sign() -> IndexQuery.Role? {
        if isAtBareOperator { return nil }
        if accept("+") { return .required }
        if accept("-") || accept("!") || accept(word: "NOT") { return .excluded }
        return nil
    }

    /// Takes two or more plain words in a row. The analyzer gets them together, so that `keyword` finds `New York`.
    private mutating func neighbouringWords() throws(GraphError) -> [String]? {
        guard hasTerms != nil else { return nil }
        let start = position
        var words: [String] = []
        while let word = try plainWord() {
            if !words.isEmpty { try countClause() }
            words.append(word)
        }
        if words.count > 1 { return words }
        position = start
        return nil
    }

    /// Takes a word without wildcards that no operator, key, boost or similarity concerns, and the blanks behind it.
    private mutating func plainWord() throws(GraphError) -> String? {
        let start = position
        var end = start
        defer { position = end }
        guard let first = next, !"+-!():^[]\"{}~".unicodeScalars.contains(first), regularExpressionEnd == nil,
            conjunction() == nil, sign() == nil
        else { return nil }
        let word = try self.word()
        skipBlanks()
        let behind = position
        if word.hasWildcards || next == ":" || next == "~" || next == "^" || isAtLoneStar { return nil }
        if conjunction() != nil { return nil }
        end = behind
        return word.text
    }

    private var isAtLoneStar: Bool {
        guard next == "*" else { return false }
        return position + 1 == scalars.count || Self.endsWord(scalars[position + 1])
    }

    /// Whether a sign stands alone, as in `a - b`. It is a term then.
    private var isAtBareOperator: Bool {
        isLucene9 && position + 1 < scalars.count && "+-!".unicodeScalars.contains(scalars[position])
            && Self.isBlank(scalars[position + 1])
    }

    private mutating func clause(_ key: String?) throws(GraphError) -> IndexQuery {
        let start = position
        if next == "(" { return try group(key) }
        if next == "\"" || next == "[" || next == "{" || isLucene9 && next == "/" { return try condition(key, start) }
        if next == "*", position + 2 < scalars.count, scalars[position + 1] == ":", scalars[position + 2] == "*" {
            position += 3
            return try boosted(.everything)
        }
        let word = try self.word()
        let end = position
        skipBlanks()
        guard accept(":") else {
            position = end
            return try condition(key, word, start)
        }
        if word.hasWildcards { throw fail("a key cannot have wildcards (escape them with \\)", at: start) }
        skipBlanks()
        let named = word.text
        if next == "(" { return try group(named) }
        if next == nil || next == ")" { throw fail("a value has to follow \"\(named):\"") }
        return try condition(named, position)
    }

    private mutating func group(_ key: String?) throws(GraphError) -> IndexQuery {
        let start = position
        position += 1
        let query = try combination(key)
        guard accept(")") else { throw fail("this parenthesis is not closed", at: start) }
        return try boosted(query)
    }

    // MARK: Conditions

    /// The key of a term; throws when neither the term nor the caller names one.
    private func require(_ key: String?, _ place: Int) throws(GraphError) -> String {
        if let key { return key }
        throw fail("which key? write key:value", at: place)
    }

    private mutating func condition(_ key: String?, _ start: Int) throws(GraphError) -> IndexQuery {
        let opening = next
        if opening == "[" || opening == "{" {
            let key = try require(key, start)
            return try boosted(.matching(key: key, try range()))
        }
        if opening == "\"" {
            let key = try require(key, start)
            let phrase = try quoted()
            var slop = 0
            skipBlanksBeforeSuffix()
            if accept("~") { slop = Int(min(try number() ?? 0, 1_000_000)) }
            return try boosted(.matching(key: key, .text(phrase, slop: slop)))
        }
        if let end = regularExpressionEnd {
            let pattern = String(String.UnicodeScalarView(scalars[position + 1..<end]))
            position = end + 1
            return try boosted(
                .matching(key: try require(key, start), .text(pattern, slop: IndexQuery.regularExpressionSlop)))
        }
        return try condition(key, try word(), start)
    }

    /// The place of the closing slash, if a regular expression begins here.
    private var regularExpressionEnd: Int? {
        guard isLucene9, next == "/" else { return nil }
        return (position + 1..<scalars.count).first { scalars[$0] == "/" && scalars[$0 - 1] != "\\" }
    }

    /// In Lucene 9, blanks may stand before `~` and `^`.
    private mutating func skipBlanksBeforeSuffix() { if isLucene9 { skipBlanks() } }

    private mutating func condition(_ key: String?, _ word: Word, _ start: Int) throws(GraphError) -> IndexQuery {
        let key = try require(key, start)
        var boost: Double?
        var condition = IndexQuery.Condition.text(word.text, slop: isLucene9 ? IndexQuery.unquotedSlop : 0)
        if word.hasWildcards { condition = .wildcard(WildcardPattern(word.units)) }
        // Boost and similarity may come in either order.
        for _ in 0..<2 {
            skipBlanksBeforeSuffix()
            if accept("~") {
                let place = position
                let number = try number() ?? (isLucene9 ? 2 : FuzzyTerm.defaultSimilarity)
                // Lucene 9 lets the wildcards win.
                if isLucene9, word.hasWildcards { continue }
                guard !word.hasWildcards else { throw fail("a term with wildcards cannot be fuzzy", at: place - 1) }
                guard let fuzzy = FuzzyTerm(word.text, number) else {
                    throw fail("after ~ stands a similarity from 0 to 1, or a whole number of edits", at: place)
                }
                condition = .fuzzy(fuzzy)
            } else if boost == nil, next == "^" {
                boost = try boostFactor()
            }
        }
        let query = IndexQuery.matching(key: key, condition)
        return boost.map { .boosted(query, by: $0) } ?? query
    }

    private mutating func boosted(_ query: IndexQuery) throws(GraphError) -> IndexQuery {
        skipBlanksBeforeSuffix()
        return next == "^" ? .boosted(query, by: try boostFactor()) : query
    }

    private mutating func boostFactor() throws(GraphError) -> Double {
        position += 1
        guard let factor = try number() else { throw fail("after ^ stands a number") }
        return factor
    }

    /// Parses digits with an optional fraction; nil when there are none.
    private mutating func number() throws(GraphError) -> Double? {
        let start = position
        while let scalar = next, ("0"..."9").contains(scalar) || scalar == "." { position += 1 }
        if position == start { return nil }
        var digits = String.UnicodeScalarView()
        digits.append(contentsOf: scalars[start..<position])
        guard let number = Double(String(digits)) else {
            throw fail("\"\(String(digits))\" is not a number", at: start)
        }
        return number
    }

    private mutating func range() throws(GraphError) -> IndexQuery.Condition {
        let start = position
        let includesLower = next == "["
        position += 1
        let lower = try bound()
        skipBlanks()
        guard accept(word: "TO") else { throw fail("a range is [a TO b], or {a TO b} without its bounds") }
        let upper = try bound()
        skipBlanks()
        guard next == "]" || next == "}" else {
            throw fail(
                next == nil ? "this range is not closed" : "a range ends with ] or }", at: next == nil ? start : nil)
        }
        let includesUpper = next == "]"
        position += 1
        return .range(
            lower.map { .init($0, isIncluded: includesLower) }, upper.map { .init($0, isIncluded: includesUpper) })
    }

    /// Parses the rest of an escape, behind its `\`: either a character that stands for itself, or `u` and four
    /// hexadecimal digits. As in Java, two such escapes in a row can form one character, as a surrogate pair.
    private mutating func escaped() throws(GraphError) -> Unicode.Scalar {
        let start = position - 1
        guard let scalar = next else { throw fail("\\ escapes the next character, and there is none") }
        position += 1
        if scalar != "u" { return scalar }
        let unit = try codeUnit(start)
        if let scalar = Unicode.Scalar(unit) { return scalar }
        if UTF16.isLeadSurrogate(unit), accept("\\"), accept("u") {
            let second = try codeUnit(start)
            let value = 0x10000 + ((UInt32(unit) & 0x3FF) << 10) + (UInt32(second) & 0x3FF)
            if UTF16.isTrailSurrogate(second), let scalar = Unicode.Scalar(value) { return scalar }
        }
        throw fail("this is half a character", at: start)
    }

    /// The character that `scalar`, which was just taken, stands for. Used where wildcards have no meaning.
    private mutating func literal(_ scalar: Unicode.Scalar) throws(GraphError) -> Unicode.Scalar {
        if scalar != "\\" || next == nil { return scalar }
        return try escaped()
    }

    private mutating func codeUnit(_ start: Int) throws(GraphError) -> UInt16 {
        var unit: UInt16 = 0
        for _ in 0..<4 {
            guard let scalar = next, scalar.isASCII, let digit = Character(scalar).hexDigitValue else {
                throw fail("after \\u stand four hexadecimal digits", at: start)
            }
            unit = unit << 4 | UInt16(digit)
            position += 1
        }
        return unit
    }

    /// Parses a bound of a range; nil for `*`, which means no bound.
    private mutating func bound() throws(GraphError) -> String? {
        skipBlanks()
        if next == "\"" { return try quoted() }
        let start = position
        var result = String.UnicodeScalarView()
        while let scalar = next, !Self.isBlank(scalar), scalar != "]", scalar != "}" {
            position += 1
            result.append(try literal(scalar))
        }
        if position == start { throw fail("a bound of the range is missing") }
        return position == start + 1 && scalars[start] == "*" ? nil : String(result)
    }

    private mutating func quoted() throws(GraphError) -> String {
        let start = position
        position += 1
        var result = String.UnicodeScalarView()
        while let scalar = next {
            position += 1
            if scalar == "\"" { return String(result) }
            result.append(try literal(scalar))
        }
        throw fail("this quotation mark is not closed", at: start)
    }

    /// The characters of a term. `*` and `?` are wildcards unless they were escaped.
    private struct Word {
        var units: [WildcardPattern.Unit] = []
        var hasWildcards: Bool { units.contains { if case .scalar = $0 { false } else { true } } }
        var text: String {
            var view = String.UnicodeScalarView()
            for case .scalar(let scalar) in units { view.append(scalar) }
            return String(view)
        }
    }

    private mutating func word() throws(GraphError) -> Word {
        let start = position
        var word = Word()
        if isAtBareOperator, accept("!") { return word }
        while let scalar = next {
            if Self.endsWord(scalar) { break }
            if hasTerms != nil, position > start, regularExpressionEnd != nil { break }
            position += 1
            switch scalar {
            case "\\": word.units.append(.scalar(try escaped()))
            case "*": word.units.append(.many)
            case "?": word.units.append(.one)
            default: word.units.append(.scalar(scalar))
            }
        }
        if position == start, let scalar = next { throw fail("\"\(scalar)\" cannot stand here (escape it with \\)") }
        return word
    }
}
