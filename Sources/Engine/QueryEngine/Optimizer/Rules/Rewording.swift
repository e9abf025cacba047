internal import Cypher
internal import GraphModel

// Other words for the same question in openCypher, in the form that the planner has a fast way for.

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
