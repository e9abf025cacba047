internal import GraphModel
internal import Security

// What follows FOR in a privilege: one node or relationship, and one test of one of its properties.
extension Parser {
    struct RulePattern {
        let element: Grant.Element
        /// Labels or types, of which an entity needs one; empty for all.
        let names: [String]
        /// See ``PrivilegeArgument/rule``.
        let rule: Expression
    }

    mutating func rulePattern() throws(GraphError) -> RulePattern {
        try expect(.openParenthesis)
        let isRelationship = isNext(.closeParenthesis) && (isNext(.minus, 1) || isNext(.less, 1))
        if isRelationship {
            position += 1
            _ = accept(.less)
            try expect(.minus)
            try expect(.openBracket)
        }
        let variable = isText(0) && !isNext(.where) ? try symbolicName("a variable") : nil
        var names: [String] = []
        if accept(.colon) {
            repeat { names.append(try symbolicName("a label or type")) } while accept(.bar)
        }
        let inner = isNext(.openBrace) ? try ruleInMap() : try ruleAfterWhere(variable)
        if isRelationship {
            try expect(.closeBracket)
            try expect(.minus)
            _ = accept(.greater)
            try expect(.openParenthesis)
        }
        try expect(.closeParenthesis)
        guard let rule = inner == nil ? try ruleAfterWhere(variable) : inner else { throw expected("WHERE") }
        return RulePattern(element: isRelationship ? .relationship : .node, names: names, rule: rule)
    }

    /// `{key: value}`
    private mutating func ruleInMap() throws(GraphError) -> Expression {
        try expect(.openBrace)
        let key = try symbolicName("a property key")
        try expect(.colon)
        let value = try expression()
        if isNext(.comma) { throw misshapenRule(at: current.start) }
        try expect(.closeBrace)
        return rule(key, .equal, isNegated: false, Expression(.list([value]), at: value.offset))
    }

    private mutating func ruleAfterWhere(_ variable: String?) throws(GraphError) -> Expression? {
        guard accept(.where) else { return nil }
        var predicate = try expression()
        var isNegated = false
        while case .not(let inner) = predicate.kind {
            predicate = inner
            isNegated.toggle()
        }
        func key(in expression: Expression) -> String? {
            guard case .property(let owner, let key, _) = expression.kind, case .variable(let name) = owner.kind else {
                return nil
            }
            return name == variable ? key : nil
        }
        func listing(_ values: [Expression]) -> Expression { Expression(.list(values), at: predicate.offset) }
        switch predicate.kind {
        case .isNull(let tested):
            if let key = key(in: tested) { return rule(key, .isNull, isNegated: isNegated, listing([])) }
        case .in(let tested, let values):
            if let key = key(in: tested) { return rule(key, .isIn, isNegated: isNegated, values) }
        case .compare(let comparison, let left, let right):
            if let key = key(in: left) { return rule(key, comparison.test, isNegated: isNegated, listing([right])) }
            if let key = key(in: right) {
                return rule(key, comparison.mirroredTest, isNegated: isNegated, listing([left]))
            }
        default: break
        }
        throw misshapenRule(at: predicate.offset)
    }

    private func rule(_ key: String, _ test: PropertyRule.Test, isNegated: Bool, _ values: Expression) -> Expression {
        let parts = [.string(key), .integer(Int64(test.rawValue)), .boolean(isNegated)].map(literal)
        return Expression(.list(parts + [values]), at: values.offset)
    }

    private func misshapenRule(at offset: Int) -> GraphError {
        fail(
            "a property rule tests one property with =, <>, <, <=, >, >=, IN or IS NULL, and perhaps NOT: give several privileges for more",
            at: offset)
    }
}

extension Expression.Comparison {
    fileprivate var test: PropertyRule.Test {
        switch self {
        case .equal: .equal
        case .notEqual: .notEqual
        case .less: .less
        case .lessOrEqual: .lessOrEqual
        case .greater: .greater
        case .greaterOrEqual: .greaterOrEqual
        }
    }

    /// With the sides exchanged.
    fileprivate var mirroredTest: PropertyRule.Test {
        switch self {
        case .equal, .notEqual: test
        case .less: .greater
        case .lessOrEqual: .greaterOrEqual
        case .greater: .less
        case .greaterOrEqual: .lessOrEqual
        }
    }
}
