internal import GraphModel

// Labels and types in patterns and conditions, such as `:A&!B|C` and `:$(expression)`.
extension Parser {
    /// Whether labels follow behind an expression: `n:A`, `n IS LABELED A`.
    func beginsLabels() -> Bool { isNext(.colon) && beginsLabel(1) }

    private func beginsLabel(_ count: Int) -> Bool {
        switch ahead(count).kind {
        case .word, .quotedName, .exclamation, .percent, .openParenthesis: true
        case .dollar: isDynamic(count)
        default: false
        }
    }

    /// Whether `$(`, `$all(` or `$any(` comes next. Any other name behind the dollar is a parameter.
    private func isDynamic(_ count: Int = 0) -> Bool {
        isNext(.dollar, count)
            && (isNext(.openParenthesis, count + 1)
                || (isNext(.all, count + 1) || isNext(.any, count + 1)) && isNext(.openParenthesis, count + 2))
    }

    /// Parses labels or types behind their colon.
    ///
    /// - Parameter takesBar: whether a `|` belongs to them. In `[x IN list WHERE x:A | x.name]` it does not.
    mutating func labelExpression(takesBar: Bool = true) throws(GraphError) -> LabelExpression {
        let offset = current.start
        let result = try alternatives(takesBar)
        // They become a condition that must not be deeper than others.
        let condition = result.condition(onNode: Expression(.variable(""), at: offset))
        guard condition.depth <= Self.expressionDepthMaximum else {
            throw fail("an expression nested deeper than \(Self.expressionDepthMaximum) levels", at: offset)
        }
        return result
    }

    /// Parses the labels that an expression is tested for.
    mutating func labelTest(of subject: Expression, at offset: Int) throws(GraphError) -> Expression {
        let labels = try labelExpression(takesBar: !isBeforeBar)
        if subject.isVariable || labels.namesOfAll != nil {
            return try bounded(labels.condition(onNode: subject).kind, at: offset)
        }
        let condition = labels.condition(onNode: .subject(at: subject.offset))
        return try bounded(ExpressionForm.labelTest(subject: subject, condition: condition).kind, at: offset)
    }

    private mutating func alternatives(_ takesBar: Bool) throws(GraphError) -> LabelExpression {
        var parts = [try conjunction()]
        while isNext(.bar), beginsLabel(1) || isNext(.colon, 1), takesBar || isBeforeAnotherBar() {
            position += 1
            // An older form of types: `:A|:B`.
            _ = accept(.colon)
            parts.append(try conjunction())
        }
        return parts.count == 1 ? parts[0] : .or(parts)
    }

    /// Whether the next `|` is followed by one that can begin the result, as in `[x IN list WHERE x:A|B | x.name]`.
    private func isBeforeAnotherBar() -> Bool {
        guard isBeforeBar else { return false }
        var level = 0
        for token in tokens[(position + 1)...] {
            switch token.kind {
            case .openParenthesis, .openBracket, .openBrace: level += 1
            case .closeParenthesis, .closeBracket, .closeBrace: level -= 1
            case .bar where level == 0: return true
            // Other labels begin, to which a later bar belongs.
            case .colon where level == 0: return false
            default: break
            }
            if level < 0 { return false }
        }
        return false
    }

    private mutating func conjunction() throws(GraphError) -> LabelExpression {
        var parts = [try single()]
        while isNext(.ampersand) || isNext(.colon) && beginsLabel(1) {
            position += 1
            parts.append(try single())
        }
        return parts.count == 1 ? parts[0] : .and(parts)
    }

    private mutating func single() throws(GraphError) -> LabelExpression {
        if accept(.exclamation) { return .not(try nested { parser throws(GraphError) in try parser.single() }) }
        if accept(.percent) { return .wildcard }
        if accept(.openParenthesis) {
            let inner = try nested { parser throws(GraphError) in try parser.alternatives(true) }
            try expect(.closeParenthesis)
            return inner
        }
        guard isDynamic() else { return .name(try symbolicName("a label")) }
        position += 1
        let needsAll = !accept(.any)
        if needsAll { _ = accept(.all) }
        try expect(.openParenthesis)
        let expression = try expression()
        try expect(.closeParenthesis)
        return .dynamic(expression, needsAll: needsAll)
    }

    /// Parses the labels of a node in a pattern, behind its name.
    mutating func nodeLabels() throws(GraphError) -> (names: [String], expression: LabelExpression?) {
        guard dialect == .cypher9 else { return (isNext(.colon) ? try labels() : [], nil) }
        guard accept(.colon) || accept(.is) else { return ([], nil) }
        let expression = try labelExpression()
        if let names = expression.namesOfAll { return (names, nil) }
        return ([], expression)
    }

    /// Parses the types of a relationship in a pattern, behind its name.
    mutating func relationshipTypes() throws(GraphError) -> (names: [String], expression: LabelExpression?) {
        guard dialect == .cypher18 else {
            guard accept(.colon) || accept(.is) else { return ([], nil) }
            let expression = try labelExpression()
            if let names = expression.namesOfAny { return (names, nil) }
            return ([], expression)
        }
        guard accept(.colon) else { return ([], nil) }
        var types: [String] = []
        repeat {
            _ = accept(.colon)
            types.append(try symbolicName("a relationship type"))
        } while accept(.bar)
        return (types, nil)
    }

    /// Parses the labels that SET gives and REMOVE takes away.
    mutating func changedLabels(of variable: String) throws(GraphError) -> SetItem.Kind {
        guard dialect == .cypher9 else { return .labels(variable: variable, try labels()) }
        let offset = current.start
        position += 1
        guard let given = try labelExpression(takesBar: false).given else {
            throw fail("SET and REMOVE take labels joined by : or &", at: offset)
        }
        if given.dynamic.isEmpty { return .labels(variable: variable, given.names) }
        return .dynamicLabels(variable: variable, given.names, given.dynamic)
    }

    static let normalForms = ["NFC", "NFD", "NFKC", "NFKD"]

    /// Parses `IS LABELED A`, `IS A` and `IS NORMALIZED`, each also with NOT, behind a value; nil when IS NULL follows.
    mutating func isPredicate(_ left: Expression) throws(GraphError) -> Expression? {
        let offset = current.start
        let negation = isNext(.not, 1) ? 1 : 0
        guard dialect == .cypher9, !isNext(.null, 1 + negation) else { return nil }
        let form = Self.normalForms.first { isWord($0, 1 + negation) && isWord("NORMALIZED", 2 + negation) }
        var test: Expression
        if form != nil || isWord("NORMALIZED", 1 + negation) {
            position += 2 + negation + (form == nil ? 0 : 1)
            let arguments = [left, Expression(.literal(.string(form ?? "NFC")), at: offset)]
            test = try bounded(Intrinsic.isNormalized.call(arguments), at: offset)
        } else {
            guard isWord("LABELED", 1 + negation) || beginsLabel(1 + negation) else { return nil }
            position += 1 + negation
            _ = acceptWord("LABELED")
            test = try labelTest(of: left, at: offset)
        }
        if negation == 1 { test = try bounded(.not(test), at: offset) }
        return test
    }
}
