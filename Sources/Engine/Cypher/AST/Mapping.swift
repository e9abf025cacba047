package import GraphModel

// Copies of syntax trees with other names and expressions.

package typealias ExpressionMap = (Expression) throws(GraphError) -> Expression

extension Expression {
    /// The same with other operands. Leaves, and the kinds that declare variables, stay as they are.
    package func mappingOperands(_ map: ExpressionMap) throws(GraphError) -> Expression {
        Expression(kind.with(try children.map(map)), at: offset)
    }
}

extension Expression.Kind {
    /// Not inlined, so that a recursion through the tree takes little stack.
    @inline(never)
    fileprivate func with(_ operands: [Expression]) -> Self {
        var rest = operands[...]
        func next() -> Expression { rest.removeFirst() }
        switch self {
        case .property(_, let key, let missing): return .property(next(), key: key, missing: missing)
        case .list: return .list(operands)
        case .map(let entries): return .map(entries.map { .init(key: $0.key, value: next()) })
        case .mapProjection(_, let items):
            return .mapProjection(
                next(), items.map { if case .entry(let key, _) = $0 { .entry(key: key, value: next()) } else { $0 } })
        case .not: return .not(next())
        case .negate: return .negate(next())
        case .and: return .and(next(), next())
        case .or: return .or(next(), next())
        case .xor: return .xor(next(), next())
        case .compare(let comparison, _, _): return .compare(comparison, next(), next())
        case .arithmetic(let operation, _, _): return .arithmetic(operation, next(), next())
        case .in: return .in(next(), next())
        case .stringMatch(let match, _, _): return .stringMatch(match, next(), next())
        case .isNull: return .isNull(next())
        case .hasLabels(_, let labels): return .hasLabels(next(), labels)
        case .subscripted: return .subscripted(next(), next())
        case .slice(_, let from, let to):
            return .slice(next(), from: from.map { _ in next() }, to: to.map { _ in next() })
        case .function(let name, let distinct, _): return .function(name, distinct: distinct, operands)
        case .conditional(let subject, let branches, let otherwise):
            return .conditional(
                subject: subject.map { _ in next() },
                branches: branches.map { _ in .init(condition: next(), result: next()) },
                otherwise: otherwise.map { _ in next() })
        case .literal, .parameter, .variable, .countAll, .listComprehension, .quantifier, .reduce, .pattern,
            .patternComprehension, .subquery:
            return self
        }
    }
}

extension PatternPart {
    package func mapping(names rename: (String) -> String, _ map: ExpressionMap) throws(GraphError) -> PatternPart {
        var part = PatternPart(
            pathVariable: pathVariable.map(rename), shortest: shortest, nodes: [], relationships: [], offset: offset)
        for node in nodes {
            part.nodes.append(
                PatternNode(
                    variable: node.variable.map(rename), labels: node.labels,
                    labelExpression: try node.labelExpression?.mapping(map), properties: try node.properties.map(map),
                    expression: try node.expression.map(map), offset: node.offset))
        }
        for own in relationships {
            part.relationships.append(
                PatternRelationship(
                    variable: own.variable.map(rename), types: own.types,
                    typeExpression: try own.typeExpression?.mapping(map),
                    direction: own.direction, isOptional: own.isOptional, length: own.length,
                    properties: try own.properties.map(map), offset: own.offset,
                    repeated: try own.repeated?.mapping(names: rename, map)))
        }
        (part.text, part.selector, part.matchNumber) = (text, selector, matchNumber)
        part.mode = mode
        part.conditions = try conditions.map(map)
        return part
    }
}

extension LabelExpression {
    fileprivate func mapping(_ map: ExpressionMap) throws(GraphError) -> LabelExpression {
        switch self {
        case .name, .wildcard: self
        case .dynamic(let expression, let needsAll): .dynamic(try map(expression), needsAll: needsAll)
        case .not(let part): .not(try part.mapping(map))
        case .and(let parts): .and(try parts.map { part throws(GraphError) in try part.mapping(map) })
        case .or(let parts): .or(try parts.map { part throws(GraphError) in try part.mapping(map) })
        }
    }
}

extension SetItem {
    package func mapping(names rename: (String, Int) throws(GraphError) -> String, _ map: ExpressionMap)
        throws(GraphError)
        -> SetItem
    {
        let new: Kind =
            switch kind {
            case .property(let target, let key, let value): .property(try map(target), key: key, value: try map(value))
            case .all(let name, let value, let adds):
                .all(variable: try rename(name, offset), map: try map(value), adds: adds)
            case .labels(let name, let labels): .labels(variable: try rename(name, offset), labels)
            case .dynamicLabels(let name, let labels, let others):
                .dynamicLabels(variable: try rename(name, offset), labels, try others.map(map))
            }
        return SetItem(kind: new, offset: offset, beginsClause: beginsClause)
    }
}

extension StartItem {
    package func mapping(names rename: (String, Int) throws(GraphError) -> String, _ map: ExpressionMap)
        throws(GraphError)
        -> StartItem
    {
        let new: Source =
            switch source {
            case .all: .all
            case .ids(let ids): .ids(try map(ids))
            case .index(let name, let key, let value): .index(name: name, key: try map(key), value: try map(value))
            case .indexQuery(let name, let query): .indexQuery(name: name, query: try map(query))
            }
        return StartItem(variable: try rename(variable, offset), isNode: isNode, source: new, offset: offset)
    }
}

extension ProcedureCall {
    package func mapping(names rename: (String, Int) throws(GraphError) -> String, _ map: ExpressionMap)
        throws(GraphError)
        -> ProcedureCall
    {
        ProcedureCall(
            name: name, arguments: try arguments?.map(map),
            yields: try yields?.map { own throws(GraphError) in
                Yield(field: own.field, variable: try rename(own.variable, own.offset), offset: own.offset)
            }, offset: offset, command: command)
    }
}

extension Projection.Order {
    package func with(_ expression: Expression) -> Self { Self(expression: expression, isDescending: isDescending) }
}

extension QueryBody {
    package func with(_ branches: [[Clause]], text: String) -> QueryBody {
        QueryBody(branches: branches, unionIsDistinct: unionIsDistinct, offset: offset, text: text, depth: depth)
    }
}
