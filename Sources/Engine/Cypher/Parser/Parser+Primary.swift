internal import GraphModel

extension Parser {
    mutating func primary() throws(GraphError) -> Expression {
        let token = current
        let offset = token.start
        // Within parentheses and brackets a `|` ends nothing outside.
        let outside = isBeforeBar
        isBeforeBar = false
        defer { isBeforeBar = outside }
        switch token.kind {
        case .integer:
            position += 1
            return Expression(.literal(.integer(try Literals.integer(token, source, isNegated: false))), at: offset)
        case .float:
            position += 1
            return Expression(.literal(.float(try Literals.float(token, source))), at: offset)
        case .string:
            position += 1
            return Expression(.literal(.string(try Literals.string(token, source, escapes))), at: offset)
        case .interpolation where dialect == .cypher9: return try interpolation()
        case .word, .quotedName:
            if dialect == .cypher18, mayBeginPattern(), let pattern = patternExpression(offset) { return pattern }
            return try word(token)
        case .openParenthesis:
            if mayBeginPattern(), let pattern = patternExpression(offset) { return pattern }
            position += 1
            let inner = try expression()
            try expect(.closeParenthesis)
            return inner
        case .openBracket: return try bracketed(offset)
        case .openBrace: return try braced(offset)
        case .dollar:
            position += 1
            guard current.kind == .word || current.kind == .quotedName || current.kind == .integer else {
                throw expected("the name of a parameter")
            }
            defer { position += 1 }
            return Expression(.parameter(Literals.name(current, source)), at: offset)
        default: throw expected("an expression")
        }
    }

    private mutating func patternExpression(_ offset: Int) -> Expression? {
        let start = position
        if noPatternAt.contains(start) { return nil }
        let found: Expression? = attempt { parser throws(GraphError) in
            let part = try parser.nested { parser throws(GraphError) in
                try parser.chain(nil, offset, isExpression: true)
            }
            return part.relationships.isEmpty ? nil : try parser.bounded(.pattern(part), at: offset)
        }
        if found == nil { noPatternAt.insert(start) }
        return found
    }

    private mutating func word(_ token: Token) throws(GraphError) -> Expression {
        let offset = token.start
        switch token.keyword {
        case .true, .false:
            position += 1
            return Expression(.literal(.boolean(token.keyword == .true)), at: offset)
        case .null:
            position += 1
            return Expression(.literal(.null), at: offset)
        // A map projection, although the word may begin a subquery.
        case _ where isNext(.openBrace, 1) && (isNext(.dot, 2) || isNext(.colon, 3) && isName(2)) && !isPrefix(.case):
            break
        case .case where dialect == .cypher9 && isPrefix(.case):
            return try nested { parser throws(GraphError) in try parser.conditional() }
        case .exists where isNext(.openBrace, 1): return try subquery(.exists)
        case .count where isNext(.openBrace, 1) && dialect == .cypher9: return try subquery(.count)
        case .collect where isNext(.openBrace, 1) && dialect == .cypher9: return try subquery(.collect)
        case .all where isBinding(2), .any where isBinding(2), .none_ where isBinding(2), .single where isBinding(2):
            return try quantifier(token)
        case .extract where isBinding(2), .filter where isBinding(2): return try extractOrFilter(token)
        case .reduce where isNext(.openParenthesis, 1): return try reduce(offset)
        case .shortestpath where isNext(.openParenthesis, 1), .allshortestpaths where isNext(.openParenthesis, 1):
            return Expression(.pattern(try shortest(nil, offset)), at: offset)
        default: break
        }
        if let function = try functionName() { return try call(function, offset) }
        return Expression(.variable(try variable()), at: offset)
    }

    /// The name of a function in lower case, if `f(` or `namespace.f(` comes next. The name and the parenthesis are
    /// then read.
    private mutating func functionName() throws(GraphError) -> String? {
        var count = 1
        while isNext(.dot, count), isNext(.word, count + 1) || isNext(.quotedName, count + 1) { count += 2 }
        guard isNext(.openParenthesis, count) else { return nil }
        var name = ""
        for index in 0..<count {
            let token = tokens[position + index]
            name += token.kind == .dot ? "." : Literals.name(token, source)
        }
        guard Intrinsic(rawValue: name.lowercased()) == nil else { throw fail("Unknown function '\(name)'") }
        position += count + 1
        let lowered = name.lowercased()
        return FunctionSynonyms.cypherNames[lowered] ?? lowered
    }

    /// Whether `all(x IN list WHERE …)` comes next. In `count(ALL (x IN list))` the word is the opposite of DISTINCT.
    var isQuantifierNext: Bool {
        guard isNext(.all), isBinding(2) else { return false }
        var (count, depth) = (2, 1)
        while depth > 0, !isNext(Token.Kind.end, count) {
            if depth == 1, isNext(.where, count), !isNext(.dot, count - 1) { return true }
            if [.openParenthesis, .openBracket, .openBrace].contains(ahead(count).kind) { depth += 1 }
            if [.closeParenthesis, .closeBracket, .closeBrace].contains(ahead(count).kind) { depth -= 1 }
            count += 1
        }
        return false
    }

    private mutating func call(_ function: String, _ offset: Int) throws(GraphError) -> Expression {
        if function == "count", accept(.star) {
            try expect(.closeParenthesis)
            return Expression(.countAll, at: offset)
        }
        if function == "trim", dialect == .cypher9 { return try trim(offset) }
        if let expanded = try shorthand(function, offset) { return expanded }
        let isDistinct = acceptPrefix(.distinct)
        if !isDistinct, Expression.aggregateNames.contains(function), !isQuantifierNext { _ = acceptPrefix(.all) }
        var arguments: [Expression] = []
        if !isNext(.closeParenthesis) {
            arguments = try list { parser throws(GraphError) in
                // SIGNED INTEGER is another name of INTEGER.
                if function == "vector", parser.isWord("INTEGER", 1) { _ = parser.acceptWord("SIGNED") }
                return try parser.expression()
            }
        }
        try expect(.closeParenthesis)
        if let aggregate = try collectingAggregate(function, isDistinct: isDistinct, arguments, offset) {
            return aggregate
        }
        // The form is written without quotes: `normalize(text, NFD)`.
        if function == "normalize", arguments.count == 2, case .variable(let form) = arguments[1].kind,
            Self.normalForms.contains(form.uppercased())
        {
            arguments[1] = Expression(.literal(.string(form)), at: arguments[1].offset)
        }
        if ["vector", "vector_distance", "vector_norm"].contains(function), let last = arguments.last,
            case .variable(let word) = last.kind
        {
            arguments[arguments.count - 1] = Expression(.literal(.string(word)), at: last.offset)
        }
        return try bounded(.function(function, distinct: isDistinct, arguments), at: offset)
    }

    /// The arguments of `trim([BOTH | LEADING | TRAILING] [characters] FROM text)`, or ordinary ones.
    private mutating func trim(_ offset: Int) throws(GraphError) -> Expression {
        var name = "trim"
        // A variable may have one of these names.
        if [.word, .quotedName, .string, .interpolation, .dollar].contains(ahead(1).kind) {
            name =
                ["BOTH": "btrim", "LEADING": "ltrim", "TRAILING": "rtrim"].first { acceptWord($0.key) }?.value ?? name
        }
        var arguments: [Expression] = []
        if !isPrefix(.from), !isNext(.closeParenthesis) {
            arguments = try list { parser throws(GraphError) in try parser.expression() }
        }
        if accept(.from) { arguments.insert(try expression(), at: 0) } else if name != "trim" { throw expected("FROM") }
        try expect(.closeParenthesis)
        return try bounded(.function(name, distinct: false, arguments), at: offset)
    }

    private mutating func subquery(_ kind: Expression.Subquery) throws(GraphError) -> Expression {
        let offset = current.start
        position += 1
        // In `EXISTS { (a)-->(b) WHERE … }` the word MATCH is left out.
        if isNext(.openBrace), beginsPatterns(1) {
            let start = ahead(1).start
            position += 1
            let outside = deepest
            deepest = 0
            defer { deepest = max(deepest, outside) }
            let parts = try nested { parser throws(GraphError) in try parser.matchPatterns() }
            var clauses = [Clause(kind: .match(parts, optional: false), offset: start)]
            let at = current.start
            if accept(.where) { clauses.append(Clause(kind: .filter(try expression()), offset: at)) }
            try expect(.closeBrace)
            let body = QueryBody(
                branches: [clauses], unionIsDistinct: true, offset: start, text: text(from: start), depth: deepest)
            return try bounded(.subquery(kind, body), at: offset)
        }
        let body = try bracedBody()
        return try bounded(.subquery(kind, body), at: offset)
    }

}
