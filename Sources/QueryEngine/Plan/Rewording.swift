internal import Cypher
internal import GraphModel

// Other words for the same question in openCypher, in the form that the planner has a fast way for.

extension [Clause] {
    /// The same clauses, with each MATCH knowing as much as possible about where to begin.
    func reworded() -> [Clause] {
        var result: [Clause] = []
        for clause in self {
            if let joined = result.last?.joined(with: clause) {
                result[result.count - 1] = joined
            } else if case .filter(let condition) = clause.kind {
                let left = condition.conjuncts.filter { !result.moveToEarlierMatch($0) }
                let rest = left.count == condition.conjuncts.count ? condition : Expression.all(of: left)
                if let rest { result.append(Clause(kind: .filter(rest), offset: clause.offset)) }
            } else {
                result.append(clause)
            }
        }
        return result
    }

    /// So many clauses back a condition may move.
    private static let distanceMaximum = 16

    /// Gives a condition of the last clause to an earlier MATCH that finds its entity. Returns whether it has done so.
    private mutating func moveToEarlierMatch(_ condition: Expression) -> Bool {
        guard let name = condition.plainlyTestedVariable, let owner = last, owner.passesOn(name) else { return false }
        // The WHERE of an OPTIONAL MATCH decides about nulls, not about rows.
        if case .match(_, optional: true) = owner.kind { return false }
        let passed = indices.dropLast().suffix(Self.distanceMaximum).reversed().prefix { self[$0].passesOn(name) }
        guard let target = passed.last(where: { self[$0].finds(name) }) else { return false }
        guard case .filter(let own) = self[target + 1].kind else {
            insert(Clause(kind: .filter(condition), offset: condition.offset), at: target + 1)
            return true
        }
        // Conditions may come from many clauses, and each makes the expression deeper.
        guard own.depth < 64, let both = Expression.all(of: [own, condition]) else { return false }
        self[target + 1] = Clause(kind: .filter(both), offset: self[target + 1].offset)
        return true
    }
}

extension Clause {
    /// One MATCH for `MATCH (b:Label)` and a following one that has `b` too; nil for other clauses.
    fileprivate func joined(with next: Clause) -> Clause? {
        guard case .match(let first, optional: false) = kind, first.count == 1, first[0].nodes.count == 1,
            first[0].pathVariable == nil, first[0].selector == nil, first[0].expressions.isEmpty,
            let name = first[0].nodes[0].variable, case .match(let parts, optional: false) = next.kind,
            parts.allSatisfy({ $0.selector == nil && $0.shortest == .none }),
            // A repeated pattern can read only what earlier clauses have found.
            !parts.flatMap(\.expressions).contains(where: { $0.variables.contains(name) }),
            parts.contains(where: { $0.hasNode(name) })
        else { return nil }
        return Clause(kind: .match(first + parts, optional: false), offset: offset)
    }

    /// Whether it is a MATCH that has this node or single relationship in each of its rows.
    fileprivate func finds(_ name: String) -> Bool {
        guard case .match(let parts, optional: false) = kind else { return false }
        return parts.contains { part in
            part.hasNode(name)
                || part.shortest == .none
                    && part.relationships.contains { $0.length == nil && codeUnitsEqual($0.variable ?? "", name) }
        }
    }

    /// Whether it keeps the variable, changes nothing, and takes the rows of each of its values on their own.
    fileprivate func passesOn(_ name: String) -> Bool {
        switch kind {
        case .match, .filter, .unwind: return true
        case .with(let projection):
            guard projection.skip == nil, projection.limit == nil else { return false }
            guard let item = projection.items.first(where: { codeUnitsEqual($0.name, name) }) else {
                return projection.includesAll
            }
            return item.expression.isSame(as: Expression(.variable(name), at: 0))
        default: return false
        }
    }
}

extension PatternPart {
    fileprivate func hasNode(_ name: String) -> Bool { nodes.contains { codeUnitsEqual($0.variable ?? "", name) } }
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

    /// The variable whose properties it compares with constants, if it does nothing else. Such a condition gives no error
    /// for some rows only, so it does not matter when it is tested.
    fileprivate var plainlyTestedVariable: String? {
        func isPlain(_ condition: Expression) -> Bool {
            switch condition.kind {
            case .and(let a, let b), .or(let a, let b): isPlain(a) && isPlain(b)
            case .compare(_, let a, let b): a.isStoredValue && b.isConstant || b.isStoredValue && a.isConstant
            case .in(let a, let b), .stringMatch(.startsWith, let a, let b): a.isStoredValue && b.isConstant
            default: false
            }
        }
        return isPlain(self) && variables.count == 1 ? variables.first : nil
    }

    /// Whether it is a property or the id of a variable.
    private var isStoredValue: Bool {
        switch kind {
        case .property(let entity, _, _): entity.isVariable
        case .function("id", false, let arguments), .function("elementid", false, let arguments):
            arguments.count == 1 && arguments[0].isVariable
        default: false
        }
    }

    private var isConstant: Bool {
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

    /// `x STARTS WITH 'ab'` for `x =~ 'ab.*'`; nil for other conditions. It is true wherever this one is.
    var impliedPrefix: Expression? {
        guard case .stringMatch(.regularExpression, let text, let pattern) = kind, text.isStoredValue,
            case .literal(.string(let source)) = pattern.kind,
            let prefix = try? RegularExpression(source.text).requiredTexts.prefix, !prefix.isEmpty
        else { return nil }
        let start = Expression(.literal(.string(String(decoding: prefix, as: UTF8.self))), at: pattern.offset)
        return Expression(.stringMatch(.startsWith, text, start), at: offset)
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
