internal import GraphModel

// Names of variables. In openCypher a keyword may be one. A declaration takes any word. An expression takes a reserved
// word only if the query has declared it in this spelling, so that a missing operand is still reported as such.
extension Parser {
    private func isReserved(_ keyword: Keyword) -> Bool {
        switch keyword {
        case .start: dialect == .cypher18
        case .create, .set, .delete, .foreach, .match, .where, .with, .return, .skip, .limit, .order, .by, .asc,
            .ascending, .desc, .descending, .and, .or, .xor, .not, .in, .is, .null, .true, .false:
            true
        case .union, .unwind, .merge, .optional, .case, .when, .then, .else, .detach, .remove, .distinct:
            dialect == .cypher9
        default: false
        }
    }

    /// Whether a token can declare a variable.
    func isName(_ count: Int = 0) -> Bool {
        let token = ahead(count)
        guard token.kind == .word else { return token.kind == .quotedName }
        return dialect == .cypher18
            ? !isReserved(token.keyword) : token.keyword != .null && token.keyword != .true && token.keyword != .false
    }

    /// Parses the name of a variable where no expression can stand.
    mutating func name(_ what: String) throws(GraphError) -> String {
        guard isName() else { throw expected(what) }
        return try alias(what)
    }

    /// Parses the name of a column, which may be any word in both dialects.
    mutating func alias(_ what: String) throws(GraphError) -> String {
        if current.keyword != .none { declaredKeywords.insert(text(current)) }
        return try symbolicName(what)
    }

    /// Parses a label, a type or a key. These may be keywords.
    mutating func symbolicName(_ what: String) throws(GraphError) -> String {
        guard current.kind == .quotedName || current.kind == .word else { throw expected(what) }
        defer { position += 1 }
        return Literals.name(current, source)
    }

    /// Parses a variable in an expression.
    mutating func variable() throws(GraphError) -> String {
        guard !isReserved(current.keyword) || isDeclaredKeyword else { throw expected("an expression") }
        return try symbolicName("an expression")
    }

    /// Parses the variable of a node or relationship pattern, if it has one. IS and WHERE may also begin the pattern.
    mutating func elementVariable() throws(GraphError) -> String? {
        if isNext(.is) || isNext(.where) {
            let closers: [Token.Kind] = [.closeParenthesis, .closeBracket]
            let isDescribed = (isNext(.is, 1) || isNext(.where, 1)) && !closers.contains(ahead(2).kind)
            guard isDescribed || (closers + [.colon, .openBrace, .star]).contains(ahead(1).kind) else { return nil }
        }
        return isName() ? try name("a variable") : nil
    }

    /// A pattern may read a property of an element before it declares that, so a dot counts as a declaration.
    private var isDeclaredKeyword: Bool {
        dialect == .cypher9
            && (isNext(.dot, 1) || !declaredKeywords.isEmpty && declaredKeywords.contains(text(current)))
    }

    /// Whether a keyword that precedes an operand comes next, such as NOT or DISTINCT, and not a variable of that name.
    func isPrefix(_ keyword: Keyword) -> Bool {
        guard isNext(keyword) else { return false }
        guard isDeclaredKeyword else { return true }
        switch ahead(1).kind {
        case .integer, .float, .string, .interpolation, .quotedName, .dollar, .openParenthesis: return true
        case .word: break
        default: return false
        }
        switch ahead(1).keyword {
        case .not, .case, .null, .true, .false: return true
        case .when: return keyword == .case && ![.case, .then].contains(tokens[position - 1].keyword)
        case .as, .contains, .starts, .ends, .end, .call, .on, .offset, .load:
            return declaredKeywords.contains(text(ahead(1)))
        case let next: return !isReserved(next) || declaredKeywords.contains(text(ahead(1)))
        }
    }

    mutating func acceptPrefix(_ keyword: Keyword) -> Bool { isPrefix(keyword) && accept(keyword) }
}
