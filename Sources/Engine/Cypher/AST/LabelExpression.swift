/// Labels or types joined by `|`, `&`, `:` and `!`, as they stand behind a colon.
public indirect enum LabelExpression: Sendable {
    case name(String)
    /// `$(expression)`, or `$any(expression)` without `needsAll`. The expression gives a name, or a list of them.
    case dynamic(Expression, needsAll: Bool)
    /// `%`: any label or type.
    case wildcard
    case not(LabelExpression)
    case and([LabelExpression])
    case or([LabelExpression])

    /// The names, if all of them are demanded and nothing else.
    var namesOfAll: [String]? {
        switch self {
        case .name(let name): return [name]
        case .and(let parts):
            let names = parts.compactMap { if case .name(let name) = $0 { name } else { nil } }
            return names.count == parts.count ? names : nil
        default: return nil
        }
    }

    /// The names, if any of them will do.
    var namesOfAny: [String]? {
        switch self {
        case .name(let name): return [name]
        case .or(let parts):
            let names = parts.compactMap { if case .name(let name) = $0 { name } else { nil } }
            return names.count == parts.count ? names : nil
        default: return nil
        }
    }

    /// The labels to give to a node: names, and expressions for others. nil when the text leaves a choice.
    public var given: (names: [String], dynamic: [Expression])? {
        switch self {
        case .name(let name): return ([name], [])
        case .dynamic(let expression, needsAll: true): return ([], [expression])
        case .and(let parts):
            var result: (names: [String], dynamic: [Expression]) = ([], [])
            for part in parts {
                guard let given = part.given else { return nil }
                result.names += given.names
                result.dynamic += given.dynamic
            }
            return result
        default: return nil
        }
    }

    /// The expressions in it.
    public var expressions: [Expression] {
        switch self {
        case .name, .wildcard: []
        case .dynamic(let expression, _): [expression]
        case .not(let part): part.expressions
        case .and(let parts), .or(let parts): parts.flatMap(\.expressions)
        }
    }

    // MARK: As conditions

    /// The condition that a node has these labels.
    public func condition(onNode node: Expression) -> Expression {
        func at(_ kind: Expression.Kind) -> Expression { Expression(kind, at: node.offset) }
        if let names = namesOfAll { return at(.hasLabels(node, names)) }
        let labels = at(Intrinsic.labelsOrType.call(node))
        return condition(node.offset, of: { at(.hasLabels(node, [$0])) }, among: labels) {
            at(.compare(.greater, at(.function("size", distinct: false, [labels])), at(.literal(.integer(0)))))
        }
    }

    /// The condition that a relationship has such a type.
    public func condition(onRelationship relationship: Expression) -> Expression {
        func at(_ kind: Expression.Kind) -> Expression { Expression(kind, at: relationship.offset) }
        let type = at(.function("type", distinct: false, [relationship]))
        return condition(
            relationship.offset, of: { at(.compare(.equal, type, at(.literal(.string($0))))) }, among: at(.list([type]))
        ) { at(.not(at(.isNull(type)))) }
    }

    private func condition(
        _ offset: Int, of name: (String) -> Expression, among names: Expression, any: () -> Expression
    ) -> Expression {
        func at(_ kind: Expression.Kind) -> Expression { Expression(kind, at: offset) }
        func inner(_ part: LabelExpression) -> Expression { part.condition(offset, of: name, among: names, any: any) }
        switch self {
        case .name(let text): return name(text)
        case .wildcard: return any()
        case .not(let part): return at(.not(inner(part)))
        case .and(let parts): return Expression.joined(parts.map(inner)) { .and($0, $1) }
        case .or(let parts): return Expression.joined(parts.map(inner)) { .or($0, $1) }
        case .dynamic(let expression, let needsAll):
            // A single name becomes a list by being added to one.
            let wanted = at(.arithmetic(.add, at(.list([])), expression))
            let variable = "  label"
            return at(
                .quantifier(
                    needsAll ? .all : .any, variable: variable, list: wanted,
                    predicate: at(.in(at(.variable(variable)), names))))
        }
    }
}

extension Expression {
    /// Joins expressions by an associative operator, into a tree that is as flat as possible.
    package static func joined(_ parts: [Expression], _ combine: (Expression, Expression) -> Kind) -> Expression {
        var level = parts
        while level.count > 1 {
            level = stride(from: 0, to: level.count, by: 2).map { index in
                let left = level[index]
                return index + 1 < level.count ? Expression(combine(left, level[index + 1]), at: left.offset) : left
            }
        }
        return level[0]
    }
}
