internal import GraphModel

extension Parser {
    mutating func patterns() throws(GraphError) -> [PatternPart] {
        try list { parser throws(GraphError) in try parser.patternPart() }
    }

    /// - Parameter allowsRepeats: whether the match mode is REPEATABLE ELEMENTS.
    mutating func patternPart(allowsRepeats: Bool = false) throws(GraphError) -> PatternPart {
        let offset = current.start
        var pathVariable: String?
        if isName(), isNext(.equal, 1) {
            let variable = try name("a path's name")
            position += 1
            if isNext(.openBrace), dialect == .cypher18 {
                // `CREATE n = {map}`.
                let node = PatternNode(variable: variable, labels: [], properties: try primary(), offset: offset)
                return PatternPart(pathVariable: nil, shortest: .none, nodes: [node], relationships: [], offset: offset)
            }
            pathVariable = variable
        } else if dialect == .cypher18, isNext(.openParenthesis), isName(1), isNext(.closeParenthesis, 2),
            isNext(.equal, 3)
        {
            // `(p) = a-->b`.
            position += 1
            pathVariable = try name("a path's name")
            position += 2
        }
        if isShortest() { return try applyModes(to: try shortest(pathVariable, offset), nil, allowsRepeats) }
        let (selector, mode) = try pathPrefix()
        var part =
            beginsPathInParentheses()
            ? try parenthesizedPath(pathVariable, offset) : try chain(pathVariable, offset)
        if selector != nil, part.shortest != .none {
            throw fail("a path has either a selector or shortestPath(), not both", at: offset)
        }
        part.selector = selector
        return try applyModes(to: part, mode, allowsRepeats)
    }

    private func beginsPathInParentheses() -> Bool {
        isNext(.openParenthesis) && parenthesisHoldsPath() && !beginsRepetition()
    }

    /// A whole path in parentheses: `(a-->b)`, `(p = (a)-->(b) WHERE …)`.
    mutating func parenthesizedPath(_ outerVariable: String?, _ offset: Int) throws(GraphError) -> PatternPart {
        try expect(.openParenthesis)
        var pathVariable = outerVariable
        if isName(), isNext(.equal, 1) {
            if let outerVariable { throw fail("the path has the name `\(outerVariable)` already") }
            pathVariable = try name("a path's name")
            position += 1
        }
        var part = try nested { parser throws(GraphError) in
            if parser.isShortest() { return try parser.shortest(pathVariable, offset) }
            return parser.beginsPathInParentheses()
                ? try parser.parenthesizedPath(pathVariable, offset) : try parser.chain(pathVariable, offset)
        }
        part.conditions += try innerCondition()
        try expect(.closeParenthesis)
        return part
    }

    /// The condition of a WHERE within a pattern, if one comes next.
    private mutating func innerCondition() throws(GraphError) -> [Expression] {
        dialect == .cypher9 && accept(.where) ? [try expression()] : []
    }

    func isShortest() -> Bool {
        (isNext(.shortestpath) || isNext(.allshortestpaths)) && isNext(.openParenthesis, 1)
    }

    /// `shortestPath(pattern)` and `allShortestPaths(pattern)`.
    mutating func shortest(_ pathVariable: String?, _ offset: Int) throws(GraphError) -> PatternPart {
        let isAll = isNext(.allshortestpaths)
        position += 2
        var part = try chain(pathVariable, offset)
        try expect(.closeParenthesis)
        part.shortest = isAll ? .all : .one
        guard part.relationships.count == 1, part.relationships[0].repeated == nil else {
            throw fail(
                "a shortest path is asked for between two nodes: one relationship stands in the pattern", at: offset)
        }
        part.text = text(from: offset)
        return part
    }

    /// Whether the parenthesis that opens here contains a whole path, not a single node.
    func parenthesisHoldsPath() -> Bool {
        let second = ahead(1)
        if second.kind == .openParenthesis { return true }
        if second.keyword == .shortestpath || second.keyword == .allshortestpaths { return isNext(.openParenthesis, 2) }
        let third = ahead(2)
        if dialect == .cypher9 {
            return isName(1) && !isNext(.where, 1) && [.equal, .minus, .less].contains(third.kind)
        }
        return second.kind == .word || second.kind == .quotedName ? third.kind == .minus || third.kind == .less : false
    }

    /// Parses a chain of nodes and relationships.
    ///
    /// - Parameter isExpression: whether the pattern is a part of an expression. A colon behind it then does not begin
    ///   a label: `extract(p in a-->b : length(p))`.
    mutating func chain(
        _ pathVariable: String?, _ offset: Int, isExpression: Bool = false
    ) throws(GraphError) -> PatternPart {
        var part = PatternPart(
            pathVariable: pathVariable, shortest: .none, nodes: [], relationships: [], offset: offset)
        if !isExpression, beginsRepetition() {
            part.nodes.append(.unnamed(at: current.start))
        } else {
            part.nodes.append(try patternNode(isExpression, &part.conditions))
        }
        var starts: [Int] = []
        do throws(GraphError) {
            while true {
                if isNext(.minus) || (isNext(.less) && isNext(.minus, 1)) {
                    part.relationships.append(try patternRelationship(isExpression, &part.conditions))
                } else if !isExpression, beginsRepetition() {
                    part.relationships.append(try repetition())
                    guard isNext(.openParenthesis), !beginsRepetition() else {
                        part.nodes.append(.unnamed(at: tokens[position - 1].start))
                        continue
                    }
                } else {
                    break
                }
                starts.append(position)
                part.nodes.append(try patternNode(isExpression, &part.conditions))
            }
        } catch {
            // A pattern that begins at a later node of this chain would fail at the same place, so it need not be
            // tried.
            if isExpression { noPatternAt.formUnion(starts) }
            throw error
        }
        part.text = text(from: offset)
        return part
    }

    private mutating func patternNode(_ isExpression: Bool, _ conditions: inout [Expression]) throws(GraphError)
        -> PatternNode
    {
        let offset = current.start
        guard isNext(.openParenthesis) else {
            // Cypher 1.8 also has nodes without parentheses: `a-->b`.
            guard dialect == .cypher18 else { throw expected("a node: (name)") }
            let variable = try name("a node: (name) or name")
            let labels = isNext(.colon) && !isExpression ? try self.labels() : []
            return PatternNode(variable: variable, labels: labels, properties: nil, offset: offset)
        }
        if dialect == .cypher18, isExpressionNode() {
            position += 1
            let expression = try expression()
            try expect(.closeParenthesis)
            return PatternNode(variable: nil, labels: [], properties: nil, expression: expression, offset: offset)
        }
        position += 1
        let variable = try elementVariable()
        let labels = try nodeLabels()
        let properties = isNext(.openBrace) || isNext(.dollar) ? try primary() : nil
        conditions += try innerCondition()
        guard accept(.closeParenthesis) else { throw expected("\")\" after the node") }
        return PatternNode(
            variable: variable, labels: labels.names, labelExpression: labels.expression, properties: properties,
            offset: offset)
    }

    /// Whether the parentheses contain an expression that returns a node, such as `(head(nodes))`.
    private func isExpressionNode() -> Bool {
        guard ahead(1).kind == .word || ahead(1).kind == .quotedName else { return false }
        return isNext(.openParenthesis, 2) || isNext(.dot, 2)
    }

    mutating func labels() throws(GraphError) -> [String] {
        var labels: [String] = []
        while accept(.colon) {
            repeat { labels.append(try symbolicName("a label")) } while accept(.ampersand)
        }
        return labels
    }

    private mutating func patternRelationship(
        _ isExpression: Bool, _ conditions: inout [Expression]
    ) throws(GraphError) -> PatternRelationship {
        let offset = current.start
        let pointsLeft = accept(.less)
        try expect(.minus)
        var variable: String?
        var types: (names: [String], expression: LabelExpression?) = ([], nil)
        var isOptional = false
        var length: PatternRelationship.VariableLength?
        var properties: Expression?
        var ownConditions: [Expression] = []
        if accept(.openBracket) {
            variable = try elementVariable()
            if dialect == .cypher9, isNext(.question) {
                throw fail("an optional relationship [?] is written OPTIONAL MATCH")
            }
            isOptional = accept(.question)
            types = try relationshipTypes()
            if accept(.star) { length = try variableLength() }
            if isNext(.openBrace) || isNext(.dollar) { properties = try primary() }
            if length != nil, isNext(.where) {
                throw fail("WHERE cannot stand beside *: write -[r WHERE …]->{1,3} to test each relationship")
            }
            ownConditions = try innerCondition()
            try expect(.closeBracket)
        }
        try expect(.minus)
        let pointsRight = accept(.greater)
        let direction: Direction = pointsLeft == pointsRight ? .both : (pointsLeft ? .incoming : .outgoing)
        let relationship = PatternRelationship(
            variable: variable, types: types.names, typeExpression: types.expression, direction: direction,
            isOptional: isOptional, length: length, properties: properties, offset: offset)
        if !isExpression, isQuantifier(at: position) { return try quantified(relationship, ownConditions) }
        conditions += ownConditions
        return relationship
    }

    private mutating func variableLength() throws(GraphError) -> PatternRelationship.VariableLength {
        let minimum = try lengthBound()
        if accept(.twoDots) { return .init(minimum: minimum ?? 1, maximum: try lengthBound()) }
        return minimum.map { .init(minimum: $0, maximum: $0) } ?? .init(minimum: 1, maximum: nil)
    }

    mutating func lengthBound() throws(GraphError) -> Int? {
        guard current.kind == .integer else { return nil }
        let value = try Literals.integer(current, source, isNegated: false)
        guard value < 1 << 20 else { throw fail("a length of at most 1048575 is expected") }
        position += 1
        return Int(value)
    }

    // MARK: Patterns among expressions

    /// Whether a pattern may begin here, where an expression is expected. That takes a node with a dash behind it.
    func mayBeginPattern() -> Bool {
        if isNext(.openParenthesis) {
            guard let end = endOfParenthesis() else { return false }
            return isDash(at: end + 1)
        }
        // Cypher 1.8 also has nodes without parentheses: `a-->b`.
        return dialect == .cypher18 && isName() && isDash(at: position + 1)
    }

    /// Whether a relationship begins at this token: `--`, `-[`, `<--` or `<-[`.
    private func isDash(at index: Int) -> Bool {
        func kind(_ index: Int) -> Token.Kind { tokens[min(index, tokens.count - 1)].kind }
        let first = kind(index) == .less ? index + 1 : index
        guard kind(first) == .minus else { return false }
        return kind(first + 1) == .minus || kind(first + 1) == .openBracket
    }

    /// The index of the token that closes the parenthesis which opens here; nil when none does.
    func endOfParenthesis() -> Int? {
        var level = 0
        var index = position
        while index < tokens.count {
            switch tokens[index].kind {
            case .openParenthesis, .openBracket, .openBrace: level += 1
            case .closeParenthesis, .closeBracket, .closeBrace:
                level -= 1
                if level == 0 { return index }
            case .end: return nil
            default: break
            }
            index += 1
        }
        return nil
    }
}
