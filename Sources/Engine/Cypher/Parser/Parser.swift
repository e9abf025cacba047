public import GraphModel

/// Parses queries of both dialects by recursive descent.
///
/// It looks a few tokens ahead. It tries and goes back only where `(` or `[` may begin a pattern. The depth of nesting
/// is limited, so no query can exhaust the stack.
public struct Parser {
    let source: [UInt8]
    let tokens: ContiguousArray<Token>
    var position = 0
    var depth = 0
    /// The depth of the deepest expression in the innermost subquery, so far.
    var deepest = 0
    /// Whether a `|` ends the expression that is read, instead of joining labels.
    var isBeforeBar = false
    /// Tokens at which no pattern could be read. Without this memory each level of nested brackets would be tried twice
    /// as often as the one around it.
    var noPatternAt: Set<Int> = []
    var noComprehensionAt: Set<Int> = []
    /// The keywords that the query has declared as variables, as it spells them.
    var declaredKeywords: Set<String> = []
    /// The offsets of the SEARCH clauses so far.
    var searchOffsets: [Int] = []
    var directives: [Directive] = []
    var usedDatabases: Set<String> = []
    var rewrittenFunctions: Set<String> = []
    var dialect: Dialect
    var isCypher25 = false
    private var answersAsNeo4j: Bool = false
    var escapes: Literals.Escapes { dialect == .cypher18 ? .ofCypher18 : answersAsNeo4j ? .ofNeo4j : .usual }
    private var meter: GrowthMeter
    /// Why the caller has ended the work. An ``attempt(_:)`` must not hide that.
    private var refusal: GraphError?
    /// How often a statement's bytes are kept: as the source, in literals, and in the texts that a plan shows.
    private static let textCopyCount = 6
    /// What a token takes by itself, and what a nested part takes in the tree and in the plan.
    static let tokenByteCount = 128
    private static let partByteCount = 256
    static let depthMaximum = 200
    package static let expressionDepthMaximum = 250
    /// The longest query that is accepted, in bytes.
    public static let queryByteCountMaximum = 16 << 20

    /// Parses a statement. A prefix such as `CYPHER 1.8` overrides the dialect. It may stand before or behind EXPLAIN and
    /// PROFILE.
    ///
    /// - Throws: `.syntaxError` with line and column, and a caret under the place.
    public static func parse(_ text: String, dialect: Dialect) throws(GraphError) -> Query {
        try parse(text, dialect: dialect, requireRoom: nil)
    }

    /// The most memory that parsing a text of this length can ask for, for callers that cannot wait to be asked.
    package static func byteCountMaximum(forTextOf byteCount: Int) -> Int {
        byteCount * (textCopyCount + tokenByteCount + partByteCount / 2)
    }

    /// - Parameters:
    ///   - isCypher25: whether openCypher without a prefix is Cypher 25.
    ///   - answersAsNeo4j: whether strings have only the escapes that Neo4j has.
    ///   - requireRoom: is called now and then, with the memory that the text, its tree and its plan will take.
    package static func parse(
        _ text: String, dialect: Dialect, isCypher25: Bool = false, answersAsNeo4j: Bool = false,
        requireRoom: GrowthMeter.RequireRoom?
    ) throws(GraphError) -> Query {
        let byteCount = text.utf8.count
        guard byteCount <= queryByteCountMaximum else {
            throw GraphError(.syntaxError, "the query has \(byteCount) bytes, the limit is \(queryByteCountMaximum)")
        }
        var meter = GrowthMeter(requireRoom)
        try meter.add(textCopyCount * byteCount)
        let source = Array(text.utf8)
        let tokens = try Lexer.tokens(source) { () throws(GraphError) in try meter.add(tokenByteCount) }
        var parser = Parser(source: source, tokens: tokens, dialect: dialect, meter: meter)
        parser.answersAsNeo4j = answersAsNeo4j
        parser.isCypher25 = isCypher25 && dialect == .cypher9
        do throws(GraphError) { return try parser.statement() } catch { throw parser.refusal ?? error }
    }

    /// Parses a text that is one expression of openCypher. The caller limits its length.
    package static func parseExpression(_ text: String) throws(GraphError) -> Expression {
        let source = Array(text.utf8)
        let tokens = try Lexer.tokens(source) {}
        var parser = Parser(source: source, tokens: tokens, dialect: .cypher9, meter: GrowthMeter(nil))
        let expression = try parser.expression()
        guard parser.current.kind == .end else { throw parser.expected("the end of the expression") }
        return expression
    }

    private init(source: [UInt8], tokens: ContiguousArray<Token>, dialect: Dialect, meter: GrowthMeter) {
        self.source = source
        self.tokens = tokens
        self.dialect = dialect
        self.meter = meter
    }

    // MARK: Tokens

    var current: Token { tokens[position] }
    func ahead(_ count: Int) -> Token { tokens[min(position + count, tokens.count - 1)] }

    func fail(_ message: String, at offset: Int? = nil) -> GraphError {
        .syntax(message, at: offset ?? current.start, in: source)
    }

    func text(_ token: Token) -> String { String(decoding: source[token.start..<token.end], as: UTF8.self) }

    /// The text from a byte offset to the end of the last token that was read.
    func text(from start: Int) -> String {
        String(decoding: source[start..<max(start, tokens[max(position - 1, 0)].end)], as: UTF8.self)
    }

    func expected(_ what: String) -> GraphError {
        // What was found may be a password, with its quotes or without.
        if source.mentionsPassword { return fail("expected \(what)") }
        let found = current.kind == .end ? "the end of the query" : "\"\(text(current).prefix(40))\""
        return fail("expected \(what), found \(found)").with(tokens.count == 1 ? .unexpectedEnd : .unexpectedInput)
    }

    func isNext(_ kind: Token.Kind, _ count: Int = 0) -> Bool { ahead(count).kind == kind }

    mutating func accept(_ kind: Token.Kind) -> Bool {
        guard tokens[position].kind == kind else { return false }
        position += 1
        return true
    }

    mutating func expect(_ kind: Token.Kind) throws(GraphError) {
        guard accept(kind) else { throw expected("\"\(Token.text(of: kind))\"") }
    }

    func isNext(_ keyword: Keyword, _ count: Int = 0) -> Bool { ahead(count).keyword == keyword }

    mutating func accept(_ keyword: Keyword) -> Bool {
        guard tokens[position].keyword == keyword else { return false }
        position += 1
        return true
    }

    mutating func expect(_ keyword: Keyword) throws(GraphError) {
        guard accept(keyword) else { throw expected(keyword.text) }
    }

    /// Runs `body` one level deeper. Throws when the query is nested too deeply.
    mutating func nested<R>(_ body: (inout Parser) throws(GraphError) -> R) throws(GraphError) -> R {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMaximum else { throw fail("nested deeper than \(Self.depthMaximum) levels") }
        do throws(GraphError) { try meter.add(Self.partByteCount) } catch { refusal = error }
        if let refusal { throw refusal }
        return try body(&self)
    }

    /// Tries to parse something. When that fails, it goes back to where it was and returns nil.
    mutating func attempt<R>(_ body: (inout Parser) throws(GraphError) -> R?) -> R? {
        let (before, level) = (position, depth)
        if let result = try? body(&self) { return result }
        (position, depth) = (before, level)
        return nil
    }

    /// Parses one or more elements with commas between them.
    mutating func list<T>(_ element: (inout Parser) throws(GraphError) -> T) throws(GraphError) -> [T] {
        var result = [try element(&self)]
        while accept(.comma) { result.append(try element(&self)) }
        return result
    }

    // MARK: Statements

    private mutating func statement() throws(GraphError) -> Query {
        var mode = Query.Mode.run
        try prefix()
        if accept(.explain) { mode = .explain } else if accept(.profile) { mode = .profile }
        if mode != .run { try prefix() }
        let statement: Query.Statement
        var shown = source
        try useClause()
        let managing = try databaseCommand()
        if let managing {
            statement = .query(managing.body)
        } else if let body = try roleCommand() {
            statement = .query(body)
        } else if let command = try accountCommand() {
            statement = .accounts(command)
            shown = sourceWithoutStrings
        } else if let command = try schemaCommand() {
            statement = .schema(command)
        } else if let body = try command() {
            statement = .query(body)
        } else {
            statement = .query(try queryBody(isSubquery: false))
        }
        _ = accept(.semicolon)
        guard current.kind == .end else { throw expected("the end of the query") }
        return Query(
            dialect: dialect, mode: mode, statement: statement, source: shown, isCypher25: isCypher25,
            directives: directives, usedDatabases: usedDatabases.sorted(),
            rewrittenFunctions: rewrittenFunctions.sorted(), databaseCommand: managing?.command)
    }

    private var isAtEnd: Bool {
        isNext(Token.Kind.end) || isNext(.semicolon) || isNext(.closeBrace) || isNext(.union) || isNext(.when)
            || isNext(.else) || isAtNext
    }

    mutating func clauses(isSubquery: Bool) throws(GraphError) -> [Clause] {
        try useClause()
        var clauses: [Clause] = []
        var returned = false
        while !isAtEnd {
            if returned {
                throw fail(
                    tokens[position - 1].keyword == .finish
                        ? "nothing may follow FINISH" : "nothing may follow RETURN and its ORDER BY, SKIP and LIMIT")
            }
            let parsed = try clause(isFirst: clauses.isEmpty)
            try checkOrder(parsed[0], after: clauses.last)
            clauses.append(contentsOf: parsed)
            if case .return = parsed[parsed.count - 1].kind { returned = true }
            // USE may also follow the WITH that imports.
            if isSubquery, clauses.count == 1, case .with = clauses[0].kind { try useClause() }
        }
        if !isSubquery, let implied = Self.impliedReturn(clauses) { clauses.append(implied) }
        guard let last = clauses.last else { throw expected(dialect == .cypher18 ? "START or CREATE" : "a clause") }
        if !isSubquery { try checkEnd(last) }
        return clauses
    }

    /// Checks the order of clauses. openCypher requires a WITH between writing and reading.
    private func checkOrder(_ clause: Clause, after before: Clause?) throws(GraphError) {
        guard dialect == .cypher9, !isCypher25, let before, before.isUpdating, !clause.isUpdating else { return }
        if case .inTransactions = before.kind { return }
        if case .subquery = before.kind { return }
        switch clause.kind {
        case .match, .unwind, .call, .subquery, .start:
            throw fail("a WITH is required between an updating clause and what reads after it", at: clause.offset)
        default: break
        }
    }

    private func checkEnd(_ last: Clause) throws(GraphError) {
        switch last.kind {
        case .start, .match, .filter, .with, .unwind:
            throw fail("a query that only reads must end with RETURN", at: current.start)
        case .call(let call) where call.loadsCSV:
            throw fail("LOAD CSV needs a clause after it that takes its rows", at: current.start)
        default: break
        }
    }
}

extension Clause {
    /// Whether this clause changes the graph.
    public var isUpdating: Bool {
        switch kind {
        case .create, .createUnique, .merge, .set, .remove, .delete, .forEach: true
        case .subquery(let body, _), .inTransactions(let body, _, _): body.isUpdating
        case .start, .match, .filter, .with, .unwind, .return, .call: false
        }
    }
}

extension QueryBody {
    /// Whether any clause changes the graph.
    public var isUpdating: Bool { branches.contains { $0.contains(where: \.isUpdating) } }
}
