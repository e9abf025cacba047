internal import MartletText
internal import Cypher
internal import GraphModel

// Other words for the same question in openCypher, in the form that the planner has a fast way for.

extension [Clause] {
    /// The same clauses, with each MATCH knowing as much as possible about where to begin.
    ///
    /// - Parameter hasVariables: whether the clauses see variables from outside.
    func reworded(hasVariables: Bool) -> [Clause] {
        var result: [Clause] = []
        let written = (hasVariables ? self : writingOutHops()).selectingShortestPaths(hasVariables: hasVariables)
        for clause in written.joiningMatches(hasVariables: hasVariables) {
            if case .filter(let condition) = clause.kind {
                let left = result.moveToEarlierMatches(condition.conjuncts, hasVariables: hasVariables)
                let rest = left.count == condition.conjuncts.count ? condition : Expression.all(of: left)
                if let rest { result.append(Clause(kind: .filter(rest), offset: clause.offset)) }
            } else {
                result.append(clause)
            }
        }
        // A WITH that has lost its WHERE may no longer be in the way.
        return result.joiningMatches(hasVariables: hasVariables)
    }
}

extension PatternPart {
    func hasNode(_ name: String) -> Bool { nodes.contains { codeUnitsEqual($0.variable ?? "", name) } }
}

extension Expression {
    /// The conditions joined by AND; nil for none.
    static func all(of conditions: [Expression]) -> Expression? {
        guard conditions.count > 1 else { return conditions.first }
        let middle = conditions.count / 2
        guard let a = all(of: Array(conditions[..<middle])), let b = all(of: Array(conditions[middle...])) else {
            return nil
        }
        return Expression(.and(a, b), at: a.offset)
    }

    /// The conditions that are joined by OR, in the order in which they are written.
    var disjuncts: [Expression] {
        if case .or(let left, let right) = kind { return left.disjuncts + right.disjuncts }
        return [self]
    }

    /// Whether it is a property or the id of a variable.
    var isStoredValue: Bool {
        switch kind {
        case .property(let entity, _, _): entity.isVariable
        case .function("id", false, let arguments), .function("elementid", false, let arguments):
            arguments.count == 1 && arguments[0].isVariable
        default: false
        }
    }

    var isConstant: Bool {
        switch kind {
        case .literal, .parameter: true
        case .list(let elements): elements.allSatisfy(\.isConstant)
        default: false
        }
    }

    /// `x IN list` for `x = a OR x = b`, and for `any(e IN list WHERE x = e)`; else the condition itself.
    var asMembership: Expression {
        switch kind {
        case .or:
            let equalities = disjuncts.map { $0.equality { $0.isConstant || $0.isVariable } }
            guard let subject = equalities[0]?.subject,
                equalities.allSatisfy({ $0?.subject.isSame(as: subject) ?? false })
            else { return self }
            return Expression(
                .in(subject, Expression(.list(equalities.compactMap { $0?.value }), at: offset)), at: offset)
        case .quantifier(.any, let name, let list, let condition):
            let element = Expression(.variable(name), at: offset)
            guard let subject = condition.equality(with: element.isSame)?.subject, !subject.variables.contains(name)
            else { return self }
            return Expression(.in(subject, list), at: offset)
        default: return self
        }
    }

    private func equality(with isValue: (Expression) -> Bool) -> (subject: Expression, value: Expression)? {
        guard case .compare(.equal, let a, let b) = kind else { return nil }
        return a.isStoredValue && isValue(b) ? (a, b) : b.isStoredValue && isValue(a) ? (b, a) : nil
    }

    /// `n:Label` for `'Label' IN labels(n)`, if `n` is a node; else the condition itself.
    func asLabelTest(_ scope: Scope) -> Expression {
        guard case .in(let label, let list) = kind, case .literal(.string(let name)) = label.kind,
            case .function("labels", false, let arguments) = list.kind, arguments.count == 1,
            case .variable(let node) = arguments[0].kind, scope.find(node)?.type == .node
        else { return self }
        return Expression(.hasLabels(arguments[0], [name.text]), at: offset)
    }

    /// `x STARTS WITH 'ab'` for `x =~ 'ab.*'` and for `left(x, 2) = 'ab'`; nil for other conditions. It is true wherever
    /// this one is.
    var impliedPrefix: Expression? {
        if case .compare(.equal, let a, let b) = kind {
            guard let (text, start) = b.isConstant ? a.cutText.map({ ($0, b) }) : b.cutText.map({ ($0, a) })
            else { return nil }
            // A literal of another type is an error behind STARTS WITH.
            switch start.kind {
            case .literal(.string), .parameter: return Expression(.stringMatch(.startsWith, text, start), at: offset)
            default: return nil
            }
        }
        guard case .stringMatch(.regularExpression, let text, let pattern) = kind, text.isStoredValue,
            case .literal(.string(let source)) = pattern.kind,
            let prefix = try? RegularExpression(source.text).requiredTexts.prefix, !prefix.isEmpty
        else { return nil }
        let start = Expression(.literal(.string(String(decoding: prefix, as: UTF8.self))), at: pattern.offset)
        return Expression(.stringMatch(.startsWith, text, start), at: offset)
    }

    /// The property of which it takes the first characters, if it does that.
    private var cutText: Expression? {
        guard case .function(let name, false, let arguments) = kind, let text = arguments.first,
            case .property = text.kind, text.isStoredValue
        else { return nil }
        if name == "substring", arguments.count == 3, case .literal(.integer(0)) = arguments[1].kind { return text }
        return name == "left" ? text : nil
    }

    /// `COUNT { pattern }` for `size([pattern | x])`, and `NOT EXISTS { pattern }` for `isEmpty` of it; nil for other
    /// expressions.
    var asSubquery: Expression? {
        guard case .function(let name, false, let arguments) = kind, name == "size" || name == "isempty",
            arguments.count == 1, case .patternComprehension(let part, let condition, let element) = arguments[0].kind,
            // The elements are not computed, so they must be such that this cannot fail.
            element.isConstant || element.isVariable && element.variables.isSubset(of: part.names)
                || element.isStoredValue && element.variables.allSatisfy(part.hasNode)
        else { return nil }
        let clauses = [Clause.Kind.match([part], optional: false)] + (condition.map { [.filter($0)] } ?? [])
        let body = QueryBody(
            branches: [clauses.map { Clause(kind: $0, offset: part.offset) }], unionIsDistinct: false, offset: offset)
        let subquery = Expression(.subquery(name == "size" ? .count : .exists, body), at: offset)
        return name == "size" ? subquery : Expression(.not(subquery), at: offset)
    }
}
